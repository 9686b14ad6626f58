"""Declared networks. The node and a machine outside are network namespaces of the test, whose sockets stand for the cells'."""

import contextlib
import ctypes
import errno
import ipaddress
import json
import os
import select
import signal
import socket
import struct
import threading
import time

from node import PATIENCE, main, read, same, scenario, until

LIBC = ctypes.CDLL(None, use_errno=True)
NODE, OUTSIDE = "192.168.77.1", "192.168.77.2"
A, PTR, AAAA = 1, 12, 28


def family(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


class Place:
    """A network namespace."""

    def __init__(self, node, pid):
        self.node, self.pid, self.enter, self.servers = node, pid, f"nsenter -n -t {pid}", []

    def sh(self, command):
        return self.node.sh(f"{self.enter} sh -e", command)

    def socket(self, *arguments):
        with open("/proc/thread-self/ns/net") as home, open(f"/proc/{self.pid}/ns/net") as there:
            same(LIBC.setns(there.fileno(), 0), 0)
            try:
                made = socket.socket(*arguments)
            finally:
                same(LIBC.setns(home.fileno(), 0), 0)
        made.settimeout(PATIENCE)
        return made

    def listen(self, port):
        server = self.socket(socket.AF_INET6)
        server.bind(("::", port))
        server.listen(4096)
        self.servers.append(server)
        return server

    def datagrams(self, port):
        server = self.socket(socket.AF_INET, socket.SOCK_DGRAM)
        server.bind(("", port))
        server.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        return server

    def connect(self, address, port):
        client = self.socket(family(address))
        client.connect((address, port))
        return client

    def reaches(self, address, port=80):
        """False only if the node refuses."""
        try:
            self.connect(address, port).close()
        except OSError as error:
            assert error.errno in (errno.EHOSTUNREACH, errno.EACCES, errno.ECONNREFUSED), error
            return False
        return True

    def serve_names(self, answer):
        """Answers every query on port 53 with that address, and returns the list of those who have asked."""
        server, clients = self.datagrams(53), []
        server.settimeout(None)

        def serve():
            while True:
                query, client = server.recvfrom(512)
                clients.append(client[0])
                record = struct.pack("!3HIH", 0xC00C, A, 1, 60, 4) + socket.inet_aton(answer)
                server.sendto(query[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + query[12:] + record, client)

        threading.Thread(target=serve, daemon=True).start()
        return clients

    def resolve(self, name, kind=A, server="127.0.0.53", tcp=False):
        """None: there is no such name. Empty: no server has answered."""
        labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
        query = struct.pack("!6H", 7, 0x100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, kind, 1)
        with self.socket(socket.AF_INET, socket.SOCK_STREAM if tcp else socket.SOCK_DGRAM) as client:
            client.connect((server, 53))
            client.send(struct.pack("!H", len(query)) + query if tcp else query)
            reply = client.recv(514)[2 * tcp :]
        if reply[3] & 15 == 3:
            return None
        rest, found = reply[len(query) :], []
        while rest:
            data, rest = rest[12 : 12 + rest[11]], rest[12 + rest[11] :]
            found.append(data if kind == PTR else str(ipaddress.ip_address(data)))
        return sorted(found)


class World:
    def __init__(self, node, **configuration):
        pids = [node.spawn("unshare -n sleep 600").pid for _ in range(2)]
        until(lambda: all(read(f"/proc/{pid}/comm") == "sleep" for pid in pids))
        self.node, (self.here, self.outside) = node, (Place(node, pid) for pid in pids)
        self.here.sh(f"ip link add up0 type veth peer name up0 netns {pids[1]}")
        for side, own, other in [(self.here, NODE, OUTSIDE), (self.outside, OUTSIDE, NODE)]:
            side.sh(f"""ip link set lo up; ip link set up0 up; ip addr add {own}/24 dev up0; ip route add default via {other}
                echo 0 >/proc/sys/net/ipv4/icmp_ratelimit; echo 0 >/proc/sys/net/ipv6/icmp/ratelimit""")
        self.outside.listen(80)
        # Whatever ends the cells must do so in the node's namespace.
        node.remove = self.ending(node.remove)
        node.start(prefix=self.here.enter, network={"dns": ["127.0.0.1"]} | configuration)

    def ending(self, remove):
        def end():
            self.node.kill()
            self.node.result(f"{self.here.enter} aetherd end-work --root {self.node.root}")
            remove()

        return end

    def restart(self):
        self.node.kill()
        self.node.start(prefix=self.here.enter)

    def apply(self, *documents, user=""):
        self.node.sh(f"{user} aether apply -f -", "\n---\n".join(map(json.dumps, documents)))

    def cells(self, *names, user=""):
        def running():
            items = json.loads(self.node.sh(f"{user} aether get cells -o json"))["items"]
            found = {
                item["metadata"]["name"]: item["metadata"]["uid"]
                for item in items
                if item["status"].get("phase") == "Running"
                and item["status"]["observedGeneration"] == item["metadata"]["generation"]
            }
            return set(names) <= set(found) and found

        uids, groups = until(running), self.node.groups()
        pids = (
            next(pid for group in groups if uids[name] in group for pid in read(group + "/cgroup.procs").split())
            for name in names
        )
        return [Place(self.node, pid) for pid in pids]

    def says(self, what, text):
        until(lambda: text in self.node.get(what)["status"].get("message", ""))

    def is_clean(self):
        return "ae" not in self.here.sh("ip -br link | cut -c1-2; nft list tables")


def document(kind, name, spec, labels=None):
    return {"kind": kind, "metadata": {"name": name, "labels": labels or {}}, "spec": spec}


def network(name, **spec):
    return document("Network", name, spec)


def cell(name, net, labels=None, ports=(), **fields):
    return document("Cell", name, {"network": {"name": net} | fields, "ports": list(ports)}, labels)


def talk(client, server):
    client.sendall(b"hello")
    same(server.recv(5), b"hello")


@scenario
def members_find_each_other_and_outlive_the_daemon(node):
    world = World(node, allow=[{"to": "172.28.0.1", "ports": [3128]}])
    # The cells come first, and one of them runs before its network is declared.
    world.apply(cell("early", "front"), cell("apart", "undeclared"))
    early, apart = world.cells("early", "apart")
    assert early.resolve("early")[0].startswith("10.203.")
    world.apply(
        cell("db", "shop_back", aliases=["My_SQL"], address="172.27.0.5", address6="fd27::5", egress="all"),
        cell(
            "web",
            "shop_back",
            others=[{"name": "front", "aliases": ["www"]}],
            egress=[{"to": OUTSIDE}],
            hosts={"mail.example": "192.0.2.25"},
        ),
        cell("proxy", "open", egress="all", hosts={"host.docker.internal": "gateway"}),
        network("shop_back", range="172.27.0.0/24", range6="fd27::/64", internal=True),
        network("front"),
        network("open", range="172.28.0.0/24"),
    )
    db, web, proxy = world.cells("db", "web", "proxy")
    server = db.listen(80)
    web.listen(80)
    for name in ["db", "db.shop_back", "my_sql"]:
        same((web.resolve(name), web.resolve(name, AAAA)), (["172.27.0.5"], ["fd27::5"]))
    for address in ["172.27.0.5", "fd27::5"]:
        same(web.resolve(ipaddress.ip_address(address).reverse_pointer, PTR), [b"\2db\11shop_back\0"])
    same((web.resolve("mail.example"), db.resolve("www"), db.resolve("example.org")), (["192.0.2.25"], None, None))
    client, accepted = web.connect("fd27::5", 80), server.accept()[0]

    until(lambda: (found := web.resolve("early")) and found[0].startswith("10.2") and early.resolve("www"))
    status = until(lambda: (status := node.get("network front")["status"]).get("memberCount") == 2 and status)
    www = early.resolve("www")[0]
    same(status["members"], [{"name": "early", "address": web.resolve("early")[0]}, {"name": "web", "address": www}])
    assert ipaddress.ip_address(www) in ipaddress.ip_network(status["range"]), status
    world.here.listen(3128)
    world.here.listen(22)

    def check():
        same([web.reaches("172.27.0.5"), early.reaches(www), web.reaches(OUTSIDE)], [True] * 3)
        same([db.reaches(OUTSIDE), early.reaches("172.27.0.5"), apart.reaches(www), proxy.reaches(www)], [False] * 4)
        same([proxy.reaches("172.28.0.1", 3128), proxy.reaches("172.28.0.1", 22)], [True, False])
        assert world.here.reaches("172.27.0.5")

    check()
    same(proxy.resolve("host.docker.internal"), ["172.28.0.1"])
    with db.datagrams(5353) as heard, web.datagrams(0) as sender:
        heard.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton("224.0.0.251") + bytes(4))
        sender.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b"eth0")
        for address in ["172.27.0.255", "224.0.0.251"]:
            sender.sendto(address.encode(), (address, 5353))
            same(heard.recv(99).decode(), address)

    links = world.here.sh("ip -o link | cut -d: -f1,2")
    node.kill()
    check()
    world.restart()
    talk(client, accepted)
    same((early.resolve("www"), world.here.sh("ip -o link | cut -d: -f1,2")), ([www], links))
    world.here.sh("nft flush ruleset")
    until(lambda: "bridge" in world.here.sh("nft list tables"))
    check()

    # Leaving one network keeps the connections in the other.
    world.apply(cell("web", "shop_back"))
    until(lambda: early.resolve("www") is None)
    talk(client, accepted)
    node.sh("aether delete network shop_back --no-wait")
    world.says("network shop_back", "is in use by cell db, cell web")
    assert web.reaches("172.27.0.5")
    node.sh("aether delete cell db web early apart proxy")
    until(lambda: not node.succeeds("aether get network shop_back"))
    until(world.is_clean)


