# Reports how many keys there are, never a key or a value.
# The default INFO output includes the persistence, replication and keyspace sections.
answer=$(ask INFO)
printf '%s\n' "$answer" | while IFS=: read -r field value; do
  case $field in
    redis_version | valkey_version | loading | role | master_link_status | connected_slaves | used_memory | aof_enabled | aof_current_size | \
      rdb_last_bgsave_status | aof_last_bgrewrite_status | aof_last_write_status | db[0-9]*) tell "$field" "$value" ;;
  esac
  case $field$value in
    NOAUTH* | NOPERM* | *WRONGPASS*) tell login-failed 'the password is missing or wrong, or the user may not run INFO' ;;
    *'certificate verify failed'*) tell login-failed 'the TLS certificate could not be verified' ;;
  esac
done

# Without keys, only the size of its dump shows whether the server had data.
case $answer in
  *:keys=*) ;;
  *aof_enabled:1*)
    dump=$(ask CONFIG GET dir | tail -n 1)/$(ask CONFIG GET dbfilename | tail -n 1)
    [ -r "$dump" ] || dump=/data/dump.rdb
    if [ -r "$dump" ]; then tell dump-bytes "$(wc -c <"$dump")"; fi
    ;;
esac
