"""A client of Aurae's API, and the checks that hold for the daemon of a node and for that in a machine."""

import contextlib
import sys
import tomllib
from concurrent.futures import ThreadPoolExecutor

import grpc
from grpc_health.v1 import health_pb2, health_pb2_grpc
from grpc_reflection.v1alpha.proto_reflection_descriptor_database import (
    ProtoReflectionDescriptorDatabase,
)
from node import PROJECT, Collected, read, same, until

sys.path.append(PROJECT + "/proto")
cells, cell_stubs = grpc.protos_and_services("aurae/cells/v0/cells.proto")
observe, observe_stubs = grpc.protos_and_services("aurae/observe/v0/observe.proto")
discovery, discovery_stubs = grpc.protos_and_services("aurae/discovery/v0/discovery.proto")
vms, vm_stubs = grpc.protos_and_services("aurae/vms/v0/vms.proto")
EATER = "exec dd if=/dev/zero of=/dev/null bs=256M count=1"
ISOLATED = {"isolate_process": True, "isolate_network": True}


class Client:
    def __init__(self, address, *files, timeout=60):
        self.files, self.timeout = files, timeout
        credentials = grpc.ssl_channel_credentials(*(read(file).encode() for file in files))
        options = [("grpc.ssl_target_name_override", "server.unsafe.aurae.io"), ("grpc.enable_http_proxy", 0)]
        self.channel = grpc.secure_channel(address, credentials, options)
        self.cells = cell_stubs.CellServiceStub(self.channel)
        self.observe = observe_stubs.ObserveServiceStub(self.channel)
        self.health = health_pb2_grpc.HealthStub(self.channel)

    def call(self, method, **fields):
        request = getattr(cells, f"CellService{method}Request")(**fields)
        return getattr(self.cells, method)(request, timeout=self.timeout)

    def vm(self, method, **fields):
        request = getattr(vms, f"VmService{method}Request")(**fields)
        return getattr(vm_stubs.VmServiceStub(self.channel), method)(request, timeout=300)

    def allocate(self, name, **fields):
        return self.call("Allocate", cell={"name": name} | fields)

    def free(self, name):
        self.call("Free", cell_name=name)

    def start(self, cell, name, command, **fields):
        return self.call("Start", cell_name=cell, executable={"name": name, "command": command}, **fields)

    def stop(self, cell, name, **fields):
        return self.call("Stop", cell_name=cell, executable_name=name, **fields).exit

    def lines(self, pid, channel=1, **fields):
        request = observe.GetSubProcessStreamRequest(process_id=pid, channel_type=channel, **fields)
        return self.observe.GetSubProcessStream(request, timeout=self.timeout)

    def says(self, cell, command, **fields):
        line = next(self.lines(self.start(cell, "says", command, **fields).pid)).item.line
        self.stop(cell, "says")
        return line

    def ended(self, cell):
        return until(lambda: [e.exit for e in self.call("Inspect", cell_name=cell).executables if e.HasField("exit")])[
            0
        ]

    def signals(self, cell=None):
        workload = {"workload_type": 1, "id": cell} if cell else None
        stream = self.observe.GetPosixSignalsStream(observe.GetPosixSignalsStreamRequest(workload=workload))
        # Aurae's own client does nothing before it has the headers.
        stream.initial_metadata()
        return Collected((item.signal.signal, item.signal.process_id) for item in stream)


def client(node, name="nova", role="--role admin", address=None):
    node.sh(
        f"aether user add {name} {role}; aether pki issue {name} --aurae --to {name} --socket {node.root}/run/aurae.sock"
    )
    config = tomllib.loads(read(f"{node.folder}/{name}/config"))
    files = (config["auth"][key] for key in ["ca_crt", "client_key", "client_crt"])
    return Client(address or "unix:" + config["system"]["socket"], *files)


def certificates(node):
    """As Aurae makes them, in `pki`."""
    node.sh("""mkdir pki; cd pki
        openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.crt -subj /O=Aurae/CN=unsafe.aurae.io
        sign() {
          openssl req -newkey rsa:2048 -nodes -keyout $1.key -subj /O=Aurae/CN=$2.unsafe.aurae.io |
            openssl x509 -req -CA ca.crt -CAkey ca.key -out _signed.$1.crt -extfile <(echo "$3")
        }
        sign server server subjectAltName=DNS:server.unsafe.aurae.io
        sign client.nova nova keyUsage=digitalSignature,nonRepudiation,keyEncipherment,dataEncipherment""")
    return [f"{node.folder}/pki/{file}" for file in ["ca.crt", "client.nova.key", "_signed.client.nova.crt"]]


