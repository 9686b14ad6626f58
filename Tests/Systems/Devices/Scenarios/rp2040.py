"""A Raspberry Pi Pico in rp2040py, as a process: rp2040.py FIRMWARE.uf2 LINK_TO_ITS_SERIAL_PORT [DESCRIPTOR_FOR_UART0]

It has a BME280 on I2C0, an ST7735 on SPI0, and 1650 mV at ADC0. Its serial port exists only while the firmware is connected to
USB, so it vanishes at each reset. Each line of the standard input is a method of `Pico` with its arguments, as a JSON list, and is
answered with a line of JSON.
"""

import json
import os
import pty
import select
import struct
import sys
import time
import tty

from i2c_lines import I2CLines
from rp2040py.device.bootrom import BOOTROM_B1
from rp2040py.device.load_flash import load_uf2
from rp2040py.execute_batch import execute_batch
from rp2040py.external.st7735s import St7735s
from rp2040py.gpio_pin import GPIOPinState
from rp2040py.peripherals.i2c import I2CMode
from rp2040py.peripherals.peripheral import BasePeripheral
from rp2040py.simulator import Simulator
from rp2040py.usb.cdc import USBCDC

POLL_SECONDS = 0.002


class BME280:
    """With the calibration of the example in the BMP280's data sheet."""

    TRIM = struct.pack("<HhhHhhhhhhhh", 27504, 26435, -1000, 36477, -10685, 3024, 2855, 140, -7, 15500, -14600, 6000)

    def __init__(self, bus):
        self.bus, self.celsius, self.written, self.position = bus, None, [], 0
        self.registers = bytearray(256)
        self.registers[0x88:0xA0], self.registers[0xD0] = self.TRIM, 0x60
        bus.on_connect, bus.on_write_byte, bus.on_read_byte = self.connect, self.write, self.read

    def connect(self, address, _):
        self.written = []
        self.bus.complete_connect(address == 0x76 and self.celsius is not None)

    def write(self, byte):
        self.written.append(byte)
        if len(self.written) % 2:
            self.position = byte
        elif self.position == 0xF4 and byte & 3:
            raw = min(range(400_000, 600_000, 16), key=lambda raw: abs(self.hundredths(raw) - self.celsius * 100))
            self.registers[0xF7:0xFD] = (415148 << 28 | raw << 4).to_bytes(6)
        self.bus.complete_write(True)

    @staticmethod
    def hundredths(raw):
        """The data sheet's formula for whole numbers."""
        fine = (((raw >> 3) - 2 * 27504) * 26435 >> 11) + ((((raw >> 4) - 27504) ** 2 >> 12) * -1000 >> 14)
        return fine * 5 + 128 >> 8

    def read(self, _):
        self.position = (self.position + 1) % 256
        self.bus.complete_read(self.registers[self.position - 1])


class SilentSHT4x:
    """An SHT4x without a result, beside the bus's other chips. It acknowledges its address only for writing.

    It answers the I2C controller, and also firmware that drives the lines as plain pins.
    """

    ADDRESS, SDA, SCL = 0x44, 4, 5

    def __init__(self, chip):
        self.bus = chip.i2c[0]
        self.connect_other = self.bus.on_connect
        self.bus.on_connect = self.connect
        self.lines = I2CLines([self.ADDRESS])
        self.clock = chip.gpio[self.SCL]
        self.data = chip.gpio[self.SDA]
        for pin in [self.clock, self.data]:
            pin.add_listener(self.follow_pins)
        self.follow_pins()

    def connect(self, address, mode):
        if address == self.ADDRESS:
            self.bus.complete_connect(mode == I2CMode.WRITE)
        else:
            self.connect_other(address, mode)

    def follow_pins(self, *_):
        self.lines.drive(self.clock.value != GPIOPinState.LOW, self.data.value != GPIOPinState.LOW)
        self.clock.set_input_value(self.lines.clock)
        self.data.set_input_value(self.lines.data)


class SerialPort:
    """The host's side of a USB serial port: a pseudo-terminal at `link`."""

    def __init__(self, link):
        self.link = link
        self.line, self.terminal = pty.openpty()
        tty.setraw(self.terminal)
        os.set_blocking(self.line, False)
        os.symlink(os.ttyname(self.terminal), link)

    def remove(self):
        os.unlink(self.link)
        os.close(self.terminal)
        os.close(self.line)


class RingOscillator(BasePeripheral):
    def read_uint32(self, offset):
        return os.urandom(1)[0] & 1 if offset == 0x1C else super().read_uint32(offset)


def read_back(pin):
    """The emulator does not connect the output of a pin to its input."""
    driven = [GPIOPinState.LOW, GPIOPinState.HIGH]

    def changed(state, before):
        if state in driven:
            pin.set_input_value(state == GPIOPinState.HIGH)
        elif before in driven:
            pin.release_input()

    pin.add_listener(changed)


class Display(St7735s):
    def _on_data(self, byte):
        """The chip ignores the upper bits of the pixel format."""
        super()._on_data(byte)
        self.colmod &= 7


