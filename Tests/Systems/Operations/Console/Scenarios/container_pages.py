"""The form that runs a container, and Compose projects from their file to their removal."""

import json
import os
import re
import urllib.request

from browser import (
    PATIENCE,
    console,
    expect,
    free_port,
    main,
    same,
    scenario,
    until,
    write,
)

COMPOSE = """name: shop
services:
  web:
    image: box
    command: sh -c 'echo serving $GREETING; exec httpd -f -h /www'
    init: true
    stop_signal: SIGKILL
    ports: ["127.0.0.1:${PORT}:80"]
    env_file: web.env
    volumes: [www:/www]
    secrets: [token]
    depends_on: {seed: {condition: service_completed_successfully}}
  seed:
    image: box
    command: sh -c 'sleep 0.5; echo seeded | tee /www/index.html'
    volumes: [www:/www]
volumes: {www: }
secrets: {token: {file: secrets/token}}
"""


def check(user, name):
    user.check()
    if folder := os.environ.get("AETHER_SHOTS"):
        user.shoot(f"{folder}/{name}-narrow.png", 390, 1000, "dark")
        user.shoot(f"{folder}/{name}.png", 1440, 1000)


def fetch(port):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}", timeout=PATIENCE) as response:
        return response.read().decode().strip()


def paste(page, label, text):
    page.get_by_role("textbox", name=label).press("Control+a")
    page.keyboard.insert_text(text)


def run_container(node, user):
    page, port = user.go("images"), free_port()
    user.press("Run")
    dialog = page.get_by_role("dialog")

    def fill(group, **values):
        for label, value in values.items():
            dialog.get_by_role("group", name=group, exact=True).get_by_label(label.replace("_", " ")).fill(value)

    expect(dialog.get_by_label("Name", exact=True)).to_have_value("box")
    dialog.get_by_label("Command", exact=True).fill("""sh -c 'echo "$LEVEL $TOKEN" >/data/index.html; exec httpd -f -h /data'""")
    for noun in ["port", "variable", "variable", "volume"]:
        user.press(f"Add a {noun}")
    fill("Port 1", Host_port=str(port), Container_port="80")
    fill("Variable 1", Name="LEVEL", Value="debug")
    dialog.get_by_role("group", name="Variable 2").get_by_label("Source").select_option("New secret")
    fill("Variable 2", Name="TOKEN", Value="hunter2")
    fill("Volume 1", Path="/data")
    dialog.get_by_label("Host name").fill("box.localhost")
    memory = dialog.get_by_label("Memory limit")
    memory.fill("lots")
    user.press("Run")
    expect(memory).to_be_focused()
    expect(memory).to_have_accessible_description(re.compile("lots.*accepted"))
    same(node.get("pods,secrets,volumes,routes")["items"], [])
    dialog.get_by_text("box.yaml, without secret values").click()
    expect(dialog.locator("pre")).to_contain_text("volume: box-data")
    assert "hunter2" not in page.content()
    check(user, "run")
    memory.fill("64Mi")
    user.press("Run")
    expect(page.get_by_role("heading", level=1)).to_have_text("Pods / box")
    until(lambda: node.succeeds("aether exec box -- wget -qO- 127.0.0.1"))
    same(fetch(port), "debug hunter2")
    same(node.get("route box")["spec"]["paths"][0]["port"], 80)
    assert "hunter2" not in node.sh("aether get pods,secrets -o json")

    # A name that is taken replaces nothing.
    user.go("pods")
    user.press("New")
    dialog.get_by_label("Image").fill("box")
    user.press("Run")
    expect(dialog.get_by_label("Name", exact=True)).to_have_accessible_description(re.compile("There is a pod box"))
    user.press("Cancel")
    same(node.get("pod box")["metadata"]["generation"], 1)


