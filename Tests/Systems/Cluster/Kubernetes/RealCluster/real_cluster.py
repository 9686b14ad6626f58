"""Starts a Kubernetes cluster of one node whose container runtime is aetherd, runs a command, and removes the cluster.

Usage: real_cluster.py FOLDER_OF_PROGRAMS COMMAND...

The cluster and the command have a network and mount namespace of their own. The command gets what kubernetes_real.py
reads: AETHER_TEST_KUBECONFIG, and AETHER_TEST_KUBELET, the folder with the logs and the state of the runtime.
There is no kube-proxy, so the only service address that answers is that of the API. CoreDNS runs if it is on the PATH.
"""

import glob
import json
import os
import re
import secrets
import shutil
import signal
import subprocess
import sys
import threading

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)) + "/../../../../Support/Scenarios")
from node import PATIENCE, Node, read, until, write

NAME, ADDRESS, SERVICE, PODS = "aether-test", "10.99.0.1", "10.96.0.1", "10.244.0.0/24"
VOLUMES = 200
# A kubelet sets these for the whole machine unless they have these values. It sees files in their place.
TUNABLES = {
    "vm/overcommit_memory": 1,
    "vm/panic_on_oom": 0,
    "kernel/panic": 10,
    "kernel/panic_on_oops": 1,
    "kernel/keys/root_maxkeys": 1000000,
    "kernel/keys/root_maxbytes": 25000000,
}


