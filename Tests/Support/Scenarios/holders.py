"""One resource of every kind that holds data, for the scenarios about keeping it."""

import base64
import json

import wasmtime
from node import PROJECT, until

# Its first start leaves a setting, which later starts print.
APP = """(module
  (import "env" "settings_get" (func $get (param i32 i32 i32) (result i32)))
  (import "env" "settings_set" (func $set (param i32 i32) (result i32)))
  (import "env" "printf_native" (func $print (param i32) (result i32)))
  (import "env" "delay" (func $delay (param i32) (result i32)))
  (memory (export "memory") 1 1)
  (data (i32.const 16) "note\\004711\\00")
  (data (i32.const 64) "first\\00")
  (func (export "main") (result i32)
    (drop (call $get (i32.const 16) (i32.const 64) (i32.const 32)))
    (drop (call $set (i32.const 16) (i32.const 21)))
    (drop (call $print (i32.const 64)))
    (loop (drop (call $delay (i32.const 500000))) (br 0))
    (i32.const 0)))"""
# For each resource, a command that prints 4711 only if it has its data.
READERS = {
    "agent/scout": "aether agent exec scout -- cat note",
    "app/ledger": "aether app logs ledger",
    "automaton/thermostat": "aether automaton state thermostat",
    "machine/dev": "aether machine exec dev -- cat /root/note",
    "machinesnapshot/base": "aether machine run --rm --from base -- cat /root/note",
    "swarm/board": "aether swarm show board 1",
    "volume/data": "aether run --rm -v data:/srv -- cat /srv/note",
}
NGINX_SETTINGS = """daemon off; master_process off; pid /tmp/pid; events {}
http { access_log off; client_body_temp_path /tmp; proxy_temp_path /tmp; fastcgi_temp_path /tmp; uwsgi_temp_path /tmp;
  scgi_temp_path /tmp; server { listen 8000; keepalive_requests 20; return 200 hello; } }"""
NGINX = ["sh", "-c", f"echo '{NGINX_SETTINGS}' >/tmp/conf; exec /usr/sbin/nginx -e stderr -c /tmp/conf"]
WITHOUT_OWN_DATA = {"Cell", "Process", "Wire"}


def document(kind, name, **spec):
    return {"kind": kind, "metadata": {"name": name}, "spec": spec}


def start(node):
    node.environment["HOME"] = node.folder
    node.start(apps={"allowUnsigned": True})


def shut_down(node):
    node.daemon.terminate()
    node.daemon.wait()
    node.sh("aetherd end-work --root state")


def fill(node):
    """Declares the resources of READERS as the set `all`, and returns their uids."""
    module = base64.b64encode(wasmtime.wat2wasm(APP)).decode()
    voter = {"name": "ada", "key": node.sh("aether swarm key ada")}
    documents = [
        document("Agent", "scout", isolation="cell"),
        document("App", "ledger", source={"data": module}, capabilities=["settings"], autostart=True),
        document("Machine", "dev", memory="128Mi"),
        document("Swarm", "board", members=[{"name": f"m{n}"} for n in range(4)], voters=[voter]),
        document("Volume", "data"),
    ]
    apply = "aether apply --set all --wait --timeout 170s -f -"
    node.sh(f"{apply} -f {PROJECT}/Examples/automata/thermostat.yaml", json.dumps(documents))
    until(lambda: "first" in node.sh("aether app logs ledger") and node.succeeds("aether swarm status board"))
    node.sh("""aether agent exec scout -- sh -c 'echo 4711 >note'
        aether automaton set thermostat temp=17.4711
        aether machine exec dev -- sh -c 'echo 4711 >/root/note; sync'
        aether swarm propose board -f - <<<'title: order 4711'
        aether run --rm -v data:/srv -- sh -c 'echo 4711 >/srv/note'""")
    node.sh(apply, json.dumps(document("MachineSnapshot", "base", machine="dev")))
    until(lambda: "dataOn" in node.get("automaton thermostat")["status"])
    return {name: node.get(name)["metadata"]["uid"] for name in READERS}


def has_all_data(node):
    # The statuses are at first those of the last daemon.
    until(lambda: all(node.get(name)["status"]["phase"] not in ["Failed", "Error"] for name in READERS))
    node.sh("aether wait machine/dev agent/scout app/ledger automaton/thermostat --for ready --timeout 170s")
    until(lambda: node.succeeds("aether swarm status board") and "4711" in node.sh("aether app logs ledger"))
    for command in READERS.values():
        assert "4711" in node.sh(command), command


def import_box(node, version):
    node.sh(f"""mkdir -p files/bin; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        echo {version} >files/version; aether image import ./files --name box""")


def declare_backup(node, repository=None, variables=None, name="all", **spec):
    """Declares a backup, and leaves its password in the environment."""
    values = {"RESTIC_PASSWORD": "correct horse"} | (variables or {})
    node.environment |= values
    backup = document("Backup", name, repository=repository or node.folder + "/repository", secret="restic", **spec)
    node.sh("aether apply --wait -f -", json.dumps([document("Secret", "restic", data=values), backup]))


def trash(node):
    return sorted(f"{item['kind'].lower()}/{item['name']}" for item in json.loads(node.sh("aether trash list -o json"))["items"])
