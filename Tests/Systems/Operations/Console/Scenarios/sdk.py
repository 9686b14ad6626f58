"""Both SDKs as users get them: packed, installed without a network, and run against a daemon."""

import base64
import glob
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys

from browser import PROJECT, main, read, same, scenario, until, write
from playwright.sync_api import sync_playwright

HERE = os.path.dirname(os.path.abspath(__file__))
THERMOSTAT = PROJECT + "/Examples/automata/thermostat.yaml"


def install(node):
    """Returns the folders of the npm package from its file and from git, and of Python's from the wheel and the sdist."""
    node.sh(f"{PROJECT}/scripts/building/build-sdk packages")
    # Wasmtime's cache outlasts the test, since compiling the engine takes seconds.
    node.environment |= {"npm_config_cache": node.folder + "/npm", "XDG_CACHE_HOME": PROJECT + "/.build/cache"}
    npm = "npm install --offline --no-audit --no-fund --prefix"
    pip = f"{sys.executable} -m pip install -q --no-cache-dir --no-index --no-build-isolation --no-compile --disable-pip-version-check --prefix"
    commands = [
        f"{npm} file ./packages/aether-*.tgz",
        f"{npm} git git+file://$PWD/packages/aether.git",
        f'{pip} wheel "$(echo packages/*.whl)[engine]"',
        f"{pip} sdist packages/aether_sdk-*.tar.gz",
    ]
    node.sh(
        " && ".join(commands) + " && tar -xf packages/aether_sdk-*.tar.gz --strip-components 1 --wildcards '*/examples'"
    )
    return [glob.glob(f"{node.folder}/{source}/lib/*/site-packages")[0] for source in ["wheel", "sdist"]]


def check_contract(node):
    node.sh(f"{sys.executable} {PROJECT}/scripts/generate --check")
    kinds = json.loads(node.sh(f"curl -s --unix-socket {node.root}/run/aetherd.sock localhost/v1/kinds"))["items"]
    declared = re.search(r"interface Kinds \{(.*?)\}", read(f"{PROJECT}/SDK/typescript/src/contract.ts"), re.DOTALL)[1]
    same(dict(re.findall(r"(\w+): (\w+);", declared)), {kind["plural"]: kind["kind"] for kind in kinds})
    version = re.search(r"\d+\.\d+\.\d+", node.sh("aether --version"))[0]
    assert {f"aether-{version}.tgz", f"aether_sdk-{version}.tar.gz"} <= set(os.listdir(node.folder + "/packages"))


def run_examples(node, command):
    """Over the Unix socket. `command` has {} for the name of an example."""
    same(node.sh(command.format("cell")), "stdout: hello\nINSIDE\ndemo is gone")
    same(node.sh(f"{command.format('app')} {PROJECT}/.build/apps/counter.wasm").lower(), "counter is running")
    said = node.sh(command.format("agent"))
    assert "Buy milk" in said.replace("\n", "") and said.endswith("2 notes.txt"), said

    same(node.sh(command.format("swarm")), "ada: approve\nbob: approve\nShip version 2: executed")
    until(lambda: not node.succeeds("aether get swarm release"))

    node.sh(
        f"aether automaton run {THERMOSTAT} --seed 7 --clock virtual --ticks 200 --input 100:temp=17.5 --trace trace"
    )
    node.sh(f"aether automaton compile {THERMOSTAT} -o artifact")
    with open(node.folder + "/trace", "rb") as trace:
        digest = hashlib.sha256(trace.read()).hexdigest()
    size = os.path.getsize(node.folder + "/artifact")
    expected = f"4 states, 7 transitions, 7 variables; compiled: {size} bytes\ntrace {digest}, replays: yes\nheating at tick 11"
    same(node.sh(f"{command.format('automaton')} {THERMOSTAT}"), expected)