@contextlib.contextmanager
def fails(code, text=""):
    try:
        yield
    except grpc.RpcError as error:
        assert error.code().name == code and text in error.details(), error
    else:
        raise AssertionError(f"no {code}")


def answers(aurae):
    answer = discovery_stubs.DiscoveryServiceStub(aurae.channel).Discover(discovery.DiscoverRequest())
    assert answer.healthy and answer.version
    for service in [
        "cells.v0.CellService",
        "observe.v0.ObserveService",
        "discovery.v0.DiscoveryService",
        "vms.v0.VmService",
    ]:
        same(aurae.health.Check(health_pb2.HealthCheckRequest(service="aurae." + service)).status, 1)
        assert "aurae." + service in ProtoReflectionDescriptorDatabase(aurae.channel).get_services()
    with fails("NOT_FOUND"):
        aurae.health.Check(health_pb2.HealthCheckRequest(service="other"))


def life(node, aurae):
    answers(aurae)
    asked = {"cpu": {"weight": 50, "max": 0}, "cpuset": {"cpus": "0,"}, "memory": {"min": 4096, "max": 2**26}}
    same(aurae.allocate("/a/", **asked), cells.CellServiceAllocateResponse(cell_name="a", cgroup_v2=True))
    aurae.allocate("a/b", **ISOLATED)
    tree = {"cell": {"name": "a"} | asked, "children": [{"cell": {"name": "a/b"} | ISOLATED}]}
    same(aurae.call("List"), cells.CellServiceListResponse(cells=[tree]))
    with fails("ALREADY_EXISTS"):
        aurae.allocate("a")
    with fails("NOT_FOUND", "'a/x'"):
        aurae.allocate("a/x/y/z")

    same(
        aurae.says("a/b", "echo $(hostname) $(cat /proc/sys/kernel/domainname /proc/1/comm) $(nproc)"),
        "b b aether-init 1",
    )
    same(aurae.says("a/b", f"echo x >{node.folder}/shared; echo $(ls {node.root}) $(grep -c : /proc/net/dev)"), "1")
    same(node.sh(f"cat {node.folder}/shared"), "x")
    same(
        aurae.says("a", "echo $(id -u) $(id -G) $(grep CapEff /proc/self/status)", uid=7, gid=8),
        "7 8 CapEff: " + "0" * 16,
    )
    same(aurae.says(None, "readlink /proc/self/ns/mnt"), node.sh(f"readlink /proc/{node.daemon.pid}/ns/mnt"))

    name = "any text/ü"
    started = aurae.start("a/b", name, "echo $$ >&2; exit 3")
    same(aurae.ended("a/b").code, 3)
    lines = aurae.lines(started.pid, 2, cell_name="a/b")
    item = next(lines).item
    same((item.channel, item.line), (name + "::stderr", str(started.pid)))
    with fails("ALREADY_EXISTS"):
        aurae.start("a/b", name, "true")
    same(aurae.stop("a/b", name).reason, "Error")
    same(list(lines), [])
    with fails("NOT_FOUND"):
        aurae.stop("a/b", name)
    next(aurae.lines(aurae.start("a", "polite", "trap 'exit 5' TERM; echo up; while sleep 0.1; do :; done").pid))
    same(aurae.stop("a", "polite", grace_period_ms=30000).code, 5)
    aurae.start("a/b", "eater", EATER)
    same(aurae.ended("a/b").reason, "OOMKilled")
    assert str(2**26) in aurae.ended("a/b").message
    left = next(aurae.lines(aurae.start("a", "forks", "setsid sleep 1000 & echo $!").pid)).item.line
    same(aurae.ended("a").reason, "Completed")
    node.sh(f"test -e /proc/{left}/cwd")
    aurae.stop("a", "forks")
    node.sh(f"test ! -e /proc/{left}/cwd")

    pid = aurae.start("a/b", "sleeper", "sleep 1000").node_pid
    same(node.get("process a/b/sleeper")["status"]["pid"], pid)
    node.apply("Cell", "declared", limits={"cpu": 0.5})
    same(aurae.call("List").cells[1].cell, cells.Cell(name="declared", cpu={"max": 50000}, **ISOLATED))
    aurae.free("declared")
    aurae.free("a")
    node.sh(f"test ! -e /proc/{pid}")
    assert not aurae.call("List").cells
    with fails("NOT_FOUND"):
        aurae.free("a")


