"""The firmware on boards in QEMU, with the daemon."""

import base64
import hashlib
import json
import mmap
import os
import random
import re
import signal
import socket
import struct
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

import host_functions
from boards import (
    HEADER_SIZE,
    LAMP,
    PRIMARY,
    SECONDARY,
    Boards,
    greeter,
    hanging_release,
    release,
)
from fleet import Fleet
from node import PATIENCE, PROJECT, free_port, main, same, scenario, until


def shell(fleet, name, line):
    return fleet.node.sh(f"aether device shell {name} -- {line}")


def comes_back(fleet, name, cause):
    before = fleet.status(name)["instance"]
    cause()
    until(lambda: (status := fleet.status(name)).get("instance", before) != before and status["phase"] == "Online")


def together(*functions):
    with ThreadPoolExecutor(len(functions)) as threads:
        for result in [threads.submit(function) for function in functions]:
            result.result()


def deployment(fleet, link):
    node = fleet.node
    boards = Boards(node, 3, f"--link {link} --label link={link}", prefix=link)
    for name in boards.names:
        same(fleet.wait(name, transport=link, healthy=True, board="mps2-an386")["firmware"]["version"], "1.0.0")
    node.apply("Automaton", "lamp", wait=None, device={"label": "link=" + link}, source=LAMP, retain=[])
    node.apply("App", "greeter", wait=None, device={"label": "link=" + link}, source=greeter())

    def state(name):
        return fleet.request("GET", f"/v1/automata/lamp/state?device={name}")[1]

    def lights(name, level):
        until(lambda: state(name).get("phase") == "Running")
        node.sh(f"aether automaton set lamp level={level} --device {name}")
        until(lambda: state(name).get("outputs") == {"glow": level * (level + 1) // 2})

    def logged(name, text):
        return fleet.request("GET", f"/v1/devices/{name}/logs")[1].decode().count(text)

    for level, name in enumerate(boards.names, 3):
        lights(name, level)
        until(lambda name=name, level=level: logged(name, f"lit at {level}") and logged(name, "hello from an app"))
        same(logged(name, "n=7 ff 2.50"), 1)
        assert "address: 10.0.2.15" in shell(fleet, name, "board info")

    name = boards.names[0]
    comes_back(fleet, name, lambda: boards.power_cut(name))
    lights(name, 100)
    until(lambda: logged(name, "hello from an app") == 2)

    node.sh("aether delete automaton lamp && aether delete app greeter")
    for name in boards.names:
        until(lambda name=name: not re.search("lamp|greeter", json.dumps(fleet.call("GET", f"/v1/devices/{name}/state"))))
    boards.stop(signal.SIGKILL if link == "serial" else signal.SIGINT)


@scenario
def the_life_of_a_deployment_over_each_link(node):
    fleet = Fleet(node, mqtt=True, apps={"allowUnsigned": True})
    for link in ["udp", "websocket", "mqtt", "serial"]:
        deployment(fleet, link)


@scenario
def a_heater_on_a_pin(node):
    fleet = Fleet(node)
    boards = Boards(node, 1)
    fleet.wait("board-1", healthy=True)
    node.sh(f"aether apply --wait -f {PROJECT}/Examples/devices/heater.yaml")

    def relay():
        with boards.console("board-1") as console:
            return console.run("pins read 12")

    # The board has no thermometer, and the relay is active low.
    same(relay(), "1")
    node.sh("aether automaton set heater target=23 temp=5")
    until(lambda: relay() == "0")
    node.sh("aether automaton control heater stop")
    same(relay(), "1")
    node.sh("aether automaton control heater start")
    comes_back(fleet, "board-1", lambda: node.sh("aether device reboot board-1"))
    until(lambda: "target: 23" in node.result("aether automaton state heater").stdout)
    same(relay(), "1")


@scenario
def every_host_function_answers_as_on_linux(node):
    fleet = Fleet(node, apps={"allowUnsigned": True})
    Boards(node, 1)
    host_functions.compare(fleet, "board-1", until, has_screen=True)
    host_functions.call_the_rest(fleet, "board-1", until)


@scenario
def the_build_refuses_a_function_that_corrupts_r10(node):
    def checked(**functions):
        source = ".syntax unified\n.thumb\n" + "".join(f".thumb_func\n{name}: {code}\n" for name, code in functions.items())
        node.sh("arm-none-eabi-gcc -mcpu=cortex-m4 -nostdlib -Wl,--entry=0 -x assembler - -o image.elf", source)
        return f"cd {PROJECT} && scripts/building/check-registers {node.folder}/image.elf"

    harmless = {"reads": "ldm r10, {r0, r1}; bx lr", "saves": "push {r10, lr}; ldm r10!, {r0, r1}; pop {r10, pc}"}
    node.sh(checked(**harmless))
    node.refuses(checked(**harmless, writes="ldm r10!, {r0, r1}; bx lr"), "<writes>: corrupts r10")


def cut_power_in_a_swap(boards, name):
    """Each step of a swap marks 8 bytes in the trailer of the primary slot."""
    first_mark = SECONDARY - (256 * 24 + 48)
    # On the same processor, the board cannot finish the swap while this thread is kept from looking.
    processor = [min(os.sched_getaffinity(0))]
    for thread in [0, *os.listdir(f"/proc/{boards.pid(name)}/task")]:
        os.sched_setaffinity(int(thread), processor)
    with open(boards.flash(name), "rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as flash:
        sectors = struct.unpack_from("<I", flash, PRIMARY + 12)[0] // 4096
        end = time.monotonic() + 120
        while flash[first_mark + 8 * (sectors + 10)] == 0xFF:
            assert time.monotonic() < end, "no swap has begun"
            time.sleep(0.001)
        os.kill(boards.pid(name), signal.SIGSTOP)
        same(flash[first_mark + 8 * (3 * sectors - 1)], 0xFF)
    boards.power_cut(name)


@scenario
def updates_and_crashes(node):
    fleet = Fleet(node, mqtt=True)
    boards = Boards(node, 3, "--link mqtt")
    good, bad = release(node, "1.1.0"), hanging_release(node, "1.2.0")
    shell(fleet, "board-1", "settings set ota.confirm 100ms")

    def confirms():
        node.sh(f"aether device update board-1 {good} --no-wait")
        cut_power_in_a_swap(boards, "board-1")
        until(lambda: {"version": "1.1.0", "state": "confirmed"}.items() <= fleet.status("board-1").get("firmware", {}).items())
        same(fleet.status("board-1")["firmware"]["previous"]["version"], "1.0.0")

    def reverts():
        node.refuses(f"aether device update board-2 {bad}", "started but not confirmed")
        firmware = fleet.wait("board-2")["firmware"]
        same((firmware["version"], firmware["state"], firmware["rejected"]["version"]), ("1.0.0", "rolledBack", "1.2.0"))
        assert "last crash: watchdog" in shell(fleet, "board-2", "board info")

    def reports_crashes():
        for how, report in [("fault", r"fault at 0x210\w+, .* status 0x00010000"), ("hang", r"watchdog at 0x210\w+")]:
            with boards.console("board-3") as console:
                comes_back(fleet, "board-3", lambda how=how: os.write(console.line, f"board crash {how}\r".encode()))
            until(lambda report=report: re.search(report, json.dumps(fleet.call("GET", "/v1/devices/board-3/timeline"))))
        node.sh("aether device set board-3 server=serial")
        fleet.wait("board-3", transport="serial")

    together(confirms, reverts, reports_crashes)

    # The flash persists, and belongs to one emulator.
    node.refuses("aether device emulate --firmware firmware --state boards", "board-1 is already running")
    boards.stop()
    node.refuses("aether device emulate --firmware firmware --state others", "another device is named board-1")
    node.refuses("aether device emulate --firmware . --state others --name new", "`make firmware` builds it")
    node.refuses("aether device emulate --smp 10.0.0.1", "a loopback address")
    Boards(node, 1)
    same(fleet.wait("board-1", transport="udp")["firmware"]["version"], "1.1.0")
    same(fleet.call("GET", "/v1/device-tokens")["items"], [])


@scenario
def a_board_is_flashed_through_its_console(node):
    fleet = Fleet(node)
    boards = Boards(node, 1)
    port, enrol = boards.terminal("board-1"), f"--address udp://10.0.2.2:{fleet.ports['udp']} --name"
    node.refuses("aether device flash /dev/null --firmware firmware", "is not a serial port")
    node.refuses(f"aether device flash {port} --firmware firmware", "a board cannot reach udp://127.0.0.1")
    node.sh("aether delete device board-1")
    assert "Sending" not in node.sh(f"aether device flash {port} --firmware firmware {enrol} bench")
    fleet.wait("bench", healthy=True)

    bad = hanging_release(node, "1.2.0")
    node.refuses(f"aether device flash {port} {bad} --no-enrol", "1.2.0 was installed, but has not started")

    # Neither slot has an image that may run.
    with open(boards.flash("board-1"), "r+b") as flash:
        for slot in [PRIMARY, SECONDARY]:
            flash.seek(slot + HEADER_SIZE + 4)
            flash.write(bytes(4))
    boards.power_cut("board-1")
    port = boards.terminal("board-1")
    node.sh(f"aether firmware keygen other.pem && aether firmware sign {bad} -k other.pem -o other.img")
    node.refuses(f"aether device flash {port} other.img --no-enrol", "not signed")
    flashing = node.spawn(f"aether device flash {port} {bad} --no-enrol", stdout=subprocess.PIPE)
    same(flashing.stdout.readline(), "The board is in its bootloader.\n")
    assert "100 %" in flashing.stdout.readline() + flashing.stdout.readline()
    flashing.kill()
    flashing.wait()

    # QEMU's UART takes about a minute for the whole firmware. The image that hangs must not stand in its way.
    if "AETHER_SEEDS" in os.environ:
        node.sh("aether delete device bench")
        flashing = node.spawn(f"aether device flash {port} {release(node, '1.1.0')} {enrol} repaired >flash.log")
        same(flashing.wait(), 0)
        same(fleet.wait("repaired", healthy=True)["firmware"]["version"], "1.1.0")


def websocket_frame(first, payload):
    return bytes([first]) + (bytes([len(payload)]) if len(payload) < 126 else struct.pack(">BH", 126, len(payload))) + payload


@scenario
def a_server_that_sends_garbage_crashes_nothing(node):
    seed = int(os.environ.get("AETHER_SEED", random.randrange(1 << 32)))
    print(f"AETHER_SEED={seed}", flush=True)
    chance, port = random.Random(seed), free_port()
    Fleet(node)
    boards = Boards(node, 1)

    def garbage(firsts):
        sizes = [chance.choice([0, 1, 2, 125, 126, 1300, 4096, 17409]) for _ in range(6)]
        frames = bytearray(b"".join(websocket_frame(chance.choice(firsts), chance.randbytes(size)) for size in sizes))
        frames[chance.randrange(len(frames))] = chance.randrange(256)
        return frames

    def read_until(stream, condition):
        seen = b""
        while not condition(seen):
            seen += (more := stream.recv(1))
            assert more, seen
        return seen

    with socket.create_server(("127.0.0.1", port)) as listener, boards.console("board-1") as console:
        listener.settimeout(PATIENCE)

        def connection(scheme, number):
            """Earlier attempts of the board may be waiting in the queue."""
            console.run(f"settings set server {scheme}://10.0.2.2:{port}/{number}")
            for _ in range(100):
                stream = listener.accept()[0]
                stream.settimeout(PATIENCE)
                begin = b"\x10" if scheme == "mqtt" else f"GET /{number} ".encode()
                if stream.recv(len(begin), socket.MSG_WAITALL) == begin:
                    return stream
                stream.close()
            raise TimeoutError("the board does not connect")

        for number in range(int(os.environ.get("AETHER_SEEDS", "8"))):
            with connection("ws", number) as stream:
                key = re.search(rb"Key: (\S+)", read_until(stream, lambda seen: seen.endswith(b"\r\n\r\n")))[1]
                proof = base64.b64encode(hashlib.sha1(key + b"258EAFA5-E914-47DA-95CA-C5AB0DC85B11").digest())
                stream.sendall(b"HTTP/1.1 101 OK\r\nSec-WebSocket-Accept: " + proof + b"\r\n\r\n")
                # A ping between two fragments is answered.
                stream.sendall(websocket_frame(0x02, b"a") + websocket_frame(0x89, b"ping") + websocket_frame(0x80, b"b"))
                read_until(
                    stream,
                    lambda seen: seen[-10:-8] == b"\x8a\x84" and bytes(a ^ b for a, b in zip(seen[-8:], seen[-4:])) == b"ping",
                )
                stream.sendall(garbage([0x82, 0x82, 0x82, 0x02, 0x00, 0x80, 0x89, 0x8A]))
                console.run("sys health")
            with connection("mqtt", number) as stream:
                stream.sendall(b"\x20\x02\x00\x00\x90\x03\x00\x01\x00" + garbage([0x30, 0x30, 0x32, 0x34, 0x40, 0x90, 0xD0]))
                console.run("sys health")
        assert "last crash: none" in console.run("board info")


main()
