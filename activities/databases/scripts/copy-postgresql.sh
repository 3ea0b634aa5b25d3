answers() { pg_isready -q -t 2 2>/dev/null; }
answers && finish started 'it was running'

find_marker 'file global/pg_control' -path '*/global/pg_control'
data=${marker%/global/pg_control}
major=$(cut -d . -f 1 "$data/PG_VERSION" 2>/dev/null)
case $major in '' | *[!0-9]*) finish failed "$data/PG_VERSION is missing or damaged" ;; esac
PATH=$PATH:/usr/lib/postgresql/$major/bin:/usr/pgsql-$major/bin
find_server postgres
command -v pg_isready >/dev/null 2>&1 || finish untested 'the image has no program pg_isready'

{
  echo "listen_addresses = ''"
  echo "unix_socket_directories = '$work'"
  echo "hba_file = '$work/pg_hba.conf'"
  echo "ident_file = '$work/pg_ident.conf'"
  echo 'archive_mode = off'
  echo 'autovacuum = off'
  echo 'fsync = off'
  # The WAL may hold prepared transactions and replication origins.
  echo 'max_prepared_transactions = 200'
  echo 'max_locks_per_transaction = 128'
  [ "$major" -lt 10 ] || echo 'max_replication_slots = 100'
  [ "$major" -lt 10 ] || echo 'max_logical_replication_workers = 0'
  [ "$major" -lt 17 ] || echo 'event_triggers = off'
  # No other library is preloaded, so pg_cron does not run. TimescaleDB's tables need theirs.
  if grep -qs '^shared_preload_libraries.*timescaledb' "$data/postgresql.conf" "$data/postgresql.auto.conf"; then
    echo "shared_preload_libraries = 'timescaledb'"
    echo 'timescaledb.max_background_workers = 0'
    echo 'timescaledb.restoring = on'
  fi
} >"$work/postgresql.conf"
echo 'local all all trust' >"$work/pg_hba.conf"
: >"$work/pg_ident.conf"

# postgresql.auto.conf is always read, and may name production's archive and primary.
for name in postmaster.pid standby.signal recovery.signal recovery.conf postgresql.auto.conf; do rm -f "$data/$name"; done
rm -rf "$data"/pg_replslot/*
# The kubelet makes it group-writable for an fsGroup.
as_owner chmod 700 "$data" 2>/dev/null

# The superuser may have any name. Single-user mode replays the WAL and needs no login, but it needs a user name.
create_superuser() {
  if ! as_owner id -un >/dev/null 2>&1; then
    echo "postgres:x:$(stat -c %u:%g "$data")::$work:/bin/false" >"$work/passwd"
    echo "postgres:x:$(stat -c %g "$data"):" >"$work/group"
    for library in /usr/lib/libnss_wrapper.so /usr/lib/*/libnss_wrapper.so /opt/bitnami/common/lib/libnss_wrapper.so; do
      [ ! -e "$library" ] || export LD_PRELOAD="$library" NSS_WRAPPER_PASSWD="$work/passwd" NSS_WRAPPER_GROUP="$work/group"
    done
    [ -n "${NSS_WRAPPER_PASSWD:-}" ] || return 0
  fi
  show_progress 'the server is replaying its WAL'
  printf '%s\n' 'create role postgres' 'alter role postgres superuser login' |
    as_owner postgres --single -D "$data" -c "config_file=$work/postgresql.conf" template1 >"$log" 2>&1
}
errors='FATAL|PANIC' settings='could not access file "[^/]*"|\$libdir|resource manager|locale|max_[a-z_]*|key'
(create_superuser) || { echo $? >"$work/exit-code" && explain_failure "$errors" "$settings"; }
start_server postgres -D "$data" -c "config_file=$work/postgresql.conf" -c default_transaction_read_only=on ||
  explain_failure "$errors" "$settings"

write_helper client 'exec psql "$@"'
write_helper dump 'exec pg_dump --dbname "$1" --table "$2" --strict-names'
finish started "PostgreSQL started on $data"
