"""Version 1 of the device protocol as Aetherium Automata speaks it: a second implementation, and a device.

    with Device("esp32-a1b2c3", "ws://127.0.0.1:8080/socket/device/websocket") as device:
        device.wait(lambda: device.is_online)
        device.wait(lambda: device.state == "Heating" and device.values["heater"])

A message is a dict: `type` (a name of `MESSAGES`), `id`, `source`, `target` and its fields. A value is (type, value).
"""

import base64
import contextlib
import json
import os
import select
import socket
import struct
import threading
import time
import tty
from urllib.parse import urlsplit

import aetherium_engine as engines
from aetherium_engine import INPUT, PAUSED, RUNNING, UNLOADED
from websockets.exceptions import WebSocketException
from websockets.sync.client import connect
from yaml import YAMLError

# The same as in node.py, which the Swift tests that use this module cannot import.
PATIENCE = max(60, int(os.environ.get("AETHER_PATIENCE", "0")))

# Fields as NAME:KIND. A kind is a letter of `struct`, `opt` and such a letter, or a method of `Reader`.
MESSAGES = {
    "hello": (0x01, "deviceType:B major:B minor:B patch:B capabilities:H name:str metadata:ext"),
    "helloAck": (0x02, "assigned:I time:Q accepted:? reason:str"),
    "discover": (0x03, "data:raw"),
    "ping": (0x04, "time:Q sequence:I"),
    "pong": (0x05, "original:Q time:Q sequence:I"),
    "provision": (0x06, "data:raw"),
    "goodbye": (0x07, "data:raw"),
    "load": (0x40, "run:I format:B chunked:? index:H total:H start:? replace:? data:bytes"),
    "loadAck": (0x41, "run:I loaded:? error:str warnings:strs"),
    "start": (0x42, "run:I state:optH"),
    "stop": (0x43, "run:I save:?"),
    "reset": (0x44, "run:I"),
    "statusRequest": (0x45, "run:I"),
    "status": (
        0x45,
        "run:I execution:B state:H uptime:Q transitions:Q ticks:Q errors:I variables:snapshot metadata:ext",
    ),
    "pause": (0x46, "run:I"),
    "resume": (0x47, "run:I"),
    "restoreState": (0x48, "run:I state:str variables:snapshot"),
    "input": (0x80, "run:I variable:H name:str value:value"),
    "output": (0x81, "run:I variable:H name:str value:value time:Q"),
    "variable": (0x82, "run:I variable:H name:str value:value time:Q"),
    "stateChange": (0x83, "run:I from:H to:H transition:H time:Q"),
    "telemetry": (
        0x84,
        "run:I time:Q heapFree:I heapTotal:I cpu:H tickRate:I readings:readings variables:snapshot metadata:ext",
    ),
    "transitionFired": (0x85, "run:I transition:H time:Q"),
    "vendor": (0xC0, "data:raw"),
    "debug": (0xD0, "level:B origin:str text:str time:Q"),
    "error": (0xE0, "code:H text:str run:optI related:optI"),
    "ack": (0xF0, "related:I info:str"),
    "nak": (0xF1, "related:I code:H reason:str"),
}
IDS = "id:I source:I target:I "
METADATA = (
    "placement:str transport:str controlPlaneInstance:str targetClass:str battery:? batteryLow:? externalPower:? "
    "charge:H latencyBudget:I latencyWarning:I observedLatency:I ingressLatency:I egressLatency:I "
    "sentAt:Q receivedAt:Q handledAt:Q traceFile:str faultProfile:str traceEvents:I"
)
VALUES = ["void", "?", "i", "q", "f", "d", "str", "bytes"]
LISTS = {"strs": ["str"], "snapshot": ["str", "value"], "readings": ["H", "value"]}
DESKTOP, ESP32, PICO, RASPBERRY_PI, ARDUINO, MCXN947 = range(1, 7)


def layout(fields):
    return [each.split(":") for each in fields.split()]


