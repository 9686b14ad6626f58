"""Wires with mosquitto, pymodbus, Python's HTTP server, an app and a process."""

import contextlib
import glob
import gzip
import hashlib
import http.client
import http.server
import json
import os
import re
import socket
import socketserver
import subprocess
import sys
import threading
import time
import urllib.request

from lines import null_modem, terminal
from node import (
    PATIENCE,
    PROJECT,
    Collected,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)
from pymodbus.client import ModbusTcpClient
from pymodbus.framer import FramerRTU

DEVICE = """
import sys
from pymodbus.datastore import ModbusServerContext, ModbusSlaveContext, ModbusSequentialDataBlock as Block
from pymodbus.server import StartTcpServer
tables = ModbusSlaveContext(
    co=Block(1, [0] * 8), di=Block(1, [0, 1]), hr=Block(1, [0] * 8), ir=Block(1, [65536 - 55, 7]))
StartTcpServer(ModbusServerContext(tables, single=True), address=("127.0.0.1", int(sys.argv[1])))
"""
RTU_GATEWAY = """
import sys
from pymodbus.datastore import ModbusServerContext, ModbusSlaveContext, ModbusSequentialDataBlock as Block
from pymodbus.server import StartTcpServer
units = ModbusServerContext({7: ModbusSlaveContext(co=Block(1, [0] * 8), hr=Block(1, [215] + [0] * 7))}, single=False)
StartTcpServer(units, address=("127.0.0.1", int(sys.argv[1])), framer="rtu", ignore_missing_slaves=True)
"""
SERIAL_DEVICE = """
import sys
from pymodbus.datastore import ModbusServerContext, ModbusSlaveContext, ModbusSequentialDataBlock as Block
from pymodbus.server import StartSerialServer
tables = ModbusSlaveContext(co=Block(1, [0] * 8), hr=Block(1, [0] * 8), ir=Block(1, [65536 - 55, 7]))
StartSerialServer(ModbusServerContext({7: tables}, single=False), port=sys.argv[1], ignore_missing_slaves=True)
"""
APP = """
#include "aether_app.h"
static char text[64];
int32_t main(void) {
  msg_subscribe("lamp");
  msg_subscribe("echo.cmd");
  for (;;) {
    int32_t size = msg_recv("lamp", text, 64, 20);
    if (size > 0) msg_publish("seen", text, size);
    if (msg_try_recv("echo.cmd", text, 64) > 0) msg_publish("echo.evt", "{\\"level\\": 7}", 12);
  }
}
"""


def automaton(node, name="a"):
    """Copies `on` to `heater` and `temp` to `power`."""
    inputs = {"on": "bool", "door": "bool", "temp": "double", "count": "int", "note": "string"}
    variables = {name: {"type": kind, "direction": "input"} for name, kind in inputs.items()}
    variables["heater"] = {"type": "bool", "direction": "output", "safe": False}
    variables["fresh"] = {"type": "int", "direction": "input", "silent_after": "1h"}
    variables["power"] = {"type": "double", "direction": "output"}
    code = 'setOutput("heater", getInput("on"))\nsetOutput("power", temp)'
    states = {"run": {"inputs": list(inputs), "outputs": ["heater", "power"], "code": code}, "never": {}}
    transitions = {"t": {"from": "run", "to": "never", "condition": "count == -1"}}
    machine = {"initial_state": "run", "states": states, "transitions": transitions}
    source = {"version": "0.0.1", "config": {"name": name}, "automata": machine, "variables": variables}
    node.apply("Automaton", name, source=source, tick="10ms")


def wire(name, source, target, **spec):
    ends = [{"automaton": end} if isinstance(end, str) else end for end in (source, target)]
    return {"kind": "Wire", "metadata": {"name": name}, "spec": {"from": ends[0], "to": ends[1]} | spec}


def local(*words, **spec):
    return wire(*words, allowLocal=True, **spec)


def apply(node, *wires, phase="Connected"):
    node.sh("aether apply -f -", json.dumps(wires))
    for one in wires:
        expect(node, one["metadata"]["name"], phase=phase)


def api(node, path, body=None):
    connection = http.client.HTTPConnection("localhost")
    with socket.socket(socket.AF_UNIX) as connection.sock:
        connection.sock.connect(node.root + "/run/aetherd.sock")
        connection.request(
            "POST" if body else "GET", path, body and json.dumps(body), {"content-type": "application/json"}
        )
        response = connection.getresponse()
        text = response.read().decode()
    assert response.status == 200, text
    return text


def status(node, name):
    return json.loads(api(node, "/v1/wires/" + name))["status"]


def expect(node, name, **fields):
    try:
        return until(lambda: fields.items() <= (now := status(node, name)).items() and now)
    except TimeoutError:
        raise AssertionError(f"{name}: {status(node, name)} instead of {fields}") from None


def says(node, name, field, text):
    until(lambda: text in status(node, name).get(field, ""))


def has(node, **inputs):
    until(lambda: inputs.items() <= json.loads(api(node, "/v1/automata/a/state"))["inputs"].items())


def put(node, **inputs):
    api(node, "/v1/automata/a/inputs", inputs)


def stop(node):
    node.daemon.terminate()
    same(node.daemon.wait(timeout=PATIENCE), 0)


def listening(node, command, port):
    def accepts():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    child = node.spawn(command + " >>log 2>&1")
    until(accepts)
    return child


class Web(http.server.ThreadingHTTPServer):
    def __init__(self, handler=None):
        super().__init__(("127.0.0.1", free_port()), handler or Handler)
        self.url, self.calls, self.status = f"http://127.0.0.1:{self.server_port}", [], 200
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        self.server.calls.append((self.command, self.path, body, self.headers["authorization"]))
        self.send_response(self.server.status)
        self.end_headers()
        self.wfile.write(b'{"air": [{"tenths": 215}]}')

    do_PUT = do_GET

    def log_message(self, *_):
        pass


