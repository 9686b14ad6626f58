"""A client in another network namespace never looks local to a program, and the daemon keeps its own ports."""

import glob
import json
import os
import re
import subprocess

from holders import document, import_box
from node import PATIENCE, free_port, main, read, same, scenario, until, write
from voting import found, status

# Tells each client its address, over TCP, HTTP and UDP. The port says where it listens.
SERVER = """import select, socket
every, own = [], socket.socket(type=socket.SOCK_DGRAM)
own.connect_ex(("198.18.0.9", 1))
for port, host in [(1, "::"), (2, "0.0.0.0"), (3, "127.0.0.1"), (4, "::1"), (5, own.getsockname()[0])]:
    for kind in [socket.SOCK_STREAM, socket.SOCK_DGRAM]:
        every.append(socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, kind))
        every[-1].bind((host, 8000 + port))
    every[-2].listen()
while True:
    for one in select.select(every, [], [])[0]:
        if one.type == socket.SOCK_DGRAM:
            peer = one.recvfrom(99)[1]
            one.sendto(peer[0].encode(), peer)
        else:
            client, peer = one.accept()
            if client.recv(9999):
                client.send(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + peer[0].encode())
            client.close()"""
CLIENT = """import socket, sys
kind, host, port, seconds = sys.argv[1:]
one = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, socket.SOCK_DGRAM if kind == "udp" else socket.SOCK_STREAM)
one.settimeout(int(seconds))
one.connect((host, int(port)))
one.send(b"?" * (3000 if kind == "udp" else 1))
print(one.recv(999).decode().split()[-1].removeprefix("::ffff:"))"""
# Each port serves one client after the other with a connected socket, as iperf3 and servers of DTLS do.
CONNECTING = """import socket, threading
def serve(port, host):
    while True:
        with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, socket.SOCK_DGRAM) as one:
            one.bind((host, port))
            print("bound", flush=True)
            first, peer = one.recvfrom(99)
            one.connect(peer)
            one.send(first)
            one.send(one.recv(99))
for place in [(8006, "::"), (8007, "0.0.0.0")]:
    threading.Thread(target=serve, args=place).start()
echo = socket.socket(type=socket.SOCK_DGRAM)
echo.bind(("127.0.0.1", 8008))
print("bound", flush=True)
while True:
    echo.sendto(*echo.recvfrom(99))"""
# Sends groups of datagrams, each after the answers to the one before.
TALKER = f"""import socket, sys
host, port, *groups = sys.argv[1:]
one = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, socket.SOCK_DGRAM)
one.settimeout({PATIENCE})
for group in groups:
    for letter in group:
        one.sendto(letter.encode(), (host, int(port)))
    print("".join(one.recv(99).decode() for _ in group))"""
CROWD = f"""import socket, sys
clients = [socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) for _ in range(40)]
for one in clients:
    one.settimeout({PATIENCE})
    one.sendto(b"x", (sys.argv[1], int(sys.argv[2])))
    print(one.recv(99).decode(), end="")"""
NODE, NEIGHBOUR = ["198.18.0.1", "2001:db8::1"], ["198.18.0.2", "2001:db8::2"]
STAND_IN, STAND_IN_6 = "192.0.0.6", "fd61:6574:6865:72ff::6"


def add_neighbour(node):
    """Returns the prefix of commands that run there."""
    pid = node.spawn("unshare -n sleep 900").pid
    until(lambda: os.readlink(f"/proc/{pid}/ns/net") != os.readlink("/proc/self/ns/net"))
    there = f"nsenter -t {pid} -n"
    until(lambda: node.succeeds(f"ip link add near type veth peer name far netns {pid}"))
    for prefix, link, (four, six) in [("", "near", NODE), (there, "far", NEIGHBOUR)]:
        node.sh(f"{prefix} ip -batch -", f"addr add {four}/24 dev {link}\naddr add {six}/64 dev {link} nodad\nlink set {link} up\n")
    return there


