"""Networks that span nodes, over WireGuard."""

import ipaddress
import json
import os
import re
import shutil
import signal

from hosts import Hosts, document, on_hosts, sh
from node import PATIENCE, main, read, same, scenario, until, write

# With this setting, a session between nodes does not end because one of them is slow, or silently gone.
LONG_SESSIONS = {"timeout": "10m"}

# It refuses what Ubuntu's AppArmor profile for wg refuses: files outside /etc/wireguard, also as inherited descriptors.
CONFINED_WG = """#!/bin/sh
echo "$*" >>{folder}/wg-arguments
for path in "$@" /proc/$$/fd/0 /proc/$$/fd/1 /proc/$$/fd/2; do
  case $path in
    /etc/wireguard/*) ;;
    /*) if [ -f "$path" ]; then echo "fopen: Permission denied" >&2; exit 1; fi ;;
  esac
done
exec {folder}/wg "$@"
"""

# It tells each client its name, and the client's address. On port 8001 it listens only at its host name.
SERVER = """import http.server, socket, threading
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"x" * 300000 if self.path == "/large" else f"{socket.gethostname()} {self.client_address[0]}".encode())
threading.Thread(target=http.server.HTTPServer((socket.gethostname(), 8001), Handler).serve_forever).start()
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()"""


def pod(name, node=None, labels=None, /, replicas=1, **network):
    container = {"name": "main", "command": ["/usr/bin/python3", "-c", SERVER], "probes": {"readiness": {"tcp": 8000, "timeout": "1m"}}, "stop": {"signal": "SIGKILL"}}
    return document("Pod", name, node and {"node": node}, labels, replicas=replicas, containers=[container], network=network, rollout={"minReady": "0s"})


def curl(hosts, source, target, prefix="", seconds=PATIENCE):
    return hosts.leader.result(f"{prefix} aether exec {source} -- curl -sS --noproxy '*' -m {seconds} http://{target}")


def fetch(hosts, source, target, prefix=""):
    """One attempt for `until`, which gives up early so that the next one can start."""
    return curl(hosts, source, target, prefix, seconds=10).stdout


def refused(hosts, source, target, prefix=""):
    """The connection is refused. It does not time out, and the command does not fail for another reason."""
    same(curl(hosts, source, target, prefix).returncode, 7)


def address(hosts, name, prefix=""):
    return json.loads(hosts.leader.sh(f"{prefix} aether get pod {name} -o json"))["status"]["addresses"][0]


def resolve(hosts, source, name):
    return set(hosts.leader.sh(f"aether exec {source} -- dig +short +timeout={PATIENCE} {name}").split())