@scenario
def mqtt(node):
    port, secure = free_port(), free_port()
    node.sh(
        "mosquitto_passwd -c -b users ada sesame; openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
        " -subj /CN=broker -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out ca.pem; chmod a+r users key.pem"
    )
    write(
        node.folder + "/broker.conf",
        f"password_file users\nlistener {port} 127.0.0.1\n"
        f"listener {secure} 127.0.0.1\ncertfile ca.pem\nkeyfile key.pem\n",
    )
    broker = listening(node, "mosquitto -c broker.conf", port)
    client = f"-h 127.0.0.1 -p {port} -u ada -P sesame"

    def retained(topic):
        return node.result(f"mosquitto_sub {client} -t {topic} -C 1 -W 60").stdout.strip()

    def at(topic, broker=f"mqtt://127.0.0.1:{port}", **fields):
        return {"mqtt": {"broker": broker, "secret": "broker", "topic": topic} | fields}

    node.start()
    automaton(node)
    node.sh("aether secret create broker username=ada password=wrong")
    air = local("air", at("air/+"), "a/temp", field="t")
    apply(node, air, phase="Retrying")
    says(node, "air", "message", "not authorised")
    apply(node, local("air", at("air/+", f"mqtts://127.0.0.1:{secure}"), "a/temp"), phase="Retrying")
    says(node, "air", "message", "be signed by a CA that this host trusts, unless you give its CA")
    node.sh("aether secret create broker --replace username=ada password=sesame ca=@ca.pem")
    words = {"on": "ON", "off": "OFF"}
    heater = at("heater", f"mqtts://127.0.0.1:{secure}", homeAssistant={"id": "heater", "deviceClass": "heat"})
    count = at("count", homeAssistant={"id": "count", "max": 9})
    apply(node, air, local("heater", "a/heater", heater, words=words), local("count", count, "a/count"))

    node.sh(f"mosquitto_pub {client} -q 1 -t air/1 -l", '{"t": 21.5}\n{"t": "warm"}\n{"t": 21.5}\n')
    expect(node, "air", value=21.5, values=2, refused=1, lastRefusal='"warm" is not a number')
    same(node.sh("aether automaton trace a").count('"temp","value":21.5'), 2)
    assert "aether_wire_refused_total 1\n" in api(node, "/metrics")
    entity = json.loads(retained("homeassistant/number/count/config"))
    same((entity["min"], entity["max"], entity["step"], entity["retain"]), (0, 9, 1, False))
    node.sh(f"mosquitto_pub {client} -t {entity['command_topic']} -m 3")
    has(node, count=3)
    put(node, count=4)
    until(lambda: retained(entity["state_topic"]) == "4")
    entity = json.loads(retained("homeassistant/binary_sensor/heater/config"))
    same((entity["payload_on"], entity["state_topic"], entity["device_class"]), ("ON", "heater", "heat"))
    available, connected = (each["topic"] for each in entity["availability"])
    same((available, entity["availability_mode"]), ("aether/wires/heater/availability", "all"))
    same((retained(available), retained(connected), retained("heater")), ("online", "online", "OFF"))
    assert not {"unit_of_measurement", "state_class"} & entity.keys(), entity
    for name, fields, expected in [
        ("power", {"unit": "W"}, ("W", "measurement")),
        ("energy", {"unit": "kWh", "stateClass": "total_increasing"}, ("kWh", "total_increasing")),
    ]:
        apply(node, local(name, "a/power", at(name, homeAssistant={"id": name} | fields)))
        entity = json.loads(retained(f"homeassistant/sensor/{name}/config"))
        same((entity["unit_of_measurement"], entity["state_class"]), expected)
        node.sh(f"aether delete wire {name}")

    broker.kill()
    expect(node, "heater", phase="Retrying")
    put(node, on=True)
    listening(node, "mosquitto -c broker.conf", port)
    for name in "heater", "count":
        expect(node, name, phase="Connected")
    until(lambda: retained("heater") == "ON")
    messages = Collected(node.spawn(f"mosquitto_sub {client} -t '#' -v", stdout=subprocess.PIPE).stdout)
    messages.until(lambda line: line.startswith("homeassistant/number"))
    node.sh("aether delete wire count")
    messages.until(lambda line: line == "homeassistant/number/count/config (null)\n")

    # What the broker has kept is no news of a sensor.
    node.sh(f"mosquitto_pub {client} -q 1 -r -t fresh -m 1")
    apply(node, local("fresh", at("fresh"), "a/fresh"))
    until(lambda: node.sh(f"mosquitto_pub {client} -t fresh -m 2; aether automaton trace a").count('"fresh","value":2'))
    assert '"fresh","value":1' not in node.sh("aether automaton trace a")

    # A wire that takes the place of another one keeps the device on.
    apply(node, *(local(name, "a/heater", at("valve", retain=True), words=words) for name in ["old", "new"]))
    node.sh("aether delete wire old")
    same(retained("valve"), "ON")

    stop(node)
    same((retained(available), retained(connected), retained("heater")), ("offline", "offline", "OFF"))
    node.start()
    until(lambda: (retained(available), retained(connected), retained("heater")) == ("online", "online", "ON"))
    node.kill()
    until(lambda: (retained(connected), retained("heater")) == ("offline", "OFF"))
    assert "sesame" not in read(node.folder + "/log")


