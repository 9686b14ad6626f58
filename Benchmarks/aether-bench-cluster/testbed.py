"""Daemons in network namespaces of their own, joined by a bridge, and a client of the first one."""

import concurrent.futures
import http.client
import json
import os
import socket
import subprocess
import sys
import threading
import time

from cluster import Cluster
from node import read, until

PATIENCE = 1800
ROOMY = {
    "rate": {"requestsPerSecond": 1000000, "burst": 1000000},
    "quotas": {"agents": 1000, "requests": 10000},
    "agents": {"spares": 0},
}


def wait(what, condition):
    end = time.monotonic() + PATIENCE
    while time.monotonic() < end:
        begin = time.monotonic()
        if value := condition():
            return value
        # Asking must not take the processors from what is measured.
        time.sleep(max(0.2, 3 * (time.monotonic() - begin)))
    sys.exit(f"timed out: {what}")


def in_parallel(function, items, at_once=8):
    with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
        return list(pool.map(function, items))


class Testbed(Cluster):
    """n1 is the control plane, at 10.99.0.1; n5 is behind NAT."""

    def __init__(self, count):
        super().__init__()
        self.count, self.holders, self.local = count, {}, threading.local()

    def namespace(self, name):
        holder = self.holders[name] = subprocess.Popen(["unshare", "-n", "sleep", "1d"])
        until(lambda: read(f"/proc/{holder.pid}/comm") == "sleep")
        return f"nsenter -t {holder.pid} -n"

    def run(self, name, script):
        subprocess.run(["nsenter", "-t", str(self.holders[name].pid), "-n", "sh", "-ec", script], check=True)

    def start(self):
        self.namespace("switch")
        self.run("switch", "ip link add switch type bridge; ip link set switch up")
        for number in range(1, self.count + 1):
            name = f"n{number}"
            prefix = self.namespace(name)
            self.run(
                "switch",
                f"ip link add {name} type veth peer name up0 netns {self.holders[name].pid}; "
                f"ip link set {name} master switch up",
            )
            self.run(name, f"ip link set lo up; ip link set up0 up; ip addr add 10.99.0.{number}/24 dev up0")
            if number == 5:
                prefix = self.behind_nat(name)
            if number == 1:
                self.control_plane(name, prefix, host="10.99.0.1", **ROOMY)
            else:
                self.worker(name, prefix, agents=ROOMY["agents"])

    def behind_nat(self, router):
        """A namespace that reaches the switch through that one, and that nothing there can reach."""
        prefix = self.namespace("private")
        self.run(
            router,
            f"ip link add down0 up type veth peer name up0 netns {self.holders['private'].pid}; "
            "ip addr add 10.98.0.1/24 dev down0; sysctl -qw net.ipv4.ip_forward=1; "
            "nft 'add table nat; add chain nat out { type nat hook postrouting priority 100; }; "
            "add rule nat out oifname up0 masquerade'",
        )
        self.run(
            "private",
            "ip link set lo up; ip link set up0 up; ip addr add 10.98.0.2/24 dev up0; ip route add default via 10.98.0.1",
        )
        return prefix

    def __exit__(self, *failure):
        super().__exit__(*failure)
        for holder in self.holders.values():
            holder.kill()
            holder.wait()

    def plug(self, name, is_in):
        """Out of the switch its packets are lost, and nobody is told."""
        self.run("switch", f"ip link set {name} {'master switch' if is_in else 'nomaster'}")

    def connect(self):
        connection = socket.socket(socket.AF_UNIX)
        connection.connect(self.leader.root + "/run/aetherd.sock")
        return connection

    def send(self, method, path, body=None):
        if body is not None and not isinstance(body, bytes):
            body, kind = json.dumps(body).encode(), "application/json"
        else:
            kind = "application/octet-stream"
        for is_last in [False, True]:
            if not getattr(self.local, "connection", None):
                self.local.connection = http.client.HTTPConnection("localhost")
                self.local.connection.sock = self.connect()
            try:
                self.local.connection.request(method, path, body, {"content-type": kind} if body else {})
                response = self.local.connection.getresponse()
                answer = response.read()
                if response.will_close:
                    self.local.connection = None
                return response.status, answer
            except (ConnectionResetError, BrokenPipeError):
                # It was idle for too long, or the daemon has restarted.
                self.local.connection = None
                if is_last:
                    raise

    def call(self, method, path, body=None):
        status, answer = self.send(method, path, body)
        assert status < 300, (method, path, status, answer[:400])
        return json.loads(answer)

    def apply(self, documents):
        for first in range(0, len(documents), 200):
            self.call("POST", "/v1/apply", documents[first : first + 200])

    def all(self, plural, selector=""):
        page, items = {"continue": ""}, []
        while "continue" in page:
            query = (f"&continue={page['continue']}" if page["continue"] else "") + (selector and f"&selector={selector}")
            page = self.call("GET", f"/v1/resources/{plural}?limit=1000{query}")
            items += page["items"]
        return items

    def processor_seconds(self, name):
        fields = read(f"/proc/{self[name].daemon.pid}/stat").rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def resident_mebibytes(self, name):
        return int(read(f"/proc/{self[name].daemon.pid}/statm").split()[1]) * os.sysconf("SC_PAGE_SIZE") / 2**20


class Watch:
    """Follows the changes of all resources, and keeps the node and the phase of each."""

    def __init__(self, testbed, query="", parses=True):
        self.socket, self.parses, self.count, self.states = testbed.connect(), parses, 0, {}
        self.end = None
        self.socket.sendall(
            f"GET /v1/watch?{query} HTTP/1.1\r\nHost: localhost\r\nConnection: upgrade\r\nUpgrade: websocket\r\n"
            "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n".encode()
        )
        self.stream = self.socket.makefile("rb")
        assert b" 101 " in (line := self.stream.readline()), line
        while self.stream.readline().strip():
            pass
        if parses:
            threading.Thread(target=self.follow, daemon=True).start()

    def follow(self):
        while len(head := self.stream.read(2)) == 2:
            size = head[1] if head[1] < 126 else int.from_bytes(self.stream.read(2 if head[1] == 126 else 8), "big")
            payload = self.stream.read(size)
            if head[0] & 15 == 9:
                self.socket.sendall(bytes([0x8A, 0x80 | size, 0, 0, 0, 0]) + payload)
            elif head[0] & 15 == 8:
                self.end = payload[2:].decode()
            elif head[0] & 15 == 1 and (resource := (event := json.loads(payload)).get("resource")):
                key, self.count = (resource["kind"], resource["metadata"]["name"]), self.count + 1
                node = resource["metadata"].get("labels", {}).get("aether/node")
                if event["type"] == "deleted":
                    self.states.pop(key, None)
                else:
                    self.states[key] = (node, resource["status"].get("phase"))

    def of(self, kind):
        if self.end is not None:
            sys.exit(f"the daemon has ended the watch: {self.end}")
        return {name: state for (each, name), state in self.states.copy().items() if each == kind}
