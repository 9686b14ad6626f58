"""YAML, logs and terminals of any resource; cells, rollouts, jobs, alerts, secrets and wires."""

import http.server
import json
import re
import threading

from browser import (
    PROJECT,
    console,
    expect,
    free_port,
    main,
    read,
    same,
    scenario,
    until,
)

LINES = 100_000


def text_of(page):
    return page.locator(".CodeMirror").evaluate("(element) => element.CodeMirror.getValue()")


def edit(page, old, new):
    text = text_of(page)
    assert old in text, text
    page.get_by_role("textbox", name="YAML of").press("Control+a")
    page.keyboard.insert_text(text.replace(old, new))


def submit(page):
    page.keyboard.press("Enter")
    expect(page.get_by_role("dialog")).to_have_count(0)


def apply(user, *shown):
    dialog = user.page.get_by_role("dialog")
    for text in shown:
        expect(dialog).to_contain_text(text)
    expect(dialog.get_by_role("button", name="Apply")).to_be_focused()
    submit(user.page)


def create(node, user):
    page, keys = user.go("apply"), user.page.keyboard
    status = page.locator(".code-status")
    page.get_by_role("textbox", name="YAML of").focus()
    for typed, proposed in [("ki", "What kind of"), ("Ce", "An isolated"), ("\nmet", "Its name"), ("na", "Unique")]:
        keys.type(typed)
        expect(page.get_by_role("listbox").get_by_role("option", selected=True)).to_contain_text(proposed)
        keys.press("Enter")
    keys.type("shop\n")
    keys.press("Shift+Tab")
    keys.insert_text("spec:\n  paused: 3\n  limits: {cpu: 1, ")
    keys.press("Control+Space")
    expect(page.get_by_role("option", name="memoryHigh")).to_be_visible()
    expect(page.get_by_role("option", name=re.compile("^cpu cpu"))).to_have_count(0)
    user.check()
    keys.press("Escape")
    keys.insert_text("memory: 1Q}\n")
    expect(status).to_contain_text("Line 5: spec.paused is a whole number; accepted: true or false")
    edit(page, "  paused: 3\n", "")

    # A dropped file, as an editor on Windows writes it.
    process = "kind: Process\r\nmetadata: {name: shop/idle}\r\nspec: {command: [sleep, '999']}\r\n"
    dropped = page.evaluate_handle(
        "(bytes) => { const all = new DataTransfer(); all.items.add(new File([new Uint8Array(bytes)], 'a.yaml')); return all }",
        list(process.encode("utf-16")),
    )
    page.locator(".CodeMirror").dispatch_event("drop", {"dataTransfer": dropped})
    expect(page.locator(".CodeMirror")).to_contain_text("shop/idle")
    page.reload()
    user.press("Review and apply")
    expect(page.get_by_role("alert")).to_contain_text('spec.limits.memory is "1Q"')
    keys.press("Enter")
    expect(status).to_contain_text(re.compile('Line 5: .*spec.limits.memory is "1Q"'))
    edit(page, "1Q", "256Mi")
    keys.press("Escape")
    keys.press("Shift+Tab")
    expect(page.get_by_role("button", name="Review and apply")).to_be_focused()
    keys.press("Enter")
    apply(user, "Cell shop", "Process shop/idle", "will be created", "aether apply -f resources.yaml")
    expect(page.get_by_role("table", name="Inside")).to_contain_text(re.compile("shop/idle.*Running"))
    user.check()

    user.go("apply/secrets")
    expect(page.locator(".CodeMirror")).to_contain_text("password")
    edit(page, '""', "hunter2")
    expect(page.get_by_text("Draft not kept")).to_be_visible()
    assert "hunter2" not in page.evaluate("JSON.stringify([localStorage, sessionStorage])")