@scenario
def names_need_no_daemon(node):
    world = World(node)
    world.here.serve_names("192.0.2.8")
    world.outside.serve_names("192.0.2.7")
    same(node.confined("names"), [])
    world.apply(
        cell("db", "shop"),
        cell("client", "shop", egress="all"),
        cell("choosy", "shop", dns=[OUTSIDE], egress=[{"to": OUTSIDE, "ports": [53]}]),
    )
    sleeper = {"name": "main", "command": ["/bin/sleep", "infinity"], "stop": {"signal": "SIGKILL"}}
    node.apply("Pod", "web", network={"name": "shop"}, containers=[sleeper], rollout={"minReady": "0s"})
    db, client, choosy = world.cells("db", "client", "choosy")
    expected = {name: until(lambda name=name: db.resolve(name)) for name in ["db", "web"]}
    expected["a.test"] = ["192.0.2.8"]

    def check():
        same({name: client.resolve(name) for name in expected}, expected)
        same(client.resolve("db", tcp=True), expected["db"])
        # These are more queries than there are sockets in reserve.
        same([choosy.resolve("a.test") for _ in range(20)], [["192.0.2.7"]] * 20)

    check()
    [crashed] = node.confined("names")
    os.kill(crashed, signal.SIGKILL)
    until(lambda: has_ended(crashed))
    check()
    for stop in [signal.SIGTERM, signal.SIGKILL]:
        [child] = node.confined("names")
        node.daemon.send_signal(stop)
        node.daemon.wait()
        check()
        node.start(prefix=world.here.enter)
        assert has_ended(child)
        check()

    # A cell that ends without a daemon loses its name, and the child ends with the last cell.
    [child] = node.confined("names")
    network_of_db = os.readlink(f"/proc/{db.pid}/ns/net")
    node.kill()
    pids = {int(pid) for group in node.groups() for pid in read(group + "/cgroup.procs").split()}
    in_db = {pid for pid in pids if os.readlink(f"/proc/{pid}/ns/net") == network_of_db}
    kill_all(in_db)
    until(lambda: client.resolve("db") != expected["db"])
    kill_all(pids - in_db)
    until(lambda: has_ended(child))


