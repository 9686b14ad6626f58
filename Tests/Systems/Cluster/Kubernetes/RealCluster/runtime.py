"""The main job through kubectl: a real control plane and kubelet, whose container runtime is aetherd."""

import contextlib
import json
import os
import signal
import subprocess

from kubernetes_real import KUBELET, RealCluster, image_name, needs_our_kubelet
from node import Skipped, free_port, main, read, same, scenario, until

BOX = os.environ.get("KUBERNETES_IMAGE")
OWN_BOX = image_name("runtime-box")
RESTRICTED = {
    "runAsUser": 1000,
    "runAsNonRoot": True,
    "allowPrivilegeEscalation": False,
    "readOnlyRootFilesystem": True,
    "capabilities": {"drop": ["ALL"]},
    "seccompProfile": {"type": "RuntimeDefault"},
}
SERVE = "trap 'echo bye; exit' TERM; echo serving $GREETING; httpd -fp 8080 -h /www & wait"


@contextlib.contextmanager
def namespace(node):
    with contextlib.closing(RealCluster(node)) as cluster:
        if not BOX:
            node.sh(
                "mkdir -p files/bin; mkdir -m 1777 files/tmp; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin"
            )
            cluster.add_image(OWN_BOX, node.folder + "/files")
        try:
            yield cluster
        except Exception:
            print(node.result("kubectl get pods; kubectl get events | tail -n 15").stdout)
            raise


def container(name, command, **fields):
    image = BOX or OWN_BOX
    return {"name": name, "image": image, "command": ["sh", "-c", command], "securityContext": RESTRICTED} | fields


def pod(cluster, name, *containers, **spec):
    cluster.create("pods", {"metadata": {"name": name}, "spec": {"containers": containers} | spec})


def state(cluster, name):
    return cluster.get("pods", name)["status"].get("containerStatuses", [{}])[0]


def wait(node, condition, what):
    node.sh(f"kubectl wait --for condition={condition} {what} --timeout 170s")


def shop(cluster, greeting):
    """The spec of a pod that serves a page, which its init container has put together."""
    if not cluster.get("secrets", "key"):
        cluster.create("configmaps", {"metadata": {"name": "page"}, "data": {"title": "shop"}})
        cluster.create("secrets", {"metadata": {"name": "key"}, "stringData": {"key": "sesame"}})
    mounts = [{"name": name, "mountPath": "/" + name} for name in ["www", "page", "key"]]
    web = container(
        "web",
        "rm -f /www/ill; " + SERVE,
        volumeMounts=mounts,
        env=[
            {"name": "GREETING", "value": greeting},
            {"name": "KEY", "valueFrom": {"secretKeyRef": {"name": "key", "key": "key"}}},
        ],
        readinessProbe={"httpGet": {"port": 8080}, "periodSeconds": 1, "timeoutSeconds": 30},
        livenessProbe={"exec": {"command": ["test", "!", "-e", "/www/ill"]}, "periodSeconds": 2, "timeoutSeconds": 60},
    )
    return {
        "initContainers": [container("prepare", "cat /page/title /key/key >/www/index.html", volumeMounts=mounts)],
        "containers": [web],
        "volumes": [
            {"name": "www", "emptyDir": {}},
            {"name": "page", "configMap": {"name": "page"}},
            {"name": "key", "secret": {"secretName": "key"}},
        ],
    }