def change(node, user):
    page = user.go("cells/shop/yaml")
    expect(page.locator(".CodeMirror")).to_contain_text("256Mi")
    edit(page, "spec:\n", "spec:\n  hostname: till # mine\n" + "  # long enough to scroll\n" * 60)
    for key in ["Escape", "Tab"]:
        page.keyboard.press(key)
    expect(page.get_by_role("button", name="Copy the command")).to_be_focused()
    page.keyboard.press("Shift+Tab")
    expect(page.get_by_role("textbox", name="YAML of")).to_be_focused()
    user.check()
    page.keyboard.press("Control+Enter")
    expect(page.get_by_role("dialog")).to_contain_text("Restarts with it: process shop/idle")
    user.check()
    node.apply("Cell", "shop", limits={"cpu": 1, "memory": "300Mi"})
    user.press("Apply")
    expect(page.get_by_role("dialog")).to_contain_text(re.compile("changed by somebody else.*spec.limits.memory.*300Mi"))
    assert "hostname" not in node.get("cell shop")["spec"]
    user.press("Compare with the current version")
    expect(page.get_by_role("dialog")).to_contain_text(re.compile('− "300Mi". "256Mi"'))
    user.press("Cancel")
    user.press("Merge into my text")
    until(lambda: re.search("# mine.*300Mi", text_of(page), re.DOTALL))
    user.press("Review and apply")
    apply(user, "spec.hostname")
    spec = node.get("cell shop")["spec"]
    same((spec["hostname"], spec["limits"]["memory"]), ("till", "300Mi"))

    # What is shown means the same to the daemon.
    data = dict(enumerate(["on", "0815", "1e3", "~", "a: b", " x\n\ny\n", "0x1F", "é\t", ""]))
    node.apply("Config", "site", wait=None, data=data)
    user.go("configs/site/yaml")
    expect(page.locator(".CodeMirror")).to_contain_text("0815")
    edit(page, "spec:", "spec: # unchanged")
    user.press("Review and apply")
    apply(user, "stays as it is")


def terminal(node, user):
    until(lambda: node.result("aether exec shop -- hostname").stdout == "till\n")
    page, keys = user.go("cells/shop/terminal"), user.page.keyboard
    typing = page.get_by_role("textbox", name="Terminal in shop")
    expect(typing).to_be_focused()
    keys.press("Shift+Escape")
    expect(page.get_by_role("button", name="Reconnect")).to_be_focused()
    user.press("Screen reader")
    typing.focus()
    keys.type("echo $(hostname)-$((6*7)); stty size >/tmp/wide\n")
    expect(page.locator(".xterm-accessibility-tree")).to_contain_text("till-42")
    # An input method, and text that comes without a key.
    keys.type("echo ")
    composed = {"text": "にほ", "selectionStart": 2, "selectionEnd": 2}
    page.context.new_cdp_session(page).send("Input.imeSetComposition", composed)
    keys.insert_text("日本")
    expect(page.locator(".xterm-accessibility-tree")).to_contain_text("日")
    keys.insert_text("😀")
    keys.type(" >/tmp/typed\n")
    same(until(lambda: node.result("aether exec shop -- cat /tmp/typed").stdout), "日本😀\n")
    user.check()
    page.set_viewport_size({"width": 1000, "height": 700})
    keys.type("until [ \"$(stty size)\" != \"$(cat /tmp/wide)\" ]; do sleep 0.1; done; exit 3\n")
    expect(page.get_by_text("Exited with code 3")).to_be_visible()
    keys.press("Enter")
    expect(page.get_by_text("Connected", exact=True)).to_be_visible()
    user.command("aether exec -it shop -- sh")


def logs(node, user):
    script = f"seq -f 'line %.0f' {LINES}; printf '\\033[31mred <b>\\033[0m\\n%05000d end\\n' 0; mkfifo /tmp/in; exec cat <>/tmp/in >&2"
    node.apply("Process", "shop/talk", command=["sh", "-c", script])
    page, keys = user.go("processes/shop%2Ftalk/logs"), user.page.keyboard
    log, status = page.get_by_role("log"), page.locator(".log-status")
    expect(status).to_contain_text("100,002 lines")
    expect(log.locator(".ansi-1")).to_have_text("red <b>")
    assert log.locator(".log-row").count() < 200

    def say(text):
        until(lambda: node.succeeds("aether exec shop -- test -p /tmp/in"))
        node.sh(f"aether exec shop -- sh -c 'echo {text} >/tmp/in'")

    say("first")
    expect(log.locator("[data-stream=stderr]")).to_be_in_viewport()
    node.kill()
    expect(status).to_contain_text("Trying again")
    node.start()
    say("second")
    expect(log.get_by_text("second")).to_be_in_viewport()
    expect(status).to_contain_text("100,004 lines")

    keys.press("/")
    keys.type("line 5000\n")
    expect(page.get_by_text("1 of 11 matches")).to_be_visible()
    expect(log.locator("[aria-current=true]")).to_be_in_viewport()
    keys.press("Shift+Enter")
    expect(log.locator("[aria-current=true]")).to_contain_text("line 50009")
    user.press("Times")
    user.check()
    user.press("Only matches")
    expect(log.locator(".log-row")).to_have_count(11)
    page.get_by_role("searchbox").fill("0 end")
    expect(log.locator("mark")).to_have_text(["0 end"])
    page.get_by_role("searchbox").fill("")
    expect(status).not_to_contain_text(" of ")
    log.press("Home")
    expect(log.get_by_text("line 1", exact=True)).to_be_in_viewport()
    log.hover()
    page.mouse.wheel(0, 18 * 70_000)
    expect(log.get_by_text("line 70005", exact=True)).to_be_in_viewport()
    for key in ["End", "ArrowUp", "ArrowUp", "ArrowUp", "Enter"]:
        log.press(key)
    expect(page.get_by_role("dialog")).to_contain_text("0" * 5000 + " end")
    keys.press("Escape")
    user.press("Times")
    page.get_by_label("Stream").select_option("stderr")
    with page.expect_download() as saved:
        user.press("Download these lines")
    same(read(saved.value.path()), "first\nsecond")

    for button, phase in [("Stop", "Stopped"), ("Start", "Running")]:
        user.go("processes/shop%2Fidle")
        expect(page.get_by_role("heading", level=1)).to_contain_text("shop/idle")
        user.press(button)
        expect(page.locator(".page-head .badge")).to_have_text(phase)
        user.command(f"aether {button.lower()} process/shop/idle")
    user.check()


