"""Sockets and MQTT of apps on a Linux device."""

import os
import socket
import subprocess

from board_network import build_gateway, echoes
from fleet import Fleet
from node import PATIENCE, Collected, Skipped, free_port, main, same, scenario, scenarios, until

# The imported files have scenarios of their own.
scenarios.clear()

# An address from the range for documentation, which the scenario gives to its own network namespace.
OWN_ADDRESS = "203.0.113.7"


@scenario
def an_app_uses_sockets_and_a_broker(node):
    if os.geteuid() != 0 or os.environ.get("AETHER_SHARED_NETWORK"):
        raise Skipped("it needs a network namespace")
    node.sh(f"ip address add {OWN_ADDRESS}/32 dev lo")
    fleet = Fleet(node, mqtt=True, apps={"allowUnsigned": True})
    broker = f"-p {fleet.ports['mqtt']}"
    fleet.linux("pi")
    node.sh(f"aether device shell pi settings set mqtt {fleet.servers['mqtt']}")
    module = build_gateway(node, [OWN_ADDRESS, "127.0.0.1", "localhost"])
    node.apply("App", "gateway", device={"name": "pi"}, source={"file": module}, capabilities=["network", "mqtt"])
    answers = Collected(
        node.spawn(f"mosquitto_sub {broker} -t apps/gateway/done -t apps/gateway/state", stdout=subprocess.PIPE).stdout
    )
    answers.until(lambda line: line == "up\n")

    def ask(command, answer=None):
        node.sh(f"mosquitto_pub {broker} -t apps/gateway/do -s", command)
        if answer:
            same(answers.queue.get(timeout=PATIENCE), answer + "\n")

    echoes((OWN_ADDRESS, 8080), 200_000)
    with socket.create_server((OWN_ADDRESS, free_port())) as server:
        ask(f"t {server.getsockname()[1]:05} {OWN_ADDRESS}")
        with server.accept()[0] as connection:
            same(connection.recv(9), b"hello")
            connection.sendall(b"again")
            same(connection.recv(9), b"again")
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.bind((OWN_ADDRESS, free_port()))
        ask(f"u {server.getsockname()[1]:05} {OWN_ADDRESS}")
        greeting, sender = server.recvfrom(9)
        for datagram in [b"", bytes(1501), b"again"]:
            server.sendto(datagram, sender)
        same((greeting, server.recv(2000)), (b"hello", b"again"))
    ask(f"t {free_port():05} {OWN_ADDRESS}", "failed 111 0")

    # The policy allows these names, but the device keeps apps from its loopback interface.
    with socket.create_server(("127.0.0.1", free_port())) as server:
        for host in ["127.0.0.1", "localhost"]:
            ask(f"t {server.getsockname()[1]:05} {host}", "failed 13 0")

    node.sh("aether delete app gateway")
    until(lambda: not node.sh("ss --no-header --listening --tcp 'sport = 8080'"))


if __name__ == "__main__":
    main()
