#!/bin/sh
# A job for cron on several machines: holdfast lock jobs/nightly --wait 0s --keep-for 1h -- ./nightly.sh
set -eu
echo "running under token $HOLDFAST_TOKEN"
sleep "${1:-1}"
echo "done"
