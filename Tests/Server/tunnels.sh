#!/bin/bash
# A network across two nodes over the kernel's WireGuard. Runs on the server of scripts/testing/server-machine; each node has
# a network namespace there.
cd "$(dirname "$0")" || exit 1
. ./check.sh
export DEBIAN_FRONTEND=noninteractive

# start NAME NUMBER CONFIGURATION
start() {
  echo "{onExit: keep, networks: {pool: 10.20$2.0.0/16}, $3}" >"/test/$1.yaml"
  systemd-run --quiet --unit "$1" -p Delegate=yes -p KillMode=process -p "NetworkNamespacePath=/run/netns/$1" \
    aetherd run --root "/var/lib/$1" -c "/test/$1.yaml"
  eventually 120 "AETHER_SERVER=unix:///var/lib/$1/run/aetherd.sock aether get cells"
}
export AETHER_SERVER=unix:///var/lib/c1/run/aetherd.sock

check "two nodes run, without wireguard-go" '
  dpkg -i aether_*.deb
  systemctl disable --now aetherd
  install wg /usr/bin
  fails command -v wireguard-go
  for name in c1 w1; do ip netns add $name; ip -n $name link set lo up; done
  ip link add eth0 netns c1 type veth peer name eth0 netns w1
  ip -n c1 address add 192.168.77.1/24 dev eth0
  ip -n w1 address add 192.168.77.2/24 dev eth0
  for name in c1 w1; do ip -n $name link set eth0 up; done
  start c1 1 "cluster: {name: c1, listen: \"192.168.77.1:7444\"}"
  start w1 2 ""
  aether node token | AETHER_SERVER=unix:///var/lib/w1/run/aetherd.sock aether node join - --name w1'
check "they have a tunnel of the kernel" '
  eventually 180 "ip netns exec w1 wg show all latest-handshakes | grep -E \"[0-9]{10}$\""
  for name in c1 w1; do ip -n $name -details link show type wireguard | grep UP; done'
check "a cell reaches one on the other node by its name" '
  aether apply --wait --timeout 5m -f - <<END
{kind: Pod, metadata: {name: web, placement: {node: w1}}, spec: {network: {name: shop},
  containers: [{name: main, command: [python3, -m, http.server, "8000", -d, /usr/lib]}]}}
---
{kind: Pod, metadata: {name: client, placement: {node: c1}}, spec: {network: {name: shop},
  containers: [{name: main, command: [sleep, infinity]}]}}
END
  eventually 180 "aether exec client -- curl -sf -m 10 http://web:8000/os-release | grep Debian"
  aether exec client -- curl -sf -m 60 http://web:8000/x86_64-linux-gnu/libc.so.6 | cmp - /usr/lib/x86_64-linux-gnu/libc.so.6'
check "the tunnel works while the daemon of that node is down" '
  systemctl stop w1
  address=$(aether get pod web -o json | grep -A1 -m1 "\"addresses\"" | grep -oE "[0-9.]{7,}")
  aether exec client -- curl -sf -m 10 "http://$address:8000/os-release" | grep Debian'
[ "$failed" = 0 ] || journalctl -u c1 -u w1 -n 30 --no-pager -o cat
exit "$failed"