def pack(kind, value):
    """A value of `None` is zero, empty or absent."""
    if len(kind) == 1:
        return struct.pack(">" + kind, 0 if value is None else value)
    if kind in ("str", "bytes"):
        data = value.encode() if isinstance(value, str) else value or b""
        return pack("H", len(data)) + data
    if kind.startswith("opt"):
        return b"\0" if value is None else b"\1" + pack(kind[3], value)
    if kind == "value":
        return bytes([value[0]]) + pack(VALUES[value[0]], value[1])
    if kind in LISTS:
        rows = [[row] if kind == "strs" else row for row in value or []]
        return pack("H", len(rows)) + b"".join(b"".join(map(pack, LISTS[kind], row)) for row in rows)
    if kind == "ext" and value is not None:
        return b"\1" + pack_fields(METADATA, value)
    return value or b""


def pack_fields(fields, values):
    return b"".join(pack(kind, values.get(name)) for name, kind in layout(fields))


class Reader:
    def __init__(self, data):
        self.data = data

    def take(self, count):
        if count > len(self.data):
            raise ValueError("truncated")
        taken, self.data = self.data[:count], self.data[count:]
        return taken

    def read(self, kind):
        if len(kind) == 1:
            return struct.unpack(">" + kind, self.take(struct.calcsize(">" + kind)))[0]
        if kind.startswith("opt"):
            return self.read(kind[3]) if self.read("?") else None
        if kind in LISTS:
            rows = [tuple(map(self.read, LISTS[kind])) for _ in range(self.read("H"))]
            return [row[0] for row in rows] if kind == "strs" else rows
        return getattr(self, kind)()

    def fields(self, fields):
        return {name: self.read(kind) for name, kind in layout(fields)}

    def void(self):
        return None

    def raw(self):
        return self.take(len(self.data))

    def bytes(self):
        return self.take(self.read("H"))

    def str(self):
        return self.bytes().decode(errors="replace")

    def value(self):
        kind = self.read("B")
        return kind, self.read(VALUES[kind])

    def ext(self):
        return self.fields(METADATA) if self.data and self.read("?") else None


def encode(message):
    code, fields = MESSAGES[message["type"]]
    payload = pack_fields(IDS + fields, message)
    return struct.pack(">HBBH", 0xAE01, 1, code, len(payload)) + payload


def decode(frame):
    """The `type` of an unknown message is its number."""
    magic, version, code, length = struct.unpack(">HBBH", frame[:6])
    if (magic, version, length) != (0xAE01, 1, len(frame) - 6):
        raise ValueError(f"not a frame: {frame[:6].hex()}")
    names = [name for name, (number, _) in MESSAGES.items() if number == code]
    name = names[0 if length == 16 else -1] if names else code
    reader = Reader(frame[6:])
    message = {"type": name} | reader.fields(IDS + (MESSAGES[name][1] if names else "data:raw"))
    if reader.data:
        raise ValueError(f"{len(reader.data)} bytes after a message {name}")
    return message


def split(stream):
    """The whole frames in a byte stream, and what must be kept of it."""
    frames = []
    while (start := stream.find(b"\xae\x01\x01")) >= 0:
        stream = stream[start:]
        size = 6 + int.from_bytes(stream[4:6], "big")
        if len(stream) < size:
            return frames, stream
        frames.append(stream[:size])
        stream = stream[size:]
    return frames, stream[-2:]


def read_bytecode(data):
    reader = Reader(data)
    if reader.take(12) != b"AETHBC01\0\0\0\1":
        raise ValueError("invalid bytecode header")
    name, initial, *counts = map(reader.read, ["str", *"HHHH"])
    variables = [engines.Variable(*map(reader.read, [*"HBB", "str"]), reader.value()[1]) for _ in range(counts[0])]
    states = [engines.State(*map(reader.read, ["H"] + ["str"] * 4)) for _ in range(counts[1])]
    transitions = []
    for _ in range(counts[2]):
        number, source, target, kind, priority, enabled, _, weight, delay = map(reader.read, "HHHBB?BHI")
        scripts = [reader.str() for _ in range(3)]
        _, trigger, _, comparison, _, _ = map(reader.read, "BBBBBB")
        (_, threshold), signal, pattern, _ = map(reader.read, ["value", "str", "str", "str"])
        kind = ["immediate", "after", "classic", "event", "timeout"][kind - 1]
        triggers = [(signal, trigger, comparison, pattern if trigger == engines.MATCH else threshold)]
        transitions.append(
            engines.Transition(number, source, target, kind, priority, enabled, weight, delay, *scripts, triggers)
        )
    for variable in variables:
        variable.initial = engines.coerce(variable.type, variable.initial)
    variables = {each.name: each for each in variables}
    return engines.Automaton(name, initial, variables, {each.id: each for each in states}, transitions)


