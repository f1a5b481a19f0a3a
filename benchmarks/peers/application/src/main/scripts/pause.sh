# Stops the given processes. Prints "ok up", and resumes them when its input is closed, so also if the benchmark crashes.
set -euo pipefail
trap 'for pid; do kill -CONT "$pid"; done' EXIT
for pid; do kill -STOP "$pid"; done
echo ok up
cat >/dev/null