def check(node, there, table, port_fields=None, **spec):
    """`table` has, for the program's ports, how it sees the neighbour over IPv4 and IPv6; "" for not at all."""
    ports = {inner: free_port() for inner in table}
    published = [
        {"port": inner, "hostPort": outer, "hostAddress": "::", "protocol": kind} | (port_fields or {})
        for inner, outer in ports.items()
        for kind in ["tcp", "udp"]
    ]
    node.apply("Cell", "web", ports=published, **spec)
    node.apply("Process", "web/main", command=["/usr/bin/python3", "-c", SERVER], probes={"readiness": {"tcp": 8003}})
    for inner, expected in table.items():
        for kind in ["tcp", "udp"]:
            commands = [
                [*there.split(), "python3", "-c", CLIENT, kind, host, str(ports[inner]), str(PATIENCE) if answer else "3"]
                for host, answer in zip(NODE, expected, strict=True)
            ]
            seen = [subprocess.run(words, capture_output=True, text=True, check=False).stdout.strip() for words in commands]
            same((inner, kind, seen), (inner, kind, expected))


@scenario
def ports_and_routes_of_cells(node):
    there, proxy = add_neighbour(node), free_port()
    node.start(routes={"http": f"0.0.0.0:{proxy}"})
    only_four = [NEIGHBOUR[0], STAND_IN]
    check(node, there, {8001: NEIGHBOUR, 8002: only_four, 8003: only_four, 8004: [STAND_IN_6, NEIGHBOUR[1]]})
    assert "only on loopback" in node.get("cell web")["status"]["notice"]
    paths = [{"path": f"/{port}", "cell": "web", "port": port} for port in [8003, 8004]]
    node.apply("Route", "web", wait="Ready", host="web.localhost", paths=paths)
    for port, expected in [(8003, STAND_IN), (8004, STAND_IN_6)]:
        same(node.sh(f"{there} curl -s -H 'Host: web.localhost' {NODE[0]}:{proxy}/{port}"), expected)
    node.sh("aether delete cell web")
    check(node, there, {8001: NEIGHBOUR, 8002: only_four, 8003: ["", ""], 8005: only_four}, {"loopback": False}, network={"name": "shop"})
    node.sh("aether delete cell web")
    check(node, there, {8002: [STAND_IN] * 2}, {"clientAddress": "hidden"}, namespaces={"user": False})


@scenario
def ports_of_a_machine(node):
    there = add_neighbour(node)
    node.start()
    check(node, there, {8001: NEIGHBOUR, 8003: [NEIGHBOUR[0], STAND_IN]}, isolation="machine")
    assert "only on loopback" in node.get("cell web")["status"]["notice"]
    node.sh("aether delete cell web")
    check(node, there, {8001: NEIGHBOUR, 8003: ["", ""]}, {"loopback": False}, isolation="machine", network={"name": "shop"})


def check_connected_sockets(node, there, port_fields, **spec):
    ports = {inner: free_port() for inner in [8006, 8007, 8008]}
    published = [{"port": inner, "hostPort": outer, "hostAddress": "::", "protocol": "udp"} | port_fields for inner, outer in ports.items()]
    node.apply("Cell", "udp", ports=published, **spec)
    node.apply("Process", "udp/main", command=["/usr/bin/python3", "-c", CONNECTING], stop={"gracePeriod": "100ms"})
    write(node.folder + "/talker.py", TALKER)
    for done, (inner, host) in enumerate((inner, host) for inner in [8006, 8007] for host in NODE):
        until(lambda done=done: node.sh("aether logs udp/main").count("bound") == 3 + done)
        same((inner, host, node.result(f"{there} python3 talker.py {host} {ports[inner]} a b").stdout.split()), (inner, host, ["a", "b"]))
    # The first attempt, over IPv6, is refused.
    if port_fields.get("loopback", True):
        for _ in range(10):
            same(node.sh(f"{there} python3 talker.py {NODE[1]} {ports[8008]} abcde"), "abcde")
        # More new clients at once than a kernel's default limit of ICMP errors allows.
        same(node.sh(f"{there} python3 -c '{CROWD}' {NODE[1]} {ports[8008]}"), "x" * 40)
    node.sh("aether delete cell udp")


