# Prepended to the script of each database. Invariants of all of them:
# 1. Credentials come from the container's own environment or files and never leave it: no argument and no output contains them.
# 2. A check writes, repairs and installs nothing.
# 3. Output is one `<word><tab><value>...` per line.
# Variables such as `spec_port` are set if the server's command line has that setting. `depth` is `bounded`, `full` or empty.
tell() { printf '%s\t%s\n' "$1" "$2"; }

# Prints the first of the named variables that is set, either directly or through `<name>_FILE`.
setting() {
  for setting_name in "$@"; do
    eval "setting_value=\${$setting_name:-} setting_file=\${${setting_name}_FILE:-}"
    if [ -z "$setting_value" ] && [ -r "$setting_file" ]; then setting_value=$(cat "$setting_file"); fi
    if [ -n "$setting_value" ]; then printf %s "$setting_value" && return; fi
  done
}

# Runs a program until `$deadline` (seconds since the epoch). Exits 124, or 143 with BusyBox, when the time is up.
until_deadline() {
  remaining=$((deadline - $(date +%s)))
  [ "$remaining" -gt 0 ] || return 124
  if timeout 5 true 2>/dev/null; then timeout "$remaining" "$@"; else "$@"; fi
}

# Replaces the line that operators see while the check runs.
show_progress() { [ -z "${REKINDLE_PROGRESS:-}" ] || printf '%s\n' "$1" >"$REKINDLE_PROGRESS"; }

# A volume that still loads from its snapshot gives one reader about 5 MiB/s, so it delivers a small database in 13 s.
small_mib=64 small_seconds=60 large_seconds=15
# A bounded check does not begin to read more than this in one statement.
statement_mib=1024
# A full scan gets a second for each MiB, up to six days.
longest_seconds=518400

# Fits `$deadline` to `$depth` and to the MiB of data. Sets `$sampling` if the tables must first be sampled.
plan_time() {
  case $1 in '' | *[!0-9]*) total_mib=$longest_seconds ;; *) total_mib=$1 ;; esac
  sampling=
  case ${depth:-} in
    full) deadline=$((deadline + (total_mib < longest_seconds ? total_mib : longest_seconds))) ;;
    bounded)
      tell bounded "$1"
      [ "$total_mib" -le "$small_mib" ] || sampling=yes
      bound=$(($(date +%s) + (total_mib > small_mib ? large_seconds : small_seconds)))
      deadline=$((bound < deadline ? bound : deadline))
      ;;
  esac
}

is_bound_reached() { [ "${depth:-}" = bounded ] && [ "$(date +%s)" -ge "$deadline" ]; }
