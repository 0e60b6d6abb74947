#!/bin/sh
# A job for cron on several machines: holdfast once jobs/nightly --cron @daily --zone UTC -- ./nightly.sh
set -eu
echo "running under token $HOLDFAST_TOKEN"
sleep "${1:-1}"
echo "done"