def verify_receipts(node, commands):
    node.sh(f"aether swarm create -f {PROJECT}/Examples/swarm/grants.yaml --members 4")
    node.sh(f"aether swarm propose grants -f {PROJECT}/Examples/swarm/initiative.yaml")
    receipt = json.loads(node.sh("aether swarm receipt grants 1 | tee receipt.json"))
    fingerprint = json.loads(node.sh("aether swarm status grants -o json"))["fingerprint"]
    node.sh("aether delete swarm grants")
    # One bit of a signature, which only the host's Ed25519 can notice.
    proof = bytearray(base64.b64decode(receipt["certificate"]))
    proof[proof.rindex(b"SWPBFT01") + 130] ^= 1
    write(node.folder + "/forged.json", json.dumps(receipt | {"certificate": base64.b64encode(proof).decode()}))
    for command in commands:
        verify = command.format("receipt")
        same(node.sh(f"{verify} receipt.json {fingerprint}"), "valid: Publish the air quality readings")
        assert "not signed by" in node.sh(f"{verify} forged.json {fingerprint}")


def run_clients(node, commands):
    """Over TLS, side by side, each as a user of its own. All wait for the one restart."""
    node.sh("tar -cf root.tar aetherd.yaml")
    with open(f"{PROJECT}/.build/apps/counter.wasm", "rb") as app, open(node.folder + "/large.wasm", "wb") as large:
        # With a custom section of 1 MiB.
        large.write(app.read() + b"\0\x80\x80\x40\1x" + os.urandom((1 << 20) - 2))
    children = []
    for user, command in commands.items():
        token = node.sh(f"aether user add {user} >&2; aether user token {user}")
        command = f"env AETHER_SERVER=https://127.0.0.1:{node.port} AETHER_TOKEN={token} {command}"
        children.append(node.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
    same([child.stdout.readline() for child in children], ["restart\n"] * len(children))
    node.kill()
    node.start(agents={"spares": 0}, rate={"requestsPerSecond": 50, "burst": 50})
    for child in children:
        child.stdin.write("\n")
        child.stdin.flush()
    same([(child.stdout.read(), child.wait()) for child in children], [("done\n", 0)] * len(children))


def run_in_browser(node):
    """With a token, which the console does not use. Bundling fails if the entry imports a module of Node."""
    bundle = node.sh("cd file; esbuild --bundle --global-name=sdk --log-level=error", 'export * from "aether"')
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium-headless-shell", args=["--disable-gpu"])
        page = browser.new_page(ignore_https_errors=True)
        page.goto(f"https://127.0.0.1:{node.port}/healthz")
        found = page.evaluate(
            "async (token) => {"
            + bundle
            + """
              const client = new sdk.Client({ url: "", token });
              const events = [];
              for await (const { type } of client.watch({ kinds: ["configs"], since: 2 ** 40 })) {
                if (events.push(type) === 4) break;
              }
              const { stdout } = await client.run("cells", "box", ["/bin/cat"], { input: "from a page" });
              return [events, stdout, await client.exec("cells", "none", ["true"]).catch((error) => error.code)];
            }""",
            node.sh("aether user token typescript"),
        )
        browser.close()
    same(found, [["reset", "created", "created", "synced"], "from a page", "NOT_FOUND"])


@scenario
def installed_packages_work(node):
    wheel, sdist = install(node)
    node.start(agents={"spares": 0}, apps={"allowUnsigned": True})
    check_contract(node)
    for name in ["client.mjs", "types.ts"]:
        shutil.copy(f"{HERE}/sdk/{name}", node.folder + "/file")
    node.sh("cd file; tsc --noEmit --strict --target es2022 --module es2022 --moduleResolution node types.ts")
    python = f"{sys.executable} -B -W error"
    examples = ["node git/node_modules/aether/examples/{}.mjs", f"PYTHONPATH={sdist} {python} examples/{{}}.py"]
    for command in examples:
        run_examples(node, command)
    verify_receipts(node, examples)
    clients = f"PYTHONPATH={wheel} {python} {HERE}/sdk"
    # What asyncio only logs, such as an unclosed connection, must fail the test too.
    asynchronous = f"{clients}/async_client.py 2>&1"
    same(node.sh(f"{asynchronous} local"), "done")
    run_clients(node, {"typescript": "node file/client.mjs", "python": f"{clients}/client.py", "asyncio": asynchronous})
    run_in_browser(node)


main()