def use(node, name):
    """What people do with a pod of `shop`."""
    until(lambda: node.sh(f"kubectl logs {name}") == "serving hello")
    same(
        node.sh(f"kubectl exec {name} -- sh -c 'echo $KEY $(id -u) $(hostname); exit 7'", status=7),
        f"sesame 1000 {name}",
    )
    node.refuses(f"kubectl exec {name} -- touch /tmp/file", "Read-only")
    node.sh(f"kubectl exec {name} -- test -s /var/run/secrets/kubernetes.io/serviceaccount/token")
    assert "/dev/pts/" in node.sh(f"script -qec 'kubectl exec -it {name} -- tty' /dev/null")
    node.sh(f"""head -c 1000000 /dev/urandom >sent; kubectl cp sent {name}:/www/data
        kubectl cp {name}:/www/data received; cmp sent received""")
    port = free_port()
    node.spawn(f"kubectl port-forward {name} {port}:8080 >/dev/null")
    until(lambda: node.result(f"curl -s 127.0.0.1:{port}").stdout == "shopsesame")
    node.sh(f"curl -s 127.0.0.1:{port}/data | cmp - sent")


def kill_the_runtime():
    """Returns when the cluster has started another."""
    before = read(KUBELET + "/aetherd.pid")
    os.kill(int(before), signal.SIGKILL)
    until(lambda: read(KUBELET + "/aetherd.pid") not in ["", before])


@scenario
def a_deployment_from_start_to_end(node):
    with namespace(node) as cluster:

        def roll_out(greeting):
            labels = {"app": "shop"}
            template = {"metadata": {"labels": labels}, "spec": shop(cluster, greeting)}
            spec = {"replicas": 2, "selector": {"matchLabels": labels}, "template": template}
            deployment = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "shop"}, "spec": spec}
            node.sh("kubectl apply --validate=false -f -", json.dumps(deployment))
            node.sh("kubectl rollout status deployment/shop --timeout 170s")
            until(lambda: len(cluster.list("pods")) == 2)
            return [(item["metadata"]["name"], item["status"]["podIP"]) for item in cluster.list("pods")]

        (first, _), (second, address) = roll_out("hello")
        use(node, first)
        same(node.sh(f"kubectl exec {first} -- wget -qO- {address}:8080"), "shopsesame")
        node.sh(f"kubectl exec {second} -- touch /www/ill")
        until(lambda: state(cluster, second)["restartCount"] == 1)
        same(node.sh(f"kubectl logs --previous {second}"), "serving hello\nbye")
        for name, _ in roll_out("again"):
            same(node.sh(f"kubectl logs {name}"), "serving again")
        node.sh("kubectl delete deployment shop")
        until(lambda: not cluster.list("pods"))


