"""Agents and pods on three real kubelets, one of which is lost. Directories that all nodes see stand in for storage."""

import contextlib

from chats import ask
from control_plane import THREE_NODES
from kubernetes_agents import BOX, backend, declare
from node import PATIENCE, main, read, same, scenario, scenarios, until
from worker_node import WorkerNode

# Those of the imported file run with their file.
scenarios.clear()

AGENT = {"image": BOX, "isolation": "cell", "cpu": "100m", "memory": "256Mi", "disk": "256Mi", "sleepAfter": "0s"}
CONTAINER = {"name": "main", "image": BOX, "pull": "never", "command": ["sh", "-c", "echo hello; exec sleep 9999"]}


@contextlib.contextmanager
def three_nodes():
    workers = {}
    with contextlib.ExitStack() as cleanup:
        for number, name in enumerate(THREE_NODES, 1):
            workers[name] = WorkerNode(name, number)
            cleanup.callback(workers[name].remove)
            workers[name].start()
        try:
            for worker in workers.values():
                worker.wait_until_ready()
            yield workers
        except Exception:
            for name, worker in workers.items():
                print(f"--- kubelet of {name}\n{read(worker.folder + '/kubelet.log')[-1500:]}")
            raise


def pods_of(cluster, name):
    """Returns the pods of an agent or of a pod of Aether. No name in this file is a part of another."""
    return [pod for pod in cluster.list("pods") if name in pod["metadata"]["annotations"]["aether/resource"]]


def node_of(cluster, name):
    """Returns the node on which it runs, or None unless it has exactly one pod and that runs."""
    pods = pods_of(cluster, name)
    if len(pods) != 1 or pods[0]["status"]["phase"] != "Running":
        return None
    return pods[0]["spec"]["nodeName"]


def pod_uids(cluster, names):
    return {name: [pod["metadata"]["uid"] for pod in pods_of(cluster, name)] for name in names}


@contextlib.contextmanager
def only_on(node, worker):
    others = " ".join(name for name in THREE_NODES if name != worker)
    node.sh(f"kubectl cordon {others}")
    yield
    node.sh(f"kubectl uncordon {others}")


def start_agent(node, name):
    declare(node, "Agent", name, **AGENT)
    node.sh(f"aether wait agent {name} --for phase=Running --timeout {PATIENCE}s")
    ask(node, name, f"write notes.txt notes-of-{name}")


def has_its_state(node, name):
    until(lambda: node.result(f"aether agent chat {name} -m 'read notes.txt'").stdout.strip() == f"notes-of-{name}")
    assert ask(node, name, "history").startswith(f"write notes.txt notes-of-{name}")


def serves(node, name):
    until(lambda: node.result(f"aether exec {name} -- echo here").stdout == "here\n")
    until(lambda: "hello" in node.result(f"aether logs {name}").stdout)


@scenario
def work_leaves_a_lost_node(node):
    with three_nodes() as workers, backend(node) as cluster:
        for worker in THREE_NODES:
            with only_on(node, worker):
                declare(node, "Pod", f"web-{worker}", containers=[CONTAINER])
                start_agent(node, f"scout-{worker}")
                serves(node, f"web-{worker}")
            same([node_of(cluster, f"{name}-{worker}") for name in ["web", "scout"]], [worker, worker])
        with only_on(node, "n1"):
            start_agent(node, "sleeper")
        same(node_of(cluster, "sleeper"), "n1")
        node.sh("aether agent hibernate sleeper")
        same(pods_of(cluster, "sleeper"), [])
        bystanders = pod_uids(cluster, ["web-n2", "web-n3", "scout-n2", "scout-n3"])

        workers["n1"].cut_power()
        has_its_state(node, "scout-n2")
        # This step is up to Kubernetes. It has its own wait, so that a timeout shows which side has failed.
        until(lambda: "NoExecute" in node.sh("kubectl get node n1 -o jsonpath={.spec.taints}"))
        for name in ["web-n1", "scout-n1"]:
            until(lambda name=name: node_of(cluster, name) in ["n2", "n3"])
        serves(node, "web-n1")
        has_its_state(node, "scout-n1")
        has_its_state(node, "sleeper")
        assert node_of(cluster, "sleeper") in ["n2", "n3"]
        has_its_state(node, "scout-n3")
        same(pod_uids(cluster, bystanders), bystanders)

        node.sh("aether delete pod web-n1 web-n2 web-n3; aether delete agent scout-n1 scout-n2 scout-n3 sleeper")
        until(lambda: not cluster.list("pods") + cluster.list("persistentvolumeclaims"))


main()
