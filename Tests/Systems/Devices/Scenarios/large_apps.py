"""Apps of 50 to 200 KiB that run from flash, on the emulators of the boards that people can buy."""

import re
from pathlib import Path

from bench import Bench, eventually
from boards import BUILT
from emulators import NRF52840DK, NucleoForApps, Pico
from large_app import large_app
from node import main, same, scenario


def place_large_app(node, name, kibibytes, seed=1, pages=1):
    """Returns the line that the app will log."""
    module, checksum = large_app(kibibytes << 10, seed, pages)
    Path(node.folder, name + ".wasm").write_bytes(module)
    node.apply("App", name, wait=None, device={"name": "heater-1"}, source={"file": name + ".wasm"})
    return f"checksum {checksum}"


def is_refused(bench, name, pattern):
    eventually(lambda: re.search(pattern, bench.node.sh(f"aether get app {name} -o json")))
    bench.node.sh(f"aether delete app {name}")


def run_large_apps(bench, sizes):
    """Places apps with these sizes in KiB, and sees them all compute their checksums, also after a power cut."""
    before = bench.online()
    lines = [place_large_app(bench.node, f"large-{index}", size, index) for index, size in enumerate(sizes)]
    eventually(lambda: all(line in bench.log() for line in lines))
    bench.board.power_cut()
    bench.online(besides=before["instance"])
    counts = {line: bench.log().count(line) for line in lines}
    eventually(lambda: all(bench.log().count(line) > count for line, count in counts.items()))
    same(bench.shell("app list").count("Running"), len(sizes))
    assert "last crash: none" in bench.shell("board info")


def run_an_app_of_50_kb(node, kind):
    bench = Bench(node, kind)
    bench.start()
    place_large_app(node, "hungry", 2, pages=3)
    is_refused(bench, "hungry", r"too little free RAM for the app: it needs at least \d+ bytes, and \d+ are free")
    run_large_apps(bench, [50])
    same(bench.board.faults(), [])


@scenario
def a_large_app_on_a_pico(node):
    run_an_app_of_50_kb(node, Pico)


@scenario
def a_large_app_on_an_nrf52840dk(node):
    run_an_app_of_50_kb(node, NRF52840DK)


@scenario
def four_large_apps_on_a_nucleo(node):
    bench = Bench(node, NucleoForApps)
    bench.start()
    assert "FAILED" not in bench.shell("board test")
    run_large_apps(bench, [200, 50, 50, 50])
    place_large_app(node, "fifth", 50)
    is_refused(bench, "fifth", r"no space left in flash: the module has \d+ bytes, and \d+ are free")

    print("      with firmware for the other layout, and with its own", flush=True)
    code, output, _ = bench.update(bench.sign(f"{BUILT}/nucleo-h753zi/application.bin", "8.0.0"))
    assert code != 0 and "the image is for nucleo-h753zi" in output, output
    code, output, _ = bench.update(bench.sign(f"{BUILT}/nucleo-h753zi-apps/application.bin", "9.0.0"))
    same(code, 0)
    same(bench.shell("app list").count("Running"), 4)


if __name__ == "__main__":
    main()
