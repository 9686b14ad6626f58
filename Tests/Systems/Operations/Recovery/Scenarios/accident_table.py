"""Every kind that holds data, through every accident. After each one, all must have their data again."""

import json
import signal
import socket

from cluster import clustered
from holders import (
    READERS,
    WITHOUT_OWN_DATA,
    declare_backup,
    document,
    fill,
    has_all_data,
    import_box,
    shut_down,
    start,
)
from node import free_port, main, same, scenario, until
from wall_clock import DAY, WallClock

# Further rows. Each command succeeds only with the data.
OTHERS = {
    "cell/shop": "aether exec shop -- grep 4711 /note",
    "device/pi": "aether device shell pi help",
    "host directory": "aether exec uploader -- grep 4711 /srv/note",
    "image/box": "aether run --rm --pull never box -- grep one /version",
}
FOLDERS = "{volumes,machines,apps,swarms,automata,agents,images,devices.key}"


def fill_all(node):
    kinds = json.loads(node.sh("curl -s --unix-socket state/run/aetherd.sock http://localhost/v1/kinds"))["items"]
    with_data = {kind["singular"] for kind in kinds if kind["runsOnNodes"] and kind["kind"] not in WITHOUT_OWN_DATA}
    same(with_data - {name.split("/")[0] for name in READERS | OTHERS}, set())
    import_box(node, "one")
    node.apply("Cell", "shop", root={"image": "box"})
    node.sh("aether exec shop -- sh -c 'echo 4711 >/note'")
    node.sh("mkdir -m 777 uploads")
    node.apply("Cell", "uploader", mounts=[{"source": node.folder + "/uploads", "target": "/srv", "mode": "readWrite"}])
    node.sh("aether exec uploader -- sh -c 'echo 4711 >/srv/note'")
    line = next(line for line in node.sh("aether device token --name pi 2>&1").splitlines() if "device enrol" in line)
    node.spawn(line.strip() + " --state pi >pi.log 2>&1")
    until(lambda: node.succeeds(OTHERS["device/pi"]))
    node.uids = fill(node)
    node.sh("aether app restart ledger")


def check(node):
    has_all_data(node)
    for name, command in OTHERS.items():
        print(name, flush=True)
        until(lambda command=command: node.succeeds(command))


def refuses_to_start(node, message):
    node.refuses(f"aetherd run --root state -c aetherd.yaml --listen 127.0.0.1:{node.port}", message)


def all_wait(node):
    for name in ["volume/data", "machine/dev", "app/ledger", "automaton/thermostat", "cell/shop", "agent/scout"]:
        print(name, flush=True)
        until(lambda name=name: node.get(name)["status"]["phase"] in ["Failed", "Error"])
    assert not node.succeeds("aether swarm status board")


def prune(node):
    node.sh("aether apply --set all --prune -f -; aether image prune", json.dumps(document("Config", "rest", data={})))


def everything_is_killed(node):
    node.kill()
    for group in node.groups():
        node.result(f"test -e {group}/cgroup.kill && echo 1 >{group}/cgroup.kill")
    start(node)


def reboot(node):
    shut_down(node)
    start(node)


def run_with_other_store(node, options=""):
    node.start(options=options)
    until(lambda: not any(node.uids["machine/dev"] in group for group in node.groups()))
    listed = [line.split()[2] for line in node.sh("aetherd data list --root state").splitlines()[1:]]
    same(listed, sorted([*READERS, "cell/shop"]))
    shut_down(node)
    node.sh("rm -r state/store; mv store state")
    start(node)


def store_is_lost(node):
    node.kill()
    node.sh("mv state/store .")
    refuses_to_start(node, "this node has data")
    run_with_other_store(node, "--new-store")


def store_is_older(node):
    node.kill()
    node.sh("mv state/store .; aetherd restore --root state early")
    run_with_other_store(node)


def store_is_damaged(node):
    node.kill()
    node.sh("cp -a state/store .")
    for damage in ["rm CURRENT", "truncate -s 0 MANIFEST-*", "rm *.sst", "shred -n 1 *.sst"]:
        node.sh(f"cd state/store; {damage}")
        refuses_to_start(node, "store")
        node.sh("rm -r state/store; cp -a store state")
    node.sh("rm -r store")
    start(node)


def folders_are_missing(node):
    shut_down(node)
    node.sh(f"mkdir state/away; mv state/{FOLDERS} state/away")
    start(node)
    all_wait(node)
    shut_down(node)
    node.sh(f"rm -rf state/{FOLDERS}; mv state/away/* state; rmdir state/away")
    node.sh("mv state/images/index .")
    refuses_to_start(node, "index of images")
    node.sh("mv index state/images")
    start(node)