@on_hosts(cluster=LONG_SESSIONS)
def members_reach_each_other_and_nobody_else(hosts):
    leader = hosts.leader
    hosts.apply(pod("web", replicas=3, name="shop"), pod("db", "w1", name="shop", aliases=["postgres"]), pod("client", "w2", name="shop"))
    same(sorted(hosts.replicas("web").values()), ["c1", "w1", "w2"])
    for name in ["db", "db.shop", "db-1", "postgres"]:
        same(until(lambda name=name: fetch(hosts, "client", name + ":8000")), "db-v1-1 " + address(hosts, "client"))
    assert ipaddress.ip_address(address(hosts, "db")) in ipaddress.ip_network(hosts.status("w1")["overlay"]["range"])
    same(len(curl(hosts, "client", "db:8000/large").stdout), 300_000)
    until(lambda: resolve(hosts, "client", "web") == set(leader.get("pod web")["status"]["addresses"]))

    # Another network, another owner with the same names, a cell without a network, a node, and a host on the LAN.
    leader.sh("aether user add ada")
    ada = f"AETHER_TOKEN={leader.sh('aether user token ada')}"
    hosts.apply(pod("other", "w2", name="lab", egress=[{"to": "10.0.0.0/8"}]), pod("alone", "w2", egress="all"))
    hosts.apply(pod("client", "w2", name="shop", egress="all"), pod("own", "w1", name="shop"), prefix=ada)
    until(lambda: fetch(hosts, "client", "own:8000", ada))
    same(resolve(hosts, "client", "own") | resolve(hosts, "other", "db"), set())
    target = address(hosts, "db") + ":8000"
    for source, prefix in [("other", ""), ("alone", ""), ("client", ada)]:
        refused(hosts, source, target, prefix)
    refused(hosts, "client", address(hosts, "own", ada) + ":8000")
    own_address = ipaddress.ip_network(hosts.status("w1")["overlay"]["range"])[1]
    refused(hosts, "client", f"{own_address}:745")
    leader.sh(f"{hosts.enter('w2')} curl -s --noproxy '*' -m {PATIENCE} http://{target}", status=7)
    for node in ["w1", "w2"]:
        sh(f"{hosts.enter(node)} sysctl -qw net.ipv4.ip_forward=1; ip route replace 10.160.0.0/11 via {hosts.addresses[node]}")
        leader.sh(f"curl -s --noproxy '*' -m 1 http://{target}", status=28)
    same('"ada"' in leader.sh("cat state/*/overlay.json"), False)

    # A firewall flushes all rules, and wireguard-go ends.
    sh(f"{hosts.enter('w1')} nft flush ruleset")
    until(lambda: "aether" in leader.sh(f"{hosts.enter('w1')} nft list tables"))
    link = hosts.tunnel("w1")
    for pid in leader.result(f"pgrep -f '^[^ ]*wireguard(-go)? {link}$'").stdout.split():
        os.kill(int(pid), signal.SIGKILL)
    until(lambda: fetch(hosts, "client", "db:8000"))

    for damage in [f"link set {link} down", f"address flush dev {link}", f"route flush dev {link}"]:
        sh(f"{hosts.enter('w1')} ip {damage}")
        until(lambda: fetch(hosts, "client", "db:8000"))

    # Without a leader, also after a restart of their daemons, and after a reboot of one.
    hosts.power_off("c1")
    for name in ["w1", "w2"]:
        hosts[name].restart()
    ask = "aether exec client/v1-1/main -- curl -sS --noproxy '*' -m 5 http://db:8000"
    until(lambda: hosts["w2"].result(ask).stdout)
    hosts.power_off("w1")
    hosts.power_on("w1")
    until(lambda: hosts["w2"].result(ask).stdout)

    hosts.power_on("c1")
    hosts.wait_for_tunnels()
    leader.sh("aether node remove w1")
    for name in ["c1", "w2"]:
        until(lambda name=name: len(leader.sh(f"{hosts.enter(name)} wg show {hosts.tunnel(name)} peers").splitlines()) == 1)


