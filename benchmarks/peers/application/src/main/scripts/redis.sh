# Runs Redis on the given port. Prints "ok up", and exits when its input is closed.
set -euo pipefail
hash redis-server redis-cli
redis-server --bind 127.0.0.1 --port "$1" --save '' >&2 &
trap 'kill $!; wait' EXIT
timeout 30 sh -c "until redis-cli -p $1 ping; do sleep 0.1; done" >&2
echo ok up
cat >/dev/null
