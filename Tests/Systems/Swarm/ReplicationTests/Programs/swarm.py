"""Four replicas, each in a network namespace, and clients that record what they are told.

The caller must be in namespaces of its own. Its network holds the bridge and the clients, so every port is free.
"""

import glob
import itertools
import json
import os
import queue
import random
import subprocess
import threading
import time
from pathlib import Path

from history import Call, is_linearizable

PORT = 7000
REGISTERS = range(3)
# Small, so that every scenario passes checkpoints and those who fall behind need the state.
CHECKPOINT_INTERVAL = 16
SECONDS_MAX = 90


def run(command, text=None):
    subprocess.run(command.split(), input=text, text=True, check=True, timeout=SECONDS_MAX)


def host(place):
    return f"10.0.0.{place + 1}"


def wait(what, condition):
    deadline = time.monotonic() + SECONDS_MAX
    while not condition():
        assert time.monotonic() < deadline, f"timed out: {what}"
        time.sleep(0.03)


class Program:
    """aether-replica; `places` says where it looks for each member."""

    def __init__(self, prefix, words, places, errors, environment):
        self.process = subprocess.Popen(
            [*prefix, os.environ["AETHER_REPLICA"], *words, *(f"{host(place)}:{PORT}" for place in places)],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=errors,
            text=True,
            env=os.environ | {"CHECKPOINT_INTERVAL": str(CHECKPOINT_INTERVAL), "TRACE": "1"} | environment,
        )
        self.lines = queue.Queue()
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        for line in self.process.stdout:
            self.deliver(json.loads(line))
        self.lines.put({"error": "it has ended"})

    def deliver(self, answer):
        self.lines.put(answer)

    def tell(self, command):
        os.write(self.process.stdin.fileno(), f"{command}\n".encode())

    def answer(self):
        answer = self.lines.get(timeout=SECONDS_MAX)
        assert not (isinstance(answer, dict) and "error" in answer), f"{self.process.args}: {answer}"
        return answer

    def ask(self, command):
        self.tell(command)
        return self.answer()


class Clients(Program):
    def __init__(self, numbers, places, errors):
        self.results = {number: queue.Queue() for number in numbers}
        super().__init__([], ["clients"], places, errors, {})

    def deliver(self, answer):
        if "client" in answer:
            self.results[answer["client"]].put(answer["result"])


