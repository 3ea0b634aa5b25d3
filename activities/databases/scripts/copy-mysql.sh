socket=$work/mysql.sock
answers() { [ -S "$socket" ] && "$client" --no-defaults "--socket=$socket" --connect-timeout=2 -e 'select 1' >/dev/null 2>&1; }
answers && finish started 'it was running'

find_marker 'file ibdata1' -name ibdata1
data=${marker%/ibdata1}
# Without the data dictionary, the server would create a new one.
[ -d "$data/mysql" ] || finish failed "$data has no system database"
PATH=$PATH:/usr/sbin:/usr/libexec
find_server mariadbd mysqld

rm -f "$data"/master*.info "$data"/relay-log*.info "$data/multi-master.info" "$data/auto.cnf"
# Crash recovery reads the binary log to settle prepared transactions.
binlog=--skip-log-bin
for index in "$data"/*.index; do
  case $index in *relay* | *'/*.index') ;; *) binlog=--log-bin=${index%.index} ;; esac
done

start() {
  # --skip-grant-tables also disables events. `$flags` has only checked words.
  start_server "$server" --no-defaults "--datadir=$data" "--socket=$socket" "--pid-file=$work/mysql.pid" "--tmpdir=$work" \
    "--user=$(as_owner id -un 2>/dev/null || echo mysql)" --skip-networking --skip-grant-tables --event-scheduler=DISABLED \
    --loose-skip-slave-start --loose-skip-replica-start --loose-wsrep-on=OFF --loose-mysqlx=OFF \
    --loose-group-replication-start-on-boot=OFF --innodb-use-native-aio=OFF --read-only --server-id=4294967295 "$binlog" $flags "$@"
}
if ! start; then
  # A configuration file may have set this, and MySQL 8 insists on it.
  grep -q 'Different lower_case_table_names' "$log" && start --lower-case-table-names=1 ||
    explain_failure '\[ERROR\]' 'keyring|encryption|page size|different size|plugin .* is not loaded'
fi

write_helper client "exec $client --no-defaults --socket=$socket \"\$@\""
# A dump must not drop the table into which it is loaded.
write_helper dump "exec \$(command -v mariadb-dump || echo mysqldump) --no-defaults --socket=$socket --single-transaction --skip-add-drop-table --no-tablespaces \"\$1\" \"\$2\""
finish started "the server started on $data"
