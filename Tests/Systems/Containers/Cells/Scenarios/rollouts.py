"""Deployments, probes, configs and the handles of processes, with real servers behind published ports."""

import glob
import json
import os
import re
import shutil
import signal
import socket
import struct
import subprocess
import urllib.request

from node import (
    PATIENCE,
    PROGRAMS,
    Collected,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)
from voting import approve, found, number_in

NGINX = """
daemon off; pid /tmp/nginx.pid; error_log stderr; user root root; master_process off;
events {}
http {
  access_log off; keepalive_requests 1000000;
  client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp; scgi_temp_path /tmp;
  server {
    listen 80; listen [::]:80; listen 81 proxy_protocol;
    location / { return 200 "WORD $hostname"; }
    location /client { return 200 "$remote_addr $proxy_protocol_addr"; }
    location /ready { root /tmp; }
    location /alive { if (-f /tmp/ill-$pid) { return 500; } return 200; }
  }
}
"""
# Probes run often, but a busy machine does not make them time out.
QUICK = {"interval": "100ms", "timeout": "1m", "failures": 2}


def config(node, word):
    node.apply("Config", "site", wait=None, data={"nginx.conf": NGINX.replace("WORD", word)})


def web(port, **process):
    cell = {
        "mounts": [{"config": "site", "target": "/tmp/site"}],
        "ports": [{"port": 80, "hostPort": port, "protocol": "http"}],
    }
    command = ["/usr/sbin/nginx", "-e", "stderr", "-c", "/tmp/site/nginx.conf"]
    return {"cell": cell, "process": {"command": command} | process}


def fetch(port):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/", timeout=PATIENCE) as answer:
        return answer.read().decode()


def status(node, what):
    return node.get(what)["status"]


def metrics(node):
    token = re.search(r"\S{40,}", node.sh("aether user token prometheus"))[0]
    return node.sh(f"curl -sk -H 'Authorization: Bearer {token}' https://127.0.0.1:{node.port}/metrics")


@scenario
def no_request_fails(node):
    node.start()
    port, rollout = free_port(), {"minReady": "100ms"}
    config(node, "one")
    node.apply("Deployment", "web", replicas=2, rollout=rollout, **web(port))
    same({fetch(port) for _ in range(20)}, {"one v1-1", "one v1-2"})
    loads = [
        node.spawn(f"wrk -t1 -c8 -d600 --timeout 30s {header} http://127.0.0.1:{port}/", stdout=subprocess.PIPE)
        for header in ["", "-H 'Connection: close'"]
    ]

    config(node, "two")
    until(lambda: status(node, "deployment web")["revision"] == 2)
    same(node.sh("aether rollout status web"), "deployment web runs revision 2")
    same({fetch(port)[:6] for _ in range(10)}, {"two v2"})

    # An upgrade: the daemon ends, and another file takes over.
    node.daemon.terminate()
    node.daemon.wait()
    os.mkdir(node.folder + "/new")
    shutil.copy(PROGRAMS + "/aetherd", node.folder + "/new")
    node.start(prefix=f"env PATH={node.folder}/new:$PATH")

    # It is killed in the middle of a rollout, which the next one completes.
    node.apply("Deployment", "web", wait=None, replicas=2, rollout=rollout, **web(port, environment={"A": "1"}))
    until(lambda: status(node, "deployment web")["revision"] == 3)
    node.kill()
    assert fetch(port).startswith("two")
    node.start()
    same(node.sh("aether rollout status web"), "deployment web runs revision 3")

    broken = web(port, command=["/bin/sh", "-c", "exit 3"], restart={"policy": "never"})
    node.apply("Deployment", "web", wait=None, replicas=2, rollout=rollout, **broken)
    node.refuses("aether rollout status web", "revision 4 was rolled back to 3: web/v4-1 did not become ready")
    assert "returns to revision 3" in node.sh("aether rollout undo web")
    same(status(node, "deployment web")["replicas"]["cells"], ["web/v3-1", "web/v3-2"])
    history = node.sh("aether rollout history web")
    assert re.search(r"4 .* RolledBack +changed process.command.*exited with code 3", history), history

    for load in loads:
        load.send_signal(signal.SIGINT)
        report = load.communicate()[0]
        assert int(re.search(r"(\d+) requests in", report)[1]) > 1000, report
        assert "Socket errors" not in report and "Non-2xx" not in report, report

    # A replica that dies while the daemon is away gets no more clients.
    pid = status(node, "process web/v3-1/main")["pid"]
    node.kill()
    os.kill(pid, signal.SIGKILL)
    until(lambda: not os.path.exists(f"/proc/{pid}"))
    same({fetch(port) for _ in range(10)}, {"two v3-2"})
    node.start()
    until(lambda: fetch(port) == "two v3-1")

    node.apply("Cell", "other", wait="Failed", ports=[{"port": 80, "hostPort": port}])
    node.sh("aether restart web")
    assert fetch(port).startswith("two v6")
    node.sh("aether stop web")
    same(status(node, "cell other")["reason"], "PortTaken")
    node.sh("aether delete deployment web")
    node.sh("aether wait cell other")


