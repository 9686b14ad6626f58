"""Automata and apps on devices of both versions, their connections, and rewinds."""

import base64
import datetime
import hashlib
import json
import os
import time
from pathlib import Path

import wasmtime
from fleet import Fleet
from node import PROJECT, Collected, main, read, same, scenario, until


def lamp(limit=5, **more):
    """Its states are declared against the order of their names."""
    states = {
        "off": {"on_enter": 'setOutput("lit", false)'},
        "bright": {"on_enter": 'setOutput("lit", true)\ncount = count + 1'},
    }
    transitions = {
        "up": {"from": "off", "to": "bright", "condition": f"level > {limit}"},
        "down": {"from": "bright", "to": "off", "condition": f"level <= {limit}"},
    }
    variables = {
        "level": {"type": "int", "direction": "input"},
        "lit": {"type": "bool", "direction": "output"},
        "count": {"type": "int"},
    }
    automata = {"initial_state": "off", "states": states, "transitions": transitions} | more
    return {"version": "0.0.1", "config": {"name": "lamp"}, "automata": automata, "variables": variables}


def relay():
    source = lamp()
    source["variables"]["level"]["type"] = "bool"
    source["automata"]["transitions"]["up"]["condition"] = "level"
    source["automata"]["transitions"]["down"]["condition"] = "not level"
    return source


class Work:
    def __init__(self, fleet, name, kind="Automaton", **spec):
        self.fleet, self.name, self.kind, self.spec = fleet, name, kind, {}
        self.path = f"/v1/{'apps' if kind == 'App' else 'automata'}/{name}"
        self.apply(**spec)

    def apply(self, **changes):
        self.spec = {name: value for name, value in (self.spec | changes).items() if value is not None}
        resource = {"kind": self.kind, "metadata": {"name": self.name}, "spec": self.spec}
        self.generation = self.fleet.call("PUT", self.path, resource)["metadata"]["generation"]

    def status(self):
        return self.fleet.call("GET", self.path)["status"]

    def state(self, device=None):
        return self.fleet.request("GET", self.path + "/state" + (f"?device={device}" if device else ""))[1]

    def wait(self, device=None, **members):
        members |= {"generation": self.generation} if "device" in self.spec else {}
        try:
            return until(lambda: members.items() <= (state := self.state(device)).items() and state)
        except TimeoutError:
            raise TimeoutError(f"{self.name} has {self.state(device)} instead of {members}") from None

    def reach(self, phase, **changes):
        """Applies changes with the command line, whose success must mean that they are in effect."""
        self.spec = {name: value for name, value in (self.spec | changes).items() if value is not None}
        resource = {"kind": self.kind, "metadata": {"name": self.name}, "spec": self.spec}
        self.fleet.node.sh(f"aether apply --wait -f - <<'END'\n{json.dumps(resource)}\nEND")
        resource = self.fleet.call("GET", self.path)
        self.generation = resource["metadata"]["generation"]
        same(resource["status"]["phase"], phase)
        return self.state()

    def post(self, what, device=None, **body):
        return self.fleet.call("POST", f"{self.path}/{what}" + (f"?device={device}" if device else ""), body)

    def delete(self):
        self.fleet.call("DELETE", self.path)
        until(lambda: self.fleet.request("GET", self.path)[0] == 404)


def events(fleet, device, kind):
    return [
        each for each in fleet.call("GET", "/v1/device-timeline?devices=" + device)["items"] if each["type"] == kind
    ]


def loaded(fleet, device):
    return fleet.node.sh(f"aether device shell {device} automaton list")


def now():
    """Between two records."""
    time.sleep(0.05)
    moment = datetime.datetime.now(datetime.UTC).isoformat(timespec="milliseconds")
    time.sleep(0.05)
    return moment


