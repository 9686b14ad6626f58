"""The README's quick start and the first guides work as they are written, and the pages of commands are current."""

import sys

from guides import blocks, follow
from node import PROGRAMS, PROJECT, free_port, main, read, same, scenario, until, write


def page(path, replacements):
    text = read(f"{PROJECT}/{path}") + "\n"
    for old, new in replacements.items():
        assert old in text, f"{path} no longer has {old}"
        text = text.replace(old, new)
    return text


def start_like_make_run(node):
    """The reader is then an ordinary user, not an administrator."""
    node.start(options="--dev-issuer")
    del node.environment["AETHER_SERVER"]
    node.sh(f"aether login --dev --context local --server https://127.0.0.1:{node.port} --ca {node.root}/pki/bundle.pem")


@scenario
def quick_start(node):
    start_like_make_run(node)
    port = {"8088": str(free_port())}
    node.sh("mkdir Examples")
    write(node.folder + "/Examples/hello.yaml", page("Examples/hello.yaml", port))
    node.sh("aether apply -f Examples/hello.yaml --wait")
    until(lambda: "hello from" in node.sh("aether logs hello/worker"))
    until(lambda: node.sh("aether ps -o json").count("cpuMillicores") == 3)
    # Process ids, usage and ages.
    follow(node, page("README.md", port), varying=r"\d+(\.\d(?=[KM]i))?\w*")
    same(node.get("process hello/web")["status"]["phase"], "Running")
    node.sh("aether delete -f Examples/hello.yaml")


@scenario
def first_cell(node):
    """The server must answer as soon as `apply --wait` returns, even if it is slow to start."""
    node.start()
    port = {"8088": str(free_port())}
    slow_start = {"import os\n": "import os, time; time.sleep(1)\n"}
    node.sh("mkdir installed")
    write(node.folder + "/installed/hello.yaml", page("Examples/hello.yaml", port | slow_start))
    text = page("docs/guides/first-cell.md", port | {"/usr/share/doc/aether/examples": "installed"})
    # Process ids and ages.
    follow(node, text, varying=r"\d+\w*")


@scenario
def vote_in_a_swarm(node):
    node.start()
    node.sh(f"mkdir Examples; cp -r {PROJECT}/Examples/swarm Examples")
    follow(node, page("docs/guides/swarm.md", {}))


@scenario
def https_with_backups(node):
    guide = "docs/guides/https-app.md"
    for name, shown in zip(["site", "backup"], blocks(page(guide, {}), "yaml")[1:], strict=True):
        same(shown, page(f"Examples/{name}.yaml", {}).split("\n", 1)[1])
    https = free_port()
    # The node's own CA stands in for Let's Encrypt; routes.py tests ACME.
    text = page(
        guide,
        {
            "0.0.0.0:80": f"127.0.0.1:{free_port()}",
            "0.0.0.0:443": f"127.0.0.1:{https}",
            "acme-v02.api.letsencrypt.org": f"127.0.0.1:{free_port()}",
            "issuer: acme": "issuer: node",
            "/mnt/backup": node.folder + "/backups",
            "$ aether secret create": "$ echo sesame | aether secret create",
            "$ curl -u admin": "$ aether get route site -o jsonpath='{.status.certificate.authority}' >ca.pem;"
            f" curl --noproxy '*' --cacert ca.pem --connect-to ::127.0.0.1:{https} -u admin:sesame",
        },
    )
    for name, content in zip(["aetherd", "site", "backup"], blocks(text, "yaml"), strict=True):
        write(f"{node.folder}/{name}.yaml", content)
    node.start()
    node.sh("""mkdir -p backups files/{bin,etc}; cp /bin/busybox files/bin; chroot files /bin/busybox --install -s /bin
        for tag in 1.36 1.37; do echo $tag >files/version; tar -C files -c . | aether image import - --name busybox:$tag; done""")
    follow(node, text)
    same(node.sh("aether exec site -- cat /version"), "1.37")
    node.refuses(f"curl -fsS --noproxy '*' --cacert ca.pem --connect-to ::127.0.0.1:{https} https://www.example.com/", "401")


@scenario
def first_agent(node):
    start_like_make_run(node)
    # The agent with a real model is only created: nothing is sent to its provider.
    node.environment["ANTHROPIC_API_KEY"] = "unused"
    follow(node, page("docs/guides/first-agent.md", {}))


@scenario
def pages_of_commands_are_current(node):
    node.sh(f"{sys.executable} -B {PROJECT}/scripts/generate --check --commands {PROGRAMS}")


main()
