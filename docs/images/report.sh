#!/bin/sh
# Makes the picture of a report for the README: attacks a cluster for 40 s and photographs the top of the report.
# Needs Chromium. Usage: docs/images/report.sh [REPORT.html]
set -eu
images=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

report=${1:-}
if [ -z "$report" ]; then
  "$images/../../holdfast" chaos run --faults kill,pause,partition --shapes spaced --time-limit 40s --seed 7 --out "$work/runs"
  report=$(echo "$work"/runs/*/report.html)
fi
chromium --headless --no-sandbox --disable-gpu --hide-scrollbars --force-device-scale-factor=1 \
  --window-size=1240,676 --user-data-dir="$work/profile" --screenshot="$images/report.webp" \
  "file://$(realpath "$report")"
