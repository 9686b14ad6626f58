"""An application stays up: routes on every node, drains, and the loss of nodes, of the leader and of etcd."""

import contextlib
import itertools
import json
import os
import shutil
import signal
import threading
import time

from etcd_servers import Etcd
from hosts import LAN, Hosts, document, on_hosts
from node import PROGRAMS, PROJECT, main, read, same, scenario, until, write

SLEEPER = {"name": "main", "command": ["/bin/sleep", "9999"], "stop": {"gracePeriod": "1s"}}
COUNTER = """config: {name: counter}
automata:
  states: {counting: {}}
  transitions:
    add: {from: counting, to: counting, type: event, event: amount, body: "sum = sum + amount"}
variables:
  amount: {type: int, direction: input}
  sum: {type: int, direction: output}
"""
# GET /add/N is answered when PostgreSQL has committed the row N.
WEB = """import http.server, socket, subprocess, time
class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version, wbufsize = "HTTP/1.1", -1
    def do_GET(self):
        status, text = 200, socket.gethostname().encode()
        time.sleep(0.3 if self.path == "/slow" else 0.01)
        if self.path.startswith("/add/"):
            insert = f"insert into rows values ({int(self.path[5:])}) on conflict do nothing"
            status = 500 if subprocess.call(["psql", "host=db-1 user=postgres connect_timeout=5", "-qc", insert]) else 200
        self.send_response(status)
        self.send_header("content-length", len(text))
        self.end_headers()
        self.wfile.write(text)
    def log_message(self, *_):
        pass
time.sleep(1)
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()"""


def site(replicas=3, placement=None, route=None, **spec):
    container = {"name": "main", "command": ["/usr/bin/python3", "-c", WEB], "probes": {"readiness": {"tcp": 8000}}}
    return [
        document("Pod", "web", placement, replicas=replicas, containers=[container], **spec),
        document("Route", "web", host="web.localhost", paths=[{"pod": "web", "port": 8000}], **route or {}),
    ]


def wait_until_served(hosts, *names, replicas=3):
    for name in names or hosts.members:
        until(lambda name=name: len({answer for _ in range(2 * replicas) if (answer := hosts.visit(name))[0] == 200}) == replicas)


class Writer(contextlib.AbstractContextManager):
    """Adds rows through the route on a node, and remembers those that were acknowledged."""

    def __init__(self, hosts, name):
        self.hosts, self.name, self.rows, self.failures, self.is_over = hosts, name, set(), [], False
        self.thread = threading.Thread(target=self.write)
        self.thread.start()

    def write(self):
        for row in itertools.takewhile(lambda _: not self.is_over, itertools.count()):
            answer = self.hosts.visit(self.name, f"/add/{row}")
            self.rows.add(str(row)) if answer[0] == 200 else self.failures.append(answer)
            time.sleep(0.3)

    def goes_on(self):
        count = len(self.rows)
        until(lambda: len(self.rows) > count + 3)
        same(self.failures, [])

    def __exit__(self, *_):
        self.is_over = True
        self.thread.join()


def sql(hosts, replica, statement):
    return hosts.leader.result(f"aether exec db/v1-{replica}/main -- psql -h localhost -U postgres -Atc '{statement}'").stdout.split()


def replace_program(hosts, name):
    """As an upgrade does, after which a new proxy takes over. $AETHER_LATER may be a directory with a later version."""
    member = hosts[name]
    os.makedirs(member.folder + "/bin")
    shutil.copy(os.environ.get("AETHER_LATER", PROGRAMS) + "/aetherd", member.folder + "/bin")
    member.environment["PATH"] = f"{member.folder}/bin:{member.environment['PATH']}"
    hosts.stop(name)
    member.start()


def elect(hosts, *names):
    def leads(name):
        return '"leader"' in hosts[name].result("aether node status -o json | jq .role").stdout

    hosts.leader = hosts[until(lambda: next(filter(leads, names), None))]
    return hosts.leader.name


