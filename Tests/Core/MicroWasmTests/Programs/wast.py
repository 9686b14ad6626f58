"""wast.py FILE...: writes scripts of the official test suite as commands for Script.swift. Wasmtime assembles the text."""

import functools
import re
import sys
from pathlib import Path

import wasmtime

TOKEN = re.compile(r'\s+|;;[^\n\r]*|\(;|[()]|"(?:[^"\\]|\\.)*"|[^\s()";]+')
ESCAPE = re.compile(rb"\\(u\{[0-9a-fA-F_]+\}|[0-9a-fA-F]{2}|.)")
FIELDS = {"func", "memory", "table", "global", "type", "import", "export"}
SPECTEST = """(module
  (global (export "global_i32") i32 (i32.const 666)) (global (export "global_i64") i64 (i64.const 666))
  (global (export "global_f32") f32 (f32.const 666.6)) (global (export "global_f64") f64 (f64.const 666.6))
  (table (export "table") 10 20 funcref) (memory (export "memory") 1 2) (func (export "print"))
  (func (export "print_i32") (param i32)) (func (export "print_i64") (param i64)) (func (export "print_f32") (param f32))
  (func (export "print_f64") (param f64)) (func (export "print_i32_f32") (param i32 f32))
  (func (export "print_f64_f64") (param f64 f64)))"""


def unescape(match):
    code = match[1]
    if code.startswith(b"u{"):
        return chr(int(code[2:-1], 16)).encode()
    return bytes([int(code, 16)]) if len(code) == 2 else {b"n": b"\n", b"t": b"\t", b"r": b"\r"}.get(code, code)


def parse(text):
    """The top-level expressions with their lines. Lists are lists, strings are bytes, other tokens are text."""
    stack, position, line, counted = [[]], 0, 1, 0
    while position < len(text):
        token = TOKEN.match(text, position)[0]
        position += len(token)
        if token == "(;":
            depth = 1
            while depth:
                mark = re.compile(r"\(;|;\)").search(text, position)
                depth, position = depth + (1 if mark[0] == "(;" else -1), mark.end()
        elif token == "(":
            if len(stack) == 1:
                line, counted = line + text.count("\n", counted, position), position
            stack.append([])
        elif token == ")":
            done = stack.pop()
            stack[-1].append(done if len(stack) > 1 else (line, done))
        elif token[0] == '"':
            stack[-1].append(ESCAPE.sub(unescape, token[1:-1].encode()))
        elif not token.isspace() and not token.startswith(";;"):
            stack[-1].append(token)
    return stack[0]


def spell(item):
    if isinstance(item, bytes):
        return '"' + "".join(f"\\{byte:02x}" for byte in item) + '"'
    return item if isinstance(item, str) else "(" + " ".join(map(spell, item)) + ")"


def assemble(module):
    strings = b"".join(item for item in module if isinstance(item, bytes))
    if "binary" in module:
        return "x" + strings.hex()
    return "x" + wasmtime.wat2wasm(b"(module " + strings + b"\n)" if "quote" in module else spell(module)).hex()


@functools.cache
def bits(kind, value):
    if kind == "ref.null":
        return "0"
    if kind == "ref.extern":
        return f"{int(value) + 1:x}"
    if value in ("nan:canonical", "nan:arithmetic"):
        return value[4:]
    size = int(kind[1:3]) // 8
    if kind[0] == "i":
        return f"{int(value, 16 if 'x' in value else 10) % 256**size:x}"
    # The constant is the last thing before the `end` of the module's only section.
    module = wasmtime.wat2wasm(f"(module (global {kind[:3]} ({kind} {value})))")
    return f"{int.from_bytes(module[-1 - size : -1], 'little'):x}"


def convert(path):
    """Yields commands, and None for each test of the text format, which MicroWasm does not read."""
    yield f"{path.name} reset"
    yield f"{path.name} module spectest x{wasmtime.wat2wasm(SPECTEST).hex()}"
    yield f"{path.name} register spectest x{b'spectest'.hex()}"
    expressions = parse(path.read_bytes().decode())
    if expressions[0][1][0] in FIELDS:
        expressions = [(1, ["module", *(field for _, field in expressions)])]
    current = None

    def named(items):
        return next((item for item in items if isinstance(item, str) and item.startswith("$")), None)

    def action(items):
        export = next(item for item in items if isinstance(item, bytes))
        arguments = [bits(*item) for item in items if isinstance(item, list)]
        return " ".join(["get" if items[0] == "get" else "call", named(items) or current, "x" + export.hex(), *arguments])

    for line, (kind, *rest) in expressions:
        if kind == "module":
            current = named(rest) or "-"
            command = f"module {current} {assemble([kind, *rest])}"
        elif kind == "register":
            command = f"register {named(rest) or current} x{rest[0].hex()}"
        elif kind == "invoke":
            command = action([kind, *rest])
        elif kind == "assert_return":
            command = " ".join([action(rest[0]), "=", *(bits(*item) for item in rest[1:])])
        elif kind in ("assert_trap", "assert_exhaustion") and rest[0][0] != "module":
            command = f"{action(rest[0])} ! {rest[1].decode()}"
        elif kind == "assert_malformed" and "quote" in rest[0]:
            command = None
        else:
            verdict = {"malformed": "invalid"}.get(kind[7:], kind[7:])
            command = f"{verdict} {assemble(rest[0])}"
        yield command and f"{path.name}:{line} {command}"


if __name__ == "__main__":
    commands = [command for name in sys.argv[1:] for command in convert(Path(name))]
    print("\n".join(filter(None, commands)))
    print(f"{len(sys.argv) - 1} files; {commands.count(None)} tests of malformed text do not apply", file=sys.stderr)
