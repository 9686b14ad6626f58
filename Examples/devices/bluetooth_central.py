"""Pairs with a device, installs an app on it over Bluetooth, starts the app, and prints the first line that it types.

It needs Bumble (pip install bumble), and a Bluetooth adapter that the operating system is not using.
"""

import argparse
import asyncio
import json
import struct
import sys
import zlib
from pathlib import Path

from bumble.core import UUID
from bumble.device import Device, Peer
from bumble.gatt import (
    GATT_HUMAN_INTERFACE_DEVICE_SERVICE,
    GATT_REPORT_CHARACTERISTIC,
    GATT_REPORT_REFERENCE_DESCRIPTOR,
    GATT_SERVICE_CHANGED_CHARACTERISTIC,
)
from bumble.hci import Address
from bumble.pairing import PairingConfig, PairingDelegate
from bumble.transport import open_transport

APP_DATA = UUID("414B4952-0001-0001-0001-000000000002")
APP_STATUS = UUID("414B4952-0001-0001-0001-000000000003")
APP_CONTROL = UUID("414B4952-0001-0001-0001-000000000004")
COMMAND = UUID("A1524C02-0002-4E56-8D4E-494B52413001")
RESPONSE = UUID("A1524C02-0003-4E56-8D4E-494B52413001")
START, COMMIT, COMPLETE = 1, 3, 4
# The keyboard's input report has the ID 1 and the type 1.
KEYBOARD_INPUT = bytes([1, 1])
# These are the keys of a US keyboard from usage 4 on, without and with Shift.
PLAIN_KEYS = "abcdefghijklmnopqrstuvwxyz1234567890\n\x1b\b\t -=[]\\#;'`,./"
SHIFTED_KEYS = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ!@#$%^&*()\n\x1b\b\t _+{}|~:"~<>?'


class Keypad(PairingDelegate):
    def __init__(self, passkey: int) -> None:
        super().__init__(PairingDelegate.IoCapability.KEYBOARD_INPUT_ONLY)
        self.passkey = passkey

    async def get_number(self) -> int:
        return self.passkey


async def write(peer: Peer, uuid: UUID, value: bytes) -> None:
    await peer.get_characteristics_by_uuid(uuid)[0].write_value(value, with_response=True)


async def subscribe(peer: Peer, uuid: UUID) -> asyncio.Queue[bytes]:
    values: asyncio.Queue[bytes] = asyncio.Queue()
    await peer.get_characteristics_by_uuid(uuid)[0].subscribe(values.put_nowait)
    return values


async def install(peer: Peer, name: str, module: bytes) -> None:
    size = await peer.request_mtu(247) - 3
    statuses = await subscribe(peer, APP_STATUS)
    await write(peer, APP_CONTROL, struct.pack("<B32sII", START, name.encode(), len(module), zlib.crc32(module)))
    for offset in range(0, len(module), size):
        await write(peer, APP_DATA, module[offset : offset + size])
    await write(peer, APP_CONTROL, bytes([COMMIT]))
    while (status := await statuses.get())[0] < COMPLETE:
        pass
    if status[0] != COMPLETE:
        sys.exit(f"the installation has failed with status {status[1]}; the device's log has the reason")


async def start(peer: Peer, name: str) -> None:
    responses = await subscribe(peer, RESPONSE)
    await write(peer, COMMAND, json.dumps({"op": "apps.start", "id": 1, "params": {"name": name}}).encode())
    response = json.loads(await responses.get())
    if not response["ok"]:
        sys.exit(f"the app has not started: {response['error']}")


async def read_line(peer: Peer, service_changes: asyncio.Queue[bytes]) -> str:
    # The device offers HID only once the app has enabled it.
    while not (services := await peer.discover_service(GATT_HUMAN_INTERFACE_DEVICE_SERVICE)):
        await service_changes.get()
    reports: asyncio.Queue[bytes] = asyncio.Queue()
    for characteristic in await services[0].discover_characteristics([GATT_REPORT_CHARACTERISTIC]):
        await characteristic.discover_descriptors()
        reference = characteristic.get_descriptor(GATT_REPORT_REFERENCE_DESCRIPTOR)
        if reference and await reference.read_value() == KEYBOARD_INPUT:
            await characteristic.subscribe(reports.put_nowait)
            break
    line = ""
    while not line.endswith("\n"):
        report = await reports.get()
        is_key_press = 4 <= report[2] < 4 + len(PLAIN_KEYS)
        if is_key_press:
            has_shift = report[0] & 0x22
            line += (SHIFTED_KEYS if has_shift else PLAIN_KEYS)[report[2] - 4]
    return line


async def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("adapter", help="a transport of Bumble, such as usb:0 or hci-socket:0")
    parser.add_argument("address", help="the address that `bluetooth pair` has printed")
    parser.add_argument("passkey", type=int, help="the passkey that it has printed")
    parser.add_argument("module", type=Path, help="the app's .wasm file")
    arguments = parser.parse_args()
    name = arguments.module.stem

    async with await open_transport(arguments.adapter) as (source, sink):
        central = Device.with_hci("central", Address("F0:00:00:00:00:01"), source, sink)
        pairing = PairingConfig(
            delegate=Keypad(arguments.passkey), identity_address_type=PairingConfig.AddressType.RANDOM
        )
        central.pairing_config_factory = lambda _: pairing
        await central.power_on()
        connection = await central.connect(Address(arguments.address))
        await connection.pair()
        print("paired")

        peer = Peer(connection)
        for service in await peer.discover_services():
            await service.discover_characteristics()
        await install(peer, name, arguments.module.read_bytes())
        print(f"installed {name}")
        service_changes = await subscribe(peer, GATT_SERVICE_CHANGED_CHARACTERISTIC)
        await start(peer, name)
        print("typed:", await read_line(peer, service_changes), end="")
        await connection.disconnect()


if __name__ == "__main__":
    asyncio.run(main())