@scenario
def an_automaton_follows_its_declaration(node):
    fleet = Fleet(node)
    one = fleet.linux("one", "websocket", site="a")
    two = fleet.linux("two", "websocket", site="a")
    for field, value in [("lockstep", True), ("budget", {"instructions": 500}), ("device", {"label": "a b"})]:
        spec = {"source": lamp(), "device": {"label": "site=a"}, field: value}
        node.refuses(
            "aether apply -f -",
            "spec." + field,
            json.dumps({"kind": "Automaton", "metadata": {"name": "x"}, "spec": spec}),
        )

    work = Work(fleet, "lamp", source=lamp(), device={"label": "site=a"}, inputs={"level": 2})
    for device in ["one", "two"]:
        work.wait(device, phase="Running", state="off", inputs={"level": 2})
    node.refuses("aether automaton set lamp level=7", "--device")
    node.refuses("aether automaton set lamp --device one level=x", "whole number")
    node.refuses("aether automaton trace lamp", "aether device timeline")
    assert "bright" in node.sh("aether automaton set lamp --device one level=7")
    until(lambda: work.status()["state"] == "bright=1,off=1")
    same(
        [(each["from"], each["to"], each["transition"]) for each in events(fleet, "one", "transition")],
        [("off", "bright", "up")],
    )
    assert "automaton/lamp" in node.sh("aether device placements one")

    # Neither a run nor a user's pause notices a restart of the daemon.
    work.post("control", "two", action="pause")
    fleet.restart()
    work.wait("one", phase="Running", state="bright", inputs={"level": 7}, transitions=1)
    work.wait("two", phase="Paused")
    work.post("control", "two", action="resume")

    work.apply(source=lamp(limit=6), inputs=None)
    work.wait("one", phase="Running", updated=True, state="bright", variables={"count": 1})
    work.apply(suspended=True)
    work.wait("one", phase="Paused")
    work.apply(suspended=False)
    work.wait("one", phase="Running", state="bright")

    closed = datetime.datetime.now(datetime.UTC) + datetime.timedelta(hours=12)
    fleet.declare("one", {"site": "a"}, maintenance={"windows": [{"start": f"{closed:%H:%M}", "duration": "1m"}]})
    work.apply(source=lamp(limit=8), onChange="reset")
    work.wait("two", phase="Running", updated=True)
    assert "maintenance window" in work.wait("one", phase="Running", updated=False, state="bright")["message"]
    until(lambda: work.status().get("reason") == "MaintenanceWindow")
    fleet.declare("one", {"site": "a"})
    work.wait("one", updated=True, state="off", variables={"count": 0})

    fleet.declare("one", {"site": "b"})
    until(lambda: loaded(fleet, "one") == "")
    work.apply(device=None)
    work.wait(execution="running")
    until(lambda: loaded(fleet, "two") == "")
    work.apply(device={"name": "two"})
    work.wait(phase="Running")
    one.kill()
    two.kill()
    work.wait(phase="Offline")
    work.delete()
    fleet.run("two")
    until(lambda: loaded(fleet, "two") == "")


