"""Rollouts of firmware to simulated devices, which run the code of real ones."""

import glob
import json
import random
import signal

from fleet import Fleet
from node import Collected, main, same, scenario, until
from voting import approve, found, number_in


def release(node, version, behaviour="good", counter=0, suffix="img"):
    """Releases differ in a few bytes, so that there are deltas between them."""
    with open(node.folder + "/code.bin", "wb") as file:
        file.write(
            random.Random(1).randbytes(6000)
            + f"simulate:{behaviour} {version}".encode()
        )
    node.sh(
        f"aether firmware sign -k key.pem -r {version} -s {counter} -o fw-{version}.{suffix} code.bin"
    )
    return f"fw-{version}.{suffix}"


def simulate(node, count, transports="udp,websocket", **sections):
    fleet = Fleet(node, **sections)
    node.sh(
        "aether firmware keygen key.pem && openssl pkey -in key.pem -pubout -out trusted.pem"
    )
    command = f"aether device simulate --count {count} --transport {transports} --label site=a --trust trusted.pem"
    command += " --set ota.confirm=100ms"
    fleet.simulator = node.spawn(command, stdout=-1)
    Collected(fleet.simulator.stdout).until(lambda line: f"{count} of {count}" in line)
    until(lambda: [each.get("phase") for each in fleet.devices().values()] == ["Online"] * count)
    return fleet


def versions(fleet):
    return sorted(status["firmware"]["version"] for status in fleet.devices().values())


def status(fleet, name):
    return fleet.call("GET", "/v1/rollouts/" + name)["status"]


def members(fleet, name, query=""):
    return fleet.call("GET", f"/v1/rollouts/{name}/devices{query}")["items"]


@scenario
def a_good_release_survives_the_daemon_and_is_aborted(node):
    # Over UDP, devices would notice the restart only at their next keep-alive.
    fleet = simulate(node, 6, "websocket")
    file = release(node, "1.1.0", suffix="akfw")
    # The devices are frozen until the rollout is paused, so that the pause falls into the first stage.
    fleet.simulator.send_signal(signal.SIGSTOP)
    node.sh(
        f"aether rollout start {file} --stages '1%, 50 %, 100%' --soak 1s --concurrency 2 --label site=a"
    )
    until(lambda: members(fleet, "fw-1-1-0", "?state=Sending"))
    node.sh("aether rollout pause fw-1-1-0")
    until(lambda: status(fleet, "fw-1-1-0")["phase"] == "Paused")
    fleet.simulator.send_signal(signal.SIGCONT)
    until(lambda: status(fleet, "fw-1-1-0")["stages"][0]["updated"])
    same(status(fleet, "fw-1-1-0")["phase"], "Paused")
    same(sorted(each["state"] for each in members(fleet, "fw-1-1-0")), ["Updated"] + ["Waiting"] * 5)
    assert "it waits for rollout fw-1-1-0" in node.sh(
        f"aether device update sim-1 {file} --no-wait"
    )
    node.sh("aether delete rollout sim-1-fw-1-1-0 && aether rollout resume fw-1-1-0")
    until(lambda: status(fleet, "fw-1-1-0")["devices"]["updated"] >= 3)
    fleet.restart()
    assert "is completed: 6 updated" in node.sh("aether rollout status fw-1-1-0")
    same([stage["updated"] for stage in status(fleet, "fw-1-1-0")["stages"]], [1, 2, 3])
    same(
        {(each["state"], each["from"]) for each in members(fleet, "fw-1-1-0")},
        {("Updated", "1.0.0")},
    )
    assert "6/6" in node.sh("aether rollout status")
    same(
        node.sh("aether device update sim-2 firmware/fw-1-1-0"),
        "device sim-2 already runs 1.1.0",
    )
    assert "5 back on their earlier firmware" in node.sh(
        "aether rollout abort fw-1-1-0 --wait"
    )
    until(lambda: versions(fleet) == ["1.0.0"] * 5 + ["1.1.0"])
    node.refuses("aether rollout resume fw-1-1-0", "is withdrawn")


