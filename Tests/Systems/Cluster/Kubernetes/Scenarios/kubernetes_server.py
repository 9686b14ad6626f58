"""A strict Kubernetes API server for `make test`, with one namespace and two nodes, and the client of scenarios.

`with kubernetes(node) as cluster` gives it, or a real cluster if AETHER_TEST_KUBECONFIG names one.
"""

import asyncio
import base64
import collections
import contextlib
import json
import os
import ssl
import subprocess
import threading
import urllib.error
import urllib.parse
import urllib.request
import uuid

from aiohttp import web
from kubernetes_kubelet import Pod, Waiting, now
from kubernetes_rules import (
    Refusal,
    allowed,
    amount,
    at,
    charge,
    check,
    check_restricted,
    decoded,
    selects,
    valid,
)
from node import PATIENCE, free_port, read, write

KINDS = {
    "pods": ("v1", "Pod"),
    "secrets": ("v1", "Secret"),
    "configmaps": ("v1", "ConfigMap"),
    "persistentvolumeclaims": ("v1", "PersistentVolumeClaim"),
    "services": ("v1", "Service"),
    "resourcequotas": ("v1", "ResourceQuota"),
    "events": ("v1", "Event"),
    "networkpolicies": ("networking.k8s.io/v1", "NetworkPolicy"),
    "endpointslices": ("discovery.k8s.io/v1", "EndpointSlice"),
    "leases": ("coordination.k8s.io/v1", "Lease"),
    "nodes": ("v1", "Node"),
    "namespaces": ("v1", "Namespace"),
    "runtimeclasses": ("node.k8s.io/v1", "RuntimeClass"),
}
GLOBAL = {"nodes", "namespaces", "runtimeclasses"}
PROTECTION = "kubernetes.io/pvc-protection"


def kubernetes(node, rules=None):
    """`rules` are those of the Role that the kubeconfig has; without any it may do everything."""
    if os.environ.get("AETHER_TEST_KUBECONFIG"):
        from kubernetes_real import RealCluster

        return contextlib.closing(RealCluster(node, rules))
    return contextlib.closing(StrictCluster(node, rules))


