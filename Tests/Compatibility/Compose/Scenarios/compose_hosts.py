"""What Compose projects share with their host and with each other: names, mounts and ranges of ports."""

import json
import socket
import subprocess

from node import PATIENCE, main, same, scenario, until, write
from projects import declare, import_box

IDLE = {"image": "box", "command": "sleep 999", "stop_signal": "SIGKILL"}
WEB_SERVER = "httpd -f -p 15999 -h /etc"
LAST_PORT = "curl -fsS --noproxy '*' http://127.0.0.1:14999/passwd"
# It answers at many ports, with the number of the port.
ECHO = """import select, socket, sys
first, count = map(int, sys.argv[1:])
poll, sockets = select.epoll(), {}
for port in range(first, first + count):
    for kind in [socket.SOCK_STREAM, socket.SOCK_DGRAM]:
        each = socket.socket(socket.AF_INET, kind)
        each.bind(("", port))
        if kind == socket.SOCK_STREAM:
            each.listen()
        sockets[each.fileno()] = each
        poll.register(each, select.EPOLLIN)
print("ready", flush=True)
while True:
    for number, _ in poll.poll():
        each = sockets[number]
        answer = str(each.getsockname()[1]).encode()
        if each.type == socket.SOCK_DGRAM:
            each.sendto(answer, each.recvfrom(10)[1])
        else:
            with each.accept()[0] as client:
                client.sendall(answer)
"""


def start(node, **configuration):
    node.start(**configuration)
    import_box(node)


def ask(port, kind=socket.SOCK_STREAM, address="127.0.0.1"):
    with socket.socket(socket.AF_INET, kind) as client:
        client.settimeout(PATIENCE)
        client.connect((address, port))
        if kind == socket.SOCK_DGRAM:
            client.send(b"?")
        return int(client.recv(10))


@scenario
def own_names_come_first(node):
    start(node)
    node.sh("aether network create the_proxy")
    networks = {"store": {}, "proxy": {"external": True, "name": "the_proxy"}}

    def server(project, *names):
        return IDLE | {"command": f"sh -c 'echo {project} >/tmp/index.html; exec httpd -f -h /tmp'", "networks": names}

    others = {name: server("blog", "proxy") for name in ["db", "cache", "search"]}
    node.sh(declare(node, others, "blog", networks=networks) + " up -d")
    own = {"db": server("shop", "store"), "cache": server("shop", "proxy"), "app": IDLE | {"networks": list(networks)}}
    compose = declare(node, own, networks=networks)
    node.sh(f"{compose} up -d")

    def answer(name, command="exec -T"):
        return node.result(f"{compose} {command} app wget -qO- {name}").stdout.strip()

    for name, project in [
        ("db", "shop"),
        ("cache", "shop"),
        ("search", "blog"),
        ("db.the_proxy", "blog"),
        ("blog-db", "blog"),
    ]:
        same(until(lambda name=name: answer(name)), project)
    same({answer("cache") for _ in range(10)}, {"shop"})
    same(answer("db", "run --rm -T"), "shop")
    node.sh("aether scale shop-db 0; aether wait cell/shop-db/v1-1 --for deleted")
    node.refuses(f"{compose} exec -T app wget -qO- db", "bad address")
    node.sh("aether delete pod shop-db")
    until(lambda: answer("db") == "blog")


@scenario
def later_mounts(node):
    disks = node.folder + "/disks"
    node.sh("mkdir disks; mount -t tmpfs disks disks; mount --make-shared disks; mkdir disks/{nas,usb,own,plain}")
    node.sh("mount -t tmpfs plain disks/plain; mount --make-private disks/plain")
    try:
        start(node, policy={"users": {"bob": {"hostPaths": [disks]}}})
        services = {
            "follows": IDLE | {"volumes": [f"{disks}:/disks:ro,rslave"]},
            "private": IDLE | {"volumes": [f"{disks}:/disks:ro"]},
            "shares": IDLE | {"volumes": [f"{disks}:/disks:rshared"], "privileged": True},
        }
        compose = declare(node, services)
        node.sh(
            f"{compose} up -d; aether run -d --name plain --mount type=bind,src={disks},dst=/disks,bind-propagation=slave box sleep 999"
        )
        node.sh("mount -t tmpfs nas disks/nas; touch disks/nas/film")
        for command, seen in [
            (f"{compose} exec -T follows", "film"),
            (f"{compose} exec -T private", ""),
            ("aether exec plain --", "film"),
        ]:
            same(node.sh(f"{command} ls /disks/nas"), seen)
        node.sh(
            f"{compose} exec -T shares sh -c 'mount -t tmpfs own /disks/own; touch /disks/own/made'; test -e disks/own/made"
        )

        # A restart builds the container's mounts again, also with another daemon.
        node.kill()
        node.start()
        node.sh(f"{compose} restart follows; mount -t tmpfs usb disks/usb; touch disks/usb/song; umount disks/nas")
        same(node.sh(f"{compose} exec -T follows find /disks/nas /disks/usb -type f"), "/disks/usb/song")

        assert "is not on a shared mount" in node.result(f"aether run --rm -v {disks}/plain:/d:rslave box true").stderr
        node.refuses(f"aether run --rm -v {disks}/plain:/d:rshared box true", "is not on a shared mount")
        node.refuses(f"aether run --rm -v {node.folder}:/d:rshared box true", "cannot hide the daemon's files")
        node.refuses(
            f"aether run --rm -v {disks}:/d:rshared --tmpfs /d/own box true", "spec.mounts[0].propagation is rshared"
        )
        node.refuses(
            f"aether run --rm --isolation machine -v {disks}:/d:rslave box true",
            "propagation is not possible in a machine",
        )
        node.refuses("aether run --rm -v data:/d:rslave box true", "not for a volume")
        wrong = IDLE | {"volumes": [{"type": "bind", "source": disks, "target": "/d", "bind": {"propagation": "up"}}]}
        node.refuses(declare(node, {"a": wrong}, "wrong") + " up -d", "bind.propagation")

        node.sh("aether user add ada; aether user add bob")
        ada, bob = [
            f"AETHER_TOKEN={node.sh('aether user token ' + name)} aether run --rm -v {disks}:/d:ro"
            for name in ["ada", "bob"]
        ]
        node.sh(f"{ada} -- true; {bob},rslave -- true".replace(":/d:", ":/tmp/d:"))
        node.refuses(f"{ada},rslave -- true", "spec.mounts[0].propagation shows later mounts")
        node.refuses(f"{bob},rshared -- true", "spec.mounts[0].propagation is rshared")
    finally:
        subprocess.run(["umount", "-R", "-l", disks], check=True)


