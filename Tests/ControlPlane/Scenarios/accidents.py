"""Every kind that holds data, through accidents of the store and the disk, and through careless commands."""

import http.client
import json
import os
import socket
import time
from concurrent.futures import ThreadPoolExecutor

from cluster import clustered
from holders import (
    READERS,
    WITHOUT_OWN_DATA,
    document,
    fill,
    has_all_data,
    import_box,
    shut_down,
    start,
)
from node import Node, main, read, same, scenario, until, write


def orphans(node):
    return [line.split()[2] for line in node.sh("aetherd data list --root state").splitlines()[1:]]


@scenario
def no_accident_erases_data_or_replaces_it(node):
    start(node)
    kinds = json.loads(node.sh("curl -s --unix-socket state/run/aetherd.sock http://localhost/v1/kinds"))["items"]
    on_nodes = {kind["singular"] for kind in kinds if kind["runsOnNodes"] and kind["kind"] not in WITHOUT_OWN_DATA}
    same(on_nodes | {"swarm"}, {name.split("/")[0] for name in READERS})
    assert "not in a backup" in node.sh("aetherd backup --root state early")
    uids = fill(node)

    # A file is forgotten.
    rest = json.dumps(document("Config", "rest", data={}))
    same(node.sh("aether apply --set all --prune -f - 2>&1", rest).count("it holds data"), len(READERS))
    planned = node.sh("aether diff --set all --prune --with-data -f -", rest, status=1)
    same(planned.count("its data moves to the trash"), len(READERS) - 1)
    assert "agent scout: its data is erased" in planned, planned

    # The store is lost.
    node.daemon.terminate()
    node.daemon.wait()
    node.sh("rm -r state/store")
    node.refuses(f"aetherd run --root state --listen 127.0.0.1:{node.port}", "this node has data")
    same(orphans(node), list(READERS))

    # The backup is older.
    assert "machine/dev" in node.sh("aetherd restore --root state early")
    start(node)
    until(lambda: not any(uids["machine/dev"] in group for group in node.groups()))
    same(orphans(node), list(READERS))
    node.refuses("aetherd data adopt --root state --all", "stop it first")
    shut_down(node)
    node.refuses("aetherd data erase --root state ''", "is not in")
    node.refuses("aetherd data erase --root state", "--all")
    node.refuses("aetherd data adopt --root state app/ledger --as other", "under its name")
    node.sh("aetherd data adopt --root state --all")
    same(orphans(node), [])

    # A disk is not mounted.
    node.sh("mkdir disk; mv state/{volumes,machines,apps,swarms,automata} disk")
    start(node)
    for name in ["volume/data", "machine/dev", "app/ledger", "automaton/thermostat"]:
        until(lambda name=name: node.get(name)["status"].get("reason") == "DataMissing")
    node.refuses("aether automaton state thermostat", "is missing")
    node.refuses("aether automaton events thermostat", "is missing")
    node.refuses("aether app stats ledger", "is missing")
    node.refuses("aether swarm status board", "is missing")
    node.refuses(READERS["volume/data"], "missing")
    shut_down(node)
    node.sh("rm -rf state/{volumes,machines,apps,swarms,automata}; mv disk/* state")
    start(node)
    has_all_data(node)

    node.sh("aether swarm stop board")
    board = node.get("swarm board")
    board["metadata"]["approval"] = "swarm/board"
    node.refuses("aether apply -f -", "approve its own start", json.dumps(board))
    node.refuses(READERS["swarm/board"], "is stopped")
    node.sh("aether swarm start board")
    until(lambda: "4711" in node.result(READERS["swarm/board"]).stdout)

    # Only a command that names data erases it.
    node.sh("aether delete swarm board --purge")
    shut_down(node)
    node.sh("rm -r state/store; aetherd data erase --root state --all")
    start(node)
    for uid in uids.values():
        until(lambda uid=uid: not node.result(f"find state -name '*{uid}*'").stdout)
    same(orphans(node), [])