def deploy(node, user, port):
    page = user.go("apply")
    paste(page, "YAML of", COMPOSE.replace("init:", "innit:"))
    user.press("Deploy as a project")
    dialog = page.get_by_role("dialog")
    expect(dialog).to_contain_text("innit")
    user.press("Review")
    findings = dialog.get_by_role("group", name="Findings")
    expect(findings).to_contain_text(re.compile("compose.yaml:6: services.web.innit: .*did you mean init"))
    expect(findings).to_contain_text("web.env is not among the files")
    check(user, "compose-errors")
    paste(page, "Text of compose.yaml", COMPOSE)
    dialog.get_by_label("PORT").fill(str(port))
    dialog.get_by_label("GREETING").fill("one")
    dialog.locator("[type=file]").set_input_files([node.folder + "/web.env", node.folder + "/secrets/token"])
    user.press("token")
    dialog.get_by_label("Path").fill("secrets/token")
    user.press("Review")
    expect(dialog.get_by_role("list", name="Changes")).to_contain_text(re.compile(r"Pod shop-web\s*will be created"))
    same(node.get("pods -l compose/project")["items"], [])
    check(user, "compose-review")
    user.press("Deploy")
    expect(page.locator(".page-head")).to_contain_text("Projects / shop1 of 1 running")
    until(lambda: node.succeeds("aether compose -p shop exec web wget -qO- 127.0.0.1"))
    same(fetch(port), "seeded")
    same(node.sh("aether compose -p shop exec web base64 /run/secrets/token"), "/w0K")
    check(user, "compose-project")

    # The command line finds nothing to change.
    def declared():
        items = node.get("pods,secrets,volumes,networks -l compose/project")["items"]
        return [(each["metadata"] | {"revision": 0}, each["spec"]) for each in items]

    before = declared()
    same(json.loads(node.sh("aether compose ps --format json"))[1]["state"], "running")
    assert "pod shop-web unchanged" in node.sh(f"PORT={port} GREETING=one aether compose up -d 2>&1")
    same(declared(), before)


def operate(node, user, port):
    page = user.page
    services = page.get_by_role("table", name="Services")

    def press(name, within=None):
        expect(page.locator("[aria-busy=true]")).to_have_count(0)
        user.press(name, within=within)

    user.press("Logs", "link")
    expect(page.get_by_role("log")).to_contain_text(re.compile("seed seeded.*web serving one"))
    user.command("aether compose -p shop logs -f")
    user.press("Status", "link")
    press("Stop")
    expect(page.locator(".page-head .badge")).to_have_text("Stopped")
    press("Start")
    expect(services).to_contain_text("webRunning")
    until(lambda: node.sh("aether compose logs web").count("serving one") >= 2)
    press("Restart web")
    until(lambda: node.sh("aether compose logs web").count("serving one") == 3)

    node.sh("aether compose auto-update '@every 1s'")
    expect(page.locator(".facts")).to_contain_text(re.compile(r"@every 1s \(UTC\).*no newer images"))
    node.sh("aether compose auto-update --off")
    expect(page.locator(".facts")).to_have_count(0)

    # A dropped file replaces the one that the page remembers.
    press("Update")
    dialog = page.get_by_role("dialog")
    changed = COMPOSE.replace("  seed:\n", "  fill:\n").replace("{seed:", "{fill:").replace("seeded", "filled")
    dropped = page.evaluate_handle(
        "(text) => { const all = new DataTransfer(); all.items.add(new File([text], 'docker-compose.yml')); return all }", changed
    )
    dialog.locator(".CodeMirror").dispatch_event("drop", {"dataTransfer": dropped})
    expect(dialog.get_by_role("button", name="docker-compose.yml")).to_be_visible()
    dialog.get_by_label("GREETING").fill("two")
    user.press("Review")
    dialog.get_by_label("no longer in the file: seed").check()
    changes = dialog.get_by_role("list", name="Changes")
    expect(changes).to_contain_text(re.compile(r"shop-seed\s*will be deleted.*shop-web\s*will be changed.*serving two", re.DOTALL))
    check(user, "compose-update")
    press("Deploy")
    expect(dialog).to_have_count(0)
    same([each["metadata"]["name"] for each in node.get("pods -l compose/project")["items"]], ["shop-fill", "shop-web"])
    until(lambda: node.succeeds("aether compose -p shop exec web wget -qO- 127.0.0.1"))
    same(fetch(port), "filled")

    # What a service waits for fails.
    press("Update")
    paste(page, "Text of", changed.replace("sleep 0.5;", "echo no table; exit 4;"))
    user.press("Review")
    press("Deploy")
    expect(dialog.get_by_role("alert")).to_contain_text(re.compile(r"service fill has failed.*web keeps running as it was.*no table", re.DOTALL))
    user.press("Open the project", "link")

    for left in [["Volume"], []]:
        press("Remove")
        if not left:
            dialog.get_by_label("Also delete the volumes").check()
        user.press("Remove")
        expect(page.get_by_role("heading", level=1)).to_have_text("Projects")
        same([each["kind"] for each in node.get("pods,secrets,volumes,networks -l compose/project")["items"]], left)
        user.go("compose/shop")


@scenario
def containers_and_projects(node):
    with console(node, routes={name: f"127.0.0.1:{free_port()}" for name in ["http", "https"]}) as user:
        node.sh("""mkdir -p files/bin secrets; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
            aether image import ./files --name box; printf '\\377\\r\\n' >secrets/token""")
        write(node.folder + "/compose.yaml", COMPOSE)
        write(node.folder + "/web.env", "DB_PASSWORD=hunter2\n")
        run_container(node, user)
        port = free_port()
        deploy(node, user, port)
        operate(node, user, port)


main()
