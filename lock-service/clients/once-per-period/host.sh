#!/bin/sh
# A host that starts 'holdfast lock' for each period, as cron does. experiment.py describes its protocol.
holdfast=$1 keep_millis=$2 timeout_millis=$3

start() { # period, keep-for
  "$holdfast" lock command --wait 0s --keep-for "$2" --timeout "${timeout_millis}ms" -- \
    sh -c "echo run $1; sleep 0.1" </dev/null
  status=$?
  case $status in
    0) echo "done $1" ;;
    75) echo "skip $1" ;;
    *) echo "error $1 exit code $status" ;;
  esac
}

echo ready
while read -r period mode; do
  if [ "$mode" = keep ]; then start "$period" "${keep_millis}ms"; else start "$period" 0s; fi &
done
wait
