"""Pods, cells, jobs and volumes with a Kubernetes cluster as their node: on our strict API server, or on a real one."""

import base64
import contextlib
import json
import subprocess
import urllib.request
from datetime import UTC, datetime
from unittest import mock

from chats import User
from kubernetes_real import image_name
from kubernetes_server import kubernetes
from node import PATIENCE, Collected, Node, free_port, main, same, scenario, until

IMAGE = image_name("toolbox")
OURS = "aether/part=cells"
KEPT = ["pods", "services", "secrets", "configmaps", "persistentvolumeclaims"]
WRITE = ["get", "list", "watch", "create", "patch", "update", "delete"]
STREAMS = ["pods/log", "pods/exec", "pods/attach", "pods/portforward"]
# Those of docs/reference/kubernetes.md.
RULES = [
    {"apiGroups": [""], "resources": KEPT, "verbs": WRITE},
    {"apiGroups": [""], "resources": STREAMS, "verbs": ["get", "create"]},
    {
        "apiGroups": [""],
        "resources": ["resourcequotas", "events"],
        "verbs": ["list", "watch"],
    },
    {
        "apiGroups": ["networking.k8s.io"],
        "resources": ["networkpolicies"],
        "verbs": WRITE,
    },
    {
        "apiGroups": ["discovery.k8s.io"],
        "resources": ["endpointslices"],
        "verbs": WRITE,
    },
    {"apiGroups": ["coordination.k8s.io"], "resources": ["leases"], "verbs": WRITE},
]
QUICK = {"gracePeriod": "1s", "drainPeriod": 0}


def shell(script, **fields):
    return {"command": ["sh", "-c", script], "stop": QUICK} | fields


def serving(script="sleep 1000", **fields):
    """Ends at SIGTERM, which the first process of a container ignores otherwise."""
    return shell(f"trap 'exit 0' TERM; {script} & wait", **fields)


def start(node, k8s, **configuration):
    cluster = {"name": "c1", "listen": f"127.0.0.1:{free_port()}"}
    node.start(
        cluster=cluster, kubernetes={"kubeconfig": k8s.kubeconfig}, **configuration
    )


def status(node, what):
    result = node.result(f"aether get {what} -o json")
    return json.loads(result.stdout)["status"] if result.returncode == 0 else {}


@contextlib.contextmanager
def backend(node, **configuration):
    """A daemon all of whose work goes to Kubernetes."""
    with kubernetes(node, RULES) as k8s:
        node.sh("""mkdir -p tree/{bin,tmp,etc,proc,dev,site,data}; cp "$(command -v busybox)" tree/bin/
            for name in $(busybox --list); do [ $name = busybox ] || ln -s busybox tree/bin/$name; done
            chmod 1777 tree/tmp""")
        k8s.add_image(IMAGE, node.folder + "/tree")
        k8s.minor = int(k8s.must("GET", "/version")["gitVersion"].split(".")[1])
        start(node, k8s, **configuration)
        until(
            lambda: all(
                status(node, f"node {name}").get("connected")
                for name in ["kubernetes", "c1"]
            )
        )
        node.sh("aether node cordon c1")
        yield k8s
        node.kill()


def pods(k8s):
    return {pod["metadata"]["name"]: pod for pod in k8s.list("pods", OURS)}


def pod_of(node, k8s, cell):
    return k8s.get(
        "pods",
        until(lambda: status(node, f"cell {cell}").get("kubernetes", {}).get("pod")),
    )


def explains(node, what, text):
    until(lambda: text in status(node, what).get("message", ""))


def shop(version):
    site = {"emptyDir": "site", "target": "/site"}
    variables = {
        "VERSION": version,
        "TEXT": "$(VERSION) $$ $",
        "WORD": {"secret": "words", "key": "word"},
    }
    api = serving(
        "httpd -f -p 8000 -h /site",
        environment=variables,
        mounts=[
            site,
            {"volume": "data", "target": "/data"},
            {"secret": "words", "target": "/etc/words"},
        ],
    )
    visitor = serving("wget -qO- http://127.0.0.1:8000/; sleep 1000")
    return {
        "limits": {"memory": "128Mi"},
        "ports": [{"port": 8000, "hostPort": 8080}],
        "network": {"name": "back", "aliases": ["store"]},
        "initContainers": [
            shell(
                f"echo page {version} >/site/index.html",
                name="prepare",
                image=IMAGE,
                mounts=[site],
            )
        ],
        "containers": [
            api | {"name": "API", "image": IMAGE},
            visitor | {"name": "visitor", "image": IMAGE},
        ],
    }


def fetch(port):
    request = urllib.request.Request(
        f"http://127.0.0.1:{port}/", headers={"Host": "shop.test"}
    )
    with contextlib.suppress(OSError):
        return (
            urllib.request.build_opener(urllib.request.ProxyHandler({}))
            .open(request, timeout=PATIENCE)
            .read()
            .strip()
        )