@scenario
def editing(node):
    with console(node) as user:
        for task in [create, change, terminal, logs]:
            task(node, user)


def secrets(node, user):
    page, keys = user.go("secrets"), user.page.keyboard
    user.press("New")
    page.get_by_label("Name", exact=True).fill("db")
    for text in ["password", "hunter2"]:
        keys.press("Tab")
        keys.type(text)
    user.press("Add a value")
    keys.type("salt")
    with open(node.folder + "/salt", "wb") as file:
        file.write(b"\xff\x00\r\n")
    page.get_by_role("group", name="Value 2").locator("[type=file]").set_input_files(node.folder + "/salt")
    expect(page.get_by_role("dialog")).to_contain_text("aether secret create db password=- salt=@salt")
    user.check()
    user.press("Create")
    expect(page.get_by_role("table", name="Values")).to_contain_text("salt")
    node.apply("Cell", "shop", mounts=[{"secret": "db", "target": "/run/db"}])
    expect(page.get_by_role("table", name="Used by")).to_contain_text("spec.mounts[0]")
    same(node.sh("aether exec shop -- cat /run/db/password"), "hunter2")
    user.press("Change")
    value = page.get_by_role("group", name="password").get_by_label("Value")
    value.fill("typed-secret")
    assert "typed-secret" not in page.content()
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    page.evaluate("navigator.clipboard.writeText('sealed:too\\nline 2')")
    value.press("Control+v")
    expect(value).to_have_attribute("placeholder", "Several pasted lines")
    keys.press("Enter")
    apply(user, "the value is not shown", "Used by cell shop")
    until(lambda: node.sh("aether exec shop -- cat /run/db/password") == "sealed:too\nline 2")
    user.press("Rotate the encryption key")
    with user.expect_toast("Encrypted 1 secret with a new key"):
        user.press("Rotate")
    same(node.sh("aether exec shop -- base64 /run/db/salt"), "/wANCg==")

    user.go("cells/shop")
    for button, phase in [("Pause", "Paused"), ("Resume", "Running")]:
        user.press(button)
        expect(page.locator(".page-head .badge")).to_have_text(phase)


def rollouts(node, user):
    ports = [{"port": 53, "hostPort": free_port(), "protocol": "udp"}]
    for version in ["one", "two"]:
        process = {"command": ["sh", "-c", f"echo {version}; exec sleep 999"]}
        node.apply("Deployment", "web", wait=None, cell={"ports": ports}, process=process, rollout={"minReady": 0})
        node.sh("aether rollout status web")
    page = user.go("deployments/web")
    expect(page.get_by_role("table", name="Ports")).to_contain_text(f"127.0.0.1:{ports[0]['hostPort']}")
    user.press("Return to 1")
    apply(user, "echo one", "aether rollout undo web --to 1")
    expect(page.get_by_role("table", name="Rollouts")).to_contain_text("3 (current)Complete")
    user.press("Scale")
    page.get_by_role("spinbutton", name="Replicas").fill("2")
    submit(page)
    expect(page.locator(".figure").first).to_have_text("Ready2 of 2")
    user.check()
    user.press("Logs", "link")
    expect(page.get_by_role("log")).to_contain_text(re.compile(r"v3-1/\w+ one.*v3-2/\w+ one"))
    user.command("aether logs -f web")