@scenario
def probes_configs_and_handles(node):
    node.start()
    port, proxied, datagrams = free_port(), free_port(), free_port()
    config(node, "one")
    node.sh("aether secret create db password=first")
    specs = web(port)
    specs["cell"]["ports"] = [
        {"port": 80, "hostPort": port, "clientAddress": "keep"},
        {"port": 81, "hostPort": proxied, "clientAddress": "proxyProtocol"},
        {"port": 53, "hostPort": datagrams, "protocol": "udp"},
    ]
    node.apply("Cell", "shop", **specs["cell"])
    probes = {"readiness": {"http": "/ready", "port": 80} | QUICK, "liveness": {"http": "/alive", "port": 80} | QUICK}
    stop = {"gracePeriod": "100ms"}
    node.apply("Process", "shop/web", wait="Unready", probes=probes, onChange="restart", stop=stop, **specs["process"])
    until(lambda: status(node, "process shop/web")["message"] == "readiness probe: HTTP status 404")

    # A client waits until the process is ready.
    with socket.create_connection(("127.0.0.1", port)) as early:
        early.sendall(b"GET /ready HTTP/1.0\r\n\r\n")
        node.sh("aether exec shop -- touch /tmp/ready")
        assert early.recv(100).startswith(b"HTTP/1.1 200")
    node.sh("aether wait process shop/web")

    # The machine's own address is not one of the cell's.
    address = [*(word for word in node.sh("hostname -I").split() if "." in word), "127.1.2.3"][0]
    proxy = "127.0.0.1" if address.startswith("127.") else "192.0.0.6"
    for target, expected in [(port, address), (proxied, f"{proxy} {address}")]:
        same(node.sh(f"curl -s --interface {address} 127.0.0.1:{target}/client"), expected)

    node.sh("aether exec shop -- sh -c 'touch /tmp/ill-$(cat /tmp/nginx.pid)'")
    until(lambda: (now := status(node, "process shop/web"))["restarts"] == 1 and now["phase"] == "Running")
    same(status(node, "process shop/web")["lastExit"]["reason"], "Unhealthy")

    script = """
import os, signal, socket
signal.signal(signal.SIGUSR1, lambda *_: print("reloaded", "two" in open("/tmp/site/nginx.conf").read(), flush=True))
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 53))
print("started", os.environ["PASSWORD"], flush=True)
while True:
    _, peer = server.recvfrom(9)
    server.sendto(peer[0].encode(), peer)
"""
    node.apply(
        "Process",
        "shop/worker",
        command=["/usr/bin/python3", "-c", script],
        environment={"PASSWORD": {"secret": "db", "key": "password"}},
        reload={"signal": signal.SIGUSR1.value},
        onChange="reload",
        probes={"startup": {"exec": ["/bin/sh", "-c", 'test -n "$PASSWORD" && grep -q :0035 /proc/net/udp']}},
    )
    lines = Collected(node.spawn("aether logs -f shop -o json 2>/dev/null", stdout=subprocess.PIPE).stdout)

    def logged(text):
        same(json.loads(lines.until(lambda line: text in line))["process"], "shop/worker")

    logged("started first")
    config(node, "two")
    logged("reloaded True")
    until(lambda: fetch(port).startswith("two"))
    pid = status(node, "process shop/worker")["pid"]
    node.sh("aether secret rotate")
    node.sh("aether wait process shop/web")
    node.kill()
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(PATIENCE)
        client.sendto(b"?", ("127.0.0.1", datagrams))
        same(client.recv(99), b"127.0.0.1")
    node.start()
    node.sh("aether reload shop/worker")
    same(status(node, "process shop/worker")["pid"], pid)
    node.sh("aether secret create db --replace password=second")
    logged("started second")

    node.sh("aether stop shop/worker")
    same(status(node, "process shop/worker")["phase"], "Stopped")
    node.refuses("aether reload shop/worker", "is not running")
    node.sh("aether start shop/worker")
    before = [status(node, f"process shop/{name}")["pid"] for name in ["web", "worker"]]
    node.sh("aether restart shop")
    assert not {status(node, f"process shop/{name}")["pid"] for name in ["web", "worker"]} & set(before)
    same(node.sh("aether run --rm --name once -- sh -c 'hostname; exit 3'", status=3), "once")
    node.refuses("aether restart nothing", "there is no deployment, pod, process, cell, machine, device, automaton, app, agent or job nothing")

    (named,) = glob.glob(node.root + "/**/logs/*_shop_worker.log", recursive=True)
    assert "stdout F started second" in read(named)
    node.sh("aether user add prometheus --role admin")
    text = until(lambda: "aether_process_cpu_seconds_total" in (text := metrics(node)) and text)
    for series in ["cell_memory_bytes", "process_oom_kills_total", "process_probe_failures_total"]:
        assert re.search(f'^aether_{series}{{owner="[^"]+",cell="shop"', text, re.MULTILINE), text
    node.sh("aether delete cell shop")
    assert not os.path.lexists(named)