# With this timeout, the worker does not learn from its session that the leader is dead.
@on_hosts(workers=1, cluster=LONG_SESSIONS)
def replicas_keep_their_node_and_names_leave_a_dead_leader(hosts):
    leader = hosts.leader

    def restart(name):
        [before] = hosts.replicas(name)
        leader.sh(f"aether restart {name}")
        until(lambda: set(hosts.replicas(name)) - {before})
        leader.sh(f"aether rollout status {name}")
        same(list(hosts.replicas(name).values()), ["c1"])

    # Both start on c1, which then has the higher load.
    sleeper = {"name": "main", "command": ["/bin/sleep", "infinity"], "stop": {"signal": "SIGKILL"}}
    mount = {"source": leader.sh("mktemp -d -p $PWD"), "target": "/srv", "mode": "readWrite"}
    leader.sh("aether node cordon w1")
    hosts.apply(
        document("Pod", "rows", containers=[sleeper | {"mounts": [mount]}], rollout={"minReady": "0s"}),
        document("Pod", "pinned", {"node": "c1"}, containers=[sleeper], rollout={"surge": 0, "minReady": "0s"}),
    )
    leader.sh("aether node uncordon w1")
    restart("rows")
    leader.sh("aether node cordon c1")
    restart("rows")
    restart("pinned")
    forged = document("Cell", "forged", {"node": "c1"})
    forged["metadata"]["annotations"] = {"aether/home-node": "c1", "aether/only-node": "c1"}
    hosts.apply(forged, wait="")
    until(lambda: "cordoned (c1)" in leader.sh("aether describe cell forged"))

    # Its successor waits for a node that is away for a moment.
    notes = document("Pod", "notes", containers=[sleeper | {"mounts": [mount]}], rollout={"minReady": "0s"})
    hosts.apply(notes)
    leader.sh("aether node uncordon c1; aether scale notes --replicas 0")
    until(lambda: not hosts.replicas("notes"))
    hosts.stop("w1")
    until(lambda: hosts.status("w1")["phase"] == "Unreachable")
    hosts.apply(notes, wait="")
    until(lambda: "has its host directory" in leader.sh("aether describe pod notes"))
    hosts["w1"].start()
    until(lambda: list(hosts.replicas("notes").values()) == ["w1"])

    hosts.apply(pod("web", replicas=2, name="shop"))
    [survivor] = [name for name, node in hosts.replicas("web").items() if node == "w1"]
    dig = f"aether exec web/{survivor}/main -- dig +short web"
    until(lambda: len(hosts["w1"].result(dig).stdout.split()) == 2)
    hosts.power_off("c1")
    until(lambda: len(hosts["w1"].result(dig).stdout.split()) == 1)
    hosts["w1"].sh(f"aether exec web/{survivor}/main -- curl -sS --noproxy '*' -m {PATIENCE} http://web:8000")


@on_hosts(workers=1, cluster=LONG_SESSIONS)
def a_leader_that_never_answers_probes_is_in_names_until_it_dies(hosts):
    worker = hosts["w1"]
    firewall = """table inet firewall {
        chain input { type filter hook input priority -20; tcp dport 745 counter drop; }
    }"""
    hosts.leader.sh(f"{hosts.enter('c1')} nft -f -", firewall)
    hosts.apply(pod("web", replicas=2, name="shop"))
    [survivor] = [name for name, node in hosts.replicas("web").items() if node == "w1"]

    def dropped_count():
        return int(re.search(r"packets (\d+)", hosts.leader.sh(f"{hosts.enter('c1')} nft list table inet firewall"))[1])

    def address_count():
        return len(worker.sh(f"aether exec web/{survivor}/main -- dig +short +timeout={PATIENCE} web").split())

    # A probe sends up to two packets, so the worker has now judged at least three probes.
    until(lambda: dropped_count() > 6)
    until(lambda: address_count() == 2)
    hosts.power_off("c1")
    until(lambda: address_count() == 1)
    # The worker has not needed the end of its session for that.
    worker.sh("aether node status")


@scenario
def tunnels_work_where_wg_may_open_no_file(node):
    program = shutil.copy(shutil.which("wg"), node.folder)
    confined = write(program + "-confined", CONFINED_WG.format(folder=node.folder))
    os.chmod(confined, 0o755)
    bind = f"""unshare --mount sh -ec 'mount --bind {confined} {shutil.which("wg")}; exec "$@"' -"""
    with Hosts() as hosts:
        hosts.plane("c1", cluster=LONG_SESSIONS)
        worker = hosts.worker("w1", f"{hosts.boot('w1')} {bind}")
        hosts.wait_for_tunnels()
        key = read(worker.root + "/cluster/wireguard.key")
        same(worker.sh(f"{hosts.enter('w1')} wg show {hosts.tunnel('w1')} public-key"), worker.sh("wg pubkey", key))
        assert "private-key" in read(node.folder + "/wg-arguments")
        worker.holds_nowhere(key, paths=f"log {node.folder}/wg-arguments")


