# Runs inside a container. Tries to open a connection to each `host:port` and prints it with 0 (open), 1 (closed) or 9 (cannot be tested).
# Nothing is sent.
for endpoint in "$@"; do
  host=${endpoint%:*} port=${endpoint##*:}
  host=${host#[} host=${host%]}
  if command -v nc >/dev/null 2>&1; then
    if nc -z -w 3 "$host" "$port" </dev/null >/dev/null 2>&1; then code=0; else code=1; fi
  elif command -v bash >/dev/null 2>&1 && command -v timeout >/dev/null 2>&1; then
    if timeout 3 bash -c 'exec 3<>"/dev/tcp/$0/$1"' "$host" "$port" >/dev/null 2>&1; then code=0; else code=1; fi
  else
    code=9
  fi
  printf '%s %s\n' "$endpoint" "$code"
done
