"""From 200 to 2,000 agents on a real API server with simulated kubelets: what the daemon needs grows at most linearly.

Each user has ten agents and one open session. AETHER_TEST_USERS changes the 200 users of the larger run.
"""

import collections
import contextlib
import dataclasses
import json
import os
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from chats import User, events, prompt, said
from kubernetes_agents import backend
from kubernetes_real import KUBELET
from node import SEARCH_PATH, Node, main, read, same, scenario, scenarios, until

# Those of the imported file run with their file.
scenarios.clear()

USERS = int(os.environ.get("AETHER_TEST_USERS", "200"))
AGENTS = [f"a{number}" for number in range(10)]
TALKER = AGENTS[0]
SLEEPER = AGENTS[-1]
AGENT = {"isolation": "cell", "cpu": "100m", "memory": "128Mi", "disk": "256Mi", "sleepAfter": "0s"}
FACTOR = 10
# Single runs vary. Quadratic growth would exceed the limit by a factor of ten, not of one and a half.
TOLERANCE = 1.5
# This is longer than two heartbeats of every agent.
IDLE_SECONDS = 65
# The average share of the agents that are connected, and send heartbeats, during each phase.
CONNECTED_SHARE = {"start": 0.5, "sessions": 1, "restart": 0.5, "delete": 0.5}


@dataclasses.dataclass
class Cost:
    seconds: float
    cpu_seconds: float
    memory_mebibytes: float
    requests: list


class Meter:
    """Measures a daemon together with its child processes, and reads its requests from the API server's audit log."""

    def __init__(self, node, cluster):
        self.node = node
        self.account = f"system:serviceaccount:{cluster.namespace}:daemon"
        self.offset = 0
        self.costs = {}

    def process_files(self, name):
        children = self.node.result(f"pgrep -P {self.node.daemon.pid}").stdout.split()
        texts = []
        for pid in [self.node.daemon.pid, *children]:
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                texts.append(read(f"/proc/{pid}/{name}"))
        return texts

    def cpu_seconds(self):
        # proc_pid_stat(5): the fields 14 to 17 are the times of a process and of its children that have ended.
        ticks = [int(field) for text in self.process_files("stat") for field in text.rpartition(")")[2].split()[11:15]]
        return sum(ticks) / os.sysconf("SC_CLK_TCK")

    def memory_mebibytes(self):
        lines = [line.split() for text in self.process_files("smaps_rollup") for line in text.splitlines()]
        return sum(int(words[1]) for words in lines if words[0] == "Pss:") / 1024

    def new_requests(self):
        """Returns the requests since the last call."""
        with open(KUBELET + "/audit.jsonl", "rb") as file:
            file.seek(self.offset)
            lines = [line for line in file if line.endswith(b"\n")]
        self.offset += sum(map(len, lines))
        return [event for event in map(json.loads, lines) if event["user"]["username"] == self.account]

    @contextlib.contextmanager
    def phase(self, name):
        daemon = self.node.daemon
        cpu_before = self.cpu_seconds()
        self.new_requests()
        began = time.monotonic()
        yield
        cpu_seconds = self.cpu_seconds() - (cpu_before if self.node.daemon is daemon else 0)
        cost = Cost(time.monotonic() - began, cpu_seconds, self.memory_mebibytes(), self.new_requests())
        self.costs[name] = cost
        print(
            f"  {name:9}{cost.seconds:6.0f} s{cost.cpu_seconds:8.1f} s of CPU"
            f"{cost.memory_mebibytes:7.0f} MiB{len(cost.requests):7} requests",
            flush=True,
        )


def is_for_an_agent(request):
    """Lists and watches are for all agents. The other requests of an idle daemon are for its Lease and its capacity."""
    resource = request.get("objectRef", {}).get("resource")
    kinds = ["pods", "persistentvolumeclaims", "secrets", "networkpolicies"]
    return resource in kinds and request["verb"] not in ["list", "watch"]


def summary(requests):
    targets = [request.get("objectRef", {}) for request in requests]
    return collections.Counter(
        (request["verb"], target.get("resource"), target.get("subresource"))
        for request, target in zip(requests, targets, strict=True)
    )


@contextlib.contextmanager
def simulated_kubelets(node, cluster):
    # This is what the init container would install, and the mount points.
    node.sh("""cd aether; mkdir -p run/aether state tmp proc dev; ln usr/lib/aether/aether-agent run/aether""")
    program = f"{sys.executable} -B {os.path.dirname(os.path.abspath(__file__))}/simulated_kubelets.py"
    simulator = node.spawn(
        f"env PYTHONPATH={SEARCH_PATH} unshare --pid --fork --kill-child --mount-proc "
        f"{program} {KUBELET} {cluster.namespace} {node.folder}/aether 2>kubelets.log",
        stdout=subprocess.PIPE,
        # Linux shares the processor between sessions, so the pods then do not crowd out the daemon.
        start_new_session=True,
    )
    try:
        same(simulator.stdout.readline(), "ready\n")
        yield simulator
    except Exception:
        print("--- the simulated kubelets\n" + read(node.folder + "/kubelets.log")[-3000:])
        raise
    finally:
        simulator.kill()


def for_each(function, items):
    with ThreadPoolExecutor(8) as pool:
        return list(pool.map(function, items))


