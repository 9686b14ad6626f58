"""A namespace of a real cluster, for the scenarios of `make test-kubernetes`. Nothing outside of it is changed."""

import base64
import glob
import json
import os
import secrets
import ssl
import subprocess
import sys

from kubernetes_server import Client
from node import Skipped, read, until, write

# The folder of real_cluster.py; `None` for the cluster of a user.
KUBELET = os.environ.get("AETHER_TEST_KUBELET")
# For that one: where this machine can push images, and the cluster can pull them.
REGISTRY = None if KUBELET or "AETHER_TEST_KUBECONFIG" not in os.environ else os.environ.get("KUBERNETES_REGISTRY")
EVERYTHING = [{"apiGroups": ["*"], "resources": ["*"], "verbs": ["*"]}]

# Outside of that cluster's network namespace, its address is somebody else's.
if KUBELET and read(KUBELET + "/network") != os.readlink("/proc/self/ns/net"):
    sys.exit("AETHER_TEST_KUBELET is set, but this is not the network of that cluster")


def needs_our_kubelet(why):
    if not KUBELET:
        raise Skipped(f"{why}, which needs the cluster that is started without KUBECONFIG")


def image_name(name):
    """In the user's registry it has a new tag, since nodes keep what they have pulled."""
    return f"{REGISTRY}/aether-test-{name}:{secrets.token_hex(4)}" if REGISTRY else f"aether.test/{name}:1"


def load_image(node, archive):
    needs_our_kubelet("it loads an image into the node")
    for socket in glob.glob(KUBELET + "/state*/run/aetherd.sock"):
        node.sh(f"AETHER_SERVER=unix://{socket} aether image import --owner system:kubernetes {archive}")


class RealCluster(Client):
    """Makes `kubectl` in the node's shell work in the namespace."""

    def __init__(self, node, rules=None, level="restricted"):
        self.node, self.namespace = node, "aether-test-" + secrets.token_hex(4)
        view = f"KUBECONFIG='{os.environ['AETHER_TEST_KUBECONFIG']}' kubectl config view --minify --flatten -o json"
        self.admin = json.loads(subprocess.check_output(view, shell=True))
        self.admin["contexts"][0]["context"]["namespace"] = self.namespace
        node.environment["KUBECONFIG"] = self.keep("admin.kubeconfig", self.admin)
        labels = {"pod-security.kubernetes.io/enforce": level}
        self.submit({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.namespace, "labels": labels}})
        until(lambda: node.succeeds("kubectl get serviceaccount default"))
        self.kubeconfig = self.kubeconfig_of(self.account("daemon", rules or EVERYTHING))
        cluster = self.admin["clusters"][0]["cluster"]
        authority = base64.b64decode(cluster.get("certificate-authority-data", "")).decode()
        token = self.admin["users"][0]["user"].get("token") or self.account("scenario", EVERYTHING)
        context = ssl.create_default_context(cadata=authority or None)
        super().__init__(cluster["server"].rstrip("/"), context, token, self.namespace)

    def keep(self, name, content):
        path = write(f"{self.node.folder}/{name}", "")
        os.chmod(path, 0o600)
        return write(path, json.dumps(content))

    def submit(self, *items):
        self.node.sh(
            "kubectl create --validate=false -f -", json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
        )

    def account(self, name, rules):
        """Returns its token."""
        rbac = {"apiVersion": "rbac.authorization.k8s.io/v1", "metadata": {"name": name}}
        subject = {"kind": "ServiceAccount", "name": name, "namespace": self.namespace}
        role = {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": name}
        self.submit(
            {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": name}},
            rbac | {"kind": "Role", "rules": rules},
            rbac | {"kind": "RoleBinding", "subjects": [subject], "roleRef": role},
        )
        return self.token_of(name)

    def token_of(self, account):
        request = {"apiVersion": "authentication.k8s.io/v1", "kind": "TokenRequest", "spec": {}}
        path = f"/api/v1/namespaces/{self.namespace}/serviceaccounts/{account}/token"
        return json.loads(self.node.sh(f"kubectl create --raw {path} -f -", json.dumps(request)))["status"]["token"]

    def kubeconfig_of(self, token):
        user = {"name": self.admin["users"][0]["name"], "user": {"token": token}}
        return self.keep("kubeconfig", self.admin | {"users": [user]})

    def add_image(self, name, folder, entrypoint=()):
        if not KUBELET and not REGISTRY:
            raise Skipped("set KUBERNETES_REGISTRY to a registry from which the cluster can pull")
        words = " ".join(f"--config.entrypoint='{word}'" for word in entrypoint)
        self.node.sh(f"""rm -rf loaded loaded.tar; umoci init --layout loaded; umoci new --image loaded:1
            umoci insert --image loaded:1 {folder} /; umoci config --image loaded:1 {words}""")
        if REGISTRY:
            # In the user's environment, which has the login.
            verifies = f"--dest-tls-verify={not REGISTRY.startswith('127.0.0.1:')}"
            source = f"oci:{self.node.folder}/loaded:1"
            subprocess.run(["skopeo", "copy", "-q", verifies, source, "docker://" + name], check=True)
        else:
            self.node.sh(f"skopeo copy -q oci:loaded:1 docker-archive:loaded.tar:{name}")
            load_image(self.node, "loaded.tar")

    def close(self):
        self.node.sh(f"kubectl delete namespace {self.namespace} --wait=false")