def has_ended(pid):
    try:
        return read(f"/proc/{pid}/stat").rpartition(") ")[2].startswith("Z")
    except (FileNotFoundError, ProcessLookupError):
        return True


def kill_all(pids):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)


@scenario
def a_lookup_outlasts_a_slow_restart(node):
    """Only the daemon can open the firewall for a listed name, so that waits for it."""
    world = World(node)
    world.here.serve_names("192.0.2.8")
    listed = {"egress": [{"to": "listed.test"}]}
    lookups = "while sleep 0.1; do getent ahostsv4 listed.test >/dev/null && echo found || echo lost; done"
    node.apply("Pod", "web", network=listed, containers=[{"name": "main", "command": ["/bin/sh", "-c", lookups]}])

    def results():
        return [line.split()[-1] for line in node.sh("aether logs web").splitlines()]

    before = until(lambda: (seen := results())[-1:] == ["found"] and len(seen))
    node.kill()
    # By default, the C library gives up after two queries and 10 s.
    time.sleep(11)
    # The lookup that is under way pauses, so that its remaining attempts do not run out while the daemon starts.
    pids = {pid for group in node.groups() for pid in read(group + "/cgroup.procs").split()}
    [lookup] = [int(pid) for pid in pids if read(f"/proc/{pid}/comm") == "getent"]
    os.kill(lookup, signal.SIGSTOP)
    node.start(prefix=world.here.enter)
    os.kill(lookup, signal.SIGCONT)
    count = len(results())
    until(lambda: len(results()) > count + 1)
    same(set(results()[before:]), {"found"})


