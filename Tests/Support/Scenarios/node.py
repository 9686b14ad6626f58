"""A daemon for one scenario, and the runner of a file's scenarios."""

import errno
import glob
import hashlib
import itertools
import json
import os
import queue
import random
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
import traceback

PROGRAMS = os.path.abspath(os.environ["AETHER_PROGRAMS"])
PROJECT = os.path.abspath(os.path.dirname(__file__) + "/../../..")
os.environ.setdefault("AETHER_INIT", PROJECT + "/.build/libexec/aether-init")
# Where scripts/scenario finds modules.
SEARCH_PATH = os.environ.get("PYTHONPATH", "")
# How many seconds a scenario waits for something that must happen. Raise AETHER_PATIENCE on a slow machine.
PATIENCE = max(60, int(os.environ.get("AETHER_PATIENCE", "0")))
scenarios = []
ports = iter(random.sample(range(20000, 32000), 12000))


class Skipped(Exception):
    """Ends a scenario that cannot run here, with the reason."""


def scenario(function):
    scenarios.append(function)
    return function


def main():
    # Other programs must not find our modules: one is called `compose`.
    os.environ.pop("PYTHONPATH", None)
    signal.pthread_sigmask(signal.SIG_SETMASK, [])
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGALRM, lambda *_: sys.exit("the scenario hangs"))
    failed = False
    names = [function.__name__ for function in scenarios]
    if unknown := [name for name in sys.argv[1:] if name not in names]:
        sys.exit(f"no scenario is called {unknown[0]}; accepted: {', '.join(names)}")
    for function in scenarios:
        if sys.argv[1:] and function.__name__ not in sys.argv[1:]:
            continue
        node, begin = Node(), time.monotonic()
        signal.alarm(10 * PATIENCE)
        try:
            function(node)
            print(f"ok    {function.__name__}, {time.monotonic() - begin:.1f} s", flush=True)
        except Skipped as reason:
            print(f"skip  {function.__name__}: {reason}", flush=True)
        except (Exception, SystemExit):  # noqa: BLE001
            failed = True
            print(f"FAIL  {function.__name__}\n{traceback.format_exc()}{read(node.folder + '/log')[-800:]}", flush=True)
        finally:
            node.remove()
    sys.exit(failed)


def free_port():
    """Never the same twice, since a port is chosen some time before it is bound."""
    for port in itertools.islice(ports, 200):
        with socket.socket() as probe:
            try:
                probe.bind(("127.0.0.1", port))
                return port
            except OSError:
                continue
    raise OSError("no free port")


def read(path):
    with open(path) as file:
        return file.read().strip()


def write(path, text):
    with open(path, "w", newline="") as file:
        file.write(text)
    return path


def same(found, expected):
    assert found == expected, f"{found!r} instead of {expected!r}"


def until(condition):
    """Waits for at least a minute. Asks less and less often, since asking may take the processor from what is awaited."""
    pause, waited = 0.02, 0
    while waited < PATIENCE:
        if value := condition():
            return value
        time.sleep(pause)
        waited += pause
        pause = min(pause * 1.2, 0.25)
    raise TimeoutError("the condition never held")


class Collected:
    """Reads a stream in the background."""

    def __init__(self, stream):
        self.seen, self.queue = [], queue.Queue()
        threading.Thread(target=self.read, args=[stream], daemon=True).start()

    def read(self, stream):
        try:
            for item in stream:
                self.queue.put(item)
        except Exception as error:  # noqa: BLE001
            self.queue.put(error)

    def until(self, condition):
        while not any(map(condition, self.seen[-1:])):
            try:
                self.seen.append(self.queue.get(timeout=PATIENCE))
            except queue.Empty:
                raise TimeoutError(self.seen) from None
        return self.seen[-1]


class Child(subprocess.Popen):
    def kill(self):
        """Also waits for its end, so that the next step finds its ports and locks free."""
        super().kill()
        self.wait()


