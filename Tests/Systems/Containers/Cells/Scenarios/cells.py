"""Events of processes, services with health checks, and daemons of tenants."""

import json
import os
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor

import grpc
from grpc_health.v1 import health, health_pb2_grpc
from node import Collected, free_port, main, same, scenario, until

# Cells have their own /tmp, which would hide the state directory whatever the daemon does.
tempfile.tempdir = "/var/tmp"


def follow(node):
    child = node.spawn("aether events -f --cell shop -o json", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    notice = child.stderr.readline()
    events = Collected(json.loads(line) for line in child.stdout)
    return notice, events, lambda **fields: events.until(lambda event: fields.items() <= event.items())


def work(node):
    node.sh("aether exec shopping -- true")
    node.apply("Cell", "shop/db", limits={"memory": "16Mi"})
    node.apply("Process", "shop/db/eater", wait="Failed", command=["tail", "/dev/zero"], restart={"policy": "never"})
    return int(node.sh("aether exec shop -- sh -c 'echo $$; /bin/true; trap : USR1; kill -USR1 $$; exit 3'", status=3))


@scenario
def events(node):
    node.start()
    node.apply("Cell", "shop")
    node.apply("Cell", "shopping")
    # On the node's root file system, a cell sees the daemon's surroundings but nothing of its state.
    assert "aetherd.yaml" in node.sh(f"aether exec shop -- ls {node.folder}") and "pki" in os.listdir(node.root)
    same(node.sh(f"aether exec shop -- ls -A {node.root}"), "")
    node.apply("Process", "shop/old", command=["sleep", "1000"])
    node.kill()
    node.start()
    _, events, expect = follow(node)
    inner = work(node)
    expect(type="oom", cell="shop/db", process="eater", program="tail")
    expect(type="start", program="true", cell="shop")
    expect(type="signal", signal="SIGUSR1", cellPid=inner)
    expect(type="exit", exitCode=3, cellPid=inner)
    pid = node.get("process shop/old")["status"]["pid"]
    os.kill(pid, 15)
    expect(type="signal", process="old", pid=pid, sender=os.getpid())
    same({event["cell"] for event in events.seen}, {"shop", "shop/db"})
    assert "limits.memory" in node.sh("aether events --cell shop/db")
    node.sh("aether events -f --cell missing", status=4)
    node.children[-1].kill()
    until(lambda: "bpf" not in node.result(f"readlink /proc/{node.daemon.pid}/fd/*").stdout)
    until(lambda: "cpu" in node.get("cell shop")["status"].get("usage", {}).get("pressure", {}))


@scenario
def events_without_the_kernels_help(node):
    node.start(prefix="unshare --pid --kill-child --mount-proc")
    node.apply("Cell", "shop")
    node.apply("Cell", "shopping")
    notice, events, expect = follow(node)
    assert "aetherd features" in notice
    inner = work(node)
    expect(type="start", process="eater")
    expect(type="oom", process="eater")
    expect(type="exit", exitCode=3, cellPid=inner)
    same({event["cell"] for event in events.seen}, {"shop", "shop/db"})
    node.sh("aether delete cell shop; aether delete cell shopping")


def services(node):
    return {f"{item['cell']}/{item['name']}": item for item in json.loads(node.sh("aether discover -o json"))["items"]}


@scenario
def names_lead_to_healthy_services(node):
    node.start()
    for cell in ["one", "two"]:
        announced = [{"name": "web", "port": 80, "check": {"http": "/ready", "interval": "100ms", "timeout": "30s"}}]
        node.apply("Cell", cell, network={"name": "shop"}, services=announced)
        node.apply(
            "Process", cell + "/web", command=["sh", "-c", "hostname >/tmp/ready; exec busybox httpd -fp 80 -h /tmp"]
        )
    node.apply("Cell", "client", network={"name": "shop"})
    node.apply("Cell", "stranger", network={"name": "other"})

    def dig(question, cell="client"):
        return sorted(node.sh(f"aether exec {cell} -- dig +short {question}").splitlines())

    until(lambda: dig("web.service") == sorted(item["addresses"][0] for item in services(node).values()))
    same(dig("SRV _web._tcp.service"), ["0 1 80 one.", "0 1 80 two."])
    same(dig("web.service", "stranger"), [])
    node.sh("aether exec one -- rm /tmp/ready")
    until(lambda: "unhealthy: HTTP status 404" in node.sh("aether discover web"))
    node.kill()
    node.start()
    until(lambda: dig("SRV web.service") == ["0 1 80 two."])
    same(node.sh("aether exec client -- curl -s web.service/ready"), "two")
    node.sh("aether delete cell two")
    until(lambda: not dig("web.service"))
    node.sh("aether discover web", status=7)
    node.sh("aether discover other", status=4)


@scenario
def kinds_of_checks(node):
    node.start()
    port, server, servicer = free_port(), grpc.server(ThreadPoolExecutor(2)), health.HealthServicer()
    health_pb2_grpc.add_HealthServicer_to_server(servicer, server)
    server.add_insecure_port(f"127.0.0.1:{port}")
    servicer.set("shop", 1)
    server.start()
    checks = {"tcp": {}, "grpc": {"grpc": "shop"}, "exec": {"exec": ["sh", "-c", "! cat /tmp/broken"]}}
    checks["slow"] = {"exec": ["sleep", "1000"], "timeout": "100ms"}
    announced = [{"name": name, "port": port, "check": check | {"interval": "100ms"}} for name, check in checks.items()]
    node.apply("Cell", "a", namespaces={"network": False}, services=announced)
    until(lambda: [item["name"] for item in services(node).values() if item["healthy"]] == ["exec", "grpc", "tcp"])
    servicer.set("shop", 2)
    node.sh("aether exec a -- sh -c 'echo disk full >/tmp/broken'")
    for name, message in [("grpc", "notServing"), ("exec", "exit code 1: disk full"), ("slow", "no answer")]:
        until(lambda name=name, message=message: message in services(node)["a/" + name].get("message", ""))
    server.stop(0).wait()
    until(lambda: not any(item["healthy"] for item in services(node).values()))
    node.apply("Cell", "a", namespaces={"network": False})
    until(lambda: not services(node) and not node.succeeds("aether exec a -- pidof sleep"))
    bad = "{kind: Cell, metadata: {name: b}, spec: {services: [{name: a, port: 1, check: {http: '/a b'}}]}}"
    node.refuses("aether apply -f -", "spec.services[0].check.http", bad)


@scenario
def a_tenants_own_daemon(node):
    node.start()
    port = free_port()
    node.sh("install -d -o 1000 -g 1000 team")
    mount = {"source": node.folder + "/team", "target": "/run/tenant/state", "mode": "readWrite"}
    node.apply("Cell", "team", daemon=True, ports=[{"port": 7443, "hostPort": port}], mounts=[mount])
    node.apply("Process", "team/aetherd", seccomp="unconfined")
    inside, uid = "aether exec team --", node.get("cell team")["metadata"]["uid"]
    until(lambda: node.succeeds(f"{inside} aether user add ada"))
    tenant = "env -u AETHER_SERVER aether"
    node.sh(f"{inside} aether user token ada | {tenant} login --server https://{uid}.localhost:{port} --token -")
    node.sh(
        f"{tenant} apply -f -; {tenant} wait cell inner --for phase=Running", "{kind: Cell, metadata: {name: inner}}"
    )
    same(node.sh(f"{tenant} exec inner -- sh -c 'hostname; ls /run/tenant || true'"), "inner")
    same(node.sh("aether get cells -o name"), "cell team")

    node.sh(f"{inside} cat /run/tenant/identity/svid.pem >svid.pem")
    assert f"spiffe://aether.local/cell/{uid}" in node.sh("openssl x509 -in svid.pem -noout -text")
    node.sh("openssl x509 -in svid.pem -noout -checkend 3700", status=1)
    # It cannot pose as the node's daemon, nor as one of its clients, and nothing is served without TLS.
    curl = "curl -sf --cacert state/pki/bundle.pem"
    node.sh(f"{curl} https://{uid}.localhost:{port}/readyz")
    node.sh(f"{curl} https://localhost:{port}/readyz", status=60)
    assert not node.succeeds(f"{curl} --cert svid.pem https://localhost:{node.port}/v1/cells")
    assert not node.succeeds(f"curl -sf http://localhost:{port}/readyz")
    assert not node.succeeds(f"{inside} cat {node.root}/pki/ca.key")

    served = f"openssl s_client -connect 127.0.0.1:{port} | openssl x509 -noout -serial"
    before = node.sh(served)
    node.kill()
    node.start()
    until(lambda: node.succeeds(f"{inside} pkill -HUP aetherd") and node.sh(served) != before)
    node.sh("aether delete cell team")
    until(lambda: not os.listdir(node.root + "/run/tenants"))


main()
