# Runs a check inside a container so that it outlives the connection that started it. Invariants:
# 1. A check starts once per id: the first caller creates the directory of that name, and later callers attach to it.
# 2. Output is complete only with its last line, `end` and the exit status. A check that ended without it is `lost`.
# 3. The files are readable only by this user, who can already read the database.
#
# Arguments: id, seconds to wait in this call, the script, its arguments.
# $0 is `rekindle-check` for a script that may start again, and otherwise `rekindle-first` or `rekindle-again`.
# Prints `running` and then the check's progress, `lost`, or `done` and then the check's output.
id=$1 wait=$2 script=$3
shift 3
umask 077

for base in "${TMPDIR:-/tmp}" /tmp /dev/shm /var/tmp /run; do
  [ -d "$base" ] && [ -w "$base" ] && break
  base=
done
if [ -z "$base" ]; then
  if [ "$0" = rekindle-again ]; then
    echo lost
    exit 0
  fi
  # The container has no writable directory, so the result can only arrive over this connection.
  echo done
  sh -c "$script" rekindle-check "$@" </dev/null 2>/dev/null
  echo "end $?"
  exit 0
fi

home=$base/rekindle-check-$id
if mkdir "$home" 2>/dev/null; then
  (
    trap '' HUP
    REKINDLE_PROGRESS=$home/progress sh -c "$script" rekindle-check "$@" >"$home/answer" 2>/dev/null
    echo "end $?" >>"$home/answer"
    : >"$home/ended"
  ) </dev/null >/dev/null 2>&1 &
  echo $! >"$home/pid"
fi

pause=0.2
fifths=0
waited=0
while [ ! -e "$home/ended" ]; do
  gone=
  if [ -s "$home/pid" ]; then
    kill -0 "$(cat "$home/pid")" 2>/dev/null || gone=yes
  elif [ "$waited" -ge 5 ]; then
    # The process that created the directory died before it started the check.
    gone=yes
  fi
  if [ -n "$gone" ] && [ ! -e "$home/ended" ]; then
    [ "$0" != rekindle-check ] || rm -rf "$home"
    echo lost
    exit 0
  fi
  if [ "$waited" -ge "$wait" ]; then
    echo running
    cat "$home/progress" 2>/dev/null
    exit 0
  fi
  # Not every `sleep` supports fractions of a second.
  if sleep "$pause" 2>/dev/null; then
    case $pause in 0.2) fifths=$((fifths + 1)) ;; *) fifths=$((fifths + 5)) ;; esac
    waited=$((fifths / 5))
  else
    pause=1
  fi
done
echo done
cat "$home/answer"
