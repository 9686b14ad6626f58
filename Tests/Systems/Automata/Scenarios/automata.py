"""Edits of running automata, systems on a node, readings and tests, through the command line."""

import json
import os
import subprocess
import time
from datetime import datetime
from pathlib import Path

from node import PATIENCE, PROJECT, Collected, main, read, same, scenario, until, write

LAMP = """config: {name: lamp}
automata:
  states:
    dark: {on_enter: light = false}
    lit: {on_enter: light = true uses = uses + 1}
  transitions:
    press: {from: dark, to: lit, type: event, event: {triggers: [{signal: button, trigger: on_rise}]}}
    late: {from: lit, to: dark, type: timed, after: 5m}
variables:
  button: {type: bool, direction: input}
  level: {type: double, direction: input}
  light: {type: bool, direction: output, safe: false}
  uses: {type: int}
"""

DICE = """config: {name: dice}
automata:
  states: {roll: {}}
  transitions:
    again: {from: roll, to: roll, type: event, event: asked, body: "face = asked * 1000 + math.random(sides)"}
variables:
  asked: {type: int, direction: input}
  sides: {type: int, direction: input, default: 1}
  face: {type: int, direction: output}
"""

PLAYER = """config: {name: player, type: folder, location: scripts}
automata:
  states: {play: {}}
  transitions:
    next: {from: play, to: play, type: event, event: face}
variables:
  face: {type: int, direction: input}
  round: {type: int, direction: output}
"""

GAME = """system:
  name: game
  tick: 100ms
  seed: 7
  automata:
    dice: {source: dice.yaml, inputs: {sides: 900}}
    player: {source: player.yaml}
  wiring:
    - {from: player.out.round, to: dice.in.asked}
    - {from: dice.out.face, to: player.in.face, feedback: true}
"""

WIRE = """---
kind: Wire
metadata: {name: score}
spec: {from: {automaton: game-dice/face}, to: {mqtt: {topic: game/score}}}
"""


def put(node, name, text):
    os.makedirs(os.path.dirname(f"{node.folder}/{name}"), exist_ok=True)
    write(f"{node.folder}/{name}", text)


def put_game(node):
    put(node, "dice.yaml", DICE)
    put(node, "player.yaml", PLAYER)
    put(
        node,
        "scripts/play.lua",
        "function on_enter() if round < 3 then round = round + 1 end end\n",
    )
    put(node, "scripts/next.lua", "function body() end\n")
    put(node, "game.yaml", GAME)


def state(node, name):
    return json.loads(node.sh(f"aether automaton state {name} -o json"))


def listen(node, name):
    events = Collected(
        node.spawn(f"aether automaton events {name}", stdout=subprocess.PIPE).stdout
    )
    events.until(lambda line: '"state"' in line)
    return events


def lines(text, kind):
    return [
        line for line in map(json.loads, text.splitlines()) if line.get("kind") == kind
    ]


