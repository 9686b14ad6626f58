"""Simulating automata in the page, deploying them, and watching them run."""

import hashlib
import json
import os
import re

from browser import PROJECT, console, expect, main, read, same, scenario, until, write

EXAMPLES = PROJECT + "/Examples/automata"
OWN = os.path.dirname(os.path.abspath(__file__)) + "/simulation"


def enter(page, label, text):
    field = page.get_by_label(label, exact=True)
    field.fill(text)
    field.press("Enter")


def shows(page, states=None, tick=None):
    if tick is not None:
        expect(page.get_by_role("slider", name="Timeline")).to_have_value(str(tick))
        expect(page.get_by_role("status", name="Simulation")).not_to_have_text(re.compile("Seeking|Running"))
    if states is not None:
        expect(page.locator("[data-states]").first).to_have_text(states)


def shown_hash(page):
    return page.locator("[data-hash]").get_attribute("data-hash")


def saved(user, button):
    with user.page.expect_download() as download:
        user.press(button)
    path = f"{user.node.folder}/{download.value.suggested_filename}"
    download.value.save_as(path)
    return path


def choose(user, button, *paths):
    with user.page.expect_file_chooser() as chooser:
        user.press(button)
    chooser.value.set_files([f"{user.node.folder}/{path}" for path in paths])


def same_as_its_command(user, tick):
    command = user.page.get_by_role("contentinfo").locator("code")
    expect(command).to_contain_text(f"--ticks {tick} ")
    same(json.loads(user.node.sh(command.inner_text()).splitlines()[-1])["hash"], shown_hash(user.page))


def debug(user):
    node, page = user.node, user.page
    user.press("Simulation", role="tab")
    status = page.get_by_role("status", name="Simulation")
    shows(page, "idle", 0)
    page.keyboard.press("F10")
    verdicts = page.get_by_role("table", name="Verdicts")
    expect(verdicts.get_by_role("row", name="too_cold")).to_contain_text("with temp = 20, window_open = false")
    enter(page, "temp", "warm")
    expect(page.get_by_role("alert")).to_contain_text("accepted: a value of type double")
    enter(page, "temp", "17")
    page.keyboard.press("Shift+F8")
    shows(page, "heating", 2)
    expect(page.locator("[data-marks=fired]")).to_contain_text("too_cold")
    page.keyboard.press("F10")
    expect(verdicts.get_by_role("row", name="heated_too_long")).to_contain_text("due in 9m59s990ms")
    user.check()

    # A breakpoint on the selected transition, one on a state, one on a condition.
    user.press("heated_too_long", within=verdicts)
    expect(page.get_by_role("note")).to_contain_text("Timer running")
    page.keyboard.press("F9")
    user.press("Breakpoints", role="tab")
    enter(page, "Name or condition", "idle")
    page.get_by_label("Pause when").select_option("condition")
    enter(page, "Name or condition", "cylces > 1")
    expect(page.get_by_role("alert")).to_contain_text('no variable "cylces"')
    enter(page, "Name or condition", "cycles > 1")
    page.get_by_label("Speed").select_option(label="Fastest")
    for text, states, tick in [
        ("heated_too_long is taken", "resting", 60_002),
        ("idle is entered", "idle", 72_002),
        ("cycles > 1 becomes true", "heating", 72_003),
    ]:
        page.keyboard.press("F8")
        expect(status).to_have_text("Breakpoint: " + text)
        shows(page, states, tick)
    same_as_its_command(user, 72_003)
    first = shown_hash(page)

    # An input in the past begins a branch; the first is kept.
    page.get_by_role("slider", name="Timeline").press("Home")
    shows(page, "idle", 0)
    enter(page, "Go to tick", "100")
    shows(page, "heating", 100)
    page.get_by_role("switch", name="window_open").press("Space")
    page.get_by_role("slider", name="temp slider").press("ArrowRight")
    page.keyboard.press("F8")
    shows(page, "idle", 121)
    same_as_its_command(user, 121)
    user.press("Values", role="tab")
    expect(page.get_by_role("figure").filter(has_text="temp")).to_contain_text("17.5")
    page.get_by_label("Branch", exact=True).select_option("1")
    shows(page, "heating", 72_003)
    same(shown_hash(page), first)
    user.press("Events", role="tab")
    user.press("60,002", within=page.get_by_role("row", name="heating → resting"))
    user.press("Restore here")
    expect(page.get_by_role("slider", name="Timeline")).to_have_attribute("max", "60002")

    # Readings, faults and a seed; the run as a test and as a trace.
    write(node.folder + "/room.csv", "time;air\n1s;18,5\n2s;25\n3s;12\n")
    user.press("Settings")
    page.get_by_label("Seed").fill("seven")
    page.get_by_label("Add a fault").select_option(label="Noise")
    write(node.folder + "/faults.yaml", page.get_by_label("Faults", exact=False).first.input_value())
    choose(user, "Add readings", "room.csv")
    page.get_by_label("Inputs for names").fill("air=temp")
    page.get_by_label("Repeat the inputs").uncheck()
    user.press("Start again")
    expect(page.get_by_role("alert")).to_contain_text('seed is "seven"')
    user.check()
    enter(page, "Seed", "7")
    shows(page, "idle", 0)
    enter(page, "Go to tick", "300")
    expect(status).to_have_text("Breakpoint: idle is entered")
    shows(page, "idle", 201)
    page.keyboard.press("F8")
    shows(page, "heating", 301)
    same_as_its_command(user, 301)
    user.press("Save as test")
    page.get_by_label("Name of the test").fill('a "cold" room: at night')
    for name in ["thermostat.test.yaml", "thermostat.test-faults.yaml"]:
        saved(user, name)
    page.keyboard.press("Escape")
    assert 'ok    a "cold" room: at night' in node.sh("aether automaton test thermostat.test.yaml")
    node.sh("sed 's/temp < 19/temp < 15/' -i thermostat.yaml; ! aether automaton test thermostat.test.yaml")
    last = shown_hash(page)
    assert "identical" in node.sh("aether automaton replay " + saved(user, "Export trace"))
    user.press("Restart")
    shows(page, "idle", 0)
    choose(user, "Import trace", "thermostat.trace.jsonl")
    shows(page, "heating", 301)
    same(shown_hash(page), last)


