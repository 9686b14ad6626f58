"""What becomes of the data of resources that are deleted while their node is away."""

import base64
import json

import wasmtime
from cluster import Cluster
from cluster_content import (
    BOX,
    COUNTER,
    STARTS,
    UNSIGNED,
    add,
    arrived,
    declare,
    document,
    inside,
    load,
    total,
)
from cluster_planes import Planes
from etcd_servers import Etcd
from node import main, same, scenario, scenarios, until

scenarios.clear()


def soon_lost(kind, name, **spec):
    declared = document(kind, name, "w1", **spec)
    declared["metadata"]["placement"]["moveAfter"] = "1s"
    return declared


def fill(cluster, *volumes):
    declare(cluster.leader, [soon_lost("Volume", name) for name in volumes])
    for name in volumes:
        arrived(cluster, f"volume {name}", "w1", "Ready")
        cluster.leader.sh(
            f"echo precious-{name} >f; tar cf f.tar f; aether volume restore {name} f.tar"
        )


def trash(leader):
    items = json.loads(leader.sh("aether trash list -o json"))["items"]
    return sorted(f"{item['kind']}/{item['name']}" for item in items)


def content(cluster, volume):
    until(
        lambda: cluster.leader.get(f"volume {volume}")["status"].get("phase") == "Ready"
    )
    return cluster.leader.sh(f"aether volume backup {volume} - | tar xO")


def deleted_meanwhile(cluster, worker, leave, come_back):
    leader = cluster.leader
    load(leader, "first")
    fill(cluster, "plain", "mounted", "again", "purged", "moved")
    source = {"data": base64.b64encode(wasmtime.wat2wasm(STARTS)).decode()}
    mounts = [{"volume": "mounted", "target": "/data"}]
    declare(
        leader,
        [
            soon_lost("Cell", "db", root=BOX, mounts=mounts),
            soon_lost("Automaton", "sum", source=COUNTER),
            soon_lost(
                "App",
                "starts",
                source=source,
                capabilities=["storage.write"],
                autostart=True,
            ),
        ],
    )
    for what in ["cell db", "automaton sum", "app starts"]:
        arrived(cluster, what, "w1")
    inside(worker, "db", "echo written >/data/f")
    add(worker, "sum", 3)
    # A crash may lose an automaton's last changes, but an orderly stop does not.
    worker.daemon.terminate()
    worker.daemon.wait()
    worker.start()
    until(lambda: worker.result("aether get nodes").returncode == 0)

    leave()
    cluster.wait_connected("w1", False)
    moved = document("Volume", "moved")
    moved["metadata"]["placement"] = {"onNodeLoss": "move", "moveAfter": "1s"}
    declare(leader, [moved])
    leader.sh("""aether delete cell/db automaton/sum app/starts --no-wait
        aether delete volume plain mounted again --no-wait
        aether delete volume purged --purge --no-wait""")
    listing = "aether get volumes,cells,automata,apps -o name"
    until(lambda: leader.sh(listing) == "volume moved")
    arrived(cluster, "volume moved", "c1", "Ready")
    until(lambda: "it starts on c1 without any data that it had on w1" in leader.sh("aether describe volume moved"))
    declare(leader, [soon_lost("Volume", "again")])
    come_back()

    cluster.wait_connected("w1")
    kept = [
        "App/starts",
        "Automaton/sum",
        "Volume/again",
        "Volume/mounted",
        "Volume/plain",
    ]
    until(lambda: [each for each in trash(leader) if each != "Cell/db"] == kept)
    search = f"grep -rlE 'precious-(purged|moved)' {worker.root}/volumes"
    until(lambda: worker.result(search).stdout == "")
    same(content(cluster, "again"), "")
    leader.sh("""aether trash restore volume/again --as earlier
        for what in volume/plain volume/mounted automaton/sum app/starts; do aether trash restore $what; done""")
    same(
        [content(cluster, name) for name in ["plain", "mounted", "earlier"]],
        ["precious-plain", "written", "precious-again"],
    )
    arrived(cluster, "app starts", "w1")
    same(total(arrived(cluster, "automaton sum", "w1"), "sum"), 3)


@scenario
def data_reaches_the_trash_of_a_worker_that_was_down(_):
    with Cluster() as cluster:
        cluster.control_plane(**UNSIGNED)
        worker = cluster.worker("w1", **UNSIGNED)
        deleted_meanwhile(cluster, worker, worker.kill, worker.start)


@scenario
def data_reaches_the_trash_of_a_worker_that_was_cut_off(_):
    with Cluster() as cluster:
        cluster.control_plane(**UNSIGNED)
        worker = cluster.worker("w1", relayed=True, **UNSIGNED)
        deleted_meanwhile(cluster, worker, worker.relay.cut, worker.relay.heal)


@scenario
def data_reaches_the_trash_of_a_control_plane_that_was_down(_):
    with Etcd() as etcd, Planes(etcd) as cluster:
        cluster.plane("c1", **UNSIGNED)
        cluster.elected()
        follower = cluster.plane("w1", **UNSIGNED)
        cluster.elected()
        cluster.wait_connected("w1")
        deleted_meanwhile(cluster, follower, follower.kill, follower.start)


