"""What users do with a daemon, for soak.py. Each activity deletes what it creates, and never uses a name twice."""

import base64
import json
import socket
import subprocess
from collections.abc import Callable
from random import Random

import wasmtime
from holders import APP, NGINX, declare_backup, document, import_box
from node import PROJECT, Node, free_port, read, same, until

ROUTE_PORT = free_port()
THERMOSTAT = read(f"{PROJECT}/Examples/automata/thermostat.yaml")
SMALL_LOG = {"maxSize": "16Ki", "maxFiles": 2}
SLEEPER = ["sh", "-c", "echo started; exec sleep 1000000"]
Activity = Callable[[Node, str, Random], None]
activities: list[Activity] = []


def activity(function: Activity) -> Activity:
    activities.append(function)
    return function


def declare(node: Node, *documents: object) -> None:
    node.sh("aether apply --wait --timeout 120s -f -", json.dumps(documents))


def web(version: str) -> object:
    process = {"command": NGINX, "user": 65534, "environment": {"VERSION": version}, "log": SMALL_LOG}
    process |= {"probes": {"readiness": {"tcp": 8000, "interval": "1s"}}}
    return document("Deployment", "web", replicas=2, rollout={"minReady": "100ms"}, process=process)


def webhook(name: str, automaton: str) -> object:
    return document("Wire", name, **{"from": {"webhook": {}}, "to": {"automaton": f"{automaton}/temp"}})


def curl(node: Node, options: str, path: str) -> str:
    return str(node.sh(f"curl -sS --unix-socket state/run/aetherd.sock {options} 'http://localhost{path}'"))


def start(node: Node) -> None:
    """Starts a daemon with low limits for what it retains, and the workloads that stay for the whole run."""
    node.environment["HOME"] = node.folder
    node.start(
        changesKept=1000,
        trash={"keep": "5s"},
        history={"maxAge": "1m"},
        routes={"http": f"127.0.0.1:{ROUTE_PORT}", "https": []},
        apps={"allowUnsigned": True},
        agents={"spares": 0},
    )
    import_box(node, "1")
    declare_backup(node, keep={"last": 1})
    declare(
        node,
        web("first"),
        document("Route", "web", host="web.test", paths=[{"deployment": "web", "port": 8000}]),
        document("Cell", "office"),
        document("Process", "office/ticker", command=["sh", "-c", "while seq 2000; do sleep 5; done"], log=SMALL_LOG),
        document("Job", "office/report", command=["echo", "done"], suspend=True, history=2),
        document("Automaton", "room", source=THERMOSTAT, tick="1s", trace={"maxSize": "16Ki", "maxFiles": 1}),
        webhook("room", "room"),
        document("Agent", "resident", isolation="cell"),
    )


@activity
def cells(node: Node, name: str, random: Random) -> None:
    options = random.choice(["", "--memory 64m", "--read-only", f"-p {free_port()}:80", f"--network {name}", "--egress all"])
    node.sh(f"""aether run --rm box true
        aether run -d --name {name} --stop-timeout 0 {options} box sleep 1000
        aether exec {name} -- sh -c 'seq {random.randrange(10000)} >/dev/shm/numbers'
        aether exec office -- true
        aether logs {name}
        aether logs office/ticker
        aether delete cell {name}""")


@activity
def pods(node: Node, name: str, random: Random) -> None:
    mounts = [{"emptyDir": "shared", "target": "/tmp/shared"}]
    containers = [{"name": f"c{n}", "command": SLEEPER, "mounts": mounts} for n in range(random.randint(1, 3))]
    shared = {"name": "shared", "size": "16Mi"} | random.choice([{}, {"medium": "memory"}])
    declare(node, document("Pod", name, containers=containers, emptyDirs=[shared]))
    node.sh(f"aether exec {name}/c0 -- touch /tmp/shared/file; aether logs {name}/c0; aether delete pod {name}")


@activity
def rollouts(node: Node, name: str, random: Random) -> None:
    declare(node, web(name))
    node.sh("aether rollout status deployment/web")
    if random.random() < 0.3:
        node.sh("aether rollout undo deployment/web; aether rollout status deployment/web")


@activity
def routes(node: Node, name: str, random: Random) -> None:
    declare(node, document("Route", name, host=f"{name}.test", paths=[{"deployment": "web", "port": 8000}]))
    for host in ["web", name]:
        count = random.randint(50, 200)
        close = random.choice(["", "-H 'Connection: close'"])
        same(node.sh(f"curl -fsS {close} -H 'Host: {host}.test' '127.0.0.1:{ROUTE_PORT}/[1-{count}]'"), "hello" * count)
    node.sh(f"aether delete route {name}")


@activity
def volumes(node: Node, name: str, random: Random) -> None:
    node.sh(f"""aether volume create {name} {random.choice(["", "--size 16Mi"])}
        aether run --rm -v {name}:/data box sh -c 'seq {random.randrange(100000)} >/data/numbers'
        aether volume backup {name} volume.tar
        aether volume restore {name} volume.tar
        rm volume.tar
        aether delete volume {name} {random.choice(["", "--purge"])}""")


@activity
def images(node: Node, name: str, random: Random) -> None:
    node.sh(f"""echo {name} >files/version
        aether image import ./files --name {name}
        aether run --rm {name} cat /version
        aether image delete {name} {random.choice(["", "--purge"])}""")


