"""The engine of an Aetherium Automata device, for `aetherium_v1.Device`. Scripts run in a `lua5.4` process.

Left out: jitter, dynamic weights and hardware.
"""

import operator
import random
import re
import struct
import subprocess
from dataclasses import dataclass, field

import yaml

VOID, BOOL, INT32, INT64, FLOAT32, FLOAT64, STRING, BINARY = range(8)
INPUT, OUTPUT, INTERNAL = 1, 2, 3
UNLOADED, LOADED, RUNNING, PAUSED, STOPPED = range(5)
CHANGE, RISE, FALL, THRESHOLD, MATCH = range(1, 6)
COMPARISONS = [None, operator.eq, operator.ne, operator.lt, operator.le, operator.gt, operator.ge]
LEVELS = {"trace": 0, "debug": 1, "info": 2, "warn": 3, "warning": 3, "error": 4}


def coerce(kind, value):
    if kind == BOOL:
        return value in ("true", "yes", "1") if isinstance(value, str) else bool(value)
    if kind in (INT32, INT64):
        half = 1 << (31 if kind == INT32 else 63)
        return (int(float(value) if isinstance(value, str) else value or 0) + half) % (2 * half) - half
    if kind == FLOAT32:
        return struct.unpack("f", struct.pack("f", float(value or 0)))[0]
    if kind == FLOAT64:
        return float(value or 0)
    if kind == STRING:
        return "" if value is None else str(value)
    return bytes(value or b"") if kind == BINARY else None


@dataclass
class Variable:
    id: int
    type: int
    direction: int
    name: str
    initial: object
    value: object = None
    previous: object = None
    changed: bool = False


@dataclass
class State:
    id: int
    name: str
    on_enter: str = ""
    body: str = ""
    on_exit: str = ""


@dataclass
class Transition:
    id: int
    source: int
    target: int
    kind: str
    priority: int = 0
    enabled: bool = True
    weight: int = 100
    delay: int = 0
    condition: str = ""
    body: str = ""
    triggered: str = ""
    # Each (signal, trigger, comparison, threshold or pattern).
    triggers: list = field(default_factory=list)
    require_all: bool = False


@dataclass
class Automaton:
    name: str
    initial: int
    variables: dict
    states: dict
    transitions: list


def merged(node):
    """A map may be written as a list of maps with one key, or of maps with an `id`."""
    if not isinstance(node, list):
        return node or {}
    result = {}
    for entry in node:
        result.update({entry["id"]: entry} if "id" in entry else entry)
    return result


def milliseconds(entry):
    for key, bare in (("delay_ms", 1), ("delayMs", 1), ("after", 1000)):
        if key in entry:
            number, unit = re.fullmatch(r"([\d.]+)\s*(ms|s|m|h|)", str(entry[key])).groups()
            return int(float(number) * {"": bare, "ms": 1, "s": 1000, "m": 60000, "h": 3600000}[unit])
    return 0


def trigger_from_yaml(entry):
    kinds = ["change", "rise", "fall", "threshold", "match"]
    kind = kinds.index(entry.get("trigger", "change").removeprefix("on_")) + 1
    threshold = entry.get("threshold", {})
    comparison = ["==", "!=", "<", "<=", ">", ">=", "eq", "ne", "lt", "le", "gt", "ge"].index(
        threshold.get("operator", threshold.get("op", ">"))
    )
    return entry["signal"], kind, comparison % 6 + 1, float(threshold.get("value", 0))


def transition_from_yaml(number, entry, ids):
    result = Transition(number, ids[entry["from"]], ids[entry["to"]], "classic", entry.get("priority", 0))
    result.enabled, result.weight = entry.get("enabled", True), int(entry.get("weight", 1) * 100)
    result.body, result.triggered = entry.get("body", ""), entry.get("triggered", "")
    kind, condition = entry.get("type"), entry.get("condition", "")
    if kind in ("timed", "timer"):
        timed = merged(entry.get("timed", entry))
        result.kind = "timeout" if timed.get("mode") == "timeout" else "after"
        result.delay, condition = milliseconds(timed), timed.get("condition", condition)
    elif kind in ("event", "signal"):
        event = entry["event"]
        event = {"triggers": [{"signal": event}]} if isinstance(event, str) else merged(event)
        result.kind, result.triggers = "event", [trigger_from_yaml(each) for each in event["triggers"]]
        result.require_all, condition = event.get("require_all", False), event.get("condition", "")
    elif kind in ("immediate", "epsilon", "probabilistic", "random"):
        result.kind, condition = "immediate", ""
        if "probabilistic" in entry:
            result.weight = int(entry["probabilistic"].get("weight", 1) * 100)
    result.condition = str(condition).lower() if isinstance(condition, bool) else str(condition)
    return result


