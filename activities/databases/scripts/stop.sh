# Ends the processes of a check that detached.sh started. The argument is its id.
# SIGINT comes first, because it makes a database client cancel its statement on the server.
for signal in INT TERM; do
  for file in $(grep -l "/rekindle-check-$1/progress" /proc/[0-9]*/environ 2>/dev/null); do
    pid=${file#/proc/}
    pid=${pid%/environ}
    # A shell that is left running would start its next client.
    if [ "$(cat "/proc/$pid/comm" 2>/dev/null)" = sh ]; then kill "$pid"; else kill -s "$signal" "$pid"; fi 2>/dev/null
  done
  sleep 1
done