def read_automaton(data, form, reads_yaml=True):
    """The automaton, and whether it came as "bytecode" or "yaml"."""
    if data.startswith(b"AETHIRV1"):
        reader = Reader(data[8:])
        *version, kind, label, size = map(reader.read, "BHHBHI")
        if version != [1, 0, 1] or kind not in (1, 2) or len(reader.data) != label + size:
            raise ValueError("invalid artifact")
        data = reader.data[label:]
        if kind == 2:
            return read_bytecode(data), "bytecode"
    elif form != 2:
        raise ValueError("unsupported format")
    if not reads_yaml:
        raise ValueError("YAML is not supported by this build")
    return engines.from_yaml(data.decode()), "yaml"


class WebSocketLink:
    def __init__(self, url):
        self.stack = contextlib.ExitStack()
        self.socket = self.stack.enter_context(connect(url, proxy=None, compression=None, close_timeout=1))
        self.send, self.close = self.socket.send, self.stack.close

    def receive(self, timeout):
        try:
            return [self.socket.recv(timeout)]
        except TimeoutError:
            return []


class DatagramLink:
    def __init__(self, url):
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.connect((urlsplit(url).hostname, urlsplit(url).port))
        self.send, self.close = self.socket.send, self.socket.close

    def receive(self, timeout):
        return [self.socket.recv(65541)] if select.select([self.socket], [], [], timeout)[0] else []


class BridgeLink:
    def __init__(self, url):
        self.socket = socket.create_connection((urlsplit(url).hostname, urlsplit(url).port), timeout=PATIENCE)
        self.close, self.rest = self.socket.close, b""

    def send(self, frame):
        self.socket.sendall(json.dumps({"frame_b64": base64.b64encode(frame).decode()}).encode() + b"\n")

    def receive(self, timeout):
        if not select.select([self.socket], [], [], timeout)[0]:
            return []
        if not (data := self.socket.recv(65536)):
            raise ConnectionError("closed")
        *lines, self.rest = (self.rest + data).split(b"\n")
        return [base64.b64decode(json.loads(line)["frame_b64"]) for line in lines]


class MQTTLink:
    def __init__(self, url, name):
        from paho.mqtt import client

        self.client, self.topic, self.frames = (
            client.Client(client.CallbackAPIVersion.VERSION2),
            "aether/link/" + name,
            [],
        )
        self.client.on_message = lambda _client, _data, message: self.frames.append(message.payload)
        self.client.connect(urlsplit(url).hostname, urlsplit(url).port)
        self.client.subscribe(self.topic + "/down")
        self.close = self.client.disconnect

    def send(self, frame):
        self.client.publish(self.topic + "/up", frame)

    def receive(self, timeout):
        if self.client.loop(timeout):
            raise ConnectionError("closed")
        frames, self.frames = self.frames, []
        return frames


class SerialLine:
    """A pseudo-terminal, which outlasts the devices on it. The server opens `path`."""

    def __init__(self):
        self.near, self.far = os.openpty()
        tty.setraw(self.far)
        os.set_blocking(self.near, False)
        self.path, self.rest = os.ttyname(self.far), b""

    def send(self, data):
        # Like a UART, it loses what nobody reads.
        while data and select.select([], [self.near], [], 0.5)[1]:
            data = data[os.write(self.near, data) :]

    def receive(self, timeout):
        if not select.select([self.near], [], [], timeout)[0]:
            return []
        frames, self.rest = split(self.rest + os.read(self.near, 65536))
        return frames

    def close(self):
        self.rest = b""