def declare_agents(user):
    for name in AGENTS:
        manifest = {"kind": "Agent", "metadata": {"name": name, "placement": {"node": "kubernetes"}}, "spec": AGENT}
        user.call("PUT", "/v1/resources/agents/" + name, manifest, 201)


def wait_until_settled(users, simulator):
    """Asks for one agent at a time. Listing all of them again and again would itself cost quadratically."""

    def is_settled(user, name):
        same(simulator.poll(), None)
        return user.call("GET", f"/v1/agents/{name}/state")["settled"]

    for user in users:
        for name in AGENTS:
            until(lambda user=user, name=name: is_settled(user, name))


def open_session(user):
    agent = user.call("GET", "/v1/agents/" + TALKER)["agent_id"]
    return user.socket(user.call("POST", f"/v1/agents/{agent}/sessions", status=201)["ws_url"])


def ask_all(sockets, texts):
    """Runs a turn in all sessions at once, and returns the answers."""
    for socket, text in zip(sockets, texts, strict=True):
        prompt(socket, text)
    turns = [events(socket) for socket in sockets]
    same({turn[-1]["type"] for turn in turns}, {"turn_complete"})
    return [said(turn) for turn in turns]


def wait_for_quiet(meter):
    """Waits until the requests that belong to the last phase have ended."""

    def is_quiet():
        time.sleep(3)
        return not any(map(is_for_an_agent, meter.new_requests()))

    assert any(is_quiet() for _ in range(20)), "the daemon keeps making requests for idle agents"


def own_cpu_seconds(costs, phase):
    """Returns the CPU time of a phase without that of the heartbeats during it, which the idle phase measures.

    Ten times as many agents keep this host busy for ten times as long. Their heartbeats would so count a hundred times,
    although they cost the same per agent and second.
    """
    cost = costs[phase]
    if phase == "idle":
        return cost.cpu_seconds
    idle_cores = costs["idle"].cpu_seconds / costs["idle"].seconds
    return cost.cpu_seconds - cost.seconds * idle_cores * CONNECTED_SHARE[phase]


def pod_uids(cluster):
    return {pod["metadata"]["uid"] for pod in cluster.list("pods")}


def measure(node, user_count):
    """Returns the cost of each phase in the life of that many users' agents."""
    print(f"{user_count * len(AGENTS)} agents of {user_count} users", flush=True)
    with backend(node, sessionTimeout="1h") as cluster, simulated_kubelets(node, cluster) as simulator:
        users = for_each(lambda number: User(node, f"user{number}"), range(user_count))
        names = [user.name for user in users]
        meter = Meter(node, cluster)
        with meter.phase("start"):
            for_each(declare_agents, users)
            wait_until_settled(users, simulator)
        same(len(pod_uids(cluster)), user_count * len(AGENTS))

        with contextlib.ExitStack() as sessions:
            with meter.phase("sessions"):
                sockets = [sessions.enter_context(socket) for socket in for_each(open_session, users)]
                ask_all(sockets, [f"write notes.txt {name}" for name in names])
                for_each(lambda user: user.control(SLEEPER, "hibernate"), users)
            wait_until_settled(users, simulator)
            running = pod_uids(cluster)
            same(len(running), user_count * (len(AGENTS) - 1))
            wait_for_quiet(meter)
            with meter.phase("idle"):
                time.sleep(IDLE_SECONDS)
            same(summary(list(filter(is_for_an_agent, meter.costs["idle"].requests))), {})
            same(ask_all(sockets, ["read notes.txt"] * user_count), names)

        with meter.phase("restart"):
            node.kill()
            node.start()
            wait_until_settled(users, simulator)
            same(for_each(lambda user: user.ask(TALKER, "read notes.txt"), users), names)
        same(pod_uids(cluster), running)

        with meter.phase("delete"):
            for_each(lambda user: node.sh(f"aether delete agents --all --no-wait --owner {user.name}"), users)
            until(lambda: not cluster.must("GET", cluster.path("persistentvolumeclaims") + "?limit=1")["items"])
        same(pod_uids(cluster), set())
        node.kill()
        return meter.costs


@scenario
def costs_grow_at_most_linearly(node):
    other = Node()
    try:
        small = measure(other, USERS // FACTOR)
    except Exception:
        print(read(other.folder + "/log")[-800:])
        raise
    finally:
        other.remove()
    large = measure(node, USERS)

    too_steep = []
    for phase in small:
        factors = {
            "CPU time": own_cpu_seconds(large, phase) / own_cpu_seconds(small, phase),
            "memory": large[phase].memory_mebibytes / small[phase].memory_mebibytes,
            "requests": len(large[phase].requests) / len(small[phase].requests),
        }
        print(f"  {phase:9}" + ", ".join(f"{name} x {factor:.1f}" for name, factor in factors.items()))
        too_steep += [(phase, name) for name, factor in factors.items() if factor > FACTOR * TOLERANCE]
    assert not too_steep, (too_steep, {phase: summary(cost.requests) for phase, cost in large.items()})
    idle = [costs["idle"].requests for costs in (small, large)]
    assert len(idle[1]) <= len(idle[0]) * TOLERANCE, [summary(requests) for requests in idle]


main()
