"""A node for the cluster of control_plane.py: a real kubelet and its aetherd, with a network and logs of their own."""

import contextlib
import os
import shutil
import subprocess

from chats import kill
from kubernetes_real import KUBELET
from node import read
from real_cluster import Cluster


class WorkerNode(Cluster):
    def __init__(self, name, number):
        super().__init__(os.path.dirname(shutil.which("kubelet")))
        self.name = name
        self.address = f"10.99.0.{10 + number}"
        self.pod_range = f"10.244.{number}.0/24"

    def start(self):
        self.share_folder()
        self.make_credentials()
        self.make_namespaces()
        self.start_runtime()
        # Images are loaded into every runtime that has such a name.
        os.symlink(self.node.root, f"{KUBELET}/state-{self.name}")
        self.start_kubelet()

    def make_credentials(self):
        self.node.sh(f"""umask 077; cp {KUBELET}/ca.crt {KUBELET}/kubeconfig .
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN={self.name} \
                -CA ca.crt -CAkey {KUBELET}/ca.key -addext basicConstraints=CA:FALSE \
                -addext subjectAltName=IP:{self.address} -keyout server.key -out server.crt""")

    def make_namespaces(self):
        holder = self.node.spawn(
            "unshare --net --mount --propagation unchanged sh -c 'echo; exec sleep infinity'", stdout=subprocess.PIPE
        )
        holder.stdout.readline()
        self.enter = f"nsenter --target {holder.pid} --net --mount env --chdir {self.folder}"
        # A kubelet deletes the logs of pods that it does not know.
        setup = f"""mkdir var-log; mount --make-private /var/log; mount --bind var-log /var/log
            ip link set lo up; ip address add {self.address}/24 dev uplink; ip link set uplink up"""
        self.node.sh(f"""ip link add {self.name} type veth peer name uplink netns {holder.pid}
            ip link set {self.name} master node up
            {self.enter} sh -ec '{setup}'""")

    def wait_until_ready(self):
        self.wait(f"kubectl wait --for condition=Ready node/{self.name} --timeout 5s")
        self.wait(f"kubectl get node {self.name} -o json | jq -e '.spec.taints == null'")

    def cut_power(self):
        """Ends the kubelet, the runtime and all containers. The link goes first, so that no connection is closed."""
        self.node.sh(f"ip link set {self.name} down")
        for child in reversed(self.node.children[1:]):
            child.kill()
        groups = [path for top in self.hierarchies for path, _, _ in os.walk(f"{top}/{self.group}")]
        for group in groups + self.node.groups():
            with contextlib.suppress(FileNotFoundError):
                kill(int(pid) for pid in read(group + "/cgroup.procs").split())
        self.node.sh(f"{self.enter} aetherd end-work --root {self.node.root}")