@scenario
def chosen_name_servers_obey_egress(node):
    world = World(node)
    world.apply(
        network("lan", range="172.27.0.0/24"),
        cell("hole", "lan", address="172.27.0.2"),
        cell("inside", "lan", address="172.27.0.3", dns=["172.27.0.2"], egress=[{"to": "listed.test"}]),
        cell("allowed", "lan", dns=[OUTSIDE], egress=[{"to": OUTSIDE, "ports": [53]}]),
        cell("blocked", "lan", dns=[OUTSIDE], egress="all"),
    )
    hole, inside, allowed, blocked = world.cells("hole", "inside", "allowed", "blocked")
    of_hole, of_outside = hole.serve_names(OUTSIDE), world.outside.serve_names("192.0.2.7")
    world.here.serve_names("192.0.2.8")

    # Docker's address answers as well, beside a server of the cell's own.
    hole.listen(53)
    for server in ["127.0.0.11", "127.0.0.53"]:
        same([hole.resolve("inside", server=server, tcp=tcp) for tcp in (False, True)], [["172.27.0.3"]] * 2)
    same(hole.resolve("inside", server="127.0.0.1"), [OUTSIDE])
    assert not inside.reaches("172.27.0.2", 30054)

    same((blocked.resolve("a.test"), of_outside), ([], []))
    same((allowed.resolve("a.test"), allowed.resolve("hole"), of_outside), (["192.0.2.7"], ["172.27.0.2"], [NODE]))
    same((inside.resolve("a.test"), of_hole[-1]), ([OUTSIDE], "172.27.0.3"))
    same((inside.resolve("listed.test"), inside.reaches(OUTSIDE)), (["192.0.2.8"], False))
    world.restart()
    same(allowed.resolve("a.test", server="127.0.0.11"), ["192.0.2.7"])
    node.refuses("aether apply -f -", "spec.network.dns[0]", json.dumps(cell("loop", "lan", dns=["127.0.0.11"])))


