# Reads the files of a volume, and reports only counts.
#
# Arguments: the mount path, and the time budget in seconds.
mount=$1
deadline=$(($(date +%s) + $2))
errors=${TMPDIR:-/tmp}/read-errors.$$
list() { until_deadline find "$mount/" -xdev -name lost+found -prune -o -type f "$@"; }

tell files "$({ list -print || : >"$errors.uncounted"; } 2>"$errors" | wc -l)"
[ ! -e "$errors.uncounted" ] || tell uncounted yes
tell bytes "$({ list -exec cat {} +; echo $? >"$errors.status"; } 2>>"$errors" | wc -c)"
tell status "$(cat "$errors.status")"
tell denied "$(grep -c 'Permission denied' "$errors")"
tell damaged "$(grep -cE 'Input/output error|I/O error|Structure needs cleaning|Bad message' "$errors")"
