answers() { [ ! -s "$work/exit-code" ] && grep -qsi 'waiting for connections' "$log"; }
answers && finish started 'it was running'

# The server keeps a second WiredTiger instance under _tmp, which has no catalog.
find_marker 'file _mdb_catalog.wt' -name _mdb_catalog.wt
data=${marker%/_mdb_catalog.wt}
[ -s "$data/WiredTiger.turtle" ] || finish failed "$data/WiredTiger.turtle is missing or empty"
find_server mongod

# The server stops unless these match the layout of the files.
set --
[ ! -d "$data/admin" ] || set -- --directoryperdb
[ ! -d "$data/index" ] && [ ! -d "$data/admin/index" ] || set -- "$@" --wiredTigerDirectoryForIndexes
start() {
  rm -f "$log"
  start_server mongod --dbpath "$data" --bind_ip 127.0.0.1 --port 27017 --nounixsocket --wiredTigerCacheSizeGB 0.5 \
    --setParameter ttlMonitorEnabled=false --setParameter diagnosticDataCollectionEnabled=false "$@"
}
# A member of a replica set has its newest writes only in the oplog. Other servers reject that parameter.
start "$@" --setParameter recoverFromOplogAsStandalone=true || start "$@" ||
  explain_failure '"s":"[EF]"| [EF]  ' 'encrypt'

write_helper client 'exec $(command -v mongosh || echo mongo) --quiet "$@"'
write_helper dump 'exec mongodump --quiet --archive --db "$1" --collection "$2"'
finish started "MongoDB started on $data"