def review_and_apply(user):
    expect(user.page.get_by_role("button", name="Review and deploy")).to_be_enabled()
    user.press("Review and deploy")
    user.press("Apply", within=user.page.get_by_role("dialog"))


def deploy(user):
    node, page = user.node, user.page
    user.press("Deploy", role="tab")
    effect = page.get_by_role("list", name="Effect")
    expect(effect).to_contain_text("will be created")
    review_and_apply(user)
    expect(effect).to_contain_text("is deployed as it is here")
    node.sh("aether wait automaton thermostat --for phase=Running --timeout 60s")

    # Somebody else changes it, and gives it a seed that a number of JavaScript does not hold.
    theirs = read(EXAMPLES + "/thermostat.yaml").replace("after: 2m", "after: 3m")
    node.apply("Automaton", "thermostat", source=theirs, seed=2**62 + 1, tick="200ms")
    expect(page.get_by_role("alert")).to_contain_text("deploying is refused")
    expect(page.locator(".diff-added").first).to_contain_text("after: 3m")
    expect(page.get_by_role("button", name="Review and deploy")).to_be_disabled()
    user.check()
    user.press("Continue from the current version")
    expect(effect).to_contain_text(re.compile("stays in state idle.*changes timers rested"))
    review_and_apply(user)
    expect(effect).to_contain_text("is deployed as it is here")
    spec = node.get("automaton thermostat")["spec"]
    same([spec["seed"], spec["tick"], "after: 2m" in json.dumps(spec["source"])], [2**62 + 1, "200ms", True])
    until(lambda: (each := node.get("automaton thermostat"))["status"]["observedGeneration"] == each["metadata"]["generation"])