@scenario
def ranges_of_ports(node):
    start(node, policy={"hostPorts": ["1024-12500"]})
    write(node.folder + "/echo.py", ECHO)
    ports = [
        {"port": 30000, "hostPort": 12000, "count": 1500, "protocol": each, "hostAddress": "0.0.0.0"}
        for each in ["tcp", "udp"]
    ]
    container = {
        "name": "main",
        "command": ["/usr/bin/python3", "-c", ECHO, "30000", "1500"],
        "limits": {"openFiles": 4096},
    }
    node.apply("Pod", "turn", containers=[container | {"probes": {"readiness": {"tcp": 31499}}}], ports=ports)
    node.sh("ip address add 192.168.77.1/32 dev lo")

    def expect_answers():
        for offset in [0, 1, 750, 1498, 1499]:
            for kind in [socket.SOCK_STREAM, socket.SOCK_DGRAM]:
                same(
                    [ask(12000 + offset, kind, address) for address in ["127.0.0.1", "192.168.77.1"]],
                    [30000 + offset] * 2,
                )

    until(lambda: "ready" in node.sh("aether logs turn"))
    expect_answers()
    assert "0.0.0.0:12000-13499->30000-31499/udp" in node.sh("aether ps")
    # The kernel, the store and the node each keep a range as one entry.
    same(node.sh("aether exec turn -- ip rule").count("sport"), 1)
    same([claim["count"] for claim in node.get("pod turn")["status"]["ports"]], [1500, 1500])
    node.kill()
    expect_answers()
    node.start()
    node.sh("aether restart turn")
    until(lambda: node.get("pod turn")["status"]["replicas"]["cells"] == ["turn/v2-1"])
    expect_answers()

    node.apply("Cell", "late", wait="Failed", ports=[{"port": 80, "hostPort": 13499}])
    assert "belongs to pod turn" in node.get("cell late")["status"]["message"]
    node.sh("aether user add ada")
    node.refuses(
        f"AETHER_TOKEN={node.sh('aether user token ada')} aether run -d -p 12400-12600:12400-12600 -- sleep 9",
        "includes 12501",
    )
    for wrong, message in [
        ([{"port": 65000, "hostPort": 2000, "count": 1000}], "spec.ports[0].count ends the range at port 65999"),
        ([{"port": 1, "hostPort": 2000, "count": 100}, {"port": 1, "hostPort": 2099}], "like spec.ports[0]"),
        ([{"port": 1, "hostPort": 2000, "count": 20000}, {"port": 1, "hostPort": 1}], "spec.ports has 20001 ports"),
    ]:
        node.refuses(
            "aether apply -f -",
            message,
            json.dumps({"kind": "Cell", "metadata": {"name": "wrong"}, "spec": {"ports": wrong}}),
        )


@scenario
def ranges_in_compose_and_run(node):
    start(node)
    server = IDLE | {
        "command": WEB_SERVER,
        "ports": ["14000-14999:15000-15999", "16000-16099:65436-65535/udp", "7000-7099"],
    }
    compose = declare(node, {"turn": server, "few": IDLE | {"ports": ["17000-17002:80-82"]}})
    node.sh(f"{compose} up -d")
    same([port.get("count") for port in node.get("pod shop-turn")["spec"]["ports"]][:2], [1000, 100])
    # A short range is declared as in version 0.2.0, so that an upgrade does not replace its pod.
    same([port.get("count") for port in node.get("pod shop-few")["spec"]["ports"]], [None] * 3)
    until(lambda: node.succeeds(LAST_PORT))
    same(node.sh(f"{compose} port turn 15500").rpartition(":")[2], "14500")
    assert ":14000-14999->15000-15999/tcp" in node.sh(f"{compose} ps")
    node.sh(f"{compose} up -d")
    same(node.get("pod shop-turn")["status"]["revision"], 1)
    node.sh(f"{compose} down; aether run -d --name single -p 14000-14999:15000-15999 box -- " + WEB_SERVER)
    until(lambda: node.succeeds(LAST_PORT))


main()
