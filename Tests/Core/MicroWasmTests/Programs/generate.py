"""generate.py SEED MODULES MUTANTS: writes random modules with what Wasmtime makes of them, as commands for Script.swift.

Each module is followed by MUTANTS damaged copies with Wasmtime's verdict of validation.
"""

import math
import random
import struct
import sys
import zlib

import wasmtime

TYPES = ["i32", "i32", "i32", "i64", "i64", "f32", "f64"]
FUNCTIONS = 6
EDGES = [0, 1, 2, 7, 31, 32, 33, 63, 64, 255, -1, -2, 2**31 - 1, 2**31, -(2**31), 2**32 - 1, 2**32, 2**63 - 1, 2**63]
REALS = [
    "0",
    "-0",
    "0.5",
    "-0.5",
    "1.5",
    "2.5",
    "-3.5",
    "1e-40",
    "4294967295.5",
    "2147483648",
    "-2147483648.5",
    "0x1p63",
    "-0x1p63",
    "0x1p64",
    "inf",
    "-inf",
    "nan",
]
COMPARISONS = {
    "i": ["eq", "ne", "lt_s", "lt_u", "gt_s", "gt_u", "le_s", "le_u", "ge_s", "ge_u"],
    "f": ["eq", "ne", "lt", "gt", "le", "ge"],
}
UNARY = {
    "i": ["clz", "ctz", "popcnt", "extend8_s", "extend16_s"],
    "f": ["abs", "neg", "ceil", "floor", "trunc", "nearest", "sqrt"],
}
BINARY = {
    "i": ["add", "sub", "mul", "and", "or", "xor", "shl", "shr_s", "shr_u", "rotl", "rotr"],
    "f": ["add", "sub", "mul", "div", "min", "max", "copysign"],
}
WIDTHS = {"i32": ["", "8", "16"], "i64": ["", "8", "16", "32"], "f32": [""], "f64": [""]}
TRAPS = {
    "UNREACHABLE": "unreachable",
    "MEMORY_OUT_OF_BOUNDS": "out of bounds memory access",
    "TABLE_OUT_OF_BOUNDS": "out of bounds table access",
    "INDIRECT_CALL_TO_NULL": "uninitialized element",
    "BAD_SIGNATURE": "indirect call type mismatch",
    "INTEGER_OVERFLOW": "integer overflow",
    "INTEGER_DIVISION_BY_ZERO": "integer divide by zero",
    "BAD_CONVERSION_TO_INTEGER": "invalid conversion to integer",
}


