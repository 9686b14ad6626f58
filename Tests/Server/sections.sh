# The sections of test.sh, in their order. Each leaves the server in the state that the next one expects.

install_package() {
  check "apt installs the package" 'apt-get install -qy ./aether.deb'
  check "the daemon runs, and will after the next start of the machine" \
    'systemctl is-active aetherd && systemctl is-enabled aetherd'
  check "root needs no login" 'aether get cells'
  check "members of the group need none, others do" '
    ! as user aether get cells && usermod -aG aether user && as user aether get cells && gpasswd -d user aether'
  check "a user comes in with a token, until it is revoked" '
    aether user add ada
    aether user token ada --for 30d >/srv/token
    as user aether login --server https://127.0.0.1:7443 --token - </srv/token && as user aether get cells &&
      aether user revoke ada && ! as user aether get cells'
  rm -r /home/user/.aether
  # This package is made without the guest; Tests/Server/machines.sh has the whole one.
  check "the server can do everything" '
    features=$(aetherd features)
    grep "^cgroups  *yes" <<<"$features"
    ! grep -v "^machines .* no guest image" <<<"$features" | grep -w no'
  check "aether doctor finds no fault" 'aether doctor >/srv/doctor; grep "^ok  *cgroups  *v2" /srv/doctor'
  check "the manual has both programs" 'man aether | grep -q "aether apply" && man aetherd | grep -q "aetherd backup"'
  check "bash completes commands" '
    . /usr/share/bash-completion/completions/aether
    COMP_WORDS=(aether app) COMP_CWORD=1
    _aether_complete
    [[ " ${COMPREPLY[*]} " == *" apply "* ]]'
}

