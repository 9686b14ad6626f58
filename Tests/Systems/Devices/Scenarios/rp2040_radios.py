"""Picos with an SX1276 each, in one process: rp2040_radios.py FIRMWARE.uf2 LINK [FIRMWARE.uf2 LINK]...

The chip is on SPI0, with its chip select on GP17 and its reset on GP20. The boards take turns, so that their clocks stay within
2 ms of each other however slow the emulator is. Each line of the standard input is a method of `Room` with its arguments, as a
JSON list, and is answered with a line of JSON.
"""

import json
import select
import sys

from rp2040 import Pico
from rp2040py.execute_batch import execute_batch
from rp2040py.gpio_pin import GPIOPinState
from sx1276 import SX1276, Air, Channel, describe

SELECT_PIN, RESET_PIN = 17, 20


class RadioPico(Pico):
    def __init__(self, firmware, link, air):
        super().__init__(firmware, link)
        self.radio = SX1276(air, self.now)
        self.spi = self.chip.spi[0]
        self.spi.on_transmit = self.exchange
        self.chip.gpio[SELECT_PIN].add_listener(self.on_select)
        self.chip.gpio[RESET_PIN].add_listener(lambda state, _: self.radio.set_reset(state == GPIOPinState.LOW))

    def now(self):
        return self.chip.clock.nanos / 1e9

    def on_select(self, state, _before):
        if state == GPIOPinState.LOW:
            self.radio.select()

    def exchange(self, byte):
        is_selected = self.chip.gpio[SELECT_PIN].value == GPIOPinState.LOW
        self.radio.require(
            self.spi.spi_mode == 0 and self.spi.clock_frequency <= 10e6, "SPI needs mode 0 and at most 10 MHz"
        )
        self.spi.complete_transmit(self.radio.exchange(byte) if is_selected else 0xFF)

    def poll(self):
        super().poll()
        self.simulator.stopped = True


class Room:
    def __init__(self, arguments):
        self.air = Air()
        self.boards = [
            RadioPico(firmware, link, self.air) for firmware, link in zip(arguments[::2], arguments[1::2], strict=True)
        ]

    def run(self):
        while True:
            board = min(self.boards, key=RadioPico.now)
            board.simulator.stopped = False
            execute_batch(board.simulator, 64)
            if select.select([0], [], [], 0)[0]:
                if not (line := sys.stdin.readline()):
                    return
                name, *arguments = json.loads(line)
                print(json.dumps(getattr(self, name)(*arguments)), flush=True)

    def now(self):
        return max(board.now() for board in self.boards)

    def transmissions(self):
        return [describe(each) for each in self.air.transmissions if each.sender]

    def inject(self, frequency, payloads):
        """Sends packets one after the other, if the air has been quiet for a second. Returns whether it has."""
        start = self.now()
        if any(each.end > start - 1 for each in self.air.transmissions):
            return False
        for payload in payloads:
            start = self.air.inject(Channel(frequency), bytes.fromhex(payload), start) + 0.02
        return True

    def connect_radio(self, number, is_connected):
        self.boards[number].radio.is_connected = is_connected
        self.boards[number].radio.power_up()

    def faults(self):
        return [fault for board in self.boards for fault in board.faults() + board.radio.faults]


if __name__ == "__main__":
    Room(sys.argv[1:]).run()