@scenario
def jobs_failures_and_grace(node):
    with namespace(node) as cluster:
        template = {"spec": {"restartPolicy": "Never", "containers": [container("count", "seq 3")]}}
        spec = {"completions": 2, "parallelism": 2, "template": template}
        cluster.submit({"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "count"}, "spec": spec})
        pod(cluster, "hungry", container("main", "exec tail /dev/zero", resources={"limits": {"memory": "32Mi"}}))
        pod(cluster, "failing", container("main", "echo why >/dev/termination-log; exit 3"), restartPolicy="Never")
        pod(cluster, "deaf", container("main", "trap 'echo not yet' TERM; echo up; while :; do sleep 1; done"))
        wait(node, "Complete", "job/count")
        same(node.sh("kubectl logs job/count"), "1\n2\n3")
        ended = until(lambda: state(cluster, "failing").get("state", {}).get("terminated"))
        same((ended["exitCode"], ended["message"]), (3, "why\n"))
        until(lambda: state(cluster, "hungry").get("restartCount"))
        same(state(cluster, "hungry")["lastState"]["terminated"]["reason"], "OOMKilled")
        wait(node, "Ready", "pod/deaf")
        log = node.spawn("kubectl logs -f deaf", stdout=subprocess.PIPE).stdout
        same(log.readline(), "up\n")
        cluster.delete("pods", "deaf", grace=5)
        same(log.readline(), "not yet\n")
        until(lambda: not cluster.get("pods", "deaf"))


@scenario
def volumes_and_figures(node):
    needs_our_kubelet("it asks the kubelet for figures")
    with namespace(node) as cluster:
        claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
        cluster.create("persistentvolumeclaims", {"metadata": {"name": "data"}, "spec": claim})
        cluster.create("configmaps", {"metadata": {"name": "page"}, "data": {"title": "old"}})
        volumes = [
            {"name": "data", "persistentVolumeClaim": {"claimName": "data"}},
            {"name": "page", "configMap": {"name": "page"}},
        ]
        mounts = [{"name": "data", "mountPath": "/data", "subPath": "own"}, {"name": "page", "mountPath": "/page"}]
        for name in ["first", "second"]:
            writer = container("main", f"echo {name} >>/data/names; exec sleep 1000", volumeMounts=mounts)
            pod(cluster, name, writer, volumes=volumes, securityContext={"fsGroup": 2000})
            wait(node, "Ready", f"pod/{name}")
        until(lambda: node.sh("kubectl exec second -- cat /data/names") == "first\nsecond")
        cluster.patch("configmaps", "page", {"data": {"title": "new"}})
        until(lambda: node.sh("kubectl exec second -- cat /page/title") == "new")

        def figures():
            pods = cluster.must("GET", "/api/v1/nodes/aether-test/proxy/stats/summary")["pods"] or []
            own = [item for item in pods if item["podRef"]["namespace"] == cluster.namespace]
            return [each.get("memory", {}).get("workingSetBytes", 0) for item in own for each in item["containers"]]

        until(lambda: len(found := figures()) == 2 and min(found) > 0)


@scenario
def pods_outlive_the_runtime(node):
    needs_our_kubelet("it kills the container runtime")
    with namespace(node) as cluster:
        pod(cluster, "counter", container("main", "i=0; while :; do i=$((i+1)); echo $i; usleep 50000; done"))
        pod(
            cluster,
            "ending",
            container("main", "trap 'exit 9' USR1; echo $$$$ >/dev/shm/pid; sleep 1000 & wait"),
            restartPolicy="Never",
        )
        wait(node, "Ready", "pod/counter pod/ending")
        before = state(cluster, "counter")["containerID"]
        kill_the_runtime()
        until(
            lambda: (
                node.succeeds("kubectl exec ending -- sh -c 'kill -USR1 $(cat /dev/shm/pid)'")
                or "terminated" in state(cluster, "ending")["state"]
            )
        )
        same(until(lambda: state(cluster, "ending")["state"].get("terminated"))["exitCode"], 9)
        lines = node.sh("kubectl logs counter").split()
        same(lines, [str(number + 1) for number in range(len(lines))])
        same((state(cluster, "counter")["containerID"], state(cluster, "counter")["restartCount"]), (before, 0))


@scenario
def a_pod_in_a_machine(node):
    needs_our_kubelet("it uses the runtime handler aether-machine")
    if not os.path.exists(os.environ["AETHER_PROGRAMS"] + "/guest/id"):
        raise Skipped("there is no guest image")
    with namespace(node) as cluster:
        spec = shop(cluster, "hello") | {"runtimeClassName": "aether-machine"}
        cluster.create("pods", {"metadata": {"name": "own"}, "spec": spec})
        pod(cluster, "client", container("main", "exec sleep 1000"))
        wait(node, "Ready", "pod/client pod/own")
        assert node.sh("kubectl exec own -- cat /proc/sys/kernel/random/boot_id") != read(
            "/proc/sys/kernel/random/boot_id"
        )
        use(node, "own")
        address = cluster.get("pods", "own")["status"]["podIP"]
        same(node.sh(f"kubectl exec client -- wget -qO- {address}:8080"), "shopsesame")
        kill_the_runtime()
        until(lambda: node.succeeds("kubectl exec own -- touch /www/ill"))
        until(lambda: state(cluster, "own")["restartCount"] == 1)
        same(node.sh("kubectl logs --previous own"), "serving hello\nbye")
        node.sh("kubectl delete pod own")
        same(os.listdir(KUBELET + "/state/machines/machines"), [])


main()
