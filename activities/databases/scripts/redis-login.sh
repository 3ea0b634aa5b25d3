# Defines `ask`, which runs the client of Redis or Valkey with the container's own settings.
client=
for name in valkey-cli redis-cli; do
  if command -v "$name" >/dev/null 2>&1; then client=$name && break; fi
done
if [ -z "$client" ]; then tell missing 'redis-cli or valkey-cli'; exit 0; fi

# Prints the value of a directive in the server's configuration file.
configured() {
  [ -r "${spec_configFile:-}" ] || return 0
  tr -d '\r' <"$spec_configFile" | sed -n "s/^[[:space:]]*$1[[:space:]]\{1,\}//p" | tail -n 1 | sed "s/[[:space:]]*\$//; s/^[\"']\(.*\)[\"']\$/\1/"
}

# Prints the password of an ACL rule for the default user, unless it is hashed.
acl_password() {
  sed -n 's/^[[:space:]]*user default.* >\([^[:space:]]*\).*/\1/p' "${spec_configFile:-}" "$(configured aclfile)" 2>/dev/null | tail -n 1
}

REDISCLI_AUTH=$(setting REDISCLI_AUTH ${spec_passwordVariable:-} REDIS_PASSWORD VALKEY_PASSWORD)
REDISCLI_AUTH=${REDISCLI_AUTH:-$(configured requirepass)}
REDISCLI_AUTH=${REDISCLI_AUTH:-$(acl_password)}
if [ -n "$REDISCLI_AUTH" ]; then export REDISCLI_AUTH; else unset REDISCLI_AUTH; fi

# Prints the first argument that is a port. For a Service named `redis`, Kubernetes sets REDIS_PORT to a URL.
first_port() {
  for candidate in "$@"; do
    case $candidate in '' | 0 | *[!0-9]*) ;; *) echo "$candidate" && return ;; esac
  done
}
port=$(first_port "${REDIS_PORT_NUMBER:-}" "${VALKEY_PORT_NUMBER:-}" "${spec_port:-}" "$(configured port)" "${REDIS_PORT:-}" "${VALKEY_PORT:-}" 6379)
tls_port=$(first_port "${spec_tlsPort:-}" "$(configured tls-port)")
case ${REDIS_TLS_ENABLED:-${VALKEY_TLS_ENABLED:-}} in
  yes | true)
    tls_port=$(first_port "$tls_port" "${REDIS_TLS_PORT_NUMBER:-}" "${VALKEY_TLS_PORT_NUMBER:-}" "${REDIS_TLS_PORT:-}" "${VALKEY_TLS_PORT:-}" "$port")
    ;;
esac
authority=${spec_tlsAuthority:-${REDIS_TLS_CA_FILE:-${VALKEY_TLS_CA_FILE:-$(configured tls-ca-cert-file)}}}
certificate=${spec_tlsCertificate:-${REDIS_TLS_CERT_FILE:-${VALKEY_TLS_CERT_FILE:-$(configured tls-cert-file)}}}
key=${spec_tlsKey:-${REDIS_TLS_KEY_FILE:-${VALKEY_TLS_KEY_FILE:-$(configured tls-key-file)}}}

acl_user=
ask() {
  if [ -n "$acl_user" ]; then set -- --user "$acl_user" "$@"; fi
  if [ -n "$tls_port" ]; then
    if [ -n "$certificate" ]; then set -- --cert "$certificate" --key "$key" "$@"; fi
    if [ -n "$authority" ]; then set -- --cacert "$authority" "$@"; fi
    set -- --tls "$@"
  fi
  if [ -S "${spec_socket:-}" ]; then set -- -s "$spec_socket" "$@"; fi
  "$client" -p "${tls_port:-$port}" "$@" 2>&1 | tr -d '\r'
}

# The default user may be disabled, and the password be that of a named user.
named_user=$(setting REDIS_USERNAME REDIS_USER VALKEY_USERNAME VALKEY_USER)
if [ -n "$named_user" ]; then
  case $(ask INFO server) in *NOAUTH* | *NOPERM* | *WRONGPASS*) acl_user=$named_user ;; esac
fi

# The client of Redis 6.2 gives up if the server wants no password.
if [ -n "${REDISCLI_AUTH:-}" ]; then
  case $(ask PING) in *PONG*) ;; *'without any password configured'* | *'no password is set'*) unset REDISCLI_AUTH ;; esac
fi
