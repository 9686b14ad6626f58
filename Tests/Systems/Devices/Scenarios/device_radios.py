"""Nodes of AkiraMesh, and the Bluetooth services of a device."""

import base64
import hashlib
import json
import os
import random
import select
import socket
import struct
import subprocess
import threading
import uuid
import zlib

import crcmod.predefined
import wasmtime
from aetherium_v1 import SerialLine
from fleet import Fleet
from node import PATIENCE, Collected, free_port, main, same, scenario, until

crc32c = crcmod.predefined.mkCrcFun("crc-32c")
APP_DATA, APP_STATUS, APP_CONTROL = (f"414B4952-0001-0001-0001-00000000000{n}" for n in (2, 3, 4))
COMMAND, RESPONSE, UP, DOWN, STATUS = (f"A1524C02-000{n}-4E56-8D4E-494B52413001" for n in range(2, 7))
OTA_CONTROL, OTA_DATA = (f"0000FE5{n}-0000-1000-8000-00805F9B34FB" for n in "AB")
ECHO, SHELL_IN, SHELL_OUT = (f"D5B1B7E{n}-7F5A-4EEF-8FD0-1A2B3C4D5E{m}" for n, m in ((1, 70), (3, 72), (4, 73)))


def cable():
    """The paths of two terminals that are connected to each other."""
    ends = [SerialLine(), SerialLine()]
    other = {ends[0].near: ends[1], ends[1].near: ends[0]}

    def copy():
        while True:
            for near in select.select(list(other), [], [])[0]:
                other[near].send(os.read(near, 4096))

    threading.Thread(target=copy, daemon=True).start()
    return [end.path for end in ends]


@scenario
def mesh_over_udp_and_a_serial_line(node):
    def start(options):
        lines = Collected(
            map(json.loads, node.spawn("aether device mesh node " + options, stdout=subprocess.PIPE).stdout)
        )

        def wait(event):
            lines.until(lambda line: line["event"] == event)
            return lines.seen.pop()

        return wait

    address, (near, far) = f"127.0.0.1:{free_port()}", cable()
    relay = start(f"--udp {address} --serial {near}")
    relay("started")
    vents = start(f"--serial {far} --key vents.pem --name vents --apps inbox")
    started = vents("started")
    same(relay("found")["name"], "vents")
    send = f"aether device mesh send --peer {address} "
    node.sh(send + f"--trust {started['key']} {started['node']} open")
    same(vents("message")["text"], "open")
    node.sh(send + "all closing")
    same(vents("broadcast")["text"], "closing")

    node.sh("head -c 5000 /dev/urandom >data")
    with open(node.folder + "/data", "rb") as file:
        data = file.read()
    node.sh(send + f"{started['node']} -f data")
    same(base64.b64decode(vents("message")["base64"]), data)
    node.sh(send + f"{started['node']} -f data --app ../blink")
    node.sh(f"cmp data {vents('app')['file']} && ls inbox/___blink.wasm")

    node.refuses(send + f"--retries 0 {'0' * 16} open", "no route")
    node.refuses(send + "all -f data", "200 bytes")
    node.refuses(send + "vents open", "16 hexadecimal digits")
    simulate = "aether device mesh simulate --nodes 4 --messages 6 "
    same(node.sh(simulate + "--loss 20"), node.sh(simulate + "--loss 20"))
    assert node.sh(simulate).startswith("6 of 6")


