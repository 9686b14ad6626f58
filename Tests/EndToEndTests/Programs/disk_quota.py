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
    node.sh("env -u AETHER_TOKEN aether image import context/large.tgz")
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
        node.sh("aether delete --purge pod " + name)
    same(node.get("pod quiet")["status"]["phase"], "Running")
    for kind in ["Volume", "Machine", "Agent"]:
        node.refuses("aether apply -f -", REFUSAL, json.dumps(document(kind, "more")))
    node.sh("aether delete volume data")
    node.refuses("aether volume create more", "aether trash")
    node.sh("aether trash purge volume/data; aether volume create more")


main()
