"""The installed Python SDK against a daemon, like client.mjs."""

import contextlib
import hashlib
import itertools
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from aether import ApiError, Client

same = unittest.TestCase().assertEqual


@contextlib.contextmanager
def refused(text="", **fields):
    with unittest.TestCase().assertRaisesRegex(ApiError, text) as caught:
        yield
    same({name: getattr(caught.exception, name) for name in fields}, fields)


def config(name):
    return {"kind": "Config", "metadata": {"name": name}, "spec": {"data": {"a": "ü"}}}


def deployment(command, timeout):
    spec = {"process": {"command": command}, "rollout": {"minReady": "500ms", "timeout": timeout}}
    return {"kind": "Deployment", "metadata": {"name": "web"}, "spec": spec}


client = Client()

# Errors
with refused("limits.memory", status=400, code="INVALID"):
    client.apply({"kind": "Cell", "metadata": {"name": "x"}, "spec": {"limits": {"memory": "1Q"}}})
with refused(field="name"):
    client.get("cells", "..")
with refused(status=404, code="NOT_FOUND"):
    client.exec("cells", "none", ["true"])
with refused(field="kinds"):
    next(client.watch(["cels"]))
with refused(status=404):
    client.wait("cells", "none", "Running")
with refused("certificate", code="UNAVAILABLE"):
    Client(token="a.b.c").list("cells")
with refused(status=401):
    Client(token="a.b.c", ca="state/pki/bundle.pem").list("cells")
with refused(status=413):
    client.apply("#" * (20 << 20))

# Resources
resource = client.apply("\ufeffkind: Config\r\nmetadata: {name: a/b}\r\n")["results"][0]["resource"]
same(client.apply(config("a/b"), dry_run=True)["results"][0]["planned"], "updated")
client.apply(config("a/b"))
with refused(code="CONFLICT"):
    client.delete("configs", "a/b", revision=resource["metadata"]["revision"])
same([each["spec"]["data"] for each in client.list("configs")], [{"a": "ü"}])
same(client.call("GET /v1/caller")["name"], "python")

# Commands
client.apply({"kind": "Cell", "metadata": {"name": "box"}})
client.wait("cells", "box", "Running")
with refused(status=408):
    client.wait("cells", "box", "Stopped", timeout=0.1)
text = "näher " * (1 << 20)
assert client.run("cells", "box", ["/bin/cat"], input=text).stdout == text
result = client.run("cells", "box", ["/bin/sh", "-c", 'echo "$A" >&2; exit 3'], env={"A": "a&b=+ c"})
same((result.code, result.stdout, result.stderr), (3, "", "a&b=+ c\n"))
with client.exec(
    "cells", "box", ["/bin/sh", "-c", "read x; stty size; exec sleep 600"], tty=True, stdin=True
) as terminal:
    terminal.resize(300, 40)
    terminal.write("\n")
    assert any(b"40 300" in shown for shown in itertools.accumulate(piece for _, piece in terminal))
    terminal.signal(15)
    same(terminal.wait().signal, 15)

# Waiting ends with the workload, and with a rollback.
failing = {"command": ["/bin/false"], "restart": {"policy": "never"}}
client.apply({"kind": "Pod", "metadata": {"name": "once"}, "spec": {"containers": [{"name": "a", **failing}]}})
with refused("pods/once is Failed: .*code 1", code="FAILED_PRECONDITION"):
    client.wait("pods", "once", "Completed")
same(client.wait("pods", "once", "Failed")["status"]["replicas"]["ready"], 0)
same(client.wait("pods", "once", lambda pod: pod["status"]["phase"] == "Failed")["kind"], "Pod")
client.apply(deployment(["/bin/sleep", "600"], "2m"))
client.wait("deployments", "web", "Running")
client.apply(deployment(["/none"], "1s"))
with refused("deployments/web is rolled back", code="FAILED_PRECONDITION"):
    client.wait("deployments", "web", "Running")