class Node:
    def __init__(self):
        self.folder = tempfile.mkdtemp(prefix="aether-scenario-")
        os.chmod(self.folder, 0o755)
        self.root, self.port, self.children, self.daemon = self.folder + "/state", free_port(), [], None
        self.environment = os.environ | {
            "AETHER_SERVER": f"unix://{self.root}/run/aetherd.sock",
            "AETHER_CONFIG": self.folder + "/client.yaml",
            "PATH": PROGRAMS + ":" + os.environ["PATH"],
        }
        write(self.folder + "/log", "")
        write(self.folder + "/aetherd.yaml", "")

    def start(self, prefix="", options="", **configuration):
        if configuration:
            write(self.folder + "/aetherd.yaml", json.dumps(configuration))
        self.daemon = self.spawn(
            f"{prefix} aetherd run --root {self.root} -c aetherd.yaml --listen 127.0.0.1:{self.port} {options} >>log 2>&1"
        )
        until(lambda: self.daemon.poll() is not None or (self.may_listen() and self.succeeds("aether get cells")))
        same(self.daemon.poll(), None)

    def may_listen(self):
        """False while the daemon's socket refuses connections. Asking with `aether` costs as much as the start itself."""
        server = self.environment.get("AETHER_SERVER", "")
        if not server.startswith("unix://"):
            return True
        with socket.socket(socket.AF_UNIX) as probe:
            probe.settimeout(1)
            return probe.connect_ex(server.removeprefix("unix://")) not in [errno.ENOENT, errno.ECONNREFUSED]

    def kill(self):
        self.daemon.kill()
        self.daemon.wait()

    def spawn(self, command, **options):
        child = Child(
            ["bash", "-c", "exec " + command], cwd=self.folder, env=self.environment, text=True, **options
        )
        self.children.append(child)
        return child

    def result(self, command, text=""):
        words = ["bash", "-eo", "pipefail", "-c", command]
        return subprocess.run(
            words,
            cwd=self.folder,
            env=self.environment,
            input=text,
            text=True,
            capture_output=True,
            timeout=3 * PATIENCE,
            check=False,
        )

    def succeeds(self, command):
        return self.result(command).returncode == 0

    def sh(self, command, text="", status=0):
        result = self.result(command, text)
        assert result.returncode == status, result
        return result.stdout.strip()

    def refuses(self, command, message, text=""):
        result = self.result(command, text)
        assert result.returncode != 0 and message in result.stderr, result

    def holds_nowhere(self, *texts, paths="state log"):
        """No file holds one of the texts. A daemon renames and merges files, so only a search that missed none counts."""

        def missed_none():
            result = self.result(f"LC_ALL=C grep -rlF -D skip -f - {paths}", "\n".join(texts))
            errors = [line for line in result.stderr.splitlines() if not line.endswith("No such file or directory")]
            assert not result.stdout and not errors, result
            return result.returncode == 1

        until(missed_none)

    def apply(self, kind, name, wait="Running", **spec):
        self.sh("aether apply -f -", json.dumps({"kind": kind, "metadata": {"name": name}, "spec": spec}))
        if wait:
            self.sh(f"aether wait {kind.lower()} {name} --for phase={wait} --timeout {PATIENCE}s")

    def get(self, what):
        return json.loads(self.sh(f"aether get {what} -o json"))

    def confined(self, role):
        """The pids of the daemon's children with that role."""
        return [int(pid) for pid in self.result(f"pgrep -x -P {self.daemon.pid} aether-{role}").stdout.split()]

    def groups(self):
        parent = "aether-" + hashlib.sha256(self.root.encode()).hexdigest()[:12]
        roots = glob.glob(f"/sys/fs/cgroup/{parent}") + glob.glob(f"/sys/fs/cgroup/*/{parent}")
        return [path for root in roots for path, _, _ in os.walk(root) if path != root]

    def remove(self):
        for child in reversed(self.children):
            child.kill()
            child.wait()
        self.result(f"aetherd end-work --root {self.root}")
        shutil.rmtree(self.folder)
