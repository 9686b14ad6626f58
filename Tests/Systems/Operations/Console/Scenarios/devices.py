"""The pages of devices and rollouts, in front of simulated devices."""

import os
import re
from datetime import UTC, datetime

from browser import (
    PROJECT,
    SITE,
    console,
    expect,
    free_port,
    main,
    scenario,
    until,
    write,
)
from fleet import Fleet


def look(user, name):
    user.check()
    if folder := os.environ.get("AETHER_SHOTS"):
        user.shoot(f"{folder}/{name}-narrow.png", 390, 800, "dark")
        user.shoot(f"{folder}/{name}.png")


@scenario
def a_fleet_is_watched_rewound_and_updated(node):
    fleet = Fleet(node, agents={"spares": 0}, console={"listen": f"127.0.0.1:{free_port()}"} | SITE)
    node.sh("aether firmware keygen key.pem && openssl pkey -in key.pem -pubout -out trusted.pem")
    with console(node) as user:
        page = user.go("fleet")
        expect(page.get_by_text("No devices yet")).to_be_visible()
        user.press("Enrol")
        page.get_by_label("Name").fill("shed")
        page.get_by_label("Labels").fill("site=b")
        user.press("Create a token")
        line = page.get_by_role("dialog").get_by_text(re.compile("aether device enrol")).inner_text()
        expect(page.get_by_role("dialog")).to_contain_text(re.compile("udp://127.0.0.1:.*loopback address.*devices.udp"))
        look(user, "enrol")
        page.keyboard.press("Escape")
        node.spawn(line + " --state shed.device >shed.log 2>&1")
        fleet.wait("shed")

        node.spawn("aether device simulate --count 3 --label site=a --trust trusted.pem >simulate.log 2>&1")
        node.sh(f"aether apply -f {PROJECT}/Examples/devices/greenhouse.yaml")
        page.get_by_role("button", name="site=a 3 online").press("Enter")
        user.command("aether get devices -l site=a")
        expect(page.get_by_role("table").get_by_role("link")).to_have_count(3)
        look(user, "fleet")

        user.go("fleet/connections")
        expect(page.get_by_role("group", name="Map of connections")).to_contain_text(re.compile(r"temp = \d+"))
        look(user, "connections")
        user.go("automata/greenhouse-vent/devices")
        expect(page.get_by_role("row").filter(has_text="Running")).to_have_count(3)
        user.go("automata/greenhouse-air/devices")
        expect(page.get_by_role("row").filter(has_text="Running")).to_have_count(3)

        # A rewind needs the history of both, so the newest event must be later than their start.
        since = datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.999Z")
        later = f"/v1/device-timeline?from={since}"
        until(lambda: any(each.get("source") == "greenhouse-air" for each in fleet.call("GET", later)["items"]))
        user.go("fleet/timeline")
        page.get_by_role("row").filter(has_text="greenhouse-air").first.get_by_role("button").press("Enter")
        look(user, "timeline")
        user.press("Rewind")
        expect(page.get_by_role("dialog")).to_contain_text(" · greenhouse-vent")
        user.press("Rewind")
        expect(page.get_by_role("dialog")).to_have_count(0)
        assert any(each.get("type") == "rewind" for each in fleet.call("GET", "/v1/device-timeline")["items"])

        user.go("devices/sim-0")
        expect(page.get_by_role("region", name="Automata and apps")).to_contain_text("greenhouse-vent")
        look(user, "device")
        user.press("Charts", "link")
        expect(page.get_by_role("region", name="Outputs of greenhouse-air")).to_contain_text("temp")
        look(user, "charts")
        user.press("Shell", "link")
        page.get_by_label("Command", exact=True).fill("<b>nonsense")
        page.keyboard.press("Enter")
        expect(page.get_by_role("log")).to_contain_text("> <b>nonsense")
        user.press("Logs", "link")
        expect(page.get_by_text("Streaming")).to_be_visible()

        write(node.folder + "/code.bin", "code " * 100)
        node.sh("aether firmware sign -k key.pem -r 2.0.0 -o new.img code.bin")
        user.go("rollouts")
        user.press("New")
        page.get_by_role("dialog").locator("input[type=file]").set_input_files(node.folder + "/new.img")
        page.get_by_label("Labels").fill("site=a")
        page.get_by_label("Stages").fill("1, 100%")
        # The second stage waits, and the rollout does not end by itself, however slow the browser is.
        page.get_by_label("Soak time").fill("1h")
        user.press("Start")
        expect(page.get_by_role("table", name="Devices of the rollout")).to_contain_text("Waiting")
        user.press("Abort")
        user.press("Abort")
        expect(page.get_by_role("main")).to_contain_text("Withdrawn")
        look(user, "rollout")
        until(lambda: all(each["firmware"]["version"] == "1.0.0" for name, each in fleet.devices().items() if name != "shed"))


main()
