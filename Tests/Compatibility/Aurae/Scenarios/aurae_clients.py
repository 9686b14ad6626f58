"""Aurae's API with grpcio and nothing but the protobuf definitions."""

import glob
import json
import os

import grpc
from aurae_suite import (
    ISOLATED,
    Client,
    answers,
    cell_stubs,
    cells,
    certificates,
    client,
    fails,
    life,
    lives,
    observe,
    race,
    signals,
    updates,
    validation,
)
from grpc_health.v1 import health_pb2
from grpc_reflection.v1alpha.proto_reflection_descriptor_database import (
    ProtoReflectionDescriptorDatabase,
)
from node import PATIENCE, Collected, free_port, main, read, same, scenario, until


@scenario
def over_the_socket(node):
    node.start()
    life(node, client(node))


@scenario
def over_tcp_with_auraes_certificates(node):
    files = certificates(node)
    address, pki = f"127.0.0.1:{free_port()}", node.folder + "/pki/"
    node.start(aurae={"listen": address, "pki": pki})
    life(node, Client(address, *files))
    with fails("UNAVAILABLE"):
        Client(address, pki + "ca.crt").call("List")
    with fails("UNAVAILABLE"):
        cell_stubs.CellServiceStub(grpc.insecure_channel(address)).List(cells.CellServiceListRequest())


@scenario
def invalid_fields(node):
    node.start()
    validation(node, client(node))


@scenario
def health_of_the_runtime_service(node):
    name = "runtime.v1.RuntimeService"

    def status(aurae):
        return aurae.health.Check(health_pb2.HealthCheckRequest(service=name)).status

    def version(aurae):
        return aurae.channel.unary_unary(f"/{name}/Version")(b"", timeout=PATIENCE)

    node.start()
    aurae = client(node)
    same(status(aurae), health_pb2.HealthCheckResponse.SERVING)
    assert b"aether" in version(aurae)
    same(ProtoReflectionDescriptorDatabase(aurae.channel).FindFileContainingSymbol(name).package, "runtime.v1")
    aurae.channel.close()
    node.kill()
    node.start(cri={"enabled": False})
    aurae = Client(f"unix:{node.root}/run/aurae.sock", *aurae.files)
    same(status(aurae), health_pb2.HealthCheckResponse.NOT_SERVING)
    with fails("UNIMPLEMENTED"):
        version(aurae)


@scenario
def a_pid_of_several_cells_is_refused(node):
    node.start()
    aurae = client(node)
    started = {}
    for cell in ["a", "b"]:
        aurae.allocate(cell, **ISOLATED)
        started[cell] = aurae.start(cell, "x", f"echo from {cell}; exec sleep 1000")
    pid = started["a"].pid
    same(started["b"].pid, pid)
    for cell, process in started.items():
        with fails("FAILED_PRECONDITION", f"'{cell}/x' ({process.node_pid} on the node)"):
            next(aurae.lines(pid))
        same(next(aurae.lines(pid, cell_name=cell)).item.line, "from " + cell)
        same(next(aurae.lines(process.node_pid)).item.line, "from " + cell)
    # The cells of other owners neither count nor show.
    with fails("NOT_FOUND"):
        next(client(node, "ci", role="").lines(pid))
    aurae.stop("b", "x")
    same(next(aurae.lines(pid)).item.line, "from a")


@scenario
def limits_change_while_it_runs(node):
    node.start()
    updates(node, client(node))


@scenario
def signals_and_the_daemons_log(node):
    node.start()
    aurae = client(node)
    log = aurae.observe.GetAuraeDaemonLogStream(observe.GetAuraeDaemonLogStreamRequest())
    log.initial_metadata()
    aurae.allocate("other")
    aurae.allocate("a")
    Collected(log).until(lambda r: r.item.channel == "auraed" and "Cell/other" in r.item.line)
    signals(aurae, levels=12)
    watch = aurae.health.Watch(health_pb2.HealthCheckRequest())
    same(next(watch).status, 1)
    node.daemon.terminate()
    same((next(watch).status, node.daemon.wait()), (2, 0))