@activity
def secrets(node: Node, name: str, random: Random) -> None:
    node.sh(f"""aether secret create {name} password={random.getrandbits(64)}
        aether run --rm --secret {name} box cat /run/secrets/{name}/password
        aether delete secret {name}""")


@activity
def configs(node: Node, name: str, random: Random) -> None:
    """So many changes that those which the store keeps in memory reach their limit within ten rounds."""
    for _ in range(12):
        changed = [document("Config", f"{name}-{n}", data={"text": random.randbytes(100).hex()}) for n in range(50)]
        node.sh("aether apply -f -", json.dumps(changed))
    node.sh("aether delete configs --all")


@activity
def jobs(node: Node, name: str, random: Random) -> None:
    node.sh("aether job run --wait office/report; aether job logs office/report")
    node.apply("Job", f"office/{name}", wait=None, command=[random.choice(["true", "false"])], retries=0)
    until(lambda: node.get(f"job office/{name}")["status"].get("phase") in ["Completed", "Failed"])
    node.sh(f"aether delete job office/{name}")


@activity
def automata(node: Node, name: str, random: Random) -> None:
    declare(node, document("Automaton", name, source=THERMOSTAT), webhook(name, name))
    for wire in ["room", name]:
        for temperature in [random.uniform(10, 18), random.uniform(22, 30)]:
            curl(node, f"-f -d {temperature:.1f}", f"/v1/wires/{wire}/values")
    node.sh(f"aether automaton state {name}; aether delete wire/{name} automaton/{name}")


@activity
def apps(node: Node, name: str, random: Random) -> None:
    """There are few modules, since the cache of compiled code would otherwise grow to its limit of 1 GiB."""
    module = wasmtime.wat2wasm(APP.replace("4711", random.choice(["1000", "2000", "3000"])))
    source = {"data": base64.b64encode(module).decode()}
    declare(node, document("App", name, source=source, capabilities=["settings"], autostart=True))
    node.sh(f"aether app restart {name}; aether app logs {name}; aether delete app {name}")


@activity
def agents(node: Node, name: str, random: Random) -> None:
    node.sh(f"""aether agent create {name} --isolation cell
        aether agent chat {name} -m 'write notes.txt {random.getrandbits(64)}'
        aether agent hibernate {name}
        aether agent chat {name} -m 'run cat notes.txt'
        aether agent fork {name} {name}-fork
        aether agent chat {name}-fork -m 'count {random.randint(1, 50)}'
        aether agent delete {name} {name}-fork
        aether agent exec resident -- true""")


@activity
def swarms(node: Node, name: str, random: Random) -> None:
    """A swarm keeps every decision, so each one is deleted after a few."""
    voter = {"name": "ada", "key": node.sh("aether swarm key ada")}
    declare(node, document("Swarm", name, members=[{"name": f"m{n}"} for n in range(4)], voters=[voter]))
    until(lambda: node.succeeds(f"aether swarm status {name}"))
    for number in range(1, random.randint(2, 4)):
        node.sh(f"aether swarm propose {name} --title 'question {number}'")
        vote = f"aether swarm vote {name} {number} {random.choice(['approve', 'reject'])} --as ada"
        until(lambda vote=vote: node.succeeds(vote))
    node.sh(f"aether swarm delete {name}")


@activity
def dropped_clients(node: Node, name: str, random: Random) -> None:
    for command in ["watch", "logs -f office/ticker", "exec office -- sh -c 'while echo; do sleep 1; done'"]:
        client = node.spawn(f"aether {command}", stdout=subprocess.PIPE, stdin=subprocess.DEVNULL)
        assert client.stdout.readline(), command
        client.kill()
        client.communicate()
        node.children.remove(client)
    request = f"GET /{name} HTTP/1.1\r\nHost: web.test\r\n\r\n".encode()
    for port in [node.port, ROUTE_PORT] * 10:
        with socket.create_connection(("127.0.0.1", port)) as connection:
            connection.sendall(request[: random.randint(0, len(request))])


@activity
def mistakes(node: Node, name: str, random: Random) -> None:
    for command in [
        f"get cell {name}",
        f"run --rm --pull never {name} true",
        f"run --rm box /{name}",
        f"run --rm box sh -c 'exit {random.randint(1, 100)}'",
        f"exec office -- /{name}",
        f"image import aetherd.yaml --name {name}",
        f"apply -f - <<<'{json.dumps(document('Cell', name, unknown=1))}'",
    ]:
        assert not node.succeeds(f"aether {command}"), command
    status = "curl -sk -o /dev/null -w '%{http_code}'"
    same(node.sh(f"{status} -H 'Authorization: Bearer {name}' https://127.0.0.1:{node.port}/v1/cells"), "401")
    same(node.sh(f"{status} -H 'Host: {name}.test' 127.0.0.1:{ROUTE_PORT}"), "404")
    same(curl(node, f"-o /dev/null -w '%{{http_code}}' -d {name}", "/v1/wires/room/values"), "400")


@activity
def backups(node: Node, name: str, random: Random) -> None:
    # restic takes as much processor time as all other activities together.
    node.sh("aether backup run all" if random.random() < 0.2 else "aether get backup all")


@activity
def overviews(node: Node, name: str, random: Random) -> None:
    node.sh("aether ps; aether events; aether image list; aether trash list; aether quota; aether audit")
    curl(node, "-f", "/metrics")