class Client:
    """An administrator of a cluster. Its subclasses add `kubeconfig`, `add_image` and `close`."""

    is_strict = False

    def __init__(self, url, context, token, namespace):
        self.url, self.token, self.namespace = url, token, namespace
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
        )

    def path(self, plural, name=""):
        version = KINDS[plural][0]
        scope = "" if plural in GLOBAL else f"/namespaces/{self.namespace}"
        return f"/{'api' if version == 'v1' else 'apis'}/{version}{scope}/{plural}/{name}".rstrip("/")

    def call(self, method, path, body=None, media=None):
        headers = {"Content-Type": media or f"application/{'merge-patch+' if method == 'PATCH' else ''}json"}
        headers |= {"Authorization": f"Bearer {self.token}"} if self.token else {}
        data = None if body is None else json.dumps(body).encode()
        try:
            answer = self.opener.open(urllib.request.Request(self.url + path, data, headers, method=method), timeout=PATIENCE)
        except urllib.error.HTTPError as error:
            answer = error
        with answer:
            is_json = answer.headers.get_content_type() == "application/json"
            return answer.status, json.load(answer) if is_json else answer.read().decode()

    def must(self, *request):
        status, answer = self.call(*request)
        assert status < 300, answer
        return answer

    def get(self, plural, name):
        status, answer = self.call("GET", self.path(plural, name))
        assert status in (200, 404), answer
        return answer if status == 200 else None

    def list(self, plural, selector=""):
        return self.must("GET", f"{self.path(plural)}?labelSelector={urllib.parse.quote(selector)}")["items"]

    def create(self, plural, item):
        return self.must(
            "POST", self.path(plural), dict(zip(["apiVersion", "kind"], KINDS[plural], strict=True)) | item
        )

    def patch(self, plural, name, changes):
        return self.must("PATCH", self.path(plural, name), changes)

    def delete(self, plural, name, grace=None):
        return self.must("DELETE", self.path(plural, name), {"gracePeriodSeconds": grace})

    def evict(self, pod):
        is_old = not self.is_strict and self.call("GET", "/apis/policy/v1")[0] == 404
        eviction = {"apiVersion": "policy/v1beta1" if is_old else "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
        self.must("POST", self.path("pods", pod) + "/eviction", eviction)

    def log(self, pod, container):
        return self.must("GET", f"{self.path('pods', pod)}/log?container={container}")


def merged(old, patch):
    """RFC 7386."""
    if not isinstance(patch, dict):
        return patch
    old = old if isinstance(old, dict) else {}
    return {
        key: merged(old.get(key), patch[key]) if key in patch else old[key]
        for key in old | patch
        if patch.get(key, 0) is not None
    }


def leaves(value, path=()):
    """Lists count as one value."""
    if not isinstance(value, dict) or not value:
        return {path: value}
    return {place: leaf for key in value for place, leaf in leaves(value[key], (*path, key)).items()}


class Server:
    """The objects and the controllers. An object is replaced, never changed."""

    def __init__(self, folder, namespace):
        self.folder, self.namespace, self.images, self.pods, self.endings = folder, namespace, {}, {}, {}
        self.objects, self.managers = {plural: {} for plural in KINDS}, {}
        self.version, self.oldest, self.history, self.watches, self.is_settling = 1, 0, [], set(), False

    def commit(self, plural, item, is_gone=False):
        meta, old = item["metadata"], self.objects[plural].get(item["metadata"]["name"])
        if item == old and not is_gone:
            return old
        self.version += 1
        item = self.objects[plural][meta["name"]] = item | {"metadata": meta | {"resourceVersion": str(self.version)}}
        if is_gone or (meta.get("deletionGracePeriodSeconds") == 0 and not meta.get("finalizers")):
            is_gone = self.objects[plural].pop(meta["name"])
        self.history.append((self.version, plural, old, item, bool(is_gone)))
        for watch in self.watches:
            watch.put_nowait(self.history[-1])
        if not self.is_settling:
            self.is_settling = asyncio.get_running_loop().call_soon(self.settle)
        return item

    def find(self, plural, name):
        if name not in self.objects[plural]:
            raise Refusal(404, "NotFound", f'{plural} "{name}" not found')
        return self.objects[plural][name]

    def put(self, plural, body, old=None):
        item = decoded(body, plural, "")
        meta, kept = item.setdefault("metadata", {}), at(old, "metadata", {})
        if (item.get("apiVersion"), item.get("kind")) != KINDS[plural] or meta.get(
            "namespace", self.namespace
        ) != self.namespace:
            raise Refusal(400, "BadRequest", "the apiVersion, kind or namespace does not match the request")
        if any(meta.get(key, kept.get(key)) != kept.get(key) for key in ("resourceVersion", "uid")):
            raise Refusal(409, "Conflict", f"Operation cannot be fulfilled on {plural}: the object has been modified")
        if "generateName" in meta:
            meta.setdefault("name", meta["generateName"] + uuid.uuid4().hex[:5])
        meta |= {"uid": str(uuid.uuid4()), "creationTimestamp": now()} | (
            {} if plural in GLOBAL else {"namespace": self.namespace}
        )
        meta |= {
            key: kept[key]
            for key in kept
            if key in ("uid", "resourceVersion") or key.startswith(("creation", "deletion"))
        }
        if plural not in GLOBAL:
            item = merged(item, {"status": None}) | ({"status": old["status"]} if at(old, "status") else {})
        if plural == "secrets":
            texts = {key: base64.b64encode(text.encode()).decode() for key, text in item.pop("stringData", {}).items()}
            item |= {"data": item.get("data", {}) | texts, "type": item.get("type", "Opaque")}
        elif plural == "services":
            address = f"10.96.{self.version // 250 % 250}.{self.version % 250 + 2}"
            item.setdefault("spec", {}).setdefault("clusterIP", at(old, "spec.clusterIP", address))
        check(plural, item, old)
        if not old:
            self.admit(plural, item)
        return self.commit(plural, item)

    def admit(self, plural, item):
        name = item["metadata"]["name"]
        if plural == "pods":
            check_restricted(item)
            runtime = item["spec"].get("runtimeClassName")
            allowed(
                runtime in (None, *self.objects["runtimeclasses"]), f'pod rejected: RuntimeClass "{runtime}" not found'
            )
            item["status"] = {"phase": "Pending"}
        elif plural == "persistentvolumeclaims":
            item["metadata"]["finalizers"] = [*item["metadata"].get("finalizers", []), PROTECTION]
            item["status"] = {"phase": "Bound", "capacity": item["spec"]["resources"]["requests"]}
        if name in self.objects[plural]:
            raise Refusal(409, "AlreadyExists", f'{plural} "{name}" already exists')
        for quota, limits in self.objects["resourcequotas"].items():
            for resource, hard in at(limits, "spec.hard", {}).items():
                wanted = charge(plural, item, resource)
                allowed(
                    wanted is not None,
                    f'{plural} "{name}" is forbidden: failed quota: {quota}: must specify {resource}',
                )
                fits = not wanted or wanted + self.used(resource) <= amount(hard)
                allowed(fits, f'{plural} "{name}" is forbidden: exceeded quota: {quota}, limited: {resource}={hard}')

    def used(self, resource):
        return sum(charge(plural, item, resource) or 0 for plural in KINDS for item in self.objects[plural].values())

    def apply(self, plural, name, body, manager, is_forced):
        valid(manager, "fieldManager: Required value: is required for apply patch")
        old, wanted = self.objects[plural].get(name), leaves(decoded(body, plural, ""))
        managers, present = self.managers.get(at(old, "metadata.uid"), {}), leaves(old or {})
        others = {place for other in managers if other != manager for place in managers[other]}
        for place in others & wanted.keys():
            if wanted[place] != present.get(place) and not is_forced:
                raise Refusal(409, "Conflict", f"Apply failed with 1 conflict: .{'.'.join(place)}")
        for place in managers.get(manager, set()) - wanted.keys() - others:
            removal = None
            for key in reversed(place):
                removal = {key: removal}
            old = merged(old, removal)
        item = self.put(plural, merged(old, body), self.objects[plural].get(name))
        self.managers[item["metadata"]["uid"]] = managers | {manager: set(wanted)}
        return item

    def delete(self, plural, name, options):
        item = self.find(plural, name)
        meta, grace = item["metadata"], options.get("gracePeriodSeconds")
        if any(value != meta[key] for key, value in at(options, "preconditions", {}).items()):
            raise Refusal(409, "Conflict", f'Operation cannot be fulfilled on {plural} "{name}": Precondition failed')
        if plural != "pods" or not item["spec"].get("nodeName") or item["status"]["phase"] in ("Succeeded", "Failed"):
            grace = 0
        grace = int(item["spec"]["terminationGracePeriodSeconds"] if grace is None else grace)
        if grace == 0 and not meta.get("finalizers"):
            return self.commit(plural, item, is_gone=True)
        grace = min(grace, meta.get("deletionGracePeriodSeconds", grace))
        return self.commit(
            plural, item | {"metadata": {"deletionTimestamp": now()} | meta | {"deletionGracePeriodSeconds": grace}}
        )

    def settle(self):
        """The garbage collector, the protection of claims, the status of quotas, the scheduler and the kubelets."""
        self.is_settling = False
        everything = [(plural, name, item) for plural in KINDS for name, item in self.objects[plural].items()]
        uids = {item["metadata"]["uid"]: item for _, _, item in everything}
        claimed = {
            claim for pod in self.objects["pods"].values() if pod["spec"].get("nodeName") for claim in claims(pod)
        }
        for plural, name, item in everything:
            meta = item["metadata"]
            if (
                meta.get("ownerReferences")
                and not any(each["uid"] in uids for each in meta["ownerReferences"])
                and "deletionTimestamp" not in meta
            ):
                self.delete(plural, name, {})
            elif "deletionTimestamp" in meta and PROTECTION in meta.get("finalizers", []) and name not in claimed:
                rest = [each for each in meta["finalizers"] if each != PROTECTION]
                self.commit(plural, item | {"metadata": meta | {"finalizers": rest}})
            elif plural == "resourcequotas":
                hard = at(item, "spec.hard", {})
                used = {key: self.used(key) for key in hard}
                used = {key: f"{int(value * 1000)}m" if value % 1 else str(value) for key, value in used.items()}
                self.commit(plural, item | {"status": {"hard": hard, "used": used}})
            elif plural == "pods" and meta["uid"] not in self.pods:
                self.schedule(item)
        for uid, pod in self.pods.items():
            grace = at(uids[uid], "metadata.deletionGracePeriodSeconds") if uid in uids else 0
            if grace is not None and (uid, grace) not in self.endings and not pod.is_lost:
                self.endings[uid, grace] = asyncio.create_task(self.finish(pod, uid, grace))

    def schedule(self, pod):
        nodes = [
            name
            for name, node in self.objects["nodes"].items()
            if node["status"]["conditions"][0]["status"] == "True"
            and not at(node, "spec.unschedulable")
            and at(pod, "spec.nodeSelector", {}).items() <= node["metadata"]["labels"].items()
        ]
        stored = self.objects["persistentvolumeclaims"]
        missing = [name for name in claims(pod) if name not in stored or at(stored[name], "metadata.deletionTimestamp")]
        if missing or not nodes:
            message = f'persistentvolumeclaim "{missing[0]}" not found' if missing else "0/2 nodes are available"
            condition = {"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": message}
            self.commit("pods", pod | {"status": {"phase": "Pending", "conditions": [condition]}})
        elif not at(pod, "metadata.deletionTimestamp"):
            pod = self.commit("pods", merged(pod, {"spec": {"nodeName": nodes[self.version % len(nodes)]}}))
            self.pods[pod["metadata"]["uid"]] = Pod(self, pod)

    async def finish(self, pod, uid, grace):
        await pod.end(grace)
        with contextlib.suppress(Refusal):
            self.delete("pods", pod.name, {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}})

    def disrupt(self, name, reason):
        pod = self.find("pods", name)
        condition = {"type": "DisruptionTarget", "status": "True", "reason": reason}
        self.commit("pods", merged(pod, {"status": {"conditions": [*at(pod, "status.conditions", []), condition]}}))
        self.delete("pods", name, {})


