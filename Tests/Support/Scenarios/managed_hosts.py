"""Hosts whose daemons run etcd themselves, and that start without any configuration for a cluster."""

import contextlib
import json
import os
import signal
import threading
import time

from hosts import ROUTES, Hosts
from node import PATIENCE, until

ETCD_USER = 0x77000000


class ManagedHosts(Hosts):
    def standalone(self, name, host_name=None):
        """Starts a daemon on a new host. A replacement can have the host name of the one that it replaces."""
        naming = f"unshare --uts sh -c 'hostname {host_name or name}; exec \"$@\"' -"
        member = self.machine(name, f"{self.boot(name)} {naming}", routes=ROUTES)
        self.leader = self.leader or member
        member.start()
        return member

    def form(self, *names):
        """Makes new hosts the control planes of one cluster."""
        first, *others = [self.standalone(name) for name in names]
        token = first.sh("aether node init")
        for other in others:
            other.sh("aether node join -", token)

    def etcd_pid(self, name):
        """Returns the pid of a host's etcd, or None."""
        found = self[name].result(f"pgrep -u {ETCD_USER} -f -- --data-dir={self[name].root}/etcd/data").stdout
        return int(found) if found else None

    def etcdctl(self, name, identity=None):
        """Returns the start of a command that speaks to a host's etcd, by default as its daemon does."""
        folder = self[name].root + "/etcd"
        identity = identity or folder + "/member.pem"
        options = f"--endpoints https://127.0.0.1:7446 --cacert {folder}/trusted.pem --cert {identity} --key {identity}"
        return f"{self.enter(name)} etcdctl {options}"

    def place(self, name):
        """Returns what `aether node status` says on a host, or nothing while its daemon restarts."""
        return json.loads(self[name].result("aether node status -o json").stdout or "{}")

    def voters(self, name):
        members = self.place(name).get("etcd", {}).get("members", [])
        return [member["name"] for member in members if not member["learner"]]

    def wait_until_connected(self, *names):
        """Waits until these hosts have a leader among them, and that one has recorded their sessions."""

        def are_connected():
            places = [self.place(name) for name in names]
            if not all(place.get("connected") for place in places):
                return False
            nodes = [place["node"] for place in places]
            listed = self[names[0]].result(f"aether get nodes {' '.join(nodes)} -o json").stdout or "{}"
            statuses = [node["status"] for node in json.loads(listed).get("items", [])]
            has_leader = any(status["role"] == "leader" for status in statuses)
            return has_leader and all(status.get("connected") for status in statuses)

        until(are_connected)

    def crash(self, name):
        """Cuts a host's power, so that neither its daemon nor its etcd can hand anything over."""
        self.cut_off(name)
        self[name].kill()
        os.kill(self.etcd_pid(name), signal.SIGKILL)
        self[name].sh(f"{self.enter(name)} aetherd end-work --root {self[name].root}")


class Writers(contextlib.AbstractContextManager):
    """Creates configs through each of some hosts, and remembers those that were acknowledged.

    A host gets no more writes once its daemon has ended.
    """

    WRITES_MAX = 20_000

    def __init__(self, members, prefix):
        self.acknowledged = []
        self.is_done = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=[member, prefix]) for member in members]
        for thread in self.threads:
            thread.start()

    def write(self, member, prefix):
        deadline = time.monotonic() + 10 * PATIENCE
        for number in range(self.WRITES_MAX):
            if self.is_done.wait(0.02) or time.monotonic() > deadline or member.daemon.poll() is not None:
                return
            name = f"{prefix}-{member.name}-{number}"
            config = {"kind": "Config", "metadata": {"name": name}, "spec": {"data": {"text": name}}}
            if member.result("aether apply -f -", json.dumps(config)).returncode == 0:
                self.acknowledged.append(name)

    def wait_for_more(self):
        wanted = len(self.acknowledged) + 20
        until(lambda: len(self.acknowledged) >= wanted)

    def missing_on(self, member):
        stored = {config["metadata"]["name"] for config in member.get("configs")["items"]}
        return sorted(set(self.acknowledged) - stored)

    def __exit__(self, *_):
        self.is_done.set()
        for thread in self.threads:
            thread.join()
