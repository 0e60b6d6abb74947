#!/bin/sh
# Starts PostgreSQL, and in front of it PgBouncer.
# Usage: pgbouncer.sh PORT POOL_MODE
set -eu
initdb --no-sync --username postgres --auth trust database
pg_ctl start --pgdata database --options "-k '' -h 127.0.0.1 -p 5432"
echo '"postgres" ""' >users.txt
cat >pgbouncer.ini <<END
[databases]
postgres = host=127.0.0.1 port=5432
[pgbouncer]
listen_addr = *
listen_port = $1
pool_mode = $2
unix_socket_dir =
auth_type = trust
auth_file = users.txt
default_pool_size = 90
log_connections = 0
log_disconnections = 0
END
exec pgbouncer pgbouncer.ini