def from_yaml(text):
    types = {"bool": BOOL, "boolean": BOOL, "int": INT32, "int32": INT32, "int64": INT64, "long": INT64}
    types |= {"float": FLOAT32, "float32": FLOAT32, "double": FLOAT64, "float64": FLOAT64}
    types |= {"binary": BINARY, "bytes": BINARY}
    directions = {"input": INPUT, "in": INPUT, "output": OUTPUT, "out": OUTPUT}
    root = merged(yaml.safe_load(text))
    automata = merged(root["automata"])
    variables, states = {}, {}

    def declare(name, kind, direction, default=None):
        kind = types.get(kind, STRING)
        variables.setdefault(name, Variable(len(variables) + 1, kind, direction, name, coerce(kind, default)))

    for entry in root.get("variables") or []:
        direction = directions.get(entry.get("direction"), INTERNAL)
        declare(entry["name"], entry.get("type"), direction, entry.get("default"))
    for number, (name, entry) in enumerate(merged(automata["states"]).items(), 1):
        entry = merged(entry)
        body = entry.get("code", entry.get("on_tick", ""))
        states[number] = State(number, name, entry.get("on_enter", ""), body, entry.get("on_exit", ""))
        for key, direction in (("inputs", INPUT), ("outputs", OUTPUT), ("variables", INTERNAL)):
            for declaration in entry.get(key) or []:
                variable, _, kind = declaration.partition(":")
                declare(variable, kind, direction)
    ids = {state.name: state.id for state in states.values()}
    entries = merged(automata.get("transitions")).values()
    transitions = [transition_from_yaml(number, merged(entry), ids) for number, entry in enumerate(entries, 1)]
    initial = ids[automata["initial_state"]] if "initial_state" in automata else 1
    return Automaton(merged(root.get("config")).get("name", ""), initial, variables, states, transitions)


LUA = r"""
local values, changes
local function hex(text) return (tostring(text):gsub(".", function(c) return ("%02x"):format(c:byte()) end)) end
local function say(what, name, value)
  io.write(what, " ", hex(name), " ", math.type(value) or type(value), " ",
    hex(math.type(value) == "float" and ("%.17g"):format(value) or value), "\n")
end
function value(name)
  if values[name] == nil then error("Unknown variable: " .. name) end
  return _G[name]
end
function setVal(name, new) value(name); _G[name] = new end
function check(name) return changes[name] end
function log(level, text) say("log", level, text) end
function print(...) end
function clamp(x, low, high) return math.max(low, math.min(high, x)) + 0.0 end
getVal, getInput, emit, setOutput, changed, rand = value, value, setVal, setVal, check, math.random
function run_script(source, time, given, flags)
  values, changes, now = given, flags, function() return time end
  for name, each in pairs(values) do _G[name] = each end
  local script, problem = load(source)
  local ok, result = pcall(script or function() error(problem) end)
  for name in pairs(values) do say("set", name, _G[name]) end
  say("end", ok, ok and not not result or not ok and tostring(result))
  io.flush()
end
for line in io.lines() do load(line)() end
"""


def literal(value):
    if isinstance(value, (str, bytes)):
        return '"' + "".join(f"\\x{byte:02x}" for byte in (value.encode() if isinstance(value, str) else value)) + '"'
    return {"inf": "1/0", "-inf": "-1/0", "nan": "0/0", "none": "false"}.get(str(value).lower(), str(value).lower())


