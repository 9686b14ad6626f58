#!/usr/bin/env bash
# Machines of the installed package, under systemd with cgroup v2 and AppArmor. Runs on the server of scripts/testing/server-machine.
cd "$(dirname "$0")" || exit
step() {
  if bash -eo pipefail -c "$2"; then echo "ok    $1 (at $SECONDS s)"; else
    echo "FAIL  $1"
    journalctl -u aetherd -n 15 --no-pager -o cat
    exit 1
  fi
}

step "the package has machines" 'dpkg -i ./*.deb >/dev/null; aetherd features | grep "^machines *yes"'
step "a machine boots" 'aether machine run -d --name dev -m 256Mi -p 8080:80 -- httpd -f -h /etc; aether get machines'
step "its port answers" 'curl -s --retry 9 --retry-all-errors 127.0.0.1:8080/hostname | grep -x dev'
step "a clone has its own name" 'aether machine snapshot dev base; aether machine run --name one --from base --network lab -p 8081:80
  curl -s 127.0.0.1:8081/hostname | grep -x one'
step "both outlive the daemon, one of them asleep" 'aether machine hibernate one; systemctl restart aetherd; aether machine wake one
  aether machine exec one -- nslookup -type=a one; aether machine exec dev -- pidof httpd'
step "nothing is left" 'aether machine stop dev; aether delete machines --all; aether delete snapshot base; ! pgrep qemu'
# In a nested, emulated machine, filling the memory takes about as long as the default timeout of a tool.
export EDITOR="sed -i 's/^spec:/&\\n  tools: {timeout: 10m}/'"
for isolation in machine cell; do
  step "an agent in a $isolation sleeps through a restart, and is forked" "aether agent create scout -m 256Mi --isolation $isolation"'
    aether edit agent/scout
    aether agent chat scout -m "run echo kept >file"; aether agent hibernate scout; systemctl restart aetherd; aether agent fork scout twin
    aether agent chat twin -m "read file" | grep -x kept; aether agent chat twin -m "fetch http://closed.test" | grep "not in spec.egress"
    aether agent chat twin -m "run tail /dev/zero" | grep "exit status"; aether agent delete scout twin'
done