@scenario
def devices_of_version_1_get_what_their_profile_allows(node):
    fleet = Fleet(node)
    plain = lamp()
    plain["automata"]["states"] = {"off": {}, "bright": {}}
    fleet.declare("small", {"site": "a"}, profile="avr_uno_v1")
    fleet.declare("large", {"site": "a"})
    with fleet.version1("small", "serial", refresh=1) as small, fleet.version1("large") as large:
        work = Work(fleet, "lamp", source=plain, device={"label": "site=a"})
        work.wait("small", phase="Running", state="off")
        same(small.loaded_as, "bytecode")
        same([state.name for _, state in sorted(small.engine.automaton.states.items())], ["bright", "off"])
        small.set_input("level", 9)
        until(lambda: [each["transition"] for each in events(fleet, "small", "transition")] == ["up"])

        work.apply(source=lamp())
        work.wait("large", phase="Running", updated=True)
        same(large.loaded_as, "yaml")
        assert "requires a script interpreter" in work.wait("small", phase="Refused", state="bright")["message"]
        until(lambda: work.status().get("reason") == "Refused" and work.status()["phase"] == "Running")
        work.post("inputs", "large", level=9)
        work.wait("large", outputs={"lit": True})

        # A user's pause outlasts an update, although the restore starts it and the device at first refuses to pause.
        work.post("control", "large", action="pause")
        control = large.control
        refusals = [(3, "busy")] * 2
        large.control = lambda message: refusals.pop() if refusals and message["type"] == "pause" else control(message)
        work.apply(source=lamp(limit=6))
        until(lambda: not refusals)
        work.wait("large", phase="Paused", updated=True)
        work.post("control", "large", action="resume")
        work.post("inputs", "large", level=9)
        work.wait("large", phase="Running", state="bright")

        second = Work(fleet, "second", source=lamp(error_policy="stop"), device={"name": "large"})
        assert "error policies" in second.wait(phase="Refused")["message"]
        second.apply(source=lamp())
        assert "holds one automaton, and has lamp" in second.wait(phase="Refused")["message"]
        loads = sum(each["type"] == "load" for each in large.received)
        fleet.declare("vault")
        node.kill()
        policy = {"approvals": [{"approval": "swarm/s", "kinds": ["devices"], "names": ["vault"]}]}
        node.start(policy=policy, **json.loads(read(node.folder + "/aetherd.yaml")))
        work.wait("large", phase="Running", state="bright")
        same(sum(each["type"] == "load" for each in large.received), loads)
        work.delete()
        second.wait(phase="Running", state="off")
        small.wait(lambda: small.engine.execution == 1)
    # After a power cut it has nothing.
    with fleet.version1("large") as large:
        large.wait(lambda: large.engine.execution == 2)
    # A selector is no way around the approval that a device needs.
    with fleet.version1("vault") as vault:
        second.apply(device={"label": "!site"})
        assert "metadata.approval: swarm/s" in second.wait(phase="Refused")["message"]
        same(vault.loaded_as, None)


@scenario
def a_network_is_connected_and_rewound(node):
    fleet = Fleet(node)
    fleet.linux("first", "udp")
    third = fleet.linux("third", "websocket")

    def chained(name, source, **spec):
        return Work(fleet, name, source=relay(), connections=[{"from": source + "/lit", "to": "level"}], **spec)

    with fleet.version1("second") as second:
        switch = Work(fleet, "switch", source=lamp())
        switch.wait(execution="running")
        switch.post("inputs", level=9)
        chain = [
            chained("a", "switch", device={"name": "first"}),
            chained("b", "a", device={"name": "second"}),
            chained("c", "b", device={"name": "third"}),
            chained("end", "c"),
        ]

        def reach(state, count):
            for work in chain:
                work.wait(state=state, variables={"count": count})

        reach("bright", 1)
        until(lambda: chain[3].status().get("reason") is None)
        chain[0].apply(connections=[])
        chain[0].wait(updated=True)
        then = now()
        for level, state, count in [(False, "off", 1), (True, "bright", 2), (False, "off", 2)]:
            chain[0].post("inputs", level=level)
            reach(state, count)
        connections = {each["to"]["automaton"]: each for each in fleet.call("GET", "/v1/device-connections")["items"]}
        same(
            (connections["c"]["from"]["devices"], connections["c"]["value"], connections["end"]["to"]["onNode"]),
            (["second"], False, True),
        )
        deliveries = fleet.call("GET", "/v1/device-timeline?from=" + then.replace("+00:00", "Z"))["deliveries"]
        same(
            [(each["from"]["device"], each["to"]["device"], each["value"]) for each in deliveries[-2:]],
            [("first", "second", False), ("second", "third", False)],
        )

        rewind = {"devices": ["second"], "to": then, "network": True}
        planned = fleet.call("POST", "/v1/device-rewinds", rewind | {"dryRun": True})
        same(
            [(each["device"], each["state"]) for each in planned["items"]],
            [(name, "bright") for name in ["first", "second", "third"]],
        )
        content = {"state": "bright", "variables": {"count": 1, "level": True, "lit": True}}
        same(
            planned["items"][0]["fingerprint"],
            hashlib.sha256(json.dumps(content, separators=(",", ":")).encode()).hexdigest(),
        )
        node.refuses("aether device rewind first --to -1h", "there is no history")

        # A device that refuses half way: the others are put back.
        control, second.control = (
            second.control,
            lambda message: (3, "no") if message["type"] == "restoreState" else control(message),
        )
        same(fleet.request("POST", "/v1/device-rewinds", rewind)[0], 422)
        second.control = control
        for work in chain[:3]:
            work.wait(phase="Running", state="off", variables={"count": 2})

        assert planned["fingerprint"] in node.sh(f"aether device rewind second --network --to {then}")
        for work in chain[:3]:
            work.wait(phase="Running", state="bright", variables={"count": 1}, inputs={"level": True})
        chain[3].wait(state="bright")

        third.kill()
        chain[2].wait(phase="Offline")
        pauses = sum(each["type"] == "pause" for each in second.received)
        node.refuses(f"aether device rewind second --network --to {then}", "device third is offline")
        same(sum(each["type"] == "pause" for each in second.received), pauses)
        # It starts anew after its reset, and is given the current value.
        fleet.run("third")
        chain[2].wait(phase="Running", state="bright")