class Phone:
    def __init__(self, path):
        self.socket, self.rest, self.notifications, self.id = socket.socket(socket.AF_UNIX), b"", [], 0
        self.socket.settimeout(PATIENCE)
        until(lambda: self.socket.connect_ex(path) == 0)

    def write(self, characteristic, value):
        packet = uuid.UUID(characteristic).bytes + value
        packet += struct.pack("<I", crc32c(packet))
        self.socket.sendall(b"\xc0" + packet.replace(b"\xdb", b"\xdb\xdd").replace(b"\xc0", b"\xdb\xdc") + b"\xc0")

    def write_all(self, characteristic, data, frame=lambda part: part):
        for start in range(0, len(data), 240):
            self.write(characteristic, frame(data[start : start + 240]))

    def read(self, characteristic):
        wanted = uuid.UUID(characteristic).bytes
        while not (found := [each for each in self.notifications if each.startswith(wanted)]):
            data = self.socket.recv(65536)
            assert data, "the device has closed the connection"
            *packets, self.rest = (self.rest + data).split(b"\xc0")
            for packet in filter(None, packets):
                packet = packet.replace(b"\xdb\xdc", b"\xc0").replace(b"\xdb\xdd", b"\xdb")
                same(packet[-4:], struct.pack("<I", crc32c(packet[:-4])))
                self.notifications.append(packet[:-4])
        self.notifications.remove(found[0])
        return found[0][16:]

    def call(self, op, error=None, **params):
        self.id += 1
        self.write(COMMAND, json.dumps({"op": op, "id": self.id, "params": params}).encode())
        response = json.loads(self.read(RESPONSE))
        assert (response["op"], response["id"], response["ok"]) == (op, self.id, error is None), response
        assert error is None or error in response["error"], response
        return response.get("data")

    def upload(self, kind, data):
        self.write_all(UP, data, lambda part: struct.pack("<BBH", kind, 0, len(part)) + part)

    def download(self):
        data = b""
        while not (frame := self.read(DOWN))[1] & 1:
            data += frame[4:]
        return data + frame[4:]

    def transfer_app(self, name, module, checksum):
        self.write(APP_CONTROL, struct.pack("<B32sII", 1, name, len(module), checksum))
        self.write_all(APP_DATA, module)
        self.write(APP_CONTROL, b"\3")
        while (status := self.read(APP_STATUS))[0] < 4:
            pass
        return tuple(status[:2])


def check_apps(phone):
    module = bytes(
        wasmtime.wat2wasm(f'(module (memory 1) (data (i32.const 0) "{"x" * 5000}") (func (export "_start")))')
    )
    same(phone.transfer_app(b"blink", module, 1), (5, 3))
    same(phone.transfer_app(b"blink", b"no module", zlib.crc32(b"no module")), (5, 5))
    same(phone.transfer_app(b"blink", module, zlib.crc32(module)), (4, 0))
    phone.call("apps.install.end", "no active transfer")
    phone.call("apps.install.begin", "space", name="huge", size=1 << 30)
    phone.call("apps.install.begin", name="clock", size=len(module), crc32=zlib.crc32(module))
    same(phone.transfer_app(b"blink", module, 0), (5, 2))
    same(phone.read(APP_STATUS)[:2], b"\5\1")
    phone.upload(1, module)
    phone.call("apps.install.end")
    same(phone.call("apps.list"), [{"name": name, "state": "stopped"} for name in ("blink", "clock")])
    phone.call("apps.start", name="clock")
    until(lambda: phone.call("apps.list")[1]["state"] == "exited")
    phone.call("apps.uninstall", name="blink")
    phone.call("apps.stop", "no such app", name="blink")


def check_files(phone):
    data = bytes(range(256)) * 10
    phone.call("files.write", path="/SD:/logs/a..b", size=len(data))
    phone.upload(2, data)
    phone.call("files.write.end")
    phone.call("files.write", path="/SD:/logs/a..b", size=3)
    phone.call("files.write.end", "fewer bytes")
    phone.call("files.rename", **{"from": "/SD:/logs", "to": "/SD:/old"})
    same(phone.call("files.list", path="/SD:/old")["entries"], [{"name": "a..b", "type": "file", "size": 2560}])
    same(phone.call("files.read", path="/SD:/old/a..b", offset=1000), {"size": 2560, "len": 1560})
    same(phone.download(), data[1000:])
    for number in range(8):
        phone.call("files.mkdir", path=f"/SD:/{number}")
    cursor = phone.call("files.list", path="/SD:")["cursor"]
    same(phone.call("files.list", path="/SD:", cursor=cursor)["entries"], [{"name": "old", "type": "dir", "size": 0}])
    phone.call("files.delete", "not empty", path="/SD:/old")
    phone.call("files.delete", path="/SD:/old/a..b")
    phone.call("files.read", "not found", path="/SD:/old/a..b")
    for path in ("/SD:", "/SD:/../sys.upload", "/lfs/a", "/SD:x/a", '/SD:/"', "/SD:/" + "a" * 75):
        phone.call("files.delete", "a path is below", path=path)