@scenario
def resets_and_urgent_data_pass(node):
    node.start()
    port = free_port()
    script = """
import socket
server = socket.create_server(("127.0.0.1", 80))
while True:
    with server.accept()[0] as client:
        try:
            while data := client.recv(99):
                client.sendall(data)
        except ConnectionResetError:
            print("reset", flush=True)
"""
    cell, process = {"ports": [{"port": 80, "hostPort": port}]}, {"command": ["/usr/bin/python3", "-c", script]}
    node.apply("Deployment", "echo", cell=cell, process=process, rollout={"minReady": "0s"})
    with socket.create_connection(("127.0.0.1", port), timeout=PATIENCE) as client, client.makefile("rb") as answers:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
        for data, flags in [(b"abc", 0), (b"!", socket.MSG_OOB), (b"def", 0)]:
            client.send(data, flags)
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 0)
        same(answers.read(6), b"abcdef")
        client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    until(lambda: "reset" in node.sh("aether logs echo"))
    cell["ports"][0]["hostAddress"] = "0.0.0.0"
    moved = {"kind": "Deployment", "metadata": {"name": "echo"}, "spec": {"cell": cell, "process": process}}
    node.refuses("aether apply -f -", "after `aether stop echo`", json.dumps(moved))
    node.refuses("aether apply -f -", "is the name of a deployment", "{kind: Cell, metadata: {name: echo}}")
    node.refuses("aether stop echo/v1-1", "is a replica")


@scenario
def failed_rollouts_end(node):
    node.start()
    node.apply("Deployment", "once", wait="Failed", process={"command": ["/bin/false"], "restart": {"policy": "never"}})
    node.refuses("aether rollout status once", "exited with code 1")

    # A bad value reaches one new replica only, also where files are reloaded.
    node.apply("Config", "value", wait=None, data={"V": "good"})
    node.apply("Cell", "shop")
    process = {
        "command": ["/bin/sh", "-c", 'test "$V" = good && exec sleep 600'],
        "environment": {"V": {"config": "value", "key": "V"}},
        "onChange": "reload",
        "restart": {"policy": "never"},
    }
    node.apply("Deployment", "shop/web", process=process, rollout={"minReady": "0s"})
    # A process without a probe is ready until its exit is seen, however long that takes.
    node.apply("Deployment", "shop/web", process=process, rollout={"minReady": "10m", "timeout": "20m"})
    pid = status(node, "process shop/web/v1-1/main")["pid"]
    node.apply("Config", "value", wait=None, data={"V": "bad"})
    until(lambda: status(node, "deployment shop/web").get("reason") == "RolledBack")
    node.sh("aether delete cell shop")
    same(status(node, "process shop/web/v1-1/main")["pid"], pid)

    node.sh("aether user quota root processes=4")
    sleep = {"command": ["/bin/sleep", "600"]}
    node.apply("Deployment", "many", wait="Failed", replicas=9, process=sleep, rollout={"timeout": "1100ms"})
    assert until(lambda: status(node, "deployment many")["replicas"]["ready"]) < 9


