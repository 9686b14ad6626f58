"""Semtech's SX1276 in LoRa mode, as its data sheet and errata note describe it, and the air between such chips.

The module is wired like an RFM95W. A chip lists in `faults` what the data sheet forbids or what would not work. Times are
seconds. As a program, this serves chips to a test: each line of the standard input is a method of `Server` with its arguments,
as a JSON list, and is answered with a line of JSON.
"""

import json
import math
import sys
from dataclasses import dataclass

FIFO, OP_MODE, FREQUENCY, PA_CONFIG, PA_DAC, VERSION = 0x00, 0x01, 0x06, 0x09, 0x4D, 0x42
FIFO_POINTER, TX_BASE, RX_BASE, RX_CURRENT, IRQ_MASK, IRQ_FLAGS, RX_COUNT = range(0x0D, 0x14)
MODEM_STATUS, PACKET_SNR, PACKET_RSSI, RSSI, HOP_CHANNEL, CONFIG_1, CONFIG_2 = range(0x18, 0x1F)
PREAMBLE, PAYLOAD_LENGTH, CONFIG_3, SYNC_WORD, IMAGE_CALIBRATION = 0x20, 0x22, 0x26, 0x39, 0x3B
SLEEP, STANDBY, TRANSMIT, RECEIVE = 0, 1, 3, 5
RX_DONE, CRC_ERROR, VALID_HEADER, TX_DONE = 0x40, 0x20, 0x10, 0x08
BANDWIDTHS = [7800, 10400, 15600, 20800, 31250, 41700, 62500, 125000, 250000, 500000]
READ_ONLY = {RX_CURRENT, *range(RX_COUNT, CONFIG_1), 0x25, VERSION}
# The addresses 0x0D to 0x3F have one meaning in FSK mode and another in LoRa mode.
PAGED = range(0x0D, 0x40)
SHARED_AFTER_RESET = {
    OP_MODE: 0x09,
    0x06: 0x6C,
    0x07: 0x80,
    PA_CONFIG: 0x4F,
    0x0A: 0x09,
    0x0B: 0x2B,
    0x0C: 0x20,
    VERSION: 0x12,
    PA_DAC: 0x84,
}
LORA_AFTER_RESET = {
    TX_BASE: 0x80, CONFIG_1: 0x72, CONFIG_2: 0x70, 0x1F: 0x64, 0x21: 0x08, PAYLOAD_LENGTH: 0x01, 0x23: 0xFF, 0x2F: 0x45,
    0x30: 0x55, 0x31: 0xC3, 0x33: 0x27, 0x36: 0x03, 0x37: 0x0A, SYNC_WORD: 0x12, 0x3A: 0x52, 0x3B: 0x1D,
}  # fmt: skip
NOISE_DBM, PATH_LOSS_DB, RSSI_OFFSET = -110, 90, -157


@dataclass(frozen=True)
class Channel:
    frequency: int
    bandwidth: int = 125000
    spreading_factor: int = 7
    sync_word: int = 0x12
    is_low_rate: bool = False

    @property
    def symbol(self):
        return 2**self.spreading_factor / self.bandwidth

    def airtime(self, count, coding_rate=1, has_crc=True, preamble=8):
        bits = 8 * count - 4 * self.spreading_factor + 28 + 16 * has_crc
        blocks = math.ceil(bits / (4 * (self.spreading_factor - 2 * self.is_low_rate)))
        return (preamble + 4.25 + 8 + max(blocks * (coding_rate + 4), 0)) * self.symbol

    def overlaps(self, other):
        return abs(self.frequency - other.frequency) < (self.bandwidth + other.bandwidth) / 2


@dataclass(eq=False)
class Transmission:
    sender: object
    channel: Channel
    payload: bytes
    start: float
    end: float
    power: int = 14
    has_crc: bool = True
    is_cut_off: bool = False