@scenario
def a_device_carries_its_own_connections(node):
    fleet = Fleet(node)
    fleet.linux("one")
    here = {"name": "one"}
    switch = Work(fleet, "switch", source=lamp(), device=here)
    follower = Work(fleet, "follower", source=relay(), device=here, connections=[{"from": "switch/lit", "to": "level"}])
    for work in switch, follower:
        work.wait(phase="Running")
    until(lambda: "connections" in node.sh("aether device shell one files list"))
    then = now()
    for level, state, count in [(9, "bright", 1), (0, "off", 1), (9, "bright", 2)]:
        switch.post("inputs", level=level)
        follower.wait(state=state, variables={"count": count})
    deliveries = fleet.call("GET", "/v1/device-timeline?from=" + then.replace("+00:00", "Z"))["deliveries"]
    same([each["value"] for each in deliveries][-3:], [True, False, True])
    node.sh(f"aether device rewind one --network --to {then}")
    follower.wait(phase="Running", state="off", variables={"count": 0}, inputs={"level": False})
    switch.post("inputs", level=9)
    follower.wait(state="bright", variables={"count": 1})

    follower.apply(connections=[])
    follower.wait(updated=True)
    follower.post("inputs", level=False)
    follower.wait(state="off")

    for message, spec in {
        "only with spec.device": {"io": [{"variable": "lit", "pin": 1}]},
        "accepted: a bool for pin": {"device": here, "io": [{"variable": "level", "pin": 1}]},
        "pin, analog, sensor or pwm": {"device": here, "io": [{"variable": "lit"}]},
        "spec.io[0].pull has no effect": {"device": here, "io": [{"variable": "lit", "pin": 1, "pull": "up"}]},
        "spec.retain[0]": {"device": here, "retain": ["cuont"]},
    }.items():
        resource = {"kind": "Automaton", "metadata": {"name": "wrong"}, "spec": spec | {"source": lamp()}}
        node.refuses("aether apply -f -", message, json.dumps(resource))
    switch.apply(io=[{"variable": "lit", "pin": 1}])
    until(lambda: "lit: the board has no pin 1" in json.dumps(switch.status()))


@scenario
def the_example_airs_each_house(node):
    fleet = Fleet(node)
    for name in ["east", "west"]:
        fleet.linux(name, site="a")
    node.sh(
        f"aether apply -f {PROJECT}/Examples/devices/greenhouse.yaml; aether wait automaton greenhouse-vent --for condition=Ready"
    )
    node.sh("aether automaton control greenhouse-air --device west pause")
    node.sh("aether automaton set greenhouse-air --device east --variables temp=33")

    def vents():
        return [each.get("state") for each in fleet.call("GET", "/v1/automata/greenhouse-vent/devices")["items"]]

    def sources():
        return {each["cause"].get("device") for each in events(fleet, "west", "input") if "cause" in each}

    until(lambda: vents()[0] == "airing")
    # What the daemon's own automaton sends may still be on its way.
    until(lambda: None in sources())
    same(sources(), {"west", None})
    node.sh("aether automaton set greenhouse-watch storm=true")
    until(lambda: vents() == ["closed", "closed"])


