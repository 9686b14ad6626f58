"""Swarms through the SDKs: in Node, in Chromium, and with both Python clients, with keys that they share with the CLI."""

import os
import re

from node import PATIENCE, Node, main, read, same, scenario
from playwright.sync_api import sync_playwright
from sdk_sources import CLIENTS, NODE, PYTHON, converse, expect_line, prepare

# The key that signs in the page is not extractable, and has been through IndexedDB.
IN_PAGE = """
import { Client, exportKey, generateKey, importKey } from "aether";
import { begin } from "./swarms.mjs";

const outcome = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
globalThis.begin = async ([token, pem]) => {
  const opening = indexedDB.open("keys");
  opening.onupgradeneeded = () => opening.result.createObjectStore("keys");
  const database = await outcome(opening);
  const store = () => database.transaction("keys", "readwrite").objectStore("keys");
  const imported = await importKey("ada", pem);
  await outcome(store().put(imported, "ada"));
  const ada = await outcome(store().get("ada"));
  const bob = await generateKey("bob", { extractable: true });
  globalThis.finish = await begin(new Client({ url: "", token }), "page", ada, bob);
  return [ada.privateKey.extractable, await exportKey(bob)];
};
"""


@scenario
def four_clients_decide_across_a_restart(node: Node) -> None:
    """Each signs as ada with a key from the CLI, and makes the key with which the CLI then votes as bob."""
    prepare(node)
    node.start(agents={"spares": 0})
    node.sh("aether swarm key ada")
    token = node.sh("aether user add alice >&2; aether user token alice")
    alice = f"env AETHER_SERVER=https://127.0.0.1:{node.port} AETHER_TOKEN={token}"
    children = {
        "node": converse(node, f"{alice} {NODE} swarms_node.mjs node"),
        "blocking": converse(node, f"{alice} {PYTHON} {CLIENTS}/swarm_client.py blocking"),
        "asyncio": converse(node, f"{alice} {PYTHON} {CLIENTS}/swarm_client.py asyncio"),
    }
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path="/usr/bin/chromium-headless-shell", args=["--disable-gpu"])
        page = browser.new_page(ignore_https_errors=True, bypass_csp=True)
        page.goto(f"https://127.0.0.1:{node.port}/healthz")
        page.evaluate(node.sh("esbuild --bundle --log-level=error", IN_PAGE))
        extractable, pem = page.evaluate("(given) => begin(given)", [token, read(node.folder + "/keys/ada.pem")])
        same(extractable, False)
        node.sh("umask 077; cat >keys/page.pem", pem)
        for child in children.values():
            expect_line(child, "restart")
        node.kill()
        node.start()
        digests = {}
        for name in [*children, "page"]:
            digests[name] = re.findall(r"\b[0-9a-f]{64}\b", node.sh(f"{alice} aether swarm show {name} 1"))[0]
            node.sh(f"{alice} aether swarm vote {name} 1 approve --as bob --key keys/{name}.pem")
            if name in children:
                print(file=children[name].stdin, flush=True)
        same(page.evaluate("finish()"), digests["page"])
        browser.close()
    for name, child in children.items():
        same((child.communicate(timeout=2 * PATIENCE)[0], child.returncode), (digests[name] + "\n", 0))
    same(sorted(os.listdir(node.folder + "/keys")), [f"{name}.pem" for name in sorted(["ada", *digests])])


@scenario
def keys_are_in_the_home_folder(node: Node) -> None:
    prepare(node)
    del node.environment["AETHER_CONFIG"]
    node.environment["HOME"] = node.folder
    in_node = 'import { ensureKey } from "aether/node"; console.log((await ensureKey("ada")).key)'
    in_python = 'from aether.keys import ensure_key; print(ensure_key("bob").public_key)'
    made = [node.sh(f"{NODE} --input-type=module", in_node), node.sh(PYTHON, in_python)]
    same([node.sh(f"aether swarm key {name}") for name in ["ada", "bob"]], made)
    same(node.sh("stat -c %a .aether .aether/keys .aether/keys/*").split(), ["700", "700", "600", "600"])


@scenario
def python_needs_cryptography_only_for_keys(node: Node) -> None:
    program = "import sys\nsys.modules['cryptography'] = None\nimport aether\n"
    same(node.sh(PYTHON, program + "print(aether.Client().swarm('a').name)"), "a")
    node.refuses(PYTHON, "run `pip install cryptography`, the extra [keys]", program + "import aether.keys")


main()