@scenario
def a_refused_subscription_shows_and_no_entity_is_left(node):
    port = free_port()
    (plugin,) = glob.glob("/usr/lib/*/mosquitto_dynamic_security.so")
    role = {"rolename": "r", "acls": [{"acltype": "subscribePattern", "topic": "closed", "allow": False}]}
    rights = {
        "defaultACLAccess": dict.fromkeys(["publishClientSend", "publishClientReceive", "subscribe", "unsubscribe"], True),
        "roles": [role],
        "groups": [{"groupname": "g", "roles": [{"rolename": "r"}]}],
        "clients": [],
        "anonymousGroup": "g",
    }
    write(node.folder + "/rights.json", json.dumps(rights))
    settings = f"listener {port} 127.0.0.1\nallow_anonymous true\nplugin {plugin}\nplugin_opt_config_file rights.json\n"
    write(node.folder + "/broker.conf", settings)
    broker = listening(node, "mosquitto -c broker.conf", port)
    client = f"-h 127.0.0.1 -p {port}"

    def at(topic, **fields):
        return {"mqtt": {"broker": f"mqtt://127.0.0.1:{port}", "topic": topic} | fields}

    def retained():
        node.sh(f"mosquitto_pub {client} -q 1 -r -t last -m 1")
        topics = "-t 'homeassistant/#' -t 'aether/#' -t last"
        lines = Collected(node.spawn(f"mosquitto_sub {client} {topics} -F %t", stdout=subprocess.PIPE).stdout)
        lines.until(lambda line: line == "last\n")
        return lines.seen[:-1]

    node.start()
    automaton(node)
    apply(node, local("count", at("count", homeAssistant={"id": "count"}), "a/count"))
    apply(node, local("closed", at("closed"), "a/temp"), phase="Retrying")
    says(node, "closed", "message", "refuses the subscription to closed")
    node.sh(f"mosquitto_pub {client} -q 1 -t count -m 3")
    has(node, count=3)

    node.sh("aether delete automaton a")
    expect(node, "count", phase="Retrying")
    assert "homeassistant/number/count/config\n" in retained()
    apply(node, local("count", at("count", homeAssistant={"id": "count", "max": 9}), "a/count"), phase="Retrying")
    node.sh("aether delete wire count")
    same(retained(), [])

    automaton(node)
    apply(node, local("count", at("count", homeAssistant={"id": "count"}), "a/count"))
    broker.kill()
    broker.wait()
    node.sh("aether delete wire count")
    assert re.search("stays in Home Assistant.*homeassistant/number/count/config", read(node.folder + "/log"))


def bell(node, more=()):
    """Counts the rises of `button` and the writes of `action`, with a tick that no burst fits into."""

    def counting(name, signal, trigger):
        event = {"triggers": [{"signal": signal, "trigger": trigger}]}
        return {"from": "A", "internal": True, "type": "event", "event": event, "body": f"{name} = {name} + 1"}

    transitions = {"ring": counting("rings", "button", "on_rise"), "press": counting("presses", "action", "on_write")}
    inputs = {"button": "bool", "action": "string"} | dict.fromkeys(more, "int")
    variables = {name: {"type": kind, "direction": "input"} for name, kind in inputs.items()}
    variables |= {name: {"type": "int", "direction": "output"} for name in ["rings", "presses"]}
    machine = {"states": {"A": {}}, "transitions": transitions}
    source = {"version": "0.0.1", "config": {"name": "a"}, "automata": machine, "variables": variables}
    node.apply("Automaton", "a", source=source, tick="500ms")


class Broker:
    def __init__(self, node):
        self.node, self.port = node, free_port()
        write(node.folder + "/broker.conf", f"listener {self.port} 127.0.0.1\nallow_anonymous true\n")
        listening(node, "mosquitto -c broker.conf", self.port)

    def at(self, topic, **fields):
        return {"mqtt": {"broker": f"mqtt://127.0.0.1:{self.port}", "topic": topic} | fields}

    def publish(self, topic, *messages, options=""):
        self.node.sh(f"mosquitto_pub -h 127.0.0.1 -p {self.port} -q 1 {options} -t {topic} -l", "\n".join(messages))

    def connections(self):
        return len(self.node.sh(f"ss -Htn state established dport = :{self.port}").splitlines())


@scenario
def every_message_is_one_event(node):
    def counts(**outputs):
        until(lambda: json.loads(api(node, "/v1/automata/a/state"))["outputs"] == outputs)

    broker = Broker(node)
    node.start()
    bell(node)
    broker.publish("remote", "old", options="-r")
    apply(node, local("button", broker.at("bell/+"), "a/button"), local("action", broker.at("remote"), "a/action"))
    has(node, action="old")
    broker.publish("bell/front", *["ON", "OFF"] * 200)
    broker.publish("remote", *["single"] * 50, options="-r")
    counts(rings=200, presses=50)
    expect(node, "button", values=400, refused=0)
    node.sh("aether automaton trace a >trace.jsonl && aether automaton replay trace.jsonl")

    # The broker repeats the retained press for a second wire, and after a restart.
    apply(node, local("other", broker.at("remote"), "a/button", words={"on": "up", "off": "single"}))
    expect(node, "other", values=1)
    stop(node)
    node.start()
    expect(node, "action", phase="Connected", values=1)
    broker.publish("bell/front", "ON")
    counts(rings=201, presses=50)


@scenario
def a_reset_reads_the_retained_level_again(node):
    broker = Broker(node)
    node.start()
    automaton(node)
    broker.publish("door", "ON", options="-r")
    apply(node, local("door", broker.at("door"), "a/door"))
    has(node, door=True)
    for _ in range(2):
        api(node, "/v1/automata/a/control", {"action": "reset"})
        has(node, door=True)
    same(status(node, "door").get("failures", 0), 0)


@scenario
def a_command_is_neither_old_nor_out_of_range(node):
    broker = Broker(node)
    node.start()
    automaton(node)
    put(node, count=4)
    broker.publish("count", "7", options="-r")
    apply(node, local("count", broker.at("count", homeAssistant={"max": 9}), "a/count", scale=10))
    broker.publish("count", "900")
    until(lambda: status(node, "count").get("refused"))
    has(node, count=4)
    broker.publish("count", "9")
    has(node, count=90)


