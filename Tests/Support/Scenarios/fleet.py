"""A daemon with listeners for devices, and the devices of a scenario.

@scenario
def example(node):
    fleet = Fleet(node, mqtt=True)
    pump = fleet.linux("pump", "websocket", site="a")
    with fleet.version1("esp32-a1b2c3", "serial") as board:
        ...
"""

import http.client
import json
import os
import shutil
import socket

import aetherium_v1
from node import PATIENCE, free_port, until, write


class LocalConnection(http.client.HTTPConnection):
    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(2 * PATIENCE)
        self.sock.connect(self.path)


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


class Fleet:
    """Starts the daemon of `node`. `devices` is added to that section of its configuration, and the rest are sections."""

    def __init__(self, node, mqtt=False, devices=None, **sections):
        self.node, self.lines = node, node.folder + "/serial"
        os.mkdir(self.lines)
        self.ports = {name: free_port() for name in ["udp", "websocket", "tcp", "coap"]}
        settings = {name: f"127.0.0.1:{port}" for name, port in self.ports.items()} | {"serial": [self.lines + "/*"]}
        self.servers = {name: f"{name}://{settings[name]}" for name in self.ports}
        self.servers["websocket"] = f"ws://{settings['websocket']}/socket/device/websocket"
        if mqtt:
            self.ports["mqtt"] = free_port()
            self.servers["mqtt"] = f"mqtt://127.0.0.1:{self.ports['mqtt']}"
            settings |= {"mqtt": {"url": self.servers["mqtt"]}, "v1": {"mqtt": True}}
            self.start_broker()
        node.start(devices=settings | (devices or {}), **sections)

    def start_broker(self):
        port = self.ports["mqtt"]
        write(self.node.folder + "/mosquitto.conf", f"listener {port} 127.0.0.1\nallow_anonymous true\n")
        program = shutil.which("mosquitto") or "/usr/sbin/mosquitto"
        self.broker = self.node.spawn(f"{program} -c mosquitto.conf >>mosquitto.log 2>&1")
        until(lambda: listens(port))

    def restart(self):
        self.node.kill()
        self.node.start()

    def request(self, method, path, body=None, headers=None):
        """The status and the content, which is parsed if it is JSON."""
        connection = LocalConnection("localhost")
        connection.path = self.node.root + "/run/aetherd.sock"
        try:
            content = None if body is None else json.dumps(body)
            connection.request(method, path, content, {"content-type": "application/json"} | (headers or {}))
            response = connection.getresponse()
            content = response.read()
            return response.status, json.loads(content) if "json" in response.getheader("content-type", "") else content
        finally:
            connection.close()

    def call(self, method, path, body=None):
        status, content = self.request(method, path, body)
        assert status < 300, (status, content)
        return content

    def token(self, **terms):
        return self.call("POST", "/v1/device-tokens", terms)["token"]

    def devices(self):
        """The status of each device, by name."""
        found, more = {}, ""
        for _ in range(1000):
            page = self.call("GET", "/v1/devices?limit=1000" + more)
            found |= {each["metadata"]["name"]: each["status"] for each in page["items"]}
            if "continue" not in page:
                break
            more = "&continue=" + page["continue"]
        return found

    def status(self, name):
        """Empty while the device does not exist."""
        return self.request("GET", "/v1/devices/" + name)[1].get("status", {})

    def wait(self, name, phase="Online", **members):
        wanted = members | {"phase": phase}
        try:
            return until(lambda: (status := self.status(name)) and wanted.items() <= status.items() and status)
        except TimeoutError:
            raise TimeoutError(f"{name} has {self.status(name)} instead of {wanted}") from None

    def declare(self, name, labels=None, **spec):
        self.call(
            "PUT",
            "/v1/devices/" + name,
            {"kind": "Device", "metadata": {"name": name, "labels": labels or {}}, "spec": spec},
        )

    def serial_line(self, name):
        """A pseudo-terminal that the daemon opens."""
        line = aetherium_v1.SerialLine()
        os.symlink(line.path, f"{self.lines}/{name}")
        return line

    def version1(self, name, transport="websocket", **options):
        """A device of Aetherium Automata that is online."""
        server = self.serial_line(name) if transport == "serial" else self.servers[transport]
        device = aetherium_v1.Device(name, server, **options)
        self.wait(name)
        device.wait(lambda: device.is_online)
        return device

    def linux(self, name, transport="udp", **labels):
        """Enrols a computer as a device, and gives its process when it is online."""
        token = self.token(name=name, labels=labels)
        self.node.sh(
            f"aether device enrol --once --state {name}.device --server {self.servers[transport]} --token {token}"
        )
        return self.run(name)

    def run(self, name):
        """Starts a computer that has enrolled."""
        before = self.status(name).get("instance")
        process = self.node.spawn(f"aether device run --state {name}.device >>{name}.log 2>&1")
        until(lambda: self.status(name).get("instance", before) != before)
        return process