run_work() {
  check "apply" 'aether apply -f $examples/hello.yaml -f $examples/limits.yaml'
  check "a process runs" 'aether wait process hello/web --for phase=Running --timeout 60s'
  check "its port answers" 'curl -sS --retry 30 --retry-all-errors --retry-delay 1 http://127.0.0.1:8088/'
  check "exec gives output and status" '
    output=$(aether exec hello -- sh -c "echo out; exit 3") || echo "$?" >/srv/status
    [ "$(</srv/status)" = 3 ] && [ "$output" = out ]'
  check "exec with a terminal" 'script -qec "aether exec -it hello -- tty" /dev/null | grep /dev/pts'
  check "a cell has its limits" '[ "$(aether exec hello -- cat /sys/fs/cgroup/memory.max)" = 134217728 ]'
  check "a process that takes too much memory is ended" '
    aether wait process limits/eater --for phase=Failed --timeout 60s
    aether describe process limits/eater | grep "^Reason: *OOMKilled"'
  check "an automaton runs" '
    aether apply -f $examples/automata/thermostat.yaml
    aether wait automaton thermostat --for phase=Running --timeout 60s && aether automaton set thermostat temp=17.5'
  check "the console is served, and its address signs in once" '
    enter() { curl -fsS -c /srv/cookies --json "{\"ticket\": \"${link#*ticket=}\"}" "$origin/v1/console/sign-in"; }
    link=$(aether console --no-open) && origin=${link%%/console/*} &&
      script=$(curl -fsS --compressed "$origin/console/" | grep -o "/console/assets/main-[A-Z0-9]*.js") &&
      curl -fsS -o /srv/main.js "$origin$script" && proof=$(enter | grep -oP "\"proof\": *\"\K[^\"]+") &&
      curl -fsS -b /srv/cookies -H "Aether-Proof: $proof" "$origin/v1/cells" | grep hello && ! enter'
  web=$(pid hello/web)
  # Under emulation its curl would keep half a processor busy until the end.
  aether delete process hello/worker >/dev/null
}

redis() { aether exec cache -- redis-cli "$@"; }
run_redis() {
  aether run -dP --name cache --restart always --memory 256m -v /srv/redis:/data redis --appendonly yes &&
    timeout 120 bash -c 'until aether exec cache -- redis-cli ping | grep PONG; do sleep 1; done'
}

run_image() {
  check "an image is imported" 'aether image import ./redis --name redis'
  mkdir /srv/redis
  check "it runs a command" 'aether run --rm -u root -v /srv/redis:/data --entrypoint chown redis redis /data'
  check "it runs Redis with its data on a mount" 'run_redis && redis set answer 42 && grep -r answer /srv/redis'
  check "the kernel reports its events" '
    aether events -f --cell cache >/srv/events 2>&1 &
    trap "kill $!" EXIT
    eventually 120 "grep signals /srv/events"
    fails aether exec cache -- sh -c "kill -USR1 \$\$"
    eventually 60 "grep \"exit sh SIGUSR1\" /srv/events"
    grep "signal sh SIGUSR1" /srv/events'
  cache=$(pid cache/main)
}

nest_cells() {
  disk=$(cat /sys/block/vda/dev)
  cat >/srv/nested.yaml <<END
kind: Cell
metadata: {name: outer}
spec:
  limits: {cpuWeight: 50, cpuQuota: 40000, cpuPeriod: 50000, cpus: "0", memoryMin: 4096, memoryLow: 8192, memoryHigh: 48Mi,
    memory: 64Mi, swap: 4096, processes: 77, hugePages: {2Mi: 2Mi}, ioWeight: 7, io: [{device: "$disk", reads: 9999}]}
---
{kind: Cell, metadata: {name: outer/inner}}
END
  check "limits reach the kernel as they are" '
    aether apply -f /srv/nested.yaml && aether wait cell outer/inner --for phase=Running --timeout 60s &&
      aether exec -w /sys/fs/cgroup outer -- cat cpu.{weight,max} memory.{min,low,high,max,swap.max} pids.max hugetlb.2MB.max io.{weight,max} |
      xargs | tee /dev/stderr | grep "^50 40000 50000 4096 8192 50331648 67108864 4096 77 2097152 default 7 $disk .*riops=9999"'
  check "they hold for a cell inside, until they are removed" '
    [ "$(aether exec outer/inner -- nproc)" = 1 ] && aether apply -f - <<<"{kind: Cell, metadata: {name: outer}}" &&
      aether wait cell outer --for phase=Running --timeout 60s && [ "$(aether exec outer/inner -- nproc)" = 2 ]'
  check "a client of Aurae frees both" '
    aether user add nova --role admin && aether pki issue nova --to /srv/nova && cd /srv/nova &&
      printf "\0\0\0\0\7\n\5outer" | curl -sS -D - --cacert authority.pem --cert certificate.pem --key key.pem --data-binary @- \
        -H "content-type: application/grpc" --unix-socket /var/run/aurae/aurae.sock -o /dev/null \
        https://server.unsafe.aurae.io/aurae.cells.v0.CellService/Free && ! aether get cell outer/inner'
}

run_tenant() {
  check "a tenant has a daemon with cells of its own" '
    install -d -o 1000 -g 1000 /srv/team && aether apply -f $examples/tenant.yaml &&
      timeout 120 bash -c "until aether exec team -- aether apply -f $examples/rootless.yaml; do sleep 1; done" &&
      aether exec team -- aether wait process hello/web --for phase=Running --timeout 60s'
  aether delete cell team >/dev/null
}

# post URL BODY
post() { curl -sS --fail-with-body -H "Authorization: Bearer $OPENAI_API_KEY" -H 'Content-Type: application/json' "$1" -d "$2"; }

serve_clients() {
  # An MCP server with one tool.
  local server='while read -r line; do
    id=${line#*\"id\":}; id=${id%%,*}
    case $line in
    *\"initialize\"*) echo "{\"jsonrpc\":\"2.0\",\"id\":$id,\"result\":{\"protocolVersion\":\"2025-11-25\",\"capabilities\":{\"tools\":{}}}}";;
    *tools/list*) echo "{\"jsonrpc\":\"2.0\",\"id\":$id,\"result\":{\"tools\":[{\"name\":\"ping\",\"inputSchema\":{}}]}}";;
    *tools/call*) echo "{\"jsonrpc\":\"2.0\",\"id\":$id,\"result\":{\"content\":[{\"type\":\"text\",\"text\":\"pong\"}]}}";;
    *\"id\"*) echo "{\"jsonrpc\":\"2.0\",\"id\":$id,\"error\":{\"code\":-32601,\"message\":\"unknown\"}}";;
    esac
  done'
  local chat='{"model": "scout", "messages": [{"role": "user", "content": "call own__ping {}"}]}'
  local run='{"jsonrpc": "2.0", "id": 1, "method": "tools/call",
    "params": {"name": "run", "arguments": {"kind": "agent", "name": "scout", "command": "uname"}}}'
  local start='{"process": {"cmd": "/bin/bash", "args": ["-lc", "sudo id -un >/home/user/who"]}, "stdin": false}'
  echo "$server" >/usr/local/bin/own-server
  check "an agent answers clients of OpenAI and MCP, with the tool of an MCP server" '
    aether agent create scout --isolation cell --mcp "own=sh /usr/local/bin/own-server" &&
      eval "$(aether agent openai-env scout)" && post "$OPENAI_BASE_URL/chat/completions" "$chat" | grep pong &&
      post https://127.0.0.1:7443/mcp "$run" | grep Linux'
  check "a client of E2B runs a command in a sandbox" '
    eval "$(aether agent openai-env scout; aether agent e2b-env)" &&
      token=$(post "$E2B_API_URL/sandboxes" "{\"templateID\": \"base\"}" | grep -oP "envdAccessToken\":\"\K[^\"]+") &&
      printf "\\0\\0\\0\\0\\x$(printf %x ${#start})%s" "$start" | curl -sS -H "X-Access-Token: $token" -o /dev/null \
        -H "Content-Type: application/connect+json" --data-binary @- "$E2B_SANDBOX_URL/process.Process/Start" &&
      curl -sS -H "X-Access-Token: $token" "$E2B_SANDBOX_URL/files?path=who" | grep -x root'
  aether delete agents --all >/dev/null
}

found_swarm() {
  check "a swarm is founded, and carries out what it has approved" '
    aether swarm create -f $examples/swarm/grants.yaml --members 4 &&
      aether swarm propose grants -f $examples/swarm/initiative.yaml &&
      for _ in {1..60}; do aether swarm show grants 1 | grep "is voting" && break; sleep 1; done &&
      aether swarm vote grants 1 approve && aether swarm vote grants 1 approve && aether swarm wait grants 1 --timeout 3m'
  # The members first have to find each other again.
  check "it signs a receipt after a restart" '
    systemctl restart aetherd
    eventually 120 "aether swarm status grants"
    aether swarm receipt grants 1 >/srv/receipt
    aether swarm verify - </srv/receipt | grep executed'
  aether delete swarm/grants cell/air automaton/grants-budget >/dev/null
}

deploy() {
  cat >/srv/site.yaml <<'END'
kind: Deployment
metadata: {name: site}
spec:
  cell: {ports: [{port: 80, hostPort: 8090, hostAddress: 0.0.0.0, protocol: http, clientAddress: keep}]}
  process: {command: [python3, -m, http.server, "80", -d, /usr/share/doc]}
---
{kind: Route, metadata: {name: site}, spec: {host: site.localhost, paths: [{deployment: site, port: 80}]}}
END
  check "a deployment sees its client, and a route leads to it" '
    aether apply -f /srv/site.yaml --wait && ip address add 192.0.2.7 dev lo &&
      curl -sS http://192.0.2.7:8090/ | grep aether && aether logs site | grep 192.0.2.7 &&
      curl -sS http://site.localhost:7080/ | grep aether'
  aether delete -f /srv/site.yaml >/dev/null
}

# shop VERSION COMMAND
shop() { VERSION=$1 aether compose -f shop/compose.yaml "${@:2}"; }

# A client asks from now until roll_out ends it.
open_shop() {
  check "a Compose application is built, and runs with its database" '
    shop one up -d --wait && curl -sS http://127.0.0.1:8091/ | grep "one 1"'
  python3 shop/client.py >/srv/answers &
  client=$!
}

roll_out() {
  check "a new version is rolled out" 'shop two up -d --wait'
  check "a bad one goes back by itself" '! shop bad up -d --wait && aether rollout history shop-web | grep RolledBack'
  kill "$client"
  wait "$client"
  check "no request has failed through a restart, kill -9, an upgrade, a rollout and a rollback" '
    [ "$(cut -d " " -f 1 /srv/answers | sort -u | xargs)" = "one two" ] && awk "\$2 != NR + 1 {exit 1}" /srv/answers'
  check "the volume has kept the data" '
    shop two down && shop two up -d --wait db &&
      [ "$(shop two exec -T db redis-cli get visitors)" -gt "$(wc -l </srv/answers)" ]'
}

enrol_device() {
  check "a computer enrols as a device, and systemd runs it" '
    aether device enrol --once --token "$(aether device token --name shed --label site=a)" &&
      systemctl start aether-device && timeout 120 bash -c "until aether device shell shed sys info; do sleep 1; done"'
  check "automata are placed on it, and report" '
    aether apply -f $examples/devices/greenhouse.yaml &&
      timeout 120 bash -c "until aether device metrics shed | grep greenhouse-air/temp; do sleep 1; done" &&
      aether delete -f $examples/devices/greenhouse.yaml'
  systemctl stop aether-device
  aether delete device shed >/dev/null
  rm -r /var/lib/aether-device
}

keep_work() {
  # systemd rewrites the controllers of the cgroups that it manages.
  check "limits survive a reload of systemd" '
    systemctl daemon-reload
    systemd-run --quiet --wait -p MemoryMax=64M -p CPUQuota=50% true
    [ "$(aether exec hello -- cat /sys/fs/cgroup/memory.max)" = 134217728 ]'
  check "work survives systemctl restart" 'systemctl restart aetherd && aether get cells && same'
  check "work survives kill -9" '
    kill -9 "$(systemctl show -p MainPID --value aetherd)"
    eventually 300 "systemctl is-active aetherd && aether get cells"
    same'
  check "its port answers after that" 'curl -sS --retry 30 --retry-all-errors --retry-delay 1 http://127.0.0.1:8088/'
}

upgrade() {
  echo 'log: {level: warning}' >>/etc/aether/aetherd.yaml
  before=$(systemctl show -p MainPID --value aetherd)
  check "apt upgrades the package" 'apt-get install -qy ./newer.deb && dpkg -s aether | grep "^Version: .*newer"'
  check "the new version runs" 'systemctl is-active aetherd && [ "$(systemctl show -p MainPID --value aetherd)" != "$before" ]'
  check "work survives an upgrade" same
  check "Redis survives it, and answers at its port" '
    [ -n "$cache" ] && [ "$(pid cache/main)" = "$cache" ] && exec 3<>/dev/tcp/127.0.0.1/6379 && echo "incr answer" >&3 &&
      timeout 30 head -n 1 <&3 | grep 43'
  check "the configuration survives an upgrade" 'grep warning /etc/aether/aetherd.yaml'
}

ordinary_user() {
  install -d -o user /home/user/.config /home/user/.config/aether
  echo 'listen: 127.0.0.1:7444' >/home/user/.config/aether/aetherd.yaml
  sed 's/8088/8089/' $examples/rootless.yaml >/home/user/rootless.yaml
  check "a user runs a daemon of his own" 'as user systemctl --user enable --now aetherd'
  check "who needs no login" 'as user aether get cells'
  check "the user's features" 'as user aetherd features | grep -E "^userNamespace +yes"'
  check "the user applies an example" 'as user aether apply -f /home/user/rootless.yaml
    as user aether wait process hello/web --for phase=Running --timeout 60s'
  check "the user's port answers" 'curl -sS --retry 30 --retry-all-errors --retry-delay 1 http://127.0.0.1:8089/'
  user_web=$(as user aether get processes | awk '$1 == "hello/web" {print $3}')
  check "the user's work survives a restart of his daemon" '
    [ -n "$user_web" ]
    as user systemctl --user restart aetherd
    [ "$(as user aether get processes | awk "\$1 == \"hello/web\" {print \$3}")" = "$user_web" ]'
  check "the user deletes it" 'as user aether delete -f /home/user/rootless.yaml'
  as user systemctl --user disable --now aetherd
}

# The environment of a container: cgroups that cannot be written.
in_container() {
  mkdir /srv/container
  cat >/srv/container/start <<'END'
mount -o remount,ro,bind /sys/fs/cgroup
aetherd features >/srv/container/features
exec aetherd run --root /srv/container/root --listen 127.0.0.1:7445
END
  unshare -C -m --propagation private bash /srv/container/start >/srv/container/log 2>&1 &
  check "in a container the daemon starts" '
    for i in {1..60}; do grep "gateway listens" /srv/container/log && break; sleep 1; done || cat /srv/container/log
    grep "gateway listens" /srv/container/log'
  check "and says what is missing" 'grep -E "^cgroups +no" /srv/container/features'
  kill %%
  wait
}

# A second daemon stands for another machine.
join_node() {
  echo 'cluster: {name: first, listen: "127.0.0.1:7446"}' >>/etc/aether/aetherd.yaml
  check "work survives the step to a cluster" 'systemctl restart aetherd && aether get nodes | grep first && same'
  systemd-run --quiet --unit second -p Delegate=yes -p Type=notify \
    aetherd run --root /srv/second --listen 127.0.0.1:7447 --on-exit stop
  cat >/srv/far.yaml <<'END'
kind: Pod
metadata: {name: far}
spec: {containers: [{name: main, command: [sleep, infinity], stop: {gracePeriod: 1s}}]}
END
  check "a node joins, and a pod there is reached through the first" '
    aether node token | AETHER_SERVER=unix:///srv/second/run/aetherd.sock aether node join - --name second &&
      aether wait node second --for phase=Ready --timeout 120s && aether node cordon first &&
      aether apply -f /srv/far.yaml --wait && aether get cells | grep "^far/.* second " && aether exec far -- hostname | grep far'
  check "the node is drained and removed" '
    aether node uncordon first && aether node drain second && aether node remove second &&
      aether get cells | grep "^far/.* first " && aether delete -f /srv/far.yaml'
  systemctl stop second
}

remove_package() {
  check "delete" 'aether delete -f $examples/limits.yaml && ! aether get cell limits'
  check "apt removes the package and ends its work" 'apt-get remove -qy aether && groups_are_empty && ! pgrep aether'
  check "remove keeps data and configuration" '[ -d /var/lib/aether/store ] && [ -e /etc/aether/aetherd.yaml ]'
  # Without apt, whose checksums of the package take longer than the installation.
  check "a later install goes on with them" '
    dpkg -i ./newer.deb && aether wait process hello/web --for phase=Running --timeout 60s'
  check "purge leaves nothing" '
    apt-get purge -qy aether
    for folder in /var/lib/aether /run/aether /etc/aether /usr/lib/aether; do fails ls -d "$folder"; done
    ! getent group aether'
}

# An orderly shutdown; the last lines come from a service that ends after aetherd.
shut_down() {
  [ -e /usr/bin/aetherd ] || dpkg -i ./newer.deb >/dev/null
  mkdir -p /srv/work
  aether apply -f - <<'END' >/dev/null
apiVersion: aether/v1
kind: Cell
metadata: {name: slow}
spec: {mounts: [{source: /srv/work, target: /mnt, mode: readWrite}]}
---
apiVersion: aether/v1
kind: Process
metadata: {name: slow/writer}
spec: {command: [/bin/sh, -c, 'trap "echo done >/mnt/ended; exit" TERM; echo up >/mnt/began; while :; do sleep 0.2; done']}
---
apiVersion: aether/v1
kind: Process
metadata: {name: slow/deaf}
spec: {command: [/bin/sh, -c, 'trap "" TERM; while :; do sleep 0.2; done']}
END
  timeout 60 bash -c "until [ -e /srv/work/began ]; do sleep 0.2; done"
  cat >/run/systemd/system/last.service <<END
[Unit]
Before=aetherd.service
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/true
ExecStop=/bin/bash $PWD/last.sh $failed
END
  systemctl daemon-reload
  systemctl start last
  systemctl poweroff
  sleep infinity
}