@scenario
def a_replica_takes_the_place_of_another(node):
    world = World(node)
    networks = ["my-lan", "plain"]

    def replicas_of(net):
        return node.get(f"deployment of-{net}")["status"].get("replicas", {}).get("cells")

    def roll_out(revision, replicas):
        process = {"command": ["sleep", f"60{revision}"]}
        spec = {"replicas": replicas, "rollout": {"surge": 0, "minReady": "0s"}, "process": process}
        for net in networks:
            cell = {"network": {"name": net, "egress": [{"to": OUTSIDE}]}}
            world.apply(document("Deployment", f"of-{net}", spec | {"cell": cell}))
        for net in networks:
            names = [f"of-{net}/v{revision}-{n + 1}" for n in range(replicas)]
            until(lambda net=net, names=names: replicas_of(net) == names)
            world.cells(*names)
        return [[client.resolve(f"of-{net}-{n}") for n in (1, 2)] for client, net in zip(clients, networks)]

    world.apply(network("my-lan"), *(cell(f"in-{net}", net) for net in networks))
    clients = world.cells("in-my-lan", "in-plain")
    before = roll_out(1, 2)
    # The name of a deployment has only the replicas whose processes are ready.
    addresses = [sorted(one + two) for one, two in before]
    until(lambda: [c.resolve(f"of-{net}") for c, net in zip(clients, networks)] == addresses)
    for name in ["of_my-lan-1", "of-my-lan-1.my_lan", "of-my-lan-v1-1"]:
        same(clients[0].resolve(name), before[0][0])
    same(clients[0].resolve("of-plain-1"), None)
    for place in world.cells("of-my-lan/v1-1", "of-plain/v1-1"):
        place.connect(OUTSIDE, 80).close()
    # The kernel would forget a closed connection of the node by itself after a minute.
    held = world.here.connect(OUTSIDE, 80)

    def tracked():
        table = world.here.sh("cat /proc/net/nf_conntrack")
        return [f"src={address} dst={OUTSIDE} " in table for address in (before[0][0][0], before[1][0][0], NODE)]

    same(tracked(), [True, True, True])
    same(roll_out(2, 2), before)
    same(tracked(), [False, False, True])
    held.close()
    for client, place, (one, _) in zip(clients, world.cells("of-my-lan/v2-1", "of-plain/v2-1"), before):
        place.listen(80)
        assert client.reaches(one[0])
    same(roll_out(2, 1), [[one, None] for one, _ in before])


@scenario
def policies_and_owners(node):
    world = World(node)
    # Most nodes do not have this module loaded; the other scenarios run with it where it is.
    world.here.sh("for f in /proc/sys/net/bridge/bridge-nf-call-*; do [ ! -e $f ] || echo 0 >$f; done")
    users = {}
    for name, role in [("bob", ""), ("vera", "--role viewer")]:
        token = node.sh(f"aether user add {name} {role} >&2; aether user token {name}")
        users[name] = f"AETHER_TOKEN={token}"
    bob, apply = users["bob"], "aether apply -f -"
    rules = [{"from": {"labels": {"tier": "web"}}, "to": {"names": ["db"]}, "ports": [80], "protocol": "tcp"}]
    shop = {"range": "172.27.0.0/24", "range6": "fd27::/64"}
    world.apply(
        network("shop", **shop, policy={"default": "deny", "rules": rules}),
        cell("db", "shop", address="172.27.0.5", address6="fd27::5"),
        cell("web", "shop", labels={"tier": "web"}, address="172.27.0.6"),
        cell("other", "shop"),
    )
    world.apply(network("shop"), cell("guest", "shop", egress="all"), cell("closed", "shop"), user=bob)
    db, web, other = world.cells("db", "web", "other")
    guest, closed = world.cells("guest", "closed", user=bob)
    for place, port in [(db, 80), (db, 81), (web, 80)]:
        place.listen(port)
    for address in ["172.27.0.5", "fd27::5"]:
        same([web.reaches(address), web.reaches(address, 81), other.reaches(address)], [True, False, False])
    same([db.reaches("172.27.0.6"), guest.reaches("172.27.0.5"), closed.resolve("db.shop")], [False, False, None])

    world.apply(cell("other", "shop", labels={"tier": "web"}))
    until(lambda: other.reaches("172.27.0.5"))
    rules = [{"action": "deny", "from": {"names": ["other"]}}, {"from": {"owner": "bob"}, "ports": [81]}]
    world.apply(network("shop", **shop, policy={"rules": rules}))
    until(lambda: db.reaches("172.27.0.6"))
    same(
        [guest.reaches("172.27.0.5", 81), guest.reaches("172.27.0.5"), closed.reaches("172.27.0.5", 81)],
        [True, False, False],
    )
    assert not other.reaches("172.27.0.5")

    for user, message, refused in [
        (bob, "networkRanges: any", network("mine", range="172.30.0.0/24")),
        (users["vera"], "viewer", network("mine")),
        ("", "overlaps 172.27.0.0/24 of network shop", network("two", range="172.27.0.0/16")),
        ("", "the node's route to 192.168.77.0/24", network("two", range="192.168.0.0/16")),
        ("", "the address pool of cells", network("two", range="10.203.4.0/24")),
        ("", "spec.range is '127.0.0.0/24'", network("two", range="127.0.0.0/24")),
        ("", "that has members", network("shop", range="172.30.0.0/24")),
        ("", "rules[0].ports[0]", network("two", policy={"rules": [{"ports": ["9-1"]}]})),
        ("", "spec.network.aliases has 'a b'", cell("two", "shop", aliases=["a b"])),
        ("", "1Ki to 1Ti", cell("two", "shop", bandwidth={"egress": 1})),
        ("", "other than loopback", cell("two", "shop", ports=[{"port": 1, "hostPort": 8000, "direct": True}])),
    ]:
        node.refuses(f"{user} {apply}", message, json.dumps(refused))

    # Of two that overlap in one request the second fails, and its cell does not run without it.
    world.apply(
        network("a", range="172.30.0.0/24"), network("b", range="172.30.0.0/24"), cell("a", "a"), cell("b", "b")
    )
    until(lambda: node.sh("aether get cells -o wide").count("overlaps 172.30.0.0/24") == 1)
    world.apply(cell("twin", "shop", address="172.27.0.5"), cell("far", "shop", address="172.26.0.5"))
    world.says("cell twin", "is in use by db")
    world.says("cell far", "is not in its range")
    # An address that the node has chosen gives way to a fixed one.
    chosen = db.resolve("other")
    world.apply(cell("fixed", "shop", address=chosen[0]))
    until(lambda: db.resolve("fixed") == chosen)
    assert db.resolve("other") not in (chosen, None)


