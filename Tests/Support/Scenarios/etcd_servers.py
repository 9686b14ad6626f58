"""A real etcd on loopback, for scenarios and for the tests of the store. AETHER_ETCD names another program than `etcd`."""

import contextlib
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import threading

from node import free_port, read, until


class Etcd:
    """with Etcd(members=3) as etcd: node.start(store=etcd.store())"""

    def __init__(self, members=1, tls=False, flags=(), host="127.0.0.1"):
        self.folder, self.flags = tempfile.mkdtemp(prefix="aether-etcd-"), list(flags)
        ports = set()
        while len(ports) < 2 * members:
            ports.add(free_port())
        self.ports, self.peers = (
            list(ports)[:members],
            [f"http://127.0.0.1:{port}" for port in list(ports)[members:]],
        )
        self.endpoints = [
            f"{'https' if tls else 'http'}://{host}:{port}" for port in self.ports
        ]
        self.files = self.certificates(host) if tls else {}
        self.processes = {}
        try:
            self.start()
        except BaseException:
            self.close()
            raise

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.kill()
        shutil.rmtree(self.folder, ignore_errors=True)

    def store(self, prefix="/aether/", **settings):
        """The section `store` of a daemon's configuration."""
        return {
            "etcd": {"endpoints": self.endpoints, "prefix": prefix}
            | self.files
            | settings
        }

    def start(self, *members):
        """Starts these members, or all that do not run, and waits for a quorum."""
        for member in members or [
            index for index in range(len(self.ports)) if index not in self.processes
        ]:
            words = [
                "setpriv",
                "--pdeathsig",
                "KILL",
                os.environ.get("AETHER_ETCD", "etcd"),
                *self.identity(member),
            ]
            words += [
                "--listen-peer-urls",
                self.peers[member],
                "--listen-client-urls",
                self.endpoints[member],
            ]
            words += [
                "--advertise-client-urls",
                self.endpoints[member],
                "--unsafe-no-fsync",
                *self.flags,
            ]
            if self.files:
                words += [
                    "--cert-file",
                    self.files["certificate"],
                    "--key-file",
                    self.files["key"],
                ]
                words += ["--trusted-ca-file", self.files["ca"], "--client-cert-auth"]
            with open(f"{self.folder}/{member}.log", "a") as log:
                self.processes[member] = subprocess.Popen(
                    words, stdin=subprocess.DEVNULL, stdout=log, stderr=log
                )
        until(self.answers)

    def identity(self, member):
        cluster = ",".join(f"m{index}={peer}" for index, peer in enumerate(self.peers))
        return [
            *[
                "--name",
                f"m{member}",
                "--data-dir",
                f"{self.folder}/m{member}",
                "--initial-cluster",
                cluster,
            ],
            *["--initial-advertise-peer-urls", self.peers[member]],
        ]

    def answers(self):
        for member, process in self.processes.items():
            assert process.poll() is None, read(f"{self.folder}/{member}.log")[-2000:]
        # etcdctl would wait a second before it connects again.
        if not all(
            "serving" in read(f"{self.folder}/{member}.log")
            for member in self.processes
        ):
            return False
        return self.result("get", "none").returncode == 0

    def kill(self, *members):
        for member in members or list(self.processes):
            process = self.processes.pop(member)
            process.kill()
            process.wait()
            os.remove(f"{self.folder}/{member}.log")

    def freeze(self, *members):
        for member in members or self.processes:
            self.processes[member].send_signal(signal.SIGSTOP)

    def thaw(self):
        for process in self.processes.values():
            process.send_signal(signal.SIGCONT)

    def leader(self):
        def leads(member):
            return self.result("endpoint", "status", members=[member]).stdout.split(
                ", "
            )[4:5] == ["true"]

        return until(lambda: [member for member in self.processes if leads(member)])[0]

    def relay(self):
        """Another endpoint of the first member, with the faults of `lose_answer` and `hold_request`."""
        listener, self.fault, self.held = (
            socket.create_server(("127.0.0.1", free_port())),
            None,
            None,
        )

        def copy(source, sink, is_cut, is_request):
            with contextlib.suppress(OSError):
                while data := source.recv(1 << 20):
                    if is_request and self.fault and self.fault[0] in data:
                        is_cut.set()
                        holds, self.fault, self.held = self.fault[1], None, (sink, data)
                        if not holds:
                            self.release_request()
                        source.shutdown(socket.SHUT_RDWR)
                        return
                    if not is_cut.is_set():
                        sink.sendall(data)

        def accept():
            while True:
                near, far = (
                    listener.accept()[0],
                    socket.create_connection(("127.0.0.1", self.ports[0])),
                )
                is_cut = threading.Event()
                for ends in [(near, far), (far, near)]:
                    ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(
                        target=copy, args=[*ends, is_cut, ends[0] is near], daemon=True
                    ).start()

        threading.Thread(target=accept, daemon=True).start()
        return listener.getsockname()[1]

    def lose_answer(self, marker):
        """The next request with these bytes reaches etcd, and then its connection breaks."""
        self.fault = (marker, False)

    def hold_request(self, marker):
        """The connection breaks first, and etcd gets the request with `release_request`."""
        self.fault = (marker, True)

    def release_request(self):
        sink, data = self.held
        sink.sendall(data)
        self.ctl("put", "/released", "", members=[0])

    def save(self):
        self.ctl(
            "snapshot",
            "save",
            self.folder + "/snapshot",
            members=list(self.processes)[:1],
        )

    def restore(self):
        """Goes back to the last `save`."""
        self.kill()
        for member in range(len(self.ports)):
            shutil.rmtree(f"{self.folder}/m{member}")
            self.ctl(
                "snapshot",
                "restore",
                self.folder + "/snapshot",
                *self.identity(member),
                members=[member],
            )
        self.start()

    def result(self, *words, members=None):
        options = [
            "--endpoints",
            ",".join(self.endpoints[member] for member in members or self.processes),
        ]
        options += ["--dial-timeout", "30s", "--command-timeout", "30s"]
        if self.files:
            options += [
                "--cacert",
                self.files["ca"],
                "--cert",
                self.files["certificate"],
                "--key",
                self.files["key"],
            ]
        return subprocess.run(
            ["etcdctl", *options, *words],
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )

    def ctl(self, *words, members=None):
        result = self.result(*words, members=members)
        assert result.returncode == 0, result
        return result.stdout.strip()

    def certificates(self, host):
        """One certificate for the members and their clients."""
        new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
        for options in [
            "-subj /CN=authority -keyout ca.key -out ca.pem",
            "-subj /CN=etcd -keyout key.pem -out certificate.pem -CA ca.pem -CAkey ca.key"
            + f" -addext subjectAltName=IP:127.0.0.1,IP:{host} -addext basicConstraints=CA:FALSE",
        ]:
            subprocess.run(
                f"{new} {options}".split(),
                cwd=self.folder,
                capture_output=True,
                check=True,
            )
        return {
            name: f"{self.folder}/{name}.pem" for name in ["ca", "certificate", "key"]
        }

    def user(self, name, role="root"):
        """Adds a user, and gives the files of its certificate."""
        new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -addext basicConstraints=CA:FALSE"
        options = f"-subj /CN={name} -keyout {name}.key -out {name}.pem -CA ca.pem -CAkey ca.key"
        subprocess.run(f"{new} {options}".split(), cwd=self.folder, capture_output=True, check=True)
        self.ctl("user", "add", name, "--no-password")
        self.ctl("user", "grant-role", name, role)
        return {"certificate": f"{self.folder}/{name}.pem", "key": f"{self.folder}/{name}.key"}

    def admits(self, files):
        options = f"--endpoints {self.endpoints[0]} --cacert {self.files['ca']} --cert {files['certificate']} --key {files['key']}"
        result = subprocess.run(f"etcdctl {options} get /aether/leader".split(), capture_output=True, text=True, check=False)
        assert result.returncode == 0 or "permission denied" in result.stderr, result
        return result.returncode == 0


def serve(arguments):
    """For tests in Swift: prints the endpoints, then runs a call of a method for each line and prints its result."""
    with eval(f"Etcd({arguments})") as etcd:
        print(*etcd.endpoints, flush=True)
        for line in sys.stdin:
            print(repr(eval("etcd." + line, {"etcd": etcd})), flush=True)
