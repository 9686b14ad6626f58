"""Calls every host function of a device with random arguments. Compiled firmware must answer as the same code does on Linux."""

import base64
import os
import random
import re
from pathlib import Path

import wasmtime
from node import PROJECT

# These end or hold up the app; other scenarios call them.
LEFT_OUT = "exit|abort.*|longjmp|nullFunc_X|__cxa_throw|proc_exit|delay|sleep_ms|poll_oneoff|msg_recv|app_(start|stop|switch)"
# These are called last, and their results are not compared: they differ with time, chance or hardware.
VARYING = "(gpio|pwm|adc|sensor|i2c|input|rtc|timer|clock|net|mqtt|ha|app)_.*|clock|get_time_ms|.*random.*|fs_stat"
TEXTS = ["", "a", "dir", "dir/b", "12", "-0x7fz", "%d %x %5.2f %s %c %llu|", "%e %g %-8.3s %%", "topic.one", "topic.*", "A long text, with é"]
OUTPUT, OUTPUT_SIZE, ARGUMENTS, ROUNDS = 2048, 512, 1536, 8


def functions():
    """The module, name, result and parameters of each that has an implementation."""
    table = Path(PROJECT, "Sources/Core/DeviceApps/NativeTable.swift").read_text()
    for module, rows in re.findall(r"\n +\[(\w+)\]((?:\n +\w.*)+)", table):
        for name, types in re.findall(r"(\w+) (\w+) \S+ #\d+", rows):
            if not re.fullmatch(LEFT_OUT, name):
                yield module, name, types[0], types[1:]


def program(has_screen):
    """The `source` of an app that logs a hash of what each function has returned and written, and the names of the functions."""
    seed = int(os.environ.get("AETHER_SEED", "1"))
    print(f"      AETHER_SEED={seed}", flush=True)
    numbers = random.Random(seed)
    chosen = [row for row in functions() if has_screen or "display_" not in row[1] or "_get_" in row[1]]
    chosen.sort(key=lambda row: bool(re.fullmatch(VARYING, row[1])))
    values = [0, 0, 1, 1, 2, 3, 8, 16, 40, 200, -1, 70000, OUTPUT, OUTPUT, OUTPUT + 64, ARGUMENTS, *[64 * (1 + index) for index in range(len(TEXTS))]]
    imports, calls, data = [], [], [(64 * (1 + index), text) for index, text in enumerate(TEXTS)]
    for index, (module, name, result, parameters) in enumerate(chosen):
        types = ["i64" if letter == "l" else "i32" for letter in parameters]
        imports.append(f'(import "{module}" "{name}" (func $f{index} (param {" ".join(types)}) (result {"i64" if result == "l" else "i32"})))')
        for _ in range(ROUNDS):
            arguments = [numbers.choice(values) for _ in types]
            if name.endswith("_poll"):
                arguments[-1] = 0
            call = f"(call $f{index} {' '.join(f'({kind}.const {value})' for kind, value in zip(types, arguments))})"
            calls.append(f"(call $mix {f'(i32.wrap_i64 {call})' if result == 'l' else call})")
        if re.search("log|print|put|fd_write", name):
            # The log takes 50 lines a second.
            calls.append("(drop (call $delay (i32.const 400000)))")
        calls.append(f"(call $report (i32.const {index}) (i32.const {int(not re.fullmatch(VARYING, name))}))")
    segments = "".join(f'(data (i32.const {address}) "{text}")' for address, text in data)
    # The digits are made here, since a function may overwrite any format.
    text = f"""(module {"".join(imports)}
      (import "env" "printf_native" (func $print (param i32) (result i32))) (import "env" "delay" (func $delay (param i32) (result i32)))
      (memory (export "memory") 1 1) (global $hash (mut i32) (i32.const 0)) {segments}
      (data (i32.const {ARGUMENTS}) "\\07\\00\\00\\00\\ff\\00\\00\\00\\00\\00\\00\\00\\00\\00\\04\\40\\80\\00\\00\\00\\41")
      (func $mix (param i32) (global.set $hash (i32.mul (i32.xor (global.get $hash) (local.get 0)) (i32.const 16777619))))
      (func $letters (param $at i32) (param $value i32)
        (i32.store (local.get $at) (i32.add (i32.and (local.get $value) (i32.const 0x0F0F0F0F)) (i32.const 0x61616161)))
        (i32.store offset=4 (local.get $at)
          (i32.add (i32.and (i32.shr_u (local.get $value) (i32.const 4)) (i32.const 0x0F0F0F0F)) (i32.const 0x61616161))))
      (func $report (param $index i32) (param $counts i32) (local $at i32)
        (loop $words
          (call $mix (i32.load offset={OUTPUT} (local.get $at)))
          (br_if $words (i32.lt_u (local.tee $at (i32.add (local.get $at) (i32.const 4))) (i32.const {OUTPUT_SIZE}))))
        (i64.store (i32.const 60000) (i64.const 0x20746c757365723e))
        (call $letters (i32.const 60008) (local.get $index))
        (call $letters (i32.const 60016) (i32.mul (global.get $hash) (local.get $counts)))
        (i32.store (i32.const 60024) (i32.const 0))
        (drop (call $delay (i32.const 30000)))
        (drop (call $print (i32.const 60000)))
        (global.set $hash (i32.const 0)))
      (func (export "main") (result i32) {"".join(calls)} (i32.const 0)))"""
    return {"data": base64.b64encode(wasmtime.wat2wasm(text)).decode()}, [name for _, name, _, _ in chosen]


def results(fleet, device):
    return re.findall(r">result \w{8}(\w{8})", fleet.request("GET", f"/v1/devices/{device}/logs")[1].decode())


def compare(fleet, board, wait, has_screen):
    """`wait` calls its argument until that is true."""
    source, names = program(has_screen)
    fleet.linux("reference", "websocket", functions="all")
    fleet.declare(board, {"functions": "all"})
    # Allocations must fail at the quota, and not where the board's RAM ends.
    quotas = {"memory": "128Ki" if has_screen else "64Ki"}
    fleet.node.apply("App", "functions", wait=None, device={"label": "functions=all"}, source=source, capabilities=["*"], quotas=quotas)
    for count in [*range(10, len(names), 10), len(names)]:
        wait(lambda count=count: min(len(results(fleet, device)) for device in [board, "reference"]) >= count)
    differing = [name for name, own, other in zip(names, results(fleet, board), results(fleet, "reference")) if own != other]
    assert not differing, differing
    assert "last crash: none" in fleet.node.sh(f"aether device shell {board} board info")
    fleet.node.sh("aether delete app functions")