class Generator:
    """Statements occur between the operands of expressions, so that locals change while they are on the stack."""

    def __init__(self, numbers):
        self.numbers = numbers
        self.pick = numbers.choice
        self.signatures = [(self.types(4), self.types(3)) for _ in range(FUNCTIONS)]
        self.locals, self.labels = [], []

    def chance(self, probability):
        return self.numbers.random() < probability

    def types(self, most):
        return [self.pick(TYPES) for _ in range(self.numbers.randint(0, most))]

    def integer(self, kind):
        bits = int(kind[1:])
        value = self.pick(EDGES) if self.chance(0.6) else self.numbers.getrandbits(self.pick([4, 16, bits]))
        return (value + 2 ** (bits - 1)) % 2**bits - 2 ** (bits - 1)

    def constant(self, kind):
        real = self.pick(REALS) if self.chance(0.5) else self.numbers.uniform(-300, 300)
        return f"{kind}.const {self.integer(kind) if kind[0] == 'i' else real}"

    def local(self, kind):
        return self.pick([index for index, other in enumerate(self.locals) if other == kind])

    def small(self, depth, mask):
        """Mostly within bounds."""
        return self.value("i32", depth) + ("" if self.chance(0.005) else f" i32.const {mask} i32.and")

    def values(self, kinds, depth):
        if len(kinds) > 1 and depth > 0 and self.chance(0.3):
            return self.block(kinds, depth - 1)
        return " ".join(self.value(kind, depth) for kind in kinds)

    def consume(self, kinds):
        ways = [[f"local.set {self.local(kind)}"] * 2 + [f"call $keep_{kind}", "drop"] for kind in reversed(kinds)]
        return " ".join(map(self.pick, ways))

    def value(self, kind, depth):
        text = self.plain(kind, depth - 1) if depth > 0 else self.pick([self.constant(kind), f"local.get {self.local(kind)}"])
        return f"{text} {self.statement(depth - 1)}" if depth >= 0 and self.chance(0.15) else text

    def plain(self, kind, depth):
        # The bits of a computed NaN are not specified.
        tidy = f" call $tidy_{kind}" if kind[0] == "f" else ""
        other, sign = self.pick(TYPES), self.pick("su")
        match self.numbers.randrange(16):
            case 0:
                return f"{self.value(kind, depth)} {kind}.{self.pick(UNARY[kind[0]])}{tidy}"
            case 1 | 2 | 3 | 4:
                return f"{self.values([kind, kind], depth)} {kind}.{self.pick(BINARY[kind[0]])}{tidy}"
            case 5 if kind[0] == "i":
                guard = "" if self.chance(0.05) else f"{kind}.const 1 {kind}.or"
                return f"{self.values([kind, kind], depth)} {guard} {kind}.{self.pick(['div', 'rem'])}_{sign}"
            case 6:
                return f"{self.values([kind, kind], depth)} {self.condition(depth)} select"
            case 7:
                return f"{self.value(kind, depth)} local.tee {self.local(kind)}"
            case 8:
                width = self.pick(WIDTHS[kind])
                return f"{self.small(depth, 255)} {kind}.load{width and f'{width}_{sign}'} offset={self.pick([0, 3, 200])}"
            case 9 | 10:
                return self.block([kind], depth)
            case 11 | 12 if other != kind:
                return f"{self.value(other, depth)} {kind}.{self.conversion(other, kind, sign)}{tidy}"
            case 13 if kind == "i32":
                return self.pick([self.condition(depth), f"{self.values(['i32', 'i32'], depth)} call $host"])
            case 14:
                return f"global.get ${kind}"
        return self.value(kind, 0)

    def conversion(self, source, target, sign):
        if source[1:] == target[1:] and self.chance(0.5):
            return f"reinterpret_{source}"
        if source[0] == target[0]:
            return {"i32": "wrap_i64", "i64": f"extend_i32_{sign}", "f32": "demote_f64", "f64": "promote_f32"}[target]
        return f"{'convert' if target[0] == 'f' else 'trunc' if self.chance(0.1) else 'trunc_sat'}_{source}_{sign}"

    def condition(self, depth):
        kind = self.pick(TYPES)
        if self.chance(0.25):
            return self.value("i32", depth) + self.pick(["", " i32.eqz", " i64.extend_i32_u i64.eqz"])
        return f"{self.values([kind, kind], depth)} {kind}.{self.pick(COMPARISONS[kind[0]])}"

    def block(self, results, depth):
        kind = self.pick(["block", "loop", "if"])
        parameters = self.pick([[], [], results, self.types(2)])
        head = f"{self.values(parameters, depth - 1)} {self.condition(depth - 1) if kind == 'if' else ''}"
        head += f" {kind} (param {' '.join(parameters)}) (result {' '.join(results)})"
        self.labels.append(parameters if kind == "loop" else results)
        body = ("call $tick " if kind == "loop" else "") + self.body(parameters, results, depth)
        if kind == "if" and (parameters != results or self.chance(0.5)):
            body += " else " + self.body(parameters, results, depth)
        self.labels.pop()
        return f"{head} {body} end"

    def body(self, parameters, results, depth):
        statements = " ".join(self.statement(depth) for _ in range(self.numbers.randint(0, 2)))
        if parameters == results and self.chance(0.5):
            return statements
        return f"{statements} {self.consume(parameters)} {self.values(results, depth)}"

    def statement(self, depth):
        kind = self.pick(TYPES)
        if depth < 0:
            return f"{self.constant(kind)} local.set {self.local(kind)}"
        label = self.numbers.randrange(len(self.labels))
        carried = self.labels[-1 - label]
        match self.numbers.randrange(16):
            case 0 | 1:
                return f"{self.small(depth - 1, 255)} {self.value(kind, depth)} {kind}.store{self.pick(WIDTHS[kind])} offset=5"
            case 2:
                return f"{self.value(kind, depth)} global.set ${kind}"
            case 3 | 4:
                test = self.condition(depth - 1) + self.pick(["", " call $sometimes", " call $sometimes"])
                return f"{self.values(carried, depth - 1)} {test} br_if {label} {self.consume(carried)}"
            case 5 if self.chance(0.4):
                alike = [index for index, other in enumerate(reversed(self.labels)) if other == carried]
                table = f"{self.small(depth - 1, 3)} br_table {' '.join(str(self.pick(alike)) for _ in range(3))}"
                return f"{self.value(kind, 0)} {self.values(carried, depth - 1)} {self.pick([table, f'br {label}'])} drop"
            case 6 if depth > 0:
                return self.block([], depth - 1)
            case 7:
                index = self.numbers.randrange(FUNCTIONS)
                parameters, results = self.signatures[index]
                call = self.pick([f"call $f{index}", f"i32.const {index} call_indirect (type $t{index})"])
                self.labels.append([])
                arguments = self.values(parameters, depth - 1)
                self.labels.pop()
                return f"i32.const 1 call $sometimes if {arguments} {call} {self.consume(results)} end"
            case 8:
                operation = self.pick(["memory.copy", "memory.fill", "memory.init 0"])
                return f"{' '.join(self.small(depth - 1, 7) for _ in range(3))} {operation}"
            case 9:
                at = self.small(depth - 1, 3)
                return self.pick(
                    [
                        f"{at} table.get $spare ref.is_null call $keep_i32",
                        f"{at} ref.func $f0 table.set $spare",
                        f"{at} ref.null func i32.const 2 table.fill $spare",
                        f"{at} i32.const 1 i32.const 3 table.copy $spare 0",
                        f"{at} i32.const 0 i32.const 2 table.init $spare $passive",
                        f"ref.null func {at} table.grow $spare table.size $spare i32.add call $keep_i32",
                        f"{at} i32.const 1 i32.and memory.grow memory.size i32.add call $keep_i32",
                    ]
                )
        return f"{self.value(kind, depth)} {self.consume([kind])}"

    def module(self):
        kinds = sorted(set(TYPES))
        parts = [
            '(import "host" "mix" (func $host (param i32 i32) (result i32))) (memory (export "memory") 1 2)',
            '(data "\\01\\82\\03\\84\\05\\86\\07\\88\\09\\8a\\0b\\8c\\0d\\8e\\0f") (data (i32.const 9) "active data")',
            f"(table funcref (elem {' '.join(f'$f{index}' for index in range(FUNCTIONS))})) (table $spare 8 12 funcref)",
            "(elem $passive funcref (ref.func $f1) (ref.null func)) (global $ticks (mut i32) (i32.const 0))",
            '(global $sum (export "sum") (mut i64) (i64.const 0)) (func (export "wind") i32.const 0 global.set $ticks)',
            "(func $tick global.get $ticks i32.const 1 i32.add global.set $ticks",
            "  global.get $ticks i32.const 120 i32.gt_u if unreachable end)",
            "(func $sometimes (param i32) (result i32) local.get 0 i32.const 0 global.get $ticks i32.const 12 i32.lt_u select)",
        ]
        widen = {"i64": "", "i32": "i64.extend_i32_u", "f64": "i64.reinterpret_f64"}
        widen["f32"] = "i32.reinterpret_f32 i64.extend_i32_u"
        for kind in kinds:
            parts.append(f"(global ${kind} (mut {kind}) ({self.constant(kind)}))")
            parts.append(f"(func $keep_{kind} (param {kind}) global.get $sum i64.const 1000003 i64.mul local.get 0")
            parts.append(f"  {widen[kind]} i64.add global.set $sum)")
        for kind in ("f32", "f64"):
            parts.append(f"(func $tidy_{kind} (param {kind}) (result {kind})")
            parts.append(f"  local.get 0 {kind}.const nan local.get 0 local.get 0 {kind}.eq select)")
        for index, (parameters, results) in enumerate(self.signatures):
            own = kinds + self.types(4)
            self.locals, self.labels = parameters + own, [results]
            parts.append(f"(type $t{index} (func (param {' '.join(parameters)}) (result {' '.join(results)})))")
            parts.append(f'(func $f{index} (export "f{index}") (type $t{index}) (local {" ".join(own)}) call $tick')
            parts += [self.statement(3) for _ in range(3)]
            parts += [f"local.get {number} call $keep_{kind}" for number, kind in enumerate(self.locals) if self.chance(0.6)]
            parts.append(self.values(results, 2) + ")")
        return bytes(wasmtime.wat2wasm("(module " + "\n".join(parts) + ")"))