def jobs_and_alerts(node, user):
    notices = []

    class Hook(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            notices.append(json.loads(self.rfile.read(int(self.headers["content-length"]))))
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_):
            pass

    hook = http.server.HTTPServer(("127.0.0.1", free_port()), Hook)
    threading.Thread(target=hook.serve_forever, daemon=True).start()
    node.apply("Alert", "all", wait="Ready", webhook={"url": f"http://127.0.0.1:{hook.server_port}", "private": True})
    node.apply("Job", "shop/backup", wait="Suspended", suspend=True, command=["sh", "-c", "echo run $AETHER_JOB_RUN; false"])
    page = user.go("jobs/shop%2Fbackup")
    for number in [1, 2]:
        user.press("Run now")
        expect(page.get_by_role("table", name="Runs")).to_contain_text(f"Run {number}Failed")
    user.press("Schedule")
    page.get_by_role("textbox", name="Schedule").fill("0 0 30 2 *")
    page.keyboard.press("Enter")
    expect(page.get_by_role("alert").filter(has_text="spec.schedule")).to_be_visible()
    page.get_by_role("textbox", name="Schedule").fill("0 0 29 2 *")
    submit(page)
    expect(page.get_by_role("region", name="Task")).to_contain_text("0 0 29 2 *")
    user.press("Resume")
    expect(page.locator(".page-head .badge")).to_have_text("Scheduled")
    user.check()
    user.press("Run 1", "link")
    expect(page.get_by_role("log")).to_contain_text("run 1")
    user.command("aether job logs shop/backup --run 1")

    user.go("alerts/all")
    expect(page.get_by_role("table", name="Problems")).to_contain_text("job shop/backup")
    user.check()
    user.press("Test")
    expect(page.get_by_role("dialog")).to_contain_text("Webhook: sent")
    same([each["alerts"][0]["labels"]["alertname"] for each in notices].count("Test"), 1)
    page.keyboard.press("Escape")

    node.apply("Job", "shop/slow", command=["sleep", "999"])
    user.go("jobs/shop%2Fslow")
    user.press("Cancel run")
    until(lambda: node.get("job shop/slow")["status"]["lastRun"].get("reason") == "Cancelled")


def wires(node, user):
    node.sh(f"aether apply -f {PROJECT}/Examples/automata/thermostat.yaml")
    node.apply("Wire", "sensor", wait="Connected", **{"from": {"webhook": {}}, "to": {"automaton": "thermostat/temp"}})
    page = user.go("wires/sensor")
    for value in ["17.5", "22.5"]:
        user.press("Send a value")
        page.get_by_role("textbox", name="Value").fill(value)
        submit(page)
        expect(page.get_by_role("table", name="Last values")).to_contain_text(value)
    user.check()


def approval(node, user):
    node.sh("aether swarm create release --voter ada")
    node.apply("Config", "site", wait=None, data={"level": "info"})
    page = user.go("configs/site")
    expect(page.get_by_role("region", name="Values")).to_contain_text("info")
    user.press("YAML", "link")
    expect(page.locator(".CodeMirror")).to_contain_text("info")
    guarded = {"kind": "Config", "metadata": {"name": "site", "approval": "swarm/release"}, "spec": {"data": {"level": "info"}}}
    node.sh("aether apply -f -", json.dumps(guarded), status=8)
    node.sh("aether swarm vote release 1 approve --as ada")
    expect(page.locator(".CodeMirror")).to_contain_text("swarm/release")
    edit(page, "info", "debug")
    user.press("Review and apply")
    expect(page.get_by_role("dialog")).to_contain_text("debug")
    user.press("Apply")
    expect(page.get_by_role("dialog")).to_contain_text("Waiting for approval")
    number = re.search(r"initiative (\d+)", page.get_by_role("dialog").inner_text())[1]
    user.press("Back")
    node.sh(f"aether swarm vote release {number} approve --as ada")
    until(lambda: node.get("config site")["spec"]["data"] == {"level": "debug"})
    expect(page.get_by_role("button", name="Discard changes")).to_have_count(0)


def reader(node, user):
    node.sh("aether user add ada --team $(id -un) --role viewer")
    user.open(node.sh("aether user token ada"))
    page = user.go("deployments/web")
    expect(page.get_by_role("table", name="Rollouts")).to_contain_text("Complete")
    expect(page.get_by_role("navigation", name="Views").get_by_role("link")).to_have_text(["Status", "Logs", "Metrics", "YAML"])
    user.press("YAML", "link")
    expect(page.get_by_text("Read-only")).to_be_visible()
    expect(page.get_by_role("button", name=re.compile("Stop|Scale|apply"))).to_have_count(0)


@scenario
def operating(node):
    with console(node) as user:
        for task in [secrets, rollouts, jobs_and_alerts, wires, approval, reader]:
            task(node, user)


main()