@scenario
def own_ports_at_the_address_of_the_node(node):
    world = World(node)
    bob = "AETHER_TOKEN=" + node.sh("aether user add bob >&2; aether user token bob")
    ports = [
        {"port": 80, "hostPort": 8080, "hostAddress": "0.0.0.0", "loopback": False},
        {"port": 53, "hostPort": 8053, "hostAddress": NODE, "protocol": "udp", "loopback": False},
        {"port": 80, "hostPort": 8081},
    ]
    world.apply(
        network("lan", range="172.27.0.0/24"),
        network("strict", policy={"default": "deny"}),
        cell("web", "lan", ports=ports, egress="all"),
        cell("client", "lan", address="172.27.0.9", egress="all"),
        cell("listed", "lan", egress=[{"to": "shop.test"}]),
        cell("closed", "lan"),
        cell("ruled", "strict", egress="all"),
        cell("loose", "undeclared", egress="all"),
    )
    world.apply(network("lan"), cell("guest", "lan", egress="all"), user=bob)
    web, client, listed, *others = world.cells("web", "client", "listed", "closed", "ruled", "loose")
    others += world.cells("guest", user=bob)
    server = web.listen(80)
    world.here.listen(22)
    world.here.serve_names(NODE)

    def check():
        for place, address in [(client, NODE), (client, "172.27.0.1"), (web, NODE)]:
            with place.connect(address, 8080) as sender, server.accept()[0] as receiver:
                talk(sender, receiver)
                talk(receiver, sender)
                same(receiver.getpeername()[0], "::ffff:" + sender.getsockname()[0])
        same([client.reaches(NODE, port) for port in (22, 8081)], [False] * 2)
        same([place.reaches(NODE, 8080) for place in [listed, *others]], [False] * 5)

    check()
    with web.datagrams(53) as heard, client.datagrams(0) as sender:
        sender.connect((NODE, 8053))
        sender.send(b"?")
        heard.sendto(b"!", heard.recvfrom(9)[1])
        same(sender.recv(9), b"!")
    node.daemon.terminate()
    node.daemon.wait()
    check()
    world.restart()
    check()
    same([place.resolve("shop.test") for place in [client, listed, *others]], [[NODE]] * 2 + [None] * 4)
    same([listed.reaches(NODE, port) for port in (8080, 22)], [True, False])

    # The port does not stay open for the next program that takes it.
    node.sh("aether delete cell web")
    assert "dport 8080" not in world.here.sh("nft list ruleset")
    same(client.resolve("shop.test"), None)


