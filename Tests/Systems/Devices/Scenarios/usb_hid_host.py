"""The Pico of rp2040.py on a USB host that also has a HID driver: usb_hid_host.py FIRMWARE.uf2 LINK_TO_ITS_SERIAL_PORT

The driver follows the Device Class Definition for HID 1.11. It starts once the emulator's own host has configured the device
and opened its serial port.
"""

import struct
import sys

from rp2040 import Pico
from rp2040py.execute_batch import execute_batch

INTERFACE, ENDPOINT, HID, REPORT = 0x04, 0x05, 0x21, 0x22
GET_DESCRIPTOR, GET_REPORT, SET_REPORT, SET_IDLE = 0x06, 0x01, 0x09, 0x0A
HID_CLASS, INTERRUPT, OUTPUT, CONTROL_PACKET_SIZE = 3, 3, 2, 64
# How many batches of instructions a control transfer may take.
BATCHES_MAX = 10_000


def split(configuration):
    while configuration:
        yield configuration[: configuration[0]]
        configuration = configuration[configuration[0] :]


class PicoWithHID(Pico):
    def __init__(self, *arguments):
        super().__init__(*arguments)
        controller = self.chip.usb_ctrl
        self.serial_driver = controller.on_endpoint_write
        controller.on_endpoint_write = self.on_packet
        self.read_endpoint = self.on_control_read
        self.interface = None
        self.endpoint = None
        self.received = []
        # These are the packets of the control transfer in progress.
        self.packets_in = None
        self.packets_out = []

    def on_packet(self, endpoint, packet):
        if endpoint == 0 and self.packets_in is not None:
            self.packets_in.append(bytes(packet))
        elif endpoint == self.endpoint:
            assert len(packet) <= self.packet_size
            self.received.append(bytes(packet).hex())
        else:
            self.serial_driver(endpoint, packet)

    def on_control_read(self, endpoint, _size):
        if self.packets_out:
            self.chip.usb_ctrl.endpoint_read_done(endpoint, self.packets_out.pop(0))

    def control(self, request_type, request, value, index, length=0, data=b""):
        """Runs a control transfer through its status stage (USB 2.0, 8.5.3), and returns the data that the device has sent."""
        is_read = bool(request_type & 0x80)
        self.packets_in = []
        self.packets_out = [data] if is_read or data else []
        self.chip.usb_ctrl.send_setup_packet(
            struct.pack("<BBHHH", request_type, request, value, index, length or len(data))
        )
        for _ in range(BATCHES_MAX):
            execute_batch(self.simulator, 64)
            answer = b"".join(self.packets_in)
            has_ended = self.packets_in and (len(self.packets_in[-1]) < CONTROL_PACKET_SIZE or len(answer) == length)
            if has_ended and not self.packets_out:
                assert len(answer) <= length
                # The device gets to see the end of the status stage before the next request.
                execute_batch(self.simulator, 64)
                self.packets_in = None
                return answer
        raise TimeoutError(f"the device has not completed request {request}")

    def report_descriptor(self):
        """Binds the driver to the HID interface. Returns None while the device is not configured."""
        if not self.usb.dtr:
            return None
        header = self.control(0x80, GET_DESCRIPTOR, 0x0200, 0, length=9)
        total_length, interface_count = struct.unpack_from("<HB", header, 2)
        descriptors = list(split(self.control(0x80, GET_DESCRIPTOR, 0x0200, 0, length=total_length)))
        interfaces = [each for each in descriptors if each[1] == INTERFACE]
        assert [each[2] for each in interfaces] == list(range(interface_count))
        (interface,) = [each for each in interfaces if each[5] == HID_CLASS]
        hid, endpoint = descriptors[descriptors.index(interface) + 1 :][:2]
        assert (hid[1], hid[6], endpoint[1], endpoint[2] >> 7, endpoint[3]) == (HID, REPORT, ENDPOINT, 1, INTERRUPT)
        self.interface = interface[2]
        self.endpoint = endpoint[2] & 15
        (self.packet_size,) = struct.unpack_from("<H", endpoint, 4)
        (length,) = struct.unpack_from("<H", hid, 7)
        self.control(0x21, SET_IDLE, 0, self.interface)
        descriptor = self.control(0x81, GET_DESCRIPTOR, REPORT << 8, self.interface, length=length)
        assert len(descriptor) == length
        return descriptor.hex()

    def get_report(self, report_type, report_id):
        return self.control(
            0xA1, GET_REPORT, report_type << 8 | report_id, self.interface, length=self.packet_size
        ).hex()

    def set_report(self, digits):
        report = bytes.fromhex(digits)
        self.control(0x21, SET_REPORT, OUTPUT << 8 | report[0], self.interface, data=report)

    def input_reports(self):
        return self.received

    def forget_reports(self):
        self.received = []


if __name__ == "__main__":
    PicoWithHID(*sys.argv[1:]).run()
