"""Reads HID reports by their descriptor, as a host does (Device Class Definition for HID 1.11, 6.2.2)."""

import json
import shutil
from dataclasses import dataclass
from pathlib import Path

from node import same, write

DESKTOP, KEYBOARD, LEDS, BUTTONS, CONSUMER = 0x01, 0x07, 0x08, 0x09, 0x0C
LEFT_SHIFT = 0xE1
# These are the keys of a US keyboard by usage, without and with Shift (HID Usage Tables, 10).
KEYS = {4 + index: letter + letter.upper() for index, letter in enumerate("abcdefghijklmnopqrstuvwxyz")}
KEYS |= dict(enumerate(["1!", "2@", "3#", "4$", "5%", "6^", "7&", "8*", "9(", "0)", "\n\n"], 0x1E))
KEYS |= dict(enumerate(["\t\t", "  ", "-_", "=+", "[{", "]}", "\\|"], 0x2B))
KEYS |= dict(enumerate([";:", "'\"", "`~", ",<", ".>", "/?"], 0x33))
GLOBAL_ITEMS = {0: "page", 1: "minimum", 2: "maximum", 7: "size", 8: "id", 9: "count"}
INPUT, OUTPUT, COLLECTION, END_COLLECTION = 8, 9, 10, 12


@dataclass
class Field:
    page: int
    minimum: int
    maximum: int
    size: int
    id: int
    count: int
    usages: list
    is_constant: bool
    is_variable: bool


def items(descriptor):
    """Yields the type, the tag and the bytes of each item."""
    while descriptor:
        size = [0, 1, 2, 4][descriptor[0] & 3]
        assert len(descriptor) > size, "the last item is cut off"
        yield descriptor[0] >> 2 & 3, descriptor[0] >> 4, descriptor[1 : 1 + size]
        descriptor = descriptor[1 + size :]


class Descriptor:
    def __init__(self, descriptor):
        self.fields = {INPUT: [], OUTPUT: []}
        self.applications = []
        state, usages, depth = {}, [], 0
        for kind, tag, data in items(descriptor):
            number = int.from_bytes(data, "little")
            if kind == 1 and tag in GLOBAL_ITEMS:
                state[GLOBAL_ITEMS[tag]] = int.from_bytes(data, "little", signed=tag in (1, 2))
            elif kind == 2:
                usages += range(usages[-1] + 1, number + 1) if tag == 2 else [number]
            elif kind == 0:
                if tag in self.fields:
                    self.fields[tag].append(
                        Field(**state, usages=usages, is_constant=bool(number & 1), is_variable=bool(number & 2))
                    )
                if tag == COLLECTION and depth == 0:
                    self.applications.append((state["page"], *usages))
                depth += (tag == COLLECTION) - (tag == END_COLLECTION)
                usages = []
        same(depth, 0)

    def decode(self, report, direction=INPUT):
        """Returns the values that are not zero, by page and usage."""
        fields = [field for field in self.fields[direction] if field.id == report[0]]
        same(8 * len(report[1:]), sum(field.size * field.count for field in fields))
        bits, values = int.from_bytes(report[1:], "little"), {}
        for field in fields:
            for index in range(field.count):
                value = bits & (1 << field.size) - 1
                bits >>= field.size
                if field.minimum < 0 and value >> field.size - 1:
                    value -= 1 << field.size
                if field.is_constant or value == 0:
                    continue
                assert field.minimum <= value <= field.maximum, (report, field)
                if field.is_variable:
                    values[field.page, field.usages[index]] = value
                else:
                    values[field.page, field.usages[value - field.minimum]] = 1
        return values

    def typed(self, reports):
        """Returns the text that the reports type."""
        text, held = "", set()
        for report in reports:
            if any(field.id == report[0] and field.page == KEYBOARD for field in self.fields[INPUT]):
                pressed = {usage for _, usage in self.decode(report)}
                text += "".join(KEYS[usage][LEFT_SHIFT in pressed] for usage in pressed - held if usage in KEYS)
                held = pressed
        return text


def build_app(node, source, capabilities):
    """Builds a C file of this folder, and returns the path of its module."""
    name = Path(source).stem
    Path(node.folder, name).mkdir()
    shutil.copy(Path(__file__).with_name("wasm") / source, f"{node.folder}/{name}/main.c")
    manifest = {
        "name": name,
        "version": "1.0.0",
        "capabilities": capabilities,
        "build": {"language": "c", "stack": 8192},
    }
    write(f"{node.folder}/{name}/app.json", json.dumps(manifest))
    node.sh(f"aether app build {name}")
    return f"{name}/build/{name}.wasm"


def check_controls(descriptor, reports, send_output, wait):
    """Checks what controls.c sends. `reports` returns all input reports so far."""
    same(descriptor.applications, [(DESKTOP, 0x06), (DESKTOP, 0x02), (DESKTOP, 0x05), (CONSUMER, 0x01)])
    printable = "".join(map(chr, range(0x20, 0x7F)))
    wait(lambda: descriptor.typed(reports()) == printable + "\n")
    caps_lock = bytes([1, 2])
    same(descriptor.decode(caps_lock, OUTPUT), {(LEDS, 2): 1})
    send_output(caps_lock)
    axes = {(DESKTOP, 0x30 + index): value for index, value in enumerate([-32768, 32767, 3, 4, 5, 6])}
    expected = [
        {(DESKTOP, 0x30): 127, (DESKTOP, 0x31): -5},
        {(DESKTOP, 0x30): 73},
        {(DESKTOP, 0x38): -2},
        {(CONSUMER, 0xE9): 1},
        {},
        {(BUTTONS, 2): 1},
        axes | {(BUTTONS, 1): 1, (BUTTONS, 16): 1, (DESKTOP, 0x39): 3},
        {(KEYBOARD, 0xE0): 1},
        # The app has exited while the mouse, the gamepad and the keyboard each had something pressed.
        {},
        {},
        {},
    ]
    typing = 2 * (len(printable) + 1)
    wait(lambda: len(reports()) >= typing + len(expected))
    same([descriptor.decode(report) for report in reports()[typing:]], expected)
    same(sorted(report[0] for report in reports()[-3:]), [1, 2, 3])