@scenario
def an_orphan_is_adopted_beside_its_successor(node):
    node.start()
    node.sh("aetherd backup --root state early; aether run --rm -v data:/srv -- touch /srv/old")
    shut_down(node)
    node.sh("rm -r state/store; aetherd restore --root state early")
    node.start()
    node.sh("aether run --rm -v data:/srv -- touch /srv/new")
    shut_down(node)
    node.refuses("aetherd data adopt --root state volume/data", "--as NAME")
    node.sh("aetherd data adopt --root state volume/data --as earlier")
    node.start()
    node.apply("Cell", "both", mounts=[{"volume": "earlier", "target": "/mnt"}, {"volume": "data", "target": "/srv"}])
    same(node.sh("aether exec both -- find /mnt /srv -type f").split(), ["/mnt/old", "/srv/new"])
    node.sh("aether delete cell both")

    shut_down(node)
    node.sh("rm -r state/volumes/*/live")
    node.start()
    until(lambda: node.get("volume data")["status"].get("reason") == "DataMissing")
    same(node.sh("aether delete volume data >&2; aether run --rm -v data:/srv -- ls /srv"), "")
    until(lambda: orphans(node) == ["volume/data"])


@clustered(workers=1)
def a_worker_keeps_its_volume_without_its_store_and_does_not_move_a_missing_one(cluster):
    leader, worker = cluster.leader, cluster["w1"]
    leader.sh("aether node cordon c1; aether run --rm -v data:/srv -- touch /srv/rows; aether node uncordon c1")
    shut_down(worker)
    worker.sh("rm -r state/store")
    worker.start()
    until(lambda: leader.result("aether run --rm -v data:/srv -- ls /srv").stdout == "rows\n")
    shut_down(worker)
    worker.sh("mv state/volumes disk")
    worker.start()
    until(lambda: leader.get("volume data")["status"].get("reason") == "DataMissing")
    leader.spawn("aether node drain w1 >drain 2>&1")
    until(lambda: "the data of volume data is missing on its node" in leader.log())
    same(cluster.node_of("volume data"), "w1")


@scenario
def a_rollout_has_one_writer(node):
    node.start()
    node.sh("aether volume create data; mkdir folder")
    for name, mount in [("a", {"volume": "data"}), ("b", {"source": node.folder + "/folder", "mode": "readWrite"})]:
        for version in [1, 2]:
            command = ["sh", "-c", f"while :; do echo {version} >>/srv/journal; sleep 0.02; done"]
            container = {"name": "main", "command": command, "mounts": [mount | {"target": "/srv"}]}
            node.sh("aether apply --wait -f -", json.dumps(document("Pod", name, containers=[container])))
            until(lambda name=name, version=version: node.succeeds(f"aether exec {name} -- grep {version} /srv/journal"))
        same(node.sh(f"aether exec {name} -- uniq /srv/journal; aether delete pod {name} >&2").split(), ["1", "2"])


@scenario
def a_volume_has_one_writer_unless_it_is_shared(node):
    node.start()
    node.sh("aether volume create data")
    mounts = [{"volume": "data", "target": "/srv"}]
    node.apply("Cell", "first", mounts=mounts)
    node.kill()
    node.start()
    node.apply("Cell", "second", wait=None, mounts=mounts)
    until(lambda: node.get("cell second")["status"].get("reason") == "VolumeInUse")
    node.refuses("aether run --rm -v data:/srv -- true", "for writing by first")
    node.refuses("aether run -d -v data:/srv -- true", "for writing by first")
    node.sh("aether run --rm -v data:/srv:ro -- true; aether delete cell first; aether wait cell second")
    node.sh("aether apply --wait -f -", json.dumps(document("Volume", "data", shared=True)))
    node.sh("aether run --rm -v data:/srv -- true")


@scenario
def a_container_keeps_its_files_and_its_image_through_a_reboot(node):
    node.start()
    import_box(node, "one")
    node.sh("mkdir folder")
    spec = {"root": {"image": "box"}, "mounts": [{"source": node.folder + "/folder", "target": "/mnt"}]}
    node.apply("Cell", "db", **spec)
    node.sh("aether exec db -- sh -c 'echo rows >/table'")
    import_box(node, "two")
    shut_down(node)

    for folder in ["configurations", "holders"]:
        path = node.sh(f"ls -d state/images/{folder}/*").split()[0]
        node.sh(f"mv {path} saved; mkdir {path}")
        node.refuses(f"aetherd run --root state --listen 127.0.0.1:{node.port}", path)
        node.sh(f"rmdir {path}; mv saved {path}")

    # A first attempt fails.
    node.sh("rmdir folder")
    node.start()
    until(lambda: "could not create the cell" in read(node.folder + "/log"))
    node.sh("aether image prune; mkdir folder")
    until(lambda: node.succeeds("aether exec db -- true"))
    same(node.sh("aether exec db -- cat /table /version").split(), ["rows", "one"])

    node.apply("Cell", "db", **spec, hostname="other")
    same(node.sh("aether exec db -- cat /table /version", status=1), "two")
    shut_down(node)
    node.sh("rmdir folder")
    node.start()
    node.sh("aether delete cell db")
    until(lambda: not os.listdir(node.root + "/images/snapshots"))