@scenario
def a_shop_with_a_database_stays_up(_):
    with Hosts() as hosts, Etcd(host=f"{LAN}.254") as etcd:
        hosts.plane("c1", etcd, onExit="keep")
        hosts.plane("c2", etcd, onExit="keep")
        hosts.add_worker("w1", onExit="keep")
        hosts.wait_for_tunnels()
        leader = hosts.leader
        leader.sh(f"aether node cordon c1; aether apply --wait --timeout 170s -f {PROJECT}/Examples/cluster/postgres.yaml; aether node uncordon c1")
        hosts.apply(*site(network={"name": "shop"}))
        same(sorted(hosts.replicas("web").values()), ["c1", "c2", "w1"])
        nodes = hosts.replicas("db")
        same(sorted(nodes.values()), ["c2", "w1"])
        sql(hosts, 1, "create table rows (n int primary key)")
        leader.apply("Automaton", "counter", placement={"node": "c2"}, source=COUNTER)
        wait_until_served(hosts)

        with Writer(hosts, "w1") as writer:
            with hosts.load("c1", "c2", "w1"):
                print("      a drain, and back", flush=True)
                leader.sh("aether node drain c1")
                same(len(hosts.replicas("web")), 3)
                leader.sh("aether node uncordon c1; aether node spread")
                same(sorted(hosts.replicas("web").values()), ["c1", "c2", "w1"])
                writer.goes_on()

            print("      a rolling upgrade", flush=True)
            with hosts.load("c1", "c2", "w1"):
                for name in hosts.members:
                    replace_program(hosts, name)
                    elect(hosts, "c1", "c2")
                    hosts.wait_connected(name)
                    writer.goes_on()

            print("      without etcd", flush=True)
            with hosts.load("c1", "c2", "w1"):
                etcd.freeze()
                end = time.monotonic() + int(os.environ.get("AETHER_OUTAGE", "120"))
                for name in ["c1", "c2"]:
                    until(lambda name=name: '"follower"' in hosts[name].result("aether node status -o json").stdout)
                hosts["c2"].restart()
                for name in ["c1", "c2"]:
                    assert "web" in hosts[name].sh("aether get pods; aether describe pod web; aether ps")
                    hosts[name].refuses("aether scale web 4", "etcd")
                hosts["c2"].sh("aether logs db/" + next(name for name, node in nodes.items() if node == "c2") + "/main/main")
                hosts["c2"].sh("aether automaton set counter amount=7")
                # An input takes effect in the next tick.
                same(until(lambda: json.loads(hosts["c2"].sh("aether automaton state counter -o json"))["outputs"]["sum"]), 7)
                while time.monotonic() < end:
                    writer.goes_on()
                etcd.thaw()
                elect(hosts, "c1", "c2")
                hosts.wait_for_tunnels()
                hosts.wait_connected("w1")

            print("      the sudden loss of the leader", flush=True)
            if hosts.leader.name != "c1":
                hosts.stop("c2")
                elect(hosts, "c1")
                hosts["c2"].start()
            writer.goes_on()
            with hosts.load("c2", "w1"):
                hosts.power_off("c1")
                elect(hosts, "c2")
                writer.goes_on()
            hosts.power_on("c1")
            wait_until_served(hosts)

            print("      the sudden loss of the node with the primary", flush=True)
            writer.goes_on()
            hosts.power_off(nodes["v1-1"])
        elect(hosts, *{"c1", "c2"} - {nodes["v1-1"]})
        until(lambda: writer.rows <= set(sql(hosts, 2, "select n from rows")))


