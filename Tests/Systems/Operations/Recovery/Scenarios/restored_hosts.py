"""What a host does after `aetherd restore`, for good or as a rehearsal, and restores from one node onto another."""

import json

from cluster import Cluster, clustered
from etcd_servers import Etcd
from holders import declare_backup, document, shut_down
from node import Node, main, same, scenario, until
from webhook import Hook

RUN = "aether backup run all"
RESTORE = "aether backup restore all"
FINGERPRINT = "find repository -type f -printf '%p %T@\n' | sort | sha256sum"
LOCKING_HOOK = {"in": "db", "before": ["touch", "/srv/lock"], "after": ["rm", "/srv/lock"]}


def database():
    container = {"name": "main", "command": ["sleep", "1000"], "mounts": [{"volume": "data", "target": "/srv"}]}
    container["stop"] = {"gracePeriod": "0s"}
    return json.dumps([document("Volume", "data"), document("Pod", "db", containers=[container])])


def rehearse(original, spare, options=""):
    """Restores the original's repository on a spare host, with the original's configuration."""
    spare.environment["RESTIC_PASSWORD"] = original.environment["RESTIC_PASSWORD"]
    printed = spare.sh(
        f"aetherd restore --root state -c aetherd.yaml {original.folder}/repository --rehearse {options}"
    )
    assert "this is a rehearsal" in printed, printed
    spare.start()


@scenario
def a_restored_host_knows_that_its_backup_is_complete(node):
    node.start()
    node.sh("aether apply --wait -f -", database())
    declare_backup(node, hooks=[LOCKING_HOOK])
    node.sh(RUN)
    run = node.get("backup all")["status"]["lastRun"]
    shut_down(node)
    node.sh("rm -r state; aetherd restore --root state repository")
    node.start()
    until(lambda: node.get("backup all")["status"]["phase"] != "Running")
    status = node.get("backup all")["status"]
    same((status["phase"], status["lastRun"]["id"], status["lastSuccessAt"]), ("Ready", run["id"], run["startedAt"]))
    # The backup has the lock that its hook took.
    same(node.sh("aether exec db -- ls /srv"), "")

    declare_backup(node, hooks=[LOCKING_HOOK | {"before": ["sh", "-c", "touch /srv/lock; sleep 100"]}])
    node.spawn(RUN + " 2>/dev/null")
    until(lambda: node.succeeds("aether exec db -- test -e /srv/lock"))
    # After a power failure, the hook has to wait until its workload is back.
    node.kill()
    node.sh("aetherd end-work --root state")
    node.start()
    until(lambda: "was killed" in node.get("backup all")["status"]["message"])
    same(node.get("backup all")["status"]["lastRun"]["problems"], ["the daemon was killed during the backup"])
    same(node.sh("aether exec db -- ls /srv"), "")


@scenario
def a_rehearsal_does_nothing_in_the_name_of_the_original(node):
    node.start()
    hook = Hook(None)
    node.sh("aether apply --wait -f -", database())
    node.apply("Cell", "chores", mounts=[{"volume": "marks", "target": "/srv"}], wait=None)
    node.sh("aether volume create marks; aether exec db -- sh -c 'echo rows >/srv/table'")
    node.apply("Job", "chores/mark", wait=None, command=["sh", "-c", "echo run >>/srv/runs"], schedule="@every 1s")
    node.apply(
        "Alert", "all", wait="Ready", groupWait="0s", webhook={"url": f"http://127.0.0.1:{hook.port}", "private": True}
    )
    until(lambda: node.succeeds("aether exec chores -- test -s /srv/runs"))
    declare_backup(node, schedule="@every 1s")
    until(lambda: "lastSuccessAt" in node.get("backup all")["status"])
    shut_down(node)
    fingerprint, notices = node.sh(FINGERPRINT), len(hook.seen)

    spare = Node()
    try:
        rehearse(node, spare)
        until(lambda: spare.result("aether exec db -- cat /srv/table").stdout == "rows\n")
        runs = until(lambda: spare.result("aether exec chores -- cat /srv/runs").stdout)
        spare.apply("Process", "chores/failing", wait="Failed", command=["false"], restart={"policy": "never"})
        for command in [RUN, "aether backup verify all", "aether job run chores/mark", "aether alert test all"]:
            spare.refuses(command, "rehearsing a restore")
        spare.kill()
        spare.start()
        until(lambda: spare.get("backup all")["status"]["reason"] == "Rehearsal")
        spare.sh(f"{RESTORE} volume/data --as copy")
        same(spare.result("aether exec chores -- cat /srv/runs").stdout, runs)
        same((node.sh(FINGERPRINT), len(hook.seen)), (fingerprint, notices))

        # A restore without the option makes it the real host.
        spare.kill()
        spare.sh(f"aetherd restore --root state -c aetherd.yaml {node.folder}/repository --replace")
        spare.start()
        until(lambda: len(spare.result("aether exec chores -- cat /srv/runs").stdout) > len(runs))
        until(lambda: node.sh(FINGERPRINT) != fingerprint)
    finally:
        spare.remove()


