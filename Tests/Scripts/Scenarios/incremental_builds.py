"""The real Package.swift and scripts/swift-build, on a few small modules: what is compiled again, and what is cached."""

import importlib.metadata
import shutil
import subprocess
from pathlib import Path

from node import PROJECT, main, same, scenario
from packaging.specifiers import SpecifierSet

LOW = "import CLimits\n\npublic struct Pair {{\n  {first}public var value = 7\n  public init() {{}}\n}}\n"
SOURCES = {
    "Sources/CLimits/module.modulemap": 'module CLimits [system] { header "shim.h" }\n',
    "Sources/CLimits/shim.h": "#define LIMIT 10\n",
    "Sources/Low/Low.swift": LOW.format(first="") + "public func limit() -> Int32 { LIMIT }\n",
    "Sources/Middle/Middle.swift": """import Low

public func pair() -> Pair { Pair() }
public func currentLimit() -> Int32 { limit() }
public func note() -> [UInt8] { PackageResources.note_txt }
""",
    "Sources/Middle/Embedded/note.txt": "first",
    # It uses the layout of Pair, but does not import Low.
    "Sources/top/main.swift": "import Middle\n\nprint(pair().value, currentLimit(), note())\n",
}


class Clone:
    def __init__(self, node, name):
        self.node = node
        self.root = Path(node.folder, name)
        node.environment |= {"AETHER_CACHE": node.folder + "/cache", "AETHER_ONLY": "top"}
        for folder in ["scripts", "Plugins/FileEmbedder"]:
            shutil.copytree(f"{PROJECT}/{folder}", self.root / folder)
        shutil.copy(f"{PROJECT}/Package.swift", self.root)
        for folder in ["Tests", "Benchmarks", "SDK/apps"]:
            (self.root / folder).mkdir(parents=True)
        for path, text in SOURCES.items():
            self.write(path, text)

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_bytes(text.encode())

    def build(self, settings=""):
        """Returns what the compiler has said, which includes whether it has found each module in the cache."""
        return self.node.sh(f"{settings} '{self.root}/scripts/swift-build' debug -Xswiftc -Rcache-compile-job")

    def output(self):
        return self.node.sh(f"'{self.root}/.build/debug/top'")


def printed(value, limit, note):
    return f"{value} {limit} {list(note.encode())}"


@scenario
def a_module_is_compiled_again_when_anything_below_it_changes(node):
    clone = Clone(node, "clone")
    clone.build("AETHER_CACHE=off")
    same(clone.output(), printed(7, 10, "first"))

    source = LOW.format(first="public var other = 1\n  ") + "public func limit() -> Int32 { LIMIT }\n"
    clone.write("Sources/Low/Low.swift", source)
    clone.build("AETHER_CACHE=off")
    same(clone.output(), printed(7, 10, "first"))

    note = '\ufeff"""\\(x) \\u{41}\r\n\t\0e\u0301 \U0001f600\n'
    clone.write("Sources/CLimits/shim.h", "#define LIMIT 20\n")
    clone.write("Sources/Middle/Embedded/note.txt", note)
    clone.build("AETHER_CACHE=off")
    same(clone.output(), printed(7, 20, note))
    assert not Path(node.folder, "cache").exists()


@scenario
def a_second_clone_compiles_only_what_differs(node):
    first = Clone(node, "first")
    assert "cache miss" in first.build()

    # The compiler takes what it needs from the previous generation of its cache.
    node.sh("fallocate --length 400M cache/swift/v1.1/filler")
    second = Clone(node, "second clone")
    said = second.build("AETHER_CACHE_GIGABYTES=1")
    assert "replay output file" in said and "cache miss" not in said, said
    same(second.output(), printed(7, 10, "first"))
    same(node.sh("ls cache/swift | grep ^v").split(), ["v1.1", "v1.2"])
    same(node.sh("find cache -name 'building-*'"), "")

    # After a crash of the host, the cache is discarded. A build folder works on without what it was built from.
    node.sh("touch cache/building-an-earlier-boot; find cache/swift -name '*.leaf*' -exec truncate --size 0 {} +")
    second.write("Sources/CLimits/shim.h", "#define LIMIT 20\n")
    second.build()
    same(second.output(), printed(7, 20, "first"))

    second.write("Sources/top/main.swift", "unknown()\n")
    result = node.result(f"'{second.root}/scripts/swift-build' debug")
    assert result.returncode != 0 and f"{second.root}/Sources/top/main.swift:1:1: error" in result.stdout, result

    first.write("Sources/CLimits/shim.h", "#define LIMIT 30\n")
    first.build("AETHER_CACHE=off")
    same(first.output(), printed(7, 30, "first"))


@scenario
def firmware_is_linked_only_after_its_bootloader_is_compiled(_):
    # No other test uses the folder that these features are built in.
    command = ["env", "FEATURES=apps", f"{PROJECT}/scripts/building/build-board"]
    subprocess.run(command, check=True)
    record = Path(PROJECT, ".build/board/work/cortex-m4/bootloader.o.state")
    record.unlink(missing_ok=True)
    # Now the application is current, and only the bootloader must be compiled.
    subprocess.run(command, check=True)


@scenario
def every_python_package_is_pinned(node):
    pinned = Path(PROJECT, "scripts/dependencies/constraints.pip").read_text().splitlines()
    installed = node.sh(f"{PROJECT}/.build/venv/bin/python3 -m pip freeze --all --exclude pip").splitlines()
    assert len(installed) > 100, installed
    same([package for package in installed if package not in pinned], [])


@scenario
def the_pinned_packages_accept_the_python_of_debian_12_and_13(_):
    for package in importlib.metadata.distributions():
        accepted = SpecifierSet(package.metadata.get("Requires-Python", ""))
        assert "3.11.2" in accepted and "3.13.5" in accepted, f"{package.name} needs Python {accepted}"


main()