class Device:
    """A device in a thread of its own, which connects again when its link is lost.

    `server` is `ws://…`, `udp://…`, `tcp://…` (the bridge), `mqtt://…` or a `SerialLine`. Periods are seconds.
    `received` and `sent` list all messages. `drops`, if set, is asked for each received message whether to lose it.
    """

    def __init__(self, name, server, device_type=ESP32, capabilities=0xB7, reads_yaml=True, metadata=None, **periods):
        self.name, self.server, self.reads_yaml = name, server, reads_yaml
        self.hello = {"deviceType": device_type, "capabilities": capabilities, "name": name, "metadata": metadata}
        self.periods = {"tick": 0.02, "hello": 0.5, "refresh": 15, "ping": 10, "telemetry": 1} | periods
        self.received, self.sent, self.drops = [], [], None
        self.is_online, self.assigned, self.loaded_as = False, 0, None
        self.link, self.chunks, self.failure, self.is_ended = None, [], None, False
        self.booted, self.last = time.monotonic(), {}
        self.engine = engines.Engine(self.send, self.clock)
        self.lock = threading.Condition()
        self.thread = threading.Thread(target=self.live, daemon=True)
        self.thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        """Like a power cut: there is no goodbye."""
        self.is_ended = True
        self.thread.join(PATIENCE)

    @property
    def state(self):
        return self.engine.automaton.states[self.engine.state].name if self.engine.automaton else None

    @property
    def values(self):
        return {name: variable.value for name, variable in self.engine.variables.items()}

    def wait(self, condition, timeout=PATIENCE):
        with self.lock:
            result = self.lock.wait_for(lambda: self.failure or condition(), timeout)
        assert not self.failure, f"{self.name}: {self.failure!r}"
        assert result, f"{self.name} waited in vain in {self.state} with {self.values} after {self.received[-3:]}"
        return result

    def set_input(self, name, value):
        """What a sensor of the device does."""
        with self.lock:
            self.engine.write(self.engine.variables[name], value)
            self.engine.tick()

    def clock(self):
        return int((time.monotonic() - self.booted) * 1000)

    def send(self, kind, **fields):
        with self.lock:
            self.sent.append({"type": kind, "id": len(self.sent) + 1, "source": self.assigned, "target": 0} | fields)
            frame = encode(self.sent[-1])
            # A lost link is noticed by the next read.
            with contextlib.suppress(Exception):
                self.link.send(frame)

    def connect(self):
        if not isinstance(self.server, str):
            return self.server
        scheme = urlsplit(self.server).scheme
        if scheme == "mqtt":
            return MQTTLink(self.server, self.name)
        return {"ws": WebSocketLink, "udp": DatagramLink, "tcp": BridgeLink}[scheme](self.server)

    def live(self):
        try:
            while not self.is_ended:
                frames = self.read()
                with self.lock:
                    for message in map(decode, frames):
                        if not (self.drops and self.drops(message)):
                            self.received.append(message)
                            self.handle(message)
                    self.do_what_is_due()
                    self.lock.notify_all()
        except Exception as error:  # noqa: BLE001 - `wait` reports it in the thread of the test
            self.failure = error
        finally:
            self.engine.close()
            self.hang_up()

    def read(self):
        try:
            self.link = self.link or self.connect()
            return self.link.receive(self.periods["tick"])
        except (OSError, EOFError, WebSocketException):
            self.hang_up()
            time.sleep(0.2)
            return []

    def hang_up(self):
        with self.lock, contextlib.suppress(Exception):
            link, self.link, self.is_online = self.link, None, False
            self.last.pop("hello", None)
            link.close()

    def is_due(self, what, period=None):
        if time.monotonic() - self.last.get(what, float("-inf")) < self.periods[period or what]:
            return False
        self.last[what] = time.monotonic()
        return True

    def do_what_is_due(self):
        if self.link and self.is_due("hello", "refresh" if self.is_online else "hello"):
            self.send("hello", major=0, minor=2, patch=0, **self.hello)
        if self.is_due("tick"):
            self.engine.tick()
        if self.is_online and self.is_due("ping"):
            self.send("ping", time=self.clock(), sequence=len(self.sent))
        if self.is_online and self.engine.execution == RUNNING and self.is_due("telemetry"):
            readings = [(each.id, (each.type, each.value)) for each in self.engine.variables.values()]
            figures = {"heapFree": 180000, "heapTotal": 320000, "cpu": 250, "tickRate": int(1 / self.periods["tick"])}
            figures |= {"readings": readings, "variables": self.snapshot()}
            self.send("telemetry", run=self.engine.run, time=self.clock(), **figures)

    def snapshot(self):
        return [(each.name, (each.type, each.value)) for each in self.engine.variables.values()]

    def send_status(self):
        engine = self.engine
        counts = {"transitions": engine.transitions, "ticks": engine.ticks, "errors": engine.errors}
        counts |= {"uptime": self.clock() - engine.started, "metadata": self.hello["metadata"]}
        self.send(
            "status",
            run=engine.run,
            execution=engine.execution,
            state=engine.state,
            variables=self.snapshot(),
            **counts,
        )

    def answer(self, message, result):
        """`result` is the text of an `ack`, or the code and reason of a `nak`."""
        if isinstance(result, str):
            self.send("ack", related=message["id"], info=result)
        else:
            self.send("nak", related=message["id"], code=result[0], reason=result[1])

    def handle(self, message):
        kind = message["type"]
        if kind == "helloAck":
            self.is_online, self.assigned = message["accepted"], message["assigned"]
        elif kind == "ping":
            self.send("pong", original=message["time"], time=self.clock(), sequence=message["sequence"])
        elif kind in ("discover", "provision", "goodbye", "vendor"):
            if kind == "goodbye":
                self.engine.stop()
            self.answer(message, "vendor_received" if kind == "vendor" else kind + "_ack")
        elif kind in ("input", "variable"):
            self.write(message)
        elif kind == "load":
            self.load(message)
            self.send_status()
        elif kind in ("start", "stop", "pause", "resume", "reset", "restoreState"):
            self.answer(message, self.control(message))
            self.send_status()
        elif kind in ("statusRequest", "status"):
            self.send_status()
        elif kind not in ("hello", "pong", "ack", "nak"):
            self.answer(message, (2, "unsupported message"))

    def write(self, message):
        is_input, variables = message["type"] == "input", self.engine.variables
        by_id = {each.id: each for each in variables.values()}
        variable = variables.get(message["name"]) if message["name"] else by_id.get(message["variable"])
        if not variable or (variable.direction == INPUT) != is_input:
            self.answer(message, (5, "Cannot set " + message["name"]))
            return
        self.engine.write(variable, message["value"][1])
        self.answer(message, "input_set" if is_input else "variable_set")
        if is_input:
            self.engine.tick()

    def control(self, message):
        kind, engine = message["type"], self.engine
        if engine.execution == UNLOADED:
            return 13, "not loaded"
        if kind == "start":
            if engine.execution == RUNNING:
                return "already_running"
            engine.start(message["state"])
            return "started"
        if kind == "stop":
            if engine.execution not in (RUNNING, PAUSED):
                return "already_stopped"
            engine.stop()
            return "stopped"
        if kind == "pause":
            if engine.execution != RUNNING:
                return "already_paused" if engine.execution == PAUSED else (11, "not running")
            engine.pause()
            return "paused"
        if kind == "resume":
            if engine.execution != PAUSED:
                return 3, "not paused"
            engine.resume()
            return "resumed"
        if kind == "reset":
            engine.reset()
            return "reset"
        states = [each.id for each in engine.automaton.states.values() if each.name == message["state"]]
        if not states:
            return 3, "unknown state"
        engine.restore(states[0], message["variables"])
        return "state_restored"

    def load(self, message):
        chunks, self.chunks = (self.chunks if message["chunked"] and message["index"] else []) + [message], []
        data = b"".join(chunk["data"] for chunk in chunks)
        try:
            if message["chunked"]:
                alike = all(message[key] == chunks[0][key] for key in ("run", "format", "total"))
                if not alike or message["index"] != len(chunks) - 1 or len(data) > 128 * 1024:
                    raise ValueError("invalid chunk sequence")
                if len(chunks) < message["total"]:
                    self.chunks = chunks
                    self.answer(message, "load_chunk_received")
                    return
            automaton, self.loaded_as = read_automaton(data, message["format"], self.reads_yaml)
        except (ValueError, LookupError, TypeError, AttributeError, YAMLError) as error:
            self.send("loadAck", run=message["run"], loaded=False, error=str(error))
            return
        self.engine.load(automaton, message["run"], message["replace"])
        self.send("loadAck", run=message["run"], loaded=True)
        if message["start"]:
            self.engine.start()