@scenario
def one_policy_rotation_and_revocation(node):
    node.start(policy={"access": [{"users": ["ci"], "names": ["ci", "ci/*"]}]})
    nova, ci = client(node), client(node, "ci", role="")
    nova.allocate("private")
    pid = nova.start("private", "x", "echo secret").pid
    with fails("PERMISSION_DENIED", "policy.access"):
        ci.allocate("shop", **ISOLATED)
    with fails("PERMISSION_DENIED", "administrators"):
        ci.allocate("ci")
    with fails("PERMISSION_DENIED"):
        ci.start(None, "x", "true")
    with fails("PERMISSION_DENIED"):
        next(ci.observe.GetAuraeDaemonLogStream(observe.GetAuraeDaemonLogStreamRequest()))
    with fails("NOT_FOUND"):
        next(ci.lines(pid))
    ci.allocate("ci", **ISOLATED)
    same([item.cell.name for item in ci.call("List").cells], ["ci"])
    same(ci.says("ci", "cat /etc/shadow || echo no"), "no")
    signals = ci.signals()
    node.sh("aether pki rotate --authority")
    pid = ci.start("ci", "x", "kill -USR1 $$").pid
    signals.until(lambda signal: signal == (10, pid))
    node.sh("aether pki revoke ci")
    with fails("UNAUTHENTICATED", "revoked"):
        ci.call("List")
    same(signals.until(lambda item: isinstance(item, Exception)).code().name, "UNAUTHENTICATED")
    entries = [json.loads(line) for line in read(node.root + "/audit/audit.jsonl").splitlines()]
    calls = [
        e["status"] for e in entries if e.get("user") == "spiffe://aether.local/client/ci" and "Allocate" in e["path"]
    ]
    same(calls, [403, 403, 200])


@scenario
def a_thousand_lives_leave_nothing(node):
    node.start()
    aurae, pid = client(node), node.daemon.pid

    def holdings():
        held = node.result(f"readlink /proc/{pid}/fd/*").stdout.splitlines()
        return {
            "descriptors": len([target for target in held if "/store" not in target and "/audit" not in target]),
            "children": node.result(f"ps -o stat= --ppid {pid}").stdout,
            "groups": node.groups(),
            "mounts": node.folder in read("/proc/self/mountinfo"),
            "namespaces": [target for target in held if target.startswith(("net:", "mnt:"))],
            "files": glob.glob(node.root + "/run/cells/*") + glob.glob(node.root + "/node/cells/*"),
        }

    race(aurae)
    before = holdings()
    lives(aurae, 1000)
    same(holdings(), before)
    same((before["children"], before["groups"], before["files"]), ("", [], []))


@scenario
def a_spawned_bundle_runs(node):
    files = certificates(node)
    node.refuses("aetherd spawn", "neither empty nor an earlier bundle")
    node.sh("""aetherd spawn -o bundle; cd bundle; touch notes rootfs/old; aetherd spawn --aurae-pki ../pki
        test -e notes -a ! -e rootfs/old -a rootfs/bin/init -ef rootfs/bin/auraed""")
    runc, name = f"runc --root {node.folder}/runc", os.path.basename(node.folder)
    container = node.spawn(f"{runc} run --bundle bundle --pid-file pid {name} </dev/null >>log 2>&1")
    try:
        until(lambda: container.poll() is not None or "gateway listens" in read(node.folder + "/log"))
        aurae = Client(f"unix:/proc/{read(node.folder + '/pid')}/root/run/aurae/aurae.sock", *files)
        answers(aurae)
        assert not aurae.call("List").cells
        node.sh(f"{runc} kill {name}")
        same(container.wait(PATIENCE), 0)
    finally:
        node.result(f"{runc} delete --force {name}")


main()
