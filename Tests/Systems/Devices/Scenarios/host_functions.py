"""Calls every host function of a device with random arguments. Compiled firmware must answer as the same code does on Linux."""

import base64
import os
import random
import re
from pathlib import Path

import wasmtime
from node import PROJECT, same

# These end or hold up an app, so they get no random arguments. `call_the_rest` calls them.
ENDING = "exit|abort.*|longjmp|nullFunc_X|__cxa_throw|proc_exit"
LEFT_OUT = ENDING + "|delay|sleep_ms|poll_oneoff|msg_recv|app_(start|stop|switch)"
# These are called last, and their results are not compared: they differ with time, chance or hardware.
VARYING = "(gpio|pwm|adc|sensor|i2c|input|rtc|timer|clock|net|mqtt|ha|app)_.*|clock|get_time_ms|.*random.*|fs_stat"
TEXTS = ["", "a", "dir", "dir/b", "12", "-0x7fz", "%d %x %5.2f %s %c %llu|", "%e %g %-8.3s %%", "topic.one", "topic.*", "A long text, with é"]
OUTPUT, OUTPUT_SIZE, ARGUMENTS, ROUNDS = 2048, 512, 1536, 8
# Each wait takes a millisecond. At 256 is a subscription to the monotonic clock, with the user data 42.
WAITS = """(module
  (import "env" "printf" (func $printf (param i32 i32) (result i32)))
  (import "env" "delay" (func $delay (param i32) (result i32)))
  (import "akira_time" "sleep_ms" (func $sleep (param i32) (result i32)))
  (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
  (import "env" "msg_subscribe" (func $subscribe (param i32) (result i32)))
  (import "env" "msg_recv" (func $receive (param i32 i32 i32 i32) (result i32)))
  (import "env" "app_start" (func $start (param i32) (result i32)))
  (import "env" "app_stop" (func $stop (param i32) (result i32)))
  (import "env" "app_switch" (func $switch (param i32) (result i32)))
  (memory (export "memory") 1)
  (data (i32.const 16) "unknown\\00")
  (data (i32.const 32) "waited: delay %d, sleep %d, poll %d %d %d, receive %d, apps %d %d %d;\\n\\00")
  (func (export "main") (result i32)
    (i64.store (i32.const 256) (i64.const 42))
    (i32.store (i32.const 272) (i32.const 1))
    (i64.store (i32.const 280) (i64.const 1000000))
    (i32.store (i32.const 128) (call $delay (i32.const 1000)))
    (i32.store (i32.const 132) (call $sleep (i32.const 1)))
    (i32.store (i32.const 136) (call $poll (i32.const 256) (i32.const 512) (i32.const 1) (i32.const 140)))
    (i32.store (i32.const 144) (i32.load (i32.const 512)))
    (drop (call $subscribe (i32.const 16)))
    (i32.store (i32.const 148) (call $receive (i32.const 16) (i32.const 512) (i32.const 8) (i32.const 1)))
    (i32.store (i32.const 152) (call $start (i32.const 16)))
    (i32.store (i32.const 156) (call $stop (i32.const 16)))
    (i32.store (i32.const 160) (call $switch (i32.const 16)))
    (drop (call $printf (i32.const 32) (i32.const 128)))
    (i32.const 0)))"""


def functions():
    """The module, name, result and parameters of each that has an implementation."""
    table = Path(PROJECT, "Sources/Core/DeviceApps/NativeTable.swift").read_text()
    for module, rows in re.findall(r"\n +\[(\w+)\]((?:\n +\w.*)+)", table):
        for name, types in re.findall(r"(\w+) (\w+) \S+ #\d+", rows):
            yield module, name, types[0], types[1:]


def assembled(text):
    """The `source` of an app."""
    return {"data": base64.b64encode(wasmtime.wat2wasm(text)).decode()}


def program(has_screen):
    """The `source` of an app that logs a hash of what each function has returned and written, and the names of the functions."""
    seed = int(os.environ.get("AETHER_SEED", "1"))
    print(f"      AETHER_SEED={seed}", flush=True)
    numbers = random.Random(seed)
    chosen = [row for row in functions() if not re.fullmatch(LEFT_OUT, row[1])]
    chosen = [row for row in chosen if has_screen or "display_" not in row[1] or "_get_" in row[1]]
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
    return assembled(text), [name for _, name, _, _ in chosen]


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


def ending_apps():
    """For each function that ends an app: the name of an app that calls it, its text, and how it must end."""
    for module, name, _, parameters in functions():
        if re.fullmatch(ENDING, name):
            text = f"""(module (import "{module}" "{name}" (func $end (param {"i32 " * len(parameters)}) (result i32)))
              (memory (export "memory") 1)
              (func (export "main") (result i32) (drop (call $end {"(i32.const 7)" * len(parameters)})) (i32.const 0)))"""
            outcome = "exited with code 7" if name.endswith("exit") else "trapped: abort"
            yield f"{name.replace('_', '').lower()}-{len(parameters)}", text, outcome


def call_the_rest(fleet, board, wait):
    """Calls the functions that `compare` leaves out."""
    node, instance = fleet.node, fleet.status(board)["instance"]

    def run(name, text):
        node.apply("App", name, wait=None, device={"name": board}, source=assembled(text), capabilities=["*"])

    run("waits", WAITS)
    line = wait(lambda: re.search("waited: (.*?);", fleet.request("GET", f"/v1/devices/{board}/logs")[1].decode()))
    # EAGAIN, since nothing is published, and ENOENT, since no app has that name.
    same(line[1], "delay 0, sleep 0, poll 0 1 42, receive -11, apps -2 -2 -2")
    # The following apps are as many as a board holds.
    node.sh("aether delete app waits")

    apps = list(ending_apps())
    same(len(apps), 8)
    for name, text, _ in apps:
        run(name, text)
    missing = {f"{name}  Failed: {outcome}" for name, _, outcome in apps}

    def all_have_ended():
        missing.difference_update(node.sh(f"aether device shell {board} app list").splitlines())
        return not missing

    try:
        wait(all_have_ended)
    except TimeoutError:
        raise TimeoutError(f"the board never listed {missing}") from None
    assert "last crash: none" in node.sh(f"aether device shell {board} board info")
    same(fleet.status(board)["instance"], instance)