def folders_are_unreadable(node):
    """Not even root can read a link to itself."""
    shut_down(node)
    names = " -o ".join(f"-name '*{uid}*'" for uid in node.uids.values())
    paths = node.sh(f"find state/{FOLDERS} '(' {names} ')' -prune -print; ls -d state/images/snapshots/*").split()
    for number, path in enumerate(paths):
        node.sh(f"mv {path} state/away-{number}; ln -s $PWD/{path} {path}")
    start(node)
    all_wait(node)
    shut_down(node)
    for number, path in enumerate(paths):
        node.sh(f"test -L {path}; rm {path}; mv state/away-{number} {path}")
    start(node)


def disk_is_full(node):
    node.sh("fallocate -l 10G state/filler || :; cat /dev/zero >>state/filler", status=1)
    node.kill()
    start(node)
    node.refuses("aether volume create more", "disk is full")
    node.sh("rm state/filler")
    until(lambda: node.succeeds("aether volume create more"))


def clock_jumps_forward_and_back(node):
    node.sh("aether run --rm -v deleted:/srv -- touch /srv/note; aether delete volume deleted")
    clock = WallClock(node)
    node.kill()
    node.start(clock.prefix)
    declare_backup(node, include=[node.folder + "/uploads"], keep={"daily": 2})
    for days in [400, -400, 0]:
        clock.shift(days * DAY)
        node.sh("aether backup run all")
    same(len(json.loads(node.sh("aether backup list all -o json"))["items"]), 3)
    node.sh("aether trash restore volume/deleted; aether delete volume deleted --purge")


def repository_hangs(node):
    with socket.create_server(("127.0.0.1", free_port())) as silent:
        declare_backup(node, f"rest:http://127.0.0.1:{silent.getsockname()[1]}/", name="offsite")
        node.spawn("aether backup run offsite 2>/dev/null")
        until(lambda: node.get("backup offsite")["status"]["message"] == "opening the repository")
        check(node)
        node.sh("aether backup restore all volume/data --as copy; aether delete volume copy --purge")
        node.sh("aether backup cancel offsite; aether delete backup offsite")


def node_is_reinstalled(node):
    node.sh("aether backup run all")
    shut_down(node)
    node.sh("rm -r state/* uploads; aetherd restore --root state -c aetherd.yaml repository")
    start(node)


@scenario
def on_one_node(node):
    node.sh("truncate -s 4G disk; mkfs.ext4 -q -m 0 disk; mkdir state; mount -o loop disk state")
    try:
        start(node)
        node.sh("aetherd backup --root state early")
        fill_all(node)
        for accident in [
            prune,
            folders_are_unreadable,
            folders_are_missing,
            everything_is_killed,
            store_is_lost,
            store_is_older,
            store_is_damaged,
            disk_is_full,
            reboot,
            clock_jumps_forward_and_back,
            repository_hangs,
            node_is_reinstalled,
        ]:
            signal.alarm(600)
            print(accident.__name__, flush=True)
            accident(node)
            check(node)
    finally:
        node.kill()
        node.result(f"aetherd end-work --root {node.root} || :; umount -l state")


def node_is_lost_for_good(cluster):
    """All that was on the worker comes back on the leader."""
    leader, worker = cluster.leader, cluster["w1"]
    declare_backup(leader, include=[leader.folder + "/uploads"])
    leader.sh("aether backup run all")
    shut_down(worker)
    worker.sh("rm -r state")
    leader.sh("rm -r uploads")
    cluster.wait_connected("w1", False)
    leader.sh("aether node remove w1; aether backup restore all $PWD/uploads --node w1")
    for name in ["machinesnapshot/base", "machine/dev", "volume/data", "agent/scout", "app/ledger", "automaton/thermostat"]:
        leader.sh(f"aether delete {name}; aether backup restore all {name}")


@clustered(workers=0, apps={"allowUnsigned": True})
def a_move_is_interrupted(cluster):
    leader = cluster.leader
    leader.environment["HOME"] = leader.folder
    fill_all(leader)
    worker = cluster.worker("w1", apps={"allowUnsigned": True})
    leader.spawn("aether node drain c1 >drain 2>&1")
    for member in [worker, leader]:
        until(lambda: worker.result("find state -name '*.partial'").stdout)
        member.restart()
    same(leader.spawn("aether wait node/c1 --for phase=Drained --timeout 8m").wait(), 0)
    same({cluster.node_of(name) for name in READERS.keys() - {"swarm/board"}}, {"w1"})
    # A cell starts afresh on another node; its files stay in the trash of the old one.
    leader.sh("aether node uncordon c1; aether delete cell shop --purge; aether trash restore cell/shop --as shop")
    check(leader)
    print("node_is_lost_for_good", flush=True)
    signal.alarm(900)
    node_is_lost_for_good(cluster)
    check(leader)


main()
