"""The history of usage: of workloads, of the host, and across the nodes of a cluster."""

import json
import time

from chats import User
from cluster import clustered
from node import free_port, main, same, scenario, until

MIB = 1 << 20
OFTEN = {"interval": "1s"}
# Has 32 MiB in use for as long as it runs.
HOLD = ["sh", "-c", "dd if=/dev/zero bs=32M count=1 2>/dev/null | sleep 999"]


def history(user, path, query="period=5m"):
    return user.call("GET", f"/v1/{path}/history?{query}")


def series(user, path, name="memory", query="period=5m"):
    return next((item["points"] for item in history(user, path, query)["items"] if item["name"] == name), [])


def holds(user, path, count):
    """Whether the newest point has the memory of so many times HOLD."""
    return any(count * 32 * MIB <= mean < (count + 1) * 32 * MIB for _, mean, _ in series(user, path)[-1:])


def declare(user, kind, name, placement=None, **spec):
    metadata = {"name": name} | ({"placement": placement} if placement else {})
    manifest = json.dumps({"kind": kind, "metadata": metadata, "spec": spec})
    user.node.sh(f"AETHER_TOKEN={user.token} aether apply -f -", manifest)


def refuses_bad_requests(ada, root):
    for query, field in [
        ("since=yesterday", "since"), ("since=2999-01-01T00:00:00Z", "since"), ("until=0001-01-01T00:00:00Z", "until"),
        ("period=0s", "period"), ("period=1h&since=2026-01-01T00:00:00Z", "period"), ("points=1", "points"), ("step=1", "step"),
    ]:  # fmt: skip
        same(root.call("GET", "/v1/host/history?" + query, status=400)["error"]["field"], field)
    ada.call("GET", "/v1/host/history", status=403)
    ada.call("GET", "/v1/nodes/any/history", status=403)
    root.call("GET", "/v1/pods/shop/history", status=404)
    assert "only of " in ada.call("GET", "/v1/secrets/any/history", status=404)["error"]["message"]
    assert "pod shop" in ada.call("GET", "/v1/cells/shop%2Fv1-1/history", status=422)["error"]["message"]
    ada.node.sh("aether user add vic --team ada --role viewer")
    vic = User(ada.node, token=ada.node.sh("aether user token vic"))
    assert series(vic, "pods/shop")


@scenario
def of_workloads_and_the_host(node):
    node.start(agents={"spares": 0}, history=OFTEN)
    ada, root, port = User(node, "ada"), User(node, "boss", role="admin"), free_port()
    pod = {"containers": [{"name": "a", "command": HOLD}, {"name": "b", "command": HOLD}], "rollout": {"minReady": 0}}
    declare(ada, "Pod", "shop", **pod)
    declare(root, "Cell", "web", ports=[{"port": 8000, "hostPort": port}])
    declare(root, "Process", "web/main", command=["busybox", "httpd", "-f", "-p", "8000", "-h", "/etc"])
    declare(root, "Cell", "batch")
    declare(root, "Job", "batch/spin", command=["sh", "-c", "while :; do sleep 0.01; done"])

    until(lambda: holds(ada, "pods/shop", 2))
    until(lambda: any(mean > 0 for _, mean, _ in series(root, "jobs/batch%2Fspin", "cpu")))
    fetch = f"curl -sf http://127.0.0.1:{port}/passwd"
    until(lambda: node.succeeds(fetch) and any(peak > 0 for *_, peak in series(root, "cells/web", "networkLoopback")))
    # A process has no network of its own, and cannot use more than its cell.
    assert not series(root, "processes/web%2Fmain", "networkLoopback")
    assert 0 < series(root, "processes/web%2Fmain")[-1][1] <= series(root, "cells/web")[-1][1]

    host = {item["name"]: item for item in history(root, "host")["items"]}
    for name in ["cpu", "memory", "diskSpace"]:
        assert all(0 <= mean <= peak <= host[name]["capacity"] for _, mean, peak in host[name]["points"]), host[name]
    assert 1 <= len(series(root, "host", query="period=7d&points=2")) <= 2
    refuses_bad_requests(ada, root)

    # The cell stays, with its supervisor, but nothing runs in it.
    node.sh("aether stop web/main --owner boss; aether delete job batch/spin --owner boss")
    before = series(ada, "pods/shop")[0]
    node.kill()
    node.start()
    node.sh("aether restart shop --owner ada; aether rollout status shop --owner ada")
    restarted = time.time() * 1000
    until(lambda: series(ada, "pods/shop")[-1][0] > restarted and holds(ada, "pods/shop", 2))
    same(series(ada, "pods/shop")[0], before)
    assert series(root, "cells/web")[-1][0] < restarted - 1000

    node.sh("aether delete pod shop --owner ada")
    until(lambda: ada.send("GET", "/v1/pods/shop").status_code == 404)
    declare(ada, "Pod", "shop", **pod, replicas=0)
    same(history(ada, "pods/shop", "period=7d")["items"], [])


@clustered(workers=1, history=OFTEN)
def across_nodes(cluster):
    root = User(cluster.leader, "boss", role="admin")
    declare(root, "Deployment", "shop", replicas=2, process={"command": HOLD})
    until(lambda: holds(root, "deployments/shop", 2))
    same({cluster.node_of(f"cell shop/v1-{number} --owner boss") for number in [1, 2]}, {"c1", "w1"})
    assert history(root, "deployments/shop")["complete"]
    for name in ["c1", "w1"]:
        assert series(root, "nodes/" + name)

    cluster["w1"].kill()
    cluster.wait_connected("w1", False)
    assert not history(root, "deployments/shop")["complete"] and holds(root, "deployments/shop", 1)
    root.call("GET", "/v1/nodes/w1/history", status=503)


main()
