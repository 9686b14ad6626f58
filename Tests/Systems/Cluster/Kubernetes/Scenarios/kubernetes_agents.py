"""Agents and machines as pods of Kubernetes."""

import contextlib
import http.server
import json
import os
import subprocess
import threading

from chats import FAST, User, ask
from kubernetes_real import image_name
from kubernetes_server import kubernetes
from node import PROGRAMS, Skipped, free_port, main, read, same, scenario, until, write

IMAGE, BOX = image_name("agents-aether"), image_name("agents-box")
SANDBOXES = "aether/part=sandboxes"


@contextlib.contextmanager
def backend(node, quotas=(), **agents):
    node.sh(f"""mkdir -p box/bin box/www; cp /bin/busybox box/bin; chroot box /bin/busybox --install -s /bin
        echo hello >box/www/index.html; cp -a box aether; mkdir -p aether/usr/lib/aether
        strip -o aether/usr/lib/aether/aether-agent {PROGRAMS}/aether-agent""")
    with kubernetes(node) as cluster:
        cluster.add_image(IMAGE, node.folder + "/aether")
        cluster.add_image(BOX, node.folder + "/box")
        node.start(
            rate=FAST,
            agents=agents,
            quotas=dict(quotas),
            cluster={"name": "c1", "listen": f"127.0.0.1:{free_port()}"},
            kubernetes={"kubeconfig": cluster.kubeconfig, "image": IMAGE},
        )
        until(lambda: '"connected": true' in node.result("aether get node kubernetes -o json").stdout)
        yield cluster
        same(cluster.refused if cluster.is_strict else [], [])


def declare(node, kind, name, **spec):
    metadata = {"name": name, "placement": {"node": "kubernetes", "moveAfter": "1s"}}
    node.sh("aether apply -f -", json.dumps({"kind": kind, "metadata": metadata, "spec": spec}))


def says(node, what, words):
    until(lambda: words in node.get(what).get("status", {}).get("message", ""))


def replaced(cluster, pod):
    name, uid = pod["metadata"]["name"], pod["metadata"]["uid"]
    return until(lambda: (new := cluster.get("pods", name)) and new["metadata"]["uid"] != uid and new)


class Model(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers["content-length"]))
        self.server.keys.append(self.headers["authorization"])
        event = {"choices": [{"delta": {"content": "pong"}, "finish_reason": "stop"}]}
        self.send_response_only(200)
        self.send_header("content-type", "text/event-stream")
        self.end_headers()
        self.wfile.write(f"data: {json.dumps(event)}\n\ndata: [DONE]\n\n".encode())


@scenario
def an_agent_lives_in_a_pod(node):
    with backend(node) as cluster:
        declare(node, "Agent", "scout", image=BOX, memory="256Mi", disk="256Mi", environment={"A": "$(HOME)"})
        first = "write notes.txt kept\nrun id -u; touch /no"
        answer = ask(node, "scout", first)
        assert "1000" in answer and "Read-only" in answer, answer
        (pod,) = cluster.list("pods", SANDBOXES)
        spec, size = pod["spec"], {"cpu": "500m", "memory": "268435456"}
        same((spec["runtimeClassName"], spec["automountServiceAccountToken"]), ("kata-fc", False))
        same(spec["containers"][0]["resources"], {"requests": size, "limits": size})
        same(node.get("agent scout")["status"]["isolation"], "machine")
        (policy,) = cluster.list("networkpolicies")
        assert policy["spec"]["podSelector"]["matchLabels"].items() <= pod["metadata"]["labels"].items()
        same(policy["spec"].keys() & {"ingress", "egress"}, set())

        node.sh("head -c 3000000 /dev/urandom >data; aether agent files scout --put data")
        node.sh("aether agent files scout data | cmp - data")
        run = "aether agent exec scout"
        same(node.sh(f"{run} -- sh -c 'echo $A $PWD; exit 3'", status=3), "$(HOME) /state/workspaces/default")
        node.sh(f"{run} -- missing", status=127)
        assert "tool fs.write succeeded" in node.sh("aether agent logs scout")
        # Kubernetes itself would leave the command running.
        client = node.spawn(f"{run} -- sh -c 'echo up; exec sleep 999'", stdout=subprocess.PIPE)
        same(client.stdout.readline(), "up\n")
        client.kill()
        until(lambda: not node.succeeds(f"{run} -- pidof sleep"))
        node.refuses("aether agent checkpoint scout one", "cannot be copied")
        node.refuses("aether agent fork scout", "cannot be copied")
        User(node, "eve").call("GET", "/v1/agents/scout/files", status=404)

        node.sh("aether agent hibernate scout")
        same(cluster.list("pods", SANDBOXES), [])
        assert ask(node, "scout", "history").startswith(first)

        # As on a control plane that takes over, which has only the store.
        (pod,) = cluster.list("pods", SANDBOXES)
        ask(node, "scout", "run sleep 999 >/dev/null 2>&1 &")
        node.kill()
        node.sh("rm -r state/agents/agents/*")
        node.start()
        assert ask(node, "scout", "run pidof sleep").isdigit()

        cluster.evict(pod["metadata"]["name"])
        pod = replaced(cluster, pod)
        same(ask(node, "scout", "read notes.txt"), "kept")
        if cluster.is_strict:
            cluster.lose_node(cluster.get("pods", pod["metadata"]["name"])["spec"]["nodeName"])
            replaced(cluster, pod)
            same(ask(node, "scout", "read notes.txt"), "kept")
        node.sh("aether agent delete scout")
        until(lambda: not cluster.list("pods") + cluster.list("persistentvolumeclaims"))


