"""Compares TCP between cells on two nodes with a bare WireGuard tunnel, and forwarded requests with local ones."""

import argparse
import functools
import http.client
import json
import os
import platform
import re
import shutil
import socket
import statistics
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(folder) for name in ["Benchmarks", "Tests/**/Scenarios"] for folder in ROOT.glob(name)]

from hosts import Hosts, document, sh
from node import until, write
from single_run import report, save

RUNS = 3
SECONDS = 3
# The address of each host in the bare tunnel.
TUNNEL_ADDRESSES = {"c1": "172.31.0.1", "w1": "172.31.0.2"}


def nginx_configuration(servers: str) -> str:
    folders = "".join(f"{name}_temp_path /dev/shm;" for name in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    return f"""user root; daemon off; master_process off; pid /dev/null; events {{}}
        http {{ access_log off; keepalive_requests 1000000; {folders} {servers} }}"""


def target_configuration(port: int) -> str:
    return nginx_configuration(f"server {{ listen {port}; return 200 {'x' * 100}; }}")


def proxy_configuration(port: int, address: str) -> str:
    return nginx_configuration(
        f"""upstream target {{ server {address}; keepalive 64; keepalive_requests 1000000; }}
        server {{ listen {port};
        location / {{ proxy_pass http://target; proxy_http_version 1.1; proxy_set_header Connection ""; }} }}"""
    )


def add_bare_tunnel(hosts: Hosts) -> None:
    """Connects the two hosts with a second WireGuard tunnel, of the same implementation as Aether's."""
    keys = {name: hosts[name].sh("umask 077; wg genkey | tee bare.key | wg pubkey") for name in TUNNEL_ADDRESSES}
    for name, other in [("c1", "w1"), ("w1", "c1")]:
        link = f"bare-{name}"
        enter = hosts.enter(name)
        if not hosts[name].succeeds(f"{enter} ip link add {link} type wireguard"):
            program = shutil.which("wireguard-go") or "wireguard"
            hosts[name].spawn(f"{enter} {program} --foreground {link} >/dev/null 2>&1")
            until(functools.partial(hosts[name].succeeds, f"{enter} wg show {link}"))
        peer = f"peer {keys[other]} endpoint {hosts.addresses[other]}:7500 allowed-ips {TUNNEL_ADDRESSES[other]}"
        hosts[name].sh(f"{enter} wg set {link} listen-port 7500 private-key bare.key {peer}")
        sh(f"{enter} ip address add {TUNNEL_ADDRESSES[name]}/24 dev {link}; {enter} ip link set {link} mtu 1420 up")


def compare(unit: str, measures: dict[str, Callable[[], float]], ratio: str) -> None:
    """Alternates between two measurements, and reports their medians and the median of their ratio."""
    runs = [[measure() for measure in measures.values()] for _ in range(RUNS)]
    for index, name in enumerate(measures):
        report(name, unit, statistics.median(run[index] for run in runs))
    report(ratio, "%", statistics.median(100 * first / second for first, second in runs))


def requests_per_second(text: str) -> float:
    """Returns the rate from the output of wrk, and fails if any request has failed."""
    assert not re.search("Socket errors|Non-2xx", text), text
    return float(text.split("Requests/sec:")[1].split()[0])


def measure_tcp(hosts: Hosts) -> None:
    def pod(name: str, node: str, *command: str) -> dict[str, object]:
        containers = [{"name": "main", "command": command, "stop": {"signal": "SIGKILL"}}]
        manifest: dict[str, object] = document(
            "Pod", name, {"node": node}, containers=containers, network={"name": "bench"}
        )
        return manifest

    def rate(prefix: str, address: str) -> float:
        command = f"{prefix} iperf3 -J -t {SECONDS} -c {address} | jq -e .end.sum_received.bits_per_second"
        return float(until(lambda: hosts.leader.result(command).stdout.replace("null", "").strip())) / 1e6

    hosts.apply(pod("sink", "w1", "/usr/bin/iperf3", "-s"), pod("source", "c1", "/bin/sleep", "infinity"))
    hosts["w1"].spawn(f"{hosts.enter('w1')} iperf3 -s >/dev/null")
    measures: dict[str, Callable[[], float]] = {
        "TCP between cells on two nodes": lambda: rate("aether exec source --", "sink"),
        "TCP through a bare tunnel": lambda: rate(hosts.enter("c1"), TUNNEL_ADDRESSES["w1"]),
    }
    compare("Mbit/s", measures, "cells : bare tunnel (aim: 90)")


def measure_routes(hosts: Hosts) -> None:
    def rate(name: str, port: int) -> float:
        options = f"-t1 -c32 -d{SECONDS} -H 'Host: web.localhost'"
        return requests_per_second(hosts.leader.sh(f"wrk {options} http://{hosts.addresses[name]}:{port}/"))

    def compare_at(title: str, port: int) -> None:
        measures: dict[str, Callable[[], float]] = {
            f"{title}, target on another node": lambda: rate("c1", port),
            f"{title}, target on the same node": lambda: rate("w1", port),
        }
        compare("requests/s", measures, "another : the same")

    script = 'echo "$0" >/dev/shm/conf; exec /usr/sbin/nginx -e stderr -c /dev/shm/conf'
    container = {
        "name": "main",
        "command": ["/bin/sh", "-c", script, target_configuration(8000).replace("/dev/shm", "/tmp")],
    }
    hosts.apply(
        document("Pod", "web", {"node": "w1"}, containers=[container | {"probes": {"readiness": {"tcp": 8000}}}]),
        document("Route", "web", host="web.localhost", paths=[{"pod": "web", "port": 8000}]),
    )
    until(lambda: all(hosts.visit(name)[0] == 200 for name in TUNNEL_ADDRESSES))
    compare_at("a route", 7080)

    servers = [("w1", target_configuration(8000))] + [
        (name, proxy_configuration(7090, TUNNEL_ADDRESSES["w1"] + ":8000")) for name in TUNNEL_ADDRESSES
    ]
    for number, (name, text) in enumerate(servers):
        text = text.replace("/dev/shm", hosts[name].folder)
        hosts[name].spawn(
            f"{hosts.enter(name)} nginx -e stderr -c {write(f'{hosts[name].folder}/{number}.conf', text)}"
        )
    until(
        lambda: all(
            hosts.leader.succeeds(f"curl -sf --noproxy '*' {hosts.addresses[name]}:7090") for name in TUNNEL_ADDRESSES
        )
    )
    compare_at("nginx and a bare tunnel", 7090)


def measure_inputs(hosts: Hosts) -> None:
    """Sends inputs to automata through the gateway of c1.

    The clients are eight Python threads, as in the benchmark of clusters, and then wrk.
    """

    def send(path: str) -> int:
        connection = http.client.HTTPConnection("localhost")
        count = 0
        with socket.socket(socket.AF_UNIX) as connection.sock:
            connection.sock.connect(hosts.leader.root + "/run/aetherd.sock")
            end = time.monotonic() + SECONDS
            while time.monotonic() < end:
                connection.request("POST", path, b'{"amount": 1}', {"content-type": "application/json"})
                response = connection.getresponse()
                assert json.loads(response.read()) and response.status == 200
                count += 1
        return count

    def by_python(node: str) -> float:
        with ThreadPoolExecutor(8) as pool:
            return sum(pool.map(send, [f"/v1/automata/on-{node}/inputs"] * 8)) / SECONDS

    def by_wrk(node: str) -> float:
        url = f"https://127.0.0.1:{hosts.leader.port}/v1/automata/on-{node}/inputs"
        return requests_per_second(hosts.leader.sh(f"{hosts.enter('c1')} wrk -t1 -c8 -d{SECONDS} -s input.lua {url}"))

    token = hosts.leader.sh("aether user add ada >&2; aether user token ada")
    headers = f'{{["content-type"] = "application/json", authorization = "Bearer {token}"}}'
    write(
        hosts.leader.folder + "/input.lua",
        f'wrk.method = "POST"; wrk.body = [[{{"amount": 1}}]]; wrk.headers = {headers}',
    )
    source = {"config": {"name": "sink"}, "automata": {"states": {"on": {}}}}
    source["variables"] = {"amount": {"type": "int", "direction": "input"}}
    for owner in ["root", "ada"]:
        automata = [document("Automaton", f"on-{node}", {"node": node}, source=source) for node in TUNNEL_ADDRESSES]
        hosts.apply(*automata, wait=f"--wait --owner {owner}")
    for client, rate in [("Python", by_python), ("wrk", by_wrk)]:
        measures: dict[str, Callable[[], float]] = {
            f"inputs from {client}, automaton on another node": functools.partial(rate, "w1"),
            f"inputs from {client}, automaton on the same node": functools.partial(rate, "c1"),
        }
        compare("requests/s", measures, "another : the same (aim: 60)")


PARTS = {"tcp": measure_tcp, "inputs": measure_inputs, "routes": measure_routes}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output", help="write the results as JSON")
    parser.add_argument("--only", choices=PARTS)
    options = parser.parse_args()
    if os.readlink("/proc/self/ns/net") == os.readlink(f"/proc/{os.getppid()}/ns/net"):
        os.execvp("unshare", ["unshare", "--net", sys.executable, "-B", *sys.argv])
    sh("ip link set lo up")
    with Hosts() as hosts:
        hosts.plane("c1", rate={"requestsPerSecond": 100000, "burst": 100000})
        hosts.add_worker("w1")
        hosts.wait_for_tunnels()
        add_bare_tunnel(hosts)
        link = json.loads(hosts.leader.sh(f"{hosts.enter('c1')} ip -json -details link show bare-c1"))[0]
        tunnel = "wireguard-go" if link["linkinfo"]["info_kind"] == "tun" else "the kernel's WireGuard"
        machine = f"{os.cpu_count()} CPUs, Linux {platform.release()}, {tunnel}"
        print(machine, flush=True)
        for name, part in PARTS.items():
            if options.only in [None, name]:
                part(hosts)
    save(options.output, machine)


main()
