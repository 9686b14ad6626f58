"""Each part fills a daemon to a given size, and measures operations on all items and on a single one."""

import json
import os
import socket
from collections.abc import Callable
from pathlib import Path

from chats import User
from holders import NGINX, declare_backup, document, import_box
from meter import Meter
from node import PROJECT, free_port, read, same, until, write


def write_files(folder: str, count: int) -> None:
    for number in range(count):
        path = Path(folder, str(number // 100), str(number))
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(os.urandom(1000))


def volume_folders(meter: Meter) -> list[str]:
    return [str(folder) for folder in Path(meter.node.root).glob("volumes/*/live/files/data")]


def volumes(meter: Meter, size: int) -> None:
    sh = meter.node.sh
    meter.measure("create all", lambda: meter.apply(*(document("Volume", f"v{n}") for n in range(size))))
    # Meanwhile the measured usage expires, so that the list measures every volume.
    meter.measure_idle()
    meter.measure("list all", "aether get volumes")
    meter.measure_each("create one", lambda n: sh(f"aether volume create extra{n}"))
    meter.measure_each("run a cell with one", lambda n: sh(f"aether run --rm -v extra{n}:/srv -- true"))
    meter.measure_each("delete one", lambda n: sh(f"aether volume delete extra{n}"))
    meter.measure("delete all", "aether delete volumes --all --timeout 170s")
    meter.measure("list the trash", "aether trash list")
    meter.measure_each("restore one from the trash", lambda n: sh(f"aether trash restore volume/extra{n}"))
    meter.measure("empty the trash", "aether trash purge --all")


def volume_files(meter: Meter, size: int) -> None:
    meter.node.sh("aether volume create data")
    write_files(volume_folders(meter)[0], size)
    meter.measure_each("run a cell with it", lambda _: meter.node.sh("aether run --rm -v data:/srv -- true"))
    meter.measure("write an archive", "aether volume backup data data.tar")
    meter.measure("restore the archive", "aether volume restore data data.tar")
    meter.measure("erase it", "aether delete volume data --purge")


def relations(meter: Meter, size: int) -> None:
    """Measures questions about one secret and its user, beside other resources that each use a secret of their own."""

    def user(name: str) -> list[object]:
        mounts = [{"secret": name, "target": "/run/secret"}]
        return [document("Secret", name, data={"a": "b"}), document("Cell", name, stopped=True, mounts=mounts)]

    def apply(documents: list[object]) -> None:
        meter.call("POST", "/v1/apply", documents)

    for first in range(0, size // 2, 250):
        apply([each for number in range(first, first + 250) for each in user(f"r{number}")])
    until(lambda: meter.call("GET", f"/v1/cells/r{size // 2 - 1}")["status"].get("phase") == "Stopped")
    meter.wait_until_idle()
    meter.measure_each("what uses one", lambda _: meter.call("GET", "/v1/secrets/r1/relations"), 2000)
    meter.measure_each("what one uses", lambda _: meter.call("GET", "/v1/cells/r1/relations"), 2000)
    changed = [document("Secret", "r1", data={"a": "c"})]
    meter.measure_each("plan a change of one", lambda _: meter.call("POST", "/v1/apply?dryRun=true", changed), 1000)


def routes(meter: Meter, size: int) -> None:
    """Measures routes. Ten times the size must stay within the limit of 256 routes for each owner."""

    def route(name: str) -> object:
        return document("Route", name, host=f"{name}.test", paths=[{"pod": "web", "port": 8000}])

    def pod(name: str) -> object:
        return document("Pod", name, containers=[{"name": "main", "command": NGINX, "user": 65534}])

    sh = meter.node.sh
    requests = f"curl -fsS -H 'Host: r0.test' '127.0.0.1:{meter.route_port}/[1-1000]'"
    meter.apply(pod("web"))
    meter.measure("create all", lambda: meter.apply(*(route(f"r{n}") for n in range(size))))
    meter.measure("list all", "aether get routes")
    meter.measure_idle()
    meter.measure("1,000 requests through one", requests, scales=False)
    meter.measure_each("create one", lambda n: meter.apply(route(f"extra{n}")))
    meter.measure_each("delete one", lambda n: sh(f"aether delete route extra{n}"))
    meter.measure_each("start a pod that has none", lambda n: meter.apply(pod(f"other{n}")), repeats=5)
    meter.measure("delete all", "aether delete routes --all --timeout 170s")


def images(meter: Meter, size: int) -> None:
    def load(name: str) -> object:
        write(f"{meter.node.folder}/small/name", name)
        return meter.call("POST", f"/v1/images?name={name}&path={meter.node.folder}/small")

    import_box(meter.node, "1")
    meter.node.sh("mkdir small")
    meter.measure("import all", lambda: [load(f"i{n}") for n in range(size)])
    meter.measure("list all", "aether image list")
    meter.measure_idle()
    meter.measure_each("import one", lambda n: load(f"extra{n}"))
    meter.measure_each("run a cell from one", lambda _: meter.node.sh("aether run --rm box true"))
    meter.measure_each("delete one", lambda n: meter.call("DELETE", f"/v1/images/extra{n}"))
    meter.measure("delete all", lambda: [meter.call("DELETE", f"/v1/images/i{n}") for n in range(size)])
    meter.measure("list the trash", "aether trash list")
    meter.measure("empty the trash", "aether trash purge --all")


def image_files(meter: Meter, size: int) -> None:
    write_files(meter.node.folder + "/files/data", size)
    meter.measure("import it", lambda: import_box(meter.node, "1"))
    meter.measure_each("run a cell from it", lambda _: meter.node.sh("aether run --rm box true"))
    meter.measure("export it", "aether image export box -o box.tar")
    meter.measure("erase it", "aether image delete --purge box")


def wires(meter: Meter, size: int) -> None:
    """Measures wires, each of which connects an MQTT topic to an automaton of its own."""

    def wire(name: str, automaton: str) -> object:
        ends = {"from": {"mqtt": {"broker": f"mqtt://127.0.0.1:{port}", "topic": f"rooms/{name}"}}}
        return document("Wire", name, allowLocal=True, to={"automaton": f"{automaton}/temp"}, **ends)

    def broker_listens() -> bool:
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    def publish() -> None:
        sh(f"yes 20 | head -n 500 | mosquitto_pub -p {port} -q 1 -t rooms/w0 -l || [ $? = 141 ]")
        until(lambda: meter.call("GET", "/v1/wires/w0")["status"]["values"] == 500)

    sh = meter.node.sh
    port = free_port()
    meter.node.spawn(f"mosquitto -p {port} >>log 2>&1")
    until(broker_listens)
    source = read(f"{PROJECT}/Examples/automata/thermostat.yaml")
    meter.apply(*(document("Automaton", f"a{n}", source=source, tick="1m") for n in range(size)))
    meter.wait_until_idle()
    meter.measure("create all", lambda: meter.apply(*(wire(f"w{n}", f"a{n}") for n in range(size))))
    meter.measure("list all, ten times", "for _ in {1..10}; do aether get wires; done")
    meter.measure_idle()
    meter.measure("500 values through one", publish, scales=False)
    meter.measure_each("create one", lambda n: meter.apply(wire(f"extra{n}", f"a{n}")))
    meter.measure_each("delete one", lambda n: sh(f"aether delete wire extra{n}"))
    meter.measure("delete all", "aether delete wires --all --timeout 170s")


def conversation(meter: Meter, size: int) -> None:
    def talk(turns: int) -> None:
        for _ in range(turns):
            same(user.ask(agent, "say " + sentence), sentence)

    sh = meter.node.sh
    sentence = " ".join(["conversation"] * 20)
    user = User(meter.node, "ada")
    agent = user.create("scout")
    meter.measure("all turns", lambda: talk(size))
    meter.measure_each("one more turn", lambda _: talk(1))
    meter.measure("read the record", "aether --owner ada agent record scout")
    meter.measure_each("read the end of the log", lambda _: user.call("GET", f"/v1/agents/{agent}/logs?tail=10"))
    meter.measure_each(
        "hibernate and wake",
        lambda _: sh("for verb in hibernate wake; do aether --owner ada agent $verb scout; done"),
        3,
    )
    meter.measure("fork", "aether --owner ada agent fork scout twin")


def swarm_history(meter: Meter, size: int) -> None:
    def decide(number: int) -> None:
        sh(
            "aether swarm propose grants -f -",
            json.dumps({"title": f"Grant {number}", "category": "climate", "amount": 100}),
        )
        for voter in ["ada", "bob"]:
            sh(f"aether swarm vote grants {number} reject --as {voter}")

    def decide_all() -> None:
        for number in range(size):
            decide(number + 1)

    sh = meter.node.sh
    swarm = {
        "kind": "Swarm",
        "metadata": {"name": "grants"},
        "spec": {"voters": [{"name": name} for name in ["ada", "bob", "cy"]]},
    }
    sh("aether swarm create -f - --members 4", json.dumps(swarm))
    meter.measure("decide all", decide_all)
    meter.measure_idle()
    meter.measure_each("decide one more", lambda number: decide(size + number + 1))
    meter.measure_each("show one", lambda _: sh("aether swarm show grants 1"))
    meter.measure("audit", "aether swarm audit grants -o json")


def back_up(meter: Meter) -> None:
    declare_backup(meter.node)
    meter.measure("first backup", "aether backup run all")
    meter.measure("second backup", "aether backup run all")
    meter.measure("restore one volume", "aether backup restore all volume/v0 --as copy")


def backup_volumes(meter: Meter, size: int) -> None:
    meter.apply(*(document("Volume", f"v{n}") for n in range(size)))
    for folder in volume_folders(meter):
        write_files(folder, 1)
    back_up(meter)
    meter.costs["restore one volume"].scales = False


def backup_files(meter: Meter, size: int) -> None:
    meter.apply(document("Volume", "v0"))
    write_files(volume_folders(meter)[0], size)
    back_up(meter)


# Each part has its function, its usual size, and the unit of that size.
PARTS: dict[str, tuple[Callable[[Meter, int], None], int, str]] = {
    "volumes": (volumes, 50, "volumes"),
    "volume-files": (volume_files, 1000, "files in a volume"),
    "relations": (relations, 2000, "resources with relations"),
    "routes": (routes, 24, "routes"),
    "images": (images, 30, "images"),
    "image-files": (image_files, 1000, "files in an image"),
    "wires": (wires, 100, "wires"),
    "conversation": (conversation, 50, "turns of a conversation"),
    "swarm": (swarm_history, 50, "initiatives of a swarm"),
    "backup-volumes": (backup_volumes, 50, "volumes in a backup"),
    "backup-files": (backup_files, 1000, "files in a backup"),
}
