"""One quota for all that an owner has on the disk."""

import json

from holders import document, import_box
from node import main, same, scenario, until

REFUSAL = "disk of bob would be"
FILL = "for i in $(seq 200); do head -c 4000000 /dev/zero >/srv/$i; sleep 0.2; done"


def start(node):
    node.start(quotas={"users": {"bob": {"disk": "24Mi"}}}, diskUse={"interval": "1s"})
    import_box(node, 1)
    node.environment["AETHER_TOKEN"] = node.sh("aether user add bob >&2; aether user token bob")
    node.sh("mkdir files/srv; tar cf box.tar -C files .; aether image import box.tar")


def used(node):
    return json.loads(node.sh("aether quota -o json"))["quotas"]["disk"]["used"] >> 20


@scenario
def images_and_builds(node):
    start(node)
    before = used(node)
    node.sh("""mkdir large many context; head -c 40M /dev/zero >large/file; (cd many; seq 20000 | xargs touch)
        tar czf context/large.tgz -C large .; tar czf many.tgz -C many .""")
    for archive in ["context/large.tgz", "many.tgz"]:
        node.refuses("aether image import " + archive, REFUSAL)
    for step in ["ADD large.tgz /", "RUN " + FILL]:
        node.refuses("cat >context/Containerfile; aether image build context", REFUSAL, "FROM box\n" + step)
    until(lambda: used(node) == before)
    node.sh("env -u AETHER_TOKEN aether user quota bob disk=24Mi")
    node.sh("env -u AETHER_TOKEN aether image import context/large.tgz")
    node.refuses("aether image import context/large.tgz", "aether user quota bob disk=AMOUNT")
    same(used(node), before)


@scenario
def what_keeps_writing_is_stopped(node):
    start(node)
    node.apply("Pod", "quiet", containers=[{"name": "main", "image": "box", "command": ["sleep", "999"]}], rollout={"minReady": 0})
    node.sh("aether volume create data")
    unlinked = "exec 3>/file; rm /file; " + FILL.replace("/srv/$i", "&3")
    for name, mount in [("layer", None), ("unlinked", None), ("scratch", {"emptyDir": "work"}), ("volume", {"volume": "data"})]:
        container = {"name": "main", "image": "box", "command": ["sh", "-c", unlinked if name == "unlinked" else FILL], "stop": {"gracePeriod": "100ms"}}
        node.apply("Pod", name, wait=None, containers=[container | {"mounts": [mount | {"target": "/srv"}] if mount else []}])
        until(lambda name=name: node.get("pod " + name)["status"].get("phase") == "Stopped")
        assert REFUSAL in node.get("pod " + name)["metadata"]["annotations"]["aether/disk-quota"]
        assert REFUSAL in node.sh("aether describe pod " + name)
        node.sh("aether delete --purge pod " + name)
    same(node.get("pod quiet")["status"]["phase"], "Running")
    for kind in ["Volume", "Machine", "Agent"]:
        node.refuses("aether apply -f -", REFUSAL, json.dumps(document(kind, "more")))
    node.sh("aether delete volume data")
    node.refuses("aether volume create more", "aether trash")
    node.sh("aether trash purge volume/data; aether volume create more")


@scenario
def caches_of_builds_make_room(node):
    start(node)
    node.sh("mkdir context other; head -c 14M /dev/zero >other/file; tar cf other.tar -C other .")
    node.sh("cat >context/Containerfile; aether image build -t built context", "FROM box\nRUN head -c 14000000 /dev/zero >/file")
    node.sh("aether image remove --purge built; aether image import other.tar")


@scenario
def restores_and_checkpoints(node):
    start(node)
    node.sh("""mkdir small large; head -c 14M /dev/zero >small/file; head -c 40M /dev/zero >large/file
        tar cf small.tar -C small .; tar cf large.tar -C large .; aether volume create data""")
    node.refuses("aether volume restore data large.tar", "Disk quota exceeded")
    # The second replaces the first.
    node.sh("aether volume restore data small.tar; aether volume restore data small.tar; aether delete --purge volume data")
    node.sh("aether agent create scout --isolation cell; aether agent exec scout -- sh -c 'head -c 7M /dev/urandom >file'")
    node.refuses("for i in $(seq 9); do aether agent checkpoint scout n$i; sleep 1; done", REFUSAL)


@scenario
def a_reader_goes_on_and_a_stopped_cell_starts_again(node):
    start(node)
    node.sh("aether volume create data")
    node.apply("Cell", "reader", mounts=[{"volume": "data", "target": "/srv", "mode": "readOnly"}])
    node.apply("Cell", "writer", root={"image": "box"}, mounts=[{"volume": "data", "target": "/srv"}])
    node.result(f"aether exec writer -- sh -c '{FILL}'")
    until(lambda: node.get("cell writer")["status"]["phase"] == "Stopped")
    same(node.get("cell reader")["spec"].get("stopped"), None)
    node.sh("aether start writer; aether exec writer -- sh -c 'rm /srv/*'; aether volume create more")


main()