@scenario
def many_wires_share_a_connection(node):
    names = [f"v{number}" for number in range(1000)]
    broker = Broker(node)
    node.start()
    bell(node, names)
    wires = [local(name, broker.at(f"room/{int(name[1:]) // 5}"), "a/" + name, field=name) for name in names]
    node.sh("aether apply -f -", json.dumps(wires))
    until(lambda: node.sh("aether get wires").count("Connected") == len(names))
    same(broker.connections(), 1)
    message = json.dumps(dict.fromkeys(names[5:10], 7))
    until(lambda: broker.publish("room/1", message) or status(node, "v9").get("value") == 7)
    has(node, v4=0, v5=7, v9=7, v10=0)
    node.sh("aether delete wire v5")
    broker.publish("room/1", message.replace(": 7", ": 8"))
    has(node, v5=7, v6=8)
    # Some brokers send a message once for each matching filter.
    apply(node, local("all", broker.at("room/#"), "a/action"))
    same(broker.connections(), 2)
    node.sh("aether delete wire all")
    until(lambda: broker.connections() == 1)


class Gateway(socketserver.StreamRequestHandler):
    """Modbus TCP with units that do not answer. None answers for address 99."""

    def handle(self):
        with contextlib.suppress(ConnectionResetError):
            self.answer()

    def answer(self):
        while len(head := self.rfile.read(7)) == 7:
            request = self.rfile.read(head[5] - 1)
            self.server.asked.append((head[6], request[0]))
            if head[6] not in self.server.dead and int.from_bytes(request[1:3]) != 99:
                answer = b"\3\2\0\x15" if request[0] == 3 else request[:5]
                self.wfile.write(head[:5] + bytes([len(answer) + 1, head[6]]) + answer)


@scenario
def a_dead_unit_is_asked_rarely(node):
    gateway = socketserver.ThreadingTCPServer(("127.0.0.1", free_port()), Gateway)
    gateway.asked, gateway.dead, gateway.daemon_threads = [], {9}, True
    threading.Thread(target=gateway.serve_forever, daemon=True).start()

    def at(unit, address=0, table="holdingRegister"):
        port = gateway.server_address[1]
        return {"modbus": {"host": "127.0.0.1", "port": port, "unit": unit, "table": table, "address": address}}

    node.start()
    automaton(node)
    apply(node, local("live", at(1), "a/count", every="100ms"), local("relay", "a/heater", at(1, table="coil")))
    has(node, count=21)
    began = time.monotonic()
    meters = [local(f"meter-{address}", at(9, address), "a/temp") for address in range(10)]
    apply(node, *meters, phase="Retrying")
    says(node, "meter-9", "message", "unit 9 does not answer")
    start = len(gateway.asked)
    put(node, on=True)
    until(lambda: gateway.asked[start:].count((1, 3)) >= 20 and (1, 5) in gateway.asked[start:])
    # ModbusUnitTests checks the pauses with a given clock. A slow machine only adds to the time, so this holds on any.
    pauses = [min(2**number, 10) for number in range(gateway.asked.count((9, 3)) - 1)]
    assert sum(pauses) <= time.monotonic() - began, gateway.asked
    gateway.dead.clear()
    has(node, temp=21)

    # An address that a unit ignores does not pause the polls that it answers.
    failures = status(node, "live").get("failures", 0)
    apply(node, local("typo", at(1, 99), "a/temp"), phase="Retrying")
    gateway.asked.clear()
    until(lambda: gateway.asked.count((1, 3)) >= 5)
    same(status(node, "live").get("failures", 0), failures)


@scenario
def http_and_modbus(node):
    web, port = Web(), free_port()
    write(node.folder + "/device.py", DEVICE)
    device = f"{sys.executable} device.py {port}"
    server = listening(node, device, port)

    def at(table, address, **fields):
        return {"modbus": {"host": "127.0.0.1", "port": port, "table": table, "address": address} | fields}

    def ask(question):
        with ModbusTcpClient("127.0.0.1", port=port) as client:
            return question(client)

    def coil():
        return ask(lambda client: client.read_coils(2).bits[0])

    def number(client):
        return client.convert_from_registers(
            client.read_holding_registers(4, count=2).registers, client.DATATYPE.FLOAT32
        )

    node.start()
    automaton(node)
    node.sh("aether secret create web token=0123456789abcdef")
    apply(
        node,
        local("poll", {"http": {"url": web.url, "secret": "web"}}, "a/count", field="air.0.tenths", every="100ms"),
        local("put", "a/heater", {"http": {"url": web.url + "/r?on={value}", "method": "PUT"}}, field="set.on"),
        wire("hook", {"webhook": {"secret": "web"}}, "a/on"),
        local("frost", at("inputRegister", 0, type="int16"), "a/temp", scale=0.1, every="100ms"),
        local("door", at("discreteInput", 1), "a/door"),
        local("coil", "a/heater", at("coil", 2), every="200ms"),
        local("float", "a/power", at("holdingRegister", 4, type="float32")),
        local("word", "a/power", at("holdingRegister", 0), scale=10, offset=100),
        local("many", "a/power", at("holdingRegister", 6, writeMultiple=True), scale=-2),
        local("coils", "a/heater", at("coil", 3, writeMultiple=True)),
        local("small", "a/power", at("holdingRegister", 1)),
    )
    has(node, count=215, temp=-5.5, door=True)
    assert ("GET", "/", "", "Bearer 0123456789abcdef") in web.calls
    until(lambda: ask(number) == -5.5)
    until(lambda: ask(lambda client: client.read_holding_registers(0).registers) == [45])
    until(lambda: ask(lambda client: client.read_holding_registers(6).registers) == [11])
    says(node, "small", "lastRefusal", "-5.5 does not fit uint16")
    apply(node, local("beyond", "a/heater", at("coil", 100)), phase="Retrying")
    says(node, "beyond", "message", "illegal data address")
    apply(node, local("beyond", "a/heater", at("coil", 7)))

    def post(token, body, path="wires/hook/values"):
        url = f"https://127.0.0.1:{node.port}/v1/{path}"
        options = f"--cacert state/pki/bundle.pem -o /dev/null -w '%{{http_code}}' -H 'Authorization: Bearer {token}'"
        return int(node.sh(f"curl -s {options} -d {body} {url}"))

    token = "0123456789abcdef"
    same([post(token[1:], "on"), post(token, "on", "wires/poll/values"), post(token, "maybe")], [401, 401, 400])
    same(post(token, "on"), 200)
    until(coil)
    until(lambda: ask(lambda client: client.read_coils(3).bits[0]))
    until(lambda: ("PUT", "/r?on=true", '{"set":{"on":true}}', None) in web.calls)

    server.kill()
    web.status = 503
    says(node, "poll", "message", "status 503")
    web.status = 200
    expect(node, "frost", phase="Retrying")
    listening(node, device, port)
    for name in "poll", "frost":
        expect(node, name, phase="Connected")
    # The device has lost its coils.
    until(coil)
    assert "modbus 127.0.0.1 coil 2" in node.sh("aether get wires")
    stop(node)
    same((coil(), [call[1] for call in web.calls if call[0] == "PUT"][-1]), (False, "/r?on=false"))
    node.start()
    until(lambda: [call[1] for call in web.calls if call[0] == "PUT"][-1] == "/r?on=true")
    node.sh("aether delete wire put")
    until(lambda: [call[1] for call in web.calls if call[0] == "PUT"][-1] == "/r?on=false")
    until(coil)
    node.sh("aether delete automaton a")
    until(lambda: not coil())
    says(node, "coil", "message", "there is no automaton a")


