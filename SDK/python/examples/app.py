"""python app.py counter.wasm: installs a WebAssembly app, and deletes it once it has run.

An unsigned app needs a daemon with --apps-allow-unsigned.
"""

import sys
from pathlib import Path

from aether import Client
from aether.contract import AppSpec

client = Client()
name = "counter"
artifact = client.upload_app(Path(sys.argv[1]).read_bytes())["artifact"]
spec: AppSpec = {"source": {"artifact": artifact}, "capabilities": ["app.info", "ipc", "settings"]}
client.apply({"kind": "App", "metadata": {"name": name}, "spec": spec})
client.wait("apps", name, "Running")
state = client.call("GET /v1/apps/{name}/state", name=name)
print(f"{state['name']} is {state['state']}")
client.delete("apps", name)
