# Prepended to the scripts that start a database on restored volumes. Invariants of all of them:
# 1. They never initialize a data directory, and read none of production's configuration.
# 2. The server has no password, so it accepts connections only from inside its pod.
# 3. It does not archive, replicate or run scheduled jobs.
# 4. The last line is `started`, `failed` (the data is at fault) or `untested`, with the reason.
#
# Arguments: the data directory that the pod's spec names (may be empty), the server's flags, then the mount paths of the volumes.
named=$1 flags=$2
shift 2
mounts=$(printf '%s\n' "$@")
work=/rekindle log=/rekindle/server.log
umask 022

finish() { tell "$1" "$2" && exit 0; }

# Sets `$marker` to the newest file that matches these tests of `find`. `$1` describes it.
find_marker() {
  wanted=$1
  shift
  marker=$(printf '%s\n' "${named:-$mounts}" | while IFS= read -r place; do
    find "$place/" -maxdepth 6 -name lost+found -prune -o -type f '(' "$@" ')' -print
  done 2>"$work/find.log" | tr '\n' '\0' | xargs -0 -r ls -td | head -n 1)
  [ -z "$marker" ] || return 0
  # What cannot be read may hold the database.
  denied=$(grep 'Permission denied' "$work/find.log" | head -n 1)
  [ -z "$denied" ] || finish untested "the pod's user may not read the volume: $denied"
  finish failed "the snapshot holds no database: there is no $wanted in ${named:-its volumes}"
}

# Sets `$server` to the first of these programs that the image has.
find_server() {
  for server in "$@"; do command -v "$server" >/dev/null 2>&1 && return; done
  finish untested "the image has no program $1"
}

# The official images start as root, and run the server as the owner of `$data`.
as_owner() {
  owner=$(stat -c %u:%g "$data")
  if [ "$(id -u)" != 0 ] || [ "${owner%:*}" = 0 ]; then "$@"
  elif command -v gosu >/dev/null 2>&1; then gosu "$owner" "$@"
  elif command -v su-exec >/dev/null 2>&1; then su-exec "$owner" "$@"
  else setpriv --reuid="${owner%:*}" --regid="${owner#*:}" --clear-groups "$@"
  fi
}

# Starts a server that outlives this script. Succeeds once `answers` does, and fails if the server exits.
start_server() {
  rm -f "$work/exit-code"
  (
    trap '' HUP
    as_owner "$@"
    echo $? >"$work/exit-code"
  ) </dev/null >"$log" 2>&1 &
  until answers; do
    [ ! -s "$work/exit-code" ] || return 1
    show_progress 'the server is recovering'
    sleep 0.1 2>/dev/null || sleep 1
  done
}

# Ends the script after a failed start. `$1` matches the errors, and `$2` those that show a missing setting instead of damage.
explain_failure() {
  said=$(grep -E "$1" "$log" | head -n 2 | tr '\t\n' '  ' | cut -c 1-500)
  said=${said:-$(tail -n 2 "$log" | tr '\t\n' '  ' | cut -c 1-500)}
  [ "$(cat "$work/exit-code" 2>/dev/null)" != 137 ] || finish untested 'the server was killed, probably at its memory limit'
  if grep -E "$1|not found" "$log" | grep -qiE "$2|: not found|Permission denied|Cannot allocate memory"; then
    finish untested "the server needs a setting or a permission that the test lacks: $said"
  fi
  finish failed "the server does not start: $said"
}

# Writes a script for the commands that the result prints.
write_helper() { printf '%s\n' "$2" >"$work/$1"; }
