"""What containers write over their images, and the images themselves, are data too."""

import json

from cluster import clustered
from holders import declare_backup, document, import_box, shut_down, trash
from node import free_port, main, same, scenario, until

SLEEP = {"command": ["sleep", "1000"]}


def apply_pod(node, version="1", **spec):
    container = {"name": "main", "image": "box", "environment": {"VERSION": version}} | SLEEP
    node.sh("aether apply --wait --timeout 170s -f -", json.dumps(document("Pod", "db", containers=[container], **spec)))


def put(node, name, text):
    node.sh(f"aether exec {name} -- sh -c 'echo {text} >/note'")


def has(node, name, text):
    until(lambda: node.succeeds(f"aether exec {name} -- true"))
    same(node.sh(f"aether exec {name} -- cat /note"), text)


@scenario
def an_unrecorded_revision_of_the_images_is_reported(node):
    node.start()
    node.sh("rm -f state/images/revision; mkdir -p state/images/revision/occupied")
    import_box(node, "one")
    until(lambda: node.succeeds("grep 'cannot record the revision of the index of images' log"))
    apply_pod(node)
    put(node, "db", "rows")


@scenario
def a_pod_keeps_its_files_while_it_is_stopped(node):
    node.start()
    import_box(node, "one")
    apply_pod(node, limits={"memory": "64Mi"}, ports=[{"port": 53, "hostPort": free_port(), "protocol": "udp"}])
    put(node, "db", "rows")
    node.sh("aether stop db")
    same((node.groups(), node.get("processes")["items"]), ([], []))
    same(json.loads(node.sh("aether quota -o json"))["quotas"]["memory"]["used"], 0)
    shut_down(node)
    node.start()
    node.sh("aether start db")
    has(node, "db", "rows")

    # As version 0.1.0 leaves it.
    shut_down(node)
    node.sh("rm state/images/snapshots/*/record")
    node.start()
    has(node, "db", "rows")

    node.sh("aether stop db")
    apply_pod(node, "2")
    until(lambda: trash(node) == ["cell/db/v1-1/main"])
    node.sh("aether trash restore cell/db/v1-1/main")
    has(node, "db-v1-1-main-files", "rows")
    put(node, "db", "secret")
    node.sh("aether stop db; aether delete pod/db cell/db-v1-1-main-files --purge")
    same((trash(node), node.sh("ls state/images/snapshots")), ([], ""))


@scenario
def a_cell_comes_back_with_its_files_and_its_process(node):
    node.start()
    import_box(node, "one")
    for name in ["idle", "busy"]:
        node.apply("Cell", name, root={"image": "box"})
    node.sh("aether exec busy -- touch /mark; aether delete cell idle busy")
    same(trash(node), ["cell/busy"])
    node.sh("aetherd backup --root state early; aether run -d --name db --restart always box sleep 1000")
    put(node, "db", "rows")

    # Its supervisor is killed.
    created = node.get("cell db")["status"]["readyAt"]
    for group in node.groups():
        node.result(f"test -e {group}/cgroup.kill && echo 1 >{group}/cgroup.kill")
    until(lambda: node.get("cell db")["status"].get("readyAt") != created)
    has(node, "db", "rows")

    node.sh("aether delete cell db; aether image remove box; aether image prune")
    node.sh("aether trash restore cell/db --as back; aether wait process/back/main")
    has(node, "back", "rows")

    node.kill()
    node.sh("rm -r state/store; aetherd restore --root state early")
    node.start()
    until(lambda: node.groups() == [])
    node.kill()
    node.sh("aetherd data adopt --root state cell/back --as db")
    node.start()
    node.sh("aether wait process/db/main")
    has(node, "db", "rows")

    declare_backup(node)
    node.sh("aether backup run all; aether backup restore all cell/db --as copy")
    has(node, "copy", "rows")

    shut_down(node)
    node.sh("mv state/images disk")
    node.start()
    until(lambda: node.get("cell db")["status"].get("reason") == "DataMissing")
    shut_down(node)
    node.sh("rm -r state/images disk/holders; mv disk state/images")
    node.start()
    has(node, "db", "rows")


@scenario
def a_process_that_is_declared_with_its_cell_comes_back(node):
    node.start()
    import_box(node, "one")
    for name in ["a", "b", "c"]:
        both = [document("Cell", name, root={"image": "box"}), document("Process", name + "/main", **SLEEP, stop={"gracePeriod": "100ms"})]
        node.sh("aether apply --wait -f -", json.dumps(both))
        put(node, name, "rows")
        node.sh(f"aether delete cell {name}; aether trash restore cell/{name}; aether get process {name}/main")


@scenario
def a_cell_in_a_machine_keeps_its_files(node):
    node.start()
    import_box(node, "one")
    node.apply("Cell", "db", root={"image": "box"}, isolation="machine")
    put(node, "db", "rows")
    shut_down(node)
    node.start()
    has(node, "db", "rows")
    put(node, "db", "more")
    node.sh("aether delete cell db; aether trash restore cell/db")
    has(node, "db", "more")


@scenario
def an_image_comes_back(node):
    node.start()
    import_box(node, "one")
    node.sh("aether image remove box")
    assert "sha256" not in node.sh("aether image list -o json")
    import_box(node, "two")
    node.kill()
    node.start()
    node.refuses("aether trash restore image/box", "--as NAME")
    same(node.sh("aether trash restore image/box --as old >&2; aether run --rm old cat /version"), "one")
    node.sh("aether image remove old; aether image remove --purge box")
    same(trash(node), ["image/old"])
    node.sh("aether trash purge --all")
    same(node.sh("ls state/images/layers"), "")
    import_box(node, "three")
    node.sh("aether image remove box; aether image prune")
    same((trash(node), node.sh("ls state/images/layers")), ([], ""))


@clustered(workers=1)
def a_worker_keeps_the_files_of_a_pod_that_stops_or_leaves(cluster):
    leader = cluster.leader
    import_box(leader, "one")
    leader.sh("aether node cordon c1")
    apply_pod(leader)
    put(leader, "db", "rows")
    leader.sh("aether node uncordon c1; aether stop db; aether start db")
    has(leader, "db", "rows")
    leader.sh("aether node drain w1; aether node uncordon w1")
    until(lambda: trash(leader) == ["cell/db/v1-1/main"])
    leader.sh("aether trash restore cell/db/v1-1/main --as old")
    has(leader, "old", "rows")


main()
