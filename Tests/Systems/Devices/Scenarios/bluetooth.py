"""Bluetooth LE on a Linux device, with Bumble as its controller and as the centrals."""

import hashlib
import json
import os
import pty
import re
import struct
import tty
from pathlib import Path

from bumble import att, smp
from bumble.core import UUID, AdvertisingData, ProtocolError
from bumble.hci import HCI_ErrorCode
from bumble.pairing import PairingDelegate
from bumble_radio import Central, Radio
from device_radios import (
    APP_CONTROL,
    APP_DATA,
    APP_STATUS,
    COMMAND,
    DOWN,
    ECHO,
    OTA_CONTROL,
    OTA_DATA,
    RESPONSE,
    SHELL_IN,
    SHELL_OUT,
    STATUS,
    UP,
    Phone,
    check_apps,
    check_files,
)
from fleet import Fleet
from hid_reports import Descriptor, build_app, check_controls
from node import main, same, scenario, scenarios, until

# The imported files have scenarios of their own.
scenarios.clear()

SERVICE_CHANGED = "2A05"
COUNTER_SERVICE, COUNTER_ECHO, COUNTER_COUNT = (f"19b1000{n}-e8f2-537e-4f6c-d104768a1214" for n in range(3))


class BluetoothPhone(Central, Phone):
    """Speaks AkiraOS's services through a central instead of a socket."""

    id = 0

    def open_services(self):
        same(self.request_mtu(517), 517)
        self.subscribe(APP_STATUS, RESPONSE, DOWN, OTA_CONTROL, ECHO, SHELL_OUT)

    def write_all(self, characteristic, data, frame=lambda part: part):
        for number, start in enumerate(range(0, len(data), 240), 1):
            # Bumble's link has no flow control, so the phone waits for the device now and then.
            self.write(characteristic, frame(data[start : start + 240]), with_response=number % 4 == 0)


def fails(action, error_code):
    try:
        action()
    except ProtocolError as error:
        same(error.error_code, error_code)
    else:
        raise AssertionError(f"it has not failed with {error_code}")


class WithBluetooth:
    """What the tests do with a device that has a controller. Subclasses set `node`, `fleet`, `name` and `radio`."""

    wait = staticmethod(until)

    def shell(self, line):
        return self.node.sh(f"aether device shell {self.name} -- {line}")

    def log(self):
        return self.fleet.request("GET", f"/v1/devices/{self.name}/logs")[1].decode()

    def open_pairing(self):
        self.address, passkey = re.findall(r": (\S+)", self.shell("bluetooth pair"))
        return int(passkey)

    def paired_phone(self):
        phone = BluetoothPhone(self.radio)
        passkey = self.open_pairing()
        phone.connect(self.address)
        phone.pair(passkey)
        self.wait(lambda: f"connected to {phone.identity} (bonded)" in self.shell("bluetooth status"))
        return phone

    def place(self, source, capabilities):
        module = build_app(self.node, source, capabilities)
        self.node.apply(
            "App",
            Path(source).stem,
            None,
            device={"name": self.name},
            source={"file": module},
            capabilities=capabilities,
        )

    def finish(self):
        same(self.radio.controller.mistakes, [])


class LinuxDevice(WithBluetooth):
    name = "pi"

    def __init__(self, node):
        self.node = node
        self.fleet = Fleet(node, apps={"allowUnsigned": True})
        line, terminal = pty.openpty()
        tty.setraw(terminal)
        self.radio = Radio(line)
        node.sh("aether firmware keygen key.pem")
        options = f"--token {self.fleet.token(name='pi')} --server {self.fleet.servers['udp']} --trust key.pem --set ota.confirm=100ms"
        node.sh(f"aether device enrol --once --state pi.device --hci {os.ttyname(terminal)} {options}")
        self.process = self.fleet.run("pi")
        self.wait_for_state("idle")

    def wait_for_state(self, state):
        until(lambda: f"state: {state}" in self.node.result("aether device shell pi bluetooth status").stdout)

    def restart(self):
        self.process.terminate()
        same(self.process.wait(), 0)
        self.process = self.fleet.run("pi")


def check_refused(central, error_code):
    for characteristic in [APP_CONTROL, APP_DATA, OTA_CONTROL, OTA_DATA, COMMAND, UP, SHELL_IN]:
        for value in [b"\4", bytes(100)]:
            fails(lambda characteristic=characteristic, value=value: central.write(characteristic, value), error_code)
    fails(lambda: central.get(STATUS), error_code)
    fails(lambda: central.subscribe(SHELL_OUT), error_code)
    central.write(SHELL_IN, b"files write a b", with_response=False)