@scenario
def keys_stay_outside_and_mistakes_are_named(node):
    with backend(node) as cluster, http.server.HTTPServer(("127.0.0.1", free_port()), Model) as server:
        server.keys, key = [], "sk-" + os.urandom(16).hex()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        write(node.folder + "/key", key)
        node.sh("aether secret create key value=@key")
        url = f"http://127.0.0.1:{server.server_port}/v1"
        model = {"provider": "openai", "name": "m", "url": url, "private": True, "secret": "key"}
        declare(node, "Agent", "a", isolation="cell", disk="256Mi", model=model)
        declare(node, "Agent", "tools", tools={"servers": [{"name": "local", "command": ["true"]}]})
        same(ask(node, "a", "ping"), "pong")
        same(server.keys, ["Bearer " + key])
        (pod,) = cluster.list("pods", SANDBOXES)
        assert "runtimeClassName" not in pod["spec"]
        # Before 1.24, Kubernetes makes one for each service account.
        assert all(secret["type"] == "kubernetes.io/service-account-token" for secret in cluster.list("secrets"))
        assert key not in json.dumps(pod) + node.sh("aether agent exec a -- sh -c 'env; cat /proc/*/environ; true'")
        node.refuses("aether agent exec a -- wget -O- http://closed.test/", "403")
        says(node, "agent tools", "spec.tools.servers[0] is not possible on Kubernetes")
        if cluster.is_strict:
            # The way into the pod breaks with the API server, and comes back with it.
            cluster.outage(True)
            until(lambda: "lost the Lease" in read(node.folder + "/log"))
            cluster.outage(False)
            until(lambda: node.result("aether agent chat a -m ping").stdout.strip() == "pong")
            same(cluster.get("pods", pod["metadata"]["name"])["metadata"]["uid"], pod["metadata"]["uid"])
            cluster.delete("runtimeclasses", "kata-fc")
            declare(node, "Agent", "missing", image="aether.test/missing:1")
            says(node, "agent missing", "ErrImagePull")
            assert "no RuntimeClass kata-fc" in node.get("agent missing")["status"]["isolationReason"]
        node.result("aether agent exec a -- sh -c 'kill -9 $(cat /proc/1/task/1/children)'")
        replaced(cluster, pod)
        until(lambda: "the runtime has ended with exit code 137" in node.sh("aether agent logs a"))
        server.shutdown()


@scenario
def waiting_and_idle_agents_make_no_requests(node):
    def wait_for_lease_renewals(count):
        wanted = cluster.writes["update", "leases"] + count
        until(lambda: cluster.writes["update", "leases"] >= wanted)

    def reads_no_pod():
        wait_for_lease_renewals(2)
        before = cluster.reads["pods"]
        wait_for_lease_renewals(2)
        return cluster.reads["pods"] == before

    with backend(node, heartbeat="2s") as cluster:
        if not cluster.is_strict:
            raise Skipped("only the API server of the tests counts requests")
        for name in ["k1", "k2"]:
            cluster.patch("nodes", name, {"spec": {"unschedulable": True}})
        declare(node, "Agent", "a", isolation="cell", disk="256Mi")
        until(lambda: cluster.list("pods", SANDBOXES))
        assert reads_no_pod(), "the daemon polls a pod that waits for a node"
        cluster.patch("nodes", "k1", {"spec": {"unschedulable": False}})
        ask(node, "a", "ping")
        assert reads_no_pod(), "the daemon polls the pod of an idle agent"