@scenario
def a_member_sends_only_as_itself(node):
    world = World(node)
    world.apply(
        network("lan", range="172.27.0.0/24", range6="fd27::/64"),
        *(cell(f"c{n}", "lan", address=f"172.27.0.{n}", address6=f"fd27::{n}") for n in (2, 3)),
    )
    sender, receiver = (place.socket(socket.AF_PACKET, socket.SOCK_RAW, 0x300) for place in world.cells("c2", "c3"))
    sender.bind(("eth0", 0))
    own, foreign = (bytes([2, 0xAE, 172, 27, 0, n]) for n in (2, 9))

    def packed(address):
        return ipaddress.ip_address(address).packed

    def ip(source):
        header = struct.pack("!BBHIBBH", 0x45, 0, 28, 0, 9, 253, 0) + packed(source) + packed("172.27.0.3")
        checksum = 0xFFFF - sum(struct.unpack("!10H", header)) % 0xFFFF
        return b"\x08\0" + header[:10] + struct.pack("!H", checksum) + header[12:]

    def arp(hardware, source):
        return b"\x08\6\0\1\x08\0\6\4\0\2" + hardware + packed(source) + bytes(10)

    def icmp6(kind, source, target="::"):
        header = struct.pack("!IHBB", 6 << 28, 32, 58, 255) + packed(source) + packed("ff02::1")
        return b"\x86\xdd" + header + bytes([kind]) + bytes(7) + packed(target)

    def with_checksum(frame):
        """Fills in the checksum of a frame from `icmp6`, which also covers the addresses (RFC 8200, section 8.1)."""
        if frame[12:14] != b"\x86\xdd":
            return frame
        covered = frame[22:54] + struct.pack("!II", 32, 58) + frame[54:56] + frame[58:]
        checksum = 0xFFFF - sum(struct.unpack("!35H", covered)) % 0xFFFF
        return frame[:56] + struct.pack("!H", checksum) + frame[58:]

    forged = [
        own + ip("172.27.0.9"),
        foreign + ip("172.27.0.2"),
        own + b"\x81\0\0\0" + ip("172.27.0.9"),
        own + arp(own, "172.27.0.1"),
        own + arp(foreign, "172.27.0.2"),
        own + icmp6(128, "fd27::9"),
        own + icmp6(136, "fd27::2", "fd27::1"),
        own + icmp6(136, "fd27::2", "fd27::3"),
        own + icmp6(136, "fd27::9", "fd27::2"),
        own + icmp6(136, "fd27::2", "fe80::2"),
        own + icmp6(134, "fe80::ae:acff:fe1b:2"),
        own + icmp6(137, "fe80::ae:acff:fe1b:2"),
    ]
    honest = [
        own + ip("172.27.0.2"),
        own + arp(own, "172.27.0.2"),
        own + icmp6(136, "fd27::2", "fd27::2"),
        # The jail of a machine answers for its guest in this way.
        own + icmp6(136, "fe80::ae:acff:fe1b:2", "fd27::2"),
        own + icmp6(128, "fe80::ae:acff:fe1b:2"),
    ]
    for number, frame in enumerate(forged + honest):
        sender.send(with_checksum(b"\xff" * 6 + frame + b"frame %02d" % number))
    seen = []
    for _ in range(1000):
        if (frame := receiver.recv(2000))[-8:-2] == b"frame ":
            seen.append(int(frame[-2:]))
            same(frame, with_checksum(frame))
        if len(seen) == len(honest):
            break
    same(sorted(seen), list(range(len(forged), len(forged + honest))))