@scenario
def servers_that_connect_their_udp_socket(node):
    there = add_neighbour(node)
    node.start()
    for port_fields in [{}, {"clientAddress": "hidden"}, {"loopback": False}]:
        check_connected_sockets(node, there, port_fields)
    check_connected_sockets(node, there, {"loopback": False}, network={"name": "shop"})
    check_connected_sockets(node, there, {}, isolation="machine", network={"name": "shop"})


@scenario
def other_ways_in(node):
    there, proxy, forwarded = add_neighbour(node), free_port(), free_port()
    node.start(routes={"http": f"0.0.0.0:{proxy}"})
    process = {"command": ["/usr/bin/python3", "-c", SERVER], "probes": {"readiness": {"tcp": 8003}}}
    node.apply("Cell", "shared", namespaces={"network": False})
    node.apply("Process", "shared/main", **process)
    paths = [{"path": f"/{port}", "cell": "shared", "port": port} for port in [8003, 8004]]
    node.apply("Route", "shared", wait="Ready", host="web.localhost", paths=paths)
    same([node.sh(f"{there} curl -s -H 'Host: web.localhost' {NODE[0]}:{proxy}/{port}") for port in [8003, 8004]], NODE)

    ports = [{"port": 8003, "hostPort": free_port(), "hostAddress": "0.0.0.0"}]
    node.apply("Pod", "web", containers=[{"name": "main", "command": ["/usr/bin/python3", "-c", SERVER.replace(", (5, own.getsockname()[0])", "")]}], ports=ports)
    until(lambda: "listens only on loopback" in node.sh("aether describe pod web"))
    node.spawn(f"aether port-forward --address 0.0.0.0 web {forwarded}:8003 >>log")
    same(until(lambda: node.result(f"curl -s 127.0.0.1:{forwarded}").stdout), "127.0.0.1")
    same(node.sh(f"{there} curl -s {NODE[0]}:{forwarded}"), STAND_IN)


@scenario
def postgresql_asks_a_neighbour_for_the_password(node):
    there = add_neighbour(node)
    node.start()
    programs = max(glob.glob("/usr/lib/postgresql/*/bin"))
    # As the image of PostgreSQL sets it up.
    node.sh(f"""mkdir -m 777 seed; echo secret >password
        setpriv --reuid 65534 {programs}/initdb -N -U db --wal-segsize 1 --pwfile password -A trust --no-locale seed/db
        echo host all all all scram-sha-256 >>seed/db/pg_hba.conf; rm -r seed/db/base/[14]; chmod -R a+rX seed
        mkdir -p files/etc files{programs} files/usr/share/postgresql; mkdir -m 1777 files/tmp; cp /etc/passwd files/etc; mv seed/db files
        cp --parents -rL {programs}/postgres $(ldd {programs}/postgres | grep -o '/[^ ]*') /usr/share/postgresql/*/timezonesets files
        mkdir files{programs}/../lib; sed -i /timezone/d files/db/postgresql.conf""")
    write(node.folder + "/files/serve", f"cp -r /db /tmp; chmod 700 /tmp/db; exec {programs}/postgres -D /tmp/db -k '' -h '*' -F -B 128 -c dynamic_shared_memory_type=mmap")
    import_box(node, 1)
    ways = {way: free_port() for way in ["cell", "pod", "isolated", "deployment", "machine", "run", "compose"]}
    process = {"command": ["sh", "/serve"], "user": 65534}

    def ports(way):
        return [{"port": 5432, "hostPort": ways[way], "hostAddress": "::"}]

    containers = [{"name": "main", "image": "box"} | process]
    documents = [
        document("Cell", "cell", root={"image": "box"}, ports=ports("cell")),
        document("Process", "cell/main", **process),
        document("Pod", "pod", containers=containers, ports=ports("pod")),
        document("Pod", "isolated", containers=containers, ports=ports("isolated"), isolation="machine"),
        document("Deployment", "deployment", cell={"root": {"image": "box"}, "ports": ports("deployment")}, process=process),
        document("Machine", "machine", image="box", process=process, ports=ports("machine")),
    ]
    node.sh("aether apply -f -", json.dumps(documents))
    node.sh(f"aether run -d -u 65534 -p '[::]:{ways['run']}:5432' box -- sh /serve")
    service = {"image": "box", "command": "sh /serve", "user": "65534", "ports": [f"[::]:{ways['compose']}:5432"]}
    node.sh("cat >compose.yaml; aether compose -p shop up -d", json.dumps({"services": {"db": service}}))
    for way, port in ways.items():
        for host, client in zip(NODE, NEIGHBOUR, strict=True):
            psql = f"{there} {programs}/psql 'host={host} port={port} user=db dbname=postgres connect_timeout={PATIENCE}' -wXAtc 'select inet_client_addr()'"
            same((way, until(lambda psql=psql: node.result("PGPASSWORD=secret " + psql).stdout.strip())), (way, client))
            node.refuses(psql, "no password supplied")


