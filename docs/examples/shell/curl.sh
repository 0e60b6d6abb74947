#!/bin/sh
# A job under a lock with nothing but curl: ./curl.sh localhost:7070 jobs/nightly ./nightly.sh
# Ends with code 22 if another machine runs the job. If the lock is lost, it stops the job and ends with code 76.
# shellcheck disable=SC2317 # Traps call the functions.
set -eu
peer=$1 lock=$2
shift 2

# The TTL is ten steps, and a request takes one at most. So opening the session and acquiring (2), three failed
# keep-alives with their pauses (6) and stopping the job (1) end before the service can expire the session.
step=${HOLDFAST_STEP_SECONDS:-3}

call() { # path, options of curl
  path=$1
  shift
  curl -sS --max-time "$step" -H 'content-type: application/json' -H "Holdfast-Cluster:$cluster" "http://$peer/v1/$path" "$@"
}
number() { # field, answer
  printf '%s' "$2" | sed -n "s/.*\"$1\":\([0-9]*\).*/\1/p"
}
identity() { # answer with its headers
  printf '%s' "$1" | tr -d '\r' | sed -n 's/^[Hh]oldfast-[Cc]luster://p'
}
renew_until_lost() {
  failures=0
  while [ "$failures" -lt 3 ]; do
    sleep "$step"
    kill -0 $$ 2>/dev/null || exit # This script was killed.
    case $(call "sessions/$session/keepalive" -d '{}' || true) in
      *'"lost":'* | *'"session-expired"'* | *'"Holdfast-Cluster"'*) return ;;
      *'"keptAlive"'*) failures=0 ;;
      *) failures=$((failures + 1)) ;;
    esac
  done
}
signal_job() { # signal
  kill "-$1" "-$job" 2>/dev/null || kill "-$1" "$job" 2>/dev/null || true
}
finish() {
  trap '' USR1 HUP INT TERM
  [ -z "$renewer" ] || kill "$renewer" 2>/dev/null || true
  if [ -n "$job" ]; then
    signal_job TERM
    sleep "$step"
    signal_job KILL
  fi
  call "sessions/$session" -X DELETE >/dev/null || true
}
die_of() { # signal. After an exit code instead, a calling script would go on.
  finish
  trap - EXIT "$1"
  kill "-$1" $$
}

# The cluster's identity goes into every later request: another cluster at this address has other sessions.
cluster=''
opened=$(call sessions -f -i -d "{\"ttlMillis\":$((step * 10000))}")
cluster=$(identity "$opened")
session=$(number session "$opened") job='' renewer=''
trap finish EXIT
trap 'echo "$0: lost the lock $lock; stopping the job" >&2; exit 76' USR1
trap 'die_of HUP' HUP
trap 'die_of INT' INT
trap 'die_of TERM' TERM

granted=$(call "locks/$lock/acquire" -f -i -d "{\"session\":$session}")
cluster=$(identity "$granted") # The first answer of a new cluster may lack it.

# With setsid the job is a process group, so that its children are stopped too. A watchdog in that group kills it if
# this script is killed. The job keeps our standard input.
exec 3<&0
# shellcheck disable=SC2046,SC2016
HOLDFAST_TOKEN=$(number token "$granted") $(command -v setsid || true) sh -c '
  ( { trap "" TERM; while kill -0 "$0"; do sleep 1; done; kill -KILL -$$ || kill -KILL $$; } >/dev/null 2>&1 & )
  exec "$@"' $$ "$@" <&3 3<&- &
job=$!
{ renew_until_lost; kill -USR1 $$; } >/dev/null &
renewer=$!
status=0
wait "$job" || status=$?
kill -KILL "-$job" 2>/dev/null || true # Nothing that it left behind may outlive the lock.
job=''
exit "$status"
