"""Sensors, buttons and counters that are bound to an automaton on a Linux device."""

import json
import math
import os
import socketserver
import struct
import threading
from pathlib import Path

import sensor_models as models
from fleet import Fleet
from node import PROJECT, free_port, main, same, scenario, until

MANUAL = Path(PROJECT, "docs/reference/sensors.md").read_text()


class Board:
    """A Linux device whose hardware sensor_board.c takes from this object. SPI chips are listed by their select pin."""

    def __init__(self, node, i2c=None, spi=None):
        self.node = node
        self.i2c = i2c or {}
        self.spi = spi or {}
        self.levels = {}
        self.edges = {}
        self.losses = 0
        self.fleet = Fleet(node)
        self.folder = Path(node.folder, "board")
        (self.folder / "w1").mkdir(parents=True)
        (self.folder / "adapter").touch()
        node.sh(f"cc -shared -fPIC -o board/board.so {Path(__file__).with_name('sensor_board.c')} -ldl")
        self.serve()
        command = f"env LD_PRELOAD={self.folder}/board.so SENSOR_BOARD={self.folder} aether device"
        hardware = " ".join(f"--{bus} {self.folder}/adapter" for bus in ["gpio", "i2c", "spi"])
        server = f"--server {self.fleet.servers['udp']} --token {self.fleet.token(name='probe')}"
        node.sh(
            f"{command} enrol --once --state state {hardware} --onewire {self.folder}/w1 {server} --set metrics.interval=200ms"
        )
        before = self.fleet.status("probe").get("instance")
        node.spawn(f"{command} run --state state >>device.log 2>&1")
        until(lambda: self.fleet.status("probe").get("instance", before) != before)

    def serve(self):
        operate = self.operate

        class Handler(socketserver.StreamRequestHandler):
            def handle(self):
                verb, number, count, *sent = self.rfile.readline().decode().split()
                received = operate(verb, int(number), int(count), bytes.fromhex("".join(sent)))
                if received is not None:
                    self.wfile.write(received + b".")

        server = socketserver.UnixStreamServer(str(self.folder / "socket"), Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def operate(self, verb, number, count, sent):
        if verb == "drive":
            self.levels[number] = sent[0]
            return b""
        if verb == "level":
            return bytes([self.levels.get(number, 0)])
        if verb == "spi":
            # A select line that nobody drives floats, so its chip may answer too.
            selected = [answer for pin, answer in self.spi.items() if not self.levels.get(pin)]
            return selected[0][:count] if len(selected) == 1 and number == 0 else b"\xff" * count
        if number not in self.i2c:
            return None
        if self.losses:
            self.losses -= 1
            return None
        if verb == "read":
            return self.i2c[number].read(count)
        return b"" if self.i2c[number].write(sent) else None

    def connect_line(self, pin):
        os.mkfifo(self.folder / f"events-{pin}")
        self.edges[pin] = 0

    def toggle(self, pin, times):
        """Like a kernel whose queue has overflowed, this passes on only the last edge."""
        self.edges[pin] += times
        self.levels[pin] = self.edges[pin] % 2
        event = struct.pack("=QIIII24x", 0, 2 - self.levels[pin], pin, self.edges[pin], self.edges[pin])
        (self.folder / f"events-{pin}").write_bytes(event)

    def set_thermometer(self, name, content):
        folder = self.folder / "w1" / name
        folder.mkdir(exist_ok=True)
        (folder / "new").write_text(f"{content.hex(' ')} : crc={content[8]:02x} YES\n{content.hex(' ')} t=0\n")
        (folder / "new").rename(folder / "w1_slave")

    def document(self, io, variables=None, transitions=None, **spec):
        declared = {item["variable"]: {"type": "double", "direction": "input", "default": -999} for item in io}
        waiting = {"wait": {"from": "watch", "internal": True, "type": "timed", "after": "1h"}}
        automata = {"states": {"watch": {}}, "transitions": transitions or waiting}
        source = {
            "version": "0.0.1",
            "config": {"name": "room"},
            "automata": automata,
            "variables": declared | (variables or {}),
        }
        spec |= {"device": {"name": "probe"}, "io": io, "source": source}
        return {"apiVersion": "aether/v1", "kind": "Automaton", "metadata": {"name": "room"}, "spec": spec}

    def place(self, io, *arguments, **spec):
        Path(self.node.folder, "room.json").write_text(json.dumps(self.document(io, *arguments, **spec)))
        return self.node.sh("aether apply -f room.json --wait 2>&1")

    def values(self):
        state = self.fleet.call("GET", "/v1/automata/room/state")
        return state["inputs"] | state["variables"]

    def shows(self, **wanted):
        def differences():
            values = self.values()
            return {
                name: values[name]
                for name, value in wanted.items()
                if not math.isclose(values[name], value, abs_tol=0.006)
            }

        try:
            until(lambda: not differences())
        except TimeoutError:
            raise TimeoutError(f"these values are not as expected: {differences()}") from None

    def problems(self):
        return self.fleet.status("probe").get("problems", [])

    def failed_readings(self):
        page = self.fleet.request("GET", "/v1/device-metrics")[1].decode()
        return sum(
            float(line.split()[1])
            for line in page.splitlines()
            if "failedreadings" in line.lower().replace("_", "") and line[0] != "#"
        )

    def shell(self, line):
        return self.node.sh(f"aether device shell probe -- {line}")


@scenario
def every_shipped_description(node):
    board = Board(
        node,
        i2c={
            0x18: models.RegisterChip({5: 0xE000 | 0x1FEC}),
            0x23: models.CommandChip({"01": (0, None), "20": (0.18, bytes.fromhex("8390"))}),
            0x38: models.aht20(-12.5, 61.25),
            0x40: models.htu21d(bytes.fromhex("4e856b"), bytes.fromhex("683a7c")),
            0x41: models.RegisterChip({0: 0x399F, 1: 0x8300, 2: 0x5D9A}),
            0x42: models.CommandChip({"021000": (0, None), "00": (0.013, bytes.fromhex("60008000"))}),
            0x48: models.ADS1115([0.5, 3.3, -0.001, 2.0]),
            0x49: models.RegisterChip({0: 0xF380}),
            0x62: models.CommandChip({"219d": (5, None), "ec05": (0.001, models.words(0x01F4, 0x6667, 0x5EB9))}),
            0x70: models.SHTC3(0x648B, 0xA133),
        },
        spi={8: bytes.fromhex("f060ec00"), 9: (401 << 3 | 1).to_bytes(2)},
    )
    expected = {
        "mcp9808": ({}, {"temperature": -1.25}),
        "bh1750": ({}, {"illuminance": 28066.667}),
        "aht20": ({}, {"temperature": -12.5, "humidity": 61.25}),
        "htu21d": ({}, {"temperature": 7.044, "humidity": 44.888}),
        "ina219": ({"address": 0x41}, {"shuntVoltage": -320, "voltage": 11.98}),
        "hdc1080": ({"address": 0x42}, {"temperature": 21.875, "humidity": 50}),
        "ads1115": ({}, {"a0": 0.5, "a1": 3.3, "a2": -0.001, "a3": 2}),
        "tmp117": ({"address": 0x49}, {"temperature": -25}),
        "scd41": ({}, {"co2": 500, "temperature": 25.003, "humidity": 37.002}),
        "shtc3": ({}, {"temperature": 23.73, "humidity": 62.968}),
        "max31855": ({"pin": 8}, {"temperature": -250, "coldJunction": -20}),
        "max6675": ({"pin": 9}, {"temperature": 100.25}),
    }
    shipped = Path(PROJECT, "Sources/Systems/Automata/AutomatonService/Embedded/chips.yaml").read_text()
    same(sorted(expected), [line.split()[-1] for line in shipped.splitlines() if line.startswith("- name:")])
    io = []
    values = {}
    for chip, (wiring, readings) in expected.items():
        row = next(line for line in MANUAL.splitlines() if line.startswith(f"| `{chip}`"))
        for name, value in readings.items():
            assert f"`{name}`" in row, row
            io.append({"variable": f"{chip}_{name}", "sensor": name, "chip": chip} | wiring)
            values[f"{chip}_{name}"] = value
    board.place(io)
    board.shows(**values)
    same(board.problems(), [])
    same(board.failed_readings(), 0)


@scenario
def a_description_gives_the_interval_of_inputs_that_have_none(node):
    chips = {address: models.RegisterChip({0: 1}) for address in [0x48, 0x49]}
    board = Board(node, i2c=chips)
    steps = [{"write": [0], "read": 2}]
    slow = {"name": "slow", "address": 0x48, "every": "1h", "steps": steps, "readings": [{"name": "value", "byte": 0}]}
    source = {"sensor": "value", "chip": "slow"}
    io = [{"variable": "hourly"} | source, {"variable": "often", "address": 0x49, "every": "2s"} | source]
    board.place(io, chips=[slow])
    board.shows(hourly=1, often=1)
    for value in [2, 3]:
        for chip in chips.values():
            chip.registers[0] = value
        board.shows(hourly=1, often=value)


@scenario
def fault_codes_and_power_up_values_are_not_readings(node):
    temperature = bytes.fromhex("4e856b")
    humidity = bytes.fromhex("683a7c")
    open_circuit = models.words(0, initial=0)
    short_circuit = models.words(0xFFFF, initial=0)
    faulty = {
        "open_temperature": ("htu21d", 0x40, models.htu21d(open_circuit, humidity)),
        "shorted_temperature": ("htu21d", 0x41, models.htu21d(short_circuit, humidity)),
        "open_humidity": ("htu21d", 0x42, models.htu21d(temperature, open_circuit)),
        "shorted_humidity": ("htu21d", 0x43, models.htu21d(temperature, short_circuit)),
        "starting_mcp9808": ("mcp9808", 0x18, models.RegisterChip({5: 0})),
        "starting_tmp117": ("tmp117", 0x48, models.RegisterChip({0: 0x8000})),
    }
    board = Board(node, i2c={address: model for _, address, model in faulty.values()})
    io = [
        {"variable": name, "sensor": "temperature", "chip": chip, "address": address}
        for name, (chip, address, _) in faulty.items()
    ]
    board.place(io)
    until(lambda: all(name in " ".join(board.problems()) for name in faulty))
    board.shows(**dict.fromkeys(faulty, -999))

    # An MCP9808 that measures 0 °C sets the flag of its critical limit.
    board.i2c[0x18].registers[5] = 0x8000
    board.shows(starting_mcp9808=0)


@scenario
def the_description_in_the_manual(node):
    reading = models.words(0x6666, 0x8000)
    chip = models.CommandChip({"fd": (0.0083, reading)})
    board = Board(node, i2c={0x44: chip})
    same(board.shell("i2c scan"), "0x44")
    example = MANUAL.split("## Describe your own chip")[1].split("```yaml\n")[1].split("```")[0]
    document = board.document(
        [{"variable": "temp"}], {"temp": {"type": "double", "direction": "input", "silent_after": "4s"}}
    )
    spec = f"device: {{name: probe}}\nsource: {json.dumps(document['spec']['source'])}\n{example}"
    manifest = "apiVersion: aether/v1\nkind: Automaton\nmetadata: {name: room}\nspec:\n  " + spec.replace("\n", "\n  ")
    Path(node.folder, "room.yaml").write_text(manifest)
    node.sh("aether apply -f room.yaml --wait")
    board.shows(temp=25)

    board.losses = 1
    until(lambda: board.failed_readings() == 1)
    same(board.problems(), [])

    # The checksum is that of the earlier value.
    chip.commands["fd"] = (0.0083, b"\x77" + reading[1:])
    until(board.problems)
    assert "temp" in board.problems()[0]
    board.shows(temp=25)
    chip.commands["fd"] = (0.0083, models.words(0x3333, 0x8000))
    board.shows(temp=-10)
    until(lambda: not board.problems())


@scenario
def thermometers_of_the_kernel(node):
    board = Board(node)
    tank = "28-0316a2795bff"
    pipe = "28-00000a1b2c3d"
    board.set_thermometer(tank, models.scratchpad(55.0625))
    board.set_thermometer(pipe, models.scratchpad(None))
    same(board.shell("onewire scan"), f"{pipe}\n{tank}")
    io = [
        {"variable": name, "sensor": "temperature", "chip": "ds18b20", "id": rom}
        for name, rom in [("tank", tank), ("pipe", pipe)]
    ]
    board.place(io)
    until(board.problems)
    assert "pipe" in board.problems()[0]
    board.shows(tank=55.0625, pipe=-999)
    for celsius in [85, -10.125]:
        board.set_thermometer(pipe, models.scratchpad(celsius))
        board.shows(pipe=celsius)

    output = board.place(io, {"tank": {"type": "int", "direction": "input"}})
    assert "tank are rounded" in output, output
    board.set_thermometer(tank, models.scratchpad(20.75))
    board.shows(tank=21)


@scenario
def no_pulse_or_press_is_lost(node):
    chip = models.RegisterChip({0: 0x7FFF})
    board = Board(node, i2c={0x48: chip})
    for pin in [5, 6, 7]:
        board.connect_line(pin)
    huge = {"name": "value", "byte": 0, "scale": 1e36}
    chips = [{"name": "huge", "address": 0x48, "steps": [{"write": [0], "read": 2}], "readings": [huge]}]
    io = [
        {"variable": "total", "pin": 5, "pulses": "total", "every": "100ms"},
        {"variable": "button", "pin": 6, "debounce": "20ms", "every": "500ms"},
        {"variable": "half", "pin": 7, "pulses": "total", "every": "100ms"},
        {"variable": "small", "sensor": "value", "chip": "huge", "every": "100ms"},
    ]
    types = {"total": "int", "button": "bool", "half": "double", "small": "float"}
    variables = {name: {"type": kind, "direction": "input"} for name, kind in types.items()}
    variables["presses"] = {"type": "int"}
    rise = {"triggers": [{"signal": "button", "trigger": "on_rise"}]}
    press = {"from": "watch", "internal": True, "type": "event", "event": rise, "body": "presses = presses + 1"}
    board.place(io, variables, {"press": press}, chips=chips)
    until(lambda: board.problems() == ["automaton room: the reading of small does not fit its type"])
    chip.registers[0] = 0
    until(lambda: board.problems() == [])

    node.sh("aether automaton set room total=2147483640 half=0.5")
    board.toggle(5, 100)
    board.toggle(7, 20)
    until(lambda: board.problems() == ["automaton room: the reading of total does not fit its type"])
    node.sh("aether automaton set room total=0")
    board.shows(total=50, half=10.5)

    # The automaton gets every press between two readings, and so does a wire.
    port = board.fleet.ports["mqtt"] = free_port()
    board.fleet.start_broker()
    mqtt = {"broker": f"mqtt://127.0.0.1:{port}", "topic": "button", "retain": True}
    node.apply(
        "Wire", "button", wait="Connected", allowLocal=True, to={"mqtt": mqtt}, **{"from": {"automaton": "room/button"}}
    )
    node.spawn(f"mosquitto_sub -p {port} -t button > received")
    received = Path(node.folder, "received")
    until(lambda: received.exists() and received.read_text().split() == ["false"])
    board.toggle(6, 40)
    board.shows(presses=20)
    until(lambda: received.read_text().split() == ["false"] + ["true", "false"] * 20)


@scenario
def pulses_and_presses(node):
    board = Board(node)
    board.connect_line(5)
    board.connect_line(6)
    io = [
        {"variable": "litres", "pin": 5, "pulses": "total", "every": "100ms"},
        {"variable": "button", "pin": 6, "debounce": "20ms"},
    ]
    variables = {
        "litres": {"type": "int", "direction": "input"},
        "button": {"type": "bool", "direction": "input"},
        "presses": {"type": "int"},
    }
    press = {
        "from": "watch",
        "internal": True,
        "type": "event",
        "event": {"triggers": [{"signal": "button", "trigger": "on_rise"}]},
    }
    transitions = {"press": press | {"body": "presses = presses + 1"}}
    board.place(io, variables, transitions, onChange="keep")
    board.toggle(5, 2000)
    board.shows(litres=1000)
    # Three whole presses between two readings are all seen.
    board.toggle(6, 6)
    board.shows(presses=3, button=False)

    board.place(io, variables | {"other": {"type": "int"}}, transitions, onChange="keep")
    board.toggle(5, 1)
    board.shows(litres=1001, presses=3)

    second = board.document(io[:1], {"litres": variables["litres"]})
    second["metadata"]["name"] = "second"
    board.fleet.call("PUT", "/v1/automata/second", second)
    until(
        lambda: (
            "pin 5 belongs to automaton room" in json.dumps(board.fleet.call("GET", "/v1/automata/second")["status"])
        )
    )


@scenario
def mistakes_name_their_field(node):
    board = Board(node)
    chip = {"name": "mine", "address": 0x20, "steps": [{"read": 2}], "readings": [{"name": "level", "byte": 0}]}
    mine = {"sensor": "level", "chip": "mine"}
    for item, changes, words in [
        ({"sensor": "temperature", "chip": "dht22"}, {}, ["spec.io[0].chip", "ds18b20", "spec.chips"]),
        ({"sensor": "humidity", "chip": "tmp117"}, {}, ["spec.io[0].sensor", "temperature"]),
        ({"sensor": "temperature", "chip": "ds18b20", "id": "28ff"}, {}, ["spec.io[0].id", "onewire scan"]),
        ({"sensor": "temperature", "chip": "max6675", "address": 0x20}, {}, ["spec.io[0].address", "SPI"]),
        ({"pin": 1, "pulses": "total", "debounce": "1m"}, {}, ["spec.io[0].debounce", "10s"]),
        (mine, {"readings": [{"name": "level", "byte": 1}]}, ["spec.chips[0].readings[0].byte", "0 to 1"]),
        (mine, {"checks": [{"byte": 0, "crc8": 0x31}]}, ["spec.chips[0].checks[0].byte"]),
        (mine, {"steps": [{"write": [256], "read": 2}]}, ["spec.chips[0].steps[0].write[0]", "255"]),
        (mine, {"every": "25h"}, ["spec.chips[0].every", "1ms to 24h"]),
        (mine, {"steps": [{"wait": "11s", "read": 2}]}, ["spec.chips[0].steps[0].wait", "10s"]),
    ]:
        document = board.document([{"variable": "x"} | item], chips=[chip | changes])
        status, answer = board.fleet.request("PUT", "/v1/automata/room", document)
        assert 400 <= status < 500 and all(word in json.dumps(answer) for word in words), (words, answer)


main()