@on_hosts()
def every_node_serves_routes(hosts):
    leader = hosts.leader
    users = leader.sh("openssl passwd -apr1 sesame")
    hosts.apply(document("Secret", "staff", data={"users": "ada:" + users}))
    hosts.apply(*site(1, {"node": "w2"}, {"tls": {"issuer": "node", "redirect": False}, "auth": {"basic": {"secret": "staff"}}}))
    login = {"authorization": "Basic YWRhOnNlc2FtZQ=="}
    write(leader.folder + "/ca.pem", leader.get("route web")["status"]["certificate"]["authority"])

    def check(name):
        until(lambda: hosts.visit(name, headers=login)[0] == 200)
        same(hosts.visit(name)[0], 401)
        target = f"--resolve web.localhost:7843:{hosts.addresses[name]} https://web.localhost:7843"
        leader.sh(f"curl -sf --noproxy '*' --cacert ca.pem -u ada:sesame {target}")

    for name in hosts.members:
        check(name)
    hosts["w1"].holds_nowhere(users)
    # Another program on a node cannot get past the login.
    cell = leader.get("cell web/v1-1")["metadata"]["uid"]
    relay = hosts.status("w2")["overlay"]["range"].replace(".0/17", ".1:745")
    assert "407" in leader.result(f"{hosts.enter('w1')} curl -sS --noproxy '' -p -x {relay} http://{cell}:8000").stderr

    hosts.add_worker("w3", cluster={"join": "/none", "tunnelPort": 0}, routes={"http": ["0.0.0.0:7080"], "https": ["0.0.0.0:7843"]})
    check("w3")
    leader.sh("aether node label w3 aether/routes=false")
    until(lambda: hosts.visit("w3")[0] == 0)

    hosts.power_off("c1")
    hosts.power_off("w1")
    hosts.power_on("w1")
    check("w1")
    for name in ["w1", "w2"]:
        hosts[name].kill()
    check("w1")


@on_hosts(cluster={"timeout": "3s"})
def nodes_are_lost(hosts):
    leader = hosts.leader
    hosts.apply(*site(placement={"moveAfter": "5s"}))
    wait_until_served(hosts)
    before = hosts.replicas("web")
    # A leader that is cut off moves nothing, also not when the first node returns.
    with hosts.load("w1", "w2"):
        hosts.cut_off("c1")
        until(lambda: "may be cut off itself" in hosts.status("w1").get("message", ""))
        time.sleep(8)
        hosts.reconnect("c1")
        wait_until_served(hosts)
    same(hosts.replicas("web"), before)

    leader.sh("aether node cordon c1; aether node cordon w1")
    hosts.apply(document("Cell", "batch", {"moveAfter": "5s"}))
    leader.sh("aether node uncordon c1; aether node uncordon w1")
    program = ["/bin/sh", "-c", "[ $AETHER_JOB_ATTEMPT = 2 ] || sleep 9999"]
    hosts.apply(*(document("Job", "batch/" + name, retries=count, command=program) for name, count in [("once", 0), ("again", 1)]), wait="")
    for name in ["once", "again"]:
        until(lambda name=name: leader.succeeds(f"aether wait process batch/{name}-1 --for phase=Running"))
    with hosts.load("c1", "w1"):
        hosts.power_off("w2")
        leader.sh("aether wait job batch/again --for phase=Completed --timeout 120s")
    for name, reasons in [("once", ["Lost"]), ("again", ["Lost", "Completed"])]:
        same([run["reason"] for run in leader.get("job batch/" + name)["status"]["runs"]], reasons)
    same(leader.get("process batch/once-1")["status"]["phase"], "Failed")

    hosts.power_on("w2")
    until(lambda: hosts.status("w2")["phase"] == "Ready")
    leader.sh("aether wait pod web --for phase=Running --timeout 60s")
    assert "w2" not in hosts.replicas("web").values()
    assert "web/v1-" in leader.sh("aether node spread --dry-run")
    with hosts.load("c1", "w2"):
        leader.sh("aether node spread")
    same(sorted(hosts.replicas("web").values()), ["c1", "w1", "w2"])
    same(leader.sh("aether node spread"), "no replica has a better node")


@on_hosts(cluster={"timeout": "3s"})
def a_rollout_goes_on_beside_a_lost_surplus_replica(hosts):
    leader = hosts.leader

    def store(replicas):
        container = SLEEPER | {"mounts": [{"volume": "data", "target": "/srv"}]}
        return document("Pod", "db", replicas=replicas, replicaVolumes=[{"name": "data"}], containers=[container], rollout={"minReady": "0s"})

    leader.sh("aether node cordon w1; aether node cordon w2")
    hosts.apply(store(1))
    leader.sh("aether node uncordon w2")
    hosts.apply(store(2))
    same(hosts.replicas("db"), {"v1-1": "c1", "v1-2": "w2"})
    hosts.power_off("w2")
    hosts.apply(store(1), wait="")
    until(lambda: "db/v1-2 cannot end until its node returns" in leader.get("pod db")["status"]["message"])
    leader.sh("aether restart db --no-wait")
    until(lambda: leader.succeeds("aether exec db/v2-1/main -- true"))