@scenario
def a_rehearsal_stays_out_of_the_cluster(_):
    with Etcd() as etcd, Cluster() as cluster:
        leader = cluster.control_plane(store=etcd.store())
        worker = cluster.worker("w1")
        leader.sh("aether node cordon c1; aether run --rm -v data:/srv -- touch /srv/rows")
        declare_backup(leader)
        leader.sh(RUN)
        shut_down(worker)
        cluster.wait_connected("w1", False)
        for name in ["w1", "c1"]:
            spare = cluster.machine("spare-" + name)
            spare.start = lambda spare=spare: Node.start(spare)
            rehearse(leader, spare, "--node " + name)
            spare.refuses("aether node leave --force", "rehearsing" if name == "w1" else "")
            same(
                spare.sh(
                    f"ss -Hlntup | grep pid={spare.daemon.pid}, | grep -c -e :7444 -e :{leader.link_port}", status=1
                ),
                "0",
            )
        assert "rehearsing" in cluster["spare-w1"].result("aether node status").stdout
        # The copy of the control plane has a store of its own, and can try the restore of a worker's data.
        spare.sh(f"aether node uncordon c1; {RESTORE} volume/data --as copy")
        same(spare.sh("aether run --rm -v copy:/srv -- ls /srv"), "rows")
        leader.refuses("aether get volume copy", "does not exist")
        same((cluster.status("w1")["connected"], leader.get("node c1")["spec"]["cordoned"]), (False, True))


@clustered(workers=2)
def any_data_goes_onto_any_node(cluster):
    leader, first, second = cluster.leader, cluster["w1"], cluster["w2"]
    leader.apply("Volume", "data", wait=None, placement={"node": "w1"}, size="64Mi")
    leader.sh(
        "aether run --rm --cap-add CHOWN -v data:/srv -- sh -c 'head -c 20M /dev/urandom >/srv/large; chown 7:8 /srv/large'"
    )
    read_volume = "aether run --rm -v {}:/srv -- sh -c 'sha256sum /srv/large; stat -c %u:%g /srv/large'"
    expected = leader.sh(read_volume.format("data"))
    first.sh("mkdir uploads; echo picture >uploads/cat")
    uploads = first.folder + "/uploads"
    mounts = [{"source": uploads, "target": "/srv", "mode": "readWrite"}]
    leader.apply("Cell", "web", placement={"node": "w1"}, mounts=mounts)
    declare_backup(leader)
    assert f"node w1: not in the backup: {uploads} (cell web of root)" in leader.result(RUN).stderr
    declare_backup(leader, include=[uploads])
    leader.sh(RUN)

    leader.refuses(f"{RESTORE} volume/data --as copy --onto w9", "accepted: w1, w2, c1")
    leader.sh(f"{RESTORE} volume/data --as early --onto w2")
    same((cluster.node_of("volume early"), leader.sh(read_volume.format("early"))), ("w2", expected))
    # All nodes of this test see the included directory.
    leader.refuses(f"{RESTORE} {uploads} --as {second.folder}/uploads", "choose with --node")
    leader.sh(f"{RESTORE} {uploads} --as {second.folder}/uploads --node w1 --onto w2")
    same(second.sh("cat uploads/cat"), "picture")

    shut_down(first)
    cluster.wait_connected("w1", False)
    leader.refuses(RUN, "node w1")
    leader.sh(f"{RESTORE} volume/data --as lost")
    same((cluster.node_of("volume lost"), leader.sh(read_volume.format("lost"))), ("c1", expected))
    leader.sh("aether node remove w1 --force; aether delete volume data lost early --purge")
    assert " w1" in leader.sh("aether backup list all")
    leader.sh(f"{RESTORE} volume/data --onto w2")
    same((cluster.node_of("volume data"), leader.sh(read_volume.format("data"))), ("w2", expected))

    leader.sh("aether delete volume data --purge; aether node drain w2")
    shut_down(second)
    cluster.wait_connected("w2", False)
    leader.sh(f"{RUN}; aether backup verify all")


@clustered(workers=1)
def a_new_node_with_an_old_name_keeps_the_old_backups(cluster):
    leader = cluster.leader
    leader.apply("Volume", "data", wait=None, placement={"node": "w1"})
    leader.sh("aether run --rm -v data:/srv -- touch /srv/rows")
    declare_backup(leader, keep={"last": 1})
    leader.sh(RUN)
    shut_down(cluster["w1"])
    cluster.wait_connected("w1", False)
    leader.sh("aether node remove w1 --force; aether delete volume data --purge")
    replacement = cluster.machine("replacement")
    replacement.start()
    replacement.sh("aether node join - --name w1", leader.sh("aether node token"))
    cluster.wait_connected("w1")
    leader.sh(f"{RUN}; {RUN}")
    runs = json.loads(leader.sh("aether backup list all -o json"))["items"]
    same([run["node"] for run in runs].count("w1"), 2)
    assert "of an earlier node named w1" in leader.result(f"{RESTORE} volume/data").stderr
    same(leader.sh("aether run --rm -v data:/srv -- ls /srv"), "rows")


main()