def check_garbage(phone):
    seed = int(os.environ.get("AETHER_SEED", random.randrange(10**7)))
    print(f"bluetooth_services: AETHER_SEED={seed}")
    numbers = random.Random(seed)
    for _ in range(300):
        value = bytes([numbers.randrange(6)]) + bytes(numbers.choices([0, 1, 255], k=numbers.choice([0, 3, 4, 40])))
        phone.write(numbers.choice([APP_DATA, APP_CONTROL, OTA_CONTROL, OTA_DATA, COMMAND, UP, STATUS]), value)
    phone.write(ECHO, b"\xc0\xdb")
    same(phone.read(ECHO), b"\xc0\xdb")


@scenario
def bluetooth_services(node):
    fleet, path = Fleet(node), node.folder + "/bluetooth"
    node.sh("aether firmware keygen key.pem && aether firmware keygen other.pem")
    images = {}
    for version, key in (("1.0.0", "key"), ("2.0.0", "key"), ("3.0.0", "other")):
        node.sh("printf '#!/bin/sh\\nexec sleep 60\\n' >code")
        node.sh(f"aether firmware sign code --key {key}.pem --release {version} -o image")
        with open(node.folder + "/image", "rb") as file:
            images[version] = file.read()
    options = (
        f"--token {fleet.token(name='pi')} --server {fleet.servers['udp']} --trust key.pem --set ota.confirm=100ms"
    )
    node.sh("aether device enrol --once --state pi " + options)
    device = node.spawn(f"aether device run --state pi --bluetooth {path}", stderr=subprocess.DEVNULL)

    def connect(version):
        phone = Phone(path)
        assert json.loads(phone.read(STATUS))["fw"].startswith(version)
        return phone

    def await_confirmation(version):
        until(
            lambda: (
                (now := fleet.status("pi")["firmware"])["version"].startswith(version) and now["state"] == "confirmed"
            )
        )

    phone = connect("0.0.0")
    same(os.stat(path).st_mode & 0o777, 0o600)
    same(phone.call("device.info")["name"].split("/")[-1], "pi")
    phone.call("settings.set", key="secret.wifi", value="hunter2")
    same(phone.call("settings.get", key="secret.wifi")["value"], "(hidden)")
    phone.call("settings.set", "must be", key="log.level", value="loud")
    phone.call("nothing", "unknown op")
    same(phone.call("shell.exec", cmd="help")["status"], 0)
    assert b"ota status" in phone.download()
    phone.write(SHELL_IN, b"ota status\n")
    assert b"0.0.0" in phone.read(SHELL_OUT)
    check_apps(phone)
    check_files(phone)
    check_garbage(phone)

    phone = connect("0.0.0")
    for version, result in (("3.0.0", b"\4"), ("1.0.0", b"\3")):
        phone.write(OTA_CONTROL, struct.pack("<BI", 1, len(images[version])))
        same(phone.read(OTA_CONTROL), b"\1")
        phone.write_all(OTA_DATA, images[version])
        same(phone.read(OTA_CONTROL), result)
    await_confirmation("1.0.0")
    phone = connect("1.0.0")
    phone.call("ota.begin", size=len(images["2.0.0"]), sha256=hashlib.sha256(images["2.0.0"]).hexdigest())
    phone.upload(4, images["2.0.0"])
    phone.call("ota.end")
    same(phone.call("ota.status")["state"], "ready")
    phone.call("ota.apply")
    await_confirmation("2.0.0")
    device.terminate()
    same(device.wait(), 0)


if __name__ == "__main__":
    main()