@scenario
def edits_keep_the_state_and_outputs_end_safe(node):
    node.start()
    connections = [{"from": "lamp/light", "to": "button"}]
    follower = {
        "kind": "Automaton",
        "metadata": {"name": "next"},
        "spec": {"source": LAMP, "connections": connections},
    }
    put(node, "lamp.yaml", f"{json.dumps(follower)}\n---\n{LAMP}")
    node.sh(
        "aether apply -f lamp.yaml && aether wait automaton lamp && aether automaton set lamp button=true"
    )
    until(lambda: node.get("automaton lamp")["status"]["state"] == "lit")
    put(node, "lamp.yaml", "# the hall\n" + LAMP)
    same(node.sh("aether apply --dry-run -f lamp.yaml"), "automaton lamp valid")
    put(node, "lamp.yaml", LAMP.replace("5m", "9m").replace("level", "height"))
    notice = node.sh("aether apply --dry-run -f lamp.yaml")
    assert (
        "changes timers late" in notice
        and "light, uses; loses variables level" in notice
    ), notice
    node.sh("aether apply -f lamp.yaml")
    until(lambda: "height" in state(node, "lamp")["inputs"])
    found = state(node, "lamp")
    same(
        (found["state"], found["variables"], found["transitions"]),
        ("lit", {"uses": 1}, 1),
    )

    events, followed = listen(node, "lamp"), listen(node, "next")
    node.daemon.terminate()
    same(
        json.loads(followed.until(lambda line: '"kind":"input"' in line))["value"],
        False,
    )
    same(
        json.loads(events.until(lambda line: '"kind":"output"' in line))["value"], False
    )
    node.daemon.wait()
    node.start()
    until(lambda: node.succeeds("aether automaton state lamp"))
    same(state(node, "lamp")["outputs"], {"light": True})
    for run in [1, 2]:
        assert "identical" in node.sh(
            f"aether automaton trace lamp --run {run} | aether automaton replay -"
        )
    assert "same behaviour" in node.sh(
        "aether automaton trace lamp --run 2 | aether automaton replay - --against lamp.yaml"
    )

    same(node.sh("aether logs lamp").splitlines()[:2], ["started in dark", "dark -> lit (press)"])
    assert "press" not in node.sh("aether logs --previous lamp")
    put(node, "loud.yaml", LAMP.replace("lamp", "loud").replace("light = true", "print('hello') error('broken')"))
    node.sh("aether apply --wait -f loud.yaml")
    follower = node.spawn("aether logs -f -o json automaton/loud", stdout=subprocess.PIPE)
    logged = Collected(follower.stdout)
    logged.until(lambda line: "started in dark" in line)
    before = time.time()
    node.result("aether automaton set loud button=true")
    entry = json.loads(logged.until(lambda line: "broken" in line))
    same(entry["stream"], "stderr")
    assert before - 5 < datetime.fromisoformat(entry["time"]).timestamp() < time.time() + 5, entry
    assert "hello" in node.sh("aether logs loud --stream stdout")
    same(node.sh("aether logs loud --stream stderr --tail 1"), entry["line"])
    same(node.sh("aether logs loud --since 2099-01-01T00:00:00Z"), "")
    node.sh("aether delete automaton loud")
    same(follower.wait(PATIENCE), 0)

    events = listen(node, "lamp")
    node.sh("aether delete automaton lamp")
    same(
        json.loads(events.until(lambda line: '"kind":"output"' in line))["value"], False
    )


