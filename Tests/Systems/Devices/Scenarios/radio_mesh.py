"""The guide "Connect two boards by radio", on two emulated Picos with models of the SX1276."""

import hmac
import json
import os
import re
import shutil
import struct
import subprocess
import sys
from pathlib import Path

from bench import eventually
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519
from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from fleet import Fleet
from node import PROJECT, main, same, scenario

GUIDE = Path(PROJECT, "docs/guides/radio-mesh.md").read_text()
BOARDS = ["house", "barn"]
FREQUENCY = 869_525_000
EVERYBODY = b"\xff" * 8
ROUTE_REQUEST, ROUTE_REPLY, DATA, ACKNOWLEDGMENT, REQUEST_SIGNATURE, REPLY_SIGNATURE = 1, 2, 4, 5, 14, 15


class Room:
    """Runs rp2040_radios.py, and calls its methods."""

    def __init__(self, node, lines):
        boards = " ".join(f"{name}/pico.uf2 {lines}/{name}" for name in BOARDS)
        program = Path(__file__).with_name("rp2040_radios.py")
        self.process = node.spawn(f"{sys.executable} {program} {boards}", stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def call(self, *request):
        print(json.dumps(request), file=self.process.stdin, flush=True)
        return json.loads(self.process.stdout.readline())

    def frames(self):
        return [bytes.fromhex(each["payload"]) for each in self.call("transmissions")]


class ThirdNode:
    """Node 9, written from the tables of the manual. It shows that the firmware's cryptography is that of other nodes."""

    own_id = bytes(7) + b"\x09"

    def __init__(self, room, peer):
        self.room = room
        self.peer_id = bytes(7) + bytes([peer])
        self.sequence = 0

    def send(self, *frames):
        packets = []
        for kind, destination, body in frames:
            self.sequence += 1
            packets.append((struct.pack("<BBB8s8sH", 1, kind, 1, self.own_id, destination, self.sequence) + body).hex())
        eventually(lambda: self.room.call("inject", FREQUENCY, packets))

    def receive(self, kind):
        def find():
            return [
                frame for frame in self.room.frames() if frame[1] == kind and frame[3:19] == self.peer_id + self.own_id
            ]

        return eventually(find)[0][21:]

    def agree_on_keys(self):
        identity = ed25519.Ed25519PrivateKey.generate()
        secret = ec.generate_private_key(ec.SECP256R1())
        point = secret.public_key().public_bytes(
            serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint
        )
        request = struct.pack("<8sHHHB8s", self.peer_id, 1, 7, 0, 0, self.own_id) + point
        signature = identity.sign(point + self.own_id + self.peer_id + b"\7\0")
        proof = b"\7\0" + identity.public_key().public_bytes_raw() + signature
        self.send((ROUTE_REQUEST, EVERYBODY, request), (REQUEST_SIGNATURE, EVERYBODY, proof))

        their_point = self.receive(ROUTE_REPLY)[19:]
        their_proof = self.receive(REPLY_SIGNATURE)
        their_key = ed25519.Ed25519PublicKey.from_public_bytes(their_proof[2:34])
        their_key.verify(their_proof[34:], their_point + self.peer_id + their_proof[:2])
        shared = secret.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), their_point))
        return HKDF(hashes.SHA256(), 64, self.peer_id + self.own_id, b"AkiraMesh-v1-session").derive(shared)

    def deliver(self, text):
        keys = self.agree_on_keys()
        # The counter carries into its upper 96 bits after the first block.
        nonce = os.urandom(12) + b"\xff" * 4
        sealed = nonce + Cipher(algorithms.AES(keys[:32]), modes.CTR(nonce)).encryptor().update(text.encode())
        self.send((DATA, self.peer_id, sealed + hmac.digest(keys[32:], sealed, "sha256")[:16]))
        self.receive(ACKNOWLEDGMENT)


@scenario
def the_guide_on_two_picos(node):
    make, images, install, direct, broadcast = (
        block.splitlines() for block in re.findall(r"```sh\n(.*?)```", GUIDE, re.DOTALL)
    )
    # Tests/plan.toml has built this.
    same(make, ['make firmware BOARD=pico FEATURES="apps radio"'])
    same(
        re.findall(r"```yaml\n(.*?)```", GUIDE, re.DOTALL)[1],
        Path(PROJECT, "Examples/devices/mesh-chat.yaml").read_text(),
    )
    shutil.copytree(PROJECT + "/Examples/devices", node.folder + "/Examples/devices")
    # In the emulator, a key agreement keeps a board silent for longer than the default timeout.
    fleet = Fleet(node, devices={"timeout": "1h"}, apps={"allowUnsigned": True})

    def await_log(board, text):
        # Starting the command line again and again would slow the emulator down.
        eventually(lambda: text in fleet.request("GET", f"/v1/devices/{board}/logs")[1].decode())
        assert text in node.sh(f"aether device logs {board}")

    def send(command):
        same(node.sh(command + " --timeout 60"), "sending")

    def await_online():
        eventually(lambda: all(fleet.status(name).get("phase") == "Online" for name in BOARDS))

    for name, command in zip(BOARDS, images, strict=True):
        os.mkdir(f"{node.folder}/{name}")
        node.sh(command.replace("/media/$USER/RPI-RP2", name).replace(".build/", PROJECT + "/.build/"))
    room = Room(node, fleet.lines)
    await_online()
    for command in install:
        node.sh(command)
    await_log("house", "joined as node 1")
    await_log("barn", "joined as node 2")

    print("      with a direct message and a broadcast", flush=True)
    send(direct[0])
    await_log("barn", "from 1: open the vents")
    await_log("house", "delivered to 2")
    assert not any(b"vents" in frame for frame in room.frames())
    await_online()
    send(broadcast[0])
    await_log("house", "from 2: the vents are open")

    print("      with a second implementation", flush=True)
    ThirdNode(room, peer=2).deliver("a message of three blocks from a third node")
    await_log("barn", "from 9: a message of three blocks from a third node")

    await_online()
    info = node.sh("aether device shell house radio info")
    assert "state: used by app house" in info and re.search(r"airtime in the last hour: \d{3,4} of 360000 ms", info), (
        info
    )
    node.refuses("aether device shell house pins write 17 0 >&2", "pin 17 belongs to the radio")
    for packet in room.call("transmissions"):
        assert abs(packet["frequency"] - FREQUENCY) < 61 and [packet["bandwidth"], packet["power"]] == [125000, 14], (
            packet
        )
    print("      " + node.sh("aether device shell house board info").replace("\n", "; "), flush=True)

    print("      without the module", flush=True)
    room.call("connect_radio", 1, False)
    eventually(
        lambda: any(
            "SX1276 with its chip select on pin 17" in each for each in fleet.status("barn").get("problems", [])
        )
    )
    await_log("barn", "the mesh does not work: error 19")
    room.call("connect_radio", 1, True)
    eventually(lambda: fleet.status("barn")["healthy"])
    same(room.call("faults"), [])


main()