@scenario
def modbus_on_a_serial_line(node):
    (ours, port), (theirs, device) = terminal(), terminal()
    null_modem(ours, theirs)
    write(node.folder + "/device.py", SERIAL_DEVICE)
    node.spawn(f"{sys.executable} device.py {device} >>log 2>&1")

    def at(table, address, **fields):
        return {"modbus": {"serial": port, "unit": 7, "table": table, "address": address} | fields}

    node.start()
    automaton(node)
    for fields, message in [({"serial": "/etc/passwd"}, "a path in /dev"), ({"baud": 1234}, "9600"), ({"host": "x"}, "with serial")]:
        node.refuses("aether apply -f -", message, json.dumps(wire("x", at("coil", 0, **fields), "a/on")))
    apply(node, wire("temp", at("inputRegister", 0, type="int16"), "a/temp", every="100ms"))
    has(node, temp=-55)
    node.sh("aether apply -f -", json.dumps(wire("mute", "a/power", at("holdingRegister", 0, type="int16", serial=terminal()[1]))))
    apply(node, wire("dead", at("coil", 0, unit=9), "a/note"), wire("fast", at("coil", 0, baud=19200), "a/note"), phase="Retrying")
    says(node, "fast", "message", "another wire uses")
    says(node, "dead", "message", "unit 9 does not answer")
    says(node, "mute", "message", "if it answers no reads, set writeMultiple")
    apply(node, wire("relay", "a/heater", at("coil", 2)), wire("back", at("coil", 2), "a/door", every="100ms"))
    put(node, on=True)
    has(node, door=True)


@scenario
def rtu_over_tcp_and_values_that_are_no_readings(node):
    port = free_port()
    write(node.folder + "/gateway.py", RTU_GATEWAY)
    command = f"{sys.executable} gateway.py {port}"
    gateway = listening(node, command, port)

    def at(address, table="holdingRegister", **fields):
        place = {"host": "127.0.0.1", "port": port, "framing": "rtu", "unit": 7}
        return {"modbus": place | {"table": table, "address": address} | fields}

    def ask(question):
        with ModbusTcpClient("127.0.0.1", port=port, framer="rtu") as client:
            return question(client)

    def set_register(value):
        ask(lambda client: client.write_register(0, value, slave=7))

    def silent():
        return json.loads(api(node, "/v1/automata/a/state")).get("silent")

    node.start()
    automaton(node)
    source = node.get("automaton a")["spec"]["source"]
    source["variables"]["temp"]["silent_after"] = "1s"
    source["variables"]["narrow"] = {"type": "float", "direction": "input"}
    node.apply("Automaton", "a", source=source, tick="10ms")
    for message, end in [
        ("1 to 255", at(0, unit=0)),
        ("values that fit int16", at(0, type="int16", noReading=[3276.7])),
        ("noReading has no effect for a single bit", at(0, "coil", noReading=[1])),
    ]:
        node.refuses("aether apply -f -", message, json.dumps(local("x", end, "a/temp")))
    apply(node, local("temp", at(0, type="int16", noReading=[0x8000, 850]), "a/temp", scale=0.1, every="100ms"))
    has(node, temp=21.5)
    for register, shown in [(0x8000, -32768), (850, 850)]:
        set_register(register)
        expect(node, "temp", phase="Connected", lastRefusal=f"{shown} means that the device has no reading")
        until(lambda: silent() == ["temp"])
        has(node, temp=21.5)
    set_register(217)
    has(node, temp=21.7)
    until(lambda: not silent())

    # What does not fit is refused or, in an integer register, counted as rounded.
    apply(
        node,
        local("whole", at(0), "a/count", scale=0.1),
        local("large", at(0), "a/count", scale=1e17),
        local("narrow", at(0), "a/narrow", scale=1e37),
        local("copy", "a/temp", at(1)),
        local("relay", "a/heater", at(2, "coil")),
    )
    says(node, "whole", "lastRefusal", "217 gives 21.7, which is not a whole number")
    says(node, "large", "lastRefusal", "217 gives 2.17e+19")
    says(node, "narrow", "lastRefusal", "a number from -3.4e38 to 3.4e38")
    has(node, count=0, narrow=0)
    expect(node, "copy", value=22, lastRounding="21.7 was written as 22")
    same(ask(lambda client: client.read_holding_registers(1, slave=7).registers), [22])

    gateway.kill()
    expect(node, "temp", phase="Retrying")
    listening(node, command, port)
    has(node, temp=21.5)
    put(node, on=True)
    until(lambda: ask(lambda client: client.read_coils(2, slave=7).bits[0]))
    apply(node, local("dead", at(0, unit=9), "a/count"), phase="Retrying")
    says(node, "dead", "message", "unit 9 does not answer")


