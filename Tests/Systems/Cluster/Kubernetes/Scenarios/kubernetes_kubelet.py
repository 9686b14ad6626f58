"""The kubelet of the API server of our tests: containers are local processes in namespaces, with their image as root.

Every pod has a network of its own that leads nowhere. Limits of memory and processor time are not enforced.
"""

import asyncio
import base64
import contextlib
import ctypes
import fcntl
import json
import os
import re
import shlex
import signal
import socket
import struct
import termios
import threading
from asyncio.subprocess import DEVNULL, PIPE, STDOUT
from datetime import UTC, datetime

from kubernetes_rules import Refusal, at, containers, security

PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
ORPHANS_END = ["/usr/bin/setpriv", "--pdeathsig", "KILL"]


def now(pattern="%Y-%m-%dT%H:%M:%SZ"):
    return datetime.now(UTC).strftime(pattern)


class Waiting(Exception):
    """With the reason and the message of a container that cannot start."""


class Container:
    def __init__(self, spec):
        self.spec, self.process, self.environment, self.lines, self.previous = spec, None, {}, [], []
        self.status = {"name": spec["name"], "image": spec["image"], "ready": False, "restartCount": 0}
        self.status |= {"state": {"waiting": {"reason": "ContainerCreating"}}, "lastState": {}, "started": False}

    @property
    def pid(self):
        """Of its first process, while that runs."""
        with (
            contextlib.suppress(OSError, ValueError),
            open(f"/proc/{self.process.pid}/task/{self.process.pid}/children") as file,
        ):
            return int(file.read())

    def signal(self, number):
        if self.process and self.process.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid or self.process.pid, number)


