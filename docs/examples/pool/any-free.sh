#!/bin/sh
# Runs a command with any free member of a pool, whose name it gets in POOL_MEMBER:
#   holdfast lock gpus --semaphore 4 -- ./any-free.sh '0 1 2 3' ./train.sh
# The semaphore is the queue. Its holder finds one member free, and runs the command under that member's lock.
# If you change --ttl or --grace for the semaphore, change them below too.
# Each busy member is reported as a skip on standard error. SIGHUP, SIGUSR1 and SIGUSR2 end this script and the job.
members=$1
shift
while :; do
  for member in $members; do
    # With --skip-exit-code, 75 never comes from the command.
    POOL_MEMBER=$member holdfast lock "$HOLDFAST_LOCK/$member" --wait 0s --skip-exit-code 75 -- "$@"
    status=$?
    [ "$status" = 75 ] || exit "$status"
  done
  sleep 1 # The previous job is still releasing its member.
done