@scenario
def an_update_sets_no_counter_back(node):
    def counter(period):
        timed = {"mode": "every", "delay_ms": period}
        step = {"from": "off", "internal": True, "type": "timed", "timed": timed, "body": "count = count + 1"}
        return lamp(transitions={"step": step})

    fleet = Fleet(node)
    fleet.linux("one", "websocket")
    work = Work(fleet, "lamp", source=counter("10ms"), tick="10ms", device={"name": "one"})
    for period in ["11ms", "10ms"] * 4:
        work.wait(state="off")
        work.apply(source=counter(period))
    work.wait(state="off")
    counts = [each["value"] for each in events(fleet, "one", "variable")]
    same(counts, sorted(counts))


@scenario
def an_update_keeps_variables_whose_type_becomes_wider(node):
    def typed(level, count):
        source = lamp()
        source["variables"]["level"]["type"] = level
        source["variables"]["count"] = {"type": count, "direction": "output"}
        return source

    fleet = Fleet(node)
    fleet.linux("one", "websocket")
    work = Work(fleet, "lamp", source=typed("int", "int"), device={"name": "one"})
    for level, state in [(0, "off"), (9, "bright"), (3, "off")]:
        work.wait()
        until(lambda: work.status().get("phase") == "Running")
        work.post("inputs", level=level)
        work.wait(state=state)
    work.reach("Running", source=typed("double", "int64"))
    work.wait(state="off", inputs={"level": 3}, outputs={"lit": False, "count": 1})


@scenario
def no_wire_leads_to_an_input_that_a_sensor_writes(node):
    fleet = Fleet(node)
    node.spawn("aether device simulate --count 1 >>log 2>&1")
    fleet.wait("sim-0")
    sensor = [{"variable": "level", "sensor": "temperature"}]
    spec = {"source": lamp(), "device": {"name": "sim-0"}}
    automaton = {"kind": "Automaton", "metadata": {"name": "lamp"}, "spec": spec | {"io": sensor}}
    ends = {"from": {"webhook": {}}, "to": {"automaton": "lamp/level"}}
    wire = {"kind": "Wire", "metadata": {"name": "in"}, "spec": ends}
    refusal = "spec.io binds to a sensor"
    node.refuses("aether apply -f -", refusal, json.dumps([wire, automaton]))
    work = Work(fleet, "lamp", **automaton["spec"])
    node.refuses("aether apply -f -", refusal, json.dumps(wire))

    # A total of pulses may be set. A wire whose input gets a sensor later says so, and can still be edited.
    work.apply(io=[{"variable": "level", "pin": 3, "pulses": "total"}])
    node.apply("Wire", "in", wait="Connected", **ends)
    work.apply(io=sensor)
    until(lambda: refusal in node.get("wire in")["status"].get("message", ""))
    node.apply("Wire", "in", wait="Stopped", stopped=True, **ends)


@scenario
def an_update_repeats_no_transition(node):
    def ring(period):
        timed = {"mode": "after", "delay_ms": period}
        steps = {name: {"from": name, "to": after, "type": "timed", "timed": timed} for name, after in ["ab", "bc", "ca"]}
        return lamp(initial_state="a", states={name: {} for name in "abc"}, transitions=steps)

    fleet = Fleet(node)
    fleet.linux("one", "websocket")
    work = Work(fleet, "lamp", source=ring("10ms"), tick="10ms", device={"name": "one"})
    for period in ["11ms", "10ms"] * 6:
        work.wait(phase="Running")
        work.apply(source=ring(period))
    work.wait(phase="Running")
    steps = events(fleet, "one", "transition")
    same([each["from"] for each in steps[1:]], [each["to"] for each in steps[:-1]])


@scenario
def a_fleet_has_a_short_status(node):
    count = int(os.environ.get("AETHER_DEVICES", "24"))
    fleet = Fleet(node)
    node.spawn(f"aether device simulate --count {count} --label site=a >>simulated.log 2>&1")
    for _ in range(600):
        if sum(each.get("phase") == "Online" for each in fleet.devices().values()) == count:
            break
        time.sleep(0.1 + count / 1000)

    def processor_time():
        return sum(map(int, read(f"/proc/{node.daemon.pid}/stat").split()[13:15])) / os.sysconf("SC_CLK_TCK")

    before, revisions = processor_time(), set()
    work = Work(fleet, "lamp", source=lamp(), device={"label": "site=a"})

    def runs_everywhere():
        resource = fleet.call("GET", work.path)
        revisions.add(resource["metadata"]["revision"])
        return resource["status"].get("devices", {}).get("running") == count

    until(runs_everywhere)
    print(
        f"placed on {count} devices with {processor_time() - before:.2f} s of the daemon, in {len(revisions)} revisions seen"
    )
    same((len(work.status()["placements"]), len(fleet.call("GET", work.path + "/devices")["items"])), (16, count))