@scenario
def a_late_answer_of_an_rtu_gateway_is_no_answer(node):
    class LateGateway(socketserver.StreamRequestHandler):
        """Has 111 in register 1. The answer for register 2 comes too late, and goes to the newest connection."""

        def handle(self):
            gateway.output = self.wfile
            with contextlib.suppress(OSError, ValueError):
                while request := self.rfile.read(8):
                    asked.append(request[3])
                    time.sleep(3.4 if request[3] == 2 else 0.1)
                    frame = bytes([1, 3, 2, 0, 111 * request[3]])
                    gateway.output.write(frame + FramerRTU.compute_CRC(frame).to_bytes(2))

    def at(address):
        place = {"host": "127.0.0.1", "port": gateway.server_address[1], "framing": "rtu"}
        return {"modbus": place | {"table": "holdingRegister", "address": address}}

    def has_asked_enough():
        counts.add(json.loads(api(node, "/v1/automata/a/state"))["inputs"]["count"])
        return asked.count(2) >= 2

    asked, counts = [], set()
    gateway = socketserver.ThreadingTCPServer(("127.0.0.1", free_port()), LateGateway)
    gateway.daemon_threads = True
    threading.Thread(target=gateway.serve_forever, daemon=True).start()
    node.start()
    automaton(node)
    apply(node, local("x", at(1), "a/count", every="100ms"))
    node.sh("aether apply -f -", json.dumps(local("y", at(2), "a/temp")))
    until(has_asked_enough)
    same(counts, {111})


@scenario
def an_ignored_register_holds_back_no_write(node):
    line, port = terminal()
    asked = []

    def answer():
        while request := os.read(line, 8):
            asked.append(request[1:5])
            if request[1] != 3:
                frame = request[:6] if request[1] == 5 else bytes([1, 1, 1, 0])
                os.write(line, frame + FramerRTU.compute_CRC(frame).to_bytes(2))

    def at(table, address):
        return {"modbus": {"serial": port, "table": table, "address": address}}

    threading.Thread(target=answer, daemon=True).start()
    node.start()
    automaton(node)
    apply(node, wire("relay", "a/heater", at("coil", 2)))
    node.sh("aether apply -f -", json.dumps(wire("typo", at("holdingRegister", 9), "a/temp")))
    until(lambda: b"\3\0\x09\0" in asked)
    put(node, on=True)
    until(lambda: b"\5\0\2\xff" in asked)
    same(status(node, "relay").get("failures", 0), 0)


@scenario
def an_echo_or_a_late_answer_is_no_answer(node):
    line, port = terminal()
    asked = []

    def answer():
        """Echoes everything. Unit 1 has 111 in register 1, and answers for register 2 too late."""
        while request := os.read(line, 8):
            os.write(line, request)
            asked.append(request[:4])
            if request[0] == 1:
                time.sleep(3.4 if request[3] == 2 else 0)
                frame = bytes([1, 3, 2, 0, 111 * request[3]])
                os.write(line, frame + FramerRTU.compute_CRC(frame).to_bytes(2))

    def at(unit, address):
        return {"modbus": {"serial": port, "unit": unit, "table": "holdingRegister", "address": address}}

    threading.Thread(target=answer, daemon=True).start()
    node.start()
    automaton(node)
    node.sh("aether apply -f -", json.dumps([wire("x", at(1, 1), "a/count", every="100ms"), wire("y", at(1, 2), "a/temp")]))
    counts = set()
    until(lambda: counts.add(json.loads(api(node, "/v1/automata/a/state"))["inputs"]["count"]) or asked.count(b"\1\3\0\2") == 3)
    assert 222 not in counts
    node.sh("aether delete wire y")
    has(node, count=111)
    node.sh("aether apply -f -", json.dumps(wire("nobody", "a/power", at(2, 0))))
    says(node, "nobody", "message", "unit 2 does not answer")


class Inverter(socketserver.StreamRequestHandler):
    """Modbus TCP that ignores requests in the first half second of a connection. It holds the lowest float32."""

    def handle(self):
        ready_at = time.monotonic() + 0.5
        with contextlib.suppress(ConnectionResetError):
            while len(head := self.rfile.read(7)) == 7:
                request = self.rfile.read(head[5] - 1)
                answer = b"\3\2\0\x15" if request[4] == 1 else b"\3\4\xff\x7f\xff\xff"
                if time.monotonic() >= ready_at:
                    self.wfile.write(head[:5] + bytes([len(answer) + 1, head[6]]) + answer)