@scenario
def only_a_peer_with_the_passkey_bonds(node):
    device = LinuxDevice(node)
    same(device.radio.advertisement(), None)
    passkey = device.open_pairing()
    same(until(device.radio.advertisement).get(AdvertisingData.COMPLETE_LOCAL_NAME).split("/")[-1], "pi")
    stranger = Central(device.radio, "F0:00:00:00:00:03")
    stranger.connect(device.address)
    check_refused(stranger, att.ATT_INSUFFICIENT_AUTHENTICATION_ERROR)
    for weakness in [
        {"sc": False},
        {"bonding": False},
        {"io_capability": PairingDelegate.IoCapability.NO_OUTPUT_NO_INPUT},
    ]:
        fails(lambda weakness=weakness: stranger.pair(passkey, **weakness), smp.SMP_AUTHENTICATION_REQUIREMENTS_ERROR)
    fails(lambda: stranger.pair(passkey ^ 1 << 10), smp.SMP_CONFIRM_VALUE_FAILED_ERROR)
    fails(lambda: stranger.pair(passkey), smp.SMP_PAIRING_NOT_SUPPORTED_ERROR)
    check_refused(stranger, att.ATT_INSUFFICIENT_AUTHENTICATION_ERROR)
    stranger.disconnect()
    device.wait_for_state("idle")
    until(lambda: "has not paired" in device.log())

    phone = device.paired_phone()
    phone.subscribe(ECHO, SERVICE_CHANGED)
    # Without a larger MTU, this is a long write, and its echo takes several notifications.
    phone.write(ECHO, bytes(range(50)))
    same(phone.read(ECHO) + phone.read(ECHO) + phone.read(ECHO), bytes(range(50)))
    fails(lambda: phone.write(ECHO, bytes(513)), att.ATT_INVALID_ATTRIBUTE_LENGTH_ERROR)

    # The bond and its subscriptions outlast a restart, and fit the phone's next private address.
    device.restart()
    phone.connect(device.address)
    check_refused(phone, att.ATT_INSUFFICIENT_ENCRYPTION_ERROR)
    phone.listen(ECHO)
    phone.listen(SERVICE_CHANGED)
    phone.encrypt()
    same(phone.read(SERVICE_CHANGED), b"\1\0\xff\xff")
    phone.write(ECHO, b"again")
    same(phone.read(ECHO), b"again")
    same(device.shell("files list a"), "")

    node.refuses("aether device shell pi bluetooth forget 00:11:22:33:44:55 >&2", "no bond has the address")
    device.shell(f"bluetooth forget {phone.identity.lower()}")
    until(lambda: not phone.is_connected)
    device.open_pairing()
    phone.connect(device.address)
    fails(phone.encrypt, HCI_ErrorCode.PIN_OR_KEY_MISSING_ERROR)
    check_refused(phone, att.ATT_INSUFFICIENT_AUTHENTICATION_ERROR)
    device.finish()


@scenario
def a_bonded_peer_uses_the_services(node):
    device = LinuxDevice(node)
    phone = device.paired_phone()
    phone.open_services()
    assert json.loads(phone.get(STATUS))["fw"].startswith("0.0.0")
    phone.write(SHELL_IN, b"ota status\n")
    assert b"0.0.0" in phone.read(SHELL_OUT)
    check_apps(phone)
    check_files(phone)

    def release(version):
        node.sh("printf '#!/bin/sh\\nexec sleep 60\\n' >code")
        node.sh(f"aether firmware sign code --key key.pem --release {version} -o image")
        return Path(node.folder, "image").read_bytes()

    def await_version(version):
        until(
            lambda: {"version": version, "state": "confirmed"}.items() <= device.fleet.status("pi")["firmware"].items()
        )
        phone.connect(device.address)
        phone.encrypt()
        phone.open_services()

    image = release("1.0.0")
    phone.write(OTA_CONTROL, struct.pack("<BI", 1, len(image)))
    phone.write_all(OTA_DATA, image)
    same([phone.read(OTA_CONTROL), phone.read(OTA_CONTROL)], [b"\1", b"\3"])
    await_version("1.0.0")
    image = release("2.0.0")
    phone.call("ota.begin", size=len(image), sha256=hashlib.sha256(image).hexdigest())
    phone.upload(4, image)
    phone.call("ota.end")
    phone.call("ota.apply")
    await_version("2.0.0")
    device.finish()


