"""Models of sensor chips. `write` returns whether the chip acknowledges, and `read` returns None if it
does not. A chip refuses commands that it does not know, and has no result before its longest conversion time."""

import struct
import time


def crc8(data, initial):
    """The polynomial x^8 + x^5 + x^4 + 1, with the highest bit first."""
    remainder = initial
    for byte in data:
        remainder ^= byte
        for _ in range(8):
            remainder = (remainder << 1 ^ (0x131 if remainder & 0x80 else 0)) & 0xFF
    return bytes([remainder])


def words(*values, initial=0xFF):
    return b"".join(value.to_bytes(2) + crc8(value.to_bytes(2), initial) for value in values)


def one_wire_crc(data):
    """The same polynomial, with the lowest bit first."""
    remainder = 0
    for byte in data:
        remainder ^= byte
        for _ in range(8):
            remainder = remainder >> 1 ^ (0x8C if remainder & 1 else 0)
    return bytes([remainder])


def scratchpad(celsius):
    """What a DS18B20 holds after a conversion, or for None after its power has come on."""
    sixteenths = 85 * 16 if celsius is None else round(celsius * 16)
    reserved = 0x0C if celsius is None else 0x10 - (sixteenths & 15)
    content = struct.pack("<h6B", sixteenths, 0x4B, 0x46, 0x7F, 0xFF, reserved, 0x10)
    return content + one_wire_crc(content)


class CommandChip:
    """`commands` gives the seconds for which each command keeps the chip busy, and the result that it leaves."""

    def __init__(self, commands):
        self.commands = commands
        self.ready_at = 0
        self.result = None

    def write(self, data):
        if not data:
            return True
        if time.monotonic() < self.ready_at or data.hex() not in self.commands:
            return False
        seconds, self.result = self.commands[data.hex()]
        self.ready_at = time.monotonic() + seconds
        return True

    def read(self, count):
        if time.monotonic() < self.ready_at or self.result is None or count > len(self.result):
            return None
        result = self.result[:count]
        self.result = None
        return result


class SHTC3(CommandChip):
    def __init__(self, temperature, humidity):
        super().__init__({"3517": (0.00024, None), "7866": (0.0121, words(temperature, humidity)), "b098": (0, None)})
        self.is_asleep = True

    def write(self, data):
        if self.is_asleep and data.hex() != "3517":
            return False
        self.is_asleep = data.hex() == "b098"
        return super().write(data)


class RegisterChip:
    """The first byte of a write selects a register of 16 bits."""

    def __init__(self, registers):
        self.registers = registers
        self.pointer = next(iter(registers))

    def write(self, data):
        if data:
            self.pointer = data[0]
        return self.pointer in self.registers and len(data) < 2

    def read(self, count):
        return self.registers[self.pointer].to_bytes(2)[:count] if count <= 2 else None


class ADS1115(RegisterChip):
    """Until a conversion has ended, the register holds the previous result."""

    def __init__(self, volts):
        super().__init__({0: 0, 1: 0x8583})
        self.volts = volts
        self.conversion = None

    def write(self, data):
        if len(data) != 3 or data[0] != 1:
            return super().write(data)
        setting = int.from_bytes(data[1:])
        full_scale = [6.144, 4.096, 2.048, 1.024, 0.512, 0.256][setting >> 9 & 7]
        per_second = [8, 16, 32, 64, 128, 250, 475, 860][setting >> 5 & 7]
        code = round(self.volts[(setting >> 12 & 7) - 4] / full_scale * 32768) & 0xFFFF
        # The chip takes 25 microseconds to wake up, and its data rate can be 10% low.
        self.conversion = (time.monotonic() + 0.000025 + 1 / (0.9 * per_second), code)
        return setting & 0xC100 == 0xC100

    def read(self, count):
        if self.conversion and time.monotonic() >= self.conversion[0]:
            self.registers[0] = self.conversion[1]
        return super().read(count)


def htu21d(temperature, humidity):
    """The times are those of the SHT21, the slowest chip with these commands."""
    return CommandChip({"f3": (0.085, temperature), "f5": (0.029, humidity)})


def aht20(celsius, percent):
    content = b"\x1c" + (round(percent / 100 * 2**20) << 20 | round((celsius + 50) / 200 * 2**20)).to_bytes(5)
    return CommandChip({"ac3300": (0.08, content + crc8(content, 0xFF))})
