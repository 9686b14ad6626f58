"""The runtime as a library, in a program for the instruction set and the RAM of an ESP32-C3 (library_port.c)."""

import os
import re
import select
import subprocess
from pathlib import Path

import host_functions
from boards import LAMP, Console
from fleet import Fleet
from node import PROJECT, main, same, scenario, until

LIBRARY = PROJECT + "/.build/library/riscv32"
MEMORY = {"__flash": "0x80000000", "__flash_size": "2M", "__ram": "0x80200000", "__ram_size": "320K", "__stack_size": "32K"}


def link(node, is_faulty=False):
    symbols = " ".join(f"-Wl,--defsym={symbol}={value}" for symbol, value in MEMORY.items())
    node.sh(
        f"riscv64-unknown-elf-gcc --specs=picolibc.specs -misa-spec=2.2 -march=rv32imc -mabi=ilp32 -Os -Wall -Werror {symbols}"
        f" -Wl,--fatal-warnings -DIS_FAULTY={int(is_faulty)} -I {LIBRARY} {Path(__file__).parent}/library_port.c"
        f" {LIBRARY}/libaether-device.a -lm -o program.elf"
    )
    Path(node.folder, "memory").write_bytes(b"\xff" * (8 << 20))


def power_on(node):
    """QEMU's process, and the path of its serial line."""
    process = node.spawn(
        "qemu-system-riscv32 -M virt,memory-backend=memory -object memory-backend-file,id=memory,size=8M,mem-path=memory,share=on"
        " -m 8M -cpu rv32,a=false,f=false,d=false -bios none -kernel program.elf -display none -serial pty",
        stdout=subprocess.PIPE,
    )
    return process, re.search(r"/dev/pts/\d+", process.stdout.readline())[0]


def checks(console):
    # What is typed before the program has set up its serial line is lost.
    until(lambda: os.write(console.line, b"\r") and select.select([console.line], [], [], 0.1)[0])
    return dict(re.findall(r"(\w+): (\w+)", console.run("board test")))


@scenario
def a_program_of_another_system_is_a_device(node):
    fleet = Fleet(node, apps={"allowUnsigned": True})
    link(node)
    emulator, line = power_on(node)
    console = Console(line)
    same(checks(console), dict.fromkeys(["layout", "name", "clock", "arithmetic", "flash", "files", "noise"], "ok"))
    for command in ["board seed " + os.urandom(16).hex(), "settings set token " + fleet.token(name="c3"), "settings set server serial"]:
        console.run(command)
    os.symlink(line, fleet.lines + "/first")
    os.close(console.line)
    before = fleet.wait("c3", healthy=True)

    host_functions.compare(fleet, "c3", until, has_screen=False)
    node.apply("Automaton", "lamp", wait=None, device={"name": "c3"}, source=LAMP)
    until(lambda: fleet.request("GET", "/v1/automata/lamp/state")[1].get("phase") == "Running")
    node.sh("aether automaton set lamp level=4")
    until(lambda: "glow: 10" in node.sh("aether automaton state lamp"))

    node.sh("echo code >code.bin && aether firmware keygen key.pem && aether firmware sign code.bin -k key.pem -r 2.0.0 -o new.img")
    node.refuses("aether device update c3 new.img", "it accepts no updates")

    until(lambda: "values" in node.sh("aether device shell c3 files list sys.automaton"))
    emulator.kill()
    emulator.wait()
    os.remove(fleet.lines + "/first")
    os.symlink(power_on(node)[1], fleet.lines + "/second")
    until(lambda: fleet.wait("c3")["instance"] != before["instance"])
    until(lambda: "glow: 10" in node.sh("aether automaton state lamp"))


@scenario
def the_self_test_finds_two_names_and_a_flash_that_is_not_erased(node):
    link(node, is_faulty=True)
    found = checks(Console(power_on(node)[1]))
    same([found[name] for name in ["layout", "name", "flash"]], ["ok", "FAILED", "FAILED"])


main()