ECHO = """(module
  (import "env" "msg_subscribe" (func $subscribe (param i32) (result i32)))
  (import "env" "msg_recv" (func $receive (param i32 i32 i32 i32) (result i32)))
  (import "env" "msg_publish" (func $publish (param i32 i32 i32) (result i32)))
  (memory (export "memory") 1)
  (data (i32.const 16) "echo.cmd\\00echo.evt\\00")
  (func (export "main") (result i32)
    (if (call $subscribe (i32.const 16)) (then (return (i32.const 7))))
    (loop $again
      (drop (call $publish (i32.const 25) (i32.const 64)
        (call $receive (i32.const 16) (i32.const 64) (i32.const 256) (i32.const -1))))
      (br $again))
    (i32.const 0)))"""


@scenario
def an_update_loses_no_message_of_a_wire(node):
    fleet = Fleet(node, mqtt=True)
    fleet.linux("one", "websocket")
    work = Work(fleet, "lamp", source=lamp(), device={"name": "one"})
    ends = {"from": {"mqtt": {"broker": fleet.servers["mqtt"], "topic": "level"}}, "to": {"automaton": "lamp/level"}}
    node.apply("Wire", "in", wait="Connected", allowLocal=True, **ends)
    numbers = "for n in $(seq 300); do echo $n; sleep 0.01; done"
    node.spawn(f"sh -c '{numbers} | mosquitto_pub -p {fleet.ports['mqtt']} -q 1 -t level -l'")
    until(lambda: work.state()["inputs"]["level"])
    for limit in range(6, 16):
        work.apply(source=lamp(limit))
        work.wait()
    work.wait(inputs={"level": 300})
    until(lambda: node.get("wire in")["status"]["value"] == 300)
    same(node.get("wire in")["status"]["values"], 300)


@scenario
def apps_follow_the_rules_of_the_node(node):
    fleet = Fleet(node, apps={"allowUnsigned": True})
    fleet.linux("one", "websocket")
    source = {"data": base64.b64encode(wasmtime.wat2wasm(ECHO)).decode()}
    app = Work(
        fleet, "echo", "App", source=source, device={"name": "one"}, capabilities=["ipc"], trust={"unsigned": "refuse"}
    )
    until(lambda: app.status().get("reason") == "Untrusted")
    app.apply(trust=None)
    same(app.wait(phase="Running")["capabilities"]["granted"], ["ipc"])
    until(lambda: node.result("aether app send echo hello").stdout == "hello\n")
    assert "stopped" in node.sh("aether app stop echo")
    assert "running" in node.sh("aether app start echo")
    node.refuses("aether app logs echo", "aether device logs")
    spec = app.spec | {"quotas": {"fuel": 5}}
    node.refuses(
        "aether apply -f -", "spec.quotas.fuel", json.dumps({"kind": "App", "metadata": {"name": "echo"}, "spec": spec})
    )
    app.apply(capabilities=[])
    app.wait(phase="Failed", updated=True)
    app.delete()
    until(lambda: "echo" not in node.sh("aether device shell one app list"))

    # The right to automata is not a right to devices.
    token = node.sh("aether user add bob >&2; aether user allow bob --kinds automata >&2; aether user token bob")
    for device, expected in [(None, 201), ({"name": "one"}, 403), ({"label": "site"}, 403)]:
        resource = {
            "kind": "Automaton",
            "metadata": {"name": "x"},
            "spec": {"source": lamp()} | ({"device": device} if device else {}),
        }
        same(fleet.request("PUT", "/v1/automata/x", resource, {"authorization": "Bearer " + token})[0], expected)


