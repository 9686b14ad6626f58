"""Five nodes in network namespaces of one machine: placement, drain, loss, partition; and what bounds the control plane."""

import argparse
import base64
import collections
import os
import platform
import resource
import selectors
import subprocess
import sys
import threading
import time
from pathlib import Path

sys.path += [
    str(folder) for name in ["Benchmarks", "Tests/**/Scenarios"] for folder in Path(__file__).resolve().parents[2].glob(name)
]

from guests import image
from single_run import report, save
from testbed import Testbed, Watch, in_parallel, wait

MOVE_AFTER = 10
PARTS = ["1", "3", "5", "bounds", "bytes"]
COUNTER = """config: {name: counter}
automata:
  states: {counting: {}}
  transitions:
    add: {from: counting, to: counting, type: event, event: amount, body: "sum = sum + amount"}
variables:
  amount: {type: int, direction: input}
  sum: {type: int, direction: output}
"""


def timed(metric, function):
    begin = time.monotonic()
    function()
    report(metric, "s", time.monotonic() - begin)


def automata(first, end, labels=None):
    return [
        {"kind": "Automaton", "metadata": {"name": f"a{number}", "labels": labels or {}}}
        | {"spec": {"source": COUNTER, "trace": {"enabled": False}}}
        for number in range(first, end)
    ]


