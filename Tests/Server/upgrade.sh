#!/bin/bash
# Upgrades from the package of a released version while it runs workloads. Runs on the server of
# scripts/testing/server-machine.
cd "$(dirname "$0")" || exit 1
. ./check.sh
export DEBIAN_FRONTEND=noninteractive
released=$(dpkg-deb --field released.deb Version)
pid() { aether get processes | awk '$1 == "hello/web" && $2 == "Running" {print $3}'; }
visit="curl -fsS -H 'Host: hello.localhost' http://127.0.0.1:7080/ | grep 'hello from'"

check "version $released is installed, and runs a cell, an automaton and a volume" '
  dpkg -i released.deb
  rm released.deb
  aetherd version | grep -F "$released"
  for file in hello automata/thermostat; do aether apply --wait -f "/usr/share/doc/aether/examples/$file.yaml"; done
  aether delete process hello/worker
  aether automaton set thermostat temp=17.5
  aether apply --wait -f - <<END
{kind: Volume, metadata: {name: data}}
---
{kind: Pod, metadata: {name: shop}, spec: {containers: [{name: db, command: [sleep, infinity], mounts: [{volume: data, target: /data}]}]}}
END
  aether exec shop/db -- sh -c "echo order >/data/orders"'
check "it serves a route" '
  aether apply --wait -f - <<<"{kind: Route, metadata: {name: hello}, spec: {host: hello.localhost, paths: [{cell: hello, port: 8080}]}}"
  eventually 60 "$visit"'
as_ada() { curl -fsSk -H "Authorization: Bearer $(<token)" https://127.0.0.1:7443/v1/cells; }
check "it has a user with a token" '
  aether user add ada
  aether user token ada >token
  as_ada'
mkdir blog
cat >blog/compose.yaml <<'END'
services:
  db:
    image: box
    command: [/busybox, sh, -c, "echo $EDITION >>/data/starts; exec /busybox sleep 9999"]
    volumes: ["data:/data"]
    stop_grace_period: 1s
volumes: {data: {}}
END
blog() { EDITION=$1 aether compose -f blog/compose.yaml "${@:2}"; }
editions() { blog any exec -T db /busybox cat /data/starts | xargs; }
check "it runs a Compose project" '
  tar -c busybox | aether image import - --name box
  blog first up -d --wait
  [ "$(editions)" = first ]'
check "it has a machine that runs, a snapshot and a hibernated machine" '
  aether machine run -d --name dev -m 256Mi -p 8080:80 -- httpd -f -h /tmp
  aether machine exec dev -- sh -c "echo in-memory >/dev/shm/note; echo served >/tmp/page"
  aether machine snapshot dev base
  aether machine run --name sleeper --from base
  aether machine exec sleeper -- sh -c "echo asleep >/dev/shm/own"
  aether machine hibernate sleeper'
[ "$failed" = 0 ] || { journalctl -u aetherd -n 20 --no-pager -o cat; exit 1; }
web=$(pid)
guest=$(aether machine exec dev -- cat /proc/sys/kernel/random/boot_id)

for _ in $(seq 9000); do
  if (: </dev/tcp/127.0.0.1/7080) 2>/dev/null; then echo accepted; else echo refused; fi
  sleep 0.2
done >connections &
connecting=$!
check "the package is upgraded, and the new daemon runs" '
  dpkg -i aether_*.deb
  cmp "/proc/$(systemctl show -p MainPID --value aetherd)/exe" /usr/bin/aetherd
  aetherd version | grep -vF "$released"'
check "the route is served again" 'eventually 60 "$visit"'
kill "$connecting"
check "its port has refused no connection" '[ "$(sort -u connections)" = accepted ]'
check "the cell has kept running" '[ -n "$web" ] && [ "$(pid)" = "$web" ] && curl -sS http://127.0.0.1:8088/ | grep hello'
check "the automaton and the volume have their data" '
  aether automaton state thermostat | grep 17.5
  aether exec shop/db -- cat /data/orders | grep -x order'
check "the token is still accepted" as_ada
check "the project has kept running, and the same file changes nothing" '
  blog first up -d --wait
  [ "$(editions)" = first ]'
check "the project is updated and rolled back with its data" '
  blog second up -d --wait
  blog second undo
  [ "$(editions)" = "first second first" ]'
check "the machine has kept running" '
  [ -n "$guest" ]
  [ "$(aether machine exec dev -- cat /proc/sys/kernel/random/boot_id)" = "$guest" ]
  curl -sS 127.0.0.1:8080/page | grep -x served'
check "the hibernated machine wakes with its memory" '
  aether machine wake sleeper
  aether machine exec sleeper -- cat /dev/shm/own | grep -x asleep'
check "the snapshot is cloned" 'aether machine run --rm --from base -- cat /dev/shm/note | grep -x in-memory'
check "the old guest hibernates under the new daemon, and boots the new guest from its disk" '
  aether machine exec dev -- sh -c "echo on-disk >/root/file"
  aether machine hibernate dev
  aether machine wake dev
  aether machine stop dev
  aether machine start dev
  aether machine exec dev -- cat /root/file | grep -x on-disk'
[ "$failed" = 0 ] || journalctl -u aetherd -n 20 --no-pager -o cat
exit "$failed"
