"""Firmware with Wi-Fi on the board in QEMU, with the daemon and a stand-in for the ESP32."""

import json
import os
import re
import shlex
import socket
import struct
import subprocess
import sys
import time
from pathlib import Path

from bench import eventually
from board_network import TOKEN, build_gateway, echoes
from boards import BUILT, LAMP, Boards, Console
from esp_at import HOST, Module
from fleet import Fleet
from module_boards import MPS2WithModule
from node import PATIENCE, PROJECT, Collected, free_port, main, same, scenario, scenarios, until

# The imported files have scenarios of their own.
scenarios.clear()

GUIDE = Path(PROJECT, "docs/guides/wifi.md").read_text()
FIRMWARE = BUILT + "-automata-apps-wifi"
NAME = "shed-1"
# It has each character that a command must escape.
PASSWORD = 'gr33n,"gate"\\house'
NETWORKS = {"Garden": PASSWORD}
CREDENTIALS = f"--set wifi.ssid=Garden --set secret.wifi={shlex.quote(PASSWORD)}"
TOOLS = os.path.dirname(sys.executable)


class MPS2(MPS2WithModule):
    """Has its console, and not its link, on the pseudo-terminal."""

    uarts = "-serial pty -serial null"

    def __init__(self, node, file, link):
        super().__init__(node, file, link)
        self.console = Console(link)


class Shed:
    """A daemon, and one board with a module. The board's serial port is not connected to the daemon."""

    def __init__(self, node, kind=MPS2, firmware=FIRMWARE, **options):
        self.node = node
        self.kind = kind
        self.firmware = firmware
        self.fleet = Fleet(node, apps={"allowUnsigned": True}, **options)
        self.server = f"udp://{HOST}:{self.fleet.ports['udp']}"
        os.mkdir(node.folder + "/drive")

    def plug_in(self, **options):
        (file,) = Path(self.node.folder, "drive").iterdir()
        self.board = self.kind(self.node, file, self.node.folder + "/console")
        self.module = Module(self.board.module_line, NETWORKS, **options)

    def start(self, settings=CREDENTIALS, **options):
        self.node.sh(
            f"aether device image {self.kind.name} drive --firmware {self.firmware} --name {NAME} --address {self.server} {settings}"
        )
        self.plug_in(**options)

    def status(self):
        return self.fleet.status(NAME)

    def online(self, **members):
        wanted = members | {"phase": "Online", "healthy": True}
        return eventually(lambda: wanted.items() <= self.status().items())

    def shell(self, line):
        return self.node.sh(f"aether device shell {NAME} -- {shlex.quote(line)}")

    def answers(self):
        """Waits until a command gets through, which the status alone does not tell after a short outage."""
        eventually(lambda: self.node.succeeds(f"aether device shell {NAME} sys health"))

    def confirmed_bytes(self):
        """Returns how much of a firmware image the board has confirmed, or 0 outside of a transfer."""
        for rollout in self.fleet.call("GET", "/v1/rollouts")["items"]:
            for device in self.fleet.call("GET", f"/v1/rollouts/{rollout['metadata']['name']}/devices")["items"]:
                return device.get("sent") or 0
        return 0

    def log(self):
        return self.fleet.request("GET", f"/v1/devices/{NAME}/logs")[1].decode()

    def finish(self):
        same(self.module.mistakes, [])
        same(self.module.stored, [])
        assert "last crash: none" in self.shell("board info")
        shown = [self.log(), self.shell("log"), self.shell("settings list"), self.shell("wifi status")]
        shown += [json.dumps(self.fleet.call("GET", f"/v1/devices/{NAME}{path}")) for path in ["", "/timeline"]]
        assert "gr33n" not in "".join(shown)
        self.node.holds_nowhere("gr33n")


