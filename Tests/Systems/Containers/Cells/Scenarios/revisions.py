"""Updates of pods are prepared before anything stops, can be undone with their images, and leave the pod whole."""

import json
import socket

from alert_receivers import Slack
from holders import document, import_box, shut_down, trash
from node import free_port, main, same, scenario, until, write
from replicated import APPLY, SLEEP, apply, digest, images, pod, status, version

DATA = {"mounts": [{"volume": "data", "target": "/data"}]}
VOLUME = document("Volume", "data")


def pid(node, process):
    return node.get(f"process {process}")["status"]["pid"]


@scenario
def an_update_that_cannot_start_stops_nothing(node):
    registry = f"127.0.0.1:{free_port()}"
    node.start(images={"registries": {registry: {"plainHTTP": True}}})
    import_box(node, "one")
    receiver = Slack()
    node.apply("Alert", "all", wait=None, groupWait=0, watch={"kinds": ["Pod"]}, webhook=receiver.spec(format="slack"))
    node.sh("aether secret create db password=sesame")
    taken, held = free_port(), free_port()
    rival = pod(
        "rival",
        container={"mounts": [{"volume": "busy", "target": "/data"}]},
        ports=[{"port": 53, "hostPort": taken, "protocol": "udp"}],
    )
    apply(node, VOLUME, document("Volume", "busy"), pod("site", container=DATA), rival)
    before = pid(node, "site/v1-1/main/main")

    def mounting(**mount):
        return {"mounts": DATA["mounts"] + [{"target": "/more"} | mount]}

    updates = [
        (pod("site", f"{registry}/box:2", DATA), f"image {registry}/box:2"),
        (pod("site", "bxo", DATA | {"pull": "never"}, rollout={"onFailure": "wait"}), "there is no image bxo"),
        (
            pod("site", container=DATA | {"environment": {"A": {"secret": "db", "key": "passwrod"}}}),
            "has no value passwrod",
        ),
        (pod("site", container=mounting(volume="busy")), "volume busy is mounted for writing by pod rival"),
        (pod("site", container=mounting(source=node.folder + "/absent")), "absent does not exist on the node"),
        (pod("site", container=DATA, ports=rival["spec"]["ports"]), "belongs to pod rival"),
        (pod("site", container=DATA, ports=[{"port": 80, "hostPort": held}]), f"port {held} cannot be published"),
        (
            pod("site", container=DATA | {"environment": {"A": {"secret": "absent", "key": "a"}}}),
            "secret absent does not exist",
        ),
        (pod("site", container=mounting(volume="later")), "volume later does not exist"),
    ]
    with socket.create_server(("127.0.0.1", held)):
        for update, message in updates:
            node.refuses(APPLY + " --wait", message, json.dumps(update))
            now = status(node, "site")
            same((now["phase"], now["reason"], now["revision"]), ("Degraded", "RolledBack", 1))
            same(pid(node, "site/v1-1/main/main"), before)
            until(lambda: any("pod site was rolled back" in text for text in receiver.posted))

    # The next daemon goes on trying, and the update starts when its obstacle is gone.
    node.kill()
    node.start()
    same(pid(node, "site/v1-1/main/main"), before)
    node.sh("aether volume create later")
    until(lambda: status(node, "site")["phase"] == "Running")
    node.sh("aether exec site -- test -d /more")

    # After the timeout it is given up, and an undo replaces nothing.
    cells = status(node, "site")["replicas"]["cells"]
    node.sh(APPLY, json.dumps(pod("site", f"{registry}/box:2", DATA, rollout={"timeout": "1s"})))
    until(lambda: status(node, "site")["history"][-1].get("preparation") == "Abandoned")
    node.sh("aether rollout undo site")
    same(status(node, "site")["replicas"]["cells"], cells)


@scenario
def two_pods_exchange_their_ports(node):
    node.start()
    import_box(node, "one")
    ports = [[{"port": 53, "hostPort": free_port(), "protocol": "udp"}] for _ in range(2)]
    for first, second in [ports, ports[::-1]]:
        node.sh(
            APPLY,
            json.dumps([pod("a", ports=first, rollout={"surge": 0}), pod("b", ports=second, rollout={"surge": 0})]),
        )
        node.sh("aether rollout status a; aether rollout status b")


@scenario
def undo_brings_the_image_back(node):
    node.start()
    process = {"command": SLEEP, "stop": {"gracePeriod": "1ms"}}
    deployment = document("Deployment", "api", image="box", process=process, rollout={"minReady": "0s"})
    digests = []
    for release in ["one", "two", "three"]:
        import_box(node, release)
        digests.append(digest(node))
        apply(node, pod("web"), deployment)
    same([revision["images"] for revision in status(node, "web")["history"]], [{"box": each} for each in digests])
    assert f"box ({digests[1][:19]})" in node.sh("aether rollout history web")

    # The containers have written nothing, so only the current and the previous revision keep an image.
    node.kill()
    node.start()
    until(lambda: node.sh("aether image prune") and images(node) == set(digests[1:]))
    same(trash(node), [])
    node.refuses("aether rollout undo web --to 1", f"the image box@{digests[0]} is no longer on the node")
    node.refuses("aether rollout undo web --to 9", "pod web has no revision 9; it has 1, 2, 3")

    for name in ["web", "api"]:
        assert "returns to revision 2" in node.sh(f"aether rollout undo {name}")
        same(version(node, name), "two")
    node.sh("aether image prune; aether restart web; aether scale web 2")
    same({version(node, cell) for cell in status(node, "web")["replicas"]["cells"]}, {"two"})
    node.sh("aether rollout undo api")
    same(version(node, "api"), "three")
    assert "aether/pinned-images" not in node.get("deployment api")["metadata"]["annotations"]

    # The manifest overrides the undo. A setting and an image return together.
    apply(node, pod("web"))
    same(version(node, "web"), "three")
    import_box(node, "four")
    apply(node, pod("web", container={"environment": {"MODE": "new"}}))
    node.sh("aether image prune; aether rollout undo web")
    same(node.sh("aether exec web -- sh -c 'cat /version; echo $MODE'"), "three")