class Cluster:
    name = NAME
    address = ADDRESS
    pod_range = PODS
    # The words that run a command in the namespaces of the node.
    enter = ""

    def __init__(self, programs):
        self.node, self.is_ending, self.keeper = Node(), threading.Event(), None
        self.folder, self.group = (self.node.folder, "aether-kubelet-" + secrets.token_hex(4))
        self.variables = {
            "AETHER_TEST_KUBECONFIG": self.folder + "/kubeconfig",
            "AETHER_TEST_KUBELET": self.folder,
            "PATH": f"{programs}:{os.environ['PATH']}",
        }
        self.node.environment |= {
            "PATH": f"{programs}:{self.node.environment['PATH']}",
            "KUBECONFIG": self.folder + "/kubeconfig",
            "HOME": self.folder,
        }
        self.minor = int(re.search(r"v1\.(\d+)", self.node.sh("kubelet --version"))[1])
        if self.minor == 20:
            # With any runtime, a deleted pod may stay until this kubelet next collects garbage, which it does once a minute
            # (kubernetes/kubernetes 97288).
            self.variables["AETHER_PATIENCE"] = str(max(150, PATIENCE))
        self.hierarchies = [
            fields[1]
            for fields in map(str.split, read("/proc/mounts").splitlines())
            if fields[2] in ("cgroup", "cgroup2") and fields[1].startswith("/sys/fs/cgroup")
        ]

    def file(self, name, content):
        path = f"{self.folder}/{name}"
        os.makedirs(os.path.dirname(path), exist_ok=True)
        return write(path, content if isinstance(content, str) else json.dumps(content))

    def spawn(self, program, flags, prefix=""):
        words = " ".join(f"--{name}={value}" for name, value in flags.items())
        self.node.spawn(f"{prefix} {program} {words} >>{program}.log 2>&1", start_new_session=True)

    def wait(self, command):
        """Five times as patient as `until`."""
        for attempt in reversed(range(5)):
            try:
                return until(lambda: self.succeeds(command))
            except TimeoutError:
                if not attempt:
                    raise

    def succeeds(self, command):
        ended = [child.args[-1] for child in self.node.children if child.poll() is not None]
        assert not ended, f"ended: {ended}"
        return self.node.succeeds(command + " || { sleep 0.5; false; }")

    def share_folder(self):
        # Shared, so that the runtime sees the volumes that the kubelet mounts.
        self.node.sh(f"mount --bind {self.folder} {self.folder}; mount --make-shared {self.folder}")

    def add_network(self):
        self.node.sh(f"""mkdir -p var-log; mount --bind var-log /var/log
            ip link set lo up; ip link add node type bridge; ip link set node up
            ip address add {ADDRESS}/32 dev node; ip address add {SERVICE}/32 dev node""")
        self.file("network", os.readlink("/proc/self/ns/net"))

    def start(self):
        self.share_folder()
        self.add_network()
        self.make_credentials()
        self.start_control_plane()
        self.start_dns()
        self.start_runtime()
        self.start_kubelet()
        self.add_classes()
        self.wait(
            f"kubectl get node {NAME} -o json | jq -e '.spec.taints == null' && kubectl get serviceaccount default"
        )
        self.wait(f"kubectl wait --for condition=Ready node/{NAME} --timeout 5s")
        self.keeper = threading.Thread(target=self.keep_runtime)
        self.keeper.start()

    def make_credentials(self):
        new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        leaf = f"{new} -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE"
        self.node.sh(f"""umask 077; {new} -subj /CN=test -keyout ca.key -out ca.crt
            {leaf} -subj /O=system:masters/CN=admin -keyout admin.key -out admin.crt
            {leaf} -subj /CN=server -keyout server.key -out server.crt \
                -addext subjectAltName=IP:{ADDRESS},IP:{SERVICE},DNS:kubernetes.default.svc
            openssl genrsa -out accounts.key 2048; touch tokens.csv kubeconfig""")
        token = secrets.token_hex(16)
        self.file("tokens.csv", f"{token},admin,admin,system:masters\n")
        cluster = {"server": f"https://{ADDRESS}", "certificate-authority": "ca.crt"}
        self.file(
            "kubeconfig",
            {
                "apiVersion": "v1",
                "kind": "Config",
                "clusters": [{"name": "test", "cluster": cluster}],
                "users": [{"name": "admin", "user": {"token": token}}],
                "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin"}}],
                "current-context": "test",
            },
        )

    def start_control_plane(self, server=(), scheduler=(), manager=()):
        """The arguments are further flags of the three programs."""
        etcd = "http://127.0.0.1:22379"
        self.spawn(
            "etcd",
            {
                "data-dir": "etcd",
                "listen-client-urls": etcd,
                "advertise-client-urls": etcd,
                "listen-peer-urls": "http://127.0.0.1:22380",
            },
        )
        self.spawn(
            "kube-apiserver",
            {
                "etcd-servers": etcd,
                "advertise-address": ADDRESS,
                # With the address of the service `kubernetes` on an interface, that is all that pods need.
                "secure-port": 443,
                "service-cluster-ip-range": SERVICE + "/16",
                "tls-cert-file": "server.crt",
                "tls-private-key-file": "server.key",
                "client-ca-file": "ca.crt",
                "token-auth-file": "tokens.csv",
                "authorization-mode": "RBAC",
                "enable-admission-plugins": "OwnerReferencesPermissionEnforcement",
                "service-account-issuer": "https://kubernetes.default.svc",
                "service-account-key-file": "accounts.key",
                "service-account-signing-key-file": "accounts.key",
                "kubelet-certificate-authority": "ca.crt",
                "kubelet-client-certificate": "admin.crt",
                "kubelet-client-key": "admin.key",
                "kubelet-preferred-address-types": "InternalIP",
            }
            | dict(server),
        )
        self.wait("kubectl get --raw /readyz")
        common = {"kubeconfig": "kubeconfig", "leader-elect": "false", "secure-port": 0}
        common |= {"port": 0} if self.minor < 23 else {}
        self.spawn("kube-scheduler", common | dict(scheduler))
        self.spawn(
            "kube-controller-manager",
            common
            | {
                "root-ca-file": "ca.crt",
                "service-account-private-key-file": "accounts.key",
                "flex-volume-plugin-dir": "flex",
                # On a busy machine the node must not count as lost.
                "node-monitor-grace-period": "5m",
            }
            | dict(manager),
        )

    def start_dns(self):
        if shutil.which("coredns"):
            zone = f"kubernetes cluster.local {{\nkubeconfig {self.folder}/kubeconfig test\n}}"
            self.spawn("coredns", {"conf": self.file("Corefile", f".:53 {{\nbind {ADDRESS}\nerrors\n{zone}\n}}\n")})

    def start_runtime(self):
        addresses = {"type": "host-local", "subnet": self.pod_range, "dataDir": self.folder + "/addresses"}
        bridge = {"type": "bridge", "bridge": "pods", "isDefaultGateway": True, "ipam": addresses}
        self.file("cni/pods.conflist", {"cniVersion": "0.4.0", "name": "pods", "plugins": [bridge]})
        self.node.start(self.enter, cri={"cni": {"configurations": self.folder + "/cni"}})
        self.file("aetherd.pid", str(self.node.daemon.pid))

    def keep_runtime(self):
        """As a service manager does, for scenarios that kill it."""
        while not self.is_ending.wait(0.2):
            if self.node.daemon.poll() is not None:
                self.start_runtime()

    def start_kubelet(self):
        for hierarchy in self.hierarchies:
            os.mkdir(f"{hierarchy}/{self.group}")
            for name in ["cpuset.cpus", "cpuset.mems"]:
                if os.path.exists(f"{hierarchy}/{name}"):
                    write(f"{hierarchy}/{self.group}/{name}", read(f"{hierarchy}/{name}"))
        configuration = {
            "apiVersion": "kubelet.config.k8s.io/v1beta1",
            "kind": "KubeletConfiguration",
            "cgroupDriver": "cgroupfs",
            "cgroupRoot": "/" + self.group,
            "tlsCertFile": "server.crt",
            "tlsPrivateKeyFile": "server.key",
            "authentication": {"x509": {"clientCAFile": "ca.crt"}},
            "volumePluginDir": self.folder + "/flex",
            "resolvConf": self.file("resolv.conf", ""),
            "failSwapOn": False,
            "makeIPTablesUtilChains": False,
            "imageGCHighThresholdPercent": 100,
            "evictionHard": {"memory.available": "1Mi"},
            "oomScoreAdj": int(read("/proc/self/oom_score_adj")),
            "syncFrequency": "10s",
        } | ({"failCgroupV1": False} if self.minor >= 31 else {})
        if shutil.which("coredns"):
            configuration |= {"clusterDNS": [ADDRESS], "clusterDomain": "cluster.local"}
        flags = {
            "config": self.file("kubelet.json", configuration),
            "kubeconfig": "kubeconfig",
            "root-dir": self.folder + "/kubelet",
            "cert-dir": self.folder + "/kubelet/pki",
            "hostname-override": self.name,
            "node-ip": self.address,
            "container-runtime-endpoint": f"unix://{self.node.root}/run/cri.sock",
        } | ({"container-runtime": "remote"} if self.minor < 24 else {})
        mounts = [
            f"mount --bind {self.file('tunables/' + name, str(value))} /proc/sys/{name}"
            for name, value in TUNABLES.items()
            if os.path.exists("/proc/sys/" + name)
        ]
        # Its sockets for device plugins have a fixed path.
        script = self.file("confine", "\n".join([*mounts, "mount -t tmpfs none /var/lib", 'exec "$@"']))
        self.spawn("kubelet", flags, prefix=f"{self.enter} unshare --mount --propagation unchanged sh -e {script}")

    def add_classes(self, nodes=(NAME,)):
        def item(version, kind, name, **fields):
            return {"apiVersion": version, "kind": kind, "metadata": {"name": name}} | fields

        # Emulated machines take many seconds for each pod.
        handler = "aether-machine" if os.environ.get("KUBERNETES_MACHINES") else "aether"
        storage = item("storage.k8s.io/v1", "StorageClass", "local", provisioner="kubernetes.io/no-provisioner")
        storage["metadata"]["annotations"] = {"storageclass.kubernetes.io/is-default-class": "true"}
        items = [
            storage | {"volumeBindingMode": "WaitForFirstConsumer"},
            item("node.k8s.io/v1", "RuntimeClass", "kata-fc", handler=handler),
            item("node.k8s.io/v1", "RuntimeClass", "aether-machine", handler="aether-machine"),
        ]
        here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": list(nodes)}]}
        for number in range(VOLUMES):
            os.makedirs(path := f"{self.folder}/volumes/{number}")
            spec = {
                "storageClassName": "local",
                "capacity": {"storage": "1Ti"},
                "accessModes": ["ReadWriteOnce"],
                "local": {"path": path},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}},
            }
            items.append(item("v1", "PersistentVolume", f"local-{number}", spec=spec))
        self.node.sh("kubectl create --validate=false -f -", json.dumps(item("v1", "List", "", items=items)))

    def remove(self):
        self.is_ending.set()
        if self.keeper:
            self.keeper.join()
        for child in reversed(self.node.children):
            child.kill()
            child.wait()
        self.node.result(f"aetherd end-work --root {self.node.root} || true; cd /; umount --lazy {self.folder}")
        self.node.remove()
        for hierarchy in self.hierarchies:
            for path, _, _ in os.walk(f"{hierarchy}/{self.group}", topdown=False):
                os.rmdir(path)


def main(kind=Cluster):
    if os.geteuid() != 0:
        sys.exit("a kubelet needs root")
    if sys.argv[1] != "--inside":
        unshare = ["unshare", "--net", "--mount", "--propagation", "private"]
        os.execvp("unshare", [*unshare, sys.executable, "-B", sys.argv[0], "--inside", *sys.argv[1:]])
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    cluster = kind(os.path.abspath(sys.argv[2]))
    try:
        cluster.start()
        print(f"Kubernetes 1.{cluster.minor} runs in {cluster.folder}", flush=True)
        sys.exit(subprocess.run(sys.argv[3:], env=os.environ | cluster.variables, check=False).returncode)
    except (AssertionError, TimeoutError):
        for path in glob.glob(cluster.folder + "/*log"):
            if os.path.isfile(path):
                before_stacks = read(path).partition("\ngoroutine ")[0]
                print(f"--- {os.path.basename(path)}\n{before_stacks[-1500:]}", file=sys.stderr)
        raise
    finally:
        cluster.remove()


if __name__ == "__main__":
    main()
