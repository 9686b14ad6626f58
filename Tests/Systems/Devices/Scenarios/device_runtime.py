"""Linux machines as devices, and simulated fleets."""

import os
import stat
import subprocess

from fleet import Fleet
from lines import null_modem, terminal
from node import (
    PATIENCE,
    Collected,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
    write,
)

COUNTER = """config: {name: counter}
automata:
  states: {counting: {on_enter: count = count + 1}}
  transitions: {again: {from: counting, to: counting, type: timed, after: 1s}}
variables: {count: {type: int, direction: output}}
"""


def shell(fleet, name, line):
    return fleet.call("POST", f"/v1/devices/{name}/shell", {"line": line})["output"]


@scenario
def a_computer_enrols_over_each_transport(node):
    fleet = Fleet(node, mqtt=True)
    (near, near_path), (far, far_path) = terminal(), terminal()
    null_modem(near, far)
    os.symlink(near_path, fleet.lines + "/line")
    ways = {name: "--server " + fleet.servers[name] for name in ["websocket", "mqtt"]}
    ways |= {"serial": "--server serial:" + far_path, "udp": f"--search 127.0.0.1:{fleet.ports['udp']}"}
    for name, way in ways.items():
        node.spawn(f"aether device enrol --state {name} --name {name} {way} --token {fleet.token()} >{name}.log 2>&1")
    for name in ways:
        fleet.wait(name, transport=name, board="linux")
        assert f"name: {name}\n" in shell(fleet, name, "sys info")
    same(stat.S_IMODE(os.stat(node.folder + "/udp/flash").st_mode), 0o600)
    node.refuses("aether device run --state udp", "another process runs the device")
    node.refuses("aether device run --state nothing", "holds no device")

    token = fleet.token(name="local")
    same(node.sh("aether device enrol --once --state local --token -", token), "device local is online")
    node.refuses(f"aether device enrol --once --state second --token {token}", "rejected the token")
    node.refuses("aether device enrol --state second --token 123", "--token is not a token")
    node.refuses(f"aether device enrol --state second --token {token} --set log.level=x", "log.level must be")
    silent = f"--server udp://127.0.0.1:{free_port()} --timeout 100ms"
    node.refuses(f"aether device enrol --state third --token {token} {silent}", "it does not answer")


@scenario
def a_computer_keeps_its_work_and_runs_its_firmware(node):
    fleet = Fleet(node)
    node.sh("aether firmware keygen key.pem")
    console, console_path = terminal()
    options = "--trust key.pem --set ota.confirm=100ms --set ota.deadline=1h"
    node.sh(f"aether device enrol --once --state pi.device --token ' {fleet.token(name='pi')} ' {options}")
    until(lambda: fleet.status("pi")["phase"] != "Pending")
    process = fleet.run("pi")
    node.apply("Automaton", "counter", device={"name": "pi"}, source=COUNTER)
    for version, status in [("1.0.0", "exec sleep 600"), ("2.0.0", "exit 3")]:
        write(f"{node.folder}/{version}", f"#!/bin/sh\necho {version} >>{node.folder}/started\n{status}\n")
        node.sh(f"aether firmware sign {version} --key key.pem --release {version} -o {version}.img")
    node.sh("aether device update pi 1.0.0.img")

    def set_timer(name, duration):
        node.sh(f"aether device shell pi settings set ota.{name} {duration}")

    def is_rolled_back(image, problem):
        """The trial's timers run out only once the device has noticed the problem."""
        set_timer("confirm", "1h")
        set_timer("deadline", "1h")
        update = node.spawn(f"aether device update pi {image} >>update.log 2>&1")
        until(lambda: problem in str(fleet.status("pi").get("problems")))
        set_timer("confirm", "100ms")
        # The device may restart before it answers.
        node.result("aether device shell pi settings set ota.deadline 1s")
        return update.wait(PATIENCE) != 0

    assert is_rolled_back("2.0.0.img", "exited with status 3")
    until(lambda: read(node.folder + "/started").split() == ["1.0.0", "2.0.0", "1.0.0"])
    write(node.folder + "/other", "code for another kind of device")
    node.refuses("aether firmware sign other --key key.pem --release 3.0.0 -o key.pem", "is a key")
    node.sh("aether firmware sign other --key key.pem --release 3.0.0 -o 3.0.0.img")
    assert is_rolled_back("3.0.0.img", "not a program")
    until(lambda: read(node.folder + "/started").split()[3:] == ["1.0.0"])

    node.sh("cp -a pi.device twin.device")
    twin = node.spawn("aether device run --state twin.device 2>twin.log")
    until(lambda: "two devices use its key" in node.sh("aether device discover"))
    for each in [twin, process]:
        each.terminate()
        same(each.wait(), 0)

    fleet.linux("keyless")
    node.refuses("aether device update keyless 1.0.0.img", "it trusts no key")

    node.kill()
    process = node.spawn(f"aether device run --state pi.device --console {console_path}")
    try:
        lines = Collected(os.fdopen(console, errors="replace"))
        lines.until(lambda line: "started; cause: power" in line)
        os.write(console, b"automaton list\r")
        lines.until(lambda line: line.startswith("counter") and "running" in line)
    finally:
        process.terminate()
        process.wait()


