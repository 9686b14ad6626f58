"""The journal in which the NUCLEO-H753ZI keeps small sectors, on a model of its flash that loses power."""

import ctypes
import os
import random

from node import PROJECT, main, scenario

SIZE, SECTOR, BLOCK, WORD = 112 << 10, 4096, 128 << 10, 32
FLASH = """
#include "journal.h"
bool (*read_flash)(uint32_t, void *, size_t), (*program_flash)(uint32_t, const void *, size_t), (*erase_flash)(uint32_t);
bool journal_read_flash(uint32_t offset, void *bytes, size_t count) { return read_flash(offset, bytes, count); }
bool journal_program_flash(uint32_t offset, const void *bytes, size_t count) { return program_flash(offset, bytes, count); }
bool journal_erase_flash(uint32_t offset) { return erase_flash(offset); }
"""


class Flash:
    """A word that was cut short has random bytes or fails its ECC. `left` counts the operations before the cut."""

    def __init__(self, numbers):
        self.numbers, self.bytes, self.unreadable, self.left, self.mistakes = numbers, bytearray(b"\xff" * 2 * BLOCK), set(), 1 << 30, []

    def read(self, offset, target, count):
        ctypes.memmove(target, bytes(self.bytes[offset : offset + count]), count)
        return not any(offset - WORD < word < offset + count for word in self.unreadable)

    def put(self, offset, content):
        self.left -= 1
        if self.left < 0:
            return False
        done = len(content) if self.left else self.numbers.randrange(len(content) // WORD + 1) * WORD
        self.bytes[offset : offset + done] = content[:done]
        self.unreadable = {word for word in self.unreadable if not offset <= word < offset + done}
        if done < len(content):
            if self.numbers.random() < 0.5:
                self.unreadable.add(offset + done)
            else:
                self.bytes[offset + done : offset + done + WORD] = self.numbers.randbytes(WORD)
        return self.left > 0

    def program(self, offset, source, count):
        content = ctypes.string_at(source, count) + b"\xff" * (-count % WORD)
        is_erased = not self.bytes[offset : offset + len(content)].strip(b"\xff")
        if self.left > 0 and (offset % WORD or not is_erased or any(offset <= word < offset + count for word in self.unreadable)):
            self.mistakes.append(offset)
        return self.put(offset, content)

    def erase(self, offset):
        return self.put(offset, b"\xff" * BLOCK)


@scenario
def a_power_cut_leaves_each_change_made_or_not_made(node):
    port = PROJECT + "/Firmware/Device/Ports/nucleo-h753zi"
    node.sh(f"cc -O2 -shared -fPIC -I {port} {port}/journal.c -x c - -o journal.so", FLASH)
    journal = ctypes.CDLL(node.folder + "/journal.so")
    journal.journal_write.restype = journal.journal_erase.restype = ctypes.c_bool
    seed = int(os.environ.get("AETHER_SEED", "1"))
    print(f"      AETHER_SEED={seed}")
    numbers = random.Random(seed)
    flash, transfer = Flash(numbers), ctypes.CFUNCTYPE(ctypes.c_bool, ctypes.c_uint32, ctypes.c_void_p, ctypes.c_size_t)
    callbacks = {"read": transfer(flash.read), "program": transfer(flash.program), "erase": ctypes.CFUNCTYPE(ctypes.c_bool, ctypes.c_uint32)(flash.erase)}
    for name, callback in callbacks.items():
        ctypes.c_void_p.in_dll(journal, name + "_flash").value = ctypes.cast(callback, ctypes.c_void_p).value
    content = ctypes.create_string_buffer(SIZE)
    for number in range(400):
        if number % 100 == 0:
            owner, possible = numbers.randbytes(8), [b"\xff" * SIZE]
        journal.journal_open(content, owner, ctypes.c_size_t(8))
        assert content.raw in possible and not flash.mistakes
        flash.left, is_done = numbers.choice([1, 2, 3, 4, 5, 9, 40, 200]), True
        while is_done:
            before, is_erase = content.raw, numbers.random() < 0.2
            change = b"\xff" * SECTOR if is_erase else numbers.randbytes(8 * numbers.choice([1, 2, 3, 30, 128]))
            offset = numbers.randrange(SIZE // SECTOR) * SECTOR if is_erase else numbers.randrange((SIZE - len(change)) // 8) * 8
            possible = [before, before[:offset] + change + before[offset + len(change) :]]
            is_done = journal.journal_erase(offset) if is_erase else journal.journal_write(offset, change, ctypes.c_size_t(len(change)))
            assert content.raw == possible[1] if is_done else flash.left <= 0


main()