def claims(pod):
    return [
        each["persistentVolumeClaim"]["claimName"]
        for each in at(pod, "spec.volumes", [])
        if "persistentVolumeClaim" in each
    ]


class StrictCluster(Client):
    is_strict = True

    def __init__(self, node, rules=None):
        folder, self.port = f"{node.folder}/kubernetes", free_port()
        os.makedirs(folder)
        make = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out ca.pem"
        make += " -subj /CN=kubernetes -addext subjectAltName=IP:127.0.0.1"
        subprocess.run(make.split(), cwd=folder, check=True, capture_output=True)
        super().__init__(
            f"https://127.0.0.1:{self.port}",
            ssl.create_default_context(cafile=folder + "/ca.pem"),
            uuid.uuid4().hex,
            "aether",
        )
        self.server, self.rules, self.user_token = Server(folder, self.namespace), rules, uuid.uuid4().hex
        # These count and hit only the user of the kubeconfig.
        self.writes, self.refused, self.throttled, self.is_down, self.streams = collections.Counter(), [], 0, False, {}
        self.reads = collections.Counter()
        self.history = []
        # Reads of single pods are not answered while this is set.
        self.holds_pod_reads = False
        self.delay_seconds = 0
        self.exec_delay_seconds = 0
        self.delayed_execs = 0
        self.delayed_execs_max = 0
        authority = base64.b64encode(read(folder + "/ca.pem").encode()).decode()
        configuration = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": self.url, "certificate-authority-data": authority}}],
            "users": [{"name": "test", "user": {"token": self.user_token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test", "namespace": self.namespace}}],
        }
        self.kubeconfig = write(folder + "/kubeconfig", json.dumps(configuration))
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()
        self.run(self.start(folder))
        self.create("namespaces", {"metadata": {"name": self.namespace}})
        self.create("runtimeclasses", {"metadata": {"name": "kata-fc"}, "handler": "kata-fc"})
        size, architecture = {"cpu": "8", "memory": "32Gi", "pods": "110"}, os.uname().machine
        labels = {"kubernetes.io/os": "linux", "kubernetes.io/arch": {"x86_64": "amd64"}.get(architecture, "arm64")}
        for name in "k1", "k2":
            status = {"capacity": size, "allocatable": size, "conditions": [{"type": "Ready", "status": "True"}]}
            self.create(
                "nodes",
                {
                    "metadata": {"name": name, "labels": labels | {"kubernetes.io/hostname": name}},
                    "spec": {},
                    "status": status,
                },
            )

    def run(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result(2 * PATIENCE)

    async def start(self, folder):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder + "/ca.pem", folder + "/key.pem")
        application = web.Application(client_max_size=3 << 20)
        application.router.add_route("*", "/{path:.*}", self.handle)
        self.runner = web.AppRunner(application, handler_cancellation=True, shutdown_timeout=0.1)
        await self.runner.setup()
        await web.TCPSite(self.runner, "127.0.0.1", self.port, ssl_context=context).start()

    def close(self):
        async def stop():
            await self.runner.cleanup()
            await asyncio.gather(*(pod.end(0) for pod in self.server.pods.values()))
            rest = asyncio.all_tasks() - {asyncio.current_task()}
            for task in rest:
                task.cancel()
            await asyncio.gather(*rest, return_exceptions=True)

        self.run(stop())
        self.loop.call_soon_threadsafe(self.loop.stop)

    def add_image(self, name, folder, entrypoint=()):
        self.server.images[name] = (folder, entrypoint)

    def drop_watches(self, verbs=("watch",)):
        async def drop():
            for transport, verb in list(self.streams.items()):
                if verb in verbs:
                    transport.abort()

        self.run(drop())

    def compact(self):
        """Every version until now is too old to watch from, or to go on listing at."""
        self.create("events", {"metadata": {"generateName": "compaction-"}})
        self.server.oldest = self.server.version

    def throttle(self, count):
        self.throttled = count

    def outage(self, is_down):
        self.is_down = is_down
        self.drop_watches(("watch", "get") if is_down else ())

    def lose_node(self, name):
        """As after the pods' toleration has run out: they are Terminating, and stay so until deleted by force."""

        async def lose():
            server, status = self.server, {"conditions": [{"type": "Ready", "status": "Unknown"}]}
            server.commit("nodes", merged(server.find("nodes", name), {"status": status}))
            for pod in [pod for pod in server.pods.values() if pod.spec["nodeName"] == name and not pod.is_ending]:
                pod.is_lost = True
                await pod.end(0)
                unready = {"conditions": [{"type": "Ready", "status": "False"}]}
                server.commit("pods", merged(server.find("pods", pod.name), {"status": unready}))
                server.disrupt(pod.name, "DeletionByTaintManager")

        self.run(lose())

    async def handle(self, request):
        token, transport = request.headers.get("Authorization", "").removeprefix("Bearer "), request.transport
        is_user = token == self.user_token
        try:
            if not is_user and token != self.token:
                raise Refusal(401, "Unauthorized", "Unauthorized")
            if is_user and self.is_down:
                raise Refusal(503, "ServiceUnavailable", "the server is currently unable to handle the request")
            if is_user and self.throttled:
                self.throttled -= 1
                raise Refusal(429, "TooManyRequests", "Too many requests, please try again later.")
            return await self.route(request, is_user)
        except Refusal as refusal:
            if is_user and refusal.code in (400, 403, 415, 422):
                self.refused.append(refusal.status["message"])
            headers = {"Retry-After": "1"} if refusal.code == 429 else {}
            return web.json_response(refusal.status, status=refusal.code, headers=headers)
        finally:
            self.streams.pop(transport, None)

    async def route(self, request, is_user):
        server, query = self.server, request.query
        if request.path == "/version":
            return web.json_response({"major": "1", "minor": "34", "gitVersion": "v1.34.0"})
        plural = next((each for each in KINDS if (request.path + "/").startswith(self.path(each) + "/")), None)
        name, _, part = request.path.removeprefix(self.path(plural or "pods"))[1:].partition("/")
        if not plural or part not in (
            ("", "log", "exec", "attach", "portforward", "eviction") if plural == "pods" else ("",)
        ):
            raise Refusal(404, "NotFound", "the server could not find the requested resource")
        reading = "get" if name else "watch" if query.get("watch") in ("true", "1") else "list"
        verb = {"GET": reading, "POST": "create", "PUT": "update"}.get(request.method, request.method.lower())
        is_apply = request.content_type == "application/apply-patch+yaml"
        creates = part in ("exec", "attach", "portforward") or (is_apply and name not in server.objects[plural])
        if is_user:
            for needed in {verb, "create" if creates else verb}:
                self.authorize(needed, plural, part)
            self.streams[request.transport] = verb
            if request.method != "GET":
                self.writes[verb, plural] += 1
            elif verb == "get":
                self.reads[plural] += 1
            self.history.append((verb, plural))
            while self.holds_pod_reads and (verb, plural) == ("get", "pods"):
                await asyncio.sleep(0.05)
            if self.delay_seconds:
                await asyncio.sleep(self.delay_seconds)
            if part == "exec" and self.exec_delay_seconds:
                self.delayed_execs += 1
                self.delayed_execs_max = max(self.delayed_execs, self.delayed_execs_max)
                await asyncio.sleep(self.exec_delay_seconds)
                self.delayed_execs -= 1
        if verb in ("list", "watch"):
            return await (self.page if verb == "list" else self.watch)(request, plural)
        if verb == "get":
            item = server.find(plural, name)
            return await self.stream(request, item, part) if part else web.json_response(item)
        body = await request.json() if request.can_read_body else {}
        expected = "application/merge-patch+json" if verb == "patch" else "application/json"
        if body and request.content_type != expected and not (is_apply and verb == "patch"):
            raise Refusal(
                415, "UnsupportedMediaType", f"the body of the request was in an unknown format: {request.content_type}"
            )
        if verb in ("patch", "update") and at(body, "metadata.name", None if is_apply else name) != name:
            raise Refusal(400, "BadRequest", "the name of the object does not match the name on the URL")
        if part == "eviction":
            server.disrupt(name, "EvictionByEvictionAPI")
            item = {"kind": "Status", "status": "Success"}
        elif verb == "create":
            item = server.put(plural, body)
        elif verb == "delete":
            item = server.delete(plural, name, dict(query) | body)
        elif is_apply:
            item = server.apply(plural, name, body, query.get("fieldManager"), query.get("force") == "true")
        else:
            old = server.find(plural, name)
            item = server.put(plural, merged(old, body) if verb == "patch" else body, old)
        if plural in ("secrets", "configmaps"):
            for pod in [pod for pod in server.pods.values() if not pod.is_ending]:
                for volume in list(pod.volumes):
                    with contextlib.suppress(Waiting):
                        pod.volume(volume)
        return web.json_response(item, status=201 if verb == "create" or creates else 200)

    def authorize(self, verb, plural, part):
        resource, group = f"{plural}/{part}".rstrip("/"), KINDS[plural][0].rpartition("/")[0]
        asked = {"apiGroups": group, "resources": resource, "verbs": verb}
        grants = self.rules is None or any(
            all({value, "*"} & set(rule[key]) for key, value in asked.items()) for rule in self.rules
        )
        allowed(
            grants, f'{plural} is forbidden: User "test" cannot {verb} resource "{resource}" in API group "{group}"'
        )

    def selection(self, query):
        return lambda item: item and selects(item, query.get("labelSelector", ""), query.get("fieldSelector", ""))

    async def page(self, request, plural):
        server, query = self.server, request.query
        version, _, after = query.get("continue", "").partition("/")
        version, items = int(version or server.version), dict(server.objects[plural])
        if version < server.oldest:
            raise Refusal(410, "Expired", "The provided continue parameter is too old")
        for _, kind, old, new, _ in reversed(server.history[version - 1 :]):
            if kind == plural:
                items[new["metadata"]["name"]] = old
        names = sorted(name for name, item in items.items() if name > after and self.selection(query)(item))
        limit, meta = int(query.get("limit", 0)) or len(names), {"resourceVersion": str(version)}
        if len(names) > limit:
            meta["continue"] = f"{version}/{names[limit - 1]}"
        # The items of a list do not say what they are.
        items = [merged(items[name], {"apiVersion": None, "kind": None}) for name in names[:limit]]
        return web.json_response(
            {"apiVersion": KINDS[plural][0], "kind": KINDS[plural][1] + "List", "metadata": meta, "items": items}
        )

    async def watch(self, request, plural):
        server, query, changes = self.server, request.query, asyncio.Queue()
        matches, version = self.selection(query), int(query.get("resourceVersion") or 0)
        present = [(server.version, plural, None, item, False) for item in server.objects[plural].values()]
        for change in server.history[version - 1 :] if version else present:
            changes.put_nowait(change)
        response = web.StreamResponse(headers={"Content-Type": "application/json"})

        async def send(kind, item):
            await response.write(json.dumps({"type": kind, "object": item}).encode() + b"\n")

        server.watches.add(changes)
        try:
            await response.prepare(request)
            if 0 < version < server.oldest:
                await send("ERROR", Refusal(410, "Expired", f"too old resource version: {version}").status)
                return response
            async with asyncio.timeout(int(query.get("timeoutSeconds", 1800))):
                while True:
                    version, kind, old, new, is_gone = await changes.get()
                    was, stays = kind == plural and matches(old), kind == plural and not is_gone and matches(new)
                    if was or stays:
                        await send("MODIFIED" if was and stays else "ADDED" if stays else "DELETED", new)
                    elif changes.empty() and version % 8 == 0 and query.get("allowWatchBookmarks") == "true":
                        mark = {"apiVersion": KINDS[plural][0], "kind": KINDS[plural][1]}
                        await send("BOOKMARK", mark | {"metadata": {"resourceVersion": str(version)}})
        except OSError:
            return response
        finally:
            server.watches.discard(changes)

    async def stream(self, request, item, part):
        pod, query = self.server.pods.get(item["metadata"]["uid"]), request.query
        if not pod or pod.is_lost:
            raise Refusal(500, "InternalError", "error dialing backend: the pod has no node that answers")
        protocols = ["v4.channel.k8s.io"] if part == "portforward" else ["v5.channel.k8s.io", "v4.channel.k8s.io"]
        peer = web.WebSocketResponse(protocols=protocols, compress=False)

        async def accept():
            await peer.prepare(request)
            return peer

        if part != "log" and not peer.can_prepare(request).protocol:
            raise Refusal(400, "BadRequest", f"Upgrade request with one of {protocols} required")
        if part == "portforward":
            await pod.forward(int(query["ports"]), await accept())
            return peer
        mains = item["spec"]["containers"]
        container = pod.containers.get(query.get("container", mains[0]["name"] if len(mains) == 1 else ""))
        if not container:
            raise Refusal(400, "BadRequest", f"a container name must be specified, one of: {list(pod.containers)}")
        if part != "log":
            await (pod.exec if part == "exec" else pod.attach)(container, query, accept)
            return peer
        if not container.process or (query.get("previous") == "true" and not container.status["lastState"]):
            # Not among the refusals that show a fault of the client.
            return web.json_response(Refusal(400, "BadRequest", "container is waiting to start").status, status=400)
        response = web.StreamResponse(headers={"Content-Type": "text/plain"})
        await response.prepare(request)
        with contextlib.suppress(OSError):
            await pod.log(container, query, response.write)
        return response