# Workloads by their names
texts = {"api": "echo one", "side": "echo two"}
containers = [{"name": name, "command": ["/bin/sh", "-c", f"{text}; exec sleep 600"]} for name, text in texts.items()]
client.apply({"kind": "Pod", "metadata": {"name": "shop", "labels": {"a": "b"}}, "spec": {"containers": containers, "rollout": {"minReady": "0s"}}})
shop = client.workload("shop")
same(shop.wait()["status"]["phase"], "Running")
same([(row["kind"], row["name"], row["ready"]) for row in client.workloads(selector="a=b")], [("Pod", "shop", 1)])
for name, lines in [("shop", ["one", "two"]), ("pod/shop/side", ["two"])]:
    with contextlib.closing(client.workload(name).logs(follow=True)) as entries:
        same(sorted(entry["line"] for entry in itertools.islice(entries, len(lines))), lines)
same([entry["line"] for entry in client.workload("shop/side").logs()], ["two"])
shop.upload("/tmp/copy", shop.download("/etc/passwd"))
same(shop.run(["cmp", "/etc/passwd", "/tmp/copy"]).code, 0)
same(shop.run(["test", "-e", "/tmp/copy"], container="side").code, 1)
shop.restart()
same(shop.wait()["status"]["revision"], 2)
same(shop.scale(2)["spec"]["replicas"], 2)
same(shop.wait()["status"]["replicas"]["ready"], 2)
shop.stop()
same((shop.wait()["status"]["phase"], shop.get()["kind"], bool(shop.events())), ("Stopped", "Pod", True))
with refused("not possible", status=404):
    client.workload("box").scale(2)
script = ["/bin/sh", "-c", "[ -e /tmp/again ] && exec sleep 600; touch /tmp/again; exit 3"]
client.apply({"kind": "Process", "metadata": {"name": "box/flaky"}, "spec": {**failing, "command": script}})
flaky = client.workload("box/flaky")
with refused("processes/box/flaky is Failed", code="FAILED_PRECONDITION"):
    flaky.wait("Completed")
flaky.start()
flaky.wait("Running")

# Uploads
with open("root.tar", "rb") as archive:
    same(client.load_image(archive, name="mine:1")["layers"], 1)
large, progress = Path("large.wasm").read_bytes(), []
app = client.install_app(large, on_progress=lambda received, _: progress.append(received))
same((app["metadata"]["name"], progress), ("counter", [1 << 20, len(large)]))
same(app["spec"]["source"]["artifact"], "sha256:" + hashlib.sha256(large).hexdigest())

# Agents
agent = client.create_agent("worker", {"isolation": "cell"})
agent.write_file("a dir/ü?.bin", large)
assert agent.read_file("a dir/ü?.bin") == large
same([entry["name"] for entry in agent.list_files("a dir")], ["ü?.bin"])
agent.delete_file("a dir")
with refused(status=404):
    agent.read_file("a dir/ü?.bin")
with refused("blank"):
    agent.ask(" ")
# Unless leaving cancels this turn, the next one waits for hours.
for event in agent.chat("count 10000 1000"):
    if event["type"] == "text_delta":
        break
same(agent.ask("say next").strip(), "next")

# A watch and a chat across a crash of the daemon. A revision that the store does not have is COMPACTED.
states, events = [], []
watch = client.watch(["configs"], since=2**40, on_state=states.append)
same([event["type"] for event in itertools.islice(watch, 3)], ["reset", "created", "synced"])
for event in agent.chat("run echo once >>runs; until [ -e go ]; do sleep 0.05; done"):
    events.append(event["type"])
    if event["type"] == "tool_start":
        input("restart\n")
        client.apply(config("later"))
        agent.write_file("go", "")
same(
    [each for each in events if each[:4] in ["turn", "tool"]],
    ["turn_start", "tool_start", "tool_complete", "turn_complete"],
)
same(agent.run(["cat", "runs"]).stdout, "once\n")
same((next(watch)["resource"]["metadata"]["name"], states), ("later", [True, False, True]))
watch.close()

# More requests than the rate limit allows at once.
with ThreadPoolExecutor(8) as threads:
    same(len(list(threads.map(lambda _: client.get("configs", "later"), range(100)))), 100)
agent.delete()
print("done")
