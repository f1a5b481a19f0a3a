# Runs PostgreSQL with a copy of shop.sql in each named database. Prints "ok", its process id and its version, and exits when its input is closed.
set -euo pipefail
PATH=$PATH:$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -1)
hash initdb pg_ctl psql
schema=$(dirname "$0")/shop.sql
data=$(mktemp -d)
cd /

# PostgreSQL refuses to run as root.
as_postgres() { runuser -u postgres -- "$@" >&2 </dev/null; }
sql() { psql -XqAt -v ON_ERROR_STOP=1 -h 127.0.0.1 -p 5432 -U shop -d template1 "$@"; }

trap 'as_postgres pg_ctl -D "$data" -m immediate stop || true; rm -rf "$data"' EXIT
chown postgres "$data"
as_postgres initdb -D "$data" -U shop -A trust --no-sync
as_postgres pg_ctl -D "$data" -o '-h 127.0.0.1 -p 5432 -c unix_socket_directories= -c fsync=off -c lock_timeout=30s' start
sql -f "$schema"
for database in "$@"; do
  sql -c "create database $database"
done
echo "ok $(head -1 "$data/postmaster.pid") $(sql -c 'show server_version' | cut -d ' ' -f 1)"
cat >/dev/null
