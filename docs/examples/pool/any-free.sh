#!/bin/sh
# Runs a command with any free member of a pool, whose name it gets in POOL_MEMBER:
#   holdfast lock gpus --semaphore 4 -- ./any-free.sh '0 1 2 3' ./train.sh
# The semaphore is the queue. Its holder finds one member free, and takes that member's lock in the same session.
members=$1
shift
while :; do
  for member in $members; do
    answer=$(holdfast acquire "$HOLDFAST_LOCK/$member" --session "$HOLDFAST_SESSION" --json)
    case $answer in
      *'"result":"granted"'*)
        token=${answer#*'"token":'}
        export POOL_MEMBER="$member" HOLDFAST_LOCK="$HOLDFAST_LOCK/$member" HOLDFAST_TOKEN="${token%%[!0-9]*}"
        exec "$@"
        ;;
      *'"result":"busy"'*) ;;
      *) exit 1 ;;
    esac
  done
  sleep 1 # The previous job is still releasing its member.
done