@scenario
def a_retained_message_is_no_event_on_a_device(node):
    fleet = Fleet(node, mqtt=True)
    fleet.linux("one", "websocket")
    event = {"triggers": [{"signal": "level", "trigger": "on_write"}]}
    press = {"from": "off", "internal": True, "type": "event", "event": event}
    work = Work(fleet, "lamp", source=lamp(transitions={"press": press}), device={"name": "one"})
    work.wait(state="off")
    publish = f"mosquitto_pub -p {fleet.ports['mqtt']} -q 1 -t level"
    node.sh(publish + " -r -m 7")
    ends = {"from": {"mqtt": {"broker": fleet.servers["mqtt"], "topic": "level"}}, "to": {"automaton": "lamp/level"}}
    node.apply("Wire", "in", wait="Connected", allowLocal=True, **ends)
    work.wait(inputs={"level": 7}, transitions=0)
    node.sh(publish + " -m 8")
    work.wait(inputs={"level": 8}, transitions=1)


@scenario
def wires_reach_an_automaton_on_a_device(node):
    fleet = Fleet(node, mqtt=True)
    one, port = fleet.linux("one", "websocket", site="a"), fleet.ports["mqtt"]
    fleet.linux("two", "websocket", site="a")
    source = lamp()
    source["variables"]["lit"]["safe"] = False
    work = Work(fleet, "lamp", source=source, device={"label": "site=a"})
    broker = {"broker": fleet.servers["mqtt"]}
    inward = {"from": {"mqtt": broker | {"topic": "level"}}, "to": {"automaton": "lamp/level"}, "allowLocal": True}
    outward = {"from": {"automaton": "lamp/lit"}, "to": {"mqtt": broker | {"topic": "lit"}}, "allowLocal": True}
    node.apply("Wire", "in", wait=None, **inward)
    until(lambda: "name one of its devices" in node.sh("aether get wire in -o json"))
    lit = Collected(node.spawn(f"mosquitto_sub -p {port} -t lit", stdout=-1).stdout)
    node.apply("Wire", "in", wait="Connected", device="one", **inward)
    node.apply("Wire", "out", wait="Connected", device="one", **outward)

    node.sh(f"mosquitto_pub -p {port} -q 1 -t level -l", "9\n0\n" * 20 + "9\n")
    work.wait("one", state="bright", transitions=41)
    work.wait("two", state="off", transitions=0)
    lit.until(lambda _: lit.seen.count("true\n") == 21)
    one.kill()
    lit.until(lambda line: line == "false\n")
    fleet.run("one")
    until(lambda: node.get("wire in")["status"]["phase"] == "Connected")
    node.sh(f"mosquitto_pub -p {port} -t level -m 8")
    lit.until(lambda line: line == "true\n")


def heater(script=""):
    """Counts its starts. Its output is on by default, so that only the safe value turns it off."""
    automata = {
        "states": {"on": {"on_enter": "starts = starts + 1 " + script}, "idle": {}},
        "transitions": {"done": {"from": "on", "to": "idle", "condition": "warm"}},
    }
    variables = {
        "warm": {"type": "bool", "direction": "input"},
        "heat": {"type": "bool", "direction": "output", "default": True, "safe": False},
        "starts": {"type": "int"},
    }
    return {"config": {"name": "heater"}, "automata": automata | {"initial_state": "on"}, "variables": variables}