class Air:
    """Every chip hears every other one, except the pairs in `out_of_range`. Packets that overlap destroy each other."""

    def __init__(self):
        self.transmissions = []
        self.out_of_range = []

    def audible(self, chip, since):
        # No packet lasts a minute, so the search can stop there.
        recent = []
        for each in reversed(self.transmissions):
            if each.start < since - 60:
                break
            if each.end > since and each.sender is not chip and {each.sender, chip} not in self.out_of_range:
                recent.insert(0, each)
        return recent

    def inject(self, channel, payload, start, has_crc=True):
        """Sends a packet from a radio that has no model, and returns when it ends."""
        end = start + channel.airtime(len(payload), has_crc=has_crc)
        self.transmissions.append(Transmission(None, channel, payload, start, end, has_crc=has_crc))
        return end


class SX1276:
    def __init__(self, air, clock):
        self.air = air
        self.clock = clock
        self.faults = []
        self.is_connected = True
        # A chip whose synthesizer does not lock never finishes a transmission.
        self.is_stuck = False
        self.reset_since = None
        self.ready_at = 0
        self.address = None
        self.is_writing = False
        self.transmission = None
        self.power_up()

    def power_up(self):
        self.cut_off()
        self.shared = dict(SHARED_AFTER_RESET)
        self.lora = dict(LORA_AFTER_RESET)
        self.fifo = bytearray(256)
        self.calibrated_at = 0
        self.calibrated_frequency = 434e6
        self.listening_since = 0
        self.updated_at = 0
        self.rx_pointer = 0

    def require(self, condition, fault):
        if not condition and fault not in self.faults:
            self.faults.append(fault)

    # Pins

    def set_reset(self, is_low):
        if is_low and self.reset_since is None:
            self.reset_since = self.clock()
            self.power_up()
        elif not is_low and self.reset_since is not None:
            self.require(self.clock() - self.reset_since >= 100e-6, "the reset pulse is shorter than 100 µs")
            self.reset_since = None
            self.ready_at = self.clock() + 0.005

    def select(self):
        self.address = None
        self.update()

    def exchange(self, byte):
        """Takes a byte while the chip is selected. The first is the address, which then counts up, except at the FIFO."""
        if not self.is_connected or self.reset_since is not None:
            return 0xFF
        self.require(self.clock() >= self.ready_at, "SPI is used within 5 ms of a reset")
        if self.address is None:
            self.address = byte & 0x7F
            self.is_writing = byte >= 0x80
            return 0
        if self.address == FIFO:
            return self.access_fifo(byte)
        value = self.read(self.address)
        if self.is_writing:
            self.write(self.address, byte)
        self.address += 1
        return value

    # Registers

    @property
    def is_lora(self):
        return self.shared[OP_MODE] >= 0x80

    @property
    def mode(self):
        return self.shared[OP_MODE] & 7

    @property
    def frequency(self):
        return round(int.from_bytes(bytes(self.shared.get(FREQUENCY + index, 0) for index in range(3))) * 32e6 / 2**19)

    @property
    def channel(self):
        bandwidth = BANDWIDTHS[self.lora[CONFIG_1] >> 4]
        is_low_rate = bool(self.lora.get(CONFIG_3, 0) & 8)
        return Channel(self.frequency, bandwidth, self.lora[CONFIG_2] >> 4, self.lora[SYNC_WORD], is_low_rate)

    def access_fifo(self, byte):
        self.require(self.is_lora and self.mode != SLEEP, "the FIFO is used in FSK mode or in sleep")
        pointer = self.lora.get(FIFO_POINTER, 0)
        self.lora[FIFO_POINTER] = (pointer + 1) % 256
        value = self.fifo[pointer]
        if self.is_writing:
            self.require(self.mode == STANDBY, "the FIFO is filled outside standby")
            self.fifo[pointer] = byte
        return value

    def read(self, address):
        if address not in PAGED:
            return self.shared.get(address, 0)
        if not self.is_lora:
            return 0x02 | 0x20 * (self.clock() < self.calibrated_at) if address == IMAGE_CALIBRATION else 0
        if address == MODEM_STATUS:
            # The modem needs some symbols of the preamble to detect a signal.
            is_detected = any(
                self.clock() >= each.start + 5 * each.channel.symbol for each in self.arriving(self.clock())
            )
            return 0x0B if is_detected else 0x10
        if address == RSSI:
            now = self.clock()
            signals = [
                each
                for each in self.air.audible(self, now)
                if each.start <= now and each.channel.overlaps(self.channel)
            ]
            return max([NOISE_DBM] + [each.power - PATH_LOSS_DB for each in signals]) - RSSI_OFFSET
        return self.lora.get(address, 0)

    def write(self, address, value):
        self.require(self.clock() >= self.calibrated_at, "a register is written during the calibration")
        if address == OP_MODE:
            self.set_mode(value)
        elif address in PAGED and not self.is_lora:
            self.require(address == IMAGE_CALIBRATION, "a register of LoRa is written in FSK mode")
            if value & 0x40:
                self.require(self.mode == STANDBY, "the calibration is started outside standby")
                self.calibrated_at = self.clock() + 0.010
                self.calibrated_frequency = self.frequency
        elif address == IRQ_FLAGS:
            self.lora[IRQ_FLAGS] = self.lora.get(IRQ_FLAGS, 0) & ~value
        else:
            self.require(address not in READ_ONLY, f"the read-only register {address:#x} is written")
            self.require(
                address == FIFO_POINTER or self.mode in (SLEEP, STANDBY), f"the register {address:#x} is written in use"
            )
            (self.lora if address in PAGED else self.shared)[address] = value

    def set_mode(self, value):
        if self.mode != SLEEP:
            # LongRangeMode can be changed only in sleep.
            value = value & 0x7F | self.shared[OP_MODE] & 0x80
        self.cut_off()
        self.shared[OP_MODE] = value
        self.require(
            self.mode in (SLEEP, STANDBY) or (self.is_lora and self.mode in (TRANSMIT, RECEIVE)),
            "the mode has no model",
        )
        if self.mode == SLEEP:
            self.fifo = bytearray(256)
        elif self.is_lora and self.mode == TRANSMIT:
            self.transmit()
        elif self.is_lora and self.mode == RECEIVE:
            self.listen()

    # Packets

    def check_modem(self):
        channel = self.channel
        self.require(862e6 <= channel.frequency <= 1020e6, "the frequency is outside the module's band")
        self.require(
            7 <= channel.spreading_factor <= 12 and not self.lora[CONFIG_1] & 1, "the implicit header has no model"
        )
        self.require(1 <= self.lora[CONFIG_1] >> 1 & 7 <= 4, "the coding rate is reserved")
        self.require(channel.is_low_rate or channel.symbol <= 0.016, "symbols over 16 ms need LowDataRateOptimize")

    def transmit(self):
        self.check_modem()
        self.require(self.shared[PA_CONFIG] & 0x80, "the antenna is on PA_BOOST, not on RFO")
        count = self.lora[PAYLOAD_LENGTH]
        self.require(count > 0, "a payload of 0 bytes is not permitted")
        payload = bytes(self.fifo[(self.lora[TX_BASE] + index) % 256] for index in range(count))
        power = (self.shared[PA_CONFIG] & 15) + (5 if self.shared[PA_DAC] & 7 == 7 else 2)
        has_crc = bool(self.lora[CONFIG_2] & 4)
        preamble = self.lora.get(PREAMBLE, 0) << 8 | self.lora[PREAMBLE + 1]
        end = self.clock() + self.channel.airtime(count, self.lora[CONFIG_1] >> 1 & 7, has_crc, preamble)
        if not self.is_stuck:
            self.transmission = Transmission(self, self.channel, payload, self.clock(), end, power, has_crc)
            self.air.transmissions.append(self.transmission)

    def cut_off(self):
        if self.transmission and self.clock() < self.transmission.end:
            self.transmission.end = self.clock()
            self.transmission.is_cut_off = True
        self.transmission = None

    def listen(self):
        self.check_modem()
        self.require(self.calibrated_frequency >= 862e6, "the receiver is calibrated only for 434 MHz")
        if self.channel.bandwidth == 500000:
            is_corrected = [self.lora[0x36], self.lora[0x3A], self.lora[0x31] >> 7] == [0x02, 0x64, 1]
        else:
            is_corrected = [self.lora[0x36], self.lora[0x2F], self.lora[0x30], self.lora[0x31] >> 7] == [
                0x03,
                0x40,
                0,
                0,
            ]
        self.require(is_corrected, "the receiver lacks the corrections of the errata note")
        self.listening_since = self.clock()
        self.updated_at = self.clock()
        self.rx_pointer = self.lora.get(RX_BASE, 0)

    def arriving(self, since):
        """Returns the packets that end after that time, and of whose preamble the receiver has heard enough."""
        if self.mode != RECEIVE:
            return []
        own = self.channel

        def is_matching(other):
            is_same = (
                Channel(own.frequency, other.bandwidth, other.spreading_factor, other.sync_word, other.is_low_rate)
                == own
            )
            return is_same and abs(other.frequency - own.frequency) < own.bandwidth / 4

        audible = self.air.audible(self, since)
        return [
            each
            for each in audible
            if is_matching(each.channel) and each.start + 3 * own.symbol >= self.listening_since
        ]

    def raise_flags(self, flags):
        self.lora[IRQ_FLAGS] = self.lora.get(IRQ_FLAGS, 0) | flags & ~self.lora.get(IRQ_MASK, 0)

    def update(self):
        now = self.clock()
        if self.transmission and now >= self.transmission.end:
            self.transmission = None
            self.shared[OP_MODE] = self.shared[OP_MODE] & ~7 | STANDBY
            self.raise_flags(TX_DONE)
        for packet in self.arriving(self.updated_at):
            # The bytes of a packet overwrite the FIFO as they arrive, behind those of the packet before.
            header_end = packet.start + 20.25 * packet.channel.symbol
            share = 1 if now >= packet.end else max(0, now - header_end) / max(packet.end - header_end, 1e-9)
            for index, byte in enumerate(packet.payload[: int(share * len(packet.payload))]):
                self.fifo[(self.rx_pointer + index) % 256] = byte
            if now >= packet.end:
                self.finish_reception(packet)
        self.updated_at = now

    def finish_reception(self, packet):
        others = [
            each for each in self.air.audible(self, packet.start) if each is not packet and each.start < packet.end
        ]
        is_damaged = packet.is_cut_off or any(each.channel.overlaps(packet.channel) for each in others)
        if is_damaged:
            self.fifo[self.rx_pointer] ^= 0x55
        self.raise_flags(RX_DONE | VALID_HEADER | CRC_ERROR * (is_damaged and packet.has_crc))
        self.lora[RX_CURRENT] = self.rx_pointer
        self.lora[RX_COUNT] = len(packet.payload)
        self.lora[HOP_CHANNEL] = 0x40 * packet.has_crc
        self.lora[PACKET_SNR] = 4 * 9
        self.lora[PACKET_RSSI] = math.ceil((packet.power - PATH_LOSS_DB - RSSI_OFFSET) * 15 / 16)
        self.rx_pointer = (self.rx_pointer + len(packet.payload)) % 256


