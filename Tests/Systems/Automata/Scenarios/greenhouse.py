"""docs/guides/greenhouse.md: every command as it is written, and the simulated year checked against the calendar."""

import collections
import datetime
import glob
import itertools
import json
import os
import re
import sys
import zoneinfo

from node import PROJECT, main, read, same, scenario, until

BERLIN = zoneinfo.ZoneInfo("Europe/Berlin")
MINUTE = 60_000


def commands(text):
    """The commands of a page, each with a pattern of its output, in which `...` stands for anything."""
    for block in re.findall(r"^```\n(\$ .*?)^```", text, re.MULTILINE | re.DOTALL):
        for part in re.split(r"^\$ ", block, flags=re.MULTILINE)[1:]:
            command, _, output = part.partition("\n")
            pieces = [re.escape(piece.strip("\n")) for piece in output.split("...")]
            yield command, re.compile(".*".join(pieces), re.DOTALL)


def follow(node, folder, command, pattern):
    def run():
        result = node.result(f"cd {folder}; {command} 2>&1")
        assert result.returncode == int("--against" in command), result
        return "\n".join(line.rstrip() for line in result.stdout.splitlines())

    if any(word in command for word in [" state ", " get ", "--dry-run"]):
        # The automaton reacts in its next tick, and its status is stored within a second.
        until(lambda: pattern.fullmatch(run()))
    else:
        output = run()
        assert pattern.fullmatch(output), f"{command}\n{output}"


def check_year(path):
    with open(path) as file:
        header, *lines = map(json.loads, file)

    def select(**members):
        return [line for line in lines if members.items() <= line.items()]

    def local(line):
        return datetime.datetime.fromtimestamp((header["epoch"] + line["t"]) / 1000, BERLIN)

    same([line["errors"] for line in select(kind="standing")], [0, 0, 0])
    year = [datetime.date(2027, 1, 1) + datetime.timedelta(days=day) for day in range(365)]
    for timer in ["morning", "sunrise", "sunset", "evening"]:
        same([local(line).date() for line in select(transition=timer)], year)
    mornings = select(transition="morning")
    same({local(line).time() for line in mornings}, {datetime.time(6)})
    hours = collections.Counter((b["t"] - a["t"]) / (60 * MINUTE) for a, b in itertools.pairwise(mornings))
    same(hours, {24: 362, 23: 1, 25: 1})

    # The valve opens on exactly the mornings with a fresh, dry reading, four times a week at most.
    soil, expected, weeks, blind = select(kind="input", name="soil"), [], collections.Counter(), 0
    for day in year:
        seven = int(datetime.datetime.combine(day, datetime.time(7), BERLIN).timestamp() * 1000) - header["epoch"]
        last = [line for line in soil if line["t"] < seven][-1]
        if seven - last["t"] >= 13 * 60 * MINUTE:
            blind += 1
        elif last["value"] < 35 and weeks[day.isocalendar()[:2]] < 4:
            weeks[day.isocalendar()[:2]] += 1
            expected += [(seven, True), (seven + 10 * MINUTE, False)]
    same([(line["t"], line["value"]) for line in select(kind="output", name="valve")], expected)
    assert blind >= 6 and 4 in weeks.values(), (blind, weeks)

    # The alarm covers exactly the gaps in the readings that arrived.
    times, expected = [line["t"] for line in select(kind="input", name="temp")], []
    for before, after in itertools.pairwise(times):
        if after - before > 45 * MINUTE:
            expected += [(before + 45 * MINUTE, True), (after + 1000, False)]
    same([(line["t"], line["value"]) for line in select(kind="output", name="alarm")], expected)
    assert max(after - before for before, after in itertools.pairwise(times)) > 48 * 60 * MINUTE

    # Of heater, vent and alarm at most one is on, and no cold or hot reading goes unanswered.
    values, was_read = {"target": 12}, False
    for _, tick in itertools.groupby(select(automaton="climate"), lambda line: line.get("tick")):
        tick = [line for line in tick if line.get("kind") in ("input", "output")]
        reading = next((line for line in tick if line["name"] == "temp"), None)
        if reading and was_read and not values.get("alarm"):
            assert values.get("heater") or values["temp"] >= 11, reading
            assert values.get("vent") or values["temp"] <= 28, reading
        was_read = was_read or reading is not None
        values |= {line["name"]: line["value"] for line in tick}
        assert sum(values.get(name, False) for name in ["heater", "vent", "alarm"]) <= 1, tick


def is_carried_out(node):
    climate = node.get("automaton greenhouse-climate")
    return climate.get("status", {}).get("observedGeneration") == climate["metadata"]["generation"]


def check_restart(node):
    """The daemon ends in the middle of the guide, and the next one goes on heating."""
    node.daemon.terminate()
    node.daemon.wait()
    node.start()
    until(lambda: "heater: true" in node.result("aether automaton state greenhouse-climate").stdout)
    assert "heatings: 1\n" in node.sh("aether automaton state greenhouse-climate") + "\n"


@scenario
def the_guide_works_as_written(node):
    guide = read(PROJECT + "/docs/guides/greenhouse.md")
    examples = "\n".join(read(path) + "\n" for path in glob.glob(PROJECT + "/Examples/automata/greenhouse/*.yaml"))
    *excerpts, wires = re.findall(r"^```yaml\n(.*?)^```", guide, re.MULTILINE | re.DOTALL)
    for excerpt in excerpts:
        assert excerpt in examples, excerpt

    node.environment["HOME"] = node.folder
    node.environment["PATH"] = os.path.dirname(sys.executable) + ":" + node.environment["PATH"]
    node.start()
    folder = PROJECT
    for command, pattern in commands(guide):
        if command.startswith("aether automaton control"):
            check_restart(node)
        follow(node, folder, command, pattern)
        if command == "aether apply -f greenhouse.yaml":
            until(lambda: is_carried_out(node))
        if command.startswith("cd "):
            folder = command[3:]
    check_year(node.folder + "/greenhouse/year.jsonl")
    node.sh("cd ~/greenhouse; cat >> greenhouse.yaml; aether automaton validate greenhouse.yaml", wires)


main()
