"""Both SDKs on a host without Swift: installed from this repository's git URL and from packages, without a network."""

import contextlib
import functools
import glob
import http.server
import json
import os
import shutil
import sys
import tarfile
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from node import PROJECT, main, read, same, scenario, write

HERE = os.path.dirname(os.path.abspath(__file__))
THERMOSTAT = PROJECT + "/Examples/automata/thermostat.yaml"


def hide_swift(node):
    """Replaces PATH with a directory of links to all its other programs."""
    links = Path(node.folder, "bin")
    links.mkdir()
    for directory in node.environment["PATH"].split(":"):
        for program in Path(directory).absolute().glob("*"):
            if not program.name.startswith("swift"):
                with contextlib.suppress(FileExistsError):
                    (links / program.name).symlink_to(program)
    node.environment["PATH"] = str(links)
    assert not node.succeeds("command -v swift swiftc")


def clone(node):
    """With the changes that are not committed yet, and without anything that was built."""
    git = f"git --git-dir clone/.git --work-tree {PROJECT} -c core.compression=0"
    node.sh(f"git init -q clone; {git} add -A; {git} -c user.name=a -c user.email=a@localhost commit -qm all")
    node.sh("git -C clone checkout -q -- LICENSE SDK scripts")


@contextlib.contextmanager
def registry(node):
    """An npm registry whose only package is this host's TypeScript, as the version that package.json asks for."""
    version = json.loads(read(PROJECT + "/package.json"))["devDependencies"]["typescript"]
    manifest = {"name": "typescript", "version": version, "bin": {"tsc": "bin/tsc"}}
    installed = Path(shutil.which("tsc")).resolve().parents[1]
    root = node.folder + "/registry"
    os.mkdir(root)
    with tarfile.open(root + "/typescript.tgz", "w:gz", compresslevel=1, dereference=True) as archive:
        archive.add(write(root + "/package.json", json.dumps(manifest)), "package/package.json")
        for pattern in ["bin/tsc", "lib/*tsc.js", "lib/lib*.d.ts"]:
            for file in installed.glob(pattern):
                archive.add(file, f"package/{file.relative_to(installed)}")

    class Files(http.server.SimpleHTTPRequestHandler):
        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Files, directory=root)) as server:
        url = f"http://127.0.0.1:{server.server_port}"
        release = manifest | {"dist": {"tarball": url + "/typescript.tgz"}}
        write(root + "/typescript", json.dumps({"name": "typescript", "versions": {version: release}}))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield url
        server.shutdown()


def install(node):
    """Into the directories `git` and `package`."""
    npm = "npm install --no-audit --no-fund"
    pip = f"{sys.executable} -m pip install -q --no-cache-dir --no-index --no-build-isolation --no-compile --disable-pip-version-check"
    url = f"git+file://{node.folder}/clone"
    with registry(node) as address, ThreadPoolExecutor() as threads:
        command = f"mkdir git; cd git; echo {{}} >package.json; npm_config_registry={address} {npm} {url}"
        from_git = threads.submit(node.sh, command)
        said = node.sh(f"AETHER_PYTHON={sys.executable} clone/scripts/building/build-sdk packages 2>&1")
        assert "will not contain the engine" in said, said
        node.sh(f"{npm} --offline --prefix package ./packages/aether-*.tgz")
        node.sh(f"{pip} --prefix package packages/*.whl")
        node.sh(f"{pip} --prefix git '{url}#subdirectory=SDK/python'")
        from_git.result()


def check_top_package(node):
    """The package.json at the top of the repository repeats that of the SDK, and packs nothing else."""
    top, own = (json.loads(read(f"{PROJECT}/{name}")) for name in ["package.json", "SDK/typescript/package.json"])
    for field in ["name", "version", "license", "engines"]:
        same(top[field], own[field])
    same({*top["exports"], "./toolchain.wasm"}, {*own["exports"]})
    same(sorted(os.listdir(node.folder + "/git/node_modules/aether")), ["LICENSE", "README.md", "SDK", "package.json"])
    same(os.listdir(node.folder + "/git/node_modules/aether/SDK"), ["typescript"])
    assert not os.path.exists(node.folder + "/git/node_modules/typescript")
    for [declarations] in [[top["types"]], *top["typesVersions"]["*"].values()]:
        assert os.path.isfile(f"{node.folder}/git/node_modules/aether/{declarations}"), declarations


@scenario
def sdks_install_without_swift(node):
    node.environment |= {
        "npm_config_cache": node.folder + "/npm",
        "npm_config_update_notifier": "false",
        # Wasmtime's cache outlasts the test, since compiling the engine takes seconds.
        "XDG_CACHE_HOME": PROJECT + "/.build/cache",
    }
    hide_swift(node)
    clone(node)
    install(node)
    check_top_package(node)
    node.start(agents={"spares": 0})
    token = node.sh("aether user add ada >&2; aether user token ada")
    tls = f"AETHER_SERVER=https://127.0.0.1:{node.port} AETHER_TOKEN={token}"
    node.sh(f"curl -fsS --cacert state/pki/bundle.pem -O https://127.0.0.1:{node.port}/console/toolchain.wasm")
    for source, daemon, engine in [("git", "", ""), ("package", tls, "toolchain.wasm")]:
        shutil.copy(HERE + "/sdk/without_engine.mjs", f"{node.folder}/{source}")
        site = glob.glob(f"{node.folder}/{source}/lib/*/site-packages")[0]
        python = f"PYTHONPATH={site} {sys.executable} -B -W error {HERE}/sdk/without_engine.py"
        for command in [f"node {source}/without_engine.mjs", python]:
            same(node.sh(f"{daemon} {command} {THERMOSTAT} {engine}"), "done")


main()
