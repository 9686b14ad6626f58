"""Declares a cell with a process, reads its output, runs a command beside it, and watches it end."""

from aether import Client

client = Client()
command = ["/bin/sh", "-c", "echo hello; exec sleep 600"]
client.apply(
    [
        {"kind": "Cell", "metadata": {"name": "demo"}, "spec": {"limits": {"memory": "64Mi"}}},
        {"kind": "Process", "metadata": {"name": "demo/greeter"}, "spec": {"command": command}},
    ]
)
client.wait("processes", "demo/greeter", "Running")

for entry in client.logs("processes", "demo/greeter", follow=True):
    print(f"{entry['stream']}: {entry['line']}")
    break
print(client.run("cells", "demo", ["/usr/bin/tr", "a-z", "A-Z"], input="inside").stdout)

for event in client.watch(["cells"]):
    if event["type"] == "synced":
        client.delete("cells", "demo")
    elif event["type"] == "deleted" and event["resource"]["metadata"]["name"] == "demo":
        break
print("demo is gone")