@scenario
def devices_that_enrol_later_join(node):
    fleet = simulate(node, 1, "websocket")

    def enrol(name, site):
        command = f"aether device simulate --prefix {name} --count 1 --transport websocket --label site={site} --trust trusted.pem"
        node.spawn(command + " --set ota.confirm=100ms >>log 2>&1")
        fleet.wait(name + "-0")

    def version(name):
        return fleet.status(name).get("firmware", {}).get("version")

    node.sh(f"aether rollout start {release(node, '1.1.0')} --stages 100% --soak 0s --label site=a --wait")
    enrol("other", "b")
    node.sh(f"aether rollout start {release(node, '1.2.0')} --stages 100% --soak 0s --label site=b --no-later-devices --wait")
    enrol("excluded", "b")
    fleet.restart()
    fleet.wait("excluded-0")
    enrol("late", "a")
    until(lambda: status(fleet, "fw-1-1-0")["devices"]["updated"] == 2 and status(fleet, "fw-1-1-0")["phase"] == "Completed")
    same([version(name) for name in ["late-0", "excluded-0"]], ["1.1.0", "1.0.0"])
    # A new label leads to an earlier rollout, which does not bring it down to an older version.
    fleet.declare("other-0", {"site": "a"})
    same(until(lambda: members(fleet, "fw-1-1-0", "?state=Skipped"))[0]["message"], "it joined with a newer version")

    # A release that was left for an older one is not given to a new device.
    node.sh(f"aether rollout start {release(node, '0.9.0')} --stages 100% --soak 0s --label site=a --wait")
    enrol("last", "a")
    until(lambda: members(fleet, "fw-0-9-0", "?state=Skipped"))
    assert "last-0" not in [each["name"] for each in members(fleet, "fw-1-1-0")]


@scenario
def a_device_that_joined_a_withdrawn_rollout_gets_the_earlier_release(node):
    fleet = simulate(node, 2, "websocket")
    node.sh(f"aether rollout start {release(node, '1.1.0')} --stages 100% --soak 0s --label site=a --wait")
    node.sh(f"aether rollout start {release(node, '1.2.0')} --stages 1,100% --soak 1h --label site=a")
    command = "aether device simulate --prefix late --count 1 --transport websocket --label site=a --trust trusted.pem"
    node.spawn(command + " --set ota.confirm=100ms >>log 2>&1")
    until(lambda: len(members(fleet, "fw-1-2-0")) == 3)
    node.sh("aether rollout abort fw-1-2-0 --wait")
    until(lambda: versions(fleet) == ["1.1.0"] * 3)


@scenario
def a_later_device_waits_for_the_canary(node):
    fleet = simulate(node, 1, "websocket")
    node.sh(f"aether rollout start {release(node, '1.1.0')} --stages 1,100% --soak 1h --label site=a")
    until(lambda: [each["state"] for each in members(fleet, "fw-1-1-0")] == ["Soaking"])
    command = "aether device simulate --prefix late --count 1 --transport websocket --label site=a --trust trusted.pem"
    node.spawn(command + " >>log 2>&1")
    until(lambda: len(node.get("rollout fw-1-1-0")["status"]["stages"]) == 2)
    until(lambda: len(members(fleet, "fw-1-1-0")) == 2)
    same(sorted(each["state"] for each in members(fleet, "fw-1-1-0")), ["Soaking", "Waiting"])


@scenario
def a_device_that_no_longer_matches_is_left_alone(node):
    fleet = simulate(node, 2, "websocket")
    node.sh(f"aether rollout start {release(node, '1.1.0')} --stages 1,100% --soak 1h --label site=a")
    until(lambda: members(fleet, "fw-1-1-0", "?state=Soaking"))
    fleet.declare(members(fleet, "fw-1-1-0", "?state=Waiting")[0]["name"], {"site": "b"})
    same(until(lambda: members(fleet, "fw-1-1-0", "?state=Skipped"))[0]["message"], "its labels no longer match")


@scenario
def bad_releases_stop_and_are_withdrawn(node):
    fleet = simulate(node, 4)
    file = release(node, "2.0.0", "fails-later")
    node.refuses(
        f"aether rollout start {file} --stages 2,100% --wait", "it is unhealthy"
    )
    same(
        sorted(each["state"] for each in members(fleet, "fw-2-0-0")),
        ["Reverted"] * 2 + ["Skipped"] * 2,
    )
    until(lambda: versions(fleet) == ["1.0.0"] * 4)
    node.refuses("aether wait rollout fw-2-0-0 --for condition=Ready", "is rolled back")
    # The second of these is sent as a delta, and its counter forbids the way back.
    same(
        node.sh(f"aether device update sim-0 {release(node, '1.1.0')}"),
        "device sim-0 runs 1.1.0",
    )
    node.sh(f"aether device update sim-0 {release(node, '1.2.0', counter=3)}")
    node.sh("aether rollout abort sim-0-fw-1-2-0 --wait")
    assert "its security counter is 3, and that of 1.1.0 is 0" in node.sh(
        "aether rollout status sim-0-fw-1-2-0 --devices"
    )
    sent = fleet.request("GET", "/metrics")[1].decode()
    assert 'aether_rollout_transfers_total{form="delta"} 1\n' in sent, sent
    node.sh("rm key.pem* && aether firmware keygen key.pem")
    node.refuses(
        f"aether device update sim-1 {release(node, '3.0.0')}",
        "it refused the firmware",
    )