@scenario
def a_declared_server_that_was_undone_is_not_sent_again(node):
    fleet = Fleet(node)
    fleet.linux("pi")
    node.refuses("aether device set pi log.level=loud", "log.level must be trace, debug")
    node.refuses("aether device set pi wifi.password=gr33n", "use `wifi join`")
    node.apply("Device", "not-yet-connected", None)
    node.refuses("aether device set not-yet-connected wifi.password=gr33n", "use `wifi join`")
    node.sh(f"aether device set pi server.trial=1s server=udp://127.0.0.1:{free_port()}")
    until(lambda: "it has undone spec.settings.server" in fleet.status("pi").get("message", ""))

    # The other settings are still enforced, and that does not start another trial.
    shell(fleet, "pi", "settings set server.trial 2s")
    until(lambda: shell(fleet, "pi", "settings get server.trial").strip() == "1s")
    same(shell(fleet, "pi", "settings get server").strip(), fleet.servers["udp"])

    node.sh(f"aether device set pi server.trial=2m server={fleet.servers['websocket']}")
    fleet.wait("pi", transport="websocket")
    until(lambda: not fleet.status("pi").get("message"))
    same(node.sh("aether device timeline pi").count("settingsUndone"), 1)


@scenario
def a_fleet_with_byzantine_devices(node):
    fleet = Fleet(node, mqtt=True)
    node.sh("aether firmware keygen key.pem")
    options = "--transport udp,websocket,mqtt,serial --byzantine 7 --trust key.pem --set ota.confirm=100ms -l site=a"
    simulation = node.spawn(f"aether device simulate --count 31 {options}", stdout=subprocess.PIPE)
    same(Collected(simulation.stdout).until(bool), "31 of 31 devices are online\n")
    honest = [f"sim-{number}" for number in range(24)]
    same({fleet.wait(name)["transport"] for name in honest}, {"udp", "websocket", "mqtt", "serial"})
    node.apply("Automaton", "counter", None, device={"label": "site=a"}, source=COUNTER)
    for name in honest:
        until(lambda name=name: "running" in shell(fleet, name, "automaton list"))

    def versions():
        return {status["firmware"]["version"] for name, status in fleet.devices().items() if name in honest}

    first = versions()
    write(node.folder + "/bad", "simulate:fails-later")
    node.sh("aether firmware sign bad --key key.pem --release 2.0.0 -o bad.img")
    assert not node.succeeds("aether rollout start bad.img --name bad --stages 4,100% --soak 1m -l '!byzantine' --wait")
    status = node.get("rollout bad")["status"]
    same((status["phase"], status["stage"]), ("Withdrawn", 1))
    until(lambda: versions() == first)
    assert all("running" in shell(fleet, name, "automaton list") for name in honest)
    simulation.terminate()
    same(simulation.wait(), 0)
    for name in honest:
        fleet.wait(name, "Offline")
    same(node.daemon.poll(), None)


main()