@scenario
def prune_names_the_images_that_the_trash_keeps(node):
    node.start()
    for release in ["one", "two", "three"]:
        import_box(node, release)
        apply(node, pod("web"))
        node.sh("aether exec web -- touch /written" if release == "one" else "aether stop web; aether start web")
    same(trash(node), ["cell/web/v1-1/main"])
    until(lambda: "1 kept for the files of containers in the trash" in node.sh("aether image prune"))


@scenario
def a_deleted_pod_returns_as_what_it_was(node):
    node.start()
    import_box(node, "one")
    ports = [{"port": 53, "hostPort": free_port(), "protocol": "udp"}]
    shop = pod("shop", container=DATA, ports=ports, replicas=2, shareVolumes=True)
    shop["spec"]["containers"].append(
        {"name": "side", "image": "box", "command": SLEEP, "stop": {"gracePeriod": "1ms"}}
    )
    apply(node, VOLUME, shop)
    for number in [1, 2]:
        node.sh(f"aether exec shop/v1-{number}/main -- sh -c 'echo {number} >/note'")

    def is_whole(name):
        node.sh(f"aether rollout status {name}")
        same([node.sh(f"aether exec {name}/v1-{number}/main -- cat /note") for number in [1, 2]], ["1", "2"])
        same(version(node, f"{name}/side"), "one")
        same(node.get(f"pod {name}")["spec"], shop["spec"])
        until(lambda: trash(node) == [])

    import_box(node, "two")
    node.sh("aether delete pod shop")
    same(trash(node), ["cell/shop/v1-1/main", "cell/shop/v1-2/main", "pod/shop"])
    node.kill()
    node.start()
    node.sh("aether image prune; aether trash restore pod/shop")
    is_whole("shop")

    # A stopped pod takes its files back at once. One whose update has failed returns as it ran.
    node.refuses(
        APPLY + " --wait",
        "there is no image",
        json.dumps(pod("shop", "bxo", {"pull": "never"}, replicas=2, shareVolumes=True)),
    )
    node.sh("aether stop shop; aether delete pod shop")
    until(lambda: len(trash(node)) == 3)
    node.apply("Cell", "shop")
    node.refuses("aether trash restore pod/shop", "is the name of a cell")
    node.sh("aether trash restore pod/shop --as back")
    until(lambda: trash(node) == [])
    node.sh("aether start back")
    is_whole("back")

    node.apply("Deployment", "plain", process={"command": SLEEP})
    node.sh("aether delete deployment plain; aether trash restore deployment/plain; aether rollout status plain")
    node.sh("aether delete --purge deployment/plain pod/back")
    same(trash(node), [])


@scenario
def a_replica_that_starts_without_its_files_says_so(node):
    node.start()
    import_box(node, "one")
    apply(node, pod("web"))
    node.sh("aether exec web -- touch /note")
    shut_down(node)
    node.start()
    until(lambda: node.succeeds("aether exec web -- test -e /note"))
    assert "FilesLost" not in json.dumps(status(node, "web"))

    shut_down(node)
    node.sh("rm -r state/images/snapshots/*")
    node.start()
    until(lambda: "web/v1-1 started empty" in status(node, "web").get("message", ""))
    assert "web/v1-1 started empty" in node.sh("aether events web")
    node.sh("aether restart web")
    assert "FilesLost" not in json.dumps(status(node, "web"))


@scenario
def compose_keeps_a_service_whose_update_cannot_start(node):
    node.start()
    import_box(node, "one")
    node.environment["COMPOSE_PROJECT_NAME"] = "shop"
    port = free_port()
    service = {"image": "box", "command": SLEEP, "stop_grace_period": "1ms"}
    write(node.folder + "/compose.yaml", json.dumps({"services": {"app": service}}))
    node.sh("aether compose up -d")
    import_box(node, "two")
    node.sh("aether compose up -d --wait; aether rollout status shop-app; aether rollout undo shop-app")
    same(version(node, "shop-app"), "one")

    cells = status(node, "shop-app")["replicas"]["cells"]
    write(node.folder + "/compose.yaml", json.dumps({"services": {"app": service | {"ports": [f"{port}:80"]}}}))
    with socket.create_server(("127.0.0.1", port)):
        node.refuses("aether compose up -d", f"port {port} cannot be published")
        same(status(node, "shop-app")["replicas"]["cells"], cells)
    node.sh("aether compose up -d")
    same(version(node, "shop-app"), "two")


main()