def follow_the_guide(node, kind, firmware):
    shed = Shed(node, kind, firmware)
    commands = "".join(re.findall(r"```sh\n(.*?)```", GUIDE, re.DOTALL)).replace("\\\n", "").splitlines()
    build, image, rebuild, update = (command.replace("pico", kind.name) for command in commands)

    def make(command):
        """The code is compiled already, so this is only the last step of `make firmware`."""
        version = re.fullmatch(rf'make firmware BOARD={kind.name} FEATURES="automata wifi" VERSION=(\S+)', command)[1]
        built = firmware if kind is MPS2 else f"{firmware}/{kind.name}"
        node.sh(
            f"aether firmware assemble --firmware {built} -o .build/board-automata-wifi/{kind.name} --release {version}"
        )

    make(build)
    node.environment["WIFI_PASSWORD"] = PASSWORD
    node.sh(image.replace("/media/$USER/RPI-RP2", "drive") + f" --address {shed.server} --set ota.confirm=1s")
    shed.plug_in()
    shed.online(transport="udp")
    command, expected = re.search(r"```console\n\$ (.*?)\n(.*?)\n```", GUIDE, re.DOTALL).groups()
    same(node.sh(command), expected.replace("192.168.1.57", "10.0.2.15"))

    make(rebuild)
    module = shed.module
    size = Path(node.folder, update.split()[-1]).stat().st_size
    updating = node.spawn(update + " --deadline 1h", stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    eventually(lambda: shed.confirmed_bytes() > size // 2 or updating.poll() is not None)
    confirmed_before = shed.confirmed_bytes()
    print("      without the access point", flush=True)
    module.set_networks({})
    eventually(lambda: shed.status()["phase"] == "Offline")
    same((updating.poll(), shed.status()["firmware"]["version"]), (None, "1.0.0"))
    module.set_networks(NETWORKS)
    confirmed_after = set()
    eventually(lambda: confirmed_after.add(shed.confirmed_bytes()) or updating.poll() is not None)
    assert updating.returncode == 0, updating.stdout.read()
    firmware = shed.status()["firmware"]
    same((firmware["version"], firmware["state"]), ("1.1.0", "confirmed"))
    # The transfer has continued where it stopped. The bytes on the link would also count frames that were repeated.
    assert min(confirmed_after - {0}) >= confirmed_before > size // 2, (confirmed_before, sorted(confirmed_after))
    for line in re.search(r"```text\n(.*?)```", GUIDE, re.DOTALL)[1].replace("192.168.1.57", "10.0.2.15").splitlines():
        assert line in shed.log(), (line, shed.log())
    assert module.busy_replies > 0
    shed.finish()


@scenario
def an_update_survives_a_lost_access_point(node):
    follow_the_guide(node, MPS2, FIRMWARE)


@scenario
def each_link_and_the_settings_of_the_network(node):
    shed = Shed(node, mqtt=True)
    ports = shed.fleet.ports
    shed.start(CREDENTIALS + " --set smp.udp=on")
    shed.online(transport="udp")
    module = shed.module
    links = {
        "websocket": f"ws://daemon.example:{ports['websocket']}/socket/device/websocket",
        "mqtt": f"mqtt://{HOST}:{ports['mqtt']}",
        "udp": f"udp://daemon.example:{ports['udp']}",
    }
    for transport, server in links.items():
        shed.shell(f"settings set server {server}")
        shed.online(transport=transport)
        assert len(shed.shell("help")) > 500
        module.reset()
        shed.answers()
    assert "hello" in node.sh(f"{TOOLS}/smpmgr --timeout {PATIENCE} --ip {module.loopback} os echo hello")

    shed.shell(f"settings set ip 10.0.2.77/24,{HOST}")
    eventually(lambda: module.ssid and module.fixed_address == ("10.0.2.77", HOST, "255.255.255.0"))
    shed.answers()
    assert "address: 10.0.2.77" in shed.shell("board info")

    print("      with another network, and with a wrong password", flush=True)
    module.set_networks(NETWORKS | {'Café, "open"': ""})
    shed.shell("wifi join " + shlex.quote('Café, "open"'))
    eventually(lambda: module.ssid == 'Café, "open"')
    shed.answers()
    shed.shell("settings set server.trial 20s")
    shed.shell("wifi join Garden gr33n-but-wrong")
    eventually(lambda: "settingsUndone" in json.dumps(shed.fleet.call("GET", f"/v1/devices/{NAME}/timeline")))
    same(module.ssid, 'Café, "open"')
    until(lambda: "cannot join the Wi-Fi network Garden: the setting secret.wifi is not its password" in shed.log())
    node.refuses(f"aether device shell {NAME} wifi join {'x' * 33} >&2", "wifi.ssid must be 1 to 32 bytes")
    node.refuses(f"aether device shell {NAME} wifi join Garden gr33n{'x' * 60} >&2", "secret.wifi must be at most 64")
    shed.finish()


@scenario
def firmware_without_wifi_refuses_a_network(node):
    Fleet(node)
    node.refuses(f"aether device image {MPS2.name} . --firmware {BUILT} --no-enrol {CREDENTIALS}", "the feature wifi")
    image = f"aether device image {MPS2.name} . --firmware {FIRMWARE} --no-enrol"
    node.refuses(
        f"{image} --set wifi.password=gr33n", "wifi.password is not a setting; accepted: wifi.ssid, secret.wifi"
    )
    node.refuses(f"{image} --set radio.power=20", "radio.power is not a setting; accepted: radio")
    node.refuses(f"{image} --set radio=sx1276,eu868,17,20", "the feature radio")
    node.refuses(f"{image} --set bluetooth.baud=115200", "the feature bluetooth")
    Boards(node, 1)
    node.refuses("aether device shell board-1 settings set wifi.ssid Garden >&2", "the feature wifi")


@scenario
def the_clock_is_set_without_the_daemon(node):
    shed = Shed(node)
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.settimeout(PATIENCE)
        server.bind(("127.0.0.1", free_port()))
        settings = f"{CREDENTIALS} --set ntp=daemon.example:{server.getsockname()[1]}"
        node.sh(f"aether device image {MPS2.name} drive --firmware {FIRMWARE} --no-enrol {settings}")
        shed.plug_in()
        request, board = server.recvfrom(100)
        seconds_since_1900 = 1_800_000_000 + 2_208_988_800
        server.sendto(
            b"\x24\x02" + bytes(22) + request[40:] + bytes(8) + struct.pack(">II", seconds_since_1900, 0), board
        )
    until(lambda: "time: 1800000" in shed.board.console.run("sys info"))
    same(shed.module.mistakes, [])


@scenario
def a_missing_module_is_named_and_stalls_no_automaton(node):
    shed = Shed(node)
    shed.start("", version="3.4.0.0", is_powered=False)
    console = shed.board.console
    module = shed.module

    def reports(text):
        until(lambda: text in console.run("wifi status"))

    console.expect(re.escape("warning wifi: the Wi-Fi module (ESP32) does not answer AT+RST"))
    same(console.run("sys health").splitlines()[-1], "healthy")
    console.run("wifi join Orchard gr33n-but-wrong")
    until(lambda: "the Wi-Fi module (ESP32) does not answer" in console.run("sys health"))
    module.reset()
    reports("the Wi-Fi module (ESP32) has ESP-AT 3.4; accepted: 4.1 or later")
    module.version = "5.0.0.0"
    reports("cannot join the Wi-Fi network Orchard: no access point has that name")
    console.run(f"wifi join Garden {shlex.quote(PASSWORD)}")
    shed.online()

    # The automaton counts on a timer, and logs to the console.
    source = {
        "config": {"name": "counter"},
        "automata": {
            "states": {"counting": {"on_enter": 'count = count + 1; log("info", "count " .. count)'}},
            "transitions": {"again": {"from": "counting", "to": "counting", "type": "timed", "after": "500ms"}},
        },
        "variables": {"count": {"type": "int", "direction": "output"}},
    }
    node.apply("Automaton", "counter", device={"name": NAME}, source=source, retain=[])
    module.switch_off()
    # It counts while the board waits for the answer to a reset, between these two failures.
    console.expect(r"does not answer AT\+C")
    assert console.expect(r"(.*?)does not answer AT\+RST")[1].count(": count ") >= 2
    module.reset()
    shed.answers()
    node.sh("aether delete automaton counter")

    print("      with resets of the module during a transfer", flush=True)
    node.apply("Automaton", "lamp", wait=None, device={"name": NAME}, source=LAMP, retain=[])
    for _ in range(3):
        time.sleep(module.chance.random())
        boots = module.boots
        module.reset()
        eventually(lambda boots=boots: module.boots > boots + 1 and module.connections)
    node.sh(f"aether wait automaton lamp --for phase=Running --timeout {PATIENCE}s")
    shed.answers()
    assert "the Wi-Fi module (ESP32) has restarted" in shed.log()
    shed.finish()


@scenario
def an_app_uses_sockets_and_a_broker(node):
    shed = Shed(node, mqtt=True)
    port = shed.fleet.ports["mqtt"]
    shed.start(f"{CREDENTIALS} --set mqtt=mqtt://daemon.example:{port}")
    shed.online()
    board = (shed.module.loopback, 8080)
    gateway = build_gateway(node, ["10.0.2.*", "*.example"])
    answers = Collected(
        node.spawn(f"mosquitto_sub -p {port} -t apps/gateway/done -t apps/gateway/state", stdout=subprocess.PIPE).stdout
    )
    node.apply("App", "gateway", device={"name": NAME}, source={"file": gateway}, capabilities=["network", "mqtt"])
    same(answers.queue.get(timeout=PATIENCE), "up\n")

    def ask(command, answer=None):
        node.sh(f"mosquitto_pub -p {port} -t apps/gateway/do -s", command)
        if answer:
            same(answers.queue.get(timeout=PATIENCE), answer + "\n")

    ask("x" * 4000, "size 4000 0")
    with socket.create_server(("127.0.0.1", free_port())) as server:
        ask(f"t {server.getsockname()[1]:05} daemon.example")
        with server.accept()[0] as connection:
            same(connection.recv(9), b"hello")
            # Data that looks like the module's messages stays data.
            text = b"\r\nready\r\n4,CLOSED\r\n\r\nOK\r\n>+IPD,0,5:"
            connection.sendall(text)
            same(connection.recv(len(text), socket.MSG_WAITALL), text)
    ask(f"t {free_port():05} {HOST}", "failed 111 0")
    ask("t 00080 10.0.2.3", "failed 110 0")
    ask("t 00080 unknown.example", "failed 2 0")
    ask("t 00080 loopback.example", "failed 13 0")
    ask("t 00080 10.0.2.255", "failed 13 0")
    with socket.socket(type=socket.SOCK_DGRAM) as server:
        server.settimeout(PATIENCE)
        server.bind(("127.0.0.1", free_port()))
        ask(f"u {server.getsockname()[1]:05} {HOST}")
        greeting, sender = server.recvfrom(9)
        with socket.socket(type=socket.SOCK_DGRAM) as stranger:
            stranger.sendto(b"not from the peer", sender)
        for datagram in [b"y" * 1400, b"z"]:
            server.sendto(datagram, sender)
        same([greeting, server.recv(2000), server.recv(2000)], [b"hello", b"y" * 1400, b"z"])
    for size in [1, 40_000, *range(2, 8)]:
        until(lambda: len(shed.module.connections) == 3)
        echoes(board, size)

    # A peer that never reads loses its connection, and the link to the daemon stays.
    boots = shed.module.boots
    with socket.socket() as greedy:
        greedy.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2048)
        until(lambda: len(shed.module.connections) == 3)
        greedy.connect(board)
        greedy.setblocking(False)
        greedy.send(bytes(1 << 20))
        until(lambda: len(shed.module.connections) == 4)
        until(lambda: len(shed.module.connections) == 3)
    same(shed.module.boots, boots)

    # The listener and the broker's client come back after a reset of the module.
    shed.module.reset()
    same(answers.queue.get(timeout=PATIENCE), "up\n")
    echoes(board, 3000)
    shed.finish()


@scenario
def an_app_is_uploaded_by_http(node):
    shed = Shed(node)
    shed.start(f"{CREDENTIALS} --set secret.http={TOKEN}")
    shed.online()

    def curl(words, token=TOKEN):
        return json.loads(
            node.sh(f"curl -sS -H 'Authorization: Bearer {token}' http://{shed.module.loopback}:8080{words}")
        )

    same(curl("/api/v1/info")["name"], NAME)
    assert "Bearer TOKEN" in curl("/api/v1/info", "wrong")["error"]
    same(curl(f"/api/apps/install --data-binary @{build_gateway(node, [])}"), {"status": "ok", "name": "gateway"})
    # Clients cannot take the connection that the link needs.
    silent = [socket.create_connection((shed.module.loopback, 8080)) for _ in range(6)]
    shed.shell("settings set encoding cbor")
    shed.answers()
    for connection in silent:
        connection.close()
    shed.module.set_networks({})
    shed.module.set_networks(NETWORKS)
    shed.answers()
    same([app["name"] for app in curl("/api/v1/apps")], ["gateway"])
    shed.finish()


if __name__ == "__main__":
    main()
