"""Generates an app of a given size, all of whose code and data go into a checksum that it logs every few seconds."""

import random

import wasmtime

DATA_START = 1024
OPERATIONS = ["add", "sub", "mul", "xor", "rotl", "add", "xor"]


def expression(numbers, depth, data_bytes):
    """Returns an i32 expression over the function's four locals, constants and the module's data."""
    if depth == 0:
        if numbers.random() < 0.7:
            return f"(local.get {numbers.randrange(4)})"
        return f"(i32.const {numbers.randrange(1, 200, 2)})"
    left = expression(numbers, depth - 1, data_bytes)
    if numbers.random() < 0.2:
        return f"(i32.load8_u offset={DATA_START} (i32.rem_u {left} (i32.const {data_bytes})))"
    return f"(i32.{numbers.choice(OPERATIONS)} {left} {expression(numbers, depth - 1, data_bytes)})"


def function(numbers, index, data_bytes):
    """Returns a function of about 300 bytes. One in four calls an earlier one."""
    statements = []
    for _ in range(numbers.randrange(4, 20)):
        target = numbers.randrange(1, 4)
        statement = f"(local.set {target} (i32.add (local.get {target}) {expression(numbers, 2, data_bytes)}))"
        if numbers.random() < 0.3:
            statement = f"(if (i32.and {expression(numbers, 1, data_bytes)} (i32.const 1)) (then {statement}))"
        statements.append(statement)
    if index > 0 and index % 4 == 0:
        statements.append(f"(local.set 1 (call $f{numbers.randrange(index)} (local.get 1)))")
    result = "(i32.add (i32.xor (local.get 0) (local.get 1)) (i32.add (local.get 2) (local.get 3)))"
    return f"(func $f{index} (param i32) (result i32) (local i32 i32 i32) {' '.join(statements)} {result})"


def assemble(functions, data, pages, calls_all):
    called_count = len(functions) if calls_all else 1
    names = " ".join(f"$f{index}" for index in range(len(functions)))
    escaped = "".join(f"\\{byte:02x}" for byte in data)
    module = wasmtime.wat2wasm(f"""(module
      (import "env" "printf" (func $printf (param i32 i32) (result i32)))
      (import "env" "delay" (func $delay (param i32) (result i32)))
      (memory (export "memory") {pages})
      (data (i32.const 16) "checksum %d\\n\\00") (data (i32.const {DATA_START}) "{escaped}")
      (table funcref (elem {names}))
      {" ".join(functions)}
      (func $checksum (export "checksum") (result i32) (local $index i32) (local $sum i32)
        (loop $next
          (local.set $sum (call_indirect (param i32) (result i32) (i32.add (local.get $sum) (local.get $index)) (local.get $index)))
          (br_if $next (i32.lt_u (local.tee $index (i32.add (local.get $index) (i32.const 1))) (i32.const {called_count}))))
        (local.get $sum))
      (func (export "main") (result i32)
        (loop $ever
          (i32.store (i32.const 64) (call $checksum))
          (drop (call $printf (i32.const 16) (i32.const 64)))
          (drop (call $delay (i32.const 5000000)))
          (br $ever))
        (i32.const 0)))""")
    # The section of names comes last, and is left out as a linker's --strip-all does.
    name_section = bytes(module).rindex(b"\x04name") - 1
    while module[name_section - 1] & 0x80:
        name_section -= 1
    return bytes(module[: name_section - 1])


def large_app(size, seed=1, pages=1, calls_all=True):
    """Returns a module of at least `size` bytes, a tenth of which are data, and the checksum that Wasmtime computes."""
    numbers = random.Random(seed)
    data = numbers.randbytes(size // 10)
    functions = []
    module = b""
    while len(module) < size:
        for _ in range(max(1, (size - len(module)) // 600)):
            functions.append(function(numbers, len(functions), len(data)))
        module = assemble(functions, data, pages, calls_all)
    store = wasmtime.Store()
    compiled = wasmtime.Module(store.engine, module)
    imports = [wasmtime.Func(store, each.type, lambda *_: 0) for each in compiled.imports]
    return module, wasmtime.Instance(store, compiled, imports).exports(store)["checksum"](store)
