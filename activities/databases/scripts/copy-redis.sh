socket=$work/redis.sock
find_server valkey-cli redis-cli
client=$server
answers() { [ "$("$client" -s "$socket" PING 2>/dev/null)" = PONG ]; }
answers && finish started 'it was running'

find_marker 'dump or append-only file' -name '*.rdb' ! -name 'temp-*' -o -name '*.aof' ! -name 'temp-*'
data=${marker%/*}
if ls "$data"/*.manifest >/dev/null 2>&1; then data=${data%/*}; fi
dump=$(ls -t "$data"/*.rdb 2>/dev/null | grep -v '/temp-' | head -n 1)
manifest=$(ls -t "$data"/*/*.manifest 2>/dev/null | head -n 1)
single=$(ls -t "$data"/*.aof 2>/dev/null | grep -v '/temp-' | head -n 1)
find_server valkey-server redis-server

# As in production, an append-only file wins over a dump.
set -- --dbfilename "$(basename "${dump:-dump.rdb}")"
if [ -n "$manifest" ]; then
  set -- "$@" --appendonly yes --appenddirname "$(basename "${manifest%/*}")" --appendfilename "$(basename "$manifest" .manifest)"
elif [ -n "$single" ]; then
  set -- "$@" --appendonly yes --appendfilename "$(basename "$single")"
fi
# Only modules that define data types. RedisGears would run its triggers.
for folder in /opt/redis-stack/lib /usr/local/lib/redis/modules /opt/bitnami/redis/lib/redis/modules; do
  for name in redisbloom redisearch redistimeseries rejson; do
    [ ! -e "$folder/$name.so" ] || set -- "$@" --loadmodule "$folder/$name.so"
  done
done
start_server "$server" --port 0 --unixsocket "$socket" --dir "$data" --save '' --auto-aof-rewrite-percentage 0 --databases 1024 "$@" $flags ||
  explain_failure ' # .*([Ee]rror|Bad|Wrong|Short|Unexpected|Unknown|FATAL|module|Can.t|exist)' 'module|Unknown command|FATAL CONFIG'

write_helper client "exec $client -s $socket \"\$@\""
finish started "the server started on $data"
