"""Workload identities in machines and agents, and the API of a machine's daemon on its network."""

import contextlib
import http.client
import json
import os
import socket
import ssl
import subprocess
import tempfile
import threading

from guests import image, inside
from node import PATIENCE, free_port, main, same, scenario, until
from spiffe import WorkloadApiClient
from spiffe_clients import SOCKET, WORKLOADS, client_of, declare, declare_pod, id_of, save, save_roots


def start(node):
    """Starts the daemon with the image `box`, which here also has the program `relay`."""
    node.start(agents={"spares": 0})
    source = os.path.dirname(os.path.abspath(__file__)) + "/socket_relay.c"
    node.sh(f"mkdir -p files/bin; musl-gcc -static -O -o files/bin/relay {source}")
    image(node)


def id_inside(node, command):
    """Returns the SPIFFE ID that a workload gets. `command` runs a program in it, such as `aether exec -i web`."""
    with tempfile.TemporaryDirectory() as folder, socket.socket(socket.AF_UNIX) as listener:
        listener.bind(folder + "/socket")
        listener.listen()

        def relay():
            with contextlib.suppress(OSError), listener.accept()[0] as connection:
                node.spawn(f"{command} -- /bin/relay", stdin=connection, stdout=connection, stderr=subprocess.DEVNULL)

        threading.Thread(target=relay, daemon=True).start()
        with WorkloadApiClient(f"unix://{folder}/socket", default_timeout=PATIENCE) as client:
            return id_of(client)


def declare_machine(node, name, **spec):
    declare(node, "Machine", name, **spec)
    node.sh(f"aether wait machine {name} --for phase=Running --timeout {PATIENCE}s")


@scenario
def a_machine_has_an_identity_and_its_clone_another(node):
    start(node)
    machine = {"image": "box", "memory": "192Mi"}
    declare_machine(node, "dev", **machine)
    inside(node, "dev", f"test -e {SOCKET}", status=1)
    boot = inside(node, "dev", "cat /proc/sys/kernel/random/boot_id")

    declare_machine(node, "dev", identity=True, **machine)
    same(
        inside(node, "dev", "echo $SPIFFE_ENDPOINT_SOCKET; cat /proc/sys/kernel/random/boot_id"),
        f"unix://{SOCKET}\n{boot}",
    )
    same(id_inside(node, "aether machine exec -i dev"), f"{WORKLOADS}/root/machine/dev")
    node.sh("aether machine hibernate dev; aether machine wake dev")
    same(id_inside(node, "aether machine exec -i dev"), f"{WORKLOADS}/root/machine/dev")
    node.kill()
    node.start()
    until(lambda: node.succeeds("aether machine exec dev -- true"))
    same(id_inside(node, "aether machine exec -i dev"), f"{WORKLOADS}/root/machine/dev")

    node.sh("aether machine snapshot dev base")
    declare_machine(node, "twin", identity=True, **{"from": "base"})
    same(id_inside(node, "aether machine exec -i twin"), f"{WORKLOADS}/root/machine/twin")
    declare_machine(node, "plain", **{"from": "base"})
    inside(node, "plain", f"test -e {SOCKET}", status=1)


@scenario
def a_pod_in_a_machine_has_an_identity(node):
    start(node)
    container = {"name": "main", "image": "box", "command": ["sleep", "9999"], "stop": {"signal": "SIGKILL"}}
    declare_pod(node, "web", isolation="machine", containers=[container], rollout={"minReady": "0s", "timeout": "10m"})
    same(id_inside(node, "aether exec -i web"), f"{WORKLOADS}/root/pod/web")


def agent_has_an_identity(node, isolation):
    start(node)
    node.apply("Agent", "scout", isolation=isolation, image="box", memory="192Mi", identity=True)
    same(node.sh("aether agent exec scout -- sh -c 'echo $SPIFFE_ENDPOINT_SOCKET'"), "unix://" + SOCKET)
    same(id_inside(node, "aether agent exec -i scout"), f"{WORKLOADS}/root/agent/scout")
    node.sh("aether agent hibernate scout")
    until(lambda: not os.listdir(f"{node.root}/run/identities"))
    node.sh("aether agent wake scout")
    same(id_inside(node, "aether agent exec -i scout"), f"{WORKLOADS}/root/agent/scout")

    node.sh(f"aether agent fork scout twin; aether wait agent twin --for phase=Running --timeout {PATIENCE}s")
    same(id_inside(node, "aether agent exec -i twin"), f"{WORKLOADS}/root/agent/twin")


@scenario
def an_agent_in_a_cell_has_an_identity(node):
    agent_has_an_identity(node, "cell")


@scenario
def an_agent_in_a_machine_has_an_identity(node):
    agent_has_an_identity(node, "machine")


def get_cells(node, port, name):
    """Asks a machine's daemon for its cells with the SVID that was saved under a name, or without one.

    Returns the names in the server's certificate, the status and the body, or None if there is no answer.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.load_verify_locations(node.folder + "/roots.pem")
    if name:
        context.load_cert_chain(f"{node.folder}/{name}.pem", f"{node.folder}/{name}.key")
    with contextlib.closing(
        http.client.HTTPSConnection("127.0.0.1", port, timeout=PATIENCE, context=context)
    ) as connection:
        try:
            connection.request("GET", "/v1/cells")
            names = sorted(connection.sock.getpeercert()["subjectAltName"])
            response = connection.getresponse()
            return names, response.status, json.load(response)
        except OSError:
            return None


@scenario
def the_daemon_in_a_machine_is_reached_with_mutual_tls(node):
    start(node)
    for name in ["ci", "other"]:
        declare_pod(node, name)
        with client_of(node, f"{name}/v1-1/main/main") as client:
            save(node, client, name)
            save_roots(node, client, "roots.pem")
    port = free_port()
    machine = {"image": "box", "identity": True, "ports": [{"port": 7443, "hostPort": port}]}
    declare_machine(node, "dev", api={"clients": [f"{WORKLOADS}/root/pod/ci"]}, **machine)
    node.sh(
        "aether machine api dev -- aether apply -f -",
        json.dumps({"kind": "Cell", "metadata": {"name": "inner"}, "spec": {}}),
    )

    names, status, body = until(lambda: get_cells(node, port, "ci"))
    same(names, [("DNS", "dev.machine.root.aether.local.spiffe.internal"), ("URI", f"{WORKLOADS}/root/machine/dev")])
    same(status, 200)
    same([cell["metadata"]["name"] for cell in body["items"]], ["inner"])
    same(get_cells(node, port, "other")[1], 403)
    same(get_cells(node, port, None), None)

    # Aurae's gRPC services are on the same port.
    call = f"""printf '\\0\\0\\0\\0\\0' | curl -sSk --noproxy '*' --http2 -o /dev/null -D - -H content-type:application/grpc \\
        --data-binary @- https://127.0.0.1:{port}/aurae.cells.v0.CellService/List"""
    assert "grpc-status: 7" in node.sh(f"{call} --cert other.pem --key other.key")
    assert "grpc-status: 0" in node.sh(f"{call} --cert ci.pem --key ci.key")

    node.sh("aether machine hibernate dev; aether machine wake dev")
    same(until(lambda: get_cells(node, port, "ci"))[1], 200)
    declare_machine(node, "dev", api={"clients": [f"{WORKLOADS}/root/pod/other"]}, **machine)
    same([until(lambda name=name: get_cells(node, port, name))[1] for name in ["ci", "other"]], [403, 200])
    declare_machine(node, "dev", **machine)
    until(lambda: get_cells(node, port, "other") is None)


main()