@scenario
def a_stopped_automaton_never_starts(node):
    fleet = Fleet(node)
    device = fleet.linux("one", "websocket")
    here = Work(fleet, "here", source=heater(), stopped=True)
    there = Work(fleet, "there", retain=[], source=heater(), stopped=True, device={"name": "one"})

    here_uid = fleet.call("GET", here.path)["metadata"]["uid"]

    def expect(work, phase, starts, **changes):
        state = work.reach(phase, **changes)
        same((work.name, state["outputs"], state["variables"]), (work.name, {"heat": phase != "Stopped"}, {"starts": starts}))

    for work in [here, there]:
        expect(work, "Stopped", 0)
        expect(work, "Stopped", 0, source=heater("local a"))
        expect(work, "Running", 1, stopped=False)
        expect(work, "Stopped", 1, stopped=True, source=heater("local b"))
        expect(work, "Stopped", 1, source=heater("local c"), onChange="restart")
    # A crash loses the changes of the last second.
    snapshot = Path(node.root, "automata/snapshots", here_uid + ".snapshot")
    until(lambda: snapshot.exists() and b"local c" in snapshot.read_bytes())
    fleet.restart()
    for work in [here, there]:
        work.wait(outputs={"heat": False})
        expect(work, "Stopped", 1)
    node.refuses("aether start automaton/there", "spec.stopped")
    node.refuses("aether automaton control there force on", "spec.stopped")

    # The removal of the field is remembered for a device that is offline.
    device.kill()
    there.wait(phase="Offline")
    there.apply(stopped=None)
    until(lambda: there.status()["phase"] == "Pending")
    fleet.restart()
    device = fleet.run("one")
    there.wait(phase="Running", outputs={"heat": True})

    node.sh("aether start automaton/here")
    assert "stopped" not in fleet.call("GET", here.path)["spec"]
    same(here.state()["variables"], {"starts": 2})
    assert "identical" in node.sh("aether automaton trace here | aether automaton replay -")
    expect(here, "Stopped", 2)
    same(here.post("control", action="restart")["variables"], {"starts": 1})

    # One that has ended by itself becomes safe too, and a reset of its device does not start it.
    here.spec.pop("stopped")
    for work in [here, there]:
        work.post("inputs", warm=True)
        work.wait(execution="stopped", outputs={"heat": True})
        same(work.reach("Stopped", stopped=True)["outputs"], {"heat": False})
    device.kill()
    fleet.run("one")
    there.wait(phase="Stopped", execution="loaded", outputs={"heat": False}, variables={"starts": 0})


@scenario
def a_stopped_app_never_starts(node):
    fleet = Fleet(node, apps={"allowUnsigned": True})
    device = fleet.linux("one", "websocket")
    source = {"data": base64.b64encode(wasmtime.wat2wasm(ECHO)).decode()}
    other = {"data": base64.b64encode(wasmtime.wat2wasm(ECHO.replace("256", "128"))).decode()}

    here = Work(fleet, "here", "App", source=source, capabilities=["ipc"], stopped=True)
    same(here.reach("Stopped")["starts"], 0)
    same(here.reach("Running", stopped=None, autostart=False)["starts"], 1)
    same(here.reach("Stopped", stopped=True, arguments=["a"])["starts"], 1)
    same(here.reach("Stopped", source=other, autostart=None)["starts"], 1)
    same(here.post("control", action="stop")["state"], "stopped")
    fleet.restart()
    same(here.reach("Stopped")["starts"], 1)
    for path, body in [(here.path + "/control", {"action": "restart"}), ("/api/v1/apps/start?name=here", None)]:
        here.reach("Stopped")
        fleet.call("POST", path, body)
        same(here.state()["state"], "running")
        assert "stopped" not in fleet.call("GET", here.path)["spec"]

    # Without the capability, each start ends with a failure.
    for limit in [0, 2]:
        failing = Work(fleet, f"limit{limit}", "App", source=source, restart={"limit": limit, "delay": "10ms"})
        same(failing.wait(state="failed")["starts"], limit + 1)
    failing.reach("Stopped", stopped=True)
    both = {"kind": "App", "metadata": {"name": "x"}, "spec": {"source": source, "restart": {"limit": 1, "maxRetries": 3}}}
    node.refuses("aether apply -f -", "both limit and maxRetries", json.dumps(both))

    def failures():
        return "exited with code 7" in node.sh("aether device timeline one")

    there = Work(fleet, "echo", "App", source=source, device={"name": "one"}, stopped=True)
    there.reach("Stopped")
    there.reach("Stopped", source=other)
    device.kill()
    fleet.run("one")
    there.wait(phase="Stopped")
    node.refuses("aether app start echo", "spec.stopped")
    assert not failures()
    there.apply(stopped=None)
    until(failures)
    there.reach("Stopped", stopped=True)
    there.reach("Running", stopped=None, capabilities=["ipc"], autostart=False)
    there.reach("Stopped", stopped=True)


if __name__ == "__main__":
    main()
