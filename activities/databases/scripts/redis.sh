# Needs the client of Redis or Valkey. It reports how many keys there are, never a key or a value.
client=
for name in valkey-cli redis-cli; do
  if command -v "$name" >/dev/null 2>&1; then client=$name && break; fi
done
if [ -z "$client" ]; then tell missing 'redis-cli or valkey-cli'; exit 0; fi

REDISCLI_AUTH=$(setting REDISCLI_AUTH REDIS_PASSWORD VALKEY_PASSWORD)
if [ -n "$REDISCLI_AUTH" ]; then export REDISCLI_AUTH; else unset REDISCLI_AUTH; fi

# Prints the first argument that is a port. For a Service named `redis`, Kubernetes sets REDIS_PORT to a URL.
first_port() {
  for candidate in "$@"; do
    case $candidate in '' | 0 | *[!0-9]*) ;; *) echo "$candidate" && return ;; esac
  done
}
port=$(first_port "${REDIS_PORT_NUMBER:-}" "${VALKEY_PORT_NUMBER:-}" "${REDIS_PORT:-}" "${VALKEY_PORT:-}" 6379)
set --
case ${REDIS_TLS_ENABLED:-${VALKEY_TLS_ENABLED:-}} in
  yes | true)
    port=$(first_port "${REDIS_TLS_PORT_NUMBER:-}" "${VALKEY_TLS_PORT_NUMBER:-}" "${REDIS_TLS_PORT:-}" "${VALKEY_TLS_PORT:-}" "$port")
    authority=${REDIS_TLS_CA_FILE:-${VALKEY_TLS_CA_FILE:-}}
    certificate=${REDIS_TLS_CERT_FILE:-${VALKEY_TLS_CERT_FILE:-}}
    set -- --tls
    if [ -n "$authority" ]; then set -- "$@" --cacert "$authority"; fi
    if [ -n "$certificate" ]; then set -- "$@" --cert "$certificate" --key "${REDIS_TLS_KEY_FILE:-${VALKEY_TLS_KEY_FILE:-}}"; fi
    ;;
esac

# The default INFO output includes the persistence, replication and keyspace sections.
answer=$("$client" -p "$port" "$@" INFO 2>&1 | tr -d '\r')
printf '%s\n' "$answer" | while IFS=: read -r field value; do
  case $field in
    redis_version | valkey_version | loading | role | master_link_status | connected_slaves | used_memory | aof_enabled | \
      rdb_last_bgsave_status | aof_last_bgrewrite_status | aof_last_write_status | db[0-9]*) tell "$field" "$value" ;;
  esac
  case $field$value in
    NOAUTH* | NOPERM*) tell login-failed 'the password is missing or wrong, or the user may not run INFO' ;;
    *'certificate verify failed'*) tell login-failed 'the TLS certificate could not be verified' ;;
  esac
done
