"""The guards on those who write, crossed with every kind that can mount a volume. All names contain slashes."""

import json

from guests import image
from holders import document
from kind_table import ROWS, check_rows
from node import main, same, scenario, until

WRITERS = [kind for kind, row in ROWS.items() if row.runs]
DATA = {"Volume": "data"}
FILL = "for i in $(seq 100); do head -c 4000000 /dev/zero >/srv/$i; sleep 0.2; done; sleep 999"


def apply(node, documents):
    node.sh("aether apply -f -", json.dumps(documents))


def phase(node, kind, name):
    return node.get(f"{kind.lower()} {name}")["status"].get("phase")


def runs(node, kind, name):
    node.sh(f"aether wait {kind.lower()} {name} --for ready --timeout 170s")


def is_kept_from_writing(node, kind, name):
    # The reason is in the status of the workload, or in that of a cell of its replica.
    parts = [cell for cell in node.get("cells")["items"] if cell["metadata"]["name"].startswith(name + "/")]
    return any(each["status"].get("reason") == "VolumeInUse" for each in [node.get(f"{kind.lower()} {name}"), *parts])


@scenario
def one_workload_at_a_time_writes_to_a_volume(node):
    node.start(agents={"spares": 0})
    check_rows(node)
    image(node)
    node.sh("aether volume create data")
    for first in WRITERS:
        writer = ROWS[first].name("shop/db")
        apply(node, ROWS[first].declare(writer, DATA, "sleep 999"))
        runs(node, first, writer)
        # The next daemon learns from the running cells who writes.
        node.kill()
        node.start()
        for second in WRITERS:
            rival = ROWS[second].name("shop/db-new")
            apply(node, ROWS[second].declare(rival, DATA, "sleep 999"))
            until(lambda second=second, rival=rival: is_kept_from_writing(node, second, rival))
            node.sh(f"aether delete --purge {second.lower()} {rival}")
        node.sh(f"aether delete --purge {first.lower()} {writer}")


@scenario
def the_parts_of_one_workload_write_together(node):
    node.start()
    image(node)
    node.sh("aether volume create data")
    for kind in ["Pod", "Deployment"]:
        documents = ROWS[kind].declare("shop/db", DATA, "sleep 999")
        documents[0]["spec"]["replicas"] = 2
        apply(node, documents)
        runs(node, kind, "shop/db")
        node.sh(f"aether delete --purge {kind.lower()} shop/db")
    inner = [each for name in ["a", "b"] for each in ROWS["Cell"].declare(f"shop/all/{name}", DATA, "sleep 999")]
    apply(node, [document("Cell", "shop/all"), *inner])
    for name in ["a", "b"]:
        runs(node, "Cell", f"shop/all/{name}")


@scenario
def a_quota_stops_the_writer_and_no_other(node):
    node.start(quotas={"users": {"bob": {"disk": "24Mi"}}}, diskUse={"interval": "1s"}, agents={"spares": 0})
    check_rows(node)
    node.environment["AETHER_TOKEN"] = node.sh("aether user add bob >&2; aether user token bob")
    image(node)
    apply(node, ROWS["Pod"].declare("shop", {}, "sleep 999"))
    for kind in WRITERS:
        node.sh("aether volume create data")
        reader = ROWS["Pod"].declare("shop/reader", DATA, "sleep 999")
        reader[0]["spec"]["containers"][0]["mounts"][0]["mode"] = "readOnly"
        apply(node, reader)
        runs(node, "Pod", "shop/reader")
        name = ROWS[kind].name("shop/import")
        apply(node, ROWS[kind].declare(name, DATA, FILL))
        if kind == "Agent":
            runs(node, kind, name)
            node.spawn(f"aether agent exec {name} -- sh -c '{FILL}' >/dev/null 2>&1")
        until(lambda kind=kind, name=name: phase(node, kind, name) == "Stopped")
        assert "aether/disk-quota" in node.get(f"{kind.lower()} {name}")["metadata"]["annotations"]
        assert "Disk quota:" in node.sh(f"aether describe {kind.lower()} {name}")
        same((kind, phase(node, "Pod", "shop"), phase(node, "Pod", "shop/reader")), (kind, "Running", "Running"))
        node.sh(f"aether delete --purge {kind.lower()}/{name} pod/shop/reader; aether delete --purge volume data")


main()