@scenario
def the_ports_of_the_daemon_are_reserved(node):
    proxy = free_port()
    node.start(routes={"http": f"127.0.0.1:{proxy}"})
    token = node.sh("aether user add bob >&2; aether user token bob")
    for port in [node.port, proxy]:
        cell = json.dumps(document("Cell", "web", ports=[{"port": 80, "hostPort": port, "hostAddress": "0.0.0.0"}]))
        node.refuses(f"AETHER_TOKEN={token} aether apply -f -", "is the daemon's own", cell)
    node.sh("aether apply -f -", cell)
    until(lambda: "routes.http" in node.get("cell web")["status"].get("message", ""))


@scenario
def so_are_those_that_it_chooses_itself(node):
    node.start()
    token = node.sh("aether user add bob >&2; aether user token bob")

    def cell(port, protocol="tcp"):
        return json.dumps(document("Cell", f"at-{port}-{protocol}", ports=[{"port": 80, "hostPort": port, "protocol": protocol}]))

    node.refuses(f"AETHER_TOKEN={token} aether apply -f -", "is the daemon's own (the console)", cell(7480))
    origin = re.search(r"http://[\d.:]+", node.sh("aether console --no-open"))[0]
    node.sh("aether device token")
    devices = json.loads(read(node.root + "/device-ports.json"))
    found(node)
    member = int(status(node)["members"][0]["address"].split(":")[1])
    ports = [(int(origin.split(":")[2]), "tcp"), (devices["websocket"], "tcp"), (devices["udp"], "udp"), (member, "tcp")]
    for port in ports:
        node.refuses(f"AETHER_TOKEN={token} aether apply -f -", "is the daemon's own", cell(*port))
        node.sh("aether apply -f -", cell(*port))
    # They would get the ports now, since cells start before the daemon listens.
    node.kill()
    node.start()
    for port, protocol in ports:
        until(lambda name=f"at-{port}-{protocol}": "is the daemon's own" in node.get("cell " + name)["status"].get("message", ""))
    assert origin + "/" in node.sh("aether console --no-open")
    same(json.loads(read(node.root + "/device-ports.json")), devices)
    node.sh("aether delete swarm s")
    node.sh(f"aether wait cell at-{member}-tcp --for phase=Running --timeout 120s")


@scenario
def an_adopted_cell_does_not_get_them_either(node):
    node.start()
    node.sh("aether console --no-open; aether device token")
    found(node)
    member = int(status(node)["members"][0]["address"].split(":")[1])
    ports = [7480, json.loads(read(node.root + "/device-ports.json"))["websocket"], member]
    cells = [document("Cell", f"at-{port}", ports=[{"port": 80, "hostPort": free_port()}]) for port in ports]
    node.sh("aether apply --wait -f -", json.dumps(cells))
    files = [f"{node.root}/node/cells/{node.get(f'cell at-{port}')['metadata']['uid']}/cell.json" for port in ports]
    node.kill()
    # As if the daemon had died after the start of a cell, and before its port was refused.
    for port, file in zip(ports, files, strict=True):
        write(file, re.sub(r'"hostPort":\d+', f'"hostPort":{port}', read(file)))
    node.start()
    same(node.sh("ss -Hltnp " + " or ".join(f"sport = {port}" for port in ports)).count("aether-init"), 0)
    for port in ports:
        until(lambda port=port: "is the daemon's own" in node.get(f"cell at-{port}")["status"].get("message", ""))


main()