@on_hosts(cluster=LONG_SESSIONS)
def a_policy_holds_across_nodes(hosts):
    rules = [{"from": {"labels": {"tier": "web"}}, "to": {"names": ["db"]}, "ports": [8000]}]
    hosts.apply(
        document("Network", "back", policy={"default": "deny", "rules": rules}),
        document("Network", "near", local=True),
        pod("db", "w1", name="back"),
        pod("web", "w2", {"tier": "web"}, name="near", others=[{"name": "back"}]),
        pod("tool", "c1", name="back"),
        pod("peers", replicas=3, name="near"),
    )
    same(set(hosts.replicas("peers").values()), {"w2"})
    until(lambda: fetch(hosts, "web", "db:8000"))
    same(resolve(hosts, "web", "-x " + address(hosts, "db")), {"v1-1.db.back."})
    for source, target in [("tool", "db"), ("db", "web"), ("web", "tool")]:
        until(lambda source=source, target=target: resolve(hosts, source, target))
        refused(hosts, source, target + ":8000")
    hosts.apply(document("Network", "back", policy={"rules": [rules[0] | {"action": "deny"}]}))
    until(lambda: fetch(hosts, "tool", "db:8000"))
    until(lambda: not curl(hosts, "web", "db:8000").stdout)
    refused(hosts, "web", "db:8000")


@on_hosts(workers=1, cluster=LONG_SESSIONS)
def a_rule_between_networks_holds_across_nodes(hosts):
    leader = hosts.leader
    pool = [{"to": "10.160.0.0/11"}]
    rules = [{"from": {"network": "front"}, "ports": [8000]}]
    hosts.apply(
        document("Network", "back", policy={"default": "deny", "rules": rules}),
        pod("db", "c1", name="back"),
        pod("web", "w1", name="front", egress=pool),
        pod("closed", "w1", name="front"),
        pod("elsewhere", "w1", name="front", egress=[{"to": "192.0.2.0/24"}]),
        pod("other", "w1", name="lab", egress=pool),
    )
    db = address(hosts, "db")
    same(until(lambda: fetch(hosts, "web", db + ":8000")), "db-v1-1 " + address(hosts, "web"))
    refused(hosts, "web", db + ":8001")
    for source in ["closed", "elsewhere", "other"]:
        refused(hosts, source, db + ":8000")
    refused(hosts, "db", address(hosts, "web") + ":8000")
    same(resolve(hosts, "web", "db.back"), set())
    same(leader.get("network back")["status"].get("message"), None)

    hosts.apply(document("Network", "back", policy={"rules": [{"from": {"network": "lab"}}]}))
    until(lambda: fetch(hosts, "other", db + ":8000"))
    until(lambda: curl(hosts, "web", db + ":8000").returncode == 7)

    hosts.apply(document("Network", "fixed", local=True, policy={"rules": rules}))
    until(lambda: "only on the same node" in leader.get("network fixed")["status"].get("message", ""))


@on_hosts(workers=1, cluster=LONG_SESSIONS)
def a_dead_node_leaves_the_names_of_a_node_without_a_daemon(hosts):
    worker = hosts["w1"]
    hosts.apply(pod("web", replicas=2, name="shop"))
    [survivor] = [name for name, node in hosts.replicas("web").items() if node == "w1"]
    uid = hosts.leader.get(f"cell web/{survivor}")["metadata"]["uid"]
    pid = next(pid for group in worker.groups() if uid in group for pid in read(group + "/cgroup.procs").split())

    def address_count():
        return len(worker.sh(f"nsenter -n -t {pid} dig +short +timeout={PATIENCE} @127.0.0.53 web").split())

    until(lambda: address_count() == 2)
    worker.kill()
    same(address_count(), 2)
    hosts.cut_off("c1")
    until(lambda: address_count() == 1)
    hosts.reconnect("c1")
    until(lambda: address_count() == 2)