@on_hosts()
def replicas_with_volumes_and_on_every_node(hosts):
    leader = hosts.leader

    def store(replicas, version):
        script = f"echo $(hostname) $AETHER_REPLICA {version} >>/srv/log; exec sleep 9999"
        container = SLEEPER | {"command": ["/bin/sh", "-c", script], "mounts": [{"volume": "data", "target": "/srv"}]}
        return document("Pod", "db", replicas=replicas, replicaVolumes=[{"name": "data"}], containers=[container], rollout={"minReady": "0s"})

    def log(replica):
        return leader.result(f"aether exec db/{replica}/main -- cat /srv/log").stdout.splitlines()

    hosts.apply(store(3, "a"))
    nodes = hosts.replicas("db")
    same(sorted(nodes.values()), ["c1", "w1", "w2"])
    hosts.apply(store(2, "b"))
    same(hosts.replicas("db"), {"v2-1": nodes["v1-1"], "v2-2": nodes["v1-2"]})
    hosts.apply(store(3, "b"))
    for number in [1, 2, 3]:
        until(lambda number=number: log(f"v2-{number}") == [f"db-{number} {number} {version}" for version in "ab"])
    for change, message in [({"rollout": {"surge": 1}}, "spec.rollout.surge"), ({"replicaVolumes": [{"name": "date"}]}, "no mount has")]:
        leader.refuses("aether apply -f -", message, json.dumps(document("Pod", "db", **store(3, "b")["spec"] | change)))

    def agent(version, placement=None):
        return document("Pod", "agent", placement, everyNode=True, containers=[SLEEPER | {"environment": {"V": version}}], rollout={"minReady": "0s"})

    def runs_on(*names):
        until(lambda: sorted(map(str, hosts.replicas("agent").values())) == list(names) and leader.get("pod agent")["status"]["phase"] == "Running")

    leader.sh("aether node cordon w1")
    hosts.apply(agent("a"))
    runs_on("c1", "w1", "w2")
    hosts.apply(agent("b"))
    runs_on("c1", "w1", "w2")
    leader.sh("aether node taint w1 gpu")
    until(lambda: "w1 (taint gpu)" in leader.get("pod agent")["status"].get("message", ""))
    runs_on("c1", "w1", "w2")
    leader.sh("aether node taint w1 gpu:noExecute")
    runs_on("c1", "w2")
    leader.sh("aether node taint w1 gpu-")
    hosts.add_worker("w3")
    runs_on("c1", "w1", "w2", "w3")
    leader.sh("aether node drain w2")
    runs_on("c1", "w1", "w3")
    moved = next(name for name, node in nodes.items() if node == "w2").replace("v1", "v2")
    until(lambda: len(log(moved)) == 3)
    hosts.apply(agent("b", {"selector": "aether/node!=c1"}))
    runs_on("w1", "w3")

    lost, gone = next((name, node) for name, node in hosts.replicas("db").items() if node != "c1")
    number = lost.split("-")[-1]
    hosts.power_off(gone)
    leader.sh(f"aether node remove {gone}; aether delete volume db-data-{number}")
    until(lambda: log(lost) == [f"db-{number} {number} b"])
    leader.sh("aether delete pod db")
    same(leader.sh("aether get volumes -o name").count("db-data-"), 3)


@scenario
def a_node_that_is_short_of_memory_gets_no_work(node):
    with Hosts() as hosts:
        hosts.plane("c1")
        figures = write(node.folder + "/meminfo", "MemTotal: 8000000 kB\nMemAvailable: 100000 kB\n")
        hosts.worker("w1", f"""{hosts.boot("w1")} unshare --mount sh -c 'mount --bind {figures} /proc/meminfo; exec "$@"' -""")
        until(lambda: hosts.status("w1").get("message") == "low on memory: 97 of 7812 MiB are available")
        hosts.apply(document("Pod", "job", {"node": "w1"}, containers=[SLEEPER]), wait="")
        until(lambda: "low on memory (w1)" in hosts.leader.sh("aether describe pod job"))
        hosts.apply(document("Pod", "agent", {"node": "w1"}, everyNode=True, containers=[SLEEPER]), wait="")
        until(lambda: "w1 (low on memory)" in hosts.leader.sh("aether describe pod agent"))
        same(hosts.leader.get("pod agent")["status"]["phase"], "Pending")
        write(figures, "MemTotal: 8000000 kB\nMemAvailable: 1000000 kB\n")
        until(lambda: hosts.replicas("job") == {"v1-1": "w1"})


