#!/bin/sh
# Follows the documented behaviour of the official postgres image: initdb on an empty $PGDATA, then the server as user postgres.
set -eu
if [ "$(id -u)" = 0 ]; then
  # The secret may be readable by root only.
  export POSTGRES_PASSWORD="${POSTGRES_PASSWORD:-$(cat "$POSTGRES_PASSWORD_FILE")}"
  mkdir -p "$PGDATA" /var/run/postgresql
  chown postgres "$PGDATA" /var/run/postgresql
  exec setpriv --reuid postgres --regid postgres --init-groups "$0" "$@"
fi
mkdir -p "$PGDATA"
chmod 700 "$PGDATA"
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  echo "$POSTGRES_PASSWORD" | initdb --username="${POSTGRES_USER:-postgres}" --pwfile=/dev/stdin
  echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
  echo "listen_addresses = '*'" >> "$PGDATA/postgresql.conf"
  [ "${POSTGRES_USER:-postgres}" = postgres ] || echo "CREATE DATABASE \"$POSTGRES_USER\"" | postgres --single postgres
  # A snapshot taken within seconds would otherwise have the edited files without their new content.
  sync --file-system "$PGDATA"
fi
exec "$@"