class Engine:
    """Tells what happens by `emit(message type, **fields)`. `clock` gives milliseconds."""

    def __init__(self, emit, clock):
        self.emit, self.clock = emit, clock
        self.automaton, self.lua = None, None
        self.execution, self.run, self.state = UNLOADED, 0, 0
        self.started = self.entered = self.paused = self.ticks = self.transitions = self.errors = 0
        self.is_first_tick = False
        self.random = random.Random(1)

    @property
    def variables(self):
        return self.automaton.variables if self.automaton else {}

    def close(self):
        if self.lua:
            self.lua.kill()
            self.lua.communicate()
        self.lua = None

    def load(self, automaton, run, replace):
        for variable in automaton.variables.values():
            old = None if replace else self.variables.get(variable.name)
            kept = old and (old.type, old.direction) == (variable.type, variable.direction)
            variable.value = old.value if kept else variable.initial
        self.close()
        self.automaton, self.run, self.execution, self.state = automaton, run, LOADED, automaton.initial

    def write(self, variable, value):
        value = coerce(variable.type, value)
        variable.previous, variable.changed, variable.value = variable.value, value != variable.value, value
        if variable.changed and variable.direction == OUTPUT:
            fields = {"variable": variable.id, "name": variable.name, "value": (variable.type, value)}
            self.emit("output", run=self.run, time=self.clock(), **fields)

    def script(self, source, is_condition=False):
        if not source.strip():
            return True
        if is_condition:
            source = f"return ({source}\n)".replace("&&", " and ").replace("||", " or ").replace("!=", "~=")
        self.lua = self.lua or subprocess.Popen(
            ["lua5.4", "-e", LUA], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        )
        values = ",".join(f"[{literal(name)}]={literal(each.value)}" for name, each in self.variables.items())
        flags = ",".join(f"[{literal(name)}]={literal(each.changed)}" for name, each in self.variables.items())
        print(f"run_script({literal(source)},{self.clock()},{{{values}}},{{{flags}}})", file=self.lua.stdin, flush=True)
        for line in self.lua.stdout:
            what, name, kind, value = line.rstrip("\n").split(" ")
            name, raw = bytes.fromhex(name).decode(), bytes.fromhex(value)
            text = raw.decode(errors="replace")
            value = {"integer": int, "float": float, "boolean": "true".__eq__}.get(kind, str)(text)
            if what == "log":
                self.emit("debug", level=LEVELS.get(name, 2), origin="lua", text=text, time=self.clock())
            elif what == "set":
                variable = self.variables[name]
                value = raw if variable.type == BINARY else value
                if variable.direction != INPUT and kind != "nil" and coerce(variable.type, value) != variable.value:
                    self.write(variable, value)
            else:
                if name == "false" and not is_condition:
                    self.errors += 1
                    self.emit("error", code=1, text=text, run=self.run, related=None)
                return value is True
        raise EOFError("lua5.4 has ended")

    def enter(self, state):
        self.state, self.entered, self.is_first_tick = state, self.clock(), True
        self.script(self.automaton.states[state].on_enter)

    def start(self, state=None):
        self.started, self.ticks, self.transitions, self.errors = self.clock(), 0, 0, 0
        self.execution = RUNNING
        self.enter(self.automaton.initial if state is None else state)

    def stop(self):
        if self.execution in (RUNNING, PAUSED):
            self.script(self.automaton.states[self.state].on_exit)
            self.execution = STOPPED

    def pause(self):
        self.execution, self.paused = PAUSED, self.clock()

    def resume(self):
        self.execution, self.entered = RUNNING, self.entered + self.clock() - self.paused

    def reset(self):
        was_running = self.execution == RUNNING
        self.stop()
        for variable in self.variables.values():
            variable.value, variable.changed = variable.initial, False
        self.execution, self.state = LOADED, self.automaton.initial
        if was_running:
            self.start()

    def restore(self, state, values):
        self.state, self.entered, self.paused = state, self.clock(), self.clock()
        for name, (_, value) in values:
            if name in self.variables and self.variables[name].direction != INPUT:
                self.write(self.variables[name], value)
        self.execution = PAUSED if self.execution == PAUSED else RUNNING

    def is_triggered(self, signal, trigger, comparison, operand):
        variable = self.variables.get(signal)
        if not variable:
            return False
        if trigger == THRESHOLD:
            return (variable.changed or self.is_first_tick) and COMPARISONS[comparison](variable.value, operand)
        tests = {CHANGE: True, RISE: variable.value, FALL: not variable.value, MATCH: variable.value == operand}
        return variable.changed and bool(tests[trigger])

    def is_enabled(self, transition):
        if transition.kind in ("after", "timeout") and self.clock() - self.entered < transition.delay:
            return False
        combine = all if transition.require_all else any
        if transition.kind == "event" and not combine(self.is_triggered(*each) for each in transition.triggers):
            return False
        return self.script(transition.condition, is_condition=True)

    def resolve(self, outgoing):
        for priority in sorted({each.priority for each in outgoing}):
            group = [each for each in outgoing if each.priority == priority]
            candidates = [each for each in group if self.is_enabled(each)]
            candidates = [each for each in candidates if each.kind != "timeout"] or candidates
            weights = [each.weight for each in candidates]
            if any(weight != 100 for weight in weights) and sum(weights) > 0:
                return self.random.choices(candidates, weights)[0]
            if candidates:
                return candidates[0]
            if any(each.kind in ("after", "timeout") for each in group):
                break
        return None

    def tick(self):
        if self.execution != RUNNING:
            return
        self.ticks += 1
        outgoing = [each for each in self.automaton.transitions if each.source == self.state and each.enabled]
        chosen = self.resolve(outgoing)
        self.is_first_tick = False
        if chosen:
            for source in (self.automaton.states[self.state].on_exit, chosen.body, chosen.triggered):
                self.script(source)
            self.transitions += 1
            self.enter(chosen.target)
            fields = {"run": self.run, "transition": chosen.id, "time": self.clock()}
            self.emit("stateChange", **fields, **{"from": chosen.source, "to": chosen.target})
            self.emit("transitionFired", **fields)
        elif outgoing:
            self.script(self.automaton.states[self.state].body)
        else:
            self.execution = STOPPED
        for variable in self.variables.values():
            variable.changed = False
