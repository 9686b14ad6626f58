"""Several daemons on loopback as one cluster, for scenarios on top of node.py.

    @clustered(workers=2)
    def spreads(cluster):
        cluster.leader.apply("Cell", "web", placement={"node": "w1"})
        cluster["w1"].kill()

The control plane is called c1, the workers w1, w2 and so on.
"""

import contextlib
import functools
import json
import socket
import sys
import threading
from pathlib import Path

from node import PATIENCE, Node, free_port, read, same, scenario, until, write


class Member(Node):
    """A daemon that keeps its configuration and its command prefix when it is started again."""

    def __init__(self, name, prefix="", **configuration):
        super().__init__()
        self.name, self.prefix, self.configuration = name, prefix, configuration
        self.link_port, self.relay = None, None

    def start(self, prefix="", **changes):
        self.configuration |= changes
        write(self.folder + "/aetherd.yaml", json.dumps(self.configuration))
        super().start(prefix or self.prefix)

    def use(self, programs):
        """A directory with another version, for the next start and for commands."""
        if programs:
            self.environment["PATH"] = f"{Path(programs).resolve()}:{self.environment['PATH']}"

    def restart(self, **changes):
        self.kill()
        self.start(**changes)

    def apply(self, kind, name, wait="Running", placement=None, **spec):
        metadata = {"name": name} | ({"placement": placement} if placement else {})
        self.sh(
            "aether apply -f -",
            json.dumps({"kind": kind, "metadata": metadata, "spec": spec}),
        )
        if wait:
            self.sh(
                f"aether wait {kind.lower()} {name} --for phase={wait} --timeout {PATIENCE}s"
            )

    def remove(self):
        """`end-work` does not see a tunnel in another network namespace. wireguard-go ends with its socket."""
        links = []
        with contextlib.suppress(FileNotFoundError, KeyError):
            links.append(json.loads(read(self.root + "/cluster/peers.json"))["link"])
        super().remove()
        for link in links:
            Path(f"/var/run/wireguard/{link}.sock").unlink(missing_ok=True)

    def log(self):
        return read(self.folder + "/log")


class Relay:
    """Passes TCP connections on to a port of loopback, until it is told to fail."""

    def __init__(self, target):
        self.target, self.port, self.sockets = target, free_port(), []
        self.is_cut, self.flowing = False, threading.Event()
        self.flowing.set()
        self.listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near, _ = self.listener.accept()
                try:
                    if self.is_cut:
                        raise ConnectionRefusedError
                    far = socket.create_connection(("127.0.0.1", self.target))
                except OSError:
                    near.close()
                    continue
                self.sockets += [near, far]
                for source, sink in [(near, far), (far, near)]:
                    source.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(
                        target=self.copy, args=[source, sink], daemon=True
                    ).start()

    def copy(self, source, sink):
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                self.flowing.wait()
                sink.sendall(data)
        self.flowing.wait()
        with contextlib.suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def cut(self):
        """Closes all connections, and new ones at once."""
        self.is_cut = True
        while self.sockets:
            with self.sockets.pop() as one, contextlib.suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)

    def blackhole(self):
        """Nothing passes any more, not even the end of a connection."""
        self.flowing.clear()

    def heal(self):
        self.is_cut = False
        self.flowing.set()

    def close(self):
        self.cut()
        self.flowing.set()
        with self.listener:
            self.listener.shutdown(socket.SHUT_RDWR)


class Cluster:
    def __init__(self):
        self.members, self.relays, self.leader = {}, [], None

    def __getitem__(self, name):
        return self.members[name]

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        for member in self.members.values() if failure else []:
            print(f"--- {member.name}\n{member.log()[-1500:]}", file=sys.stderr)
        for relay in self.relays:
            relay.close()
        for member in self.members.values():
            member.kill() if member.daemon else None
        for member in self.members.values():
            member.remove()

    def machine(self, name, prefix="", **configuration):
        """A daemon that has not been started."""
        pool = {"networks": {"pool": f"10.{208 + len(self.members)}.0.0/16"}}
        self.members[name] = Member(name, prefix, **pool | configuration)
        return self.members[name]

    def control_plane(
        self, name="c1", prefix="", host="127.0.0.1", start=True, **configuration
    ):
        """What `configuration` has in `cluster` is added to the name and the address."""
        port = free_port()
        section = {"name": name, "listen": f"{host}:{port}"} | configuration.pop(
            "cluster", {}
        )
        member = self.machine(name, prefix, cluster=section, **configuration)
        member.link_port, self.leader = port, self.leader or member
        if start:
            member.start()
            self.wait_connected(name)
        return member

    def relay(self, target):
        self.relays.append(Relay(target))
        return self.relays[-1]

    def worker(
        self, name, prefix="", labels="", relayed=False, wait=True, programs=None, **configuration
    ):
        """Joins a new daemon. `labels`: "zone=a disk=ssd". With `relayed` it reaches the leader through its `relay`."""
        member = self.machine(name, prefix, **configuration)
        member.use(programs)
        member.start()
        options = "".join(f" --label {label}" for label in labels.split())
        if relayed:
            member.relay = self.relay(self.leader.link_port)
            options += f" --through 127.0.0.1:{member.relay.port}"
        member.sh(
            f"aether node join - --name {name}{options}",
            self.leader.sh("aether node token"),
        )
        if wait:
            self.wait_connected(name)
        return member

    def status(self, name):
        result = self.leader.result(f"aether get node {name} -o json")
        return json.loads(result.stdout)["status"] if result.returncode == 0 else {}

    def wait_connected(self, name, connected=True):
        until(lambda: self.status(name).get("connected") == connected)

    def node_of(self, what):
        """Where a resource, such as "cell web", is placed; None while it is not."""
        return self.leader.get(what)["metadata"].get("labels", {}).get("aether/node")


def clustered(workers=1, relayed=False, **configuration):
    """Makes a scenario of a function that takes a Cluster. `configuration` is that of the control plane."""

    def register(function):
        @scenario
        @functools.wraps(function)
        def run(_):
            with Cluster() as cluster:
                cluster.control_plane(**configuration)
                for number in range(1, workers + 1):
                    same(
                        cluster.worker(f"w{number}", relayed=relayed).daemon.poll(),
                        None,
                    )
                function(cluster)

        return function

    return register
