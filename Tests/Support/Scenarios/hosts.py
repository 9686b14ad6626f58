"""A cluster whose nodes have a network namespace each, on a bridge in that of the scenario."""

import base64
import functools
import http.client
import json
import os
import re
import signal
import subprocess

from cluster import Cluster
from node import read, scenario, until, write

LAN = "192.168.77"
ROUTES = {"http": ["0.0.0.0:7080"], "https": ["0.0.0.0:7843"]}


def sh(command):
    subprocess.run(["sh", "-ec", command], check=True)


class Hosts(Cluster):
    def __init__(self):
        super().__init__()
        self.holders, self.addresses, self.key = {}, {}, base64.b64encode(os.urandom(32)).decode()
        sh(f"ip link add lan type bridge; ip address add {LAN}.254/24 dev lan; ip link set lan up")

    def __exit__(self, *failure):
        super().__exit__(*failure)
        for name, holder in self.holders.items():
            sh(f"ip link delete v{name}")
            holder.kill()
            holder.wait()
        sh("ip link delete lan")

    def enter(self, name):
        return f"nsenter -t {self.holders[name].pid} --net"

    def boot(self, name):
        """Gives the prefix of its commands."""
        holder = self.holders[name] = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "sleep", "infinity"])
        until(lambda: os.readlink(f"/proc/{holder.pid}/ns/net") != os.readlink("/proc/self/ns/net"))
        sh(f"ip link add v{name} type veth peer name eth0 netns {holder.pid}; ip link set v{name} master lan up")
        sh(f"{self.enter(name)} sh -ec 'ip link set lo up; ip link set eth0 up'")
        self.readdress(name, len(self.holders))
        return self.enter(name)

    def readdress(self, name, number):
        self.addresses[name] = f"{LAN}.{number}"
        sh(f"{self.enter(name)} sh -ec 'ip address flush dev eth0; ip address add {LAN}.{number}/24 dev eth0'")

    def plane(self, name, etcd=None, cluster=None, user=None, programs=None, **configuration):
        if etcd:
            configuration["store"] = etcd.store(insecure=True, timeoutSeconds=3, **user or {})
        member = self.control_plane(name, self.boot(name), "0.0.0.0", False, cluster=cluster or {}, **{"routes": ROUTES} | configuration)
        if etcd:
            member.configuration["cluster"]["keyFile"] = write(member.folder + "/cluster.key", self.key)
            os.chmod(member.folder + "/cluster.key", 0o600)
        member.use(programs)
        member.start()
        self.wait_connected(name)
        return member

    def add_worker(self, name, **options):
        return self.worker(name, self.boot(name), **options)

    def wait_for_tunnels(self, *names):
        names = set(names or self.members)
        until(lambda: all(set(self.status(name).get("overlay", {}).get("peers", [])) >= names - {name} for name in names))

    def tunnel(self, name):
        return json.loads(read(self[name].root + "/cluster/peers.json"))["link"]

    def cut_off(self, name):
        sh(f"ip link set v{name} nomaster")

    def reconnect(self, name):
        sh(f"ip link set v{name} master lan")

    def power_off(self, name):
        self.cut_off(name)
        self[name].kill()
        self[name].sh(f"{self.enter(name)} aetherd end-work --root {self[name].root}")

    def power_on(self, name):
        self.reconnect(name)
        self[name].start()

    def stop(self, name):
        """Only the daemon."""
        self[name].daemon.terminate()
        self[name].daemon.wait()

    def apply(self, *documents, wait="--wait --timeout 120s", prefix=""):
        self.leader.sh(f"{prefix} aether apply -f - {wait}", "\n---\n".join(map(json.dumps, documents)))

    def replicas(self, name):
        """The nodes of a pod's replicas, by the last part of their names."""
        cells = [each["metadata"] for each in self.leader.get("cells")["items"]]
        return {each["name"].split("/")[1]: each["labels"].get("aether/node") for each in cells if re.fullmatch(name + "/[^/]+", each["name"])}

    def visit(self, name, path="/", headers=None, timeout=20):
        """The status and the content of an answer of the route web.localhost on a node; 0 without one."""
        connection = http.client.HTTPConnection(self.addresses[name], 7080, timeout=timeout)
        try:
            connection.request("GET", path, headers={"host": "web.localhost"} | (headers or {}))
            response = connection.getresponse()
            return response.status, response.read().decode()
        except OSError as error:
            return 0, str(error)
        finally:
            connection.close()

    def load(self, *names, path="/"):
        return Load(self, names, path)


class Load:
    """Runs wrk against the route on these nodes, and expects every request to succeed."""

    def __init__(self, hosts, names, path):
        options = "-t1 -c4 -d1h --timeout 9s -H 'Host: web.localhost'"
        self.runs = [hosts.leader.spawn(f"nice wrk {options} http://{hosts.addresses[name]}:7080{path}", stdout=subprocess.PIPE) for name in names]

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        for run in self.runs:
            run.send_signal(signal.SIGINT)
        for report in [run.communicate()[0] for run in self.runs]:
            assert failure or int(re.search(r"(\d+) requests in", report)[1]) > 10 and not re.search("Socket errors|Non-2xx", report), report


def document(kind, name, placement=None, labels=None, **spec):
    metadata = {"name": name, "labels": labels or {}} | ({"placement": placement} if placement else {})
    return {"kind": kind, "metadata": metadata, "spec": spec}


def on_hosts(workers=2, **configuration):
    """Makes a scenario of a function that takes Hosts: c1, w1, w2 and so on, with tunnels."""

    def register(function):
        @scenario
        @functools.wraps(function)
        def run(_):
            with Hosts() as hosts:
                hosts.plane("c1", **configuration)
                for number in range(1, workers + 1):
                    hosts.add_worker(f"w{number}")
                hosts.wait_for_tunnels()
                function(hosts)

        return function

    return register