def bits(kind, value):
    if kind[0] == "i":
        return f"{value % 2 ** int(kind[1:]):x}"
    # Python does not keep the payload of a NaN; the sums in the module do.
    return "any" if math.isnan(value) else f"{int.from_bytes(struct.pack('>f' if kind == 'f32' else '>d', value), 'big'):x}"


def observe(engine, generator, module):
    store = wasmtime.Store(engine)
    i32 = wasmtime.ValType.i32()
    mix = wasmtime.Func(store, wasmtime.FuncType([i32, i32], [i32]), lambda a, b: (a * 31 + b + 2**31) % 2**32 - 2**31)
    exports = wasmtime.Instance(store, wasmtime.Module(engine, module), [mix]).exports(store)
    yield f"module - x{module.hex()}"
    for index, (parameters, results) in [*enumerate(generator.signatures)] * 2:
        arguments = [generator.integer(kind) if kind[0] == "i" else generator.integer("i16") / 4 for kind in parameters]
        exports["wind"](store)
        yield f"call - x{b'wind'.hex()} ="
        try:
            values = exports[f"f{index}"](store, *arguments)
            outcome = ["=", *map(bits, results, values if len(results) > 1 else [values])]
        except wasmtime.Trap as trap:
            outcome = ["!", TRAPS[trap.trap_code.name]]
        yield " ".join([f"call - x{f'f{index}'.encode().hex()}", *map(bits, parameters, arguments), *outcome])
        yield f"get - x{b'sum'.hex()} = {bits('i64', exports['sum'].value(store))}"
    yield f"memory - {zlib.adler32(exports['memory'].read(store, 0, None)):x}"