@scenario
def a_removed_control_plane_stays_out(_):
    with Hosts() as hosts, Etcd(host=f"{LAN}.254") as etcd:
        for name in ["c1", "c2", "c3"]:
            hosts.plane(name, etcd)
        hosts.wait_for_tunnels()
        hosts.apply(document("Volume", "data", {"node": "c3"}))
        hosts.stop("c3")
        for command in ["node remove", "delete node"]:
            hosts.leader.refuses(f"aether {command} c3", "such as volume data")
        removal = hosts.leader.sh("aether node remove c2 2>&1; aether node remove c3 --force 2>&1")
        same(removal.count("can still read and write etcd, since it uses no client certificate"), 2)
        until(lambda: hosts["c2"].daemon.poll() is not None)
        assert "c2 was removed from its cluster" in hosts["c2"].log()
        for name in ["c2", "c3", "c3"]:
            member = hosts[name]
            member.refuses(f"{member.prefix} aetherd run --root {member.root} -c aetherd.yaml", "was removed from its cluster")
            member.holds_nowhere(*(read(f"{hosts.leader.root}/{file}").splitlines()[-2] for file in ["pki/ca.key", "cluster/authority/ca.key"]))
        same(hosts.leader.sh("aether get nodes -o name | wc -l"), "1")


@scenario
def a_removed_control_plane_loses_its_etcd_user(_):
    with Hosts() as hosts, Etcd(tls=True, host=f"{LAN}.254") as etcd:
        etcd.ctl("role", "add", "root")
        etcd.ctl("user", "add", "etcd", "--no-password")
        etcd.ctl("user", "grant-role", "etcd", "root")
        users = {name: etcd.user(name) for name in ["root", "c1", "c2", "c3", "c4", "c5"]}
        for name, user in [("c1", "c1"), ("c2", "c2"), ("c3", "c3"), ("c4", "c4"), ("c5", "c5"), ("twin", "c1")]:
            hosts.plane(name, etcd, user=users[user])
        until(lambda: etcd.ctl("get", "--prefix", "--keys-only", "/aether/users/").count("/users/") == 6)

        def remove(name):
            return hosts.leader.sh(f"aether node remove {name} 2>&1")

        assert "since authentication is not enabled" in remove("c5")
        etcd.ctl("auth", "enable")
        assert '"c1" is also that of c1' in remove("twin")

        same(remove("c2"), "node c2 removed")
        assert not etcd.admits(users["c2"])
        hosts["c2"].holds_nowhere(read(f"{hosts.leader.root}/pki/ca.key").splitlines()[-2])

        hosts.stop("c3")
        hosts.wait_connected("c3", False)
        delete = "curl -s -o /dev/null -w '%{http_code}' --unix-socket state/run/aetherd.sock -X DELETE localhost/v1/nodes/c3"
        same(hosts.leader.sh(delete + "?force=true"), "400")
        assert etcd.admits(users["c3"])
        same(remove("c3"), "node c3 removed")
        assert not etcd.admits(users["c3"])
        hosts["c3"].refuses(f"{hosts['c3'].prefix} aetherd run --root {hosts['c3'].root} -c aetherd.yaml", "delete its state directory")

        # One that ignores its removal, while the leader changes.
        hosts.plane("c6", etcd, user=etcd.user("c6"))
        until(lambda: etcd.ctl("get", "--print-value-only", "/aether/users/c6") == "c6")
        hosts["c4"].daemon.send_signal(signal.SIGSTOP)
        hosts.leader.sh("aether delete node c4 --no-wait")
        hosts.stop("c1")
        elect(hosts, "c6")
        until(lambda: not etcd.admits(users["c4"]))
        until(lambda: hosts.status("c4") == {})
        assert etcd.admits(users["c1"])


if __name__ == "__main__":
    main()