def watch(user):
    node, page = user.node, user.go("automata/thermostat/live")
    execution = page.get_by_role("status", name="Execution")
    expect(execution).to_have_text("Running")
    enter(page, "temp", "17")
    user.command("aether automaton set thermostat temp=17")
    shows(page, "heating")
    expect(page.locator("[data-marks=active]")).to_contain_text("heating")
    expect(page.locator("[data-marks=fired]")).to_contain_text("too_cold")
    expect(page.get_by_role("figure").filter(has_text="heater")).to_contain_text("true")
    user.check()
    user.press("Pause")
    expect(execution).to_have_text("Paused")
    node.sh("aether automaton set thermostat temp=25")
    expect(page.get_by_label("temp", exact=True)).to_have_value("25")
    user.press("Step")
    user.command("aether automaton control thermostat step")
    shows(page, "idle")
    user.press("Resume")
    expect(execution).to_have_text("Running")
    user.press("Reset")
    user.press("Reset")
    expect(page.get_by_label("temp", exact=True)).to_have_value("20")
    user.press("Pause")
    expect(execution).to_have_text("Paused")

    # The page's engine computes the daemon's trace anew from its seed and inputs.
    trace = node.result("aether automaton trace thermostat").stdout
    user.go("automata/thermostat/timeline")
    expect(page.locator("[data-hash]")).to_have_attribute("data-hash", hashlib.sha256(trace.encode()).hexdigest())
    user.press("Events", role="tab")
    page.get_by_role("group", name="Events").press("End")
    page.get_by_role("row", name="idle → heating").get_by_role("button").press("Enter")
    shows(page, "heating")
    user.press("Branch off")
    page.get_by_role("switch", name="window_open").press("Space")
    page.keyboard.press("Shift+F8")
    shows(page, "idle")
    user.check()
    same(node.result("aether automaton trace thermostat").stdout, trace)


def import_files(user, *names):
    user.go("studio")
    choose(user, "Import", *names)


def system(user):
    node = user.node
    node.sh(f"cp {EXAMPLES}/thermostat.yaml .")
    import_files(user, "house.yaml", "thermostat.yaml", "boiler.yaml")
    user.press("Simulation", role="tab")
    enter(user.page, "bedroom.temp", "12")
    enter(user.page, "Go to tick", "50")
    shows(user.page, tick=50)
    same_as_its_command(user, 50)
    user.press("Deploy", role="tab")
    review_and_apply(user)
    expect(user.page.get_by_role("list", name="Effect").get_by_text("is deployed as it is here")).to_have_count(3)
    same(node.sh("aether apply -f house.yaml").count("unchanged"), 3)


def nested(user):
    """Runs in real time, follows an edit, and is watched with its regions."""
    node, page = user.node, user.page
    node.sh(f"cp {OWN}/reasons.yaml .; aether apply -f reasons.yaml")
    user.go("studio/resource/reasons")
    user.press("Simulation", role="tab")
    user.press("Run")
    shows(page, "A, B, C, D2, E")
    user.press("Pause")
    page.get_by_role("textbox", name="Name", exact=True).fill("causes")
    page.keyboard.press("Enter")
    tick, before = page.get_by_label("Go to tick").input_value(), shown_hash(page)
    user.press("Repeat the run with it")
    expect(page.locator("[data-hash]")).not_to_have_attribute("data-hash", before)
    shows(page, "A, B, C, D2, E", tick)
    user.go("automata/reasons/live")
    shows(page, "A, B, C, D2, E")
    enter(page, "level", "3")
    shows(page, re.compile("B2, C2, D2, E2"))
    user.press("Raise ring")
    user.command("aether automaton control reasons raise ring")

    node.sh("aether user add ada --team $(id -un) --role viewer")
    user.open(node.sh("aether user token ada"))
    page = user.go("automata/reasons/live")
    expect(page.get_by_label("level", exact=True)).to_have_value("3")
    expect(page.get_by_label("level", exact=True)).not_to_be_editable()
    expect(page.get_by_role("button", name=re.compile("Pause|Reset|Raise"))).to_have_count(0)


@scenario
def simulate_deploy_and_watch(node):
    node.sh(f"cp {EXAMPLES}/*.yaml .")
    with console(node) as user:
        import_files(user, "thermostat.yaml")
        debug(user)
        deploy(user)
        watch(user)
        system(user)
        nested(user)


@scenario
def sessions_agree_with_the_command_line(node):
    node.sh(f"mkdir all; cp {EXAMPLES}/*.yaml {EXAMPLES}/greenhouse/*.yaml {OWN}/*.yaml all")
    node.sh(f"esbuild {OWN}/sessions.ts --bundle --platform=node --format=esm --log-level=warning --outfile=sessions.mjs")
    simulated = node.sh(f"node sessions.mjs {PROJECT}/.build/web/toolchain.wasm all").split()
    assert {"thermostat.yaml", "house.yaml", "greenhouse.yaml", "media-player.yaml"} <= set(simulated), simulated


main()
