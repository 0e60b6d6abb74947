#!/bin/sh
# The row 'command' of periods/table.py. It starts 'holdfast once' for each period, as cron does.
# Usage: command.sh HOLDFAST periods command WAIT TIMEOUT
holdfast=$1 wait=${4}s timeout=${5}s

# shellcheck disable=SC2016 # The job's shell expands these.
job='
  trap "exit 0" TERM
  attempt="$(date -d "$HOLDFAST_PERIOD" +%s) $HOLDFAST_ATTEMPT"
  echo "run $attempt"
  sleep 0.1
  case $HOLDFAST_ATTEMPT-$0 in
    1-hang) sleep 3600 & wait; exit ;;
    1-die) kill -KILL $$ ;;
  esac
  echo "ran here" >&2
  echo "end $attempt"'

call() {
  subcommand=$1
  shift
  "$holdfast" "$subcommand" --timeout "$timeout" --ttl "$timeout" "$@" </dev/null
}

start() { # period, now, mode
  if [ $(($2 % 2)) = 1 ]; then hourly='--cron=0 * * * *'; else hourly=--every=1h; fi
  # The simulated hours have ended, and with them the default wait.
  { said=$(call once command "$hourly" --late-after 1h --wait "$wait" --at "$(date -u -d "@$2" +%FT%TZ)" -- sh -c "$job" "$3" 2>&1 >&3); } 3>&1
  case $?:$said in
    "0:ran here") echo "succeeded $1" ;;
    0:) echo "done $1" ;;
    137:*) echo "failed $1" ;;
    75:*" is superseded"*) echo "superseded $1" ;;
    *) echo "error $1 $said" ;;
  esac
}

keep() {
  call lock command-kept --wait 0s --keep-for 1h -- true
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
