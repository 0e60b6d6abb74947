#!/bin/sh
# A host that starts 'holdfast lock' for each period, as cron does. experiment.py describes its protocol.
holdfast=$1 timeout=${2}s

# shellcheck disable=SC2016 # The job's shell expands these.
job='
  echo "run $(date -d "$HOLDFAST_PERIOD" +%s) $HOLDFAST_ATTEMPT"
  sleep 0.1
  case $HOLDFAST_ATTEMPT-$0 in
    1-hang) sleep 3600 ;;
    1-die) kill -KILL $$ ;;
  esac'

lock() { "$holdfast" lock --timeout "$timeout" --ttl "$timeout" "$@" </dev/null; }

start() { # period, now, mode
  { said=$(lock command --every 1h --at "$(date -u -d "@$2" +%FT%TZ)" -- sh -c "$job" "$3" 2>&1 >&3); } 3>&1
  case $?:$said in
    0:*) echo "succeeded $1" ;;
    137:*) echo "failed $1" ;;
    75:*"' is done"*) echo "done $1" ;;
    75:*"' is superseded"*) echo "superseded $1" ;;
    *) echo "error $1 $said" ;;
  esac
}

keep() {
  lock command-kept --wait 0s --keep-for 1h -- true
  case $? in
    0) echo kept ;;
    75) echo busy ;;
    *) echo "error of the kept lock" ;;
  esac
}

echo ready
while read -r verb period now mode; do
  if [ "$verb" = keep ]; then keep; else start "$period" "$now" "$mode"; fi &
done
wait
