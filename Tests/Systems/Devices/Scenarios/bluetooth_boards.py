"""Bluetooth LE and USB HID in compiled firmware, on the boards' emulators."""

import os
import re
import struct
import subprocess
import sys
from pathlib import Path

import guides
from bench import eventually
from bluetooth import WithBluetooth, check_app_service, check_hid
from boards import BUILT
from bumble_radio import Radio
from device_radios import OTA_CONTROL, OTA_DATA
from emulators import HERE, Pico
from fleet import Fleet
from hid_reports import Descriptor, check_controls
from module_boards import MPS2WithModule, NRF52840DKWithModule, NucleoWithModule, PicoWithModule
from node import PROJECT, main, same, scenario, scenarios, write

# The imported files have scenarios of their own.
scenarios.clear()

BLUETOOTH_GUIDE = Path(PROJECT, "docs/guides/bluetooth.md").read_text()
USB_GUIDE = Path(PROJECT, "docs/guides/usb-keyboard.md").read_text()


class PicoOnHIDHost(Pico):
    def __init__(self, node, file, link):
        self.process = node.spawn(
            f"{sys.executable} {HERE}/usb_hid_host.py {file} {link}", stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )

    def reports(self):
        return [bytes.fromhex(report) for report in self.input_reports()]


class Desk(WithBluetooth):
    """A daemon and one board, which has been set up as a guide says."""

    name = "keys-1"
    wait = staticmethod(eventually)

    def __init__(self, node, kind, guide):
        self.node = node
        self.fleet = Fleet(node, apps={"allowUnsigned": True})
        build, image, *self.commands = "".join(guides.blocks(guide, "sh")).replace("\\\n", "").splitlines()
        # The firmware has been built already.
        features = re.fullmatch(r'make firmware BOARD=pico FEATURES="(.*)"', build)[1]
        self.firmware = "-".join([BUILT, *features.split()])
        os.mkdir(node.folder + "/drive")
        image = image.replace("pico /media/$USER/RPI-RP2", f"{kind.name} drive").replace(".build/board", BUILT)
        node.sh(image + " --link serial --set ota.confirm=1s")
        (file,) = Path(node.folder, "drive").iterdir()
        self.board = kind(node, file, self.fleet.lines + "/board")
        if "bluetooth" in features:
            self.radio = Radio(self.board.module_line)
        eventually(lambda: {"phase": "Online", "healthy": True}.items() <= self.fleet.status(self.name).items())

    def write_app(self, guide):
        new, *rest = self.commands
        self.node.sh(new)
        for language, path in [("c", "typist/main.c"), ("json", "typist/app.json"), ("yaml", "typist.yaml")]:
            for block in guides.blocks(guide, language):
                write(f"{self.node.folder}/{path}", block)
        for command in rest:
            self.node.sh(command)

    def check_no_crash(self):
        assert "last crash: none" in self.shell("board info")


def follow_the_bluetooth_guide(node, kind):
    desk = Desk(node, kind, BLUETOOTH_GUIDE)
    desk.write_app(BLUETOOTH_GUIDE)
    pair, install, forget = (
        block.removeprefix("$ ").splitlines() for block in guides.blocks(BLUETOOTH_GUIDE, "console")
    )
    shown = [line.split()[1] for line in pair[1:3]]
    printed = node.sh(pair[0]).splitlines()
    actual = [line.split()[1] for line in printed[:2]]

    def as_run(text):
        return text.replace(shown[0], actual[0]).replace(shown[1], actual[1])

    same(printed, [as_run(line) for line in pair[1:]])
    command = (
        as_run(install[0])
        .replace("python3 ", f"{sys.executable} {PROJECT}/")
        .replace("usb:0", desk.radio.serve_adapter())
    )
    central = node.spawn(command, stdout=subprocess.PIPE)
    eventually(lambda: central.poll() is not None)
    same(central.stdout.read().splitlines(), install[1:])
    same(central.returncode, 0)
    node.sh(forget[0])
    eventually(lambda: desk.shell("bluetooth status").endswith("state: idle"))
    desk.check_no_crash()
    desk.finish()
    return desk


@scenario
def an_app_arrives_over_bluetooth_and_types(node):
    follow_the_bluetooth_guide(node, MPS2WithModule)


@scenario
def the_guide_on_an_nrf52840dk(node):
    follow_the_bluetooth_guide(node, NRF52840DKWithModule)


@scenario
def the_guide_on_a_nucleo(node):
    follow_the_bluetooth_guide(node, NucleoWithModule)


@scenario
def the_guide_on_a_pico(node):
    same(follow_the_bluetooth_guide(node, PicoWithModule).board.faults(), [])


@scenario
def apps_use_bluetooth_on_a_board(node):
    desk = Desk(node, MPS2WithModule, BLUETOOTH_GUIDE)
    check_app_service(desk)
    check_hid(desk, desk.paired_phone())
    desk.check_no_crash()
    desk.finish()


@scenario
def firmware_that_is_too_large_for_a_file_goes_to_its_slot(node):
    desk = Desk(node, MPS2WithModule, BLUETOOTH_GUIDE)
    phone = desk.paired_phone()
    phone.open_services()
    node.sh(
        f"aether firmware sign {desk.firmware}/application.bin -k firmware.pem -r 9.0.0 --board mps2-an386 -o image"
    )
    image = Path(node.folder, "image").read_bytes()
    for number in range(100):
        if int(re.search(r"files: (\d+)", desk.shell("sys info"))[1]) < len(image):
            break
        phone.call("files.write", path=f"/SD:/{number}", size=200_000)
        phone.upload(2, bytes(200_000))
        phone.call("files.write.end")
    phone.write(OTA_CONTROL, struct.pack("<BI", 1, len(image)))
    phone.write_all(OTA_DATA, image)
    same([phone.read(OTA_CONTROL), phone.read(OTA_CONTROL)], [b"\1", b"\3"])
    eventually(
        lambda: {"version": "9.0.0", "state": "confirmed"}.items() <= desk.fleet.status(desk.name)["firmware"].items()
    )
    desk.finish()


@scenario
def an_app_types_into_a_usb_host(node):
    desk = Desk(node, PicoOnHIDHost, USB_GUIDE)
    pico = desk.board
    descriptor = Descriptor(bytes.fromhex(eventually(pico.report_descriptor)))
    desk.write_app(USB_GUIDE)
    eventually(lambda: re.search(r"typist +Exited", desk.shell("app list")))
    same([descriptor.typed(pico.reports())], guides.blocks(USB_GUIDE, "text"))

    pico.forget_reports()
    desk.place("controls.c", ["hid"])
    check_controls(descriptor, pico.reports, lambda report: pico.set_report(report.hex()), eventually)
    same([pico.get_report(1, 1), pico.get_report(2, 1)], ["01" + "00" * 8, "0102"])
    desk.check_no_crash()
    same(pico.faults(), [])


if __name__ == "__main__":
    main()