def mutate(engine, numbers, module):
    damaged = bytearray(module)
    # The declarations are a small part of a module, and get half of the damage.
    position = numbers.randrange(8, numbers.choice([400, len(module)]))
    byte = numbers.choice([numbers.randrange(256), numbers.randrange(16), module[position] ^ 1 << numbers.randrange(8)])
    damaged[position : position + numbers.choice([1] * 10 + [0, 2])] = [byte]
    try:
        wasmtime.Module.validate(engine, bytes(damaged))
    except wasmtime.WasmtimeError:
        return f"invalid x{damaged.hex()}"
    return f"valid x{damaged.hex()}"


def main(seed, modules, mutants):
    config = wasmtime.Config()
    later = "relaxed_simd simd threads tail_call multi_memory memory64 gc function_references exceptions wide_arithmetic"
    for feature in later.split():
        assert hasattr(wasmtime.Config, f"wasm_{feature}"), feature
        setattr(config, f"wasm_{feature}", False)
    config.cranelift_opt_level = "none"
    config.parallel_compilation = False
    engine = wasmtime.Engine(config)
    for number in range(modules):
        numbers = random.Random(f"{seed}/{number}")
        generator = Generator(numbers)
        module = generator.module()
        for step, command in enumerate(["reset", *observe(engine, generator, module)]):
            print(f"{seed}/{number}:{step} {command}")
        for step in range(mutants):
            print(f"{seed}/{number}:mutant-{step} {mutate(engine, numbers, module)}")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