@scenario
def a_control_plane_lists_its_copy_of_what_has_moved_and_is_deleted(_):
    with Etcd() as etcd, Planes(etcd) as cluster:
        leader = cluster.plane("c1")
        cluster.elected()
        follower = cluster.plane("w1")
        cluster.elected()
        cluster.wait_connected("w1")
        fill(cluster, "data")
        follower.kill()
        moved = document("Volume", "data")
        moved["metadata"]["placement"] = {"onNodeLoss": "move", "moveAfter": "1s"}
        declare(leader, [moved])
        arrived(cluster, "volume data", "c1", "Ready")
        leader.sh("aether delete volume data")
        follower.start()
        until(lambda: "volume/data" in follower.sh(f"aetherd data list --root {follower.root}"))


@scenario
def a_deletion_that_waits_for_its_node_is_listed(_):
    with Cluster() as cluster:
        leader = cluster.control_plane()
        worker = cluster.worker("w1")
        leader.sh("aether user add ada")
        ada = f"AETHER_TOKEN={leader.sh('aether user token ada')}"

        def pending(prefix=""):
            listing = json.loads(leader.sh(f"{prefix} aether trash list -o json"))
            return [(each["kind"], each["name"], each["node"]) for each in listing.get("pending", [])]

        fill(cluster, "data")
        worker.kill()
        leader.sh("aether delete volume data")
        until(lambda: pending() == [("Volume", "data", "w1")])
        assert "the deletion waits for its node" in leader.sh("aether trash list")
        same(pending(ada), [])
        leader.restart()
        same(pending(), [("Volume", "data", "w1")])
        worker.start()
        until(lambda: trash(leader) == ["Volume/data"])
        same(pending(), [])
        until(lambda: "pendingDeletions" not in cluster.status("w1"))


@scenario
def emptying_the_trash_fails_while_a_node_is_away(_):
    with Cluster() as cluster:
        leader = cluster.control_plane()
        worker = cluster.worker("w1")
        fill(cluster, "data")
        leader.sh("aether delete volume data")
        until(lambda: trash(leader) == ["Volume/data"])
        worker.kill()
        cluster.wait_connected("w1", False)
        leader.refuses("aether trash purge --all", "not all of the trash is erased")
        worker.start()
        until(lambda: trash(leader) == ["Volume/data"])
        same(leader.sh("aether trash purge --all"), "volume/data erased")


@scenario
def a_volume_that_waited_for_its_cell_is_kept(_):
    with Cluster() as cluster:
        leader = cluster.control_plane()
        worker = cluster.worker("w1")
        load(leader, "first")
        fill(cluster, "data")
        mounts = [{"volume": "data", "target": "/data"}]
        # The longest moveAfter of a group applies, and a restart can take more than a second.
        declare(leader, [document("Cell", "db", "w1", root=BOX, mounts=mounts)])
        arrived(cluster, "cell db", "w1")
        leader.sh("aether delete volume data --no-wait")
        arrived(cluster, "volume data", "w1", "Terminating")
        worker.restart()
        cluster.wait_connected("w1")
        same(leader.sh("aether volume backup data - | tar xO"), "precious-data")

        declare(leader, [soon_lost("Cell", "db", root=BOX, mounts=mounts)])
        worker.kill()
        leader.sh("aether delete cell db --no-wait")
        until(lambda: leader.sh("aether get volumes,cells -o name") == "")
        worker.start()
        until(lambda: "Volume/data" in trash(leader))
        leader.sh("aether trash restore volume/data")
        same(content(cluster, "data"), "precious-data")


@scenario
def a_volume_that_is_replaced_under_its_cell_is_kept(_):
    with Cluster() as cluster:
        leader = cluster.control_plane()
        worker = cluster.worker("w1", relayed=True)
        load(leader, "first")
        fill(cluster, "data")
        mounts = [{"volume": "data", "target": "/data"}]
        declare(leader, [soon_lost("Cell", "db", root=BOX, mounts=mounts)])
        arrived(cluster, "cell db", "w1")
        worker.relay.cut()
        cluster.wait_connected("w1", False)
        leader.sh("aether delete volume data")
        declare(leader, [soon_lost("Volume", "data")])
        worker.relay.heal()
        same(content(cluster, "data"), "")
        leader.sh("aether delete cell db")
        until(lambda: "Volume/data" in trash(leader))
        leader.sh("aether trash restore volume/data --as earlier")
        same(content(cluster, "earlier"), "precious-data")


@scenario
def the_copy_that_a_recovery_has_kept_reaches_the_trash(_):
    with Cluster() as cluster:
        leader = cluster.control_plane()
        worker = cluster.worker("w1")
        leader.sh("aether node cordon c1")
        fill(cluster, "data")
        cluster.worker("w2")
        leader.sh(f"aetherd backup backup --root {leader.root}")
        worker.kill()
        cluster.wait_connected("w1", False)
        moved = document("Volume", "data")
        moved["metadata"]["placement"] = {"onNodeLoss": "move", "moveAfter": "1s"}
        declare(leader, [moved])
        arrived(cluster, "volume data", "w2", "Ready")
        leader.kill()
        leader.sh(
            f"rm -r {leader.root}/store; aetherd restore backup --root {leader.root}"
        )
        leader.start()
        worker.start()
        until(lambda: cluster.status("w2").get("phase") == "Cordoned")
        assert leader.sh("aether node recover --prefer w1").endswith("0 of 1 kept")
        until(lambda: worker.result("aether get nodes").returncode == 0)
        same(content(cluster, "data"), "precious-data")

        worker.kill()
        leader.sh("aether delete volume data")
        worker.start()
        until(lambda: trash(leader) == ["Volume/data"])
        leader.sh("aether trash restore volume/data")
        same(content(cluster, "data"), "precious-data")


main()
