#!/bin/sh
# A job for cron on several machines: holdfast lock jobs/nightly --every 1d --zone UTC --wait 0s -- ./nightly.sh
set -eu
echo "running under token $HOLDFAST_TOKEN"
sleep "${1:-1}"
echo "done"
