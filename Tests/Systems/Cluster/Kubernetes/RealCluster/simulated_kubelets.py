"""Twenty kubelets and a storage provisioner in one process, for the pods of agents in the cluster of control_plane.py.

Usage: simulated_kubelets.py FOLDER_OF_THE_CLUSTER NAMESPACE IMAGE_FOLDER

A pod's container is a real process, with namespaces of its own, IMAGE_FOLDER as its root and a directory for its claim.
`exec` runs real commands in it. Init containers, probes, limits and logs are left out, so the image must already have
what the init container would install. Run it as the first process of a PID namespace, so that the pods end with it.
"""

import asyncio
import contextlib
import json
import os
import resource
import shlex
import signal
import ssl
import sys
from asyncio.subprocess import DEVNULL, PIPE
from http import HTTPStatus
from pathlib import Path

import aiohttp
from aiohttp import web
from kubernetes_kubelet import PATH, now, pump
from real_cluster import ADDRESS

NODES = [f"simulated-{number}" for number in range(20)]
NODE_SIZE = {"cpu": "64", "memory": "256Gi", "pods": "110"}
PORT = 10250
LEASE_RENEWAL_SECONDS = 10
STARTS_AT_ONCE_MAX = 8
STORAGE_CLASS = "directories"
# The newest protocol that kubelets speak over a WebSocket.
PROTOCOL = "v4.channel.k8s.io"


class APIServer:
    def __init__(self, session):
        self.session = session

    async def call(self, method, path, body):
        """An object that is gone, exists already or has been replaced is no error. Anything else ends the simulator."""
        headers = {"Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        async with self.session.request(method, path, data=json.dumps(body), headers=headers) as response:
            text = await response.text()
            assert response.ok or response.status in (HTTPStatus.NOT_FOUND, HTTPStatus.CONFLICT), (path, text)

    async def watch(self, path, handle):
        """Calls `handle` with the type and the object of each event. The first events are the objects that exist."""
        version = ""
        while True:
            async with self.session.get(path, params={"watch": "true", "resourceVersion": version}) as response:
                response.raise_for_status()
                async for line in response.content:
                    event = json.loads(line)
                    if event["type"] == "ERROR":
                        version = ""
                        break
                    version = event["object"]["metadata"]["resourceVersion"]
                    handle(event["type"], event["object"])


class Container:
    """The only container of a pod."""

    def __init__(self, pod, image, volumes):
        self.pod = pod
        self.image = image
        self.volumes = volumes
        (self.spec,) = pod["spec"]["containers"]
        self.environment = {"PATH": PATH} | {each["name"]: each["value"] for each in self.spec.get("env", [])}
        self.is_deleted = asyncio.Event()
        self.process = None
        self.pid = None

    @property
    def is_running(self):
        return self.pid is not None and self.process.returncode is None

    def confined(self, words):
        context = self.spec["securityContext"]
        user = [f"--setuid={context['runAsUser']}", f"--setgid={context['runAsGroup']}"]
        return ["unshare", f"--root={self.image}", "--wd=/", *user, "--", *words]

    def mounts(self):
        commands = [["mount", "-t", "proc", "none", self.image + "/proc"]]
        commands.append(["mount", "--bind", "/dev", self.image + "/dev"])
        volumes = {volume["name"]: volume for volume in self.pod["spec"]["volumes"]}
        for mount in self.spec["volumeMounts"]:
            target = self.image + mount["mountPath"]
            if claim := volumes[mount["name"]].get("persistentVolumeClaim"):
                commands.append(["mount", "--bind", f"{self.volumes}/{claim['claimName']}", target])
            elif not mount.get("readOnly"):
                commands.append(["mount", "-t", "tmpfs", "none", target])
        return commands

    async def start(self):
        steps = [["ip", "link", "set", "lo", "up"], *self.mounts(), ["echo"]]
        script = "\n".join(map(shlex.join, steps)) + f"\nexec {shlex.join(self.confined(self.spec['command']))} >&2"
        unshare = ["unshare", "--net", "--mount", "--pid", "--fork"]
        self.process = await asyncio.create_subprocess_exec(
            *unshare, "sh", "-ec", script, stdin=DEVNULL, stdout=PIPE, env=self.environment
        )
        assert await self.process.stdout.readline(), f"cannot prepare {self.pod['metadata']['name']}"
        self.pid = int(Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text())

    async def stop(self):
        self.send(signal.SIGTERM)
        try:
            await asyncio.wait_for(self.process.wait(), self.pod["spec"]["terminationGracePeriodSeconds"])
        except TimeoutError:
            self.send(signal.SIGKILL)
            await self.process.wait()

    def send(self, number):
        if self.is_running:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def status(self):
        """Returns the status of the pod."""
        code = self.process.returncode
        state = {"running": {"startedAt": now()}} if self.is_running else {"terminated": {"exitCode": code}}
        container = {"name": self.spec["name"], "image": self.spec["image"], "imageID": "", "restartCount": 0}
        conditions = {"PodScheduled": True, "ContainersReady": self.is_running, "Ready": self.is_running}
        return {
            "phase": "Running" if self.is_running else "Failed" if code else "Succeeded",
            "conditions": [{"type": name, "status": str(holds)} for name, holds in conditions.items()],
            "containerStatuses": [container | {"ready": self.is_running, "state": state}],
        }

    async def run_command(self, words, peer):
        """Joins a command to a WebSocket. As with a real runtime, the end of the connection only closes its input."""
        enter = ["nsenter", "--target", str(self.pid), "--net", "--mount", "--pid"]
        process = await asyncio.create_subprocess_exec(
            *enter, *self.confined(words), stdin=PIPE, stdout=PIPE, stderr=PIPE, env=self.environment
        )

        async def send_output():
            await asyncio.gather(pump(process.stdout, peer, 1), pump(process.stderr, peer, 2))
            status = {"status": "Success"}
            if code := await process.wait():
                causes = [{"reason": "ExitCode", "message": str(code if code > 0 else 128 - code)}]
                status = {"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": causes}}
            with contextlib.suppress(OSError):
                await peer.send_bytes(b"\3" + json.dumps(status).encode())
            await peer.close()

        sending = asyncio.create_task(send_output())
        with contextlib.closing(process.stdin), contextlib.suppress(OSError):
            async for message in peer:
                if message.type == aiohttp.WSMsgType.BINARY and message.data[:1] == b"\0":
                    process.stdin.write(message.data[1:])
                    await process.stdin.drain()
        await sending