def check_hid(device, phone):
    assert UUID("1812") not in phone.discover()
    phone.subscribe(SERVICE_CHANGED)
    device.place("controls.c", ["hid"])
    while UUID("1812") not in phone.discover():
        phone.read(SERVICE_CHANGED)
    same(len(phone.get("2A50")), 7)
    reports = []
    report_map, send_output = phone.attach_hid(reports.append)
    check_controls(Descriptor(report_map), lambda: reports, send_output, device.wait)
    device.wait(lambda: re.search(r"controls +Exited", device.shell("app list")))
    assert UUID("1812") not in phone.discover()


@scenario
def an_app_is_a_keyboard_a_mouse_and_a_gamepad(node):
    device = LinuxDevice(node)
    check_hid(device, device.paired_phone())
    device.finish()


def check_app_service(device):
    radio = device.radio
    device.place("beacon.c", ["ble", "ble.scan"])
    device.wait(lambda: radio.controller.le_scan_enable)
    radio.advertise_nearby("C0:11:22:33:44:5A", b"\2\1\6")
    device.wait(
        lambda: "heard 5a at -50 dBm: 3 bytes, ending in 6" in device.log() and not radio.controller.le_scan_enable
    )
    advertisement = device.wait(
        lambda: (now := radio.advertisement()) and now.get(now.COMPLETE_LOCAL_NAME) == "Counter" and now
    )
    same(advertisement.get(advertisement.INCOMPLETE_LIST_OF_128_BIT_SERVICE_CLASS_UUIDS), [UUID(COUNTER_SERVICE)])

    stranger = Central(radio, "F0:00:00:00:00:03")
    stranger.connect(re.search(r"address: (\S+)", device.shell("bluetooth status"))[1])
    stranger.subscribe(COUNTER_ECHO, COUNTER_COUNT)
    for count, value in enumerate([b"one", bytes(range(40))], 1):
        stranger.write(COUNTER_ECHO, value)
        same((stranger.read(COUNTER_ECHO), stranger.read(COUNTER_COUNT)), (value[:20], bytes([count])))
        same(stranger.get(COUNTER_ECHO), value)
    fails(lambda: stranger.write(COUNTER_ECHO, bytes(41)), att.ATT_INVALID_ATTRIBUTE_LENGTH_ERROR)
    fails(lambda: stranger.get(COUNTER_COUNT), att.ATT_READ_NOT_PERMITTED_ERROR)
    check_refused(stranger, att.ATT_INSUFFICIENT_AUTHENTICATION_ERROR)
    stranger.disconnect()
    device.wait(lambda: "the central has left after 2 values" in device.log())


@scenario
def an_app_scans_and_offers_a_service(node):
    device = LinuxDevice(node)
    check_app_service(device)
    node.sh("aether delete app beacon")
    until(lambda: device.radio.advertisement() is None)
    device.finish()


@scenario
def a_controller_that_fails_is_named_and_recovers(node):
    node.refuses(
        "aether device enrol --state other --token 0123456789ab.0123456789abcdef0123456789abcdef --server serial:/none --hci /dev/null",
        "/dev/null cannot be opened",
    )
    node.refuses(
        "aether device enrol --state other --token 0123456789ab.0123456789abcdef0123456789abcdef --server serial:/none --hid /dev/null",
        "accepted: /dev/uhid",
    )
    device = LinuxDevice(node)
    radio = device.radio
    node.refuses("aether device shell pi settings set bluetooth.baud fast >&2", "bluetooth.baud must be 9600 to")
    node.refuses("aether device shell pi settings set bluetooth.capabilities hid >&2", "such as 32768 for hid")
    phone = device.paired_phone()

    def reconnect():
        until(lambda: not phone.is_connected)
        phone.connect(device.address)
        phone.encrypt()
        assert b"fw" in phone.get(STATUS)

    radio.unsent.put(b"ets Jul 29 2019\r\n")
    reconnect()
    radio.call(radio.controller.restart)
    reconnect()
    radio.controller.is_silent = True
    device.fleet.wait("pi", healthy=False)
    node.refuses("aether device shell pi bluetooth pair >&2", "the Bluetooth controller does not answer")
    device.place("controls.c", ["hid"])
    until(lambda: "controls: exited with code" in json.dumps(device.fleet.call("GET", "/v1/devices/pi/timeline")))
    radio.controller.is_silent = False
    reconnect()
    device.fleet.wait("pi", healthy=True)
    for words in ["sends bytes that are not HCI packets", "has restarted", "does not answer"]:
        assert "the Bluetooth controller " + words in device.log()
    device.finish()


if __name__ == "__main__":
    main()