@scenario
def modbus_devices_with_quirks(node):
    inverter = socketserver.ThreadingTCPServer(("127.0.0.1", free_port()), Inverter)
    inverter.daemon_threads = True
    threading.Thread(target=inverter.serve_forever, daemon=True).start()

    def at(**fields):
        place = {"host": "127.0.0.1", "port": inverter.server_address[1]}
        return {"modbus": place | {"table": "holdingRegister", "address": 0} | fields}

    node.start()
    automaton(node)
    node.refuses("aether apply -f -", "at most 10s", json.dumps(local("x", at(connectDelay="1m"), "a/count")))
    apply(node, local("early", at(), "a/count"), phase="Retrying")
    says(node, "early", "message", "set connectDelay")
    # The delay of one wire holds for all that share its connection.
    apply(node, local("float", at(type="float32", connectDelay="2s", noReading=[0xFF7FFFFF]), "a/temp"))
    has(node, count=21)
    says(node, "float", "lastRefusal", "means that the device has no reading")
    has(node, temp=0)

    # Relay boards are sold with the address 255, which the standard reserves.
    port = free_port()
    write(node.folder + "/gateway.py", RTU_GATEWAY.replace("{7:", "{255:"))
    listening(node, f"{sys.executable} gateway.py {port}", port)
    relay = at(port=port, framing="rtu", unit=255, table="coil")
    apply(node, local("relay", "a/heater", relay), local("back", relay, "a/door", every="100ms"))
    put(node, on=True)
    has(node, door=True)


class Relay(http.server.BaseHTTPRequestHandler):
    """Asks for the Digest algorithm that the path names, and replaces its nonce after every third request."""

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        algorithm = self.path.split("/")[1]
        counts = self.server.calls.setdefault(algorithm, [])
        nonce = f"n,{len(counts) // 3}"
        given = urllib.request.parse_keqv_list(urllib.request.parse_http_list(self.headers["authorization"][7:]))

        def digest(*parts):
            return hashlib.new(algorithm.replace("-", "").lower(), ":".join(parts).encode()).hexdigest()

        session = [nonce, given.get("nc", ""), given.get("cnonce", ""), "auth"]
        expected = digest(digest("admin", "the relay", "p:ä"), *session, digest(self.command, self.path))
        if (given.get("response"), given.get("opaque"), given.get("uri")) == (expected, "x", self.path):
            counts.append((given["nc"], body))
            self.send_response(200)
        else:
            self.send_response(401)
            challenge = f'qop="auth,auth-int", realm="the relay", nonce="{nonce}", opaque="x", algorithm={algorithm}'
            self.send_header("WWW-Authenticate", "Digest " + challenge)
        self.end_headers()
        self.wfile.write(b"7")

    do_POST = do_GET

    def parse_request(self):
        """Basic authentication counts as a Digest without parameters."""
        is_valid = super().parse_request()
        if is_valid and not self.headers["authorization"].startswith("Digest "):
            self.headers.replace_header("authorization", "Digest ")
        return is_valid

    def log_message(self, *_):
        pass


@scenario
def http_with_digest_authentication(node):
    web = Web(Relay)
    web.calls = {}
    node.start()
    automaton(node)
    node.sh("aether secret create relay username=admin password=wrong")
    poll = local("poll", {"http": {"url": web.url + "/MD5/status?id=0", "secret": "relay"}}, "a/count", every="100ms")
    apply(node, poll, phase="Retrying")
    says(node, "poll", "message", "status 401")
    node.sh("aether secret create relay --replace username=admin password=p:ä")
    apply(node, poll, local("set", "a/heater", {"http": {"url": web.url + "/SHA-256/set", "secret": "relay"}}))
    has(node, count=7)
    put(node, on=True)
    until(lambda: [body for _, body in web.calls.get("SHA-256", [])[-1:]] == ["true"])
    failures = status(node, "poll")["failures"]
    seen = len(web.calls["MD5"])
    until(lambda: len(web.calls["MD5"]) > seen + 6)
    same(status(node, "poll")["failures"], failures)
    assert ("00000003", "") in web.calls["MD5"]


class Compressed(Handler):
    def do_GET(self):
        encoding, body = self.server.answer
        self.send_response(200)
        self.send_header("Content-Encoding", encoding)
        self.end_headers()
        self.wfile.write(body)


@scenario
def compressed_messages_and_broken_sensors(node):
    message = b'{"dead": [nan, -Infinity,NaN], "note": "a \\" nan ", "temp": 21.5, "unit": "\xb0C", "last":inf}'
    web = Web(Compressed)
    web.answer = ("gzip", gzip.compress(message))
    node.start()
    automaton(node)
    for name, field, port in [("temp", "temp", "temp"), ("note", "note", "note"), ("dead", "dead.0", "count")]:
        apply(node, local(name, {"http": {"url": web.url}}, "a/" + port, field=field, every="100ms"))
    has(node, temp=21.5, note='a " nan ', count=0)
    says(node, "dead", "lastRefusal", "null is not a number")
    apply(node, local("unit", {"http": {"url": web.url}}, "a/note", field="unit"))
    says(node, "unit", "lastRefusal", "is not text in UTF-8")
    for encoding, body, refusal in [
        ("gzip", gzip.compress(message)[:-9], "not valid gzip"),
        ("gzip", gzip.compress(b" " * 10_000_000), "longer than 65536 bytes"),
        ("gzip", b"", "not valid gzip"),
        ("br", message, "compressed with br"),
        ("identity", b'{"temp": nan, "cut": "\\', "is not JSON"),
    ]:
        web.answer = (encoding, body)
        says(node, "temp", "lastRefusal", refusal)