@scenario
def a_pod_runs_there_and_leaves_only_its_volume(node):
    http = free_port()
    with backend(
        node, routes={"http": f"127.0.0.1:{http}", "https": f"127.0.0.1:{free_port()}"}
    ) as k8s:

        def declare(version):
            spec = shop(version)
            spec["containers"][0]["probes"] = {
                "startup" if k8s.minor >= 29 else "readiness": {"tcp": 8000}
            }
            node.apply("Pod", "shop", wait=None, **spec)

        node.apply("Secret", "words", wait=None, data={"word": "$(HOME)"})
        node.apply("Volume", "data", wait=None, size="64Mi")
        declare("1")
        node.sh("aether wait pod shop --for phase=Running --timeout 120s")
        [pod] = pods(k8s).values()
        same(
            (
                pod["spec"]["automountServiceAccountToken"],
                pod["spec"]["enableServiceLinks"],
            ),
            (False, False),
        )
        same(
            pod["metadata"]["ownerReferences"][0]["uid"],
            k8s.get("configmaps", "aether")["metadata"]["uid"],
        )
        same(status(node, "pod shop")["addresses"], [pod["status"]["podIP"]])
        assert "visitor" in node.sh("aether describe pod shop")
        if k8s.minor >= 29:
            until(lambda: "page 1" in node.sh("aether logs shop/visitor"))
            [names] = until(lambda: k8s.list("endpointslices", OURS))
            same(
                [endpoint["hostname"] for endpoint in names["endpoints"]],
                ["shop", "store"],
            )
        same(
            sorted(
                service["spec"].get("ports", [{}])[0].get("port", 0)
                for service in k8s.list("services", OURS)
            ),
            [0, 8080],
        )

        check_exec(node)
        if k8s.minor >= 30:
            check_copy(node)
        port = free_port()
        node.spawn(
            f"aether port-forward shop {port}:8000",
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        same(until(lambda: fetch(port)), b"page 1")
        node.apply(
            "Route",
            "shop",
            wait="Ready",
            host="shop.test",
            paths=[{"pod": "shop", "port": 8000}],
        )
        same(until(lambda: fetch(http)), b"page 1")
        node.refuses("aether reload shop", "sends no signals")

        declare("2")
        until(lambda: status(node, "pod shop")["revision"] == 2)
        node.sh("aether rollout status shop --timeout 120s")
        until(lambda: fetch(http) == b"page 2")
        same(node.sh("aether exec shop -- cat /data/kept"), "kept")

        node.sh(
            "aether stop shop; aether wait pod shop --for phase=Stopped --timeout 120s"
        )
        same(pods(k8s), {})
        node.sh("aether delete pod shop")
        until(
            lambda: (
                not k8s.list("secrets", OURS)
                and len(k8s.list("networkpolicies", OURS)) == 1
            )
        )
        [claim] = k8s.list("persistentvolumeclaims")
        assert "ownerReferences" not in claim["metadata"]
        node.sh("aether delete volume data")
        until(
            lambda: (
                not k8s.list("persistentvolumeclaims")
                and not status(node, "volume data")
            )
        )
        assert not k8s.is_strict or all(
            "nodes" in text or "runtimeclasses" in text for text in k8s.refused
        ), k8s.refused


def check_exec(node):
    script = 'echo "$TEXT|$WORD|$(cat /etc/words/word)|$(id -u)"; echo kept >/data/kept; echo no >&2; exit 3'
    result = node.result(f"aether exec shop/API -- sh -c '{script}'")
    same(
        (result.returncode, result.stdout, result.stderr),
        (3, "$(VERSION) $$ $|$(HOME)|$(HOME)|1000\n", "no\n"),
    )
    same(node.sh("aether exec -w /site -e A=b shop -- sh -c 'echo $A $PWD'"), "b /site")
    node.refuses("aether exec -u 0 shop -- id", "user is not available on Kubernetes")


def check_copy(node):
    node.sh("""mkdir -p 'out/a b'; head -c 300000 /dev/urandom >'out/a b/$(id)'; echo one >out/.one
        aether cp out shop/API:/data/; aether cp out shop/API:/data/; aether cp out/.one shop/API:/data/two
        aether cp shop/API:/data/out back; diff -r out back
        aether cp out/. shop/API:/data/new; aether cp shop/API:/data/new/. again; diff -r out again""")
    same(node.sh("aether cp shop/API:/data/two two; cat two"), "one")
    node.refuses("aether cp shop/API:/data/none .", "No such file")
    node.refuses("aether cp two shop/API:/data/none/two", "No such file")


@scenario
def commands_and_jobs_run_once(node):
    with backend(node) as k8s:
        same(
            node.sh(
                f"aether run --rm {IMAGE} sh -c 'echo \"$(echo hello)\"; exit 7'",
                status=7,
            ),
            "hello",
        )
        if k8s.minor >= 30:
            same(node.sh(f"aether run --rm -i {IMAGE} tr a-z A-Z", "quiet"), "QUIET")
        node.apply("Cell", "box", root={"image": IMAGE})
        node.apply(
            "Job", "box/count", wait="Completed", **shell("echo run $AETHER_JOB_RUN")
        )
        same(node.sh("aether job logs box/count"), "run 1")
        node.sh("aether job run box/count --wait")
        same(node.sh("aether job logs box/count --run 1"), "run 1")

        # Kubernetes collects the pods that have ended, which must not repeat their work.
        ended = status(node, "process box/count-2")
        k8s.delete("pods", ended["kubernetes"]["pod"])
        node.apply("Process", "box/once", **serving(restart={"policy": "never"}))
        node.apply("Process", "box/next", wait=None, **serving("echo next; sleep 1000"))
        explains(node, "process box/next", "waiting for box/once to end")
        follower = Collected(
            node.spawn("aether logs -f box/next", stdout=subprocess.PIPE).stdout
        )
        k8s.delete("pods", status(node, "process box/once")["kubernetes"]["pod"])
        follower.until(lambda line: line == "next\n")
        same(
            [status(node, "process box/once")[field] for field in ["phase", "reason"]],
            ["Failed", "Lost"],
        )
        same(
            (
                status(node, "process box/count-2"),
                k8s.get("pods", ended["kubernetes"]["pod"]),
            ),
            (ended, None),
        )

        check_rights(node)
        first = pod_of(node, k8s, "box")["metadata"]["uid"]
        node.sh("aether restart process box/next")
        until(
            lambda: (
                status(node, "process box/next")["kubernetes"].get("uid", first)
                != first
            )
        )
        node.sh("aether delete cell box")
        until(lambda: not status(node, "cell box") and not pods(k8s))


@scenario
def runs_within_one_second_are_told_apart(node):
    """Kubernetes gives times in whole seconds; here the clock of the kubelet stands still."""
    moment = datetime.now(UTC)
    with (
        mock.patch("kubernetes_kubelet.datetime", now=lambda zone: moment),
        backend(node) as k8s,
    ):
        node.apply("Cell", "box", root={"image": IMAGE})
        node.apply("Process", "box/main", **serving())
        node.apply("Cell", "once", root={"image": IMAGE})
        short = shell("true", restart={"policy": "never"})
        node.apply("Process", "once/main", wait="Completed", **short)

        def pod_after(action, process):
            node.sh(f"aether {action} --timeout 60s process {process}")
            return status(node, f"process {process}")["kubernetes"]["uid"]

        first = pod_of(node, k8s, "box")["metadata"]["uid"]
        same(pod_after("start", "box/main"), first)
        same(len({first, *(pod_after("restart", "box/main") for _ in range(3))}), 4)
        same(len({pod_after("start", "once/main") for _ in range(3)}), 3)


def check_rights(node):
    ada, bob, eve = (
        User(node, "ada"),
        User(node, "bob"),
        User(node, "eve", role="viewer"),
    )
    node.sh("aether user team ada blue; aether user team eve blue")
    for kind, name, spec in [
        ("Cell", "box", {"root": {"image": IMAGE}}),
        ("Process", "box/main", serving()),
    ]:
        assert ada.send(
            "POST",
            "/v1/apply",
            {"kind": kind, "metadata": {"name": name}, "spec": spec},
        ).ok
    run = "/v1/cells/box/exec?command=echo&command=mine"
    until(lambda: ada.send("POST", run).text == "mine\n")
    for method, path in [("POST", run), ("GET", "/v1/cells/box/files?path=/etc")]:
        same([user.send(method, path).status_code for user in [bob, eve]], [404, 403])
    assert ada.send("DELETE", "/v1/cells/box").ok


@scenario
def what_does_not_run_says_why(node):
    with backend(node) as k8s:
        for name, container in {
            "host": {"mounts": [{"source": "/tmp", "target": "/tmp"}]},
            "bare": {"image": None},
            "root": {"user": 0},
            "absent": {"image": "registry.test/absent:1", "pull": "never"},
            "secretive": {"environment": {"A": {"secret": "later", "key": "a"}}},
            "crashing": shell("echo dying; exit 5"),
        }.items():
            fields = serving(name="main", image=IMAGE) | container
            node.apply(
                "Pod",
                name,
                wait=None,
                containers=[
                    {key: value for key, value in fields.items() if value is not None}
                ],
            )
        explains(
            node,
            "pod host",
            "spec.mounts[0].source of cell host/v1-1/main is a path of a node",
        )
        explains(node, "pod bare", "spec.root.image of cell bare/v1-1/main is missing")
        explains(node, "pod root", "spec.user of process root/v1-1/main/main is root")
        explains(node, "pod absent", "must be in a registry")
        explains(node, "pod secretive", "secret later does not exist")
        explains(node, "pod crashing", "exited with code 5")
        until(lambda: "dying" in node.sh("aether logs crashing"))
        node.apply("Secret", "later", wait=None, data={"a": "b"})
        node.sh("aether wait pod secretive --for phase=Running --timeout 120s")
        same(
            [secret["data"] for secret in k8s.list("secrets", OURS)],
            [{"a": base64.b64encode(b"b").decode()}],
        )

        k8s.create(
            "resourcequotas",
            {"metadata": {"name": "few"}, "spec": {"hard": {"pods": "0"}}},
        )
        until(lambda: k8s.get("resourcequotas", "few").get("status", {}).get("used"))
        node.apply(
            "Pod", "more", wait=None, containers=[serving(name="main", image=IMAGE)]
        )
        explains(node, "pod more", "exceeded quota")
        k8s.delete("resourcequotas", "few")
        node.sh("aether wait pod more --for phase=Running --timeout 120s")


@scenario
def losses_are_repaired_and_restarts_change_nothing(node):
    with backend(node) as k8s:
        spec = {"cell": {"root": {"image": IMAGE}}, "process": serving(), "replicas": 2}
        web = {
            "kind": "Deployment",
            "metadata": {"name": "web", "placement": {"moveAfter": "1s"}},
            "spec": spec,
        }
        node.sh("aether apply --wait -f -", json.dumps(web))

        same(
            {
                toleration.get("tolerationSeconds")
                for pod in pods(k8s).values()
                for toleration in pod["spec"]["tolerations"]
            },
            {1},
        )

        def is_replaced(pod):
            found = status(node, "process web/v1-1/main")
            return (
                found["phase"] == "Running"
                and found["kubernetes"]["uid"] != pod["metadata"]["uid"]
            )

        harms = [lambda pod: k8s.delete("pods", pod["metadata"]["name"])]
        harms += [lambda pod: k8s.evict(pod["metadata"]["name"])] * (k8s.minor >= 22)
        for count, harm in enumerate(harms, 1):
            pod = pod_of(node, k8s, "web/v1-1")
            harm(pod)
            until(lambda pod=pod: is_replaced(pod))
            same(status(node, "process web/v1-1/main")["restarts"], count)

        # Neither a policy that is opened nor a pod that has lost its labels stays so.
        k8s.patch("networkpolicies", "aether-deny", {"spec": {"ingress": [{}]}})
        until(
            lambda: not k8s.get("networkpolicies", "aether-deny")["spec"].get("ingress")
        )
        pod = pod_of(node, k8s, "web/v1-1")
        k8s.patch(
            "pods",
            pod["metadata"]["name"],
            {"metadata": {"labels": {"aether/part": None}}},
        )
        until(lambda: pod["metadata"]["name"] in pods(k8s))

        node.sh("aether wait deployment web --for phase=Running --timeout 120s")
        before = {name: pod["metadata"]["uid"] for name, pod in pods(k8s).items()}
        revisions = [
            item["metadata"]["revision"] for item in node.get("processes")["items"]
        ]
        node.kill()
        spec = {
            key: pod["spec"][key]
            for key in [
                "containers",
                "securityContext",
                "terminationGracePeriodSeconds",
            ]
        }
        k8s.create(
            "pods",
            {
                "metadata": {"name": "orphan", "labels": pod["metadata"]["labels"]},
                "spec": spec,
            },
        )
        k8s.create("pods", {"metadata": {"name": "foreign"}, "spec": spec})
        node.start()
        until(lambda: not k8s.get("pods", "orphan"))
        same({name: pod["metadata"]["uid"] for name, pod in pods(k8s).items()}, before)
        same(
            [item["metadata"]["revision"] for item in node.get("processes")["items"]],
            revisions,
        )
        assert "deletionTimestamp" not in k8s.get("pods", "foreign")["metadata"]

        check_second_installation(k8s)
        if k8s.is_strict:
            k8s.compact()
            k8s.drop_watches()
            pod = pod_of(node, k8s, "web/v1-1")
            k8s.lose_node(pod["spec"]["nodeName"])
            until(lambda: is_replaced(pod))


def check_second_installation(k8s):
    other = Node()
    try:
        start(other, k8s)
        until(
            lambda: (
                "belongs to another installation"
                in status(other, "node kubernetes").get("refusal", "")
            )
        )
    finally:
        other.remove()


if __name__ == "__main__":
    main()