@scenario
def probes_do_not_kill_the_healthy(node):
    node.start()
    node.sh("aether secret create db password=sesame")
    node.apply("Cell", "db")
    liveness = {"exec": ["/bin/sh", "-c", 'test "$PASSWORD" = sesame']} | QUICK
    process = {"command": ["/bin/sleep", "600"], "stop": {"gracePeriod": "100ms"}}
    environment = {"PASSWORD": {"secret": "db", "key": "password"}}
    node.apply("Process", "db/main", environment=environment, probes={"liveness": liveness}, **process)
    pid = status(node, "process db/main")["pid"]
    node.sh("aether delete secret db")
    node.kill()
    node.start()
    until(lambda: "it is not probed: secret db" in status(node, "process db/main").get("message", ""))

    # One that never starts is given up after the time of its startup probe.
    probes, restart = {"startup": {"tcp": 80} | QUICK}, {"policy": "never"}
    node.apply("Process", "db/never", wait="Failed", probes=probes, restart=restart, **process)
    same(status(node, "process db/never")["reason"], "Unhealthy")
    # So is one that accepts connections but never answers.
    mute = ["/usr/bin/python3", "-c", "import socket, time; server = socket.create_server(('', 81)); time.sleep(600)"]
    probes = {"startup": {"tcp": 81, "interval": "1s", "failures": 600}, "liveness": {"http": "/", "port": 81} | QUICK | {"timeout": "100ms"}}
    node.apply("Process", "db/mute", wait="Failed", probes=probes, restart=restart, **process | {"command": mute})
    same(status(node, "process db/mute")["reason"], "Unhealthy")
    same(status(node, "process db/main")["pid"], pid)


@scenario
def rollouts_wait_for_approval(node):
    node.start(agents={"spares": 0})
    found(node)

    def declare(seconds):
        spec = {"process": {"command": ["/bin/sleep", seconds]}, "rollout": {"minReady": "0s"}}
        document = {"kind": "Deployment", "metadata": {"name": "web", "approval": "swarm/s"}, "spec": spec}
        return node.result("aether apply -f -", json.dumps(document))

    for seconds in ["600", "601"]:
        approve(node, number_in(declare(seconds).stderr))
        node.sh("aether rollout status web")
    for command in ["rollout undo web", "restart web", "stop web", "exec web/v2-1 -- true", "delete cell web/v2-1"]:
        node.sh("aether " + command, status=8)
    node.sh("aether apply -f -", "{kind: Cell, metadata: {name: web/thief}, spec: {replica: true}}", status=8)
    same(status(node, "deployment web")["replicas"]["cells"], ["web/v2-1"])


@scenario
def refusals_name_the_field(node):
    node.start(options="--log-level trace")
    for spec, message in [
        ({"process": {"command": ["x"], "probes": {"liveness": {"http": "/"}}}}, "spec.process.probes.liveness.port"),
        ({"process": {"command": ["x"], "probes": {"startup": {}}}}, "one of http, tcp, grpc, exec"),
        ({"cell": {"limits": {"swap": "1Gi"}}, "process": {"command": ["x"]}}, "needs spec.cell.limits.memory"),
        ({"cell": {"paused": True}}, "spec.cell.paused"),
        ({}, "spec.process.command is required"),
    ]:
        file = write(node.folder + "/bad.json", json.dumps({"kind": "Deployment", "metadata": {"name": "a"}, "spec": spec}))
        node.refuses(f"aether apply -f {file}", message)


main()