@scenario
def starts_take_turns_on_a_slow_server(node):
    """If all began at once, thousands would run out of time together. A pod that waits for a node holds up no other."""
    count = 48
    spec = {"isolation": "cell", "cpu": "100m", "memory": "128Mi", "disk": "256Mi"}
    names = [{"name": f"a{number}", "placement": {"node": "kubernetes"}} for number in range(count)]
    agents = [json.dumps({"kind": "Agent", "metadata": metadata, "spec": spec}) for metadata in names]
    with backend(node, quotas={"agents": count}) as cluster:
        if not cluster.is_strict:
            raise Skipped("only the API server of the tests can be slowed down")
        for name in ["k1", "k2"]:
            cluster.patch("nodes", name, {"spec": {"unschedulable": True}})
        cluster.delay_seconds = 0.2
        cluster.holds_pod_reads = True
        node.sh("aether apply -f -", "\n---\n".join(agents))
        until(lambda: all("aether/node" in agent["metadata"].get("labels", {}) for agent in node.get("agents")["items"]))
        cluster.holds_pod_reads = False
        until(lambda: cluster.writes["create", "pods"] == count)
        # Each start reads the network policy before it creates its pod.
        begun = cluster.history[: cluster.history.index(("create", "pods"))].count(("get", "networkpolicies"))
        assert begun <= count // 2, f"{begun} starts had begun before the first pod was created"


@scenario
def agents_reconnect_a_few_at_a_time(node):
    """If all did so at once, thousands would run out of time together, again and again."""
    names = [f"a{number}" for number in range(8)]
    with backend(node) as cluster:
        if not cluster.is_strict:
            raise Skipped("only the API server of the tests can be slowed down")
        for name in names:
            declare(node, "Agent", name, isolation="cell", cpu="100m", memory="128Mi", disk="256Mi")
        for name in names:
            same(ask(node, name, "say hello"), "hello")
        node.kill()
        cluster.exec_delay_seconds = 1
        node.start()
        for name in names:
            same(ask(node, name, "say hello"), "hello")
        # Each of the two nodes may have two connections that are being opened.
        assert 0 < cluster.delayed_execs_max <= 4, cluster.delayed_execs_max


@scenario
def a_machine_is_a_pod_with_a_disk(node):
    def phase(name, wanted):
        node.sh(f"aether wait machine {name} --for phase={wanted} --timeout 60s")
        return node.get(f"machine {name}")["status"]

    with backend(node) as cluster:
        port = free_port()
        script = "trap exit TERM; echo boot >>/data/boots; echo up $A; httpd -fp 8080 -h /www & wait"
        process = {"command": ["sh", "-c", script], "environment": {"A": "a"}}
        web = {"image": BOX, "memory": "128Mi", "disk": "256Mi", "process": process}
        web["ports"] = [{"port": 8080, "hostPort": port}]
        declare(node, "Machine", "web", **web)
        declare(node, "Machine", "once", image=BOX, disk="256Mi", process={"command": ["sh", "-c", "exit 3"]})
        declare(node, "Machine", "bare", disk="256Mi")
        declare(node, "Machine", "odd", kernel={"path": "/boot/vmlinuz"})
        pod = cluster.get("pods", phase("web", "Running")["kubernetes"]["pod"])
        same(pod["spec"]["runtimeClassName"], "kata-fc")
        same(pod["spec"]["containers"][0]["resources"]["limits"], {"cpu": "1", "memory": "134217728"})
        same([service["spec"]["ports"][0]["port"] for service in cluster.list("services")], [port])
        until(lambda: node.sh("aether machine logs web") == "up a")
        same(phase("once", "Stopped")["process"]["exitCode"], 3)
        phase("bare", "Running")
        same(node.sh("aether machine exec bare -e B=b -w /data -- sh -c 'echo $B $PWD; exit 4'", status=4), "b /data")
        says(node, "machine odd", "spec.kernel of machine odd")

        node.refuses("aether machine hibernate web", "cannot halt or save a pod")
        same(cluster.get("pods", pod["metadata"]["name"])["metadata"].get("deletionTimestamp"), None)
        node.sh("aether machine stop web")
        same(cluster.get("pods", pod["metadata"]["name"]), None)
        node.sh("aether machine start web")
        until(lambda: node.result("aether machine exec web -- cat /data/boots").stdout == "boot\n" * 2)
        cluster.evict(pod["metadata"]["name"])
        until(lambda: node.result("aether machine exec web -- cat /data/boots").stdout == "boot\n" * 3)
        same(phase("web", "Running")["restarts"], 1)
        node.sh("aether delete machine web once bare odd")
        until(lambda: not cluster.list("pods") + cluster.list("persistentvolumeclaims"))


if __name__ == "__main__":
    main()