class Log:
    """The emulator only warns of what a real Cortex-M0+ faults on."""

    def __init__(self):
        self.faults = []

    def warning(self, _, message):
        if any(words in message for words in ["aligned", "invalid memory", "undefined address", "not implemented"]):
            self.faults = [*self.faults, message][:20]

    error = warning

    def debug(self, *_):
        pass

    info = debug


class Pico:
    def __init__(self, firmware, link, module_line=None):
        self.simulator = Simulator()
        self.chip = chip = self.simulator.rp2040
        chip.load_bootrom(BOOTROM_B1)
        chip.logger = self.log = Log()
        load_uf2(firmware, chip)
        self.link = link
        self.port = None
        self.connections = 0

        self.usb, self.wanted = USBCDC(chip.usb_ctrl), None
        self.usb.on_device_connected = self.connect
        self.forget_device = chip.usb_ctrl.on_reset
        chip.usb_ctrl.on_reset = self.disconnect
        self.usb.on_serial_data = self.send
        self.read_endpoint, chip.usb_ctrl.on_endpoint_read = chip.usb_ctrl.on_endpoint_read, self.want
        chip.usb_ctrl.on_usb_enabled = self.enumerate
        self.module_line = module_line and int(module_line)
        if self.module_line:
            chip.uart[0].on_byte = lambda byte: os.write(self.module_line, bytes([byte]))
        self.sensor = BME280(chip.i2c[0])
        self.display = Display(spi_index=0, cs_pin=17, dc_pin=20, rst_pin=21, height=128, col_offset=0, row_offset=0)
        self.display.attach(chip)
        chip.peripherals[0x40060] = RingOscillator(chip, "ROSC")
        read_back(chip.gpio[3])
        chip.adc.channel_values[0] = 2048
        self.polled_at, self.commands = time.monotonic(), b""
        self.alarm = chip.clock.create_alarm(self.poll)
        self.alarm.schedule(0)
        chip.leave_reset()

    def enumerate(self):
        """The emulator's host would not notice that the image starts the controller again after the bootloader."""
        self.wanted = None
        self.chip.usb_ctrl.on_reset()
        self.chip.usb_ctrl.reset_device()

    def connect(self):
        self.port = SerialPort(self.link)
        self.connections += 1

    def disconnect(self):
        self.forget_device()
        if self.port:
            self.port.remove()
        self.port = None

    def send(self, data):
        if self.port and select.select([], [self.port.line], [], 0)[1]:
            os.write(self.port.line, data)

    def want(self, endpoint, size):
        """The emulator's host would answer at once with no bytes, and keep the processor busy."""
        if endpoint == 0:
            return self.read_endpoint(endpoint, size)
        self.wanted = endpoint, size
        self.receive()

    def receive(self):
        if self.wanted and self.port and select.select([self.port.line], [], [], 0)[0]:
            (endpoint, size), self.wanted = self.wanted, None
            self.chip.usb_ctrl.endpoint_read_done(endpoint, bytearray(os.read(self.port.line, size)))

    def receive_from_module(self):
        """As with RTS, bytes wait until the FIFO has room."""
        uart = self.chip.uart[0]
        if self.module_line and uart.enabled and uart.rx_fifo.empty and select.select([self.module_line], [], [], 0)[0]:
            for byte in os.read(self.module_line, 32):
                uart.feed_byte(byte)

    def poll(self):
        """Also keeps the clock of a sleeping chip from running ahead."""
        time.sleep(max(0, self.polled_at + POLL_SECONDS - time.monotonic()))
        self.polled_at = time.monotonic()
        self.receive()
        self.receive_from_module()
        self.alarm.schedule(POLL_SECONDS * 1e9)

    def run(self):
        self.simulator.stopped = False
        while not self.simulator.stopped:
            execute_batch(self.simulator, 64)
            if select.select([0], [], [], 0)[0]:
                if not (line := sys.stdin.readline()):
                    return
                name, *arguments = json.loads(line)
                print(json.dumps(getattr(self, name)(*arguments)), flush=True)

    def is_high(self, pin):
        return self.chip.gpio[pin].value == GPIOPinState.HIGH

    def set_temperature(self, celsius):
        self.sensor.celsius = celsius

    def plug_in_silent_sht4x(self):
        SilentSHT4x(self.chip)

    def count_usb_connections(self):
        return self.connections

    def set_input(self, pin, is_high):
        self.chip.gpio[pin].set_input_value(is_high)

    def power_cut(self):
        self.chip.enter_reset()
        self.chip.watchdog.write_uint32(0, 0)
        self.chip.watchdog.reset()
        for address in range(0x20000000, 0x20042000, 4):
            self.chip.write_uint32(address, 0xA5A5A5A5)
        self.wanted = None
        self.chip.leave_reset()

    def read_word(self, address):
        return self.chip.read_uint32(address)

    def picture(self):
        return self.display.frame_buffer.hex() if self.display.display_on else None

    def faults(self):
        return self.log.faults

    def where(self):
        return hex(self.chip.core.pc), self.chip.clock.nanos / 1e9


if __name__ == "__main__":
    Pico(*sys.argv[1:]).run()
