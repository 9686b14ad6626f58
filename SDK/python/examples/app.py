"""python app.py counter.wasm: installs a WebAssembly app, and deletes it once it has run."""

import sys
from pathlib import Path

from aether import Client

client = Client()
name = client.install_app(Path(sys.argv[1]).read_bytes())["metadata"]["name"]
client.wait("apps", name, "Running")
state = client.call("GET /v1/apps/{name}/state", name=name)
print(f"{state['name']} is {state['state']}")
client.delete("apps", name)