@on_hosts(workers=1, cluster=LONG_SESSIONS)
def doctor_finds_a_path_that_needs_a_smaller_mtu(hosts):
    leader, worker = hosts.leader, hosts["w1"]

    def diagnosis():
        report = worker.result(f"{hosts.enter('w1')} aetherd doctor --root {worker.root} -c aetherd.yaml -o json").stdout
        [found] = [json.dumps(each) for each in json.loads(report) if "tunnel" in each.values()]
        return found

    def mtu(name):
        return json.loads(leader.sh(f"{hosts.enter(name)} ip -j link show {hosts.tunnel(name)}"))[0]["mtu"]

    hosts.apply(pod("db", "c1", name="shop"), pod("client", "w1", name="shop"))
    until(lambda: "packets of 1420 bytes reach all" in diagnosis())
    narrow_path = """table inet path {
        chain input { type filter hook input priority -20; udp dport 7444 meta length > 1400 drop; }
    }"""
    leader.sh(f"{hosts.enter('w1')} nft -f -", narrow_path)
    until(lambda: "set cluster.tunnelMTU to 1328" in diagnosis())

    leader.restart(cluster=leader.configuration["cluster"] | {"tunnelMTU": 1328})
    until(lambda: [mtu("c1"), mtu("w1")] == [1328, 1328])
    until(lambda: len(fetch(hosts, "client", "db:8000/large")) == 300_000)
    until(lambda: "packets of 1328 bytes reach all" in diagnosis())

    # The worker remembers the value through a reboot without a leader.
    hosts.power_off("c1")
    hosts.power_off("w1")
    hosts.power_on("w1")
    until(lambda: "mtu 1328" in worker.result(f"{hosts.enter('w1')} ip link show up").stdout)
    write(worker.folder + "/wrong.yaml", "cluster: {tunnelMTU: 100}")
    worker.refuses(f"aetherd doctor --root {worker.root} -c wrong.yaml", "576 to 9000")


@scenario
def members_stay_where_they_reach_each_other(_):
    with Hosts() as hosts:
        # These start with addresses of their node's own pools.
        hosts.plane("c1", cluster=LONG_SESSIONS | {"tunnelPort": 0})
        hosts.apply(document("Network", "back"), pod("db", name="shop"), pod("cache", name="back"))
        hosts.add_worker("w1")
        hosts.add_worker("w2")
        hosts.wait_for_tunnels("w1", "w2")
        hosts.apply(pod("web", replicas=2, name="shop"))
        same(set(hosts.replicas("web").values()), {"c1"})
        same(hosts.status("c1")["overlay"], {"message": "cluster.tunnelPort is 0"})

        before = address(hosts, "db")
        hosts.leader.restart(cluster=hosts.leader.configuration["cluster"] | {"tunnelPort": 7444})
        hosts.wait_for_tunnels()
        same(address(hosts, "db"), before)
        hosts.apply(pod("client", "w1", name="shop", others=[{"name": "back"}]))
        for target in ["db:8000", "cache:8000", "cache:8001", "web:8000"]:
            until(lambda target=target: fetch(hosts, "client", target))

        # A node whose firewall lets no tunnel through.
        block = "'add table inet f; add chain inet f i { type filter hook input priority 0; }; add rule inet f i udp dport 7444 drop'"
        prefix = hosts.boot("w3")
        sh(f"{prefix} nft {block}")
        hosts.worker("w3", prefix)
        hosts.apply(pod("far", "w3", name="shop"), wait="")
        until(lambda: "no tunnel to the other members of its network (w3)" in hosts.leader.sh("aether describe pod far"))
        sh(f"{prefix} nft delete table inet f")
        until(lambda: fetch(hosts, "far", "db:8000"))


@on_hosts(workers=1)
def workers_follow_the_control_plane(hosts):
    hosts.power_off("c1")
    hosts.readdress("c1", 99)
    hosts.power_on("c1")
    until(lambda: "192.168.77.99" in hosts["w1"].sh("cat state/cluster/peers.json"))
    hosts.wait_connected("w1")
    hosts.power_off("w1")
    hosts.power_on("w1")
    until(lambda: hosts["w1"].succeeds("aether node status"))


main()
