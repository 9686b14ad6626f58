"""A workload fills the disk of the state folder, and keeps writing."""

import json

from cluster import clustered
from holders import document, fill, has_all_data, import_box, shut_down, start
from node import free_port, main, same, scenario, until
from webhook import Hook

FILLER = "while :; do test -e /srv/go && cat /dev/zero >>/srv/big 2>/dev/null; sleep 0.2; done"


def fill_and_recover(node):
    hook, port = Hook(None), free_port()
    node.apply("Alert", "all", wait="Ready", groupWait="0s", webhook={"url": f"http://127.0.0.1:{hook.port}", "private": True})
    import_box(node, "one")
    container = {"name": "main", "image": "box", "command": ["sh", "-c", FILLER], "mounts": [{"volume": "logs", "target": "/srv"}]}
    node.sh("aether apply --wait -f -", json.dumps([document("Volume", "logs"), document("Pod", "logs", containers=[container])]))
    node.sh(f"aether run -d --name web -p {port}:8000 -- busybox httpd -f -p 8000 -h /etc")
    node.sh("aether exec logs -- touch /srv/go")
    ready = f"curl -sk -o /dev/null -w '%{{http_code}}' https://127.0.0.1:{node.port}/readyz"
    until(lambda: node.sh(ready) == "507")
    until(lambda: any(rule == "DiskPressure" for notice in hook.told() for _, rule, _ in notice))

    for _ in range(2):
        node.kill()
        start(node)
    same([node.sh(ready), node.sh(ready + "?ignoreDisk=true")], ["507", "200"])
    node.sh(f"curl -sf http://127.0.0.1:{port}/passwd")
    assert "MiB are free" in node.get("volume logs")["status"]["diskPressure"]
    node.refuses("aether volume create more", "disk is full")
    node.sh("aether stop web/main; aether stop logs; aether image remove box; aether delete volume logs")
    until(lambda: node.sh(ready) == "200")
    node.sh("aether volume create more")


@scenario
def on_ext4_with_every_kind(node):
    node.sh("truncate -s 1500M disk; mkfs.ext4 -q -m 0 disk; mkdir state; mount -o loop disk state")
    try:
        start(node)
        fill(node)
        fill_and_recover(node)
        shut_down(node)
        start(node)
        has_all_data(node)
    finally:
        node.kill()
        node.result(f"aetherd end-work --root {node.root} || :; umount -l state")


@scenario
def work_ends_on_a_full_ext4(node):
    """Ext4 reports blocks as free that not even root can use."""

    def leave_work_on_a_full_disk():
        node.start(agents={"spares": 0})
        node.sh("aether run -d -- sleep 987654")
        until(lambda: node.result("pgrep -fx 'sleep 987654'").returncode == 0)
        node.kill()
        node.sh("cat /dev/zero >state/filler || :; sync; cat /dev/zero >state/rest || :")

    node.sh("truncate -s 400M disk; mkfs.ext4 -q -m 0 disk; mkdir state; mount -o loop disk state")
    try:
        leave_work_on_a_full_disk()
        node.sh(f"aetherd end-work --root {node.root}")
        node.sh("pgrep -fx 'sleep 987654'", status=1)

        node.sh("rm state/filler")
        leave_work_on_a_full_disk()
        node.sh("rm state/reserve; sync; cat /dev/zero >state/more || :; sync; cat /dev/zero >>state/more || :")
        node.refuses(f"aetherd end-work --root {node.root}", "bytes free")
        node.sh("pgrep -fx 'sleep 987654'", status=1)
    finally:
        node.kill()
        node.result(f"rm -f state/filler; aetherd end-work --root {node.root} || :; umount -l state")


@scenario
def on_tmpfs(node):
    node.sh("mkdir state; mount -t tmpfs -o size=256m,mode=755 none state")
    try:
        start(node)
        fill_and_recover(node)
    finally:
        node.kill()
        node.result(f"aetherd end-work --root {node.root} || :; umount -l state")


@clustered(workers=0)
def on_a_worker(cluster):
    leader, worker, hook = cluster.leader, cluster.machine("w1"), Hook(None)
    worker.sh("mkdir state; mount -t tmpfs -o size=256m,mode=755 none state")
    try:
        worker.start()
        worker.sh("aether node join - --name w1", leader.sh("aether node token"))
        cluster.wait_connected("w1")
        leader.apply("Alert", "all", wait="Ready", groupWait="0s", webhook={"url": f"http://127.0.0.1:{hook.port}", "private": True})
        worker.sh("cat /dev/zero >state/filler", status=1)
        until(lambda: any(("w1", "DiskPressure", "firing") in notice for notice in hook.told()))
        leader.apply("Cell", "web", wait=None, placement={"node": "w1"})
        until(lambda: "low on disk space (w1)" in leader.get("cell web").get("status", {}).get("message", ""))
        worker.sh("rm state/filler")
        leader.sh("aether wait cell web")
        assert "diskPressure" not in cluster.status("w1")
    finally:
        worker.kill()
        worker.result(f"aetherd end-work --root {worker.root} || :; umount -l state")


main()