@scenario
def apps_and_processes(node):
    node.start(apps={"allowUnsigned": True})
    automaton(node)
    node.sh("aether app new echo")
    write(node.folder + "/echo/main.c", APP)
    manifest = json.loads(read(node.folder + "/echo/app.json")) | {"capabilities": ["ipc"]}
    write(node.folder + "/echo/app.json", json.dumps(manifest))
    node.sh("aether app build echo")
    node.apply("App", "echo", source={"file": "echo/build/echo.wasm"}, capabilities=["ipc"], autostart=True)
    node.apply("Cell", "c")
    script = "mkfifo /tmp/in; echo starting; while :; do while read v; do echo got=$v; done </tmp/in; done"
    node.apply("Process", "c/p", command=["sh", "-c", script])
    until(lambda: node.sh("aether logs c/p"))
    apply(
        node,
        wire("seen", {"app": {"name": "echo", "topic": "seen"}}, "a/door"),
        wire("lamp", "a/heater", {"app": {"name": "echo", "topic": "lamp"}}),
        wire("level", {"app": {"name": "echo", "command": "get"}}, "a/count", field="level"),
        wire("dim", "a/power", {"app": {"name": "echo", "command": "dim"}}),
        wire("lines", {"process": {"name": "c/p", "prefix": "got="}}, "a/note"),
        wire("pipe", "a/heater", {"process": {"name": "c", "command": ["sh", "-c", "cat >/tmp/in"]}}),
    )
    put(node, on=True)
    has(node, door=True, count=7, note="true")
    put(node, door=False)
    api(node, "/v1/apps/echo/control", {"action": "restart"})
    has(node, door=True)
    apply(
        node,
        wire("bad", "a/power", {"process": {"name": "c", "command": ["sh", "-c", "exit $((VALUE + 3))"]}}),
        phase="Retrying",
    )
    says(node, "bad", "message", "3")
    node.sh("aether delete wire bad")
    stop(node)
    until(lambda: node.sh("grep -rh got= state/node | tail -1").split()[-1] == "got=false")


@scenario
def changes_that_the_trace_does_not_show(node):
    web = Web()
    node.start()
    automaton(node)
    apply(node, local("out", "a/power", {"http": {"url": web.url, "method": "PUT"}}), wire("in", {"webhook": {}}, "a/on"))
    put(node, temp=3)
    until(lambda: web.calls and float(web.calls[-1][2]) == 3)
    api(node, "/v1/automata/a/control", {"action": "reset"})
    until(lambda: float(web.calls[-1][2]) == 0)
    source = node.get("automaton a")["spec"]["source"]
    source["variables"]["on"]["silent_after"] = "1h"
    node.apply("Automaton", "a", source=source, tick="10ms")
    expect(node, "in", phase="Connected", failures=1)
    node.sh("aether delete automaton a")
    says(node, "in", "message", "there is no automaton a")


@scenario
def a_text_that_is_cut_inside_a_character_is_sent_once(node):
    def bodies():
        return [body for _, _, body, _ in web.calls]

    web = Web()
    node.start()
    event = {"triggers": [{"signal": "text", "trigger": "on_change"}]}
    body = 'setOutput("short", string.sub(text, 1, 4))'
    cut = {"from": "A", "internal": True, "type": "event", "event": event, "body": body}
    variables = {
        "text": {"type": "string", "direction": "input"},
        "short": {"type": "string", "direction": "output", "default": "none"},
    }
    machine = {"states": {"A": {}}, "transitions": {"cut": cut}}
    source = {"version": "0.0.1", "config": {"name": "a"}, "automata": machine, "variables": variables}
    node.apply("Automaton", "a", source=source, tick="10ms")
    apply(node, local("out", "a/short", {"http": {"url": web.url, "method": "PUT"}}))

    put(node, text="caf\u00e9")
    until(lambda: "caf\ufffd" in bodies())
    same(json.loads(api(node, "/v1/automata/a/state"))["outputs"], {"short": "caf\ufffd"})
    put(node, text="done")
    until(lambda: "done" in bodies())
    same(bodies(), ["none", "caf\ufffd", "done"])


@scenario
def mistakes_and_rights(node):
    web = Web()
    node.start(policy={"access": [{"users": ["ada"], "names": ["ada-*"]}]})
    node.sh(f"aether apply --dry-run -f {PROJECT}/Examples/automata/heating.yaml")
    assert "modbus relay.example coil 0" in node.sh(f"aether automaton graph {PROJECT}/Examples/automata/heating.yaml")
    hook, page = {"webhook": {}}, {"http": {"url": web.url}}
    for message, one in {
        "both automata": wire("w", "a/heater", "a/on"),
        "must be an automaton": wire("w", hook, page),
        "AUTOMATON/PORT": wire("w", hook, "a"),
        "is not polled": wire("w", hook, "a/on", every="1s"),
        "either topic or command": wire("w", {"app": {"name": "x"}}, "a/on"),
        "without + and #": wire("w", "a/heater", {"mqtt": {"broker": "mqtt://127.0.0.1", "topic": "a/#"}}),
    }.items():
        node.refuses("aether apply --dry-run -f -", message, json.dumps(one))
    automaton(node)
    for message, one in {
        "has no input heater; it has: ": wire("port", hook, "a/heater"),
        "spec.scale is for numbers": wire("scale", hook, "a/on", scale=2),
        "needs allowLocal": wire("page", page, "a/note"),
    }.items():
        apply(node, one, phase="Retrying")
        says(node, one["metadata"]["name"], "message", message)
    lost_value = local("lost", "a/heater", {"http": {"url": web.url + "/x#{value}"}})
    node.refuses("aether apply -f -", "spec.to.http.url has {value} in its fragment", json.dumps(lost_value))
    token = node.sh("aether user add ada >/dev/null; aether user token ada")
    ada = f"AETHER_TOKEN={token} aether --server https://127.0.0.1:{node.port} --ca state/pki/bundle.pem"
    for message, one in [
        ("spec.allowLocal", local("ada-w", page, "ada-a/note")),
        ("policy.access", wire("ada-w", hook, "a/on")),
        ("policy.access", wire("ada-w", {"webhook": {"secret": "db"}}, "ada-a/on")),
        ("policy.access", wire("ada-w", "ada-a/heater", {"process": {"name": "c", "command": ["true"]}})),
    ]:
        node.refuses(ada + " apply -f -", message, json.dumps(one))
    automaton(node, "ada-a")
    node.sh(ada + " apply -f -", json.dumps(wire("ada-w", hook, "ada-a/on")))
    until(lambda: "there is no automaton" in node.sh(ada + " get wires -o wide"))
    same(web.calls, [])


if __name__ == "__main__":
    main()