def describe(transmission):
    return {
        "payload": transmission.payload.hex(),
        "start": transmission.start,
        "end": transmission.end,
        "power": transmission.power,
        "frequency": transmission.channel.frequency,
        "bandwidth": transmission.channel.bandwidth,
    }


class Server:
    """Chips by their number, on a clock that the test sets with each request."""

    def __init__(self, count):
        self.now = 0
        self.air = Air()
        self.chips = [SX1276(self.air, lambda: self.now) for _ in range(count)]

    def transfer(self, number, sent):
        chip = self.chips[number]
        chip.select()
        return bytes(map(chip.exchange, bytes.fromhex(sent))).hex()

    def set_reset(self, number, is_low):
        self.chips[number].set_reset(is_low)

    def set(self, number, name, value):
        setattr(self.chips[number], name, value)

    def power_up(self, number):
        self.chips[number].power_up()

    def separate(self, first, second):
        self.air.out_of_range.append({self.chips[first], self.chips[second]})

    def inject(self, frequency, payload, has_crc, delay):
        self.air.inject(Channel(frequency), bytes.fromhex(payload), self.now + delay, has_crc)

    def transmissions(self):
        return [describe(each) for each in self.air.transmissions if each.sender]

    def faults(self):
        return [fault for chip in self.chips for fault in chip.faults]

    def run(self):
        for line in sys.stdin:
            milliseconds, name, *arguments = json.loads(line)
            self.now = milliseconds / 1000
            print(json.dumps(getattr(self, name)(*arguments)), flush=True)


if __name__ == "__main__":
    Server(int(sys.argv[1])).run()