def validation(node, aurae):
    cases = [({"name": name}, "name; Required") for name in ["", "/"]]
    cases += [({"name": name}, "name;  Regex = ") for name in ["a_b", "-a", "a/_", "a//b", "a/../b", "x" * 64, "é"]]
    cases += [
        ({"cpuset": {"cpus": text}}, "cpuset.cpus;  Regex = ") for text in ["foo", "1:2", "1..3", "5-", ",1", "1,,2"]
    ]
    cases += [
        ({"memory": {field: -1}}, f"memory.{field}; Minimum = 0 units") for field in ["min", "low", "high", "max"]
    ]
    cases += [
        ({"cpu": {"weight": 0, "max": -1}}, "cpu.weight; Minimum = 1"),
        ({"cpu": {"weight": 10001}}, "cpu.weight; Maximum"),
    ]
    for cell, message in cases:
        with fails("FAILED_PRECONDITION", "Field = cell." + message):
            aurae.call("Allocate", cell={"name": "a"} | cell)
    for method, fields, path in [
        ("Allocate", {}, "cell"),
        ("Free", {}, "cell_name"),
        ("Start", {"cell_name": ""}, "cell_name"),
        ("Start", {}, "executable"),
        ("Start", {"executable": {"name": "x"}}, "executable.command"),
        ("Stop", {}, "executable_name"),
    ]:
        with fails("FAILED_PRECONDITION", f"Field = {path}; Required"):
            aurae.call(method, **fields)
    for channel, code in [(0, "NOT_FOUND"), (1, "NOT_FOUND"), (7, "INVALID_ARGUMENT")]:
        with fails(code):
            next(aurae.lines(1, channel))
    with fails("INTERNAL"):
        aurae.allocate("a", cpuset={"cpus": "9999"})
    same((node.get("cells")["items"], node.groups()), ([], []))


def updates(node, aurae):
    def cpus(pid):
        return int(node.sh(f"taskset -p {pid}").split()[-1], 16)

    aurae.allocate("a")
    aurae.allocate("a/b")
    pid = aurae.start("a/b", "sleeper", "exec sleep 1000").pid
    aurae.call("Update", cell={"name": "a", "cpuset": {"cpus": "0"}, "cpu": {"max": 20000, "period": 50000}})
    same(cpus(pid), 1)
    aurae.allocate("a/later", memory={"max": 100000})
    pid = aurae.start("a/later", "sleeper", "exec sleep 1000").pid
    files = [
        f"{group}/{file}" for group in node.groups() for file in ["cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us"]
    ]
    assert "20000 50000" in node.sh(f"echo $(cat {' '.join(files)})")
    with fails("INTERNAL"):
        aurae.call("Update", cell={"name": "a", "cpuset": {"cpus": "9999"}})
    same(
        aurae.call("List").cells[0].cell,
        cells.Cell(name="a", cpuset={"cpus": "0"}, cpu={"max": 20000, "period": 50000}),
    )
    aurae.call("Update", cell={"name": "a", "cpuset": {}}, frozen=True)
    same(cpus(node.daemon.pid) & ~cpus(pid), 0)
    node.sh("aether wait cell a/b --for phase=Paused")
    with fails("FAILED_PRECONDITION", "paused"):
        aurae.start("a/b", "late", "true")
    with fails("FAILED_PRECONDITION", "paused"):
        aurae.allocate("a/late")
    aurae.free("a")
    same(node.groups(), [])


def signals(aurae, levels):
    """Needs the cells `a` and `other`."""
    everything, inside = aurae.signals(), aurae.signals("A")
    for depth in range(1, levels):
        deep = aurae.allocate("a" + "/b" * depth, isolate_process=True).cell_name
    other, inner = (aurae.start(cell, "x", "exec sleep 1000") for cell in ["other", deep])
    aurae.stop("other", "x")
    aurae.stop(deep, "x")
    everything.until(lambda signal: signal == (9, other.pid))
    inside.until(lambda signal: signal == (9, inner.pid))
    assert inner.pid != inner.node_pid and (9, other.pid) not in inside.seen


def race(aurae):
    def wins(_):
        try:
            return bool(aurae.allocate("contested"))
        except grpc.RpcError as error:
            same(error.code().name, "ALREADY_EXISTS")

    with ThreadPoolExecutor(8) as pool:
        same(list(pool.map(wins, range(8))).count(True), 1)
    aurae.free("contested")


def lives(aurae, count):
    def live(number):
        name = f"c{number}"
        aurae.allocate(name, cpu={"weight": 5}, isolate_process=bool(number & 1), isolate_network=bool(number & 2))
        aurae.start(name, "x", "sleep 1000 & sleep 1000")
        aurae.stop(name, "x")
        aurae.free(name)

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(live, range(count)))