@scenario
def a_swarm_approves(node):
    fleet = simulate(node, 2, agents={"spares": 0})
    found(node)
    waiting = node.result(
        f"aether rollout start {release(node, '1.1.0')} --soak 0 --approval swarm/s"
    )
    same((waiting.returncode, fleet.call("GET", "/v1/rollouts")["items"]), (8, []))
    approve(node, number_in(waiting.stderr))
    assert "2 updated" in node.sh("aether rollout status fw-1-1-0")
    node.sh("aether rollout abort fw-1-1-0", status=8)


@scenario
def files_are_bounded_backed_up_and_removed(node):
    fleet = Fleet(node, rollouts={"fileSize": "8Ki", "ownerSize": "10Ki"})
    node.sh("aether firmware keygen key.pem")
    image = release(node, "1.1.0")

    def files():
        return glob.glob(node.root + "/firmware/*/" + "?" * 64)

    def manifest(name, file):
        return json.dumps(
            {
                "kind": "Firmware",
                "metadata": {"name": name},
                "spec": {"source": {"file": file}},
            }
        )

    node.sh("aether apply --wait -f -", manifest("one", image))
    described = json.loads(node.sh(f"aether firmware inspect {image} -o json"))
    same(node.get("firmware one")["status"]["sha256"], described["sha256"])
    node.sh(
        f"head -c 9000 /dev/zero >large; head -c 5000 /dev/zero >second; head -c 2000 {image} >cut.img"
    )
    node.refuses("aether rollout start large", "the limit is 8192")
    node.refuses("aether rollout start second", "would exceed 10Ki")
    node.refuses("aether rollout start cut.img", "has failed")
    node.refuses(
        "aether apply -f -", "spec.source cannot change", manifest("one", "cut.img")
    )
    node.refuses("aether rollout start firmware/one", "no device matches")
    node.refuses("aether rollout start firmware/one --stages 10%,1%", "spec.stages[1]")
    node.refuses("aether rollout start firmware/one --label ,", "spec.device.label")
    node.refuses("aether rollout status nothing", "there is no deployment or pod nothing")
    # Who may not control devices cannot update them, nor make tokens for them.
    token = node.sh(
        "aether user add bob >&2; aether user allow bob --kinds firmwares,rollouts >&2; aether user token bob"
    )
    for command in [f"rollout start {image}", "device ddi-token --gateway"]:
        node.sh(f"AETHER_TOKEN={token} aether {command}", status=6)
    node.sh(f"AETHER_TOKEN={token} aether rollout start firmware/one", status=4)
    node.sh("aether delete firmware cut")
    # The other one is bob's.
    same(len(files()), 2)
    node.sh(f"aetherd backup --root {node.root} backup")
    node.kill()
    node.sh(
        f"rm -r {node.root}/store {node.root}/firmware && aetherd restore --root {node.root} backup"
    )
    node.start()
    same([node.succeeds(f"cmp {image} {file}") for file in files()], [True, True])
    node.sh("aether delete firmware one")
    same((len(files()), fleet.call("GET", "/v1/firmwares")["items"]), (1, []))


@scenario
def a_device_that_falls_back_after_the_rollout_is_not_updated(node):
    fleet = simulate(node, 2)
    node.sh(f"aether rollout start {release(node, '1.1.0')} --name r --label site=a --soak 0 --wait")
    name = min(fleet.devices())
    node.result(f"aether device shell {name} ota rollback")
    until(lambda: status(fleet, "r")["devices"]["reverted"] == 1)
    same([status(fleet, "r")["devices"][count] for count in ["updated", "failed"]], [1, 1])
    assert "it fell back" in members(fleet, "r", "?state=Reverted")[0]["message"]


@scenario
def a_device_with_new_storage_is_updated_again(node):
    fleet = Fleet(node)
    node.sh(
        r"aether firmware keygen key.pem && printf '#!/bin/sh\nexit 0\n' >program"
        " && aether firmware sign -k key.pem -r 1.1.0 -o fw.akfw program"
    )
    fleet.declare("pi", {"site": "a"}, settings={"ota.confirm": "100ms"})

    def enrol(options):
        server, token = fleet.servers["websocket"], fleet.token(name="pi")
        node.sh(f"aether device enrol --once --state pi.device --server {server} --token {token} {options}")
        return fleet.run("pi")

    def is_updated():
        is_running = fleet.status("pi")["firmware"]["version"] == "1.1.0"
        return is_running and [each["state"] for each in members(fleet, "r")] == ["Updated"]

    process = enrol("--trust key.pem.pub")
    node.sh("aether rollout start fw.akfw --name r --label site=a --soak 0 --wait")
    process.kill()
    node.sh("rm -r pi.device")
    process = enrol("--trust key.pem.pub")
    until(is_updated)
    same(status(fleet, "r")["devices"]["failed"], 0)
    # A new key alone does not keep an abort from rolling it back.
    process.kill()
    enrol("")
    node.sh("aether rollout abort r --wait")
    same([each["state"] for each in members(fleet, "r")], ["Reverted"])


if __name__ == "__main__":
    main()