class Pod:
    def __init__(self, server, pod):
        self.server, self.pod, self.spec, self.name = server, pod, pod["spec"], pod["metadata"]["name"]
        self.folder = f"{server.folder}/pods/{pod['metadata']['uid']}"
        self.address = f"10.244.{server.version // 250 % 250}.{server.version % 250 + 2}"
        self.containers = {each["name"]: Container(each) for each in containers(pod)}
        self.is_ending, self.is_lost, self.network, self.started, self.volumes = False, False, None, now(), {}
        self.runs, self.task = [], asyncio.create_task(self.run())

    def report(self):
        pod = self.server.objects["pods"].get(self.name)
        if self.is_lost or at(pod, "metadata.uid") != self.pod["metadata"]["uid"] or at(pod, "status.reason"):
            return
        statuses = [each.status for each in self.containers.values()]
        inits, mains = statuses[: -len(self.spec["containers"])], statuses[-len(self.spec["containers"]) :]
        codes = [at(each, "state.terminated.exitCode") for each in mains]
        phase = "Running" if all("waiting" not in each["state"] or each["lastState"] for each in mains) else "Pending"
        if None not in codes:
            phase = "Failed" if any(codes) else "Succeeded"
        elif self.spec["restartPolicy"] == "Never" and any(at(each, "state.terminated.exitCode") for each in inits):
            phase = "Failed"
        ready = all(each["ready"] for each in mains)
        conditions = [each for each in at(pod, "status.conditions", []) if each["type"] == "DisruptionTarget"]
        for name, holds in {"PodScheduled": True, "ContainersReady": ready, "Ready": ready}.items():
            conditions.append({"type": name, "status": str(holds)})
        status = {"phase": phase, "conditions": conditions, "podIP": self.address, "startTime": self.started}
        status["podIPs"] = [{"ip": self.address}]
        status |= {"containerStatuses": mains} | ({"initContainerStatuses": inits} if inits else {})
        self.server.commit("pods", pod | {"status": json.loads(json.dumps(status))})

    async def run(self):
        script = f"ip link set lo up; ip address add {self.address} dev lo; hostname {self.spec.get('hostname', self.name[:63])}"
        script += "; echo 0 >/proc/sys/net/ipv4/ip_unprivileged_port_start; echo; exec cat"
        self.network = await asyncio.create_subprocess_exec(
            "unshare", "-nu", "sh", "-c", script, stdin=PIPE, stdout=PIPE
        )
        await self.network.stdout.readline()
        for container in self.containers.values():
            is_init = container.spec not in self.spec["containers"]
            policy = container.spec.get("restartPolicy", self.spec["restartPolicy"])
            waits = is_init and "restartPolicy" not in container.spec
            self.runs.append(
                asyncio.create_task(self.keep(container, policy.replace("Always", "OnFailure") if waits else policy))
            )
            if waits and await asyncio.shield(self.runs[-1]) != 0:
                return
            while is_init and not waits and not container.status["started"]:
                if self.is_ending:
                    return
                await asyncio.sleep(0.05)

    async def end(self, grace):
        self.is_ending = True
        pause = min(grace, max(at(each, "lifecycle.preStop.sleep.seconds", 0) for each in containers(self.pod)))
        await asyncio.sleep(pause)
        for number, seconds in (signal.SIGTERM, grace - pause), (signal.SIGKILL, 60):
            for container in self.containers.values():
                container.signal(number)
            await asyncio.wait([self.task, *self.runs], timeout=seconds)
        self.network.stdin.close()
        await self.network.wait()

    async def keep(self, container, policy):
        status = container.status
        while not self.is_ending:
            try:
                command = self.command(container)
            except Waiting as waiting:
                status["state"] = {"waiting": dict(zip(["reason", "message"], waiting.args, strict=True))}
                self.report()
                await asyncio.sleep(0.2)
                continue
            container.previous, container.lines, started = container.lines, [], now()
            container.process = process = await asyncio.create_subprocess_exec(
                *command,
                stdin=PIPE if container.spec.get("stdin") else DEVNULL,
                stdout=PIPE,
                stderr=STDOUT,
                limit=2**24,
            )
            await process.stdout.readline()
            if self.is_ending:
                container.signal(signal.SIGKILL)
            status["restartCount"] += bool(status["lastState"])
            status |= {"state": {"running": {"startedAt": started}}, "containerID": f"test://{process.pid}"}
            probes = asyncio.create_task(self.probe(container))
            async for line in process.stdout:
                container.lines.append((now("%Y-%m-%dT%H:%M:%S.%f000Z"), line))
            code = await process.wait()
            probes.cancel()
            code = 128 - code if code < 0 else code
            end = {
                "exitCode": code,
                "reason": "Error" if code else "Completed",
                "startedAt": started,
                "finishedAt": now(),
            }
            status |= {"ready": False, "started": False, "state": {"terminated": end}}
            if self.is_ending or policy == "Never" or (policy == "OnFailure" and code == 0):
                self.report()
                return code
            status |= {"lastState": status["state"], "state": {"waiting": {"reason": "CrashLoopBackOff"}}}
            self.report()
            await asyncio.sleep(min(0.1 * 2 ** status["restartCount"], 2))

    def data(self, plural, name, is_optional=False):
        item = self.server.objects[plural].get(name)
        if not item and not is_optional:
            raise Waiting("CreateContainerConfigError", f'{plural[:-1]} "{name}" not found')
        texts, coded = (None, "data") if plural == "secrets" else ("data", "binaryData")
        found = {key: value.encode() for key, value in (item or {}).get(texts, {}).items()}
        return found | {key: base64.b64decode(value) for key, value in (item or {}).get(coded, {}).items()}

    def volume(self, name):
        """Also brings the files of a secret or config map up to date."""
        volume = next(each for each in self.spec["volumes"] if each["name"] == name)
        folder = self.volumes[name] = f"{self.folder}/volumes/{name}"
        if claim := at(volume, "persistentVolumeClaim.claimName"):
            folder = (
                f"{self.server.folder}/claims/{self.server.objects['persistentvolumeclaims'][claim]['metadata']['uid']}"
            )
        os.makedirs(folder, exist_ok=True)
        group = at(self.spec, "securityContext.fsGroup")
        os.chown(folder, 0, group or 0)
        os.chmod(folder, 0o777 if "emptyDir" in volume else 0o2775 if group else 0o755)
        if files := volume.get("secret") or volume.get("configMap"):
            plural = "secrets" if "secret" in volume else "configmaps"
            data = self.data(plural, files.get("secretName") or files["name"], files.get("optional"))
            for item in files.get("items") or [{"key": key, "path": key} for key in data]:
                if item["key"] not in data:
                    raise Waiting("ContainerCreating", f"references non-existent key: {item['key']}")
                os.makedirs(os.path.dirname(f"{folder}/{item['path']}"), exist_ok=True)
                with open(folder + "/..new", "wb") as file:
                    file.write(data[item["key"]])
                    os.fchmod(
                        file.fileno(), item.get("mode", files.get("defaultMode", 0o644)) | (0o440 if group else 0)
                    )
                os.rename(folder + "/..new", f"{folder}/{item['path']}")
        return folder

    def command(self, container):
        spec, context = container.spec, security(self.pod, container.spec)
        if spec["image"] not in self.server.images:
            raise Waiting("ErrImagePull", f'failed to pull image "{spec["image"]}": not found')
        image, entrypoint = self.server.images[spec["image"]]
        if not context.get("runAsUser"):
            raise Waiting("CreateContainerConfigError", "container has runAsNonRoot and image will run as root")
        environment = container.environment = {"PATH": PATH, "HOSTNAME": self.spec.get("hostname", self.name)}

        def expanded(text):
            return re.sub(r"\$\$|\$\((\w+)\)", lambda m: environment.get(m[1], m[0]) if m[1] else "$", text)

        for variable in spec.get("env", []):
            value = expanded(variable.get("value", ""))
            for plural, field in ("secrets", "secretKeyRef"), ("configmaps", "configMapKeyRef"):
                if source := at(variable, "valueFrom." + field):
                    if source["key"] not in (data := self.data(plural, source["name"])):
                        raise Waiting("CreateContainerConfigError", f"couldn't find key {source['key']}")
                    value = data[source["key"]].decode()
            path = at(variable, "valueFrom.fieldRef.fieldPath")
            environment[variable["name"]] = at(self.server.objects["pods"].get(self.name), path, "") if path else value
        words = [expanded(word) for word in spec.get("command", []) + spec.get("args", [])]
        words = words if "command" in spec else [*entrypoint, *words]
        if not words:
            raise Waiting("CreateContainerError", "no command specified")
        top = f"{self.folder}/{spec['name']}"
        root = top + "/root"
        os.makedirs(top, exist_ok=True)
        steps = [
            ["mount", "-t", "tmpfs", "-o", "mode=755", "none", top],
            ["mkdir", root, top + "/upper", top + "/work"],
            ["mount", "-t", "overlay", "-o", f"lowerdir={image},upperdir={top}/upper,workdir={top}/work", "none", root],
            ["mkdir", "-p", root + "/proc", root + "/dev", root + spec.get("workingDir", "/")],
            ["mount", "-t", "proc", "none", root + "/proc"],
            ["mount", "--rbind", "/dev", root + "/dev"],
        ]
        for mount in sorted(spec.get("volumeMounts", []), key=lambda mount: mount["mountPath"]):
            source, target = (
                os.path.join(self.volume(mount["name"]), mount.get("subPath", "")),
                root + mount["mountPath"],
            )
            if not os.path.exists(source):
                os.makedirs(source)
                os.chmod(source, os.stat(self.volume(mount["name"])).st_mode)
            steps.append(["mkdir", "-p", target] if os.path.isdir(source) else ["install", "-D", "/dev/null", target])
            steps.append(["mount", "--bind", "-o", "ro" if mount.get("readOnly") else "rw", source, target])
        if context.get("readOnlyRootFilesystem"):
            steps.append(["mount", "-o", "remount,bind,ro", root])
        steps += [["echo"], ["exec", *self.confined(container, words)]]
        enter = ["nsenter", "-t", str(self.network.pid), "-n", "-u", "unshare", "-mpf", "--kill-child"]
        return [*ORPHANS_END, *enter, "sh", "-ec", "\n".join(map(shlex.join, steps))]

    def confined(self, container, words):
        context, root = security(self.pod, container.spec), f"{self.folder}/{container.spec['name']}/root"
        group = context.get("runAsGroup", context.get("fsGroup", 0))
        return [
            *["/usr/bin/env", "-i", *(f"{name}={value}" for name, value in container.environment.items())],
            *["/usr/bin/setpriv", "--no-new-privs", "/usr/bin/unshare", f"--root={root}"],
            *[f"--wd={container.spec.get('workingDir', '/')}", f"-S{context['runAsUser']}", f"-G{group}", "--", *words],
        ]

    async def spawn(self, container, words, **streams):
        if "running" not in container.status["state"] or not container.pid:
            raise Refusal(
                500, "InternalError", f'unable to upgrade connection: container not found ("{container.spec["name"]}")'
            )
        enter = ["nsenter", "-t", str(container.pid), "-m", "-n", "-u", "-p"]
        return await asyncio.create_subprocess_exec(*enter, *self.confined(container, words), **streams)

    async def connect(self, host, port):
        made = []

        def make():
            with open(f"/proc/{self.network.pid}/ns/net") as namespace:
                if ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0:
                    made.append(socket.socket())

        thread = threading.Thread(target=make)
        thread.start()
        thread.join()
        made[0].setblocking(False)
        try:
            await asyncio.get_running_loop().sock_connect(made[0], (host, port))
        except OSError:
            made[0].close()
            raise
        return await asyncio.open_connection(sock=made[0])

    async def passes(self, container, probe):
        with contextlib.suppress(OSError, Refusal):
            if "exec" in probe:
                process = await self.spawn(container, probe["exec"]["command"], stdout=DEVNULL, stderr=DEVNULL)
                return await process.wait() == 0
            reader, writer = await self.connect(self.address, (probe.get("httpGet") or probe["tcpSocket"])["port"])
            with contextlib.closing(writer):
                if "httpGet" in probe:
                    writer.write(f"GET {probe['httpGet'].get('path', '/')} HTTP/1.0\r\n\r\n".encode())
                return "tcpSocket" in probe or (await reader.readline())[9:10] in (b"2", b"3")
        return False

    async def probe(self, container):
        """Without delays and timeouts, and more often than asked until it first passes."""

        async def repeat(name):
            probe, failures, has_passed = container.spec.get(name), 0, False
            while probe:
                passes = await self.passes(container, probe)
                period = probe.get("periodSeconds", 10)
                pause = period if (has_passed := has_passed or passes) else min(period, 0.2)
                failures = 0 if passes else failures + pause / period
                has_failed = failures >= probe.get("failureThreshold", 3) + probe.get("initialDelaySeconds", 0) / period
                if name == "readinessProbe":
                    container.status["ready"] = passes or (container.status["ready"] and not has_failed)
                    self.report()
                elif has_failed:
                    return container.signal(signal.SIGKILL)
                elif passes and name == "startupProbe":
                    return
                await asyncio.sleep(pause)

        self.report()
        await repeat("startupProbe")
        container.status |= {"started": True, "ready": "readinessProbe" not in container.spec}
        self.report()
        await asyncio.gather(repeat("livenessProbe"), repeat("readinessProbe"))

    async def log(self, container, query, write):
        lines = container.previous if query.get("previous") == "true" else container.lines
        index = max(0, len(lines) - int(query.get("tailLines", len(lines))))
        while True:
            runs = "running" in container.status["state"] and lines is container.lines
            fresh, index = lines[index:], len(lines)
            for time, line in fresh:
                if time[:19] >= query.get("sinceTime", "")[:19]:
                    await write(time.encode() + b" " + line if query.get("timestamps") == "true" else line)
            if query.get("follow") != "true" or not runs:
                return
            await asyncio.sleep(0.05)

    async def exec(self, container, query, accept):
        """As with a real runtime, the command goes on when its connection ends; only its input is closed."""
        wanted = [query.get(name) in ("true", "1") for name in ("stdin", "stdout", "stderr", "tty")]
        if wanted[3]:
            master, slave = os.openpty()
            process = await self.spawn(
                container,
                query.getall("command"),
                stdin=slave,
                stdout=slave,
                stderr=slave,
                preexec_fn=lambda: os.login_tty(0),
            )
            os.close(slave)
            outputs, terminal = [asyncio.StreamReader()], os.fdopen(master, "r+b", 0)
            await asyncio.get_running_loop().connect_read_pipe(
                lambda: asyncio.StreamReaderProtocol(outputs[0]), terminal
            )
        else:
            streams = {name: PIPE if wanted[n] else DEVNULL for n, name in enumerate(["stdin", "stdout", "stderr"])}
            process = await self.spawn(container, query.getall("command"), **streams)
            outputs = [process.stdout, process.stderr]
        peer = await accept()

        async def finish():
            await asyncio.gather(*(pump(output, peer, n + 1) for n, output in enumerate(outputs) if output))
            code, status = await process.wait(), {"metadata": {}, "status": "Success"}
            if code:
                causes = [{"reason": "ExitCode", "message": str(128 - code if code < 0 else code)}]
                status |= {"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": causes}}
            with contextlib.suppress(OSError):
                await peer.send_bytes(b"\3" + json.dumps(status).encode())
            await peer.close()

        finishing = asyncio.create_task(finish())
        try:
            async for message in peer:
                channel, data = message.data[:1], message.data[1:]
                with contextlib.suppress(OSError, ValueError):
                    if channel == b"\0" and wanted[3]:
                        terminal.write(data)
                    elif channel == b"\0" and process.stdin:
                        process.stdin.write(data)
                        await process.stdin.drain()
                    elif channel == b"\4" and wanted[3]:
                        size = json.loads(data)
                        fcntl.ioctl(
                            terminal, termios.TIOCSWINSZ, struct.pack("4H", size["Height"], size["Width"], 0, 0)
                        )
                    elif message.data == b"\xff\0" and process.stdin and peer.ws_protocol.startswith("v5"):
                        process.stdin.close()
        finally:
            if process.stdin:
                process.stdin.close()
        await asyncio.wait([finishing], timeout=1)

    async def attach(self, container, _, accept):
        """Without a terminal; output comes by the line."""
        if "running" not in container.status["state"]:
            raise Refusal(500, "InternalError", "unable to upgrade connection: container not found")
        peer, source = await accept(), container.process.stdin

        async def answer():
            await self.log(container, {"follow": "true", "tailLines": 0}, lambda line: peer.send_bytes(b"\1" + line))
            await peer.send_bytes(b'\3{"metadata": {}, "status": "Success"}')
            await peer.close()

        answering = asyncio.create_task(answer())
        async for message in peer:
            if source and message.data[:1] == b"\0":
                source.write(message.data[1:])
            elif source and message.data == b"\xff\0" and container.spec.get("stdinOnce"):
                source.close()
        await asyncio.wait([answering], timeout=1)
        answering.cancel()

    async def forward(self, port, peer):
        for channel in b"\0", b"\1":
            await peer.send_bytes(channel + struct.pack("<H", port))
        try:
            reader, writer = await self.connect("127.0.0.1", port)
        except OSError as error:
            await peer.send_bytes(f"\1error forwarding port {port} to pod {self.name}: {error}".encode())
            return await peer.close()

        async def answer():
            await pump(reader, peer, 0)
            await peer.close()

        answering = asyncio.create_task(answer())
        with contextlib.closing(writer), contextlib.suppress(OSError):
            async for message in peer:
                writer.write(message.data[1:])
                await writer.drain()
        await answering


async def pump(reader, peer, channel):
    with contextlib.suppress(OSError):
        while data := await reader.read(32768):
            await peer.send_bytes(bytes([channel]) + data)
