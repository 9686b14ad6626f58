"""A server for a cell, and checks of the connections that are forwarded to it."""

import concurrent.futures
import contextlib
import os
import re
import socket
import subprocess

from node import PATIENCE, Collected, same

# The first byte of a connection says what to do. Port 81 is on ::1 alone.
SERVER = """
import socket, struct, threading, time
def serve(peer):
    with peer:
        order = peer.recv(1)
        if order == b"n":
            peer.sendall(socket.gethostname().encode())
        elif order == b"c":
            peer.sendall(str(len(peer.makefile("rb").read())).encode())
        elif order == b"e":
            while piece := peer.recv(65536):
                peer.sendall(piece)
        elif order == b"r":
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        elif order == b"s":
            time.sleep(3600)
def accept(server):
    while True:
        threading.Thread(target=serve, args=[server.accept()[0]]).start()
for server in [socket.create_server(("::1", 81), family=socket.AF_INET6), socket.create_server(("127.0.0.1", 80))]:
    threading.Thread(target=accept, args=[server]).start()
print("listening", flush=True)
time.sleep(3600)
"""
PROCESS = {"command": ["/usr/bin/python3", "-c", SERVER], "probes": {"readiness": {"tcp": 80, "interval": "100ms"}}}


def connect(port, order):
    peer = socket.create_connection(("127.0.0.1", port), timeout=PATIENCE)
    peer.sendall(order)
    return peer


def rest(peer):
    with peer:
        return peer.makefile("rb").read()


def ask(port, order):
    with contextlib.suppress(ConnectionResetError, BrokenPipeError):
        return rest(connect(port, order))
    return b""


def stall(port):
    """A connection whose server does not read, filled until the sender is held back."""
    peer = connect(port, b"s")
    peer.settimeout(0.3)
    try:
        for _ in range(256):
            peer.sendall(bytes(1 << 20))
    except TimeoutError:
        return peer
    raise AssertionError("256 MiB were taken that nobody reads")


def descriptors(node):
    return len(os.listdir(f"/proc/{node.daemon.pid}/fd"))


def forwarding(node, command, count):
    """Returns the local ports, and what the command writes to standard error."""
    child = node.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    lines = Collected(child.stdout)
    ports = {}
    while len(ports) < count:
        line = lines.queue.get(timeout=PATIENCE)
        if found := re.match(r"Forwarding from 127.0.0.1:(\d+) -> (\d+)", line):
            ports[int(found[2])] = int(found[1])
    return child, ports, Collected(child.stderr)


def check_connections(ports, hostname):
    same(ask(ports[81], b"n"), hostname)
    same(ask(ports[80], b"r"), b"")
    counting = connect(ports[80], b"c" + bytes(300_000))
    counting.shutdown(socket.SHUT_WR)
    same(rest(counting), b"300000")
    with concurrent.futures.ThreadPoolExecutor(40) as pool:
        same(set(pool.map(lambda _: ask(ports[80], b"n"), range(40))), {hostname})
        content, echo = os.urandom(4 << 20), connect(ports[80], b"e")
        answer = pool.submit(rest, echo)
        echo.sendall(content)
        echo.shutdown(socket.SHUT_WR)
        assert answer.result() == content
