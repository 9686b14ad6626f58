"""Aether itself in the cluster, from the files in deploy/."""

import json
import os
import shutil

from kubernetes_real import load_image, needs_our_kubelet
from node import PROGRAMS, PROJECT, Skipped, free_port, main, same, scenario, until

IMAGE, BOX = "registry.example.com/aether:0.3.0", "aether.test/installation-box:1"


def prepare(node):
    """Loads the archive in AETHER_IMAGE, or else an image with the built programs, which needs no network."""
    needs_our_kubelet("it creates objects outside of one namespace")
    node.environment["KUBECONFIG"] = os.environ["AETHER_TEST_KUBECONFIG"]

    def load(name):
        node.sh(f"""rm -rf oci image.tar; umoci init --layout oci; umoci new --image oci:1
            umoci insert --image oci:1 root /; skopeo copy -q oci:oci:1 docker-archive:image.tar:{name}""")
        load_image(node, "image.tar")

    node.sh("mkdir -p root/bin; cp /bin/busybox root/bin; chroot root /bin/busybox --install -s /bin")
    load(BOX)
    if archive := os.environ.get("AETHER_IMAGE"):
        return load_image(node, os.path.abspath(archive))
    node.sh(f"""mkdir -p root/usr/bin root/usr/lib/aether
        for name in aetherd aether; do strip -o root/usr/bin/$name {PROGRAMS}/$name; done
        cp {PROGRAMS}/aether-agent $AETHER_INIT {PROJECT}/.build/wasmtime/lib/libwasmtime.so root/usr/lib/aether
        loaded=$(ls /usr/lib/*-linux-gnu/lib{{curl.so.4,archive.so.13}})
        ldd {PROGRAMS}/aetherd {PROGRAMS}/aether $loaded | grep -o '[[:space:]]/[^ ]*' | sort -u |
            xargs cp -L --parents -t root $loaded""")
    return load(IMAGE)


def aether(namespace, number=0):
    return f"kubectl -n {namespace} exec -i aether-{number} -- aether"


def runs_a_pod(node, namespace, work):
    node.sh(f"kubectl -n {namespace} rollout status statefulset/aether --timeout 170s")
    container = {"name": "main", "image": BOX, "pull": "never", "command": ["sh", "-c", "echo hello; exec sleep 1000"]}
    pod = {"kind": "Pod", "metadata": {"name": "shop"}, "spec": {"containers": [container]}}
    node.sh(f"{aether(namespace)} apply -f -", json.dumps(pod))
    node.sh(f"{aether(namespace)} wait pod shop --for phase=Running --timeout 150s")
    until(lambda: "hello" in node.result(f"{aether(namespace)} logs shop").stdout)
    return pods(node, work)


def pods(node, namespace):
    (uid,) = node.sh(f"kubectl -n {namespace} get pods -o jsonpath='{{.items[*].metadata.uid}}'").split()
    return uid


def explain(node, namespace):
    print(node.result(f"kubectl get pods -A; kubectl -n {namespace} logs aether-0 --tail 20").stdout)


@scenario
def kustomize_installs_a_control_plane(node):
    prepare(node)
    try:
        node.sh(f"kubectl apply -k {PROJECT}/deploy/kustomize")
        before = runs_a_pod(node, "aether", "aether-work")
        may = "kubectl auth can-i --as system:serviceaccount:aether:aether"
        for action in ["get secrets -n aether", "create pods -n default", "delete resourcequotas -n aether-work"]:
            same(node.sh(f"{may} {action}", status=1), "no")
        node.sh("kubectl -n aether delete pod aether-0")
        until(
            lambda: node.succeeds(
                f"{aether('aether')} wait pod shop --for phase=Running --timeout 60s || (sleep 1; false)"
            )
        )
        same(pods(node, "aether-work"), before)
    except Exception:
        explain(node, "aether")
        raise
    finally:
        node.result(f"kubectl delete --wait=false -k {PROJECT}/deploy/kustomize")


@scenario
def helm_installs_two_on_etcd(node):
    if not shutil.which("helm"):
        raise Skipped("Helm is not installed")
    prepare(node)
    url = f"https://10.99.0.1:{free_port()}"
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    node.sh(f"""{new} -subj /CN=etcd-ca -keyout ca.key -out ca.crt; openssl rand -base64 32 >key
        {new} -subj /CN=etcd -CA ca.crt -CAkey ca.key -keyout tls.key -out tls.crt -addext subjectAltName=IP:10.99.0.1
        kubectl create namespace planes; kubectl label namespace planes pod-security.kubernetes.io/enforce=restricted
        kubectl -n planes create secret generic key --from-file key
        kubectl -n planes create secret generic etcd --from-file ca.crt,tls.crt,tls.key""")
    node.spawn(
        f"etcd --listen-client-urls {url} --advertise-client-urls {url} --listen-peer-urls http://127.0.0.1:{free_port()} "
        "--cert-file tls.crt --key-file tls.key --trusted-ca-file ca.crt --client-cert-auth >etcd.log 2>&1"
    )
    values = f"replicas=2,keySecret=key,etcd.endpoints={{{url}}},etcd.tlsSecret=etcd,work.namespace=planes-work"
    try:
        node.sh(f"helm install aether {PROJECT}/deploy/helm/aether -n planes --set '{values}'")
        before = runs_a_pod(node, "planes", "planes-work")
        node.sh("kubectl -n planes delete pod aether-0")
        until(lambda: "hello" in node.result(f"{aether('planes', 1)} logs shop || sleep 1").stdout)
        same(pods(node, "planes-work"), before)
    except Exception:
        explain(node, "planes")
        raise
    finally:
        node.result("helm uninstall aether -n planes || true; kubectl delete --wait=false namespace planes")


main()