class Kubelets:
    def __init__(self, server, tasks, namespace, image, volumes):
        self.server = server
        self.tasks = tasks
        self.prefix = f"/api/v1/namespaces/{namespace}"
        self.image = image
        self.volumes = volumes
        self.starts = asyncio.Semaphore(STARTS_AT_ONCE_MAX)
        # The containers by the names of their pods, and the UIDs of all pods and claims that have been taken on.
        self.containers = {}
        self.known = set()

    async def register(self):
        metadata = {"name": STORAGE_CLASS, "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}
        storage = {"metadata": metadata, "provisioner": "aether.test/directories"}
        await self.server.call("POST", "/apis/storage.k8s.io/v1/storageclasses", storage)
        status = {
            "capacity": NODE_SIZE,
            "addresses": [{"type": "InternalIP", "address": ADDRESS}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": PORT}},
            "conditions": [{"type": "Ready", "status": "True", "lastHeartbeatTime": now()}],
        }
        for name in NODES:
            metadata = {"name": name, "labels": {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux"}}
            await self.server.call("POST", "/api/v1/nodes", {"metadata": metadata, "status": status})

    async def renew_leases(self):
        path = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"

        def lease(name):
            # The node controller ignores all renewals of a Lease that it has once seen without a time.
            spec = {"holderIdentity": name, "renewTime": now("%Y-%m-%dT%H:%M:%S.%fZ")}
            return {"metadata": {"name": name}, "spec": spec}

        for name in NODES:
            await self.server.call("POST", path, lease(name))
        while True:
            for name in NODES:
                await self.server.call("PATCH", f"{path}/{name}", lease(name))
            await asyncio.sleep(LEASE_RENEWAL_SECONDS)

    def is_new(self, item):
        uid = item["metadata"]["uid"]
        is_new = uid not in self.known
        self.known.add(uid)
        return is_new

    def take_claim(self, _, claim):
        if not self.is_new(claim):
            return
        metadata = claim["metadata"]
        folder = Path(self.volumes, metadata["name"])
        folder.mkdir(parents=True)
        folder.chmod(0o777)
        spec = {
            "storageClassName": STORAGE_CLASS,
            "capacity": claim["spec"]["resources"]["requests"],
            "accessModes": claim["spec"]["accessModes"],
            "hostPath": {"path": str(folder)},
            "claimRef": {field: metadata[field] for field in ["namespace", "name", "uid"]},
        }
        volume = {"metadata": {"name": "volume-" + metadata["uid"]}, "spec": spec}
        self.tasks.create_task(self.server.call("POST", "/api/v1/persistentvolumes", volume))

    def take_pod(self, event, pod):
        metadata = pod["metadata"]
        if pod["spec"].get("nodeName") not in NODES:
            return
        if self.is_new(pod):
            self.containers[metadata["name"]] = Container(pod, self.image, self.volumes)
            self.tasks.create_task(self.run(self.containers[metadata["name"]]))
        if event == "DELETED" or "deletionTimestamp" in metadata:
            self.containers[metadata["name"]].is_deleted.set()

    async def run(self, container):
        """Runs a pod from its start until it has been deleted."""
        metadata = container.pod["metadata"]
        path = f"{self.prefix}/pods/{metadata['name']}"

        async def report():
            # The UID keeps the status from a successor of the same name.
            patch = {"metadata": {"uid": metadata["uid"]}, "status": container.status()}
            await self.server.call("PATCH", path + "/status", patch)

        async def report_exit():
            await container.process.wait()
            if not container.is_deleted.is_set():
                await report()

        async with self.starts:
            await container.start()
            await report()
        self.tasks.create_task(report_exit())
        await container.is_deleted.wait()
        await container.stop()
        await self.server.call("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}})

    async def exec(self, request):
        container = self.containers.get(request.match_info["pod"])
        if not container or not container.is_running or container.spec["name"] != request.match_info["container"]:
            raise web.HTTPNotFound(text="container not found")
        peer = web.WebSocketResponse(protocols=[PROTOCOL], compress=False)
        if not peer.can_prepare(request).protocol or request.query.get("tty") == "1":
            raise web.HTTPBadRequest(text=f"the simulator needs a WebSocket with {PROTOCOL}, and has no terminals")
        await peer.prepare(request)
        await container.run_command(request.query.getall("command"), peer)
        return peer

    async def serve(self, folder):
        """Only the API server, which has a certificate of the cluster's CA, can connect."""
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=folder + "/ca.crt")
        context.load_cert_chain(folder + "/server.crt", folder + "/server.key")
        context.verify_mode = ssl.CERT_REQUIRED
        application = web.Application()
        application.router.add_get("/exec/{namespace}/{pod}/{container}", self.exec)
        runner = web.AppRunner(application, access_log=None)
        await runner.setup()
        await web.TCPSite(runner, ADDRESS, PORT, ssl_context=context, backlog=4096).start()


async def simulate(folder, namespace, image):
    token = json.loads(Path(folder, "kubeconfig").read_text())["users"][0]["user"]["token"]
    session = aiohttp.ClientSession(
        f"https://{ADDRESS}",
        connector=aiohttp.TCPConnector(ssl=ssl.create_default_context(cafile=folder + "/ca.crt"), limit=32),
        headers={"Authorization": "Bearer " + token},
        timeout=aiohttp.ClientTimeout(total=None),
    )
    async with session, asyncio.TaskGroup() as tasks:
        server = APIServer(session)
        kubelets = Kubelets(server, tasks, namespace, image, f"{folder}/volumes/{namespace}")
        await kubelets.serve(folder)
        await kubelets.register()
        tasks.create_task(kubelets.renew_leases())
        tasks.create_task(server.watch(kubelets.prefix + "/persistentvolumeclaims", kubelets.take_claim))
        tasks.create_task(server.watch(kubelets.prefix + "/pods", kubelets.take_pod))
        print("ready", flush=True)


def main():
    _, files_max = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (files_max, files_max))
    with asyncio.Runner() as runner:
        if sys.version_info < (3, 12):
            # The default watcher of these versions has a thread for each child.
            watcher = asyncio.PidfdChildWatcher()
            watcher.attach_loop(runner.get_loop())
            asyncio.set_child_watcher(watcher)
        runner.run(simulate(*sys.argv[1:]))


if __name__ == "__main__":
    main()