@scenario
def bandwidth_is_limited_in_both_directions(node):
    world = World(node)
    world.apply(
        network("lan", range="172.27.0.0/24"),
        cell("free", "lan", address="172.27.0.2"),
        cell("slow", "lan", address="172.27.0.3", bandwidth={"egress": "64Ki"}),
    )
    free, slow = world.cells("free", "slow")

    def is_limited(sender, receiver, address):
        """Whether no more of 1 MB arrives than 64 KiB/s allow in the time that it takes."""
        with sender.datagrams(0) as out, receiver.datagrams(9) as into:
            begin = time.monotonic()
            out.sendto(bytes(1000), (address, 9))
            count = len(into.recv(1000))
            for _ in range(1000):
                out.sendto(bytes(1000), (address, 9))
                while select.select([into], [], [], 0)[0]:
                    count += len(into.recv(1000))
            return count <= (time.monotonic() - begin) * 65536 + 20000

    assert is_limited(slow, free, "172.27.0.2")
    until(lambda: not is_limited(free, slow, "172.27.0.3"))
    world.apply(network("lan", range="172.27.0.0/24", bandwidth={"ingress": "64Ki"}))
    until(lambda: world.here.sh("tc qdisc").count("tbf") == 3)
    world.restart()
    assert is_limited(free, slow, "172.27.0.3")
    world.apply(network("lan", range="172.27.0.0/24"), cell("slow", "lan", address="172.27.0.3"))
    until(lambda: "tbf" not in world.here.sh("tc qdisc"))
    until(lambda: not is_limited(slow, free, "172.27.0.2"))


@scenario
def direct_ports_follow_readiness(node):
    world = World(node)
    port = {"port": 80, "hostPort": 8080, "hostAddress": "::", "direct": True}
    template = {"network": {"name": "lan", "aliases": ["site"]}, "ports": [port]}
    probes = {"readiness": {"tcp": 81, "interval": "100ms", "timeout": "1m", "failures": 1}}
    process = {"command": ["sleep", "600"], "probes": probes, "stop": {"drainPeriod": "5m"}}
    world.apply(
        network("lan", range6="fd27::/64"),
        cell("client", "lan"),
        document("Deployment", "web", {"replicas": 2, "cell": template, "process": process}),
    )
    client, *replicas = world.cells("client", "web/v1-1", "web/v1-2")
    # None is ready, and the name exists.
    same(len(client.resolve("web")), 2)
    servers, ready = [replica.listen(80) for replica in replicas], [replica.listen(81) for replica in replicas]

    def served(place, address):
        with place.connect(address, 8080):
            server = select.select(servers, [], [], PATIENCE)[0][0]
            connection, peer = server.accept()
            connection.close()
            return servers.index(server), peer[0].removeprefix("::ffff:")

    def forwarded():
        return world.here.sh("nft list ruleset").count("dnat ip to")

    until(lambda: forwarded() == 2)
    same({served(world.outside, NODE) for _ in range(2)}, {(0, OUTSIDE), (1, OUTSIDE)})
    for address in [NODE, "fd27::1", "127.0.0.1"]:
        same(served(world.here, address)[1], address)
    assert not client.reaches(NODE, 8080)
    ready[0].close()
    until(lambda: forwarded() == 1)
    until(lambda: client.resolve("site") == client.resolve("v1-2.web"))
    node.kill()
    same({served(world.outside, NODE) for _ in range(2)}, {(1, OUTSIDE)})
    world.restart()
    world.here.sh("nft flush ruleset")
    until(lambda: forwarded() == 1)

    # A replica is stopped only when its clients have gone.
    held, accepted = world.outside.connect(NODE, 8080), servers[1].accept()[0]
    node.sh("aether delete deployment web --no-wait")
    until(lambda: forwarded() == 0 and not node.succeeds("aether get cell web/v1-1"))
    talk(held, accepted)
    held.close()
    accepted.close()
    until(lambda: not node.succeeds("aether get cell web/v1-2"))


main()