class Swarm:
    """Places 0 to 3 are those of the members; place 4 is free for a second process with a member's key."""

    def __init__(self, folder, chance):
        self.folder, self.chance = Path(folder), chance
        self.errors = os.open(self.folder / "errors", os.O_WRONLY | os.O_CREAT | os.O_APPEND)
        self.members, self.statuses, self.hashes = {}, {}, {}
        # Places of those who lie, and of those whom the others may blame.
        self.liars, self.offenders = set(), set()
        self.calls, self.workers, self.failures = [], [], []
        self.values = itertools.count()
        self.is_ending = False
        os.makedirs("/run/netns", exist_ok=True)
        run("mount -t tmpfs netns /run/netns")
        lines = ["link add hub type bridge", "address add 10.0.0.100/24 dev hub", "link set hub up"]
        for place in range(5):
            lines += [
                f"netns add n{place}",
                f"link add v{place} type veth peer name eth0 netns n{place}",
                f"link set v{place} master hub up",
            ]
        run("ip -batch -", "\n".join(lines))
        for place in range(5):
            run(f"ip -n n{place} -batch -", f"address add {host(place)}/24 dev eth0\nlink set eth0 up")

    # Members

    def start(self, *places, member=None, peers=range(4), environment=None):
        for place in places:
            folder = str(self.folder / str(place))
            words = ["member", str(place if member is None else member), folder]
            prefix = ["nsenter", f"--net=/run/netns/n{place}"]
            self.members[place] = Program(prefix, words, peers, self.errors, {"DISK": folder} | (environment or {}))
        for place in places:
            assert self.members[place].answer() == "ready"

    def kill(self, *places):
        processes = [self.members.pop(place).process for place in places]
        for process in processes:
            assert process.poll() is None, f"{process.args} has ended by itself"
            process.kill()
        for process in processes:
            process.wait(SECONDS_MAX)

    def status(self, place):
        status = self.statuses[place] = self.members[place].ask("status")
        if place not in self.liars:
            assert self.hashes.setdefault(status["executed"], status["logHash"]) == status["logHash"], (
                "logs have forked"
            )
            assert not status["mode"].startswith("halted") or status["failure"], status
            assert set(status["convicted"]) <= self.liars, status
            assert {peer["member"] for peer in status["peers"] if peer["offences"]} <= self.liars | self.offenders, (
                status
            )
        return status

    def primary(self):
        return max(map(self.status, self.members), key=lambda status: (status["epoch"], status["view"]))["primary"]

    def other(self, *places):
        return self.chance.choice([place for place in range(4) if place not in places])

    def settle(self):
        """Waits until all honest members vote, and have come as far as any of them is now."""
        places = [place for place in self.members if place not in self.liars]
        height = max(self.status(place)["executed"] for place in places)
        wait(
            "all members catch up and vote",
            lambda: all(each["mode"] == "normal" and each["executed"] >= height for each in map(self.status, places)),
        )

    # Faults

    def drop(self, place, sources, match=""):
        """The place loses packets from these places; without any, none."""
        rules = "".join(f"ip saddr {host(source)} {match} drop;" for source in sources)
        table = f"flush ruleset\ntable ip faults {{ chain input {{ type filter hook input priority 0; {rules} }}; }}\n"
        run(f"nsenter --net=/run/netns/n{place} nft -f -", table)

    def split(self, *parts):
        for part in parts:
            for place in part:
                self.drop(place, set(range(5)) - set(part))

    def heal(self):
        self.split(range(5))

    def faulty_disks(self):
        """The environment for members whose disks obey `set(place, "delay", milliseconds)`."""
        run(f"cc -shared -fPIC -Wall -Werror -o {self.folder}/disk.so {Path(__file__).parent}/disk.c")
        return {"LD_PRELOAD": f"{self.folder}/disk.so"}

    def faulty_clock(self, place):
        """The environment for a member whose clock obeys `set(place, "clock", "+2h")`."""
        self.set(place, "clock", "+0")
        return {
            "LD_PRELOAD": glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0],
            "FAKETIME_TIMESTAMP_FILE": f"{self.folder}/{place}.clock",
            "FAKETIME_NO_CACHE": "1",
            "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        }

    def set(self, place, name, value):
        (self.folder / "next").write_text(f"{value}\n")
        (self.folder / "next").rename(self.folder / f"{place}.{name}")

    # Clients

    def start_clients(self, numbers=range(4), peers=range(4)):
        self.clients = Clients(numbers, peers, self.errors)
        for number in numbers:
            arguments = (self.clients, number, random.Random(self.chance.random()))
            self.workers.append(threading.Thread(target=self.work, args=arguments, daemon=True))
            self.workers[-1].start()

    def call(self, clients, number, operations, milliseconds):
        begin = time.monotonic()
        clients.tell(f"do {number} {milliseconds} " + " ".join(":".join(map(str, parts)) for parts in operations))
        result = clients.results[number].get(timeout=SECONDS_MAX + 10)
        assert isinstance(result, list) or result in ("unknownOutcome", "notSent"), result
        found = tuple(result) if isinstance(result, list) else None
        if result != "notSent":
            self.calls.append(Call(begin, time.monotonic(), tuple(operations), found))
        return found

    def work(self, clients, number, chance):
        last = dict.fromkeys(REGISTERS, "")
        # Some give up and leave outcomes unknown; the others get their answers also on a busy machine.
        patience = 1000 if number % 2 else 20_000
        try:
            while not self.is_ending:
                (first, second), value = chance.sample(REGISTERS, 2), f"v{next(self.values)}"
                operations = chance.choice(
                    [
                        [("r", first), ("r", second)],
                        [("w", first, value)],
                        [("r", first), ("w", first, value), ("w", second, value)],
                        [("c", first, value, last[first])],
                    ]
                )
                if found := self.call(clients, number, operations, patience):
                    last[first] = found[0]
                time.sleep(chance.random() / 50)
        except (AssertionError, OSError, queue.Empty) as failure:
            self.failures.append(failure)

    def answered(self, since):
        assert not self.failures, self.failures
        return sum(call.begin > since and call.found is not None for call in self.calls)

    def progress(self, calls=20):
        since = time.monotonic()
        wait(f"{calls} calls are answered", lambda: self.answered(since) >= calls)

    def standstill(self):
        """Waits until calls have run into their timeout, and requires that none was answered."""
        since = time.monotonic()
        wait("calls give up", lambda: sum(call.begin > since for call in self.calls) >= 2)
        assert self.answered(since) == 0, "answered without a quorum"

    def check(self):
        self.progress()
        self.is_ending = True
        for worker in self.workers:
            worker.join(SECONDS_MAX)
        reads = [("r", register) for register in REGISTERS]
        assert self.call(self.clients, min(self.clients.results), reads, 1000 * SECONDS_MAX), "the last read failed"
        self.settle()
        honest = [place for place in self.members if place not in self.liars]
        wait("all are at one height", lambda: len({self.status(place)["executed"] for place in honest}) == 1)
        # Also across restarts: a slot that was executed and then lost would come again with other content.
        slots = {}
        for trace in self.folder.glob("*.trace"):
            for line in trace.read_text().splitlines() if int(trace.stem) not in self.liars else []:
                assert slots.setdefault(line.split()[0], line) == line, f"states have forked: {trace.name}: {line}"
        assert len(slots) >= self.statuses[honest[0]]["executed"]
        assert not self.failures, self.failures
        assert is_linearizable(self.calls), f"not linearizable: {self.calls}"
        return f"{len(self.calls)} calls, {sum(call.found is None for call in self.calls)} unknown, {len(slots)} slots"