@scenario
def a_system_gives_the_same_values_on_a_node(node):
    put_game(node)
    simulated = lines(
        node.sh("aether automaton run game.yaml --for 2s --trace -"), "output"
    )
    faces = [line["value"] for line in simulated if line["automaton"] == "dice"]
    same([face // 1000 for face in faces], [1, 2, 3])
    node.start()
    node.sh("aether apply -f game.yaml && aether wait automaton game-dice")
    until(lambda: state(node, "game-dice")["outputs"]["face"] > 3000)
    same(
        [
            line["value"]
            for line in lines(node.sh("aether automaton trace game-dice"), "output")
        ],
        faces,
    )
    same(state(node, "game-dice")["startedAt"][-3:], "00Z")


def waiting(delay):
    wait = {"from": "On", "internal": True, "type": "timed", "after": delay}
    machine = {"states": {"On": {}}, "transitions": {"wait": wait}}
    return {"config": {"name": "a"}, "automata": machine, "variables": {"level": {"type": "int", "direction": "input"}}}


@scenario
def a_run_says_that_a_timer_is_too_long(node):
    for delay, is_too_long in [("720h", True), ("596h", False)]:
        result = node.result("aether automaton run - --ticks 1", json.dumps(waiting(delay)))
        same((result.returncode, "(24.8 days), which is used instead" in result.stderr), (0, is_too_long))


@scenario
def the_daemon_says_that_a_timer_is_too_long(node):
    node.start()
    for delay, is_too_long in [("720h", True), ("596h", False)]:
        manifest = {"kind": "Automaton", "metadata": {"name": "a"}, "spec": {"source": json.dumps(waiting(delay))}}
        result = node.result("aether apply -f -", json.dumps(manifest))
        same((result.returncode, "(24.8 days), which is used instead" in result.stderr), (0, is_too_long))


@scenario
def a_snapshot_that_failed_is_written_later(node):
    def reason():
        return node.get("automaton a")["status"].get("reason")

    def set_while_unwritable(level):
        """Nothing can be written into the folder of snapshots while a file has its place."""
        os.rename(folder, folder + ".away")
        write(folder, "")
        node.sh(f"aether automaton set a level={level}")
        until(lambda: reason() == "NotSaved")
        os.remove(folder)
        os.rename(folder + ".away", folder)

    folder = node.root + "/automata/snapshots"
    node.start()
    node.apply("Automaton", "a", source=waiting("1h"))
    set_while_unwritable(5)
    until(lambda: reason() is None)
    node.kill()
    node.start()
    until(lambda: "level: 5" in node.result("aether automaton state a").stdout)
    set_while_unwritable(6)
    node.daemon.terminate()
    node.daemon.wait(PATIENCE)
    node.start()
    until(lambda: "level: 6" in node.result("aether automaton state a").stdout)


@scenario
def a_damaged_first_snapshot_is_no_fresh_start(node):
    node.start()
    node.apply("Automaton", "a", source=waiting("1h"))
    path = f"{node.root}/automata/snapshots/{node.get('automaton a')['metadata']['uid']}.snapshot"
    node.sh("aether automaton set a level=7")
    node.daemon.terminate()
    node.daemon.wait(PATIENCE)
    os.rename(path, node.folder + "/kept")
    write(path, "")
    node.start()
    until(lambda: node.get("automaton a")["status"].get("reason") == "DataMissing")
    node.kill()
    os.rename(node.folder + "/kept", path)
    node.start()
    until(lambda: "level: 7" in node.result("aether automaton state a").stdout)


@scenario
def a_start_without_a_first_snapshot_is_reported(node):
    def resumed(name):
        until(lambda: node.result(f"aether automaton state {name}").returncode == 0)
        conditions = node.get(f"automaton {name}")["status"]["conditions"]
        return [(each["status"], each["reason"]) for each in conditions if each["type"] == "Resumed"]

    folder = node.root + "/automata/snapshots"
    node.start()
    node.apply("Automaton", "saved", source=waiting("1h"))
    until(lambda: "dataOn" in node.get("automaton saved")["status"])
    # While a file has the place of the folder, no first snapshot is written, and so the status cannot record one.
    os.rename(folder, folder + ".away")
    write(folder, "")
    node.apply("Automaton", "new", source=waiting("1h"))
    node.sh("aether automaton set new level=7")
    until(lambda: node.get("automaton new")["status"].get("reason") == "NotSaved")
    same(resumed("new"), [])
    node.kill()
    os.remove(folder)
    os.rename(folder + ".away", folder)

    node.start()
    until(lambda: resumed("new") == [("False", "StartedOver")])
    same(resumed("saved"), [])
    same(node.get("automaton new")["status"]["phase"], "Running")
    assert "started again from its initial state" in node.sh("aether describe automaton new")

    until(lambda: "dataOn" in node.get("automaton new")["status"])
    node.kill()
    node.start()
    same(resumed("new"), [("False", "StartedOver")])
    node.apply("Automaton", "new", source=waiting("2h"))
    until(lambda: resumed("new") == [])


def crc32c(data):
    checksum = 0xFFFFFFFF
    for byte in data:
        checksum ^= byte
        for _ in range(8):
            checksum = checksum >> 1 ^ 0x82F63B78 * (checksum & 1)
    return checksum ^ 0xFFFFFFFF


@scenario
def a_snapshot_that_does_not_fit_is_not_overwritten(node):
    def restart_with(snapshot):
        node.daemon.terminate()
        node.daemon.wait(PATIENCE)
        before = path.read_bytes()
        path.write_bytes(snapshot(before))
        node.start()
        return before

    def with_another_seed(record):
        """The definition at the end of a record holds the seed, which the snapshot before it must match."""
        body = bytearray(record[:-4])
        body[body.rindex((0x1122334455).to_bytes(8, "big")) + 7] ^= 1
        body[10] ^= 1  # This changes the revision, so that the definition is used.
        return bytes(body) + crc32c(body).to_bytes(4, "big")

    node.start()
    node.apply("Automaton", "a", source=waiting("1h"), seed=0x1122334455)
    path = Path(f"{node.root}/automata/snapshots/{node.get('automaton a')['metadata']['uid']}.snapshot")
    node.sh("aether automaton set a level=7")
    original = restart_with(with_another_seed)
    until(lambda: node.get("automaton a")["status"].get("reason") == "DataMissing")
    same(restart_with(lambda _: original), with_another_seed(original))
    until(lambda: "level: 7" in node.result("aether automaton state a").stdout)


@scenario
def a_connection_that_drops_fractions_is_named(node):
    def automaton(name, kind, direction, **spec):
        wait = {"from": "On", "internal": True, "type": "timed", "after": "1h"}
        machine = {"states": {"On": {}}, "transitions": {"wait": wait}}
        variables = {"level": {"type": kind, "direction": direction}}
        source = {"config": {"name": name}, "automata": machine, "variables": variables}
        return {"kind": "Automaton", "metadata": {"name": name}, "spec": {"source": source} | spec}

    def meter(kind):
        return automaton("meter", kind, "input", connections=[{"from": "tank/level", "to": "level"}])

    def warns(*automata):
        result = node.result("aether apply -f -", json.dumps(automata))
        same(result.returncode, 0)
        return "the connection tank/level -> level drops fractions" in result.stderr

    node.start()
    assert warns(meter("int"), automaton("tank", "double", "output"))
    assert warns(meter("int64"))
    assert not warns(meter("double"))
    assert not warns(meter("int"), automaton("tank", "int", "output"))


@scenario
def readings_and_a_changed_automaton(node):
    put(
        node,
        "lamp.yaml",
        LAMP.replace("{name: lamp}", "{name: lamp, time_zone: Europe/Berlin}"),
    )
    files = {
        "wide.csv": "Hall\r\n\r\nTime;Button;level;other\r\n01.01.2026 01:00;off;1,5;x\r\n31.12.2026 01:00;on;;y\r\n",
        "history.csv": "entity_id,state,last_changed\nsensor.level,1.5,2026-01-01T00:00:00.000Z\n"
        "sensor.level,unavailable,2026-02-01T00:00:00.000Z\nswitch.hall,on,2026-12-31T00:00:00.000Z\n",
        "history.json": '[[{"entity_id":"sensor.level","state":"1.5","last_changed":"2026-01-01T00:00:00+00:00"}],'
        '[{"entity_id":"switch.hall","state":"off","last_changed":"2026-01-01T00:00:00+00:00"},'
        '{"state":"on","last_changed":"2026-12-31T00:00:00+00:00"}]]',
        "lines.jsonl": '{"time":0,"level":1.5}\n{"time":"364d","name":"button","value":true}\n',
    }
    for name, text in files.items():
        put(node, name, text)
        mapping = "--map switch.hall=button" if name.startswith("history") else ""
        node.sh(
            f"aether automaton run lamp.yaml --inputs {name} {mapping} --for 365d --trace {name}.trace"
        )
    node.sh(
        "aether automaton run lamp.yaml --inputs wide.csv.trace --trace again.trace"
    )
    for name in [*files, "again"]:
        trace = read(f"{node.folder}/{name}.trace")
        same(
            [line["t"] - 364 * 86400_000 for line in lines(trace, "transition")],
            [10, 300_010],
        )
        same(
            [
                line["value"]
                for line in lines(trace, "input")
                if line["name"] == "level"
            ],
            [1.5],
        )
    assert "identical" in node.sh("aether automaton replay wide.csv.trace")
    for text, message in [
        ("time,level\n1s,warm\n", 'bad.csv:2: level is "warm"'),
        ("time,level\n01/02/2026 10:00,1\n", "day and month"),
        ("time,level\n46035.25,1\n", "a date as a number"),
        ("time,heat\n1s,1\n", "accepted: button, level"),
    ]:
        put(node, "bad.csv", text)
        node.refuses("aether automaton run lamp.yaml --inputs bad.csv", message)

    put(node, "renamed.yaml", LAMP.replace("press", "push"))
    assert "same behaviour" in node.sh(
        "aether automaton replay wide.csv.trace --against renamed.yaml"
    )
    put(node, "shorter.yaml", LAMP.replace("5m", "2m"))
    report = node.sh(
        "aether automaton replay wide.csv.trace --against shorter.yaml", status=1
    )
    assert (
        "at 364d2m10ms (2026-12-31T00:02:00+00:00)" in report
        and "state lit -> dark; light = false" in report
    ), report


@scenario
def expectations_and_wire_documents(node):
    put(node, "lamp.yaml", LAMP)
    tests = """tests:
  - name: goes off
    never: {light: true, state: dark}
    steps:
      - {set: {button: true}, expect: {state: lit, uses: ["> 0", "< 2"]}}
      - {expect: {light: true}, for: 4m}
      - {expect: {light: false}, within: 1m}
"""
    put(node, "lamp.test.yaml", tests)
    same(
        node.sh("aether automaton test lamp.yaml"),
        "ok    goes off (5m10ms)\n1 passed, 0 failed",
    )
    for old, new, message in [
        (
            "4m",
            "6m",
            "lamp.test.yaml:6:26: at 5m10ms: expected light = true for 6m, but light = false",
        ),
        ("1m}", "59s}", "expected light = false within 59s"),
        ("state: dark", "state: lit", "expected never light = true and state = lit"),
    ]:
        put(node, "lamp.test.yaml", tests.replace(old, new))
        report = node.sh("aether automaton test lamp.test.yaml", status=1)
        assert message in report and "dark -> lit (press)" in report, report
    put(node, "lamp.test.yaml", tests.replace("uses", "used"))
    node.refuses(
        "aether automaton test lamp.yaml", '"used" is unknown; accepted: state'
    )
    put(node, "lamp.test.yaml", tests)
    put(node, "lamp.yaml", LAMP.replace("uses + 1", "uses + nothing"))
    assert "a script failed" in node.sh("aether automaton test lamp.yaml", status=1)

    put_game(node)
    put(node, "game.yaml", GAME + WIRE)
    put(
        node,
        "game.test.yaml",
        "tests: [{steps: [{expect: {player.round: 3, dice.face: '> 3000'}, within: 1s}]}]",
    )
    assert "1 passed" in node.sh("aether automaton test game.yaml")
    assert "1 Wire document" in node.sh("aether automaton validate game.yaml")
    picture = node.sh("aether automaton graph game.yaml")
    assert all(word in picture for word in ["score", "face: int", "mqtt game/score"]), (
        picture
    )
    put(node, "game.yaml", GAME + WIRE.replace("/face", "/fase"))
    assert 'no input or output "fase"' in node.sh(
        "aether automaton validate game.yaml", status=3
    )


@scenario
def imported_charts_keep_their_meaning(node):
    count = '<assign location="n" expr="n+1"/>'
    inner = '<state id="a"><transition event="go" target="f"/></state><final id="f"/>'
    judge = '<transition cond="n == 2" target="wrong"/><transition event="stop" cond="n == 1" target="right"/>'
    for states, inputs, entered in [
        (
            f'<state id="p"><transition event="done.state.p">{count}</transition>{judge}{inner}</state>',
            "-i 1:go! -i 9:stop!",
            ["f", "right"],
        ),
        (
            '<state id="a"><transition event="stop" target="right"/><transition event="e"><raise event="stop"/></transition></state>',
            "-i 1:stop!",
            ["right"],
        ),
        (
            '<state id="a"><onentry><raise event="e"/></onentry><transition event="e" target="wrong"/><transition target="right"/></state>',
            "",
            ["right"],
        ),
    ]:
        ends = '<final id="right"/><final id="wrong"/>'
        put(node, "c.scxml", f'<scxml><datamodel><data id="n" expr="0"/></datamodel>{states}{ends}</scxml>')
        node.sh("rm -f c.yaml; aether automaton convert c.scxml --output c.yaml")
        trace = node.sh(f"aether automaton run c.yaml --ticks 20 {inputs} --trace -")
        same([line["to"] for line in lines(trace, "transition") if line["to"] != line["from"]], entered)


@scenario
def scxml_and_xstate_are_converted(node):
    files = PROJECT + "/Tests/Systems/Operations/Console/Scenarios/studio_files"
    put(node, "hard.csv", "time,name,value\n200ms,push.hard!,\n")
    for name, note, inputs, states in [
        ("door.scxml", "<script> is left out", "--input 1:push! --inputs hard.csv", ["open", "shut", "open", "shut", "worn"]),
        ("kettle.json", "beep is left out", "--input 1:hasWater=true --input 2:press!", ["on", "on_off", "ready"]),
    ]:
        result = node.result(f"aether automaton convert {files}/{name} --output {name}.yaml")
        assert result.returncode == 0 and note in result.stderr, result
        trace = node.sh(f"aether automaton run {name}.yaml --ticks 40 {inputs} --trace -")
        same([line["to"] for line in lines(trace, "transition")], states)
    same(json.loads(node.sh(f"aether automaton convert {files}/door.scxml -o json"))["config"]["name"], "door")
    put(node, "picture.scxml", "<svg/>")
    node.refuses("aether automaton convert picture.scxml", "picture.scxml cannot be imported. Its root is <svg>")


main()
