"""The revisions of a pod on a worker: its images, its volume, its jobs, and its return from the trash."""

import json
import socket

from cluster import Cluster
from holders import document, import_box, trash
from node import free_port, main, same, scenario, until, write
from replicated import APPLY, apply, digest, images, pod, status, version

DATA = {"mounts": [{"volume": "data", "target": "/data"}]}


@scenario
def updates_are_prepared_and_undone_on_a_worker(_):
    host = f"127.0.0.1:{free_port()}"
    settings = {"registries": {host: {"plainHTTP": True}}}
    with Cluster() as cluster:
        leader = cluster.control_plane(images=settings)
        worker = cluster.worker("w1", images=settings)
        configuration = {"version": 0.1, "storage": {"filesystem": {"rootdirectory": "blobs"}}, "http": {"addr": host}}
        write(leader.folder + "/registry.yml", json.dumps(configuration))
        leader.spawn("docker-registry serve registry.yml >/dev/null 2>&1")
        until(lambda: leader.succeeds(f"curl -sf http://{host}/v2/"))

        def publish(release):
            import_box(leader, release)
            leader.sh(f"aether image tag box {host}/site:1; aether image push {host}/site:1")
            leader.sh(f"aether image remove --purge {host}/site:1; aether image remove --purge box")

        def site(tag="1", **spec):
            return pod("site", f"{host}/site:{tag}", DATA | {"pull": "always"}, node="w1", **spec)

        publish("one")
        apply(leader, document("Volume", "data"), site())
        same(status(leader, "site")["history"][0]["images"], {f"{host}/site:1": digest(leader, host)})
        leader.refuses("aether scale site 2", "has been written by a single replica")

        port = free_port()
        with socket.create_server(("127.0.0.1", port)):
            for update, message in [
                (site("2"), "site:2"),
                (site(ports=[{"port": 80, "hostPort": port}]), f"node w1: port {port}"),
            ]:
                leader.refuses(APPLY + " --wait", message, json.dumps(update))
                same(status(leader, "site")["replicas"]["cells"], ["site/v1-1"])
        leader.sh("aether rollout undo site")
        same(status(leader, "site")["replicas"]["cells"], ["site/v1-1"])

        publish("two")
        leader.sh("aether restart site")
        same(version(leader, "site"), "two")
        leader.sh("aether image prune; aether rollout undo site")
        same(version(leader, "site"), "one")

        # The worker gets an image that only the leader has.
        import_box(leader, "three")
        apply(leader, pod("site", container=DATA | {"pull": "never"}, node="w1"))
        same(version(leader, "site"), "three")
        assert digest(leader) in images(worker)

        apply(leader, document("Job", "site/note", command=["sh", "-c", "echo kept >/note"]))
        leader.sh("aether delete pod site")
        until(lambda: len(trash(leader)) == 2)
        leader.sh("aether trash restore pod/site")
        same(leader.sh("aether exec site -- cat /note"), "kept")
        same(cluster.node_of("cell site/v1-1"), "w1")
        until(lambda: trash(leader) == [])


main()