class Fleet:
    """Pods, automata and agents on a testbed."""

    def __init__(self, testbed, size):
        self.testbed, self.watch = testbed, Watch(testbed)
        self.wanted = {"Pod": 0, "Automaton": 0, "Agent": 0}
        self.size = size

    def is_running(self, kind, beside=()):
        states = self.watch.of("Process" if kind == "Pod" else kind).values()
        ready = sum(phase in ["Running", "Idle"] and node not in beside for node, phase in states)
        pods = kind != "Pod" or all(phase == "Running" for _, phase in self.watch.of("Pod").values())
        return ready == self.wanted[kind] and pods

    def settle(self, beside=()):
        for kind in self.wanted:
            wait(f"every {kind} runs", lambda kind=kind: self.is_running(kind, beside))

    def add(self, kind, count):
        numbers = range(self.wanted[kind], self.wanted[kind] + count)
        container = {"name": "a", "image": "box", "command": ["/bin/sleep", "86400"], "stop": {"gracePeriod": "1s"}}
        specs = {
            "Pod": {"rollout": {"minReady": "0s"}, "containers": [container]},
            "Agent": {"isolation": "cell", "memory": "128Mi", "sleepAfter": "0s"},
        }
        self.testbed.apply(
            automata(numbers.start, numbers.stop)
            if kind == "Automaton"
            else [
                {"kind": kind, "spec": specs[kind]}
                | {"metadata": {"name": f"{kind.lower()}{number}", "placement": {"moveAfter": f"{MOVE_AFTER}s"}}}
                for number in numbers
            ]
        )
        self.wanted[kind] += count
        wait(f"every {kind} runs", lambda: self.is_running(kind))

    def place(self):
        nodes, before = self.testbed.count, self.testbed.processor_seconds("n1")
        image(self.testbed.leader)
        for kind, plural, share in [("Pod", "pods", 10), ("Automaton", "automata", 1), ("Agent", "agents", 100)]:
            count = self.size // share
            timed(f"{nodes} nodes: {count} {plural}, until all run", lambda k=kind, c=count: self.add(k, c))
        report("  processor time of n1", "s", self.testbed.processor_seconds("n1") - before)
        report("  memory of n1", "MiB", self.testbed.resident_mebibytes("n1"))
        counts = collections.Counter(node for node, _ in self.watch.states.values() if node)
        report("  resources on the fullest node, of the mean", "%", 100 * max(counts.values()) * nodes / counts.total())
        begin = time.monotonic()
        in_parallel(
            lambda number: self.testbed.call("POST", f"/v1/automata/a{number}/inputs", {"amount": number + 1}),
            range(self.size),
        )
        report("  inputs through the gateway", "1/s", self.size / (time.monotonic() - begin))
        in_parallel(
            lambda name: self.testbed.call("PUT", f"/v1/agents/{name}/file?path=mark", name.encode()),
            self.watch.of("Agent"),
        )

    def verify(self):
        """Everything that was acknowledged: resources, inputs, files. And each pod runs once."""

        def has_input(number):
            return self.testbed.call("GET", f"/v1/automata/a{number}/state")["outputs"]["sum"] == number + 1

        def has_file(name):
            return self.testbed.send("GET", f"/v1/agents/{name}/file?path=mark") == (200, name.encode())

        found = in_parallel(has_input, range(self.size)) + in_parallel(has_file, self.watch.of("Agent"))
        report(f"  acknowledged inputs and files that are missing, of {len(found)}", "", found.count(False))
        assert all(found)
        wait("each pod runs once", lambda: self.copies() == self.wanted["Pod"])

    def copies(self):
        pids = [pid for member in self.testbed.members.values() for group in member.groups() for pid in procs(group)]
        return sum(command(pid) == b"/bin/sleep\x0086400\x00" for pid in set(pids))

    def on(self, *nodes):
        return sum(node in nodes for node, _ in self.watch.states.copy().values())

    def drain(self):
        def drain():
            self.testbed.leader.spawn("aether node drain n5 >>log 2>&1").wait()
            self.settle(beside=["n5"])

        timed(f"drain of a node with {self.on('n5')} resources, until all run elsewhere", drain)
        self.verify()
        self.testbed.leader.sh("aether node uncordon n5")

    def lose(self):
        # A crash loses what an automaton has not yet written to its snapshot.
        time.sleep(2 + self.size / 4 / 400)
        lost, begin = [self.testbed["n3"], self.testbed["n4"]], time.monotonic()
        count = self.on("n3", "n4")
        for member in lost:
            member.kill()
            pids = {pid for group in member.groups() for pid in procs(group)}
            subprocess.run(["kill", "-9", *pids], check=False, stderr=subprocess.DEVNULL)
        wait("the pods have moved", lambda: self.is_running("Pod", beside=["n3", "n4"]))
        report(f"loss of two nodes with {count} resources, until their pods run elsewhere", "s", time.monotonic() - begin)
        report("  automata and agents that wait for them", "", self.on("n3", "n4"))

        waiting = [name for name, (node, _) in self.watch.of("Automaton").items() if node in ["n3", "n4"]]

        def until_it_answers(name: str) -> None:
            wait(f"{name} answers", lambda: self.testbed.send("GET", f"/v1/automata/{name}/state")[0] == 200)

        def come_back():
            for member in lost:
                member.start()
            self.settle()
            # A node that has restarted reports the phases that it had stored, also of automata that it has yet to resume.
            in_parallel(until_it_answers, waiting)

        timed("  they start again, until everything runs and has answered", come_back)
        self.verify()

    def partition(self):
        def cut():
            self.testbed.plug("n2", False)
            wait("the pods have moved", lambda: self.is_running("Pod", beside=["n2"]))

        def heal():
            self.testbed.plug("n2", True)
            self.settle()
            wait("each pod runs once", lambda: self.copies() == self.wanted["Pod"])

        timed(f"partition of a node with {self.on('n2')} resources, until its pods run elsewhere", cut)
        self.add("Pod", self.size // 100)
        timed("  healing, until everything runs, and only once", heal)
        self.verify()


def procs(group):
    try:
        return Path(group, "cgroup.procs").read_text().split()
    except OSError:
        return []


def command(pid):
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes()
    except OSError:
        return b""


def changes(testbed, watchers, seconds=3):
    """Eight clients change labels of single automata, which also reach their nodes."""
    since = testbed.call("GET", "/v1/automata?limit=1")["revision"]
    watches, is_over = [Watch(testbed, f"since={since}", parses=False) for _ in range(watchers)], threading.Event()

    def drain():
        with selectors.DefaultSelector() as selector:
            for watch in watches:
                selector.register(watch.socket, selectors.EVENT_READ)
            while not is_over.is_set() or selector.select(1):
                for key, _ in selector.select(0.1):
                    if not key.fileobj.recv(1 << 20):
                        selector.unregister(key.fileobj)

    def write(client):
        count = 0
        while time.monotonic() < begin + seconds:
            number = client * 10 + count % 10
            testbed.apply(automata(number, number + 1, {"round": f"{since}-{count}"}))
            count += 1
        return count

    reader, begin, before = threading.Thread(target=drain), time.monotonic(), testbed.processor_seconds("n1")
    reader.start()
    count = sum(in_parallel(write, range(8)))
    is_over.set()
    reader.join()
    report(f"  changes with {watchers} watchers of everything", "1/s", count / seconds)
    report("    processor time of the leader for each", "ms", 1000 * (testbed.processor_seconds("n1") - before) / count)
    for watch in watches:
        watch.stream.close()
        watch.socket.close()


def bounds(size):
    """The leader runs nothing itself."""
    with Testbed(5) as testbed:
        testbed.start()
        testbed.leader.sh("aether node cordon n1")
        for name in ["n2", "n3", "n4", "n5"]:
            testbed.apply([{"kind": "Node", "metadata": {"name": name}, "spec": {"capacity": {"workloads": 10**6}}}])
        for first, end in [(0, size), (size, 10 * size)]:
            watch, before, begin = Watch(testbed), testbed.processor_seconds("n1"), time.monotonic()
            testbed.apply(automata(first, end))
            wait("all run", lambda w=watch, n=end: sum(state[1] == "Running" for state in w.of("Automaton").values()) == n)
            report(f"{end} objects: declared, placed and running", "1/s", (end - first) / (time.monotonic() - begin))
            spent = testbed.processor_seconds("n1") - before
            report("  processor time of the leader for each", "ms", 1000 * spent / (end - first))
            watch.socket.shutdown(2)
            report("  memory of the leader", "MiB", testbed.resident_mebibytes("n1"))
            report("  its store on disk", "MiB", int(testbed.leader.sh("du -sm state/store | cut -f1")))
            before = testbed.processor_seconds("n1")
            time.sleep(10)
            report("  the leader at rest", "% of a core", 10 * (testbed.processor_seconds("n1") - before))
            timed("  a list of all", lambda: testbed.all("automata"))
            for watchers in [0, 10, 100, 1000]:
                changes(testbed, watchers)

            def restart(number=end):
                timed("  kill -9 of the leader, until it answers", testbed.leader.restart)
                testbed.leader.apply("Automaton", f"probe{number}", source=COUNTER)
                testbed.leader.sh(f"aether delete automaton probe{number}")

            timed("  kill -9 of the leader, until new work runs on a worker", restart)


def volume_of_bytes(size):
    """Configs of 100 KiB that do not compress well, of which the leader runs none."""
    with Testbed(1) as testbed:
        testbed.start()

        def declare(number):
            text = base64.b64encode(os.urandom(75 << 10)).decode()
            testbed.apply([{"kind": "Config", "metadata": {"name": f"c{number}"}, "spec": {"data": {"text": text}}}])

        for first, end in [(0, size // 10), (size // 10, size)]:
            begin = time.monotonic()
            in_parallel(declare, range(first, end))
            rate = (end - first) * 100 / 1024 / (time.monotonic() - begin)
            report(f"{end * 100 // 1024} MiB in objects of 100 KiB: declared", "MiB/s", rate)
            report("  memory of the leader", "MiB", testbed.resident_mebibytes("n1"))
            report("  its store on disk", "MiB", int(testbed.leader.sh("du -sm state/store | cut -f1")))

            def restart(number=end):
                testbed.leader.restart()
                testbed.leader.apply("Automaton", f"probe{number}", source=COUNTER)

            timed("  kill -9 of the leader, until new work runs", restart)
            report("  memory of the leader then", "MiB", testbed.resident_mebibytes("n1"))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output", help="write the results as JSON")
    parser.add_argument("--size", type=int, default=10000, help="automata; a tenth as many pods, a hundredth agents")
    parser.add_argument("--parts", nargs="+", default=PARTS, choices=PARTS)
    options = parser.parse_args()
    if options.size < 500:
        parser.error(f"--size is {options.size}; accepted: 500 or more")
    files = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (files, files))
    machine = f"{os.cpu_count()} CPUs, Linux {platform.release()}"
    print(machine, flush=True)
    try:
        for part in options.parts:
            if not part.isdigit():
                {"bounds": bounds, "bytes": volume_of_bytes}[part](options.size)
                continue
            with Testbed(int(part)) as testbed:
                testbed.start()
                fleet = Fleet(testbed, options.size)
                fleet.place()
                for step in [fleet.drain, fleet.lose, fleet.partition] if part == "5" else [fleet.verify]:
                    step()
    finally:
        save(options.output, machine)


main()