@scenario
def compose_touches_only_what_its_file_declares(node):
    node.start()
    import_box(node, "one")
    for file, name in [("compose.yaml", "db"), ("test.yaml", "tests")]:
        service = {"image": "box", "command": "sleep 1000", "volumes": [f"{name}:/data", "/own"]}
        write(f"{node.folder}/{file}", json.dumps({"name": "shop", "services": {name: service}, "volumes": {name: {}}}))
    node.sh("aether compose up -d; aether compose exec db touch /data/table /own/lock")
    volumes = node.sh("aether get volumes -o name")
    same(node.sh("aether compose run db find /data /own -type f"), "/data/table")
    node.sh("aether compose -f test.yaml up -d; aether compose -f test.yaml down -v")
    node.sh("aether compose exec db ls /data/table /own/lock; aether compose down")
    node.sh("aether compose -p shop -f test.yaml down -v --remove-orphans")
    node.sh("COMPOSE_FILE=test.yaml aether compose -p shop down -v")
    node.refuses("aether compose -f compose.yaml -f - down -v", "parsing", "a: [")
    node.sh("aether compose -f compose.yaml -f test.yaml -f - down -v", "services: {db: {profiles: [other]}}")
    write(node.folder + "/compose.override.yaml", "services: {side: {image: box, command: sleep 1000, network_mode: 'service:db'}}")
    node.sh("aether compose up -d")
    node.refuses("aether compose down -v side", "service db is in the same pod")
    same(node.sh("aether get volumes -o name"), volumes)
    node.sh("aether compose down -v")
    same(node.get("volumes")["items"], [])


@scenario
def a_deletion_hits_only_its_target(node):
    node.start()
    node.sh("aether volume create data")
    for words in ["-l ''", "-l ,", "--all -l ''", "data ''", "data --owner ''"]:
        node.refuses(f"aether delete volumes {words}", "is empty")
    assert "volume data would be deleted" in node.sh("aether delete volumes --all --dry-run")
    staging = Node()
    try:
        staging.start()
        token = staging.sh("aether user add ada >&2; aether user token ada")
        node.sh(f"aether login --context staging --server https://127.0.0.1:{staging.port} --token -", token)
        node.sh("export AETHER_TOKEN=other; aether volume create data --context staging")
        node.sh("aether delete volume data --context staging")
    finally:
        staging.remove()
    node.sh("aether get volume data")


@scenario
def busy_without_descriptors(node):
    """Once a second, libdispatch opens a file for each of its threads if tasks are waiting."""
    node.start()
    clients = [http.client.HTTPConnection("localhost") for _ in range(8)]
    for client in clients:
        client.sock = socket.socket(socket.AF_UNIX)
        client.sock.connect(node.root + "/run/aetherd.sock")
    descriptors = f"/proc/{node.daemon.pid}/fd"
    limit = len(os.listdir(descriptors)) + 20
    node.sh(f"prlimit --pid {node.daemon.pid} --nofile={limit}:")
    strangers = [socket.create_connection(("127.0.0.1", node.port)) for _ in range(100)]
    until(lambda: len(os.listdir(descriptors)) >= limit)

    def keep_busy(client):
        end = time.monotonic() + 4
        while time.monotonic() < end:
            cells = [document("Cell", f"c{client.sock.fileno()}-{number}", hostname=f"h{time.monotonic_ns()}") for number in range(20)]
            client.request("POST", "/v1/apply", json.dumps(cells), {"Content-Type": "application/json"})
            client.getresponse().read()

    with ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(keep_busy, clients))
    clients[0].request("GET", "/v1/cells")
    same(len(json.load(clients[0].getresponse())["items"]), 160)
    for stranger in strangers:
        stranger.close()


main()
