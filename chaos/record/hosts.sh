#!/bin/sh
# Runs a command beside three hosts, the network namespaces n1 to n3 with the addresses 192.0.2.1 to 192.0.2.3.
# The script 'run' calls it inside new namespaces, which have no route out and end with the command.
set -eu
[ $$ = 1 ] || { echo "hosts.sh: use chaos/record/run" >&2; exit 2; }
hostname localhost # Java looks this name up.
mount -t tmpfs none /run
ip link set lo up
ip link add hub type bridge
ip address add 192.0.2.100/24 dev hub
ip link set hub up
for n in 1 2 3; do
  ip netns add "n$n"
  ip link add "v$n" type veth peer name eth0 netns "n$n"
  ip link set "v$n" master hub up
  ip -n "n$n" address add "192.0.2.$n/24" dev eth0
  ip -n "n$n" link set eth0 up
  ip -n "n$n" link set lo up
done
# This shell stays process 1, which reaps the servers that are killed.
"$@" &
wait $!
