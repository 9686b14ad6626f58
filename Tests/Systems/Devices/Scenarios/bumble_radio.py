"""Google's Bumble as the Bluetooth controller of a device, and as the centrals around it.

radio = Radio(descriptor_of_the_uart)
phone = Central(radio)
phone.connect(address)
phone.pair(passkey)
"""

import asyncio
import os
import queue
import select
import struct
import threading

from bumble import att, hci, ll
from bumble.controller import Controller
from bumble.core import UUID, AdvertisingData
from bumble.device import Device, DeviceConfiguration, Peer
from bumble.host import Host
from bumble.keys import MemoryKeyStore
from bumble.link import LocalLink
from bumble.pairing import PairingConfig, PairingDelegate
from bumble.transport import open_transport
from bumble.transport.common import AsyncPipeSink, PacketParser
from node import PATIENCE, free_port

Error = hci.HCI_ErrorCode
NO_ADDRESS = hci.Address("00:00:00:00:00:00")
# The smallest buffers that a controller may have.
BUFFER_SIZE = 27
BUFFER_COUNT = 3
# A controller sends these events whatever the mask is.
UNMASKED_EVENTS = {
    hci.HCI_COMMAND_COMPLETE_EVENT,
    hci.HCI_COMMAND_STATUS_EVENT,
    hci.HCI_NUMBER_OF_COMPLETED_PACKETS_EVENT,
}
DEFAULT_EVENT_MASK = 0x1FFF_FFFF_FFFF


class CentralController(Controller):
    """Bumble's controller reports encryption without asking the peripheral for its key. This one waits for the result."""

    def on_hci_le_enable_encryption_command(self, command):
        request = ll.EncReq(rand=command.random_number, ediv=command.encrypted_diversifier, ltk=command.long_term_key)
        self.find_connection_by_handle(command.connection_handle).send_ll_control_pdu(request)
        self._send_hci_command_status(hci.HCI_COMMAND_STATUS_PENDING, command.op_code)


class DeviceController(Controller):
    """Adds the rules of the specification that Bumble's controller does not enforce, and lists how the host broke them."""

    le_features = hci.LeFeatureMask.LE_ENCRYPTION
    le_acl_data_packet_length = BUFFER_SIZE
    total_num_le_acl_data_packets = BUFFER_COUNT

    def __init__(self, link, send):
        super().__init__("device", link=link)
        self.send = send
        self.mistakes = []
        self.is_silent = False
        self.is_busy = False
        self.key_request = None
        self.restart()

    def restart(self):
        """Loses all state, as after a reset or a power cut."""
        self.le_legacy_advertiser.stop()
        self.le_legacy_advertiser.own_address_type = hci.Address.PUBLIC_DEVICE_ADDRESS
        for connection in self.le_connections.values():
            connection.send_ll_control_pdu(ll.TerminateInd(Error.CONNECTION_TIMEOUT_ERROR))
        self.le_connections = {}
        self.random_address = NO_ADDRESS
        self.le_scan_enable = False
        self.event_mask = DEFAULT_EVENT_MASK
        self.buffers_in_use = 0

    # Packets

    def on_packet(self, packet):
        if not self.is_silent:
            super().on_packet(packet)

    def on_hci_command_packet(self, command):
        if self.is_busy:
            self.mistakes.append(f"{command.name} was sent before the previous command had completed")
        self.is_busy = True
        asyncio.get_running_loop().call_later(0.001, self.execute, command)

    def execute(self, command):
        self.is_busy = False
        if not hasattr(self, f"on_{command.name.lower()}"):
            self.mistakes.append(f"{command.name} is unknown")
        super().on_hci_command_packet(command)

    def on_hci_acl_data_packet(self, packet):
        if not self.find_connection_by_handle(packet.connection_handle):
            return
        self.buffers_in_use += 1
        if len(packet.data) > BUFFER_SIZE or self.buffers_in_use > BUFFER_COUNT or packet.pb_flag > 1:
            self.mistakes.append(f"{packet} was sent with {self.buffers_in_use} buffers in use")
        asyncio.get_running_loop().call_later(
            0.001, self.transmit, packet, self.find_connection_by_handle(packet.connection_handle)
        )

    def transmit(self, packet, connection):
        if connection is self.find_connection_by_handle(packet.connection_handle):
            self.buffers_in_use -= 1
            super().on_hci_acl_data_packet(packet)

    def send_hci_packet(self, packet):
        if self.is_silent:
            return
        if isinstance(packet, hci.HCI_AclDataPacket):
            for offset in range(0, len(packet.data), BUFFER_SIZE):
                fragment = packet.data[offset : offset + BUFFER_SIZE]
                boundary = hci.HCI_ACL_PB_CONTINUATION if offset else hci.HCI_ACL_PB_FIRST_FLUSHABLE
                self.send(bytes(hci.HCI_AclDataPacket(packet.connection_handle, boundary, 0, len(fragment), fragment)))
        elif packet.event_code in UNMASKED_EVENTS or self.event_mask >> (packet.event_code - 1) & 1:
            self.send(bytes(packet))

    def on_le_disconnected(self, connection, reason):
        self.buffers_in_use = 0
        super().on_le_disconnected(connection, reason)

    # Commands

    def on_hci_reset_command(self, command):
        self.restart()
        return super().on_hci_reset_command(command)

    def on_hci_le_set_advertising_parameters_command(self, command):
        if self.le_legacy_advertiser.enabled:
            self.mistakes.append("the parameters were changed while advertising")
        return super().on_hci_le_set_advertising_parameters_command(command)

    def on_hci_le_set_advertising_enable_command(self, command):
        if command.advertising_enable and self.le_legacy_advertiser.address.address_bytes == NO_ADDRESS.address_bytes:
            return hci.HCI_StatusReturnParameters(Error.INVALID_COMMAND_PARAMETERS_ERROR)
        if command.advertising_enable and self.le_connections:
            return hci.HCI_StatusReturnParameters(Error.CONNECTION_LIMIT_EXCEEDED_ERROR)
        return super().on_hci_le_set_advertising_enable_command(command)

    def on_hci_read_rssi_command(self, command):
        if not self.find_connection_by_handle(command.handle):
            return hci.HCI_StatusReturnParameters(Error.UNKNOWN_CONNECTION_IDENTIFIER_ERROR)
        return hci.HCI_Read_RSSI_ReturnParameters(Error.SUCCESS, handle=command.handle, rssi=-50)

    # Encryption

    def on_ll_control_pdu(self, sender_address, packet):
        connection = self.le_connections.get(sender_address)
        if not connection or not isinstance(packet, ll.EncReq):
            return super().on_ll_control_pdu(sender_address, packet)
        self.key_request = packet
        event = hci.HCI_LE_Long_Term_Key_Request_Event(
            connection_handle=connection.handle, random_number=packet.rand, encryption_diversifier=packet.ediv
        )
        return self.send_hci_packet(event)

    def on_hci_le_long_term_key_request_reply_command(self, command):
        return self.answer_key_request(command.connection_handle, command.long_term_key)

    def on_hci_le_long_term_key_request_negative_reply_command(self, command):
        return self.answer_key_request(command.connection_handle, None)

    def answer_key_request(self, handle, key):
        asyncio.get_running_loop().call_soon(self.compare_keys, self.find_connection_by_handle(handle), key)
        return hci.HCI_StatusAndConnectionHandleReturnParameters(Error.SUCCESS, connection_handle=handle)

    def compare_keys(self, connection, key):
        central = self.link.find_le_controller(connection.peer_address)
        their_connection = central.le_connections[connection.self_address]
        if key is None:
            status = Error.PIN_OR_KEY_MISSING_ERROR
            central.send_hci_packet(
                hci.HCI_Encryption_Change_Event(status, their_connection.handle, encryption_enabled=0)
            )
        elif key == self.key_request.ltk:
            self.on_le_encrypted(connection)
            central.on_le_encrypted(their_connection)
        else:
            self.on_le_disconnected(connection, Error.CONNECTION_TERMINATED_DUE_TO_MIC_FAILURE_ERROR)
            central.on_le_disconnected(their_connection, Error.CONNECTION_TERMINATED_DUE_TO_MIC_FAILURE_ERROR)


class Radio:
    """A controller at the other end of a device's UART. Bumble runs in a thread of its own."""

    def __init__(self, line):
        self.line = line
        self.loop = asyncio.new_event_loop()
        self.link = LocalLink()
        self.unsent = queue.Queue()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()
        threading.Thread(target=self.write, daemon=True).start()
        self.controller = self.call(lambda: DeviceController(self.link, self.unsent.put))
        self.parser = PacketParser(self.controller)
        self.call(lambda: self.loop.add_reader(line, self.read))

    def run(self, coroutine, timeout=5 * PATIENCE):
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result(timeout)

    def call(self, function):
        async def wrapped():
            return function()

        return self.run(wrapped())

    def read(self):
        try:
            received = os.read(self.line, 4096)
        except OSError:
            received = b""
        if received:
            self.parser.feed_data(received)
        else:
            self.loop.remove_reader(self.line)

    def write(self):
        for packet in iter(self.unsent.get, None):
            rest = packet
            while rest:
                select.select([], [self.line], [])
                rest = rest[os.write(self.line, rest) :]

    def advertisement(self):
        """Returns the device's advertisement together with its scan response, or None if it does not advertise."""
        advertiser = self.controller.le_legacy_advertiser
        return (
            AdvertisingData.from_bytes(advertiser.advertising_data + advertiser.scan_response_data)
            if advertiser.enabled
            else None
        )

    def advertise_nearby(self, address, data):
        self.call(lambda: self.link.send_advertising_pdu(None, ll.AdvInd(hci.Address(address), data)))

    def serve_adapter(self):
        """Returns the name of a transport at which another program finds a controller for a central."""
        port = free_port()
        transport = self.run(open_transport(f"tcp-server:127.0.0.1:{port}"))
        self.call(lambda: CentralController("adapter", transport.source, transport.sink, self.link))
        return f"tcp-client:127.0.0.1:{port}"


class Keypad(PairingDelegate):
    def __init__(self, passkey, io_capability):
        super().__init__(io_capability)
        self.passkey = passkey

    async def get_number(self):
        return self.passkey


class Central:
    """A phone that has a new private address for each connection. Characteristics are named by their UUIDs."""

    def __init__(self, radio, identity="F0:00:00:00:00:02"):
        self.radio = radio
        self.identity = identity
        self.identity_key = os.urandom(16)
        self.keys = MemoryKeyStore()
        self.notifications = {}
        self.is_connected = False

    def connect(self, address):
        self.radio.run(self.open_connection(address))
        self.discover()

    async def open_connection(self, address):
        controller = CentralController("central", link=self.radio.link)
        configuration = DeviceConfiguration(
            address=hci.Address(self.identity), le_privacy_enabled=True, irk=self.identity_key
        )
        self.device = Device(config=configuration, host=Host(controller, AsyncPipeSink(controller)))
        self.device.keystore = self.keys
        await self.device.power_on()
        self.connection = await self.device.connect(hci.Address(address), timeout=None)
        self.is_connected = True
        self.connection.on("disconnection", lambda _: setattr(self, "is_connected", False))
        self.peer = Peer(self.connection)

    def discover(self):
        """Returns the UUIDs of the services."""
        self.peer.gatt_client.services = []
        services = self.radio.run(self.peer.discover_services())
        for service in services:
            self.radio.run(service.discover_characteristics())
        return [service.uuid for service in services]

    def disconnect(self):
        self.radio.run(self.connection.disconnect())

    def pair(self, passkey, io_capability=PairingDelegate.IoCapability.DISPLAY_OUTPUT_AND_KEYBOARD_INPUT, **options):
        self.device.pairing_config_factory = lambda _: PairingConfig(
            delegate=Keypad(passkey, io_capability), identity_address_type=PairingConfig.AddressType.RANDOM, **options
        )
        self.radio.run(self.connection.pair())

    def encrypt(self):
        self.radio.run(self.connection.encrypt())

    def request_mtu(self, mtu):
        return self.radio.run(self.peer.request_mtu(mtu))

    def characteristic(self, uuid):
        return self.peer.get_characteristics_by_uuid(UUID(uuid))[0]

    def get(self, uuid):
        return self.radio.run(self.characteristic(uuid).read_value())

    def write(self, uuid, value, with_response=True):
        characteristic = self.characteristic(uuid)
        if len(value) <= self.peer.gatt_client.mtu - 3:
            return self.radio.run(characteristic.write_value(value, with_response))
        # Bumble's client has no procedure for a long write.
        size = self.peer.gatt_client.mtu - 5
        for offset in range(0, len(value), size):
            self.request(att.ATT_Prepare_Write_Request(characteristic.handle, offset, value[offset : offset + size]))
        return self.request(att.ATT_Execute_Write_Request(flags=1))

    def request(self, request):
        response = self.radio.run(self.peer.gatt_client.send_request(request))
        if isinstance(response, att.ATT_Error_Response):
            raise att.ATT_Error(response.error_code)

    def subscribe(self, *uuids):
        for uuid in uuids:
            self.listen(uuid)
            self.radio.run(self.characteristic(uuid).subscribe())

    def listen(self, uuid):
        """Collects notifications and indications without asking for them, as a bonded central does."""
        self.notifications[uuid] = queue.Queue()
        client = self.peer.gatt_client
        for subscribers in [client.notification_subscribers, client.indication_subscribers]:
            subscribers[self.characteristic(uuid).handle] = {self.notifications[uuid].put}

    def read(self, uuid):
        """Returns the next notification or indication."""
        return self.notifications[uuid].get(timeout=5 * PATIENCE)

    def attach_hid(self, receive):
        """Acts as the host of HID over GATT. Returns the report map, and a function that sends an output report."""
        (service,) = self.peer.get_services_by_uuid(UUID("1812"))
        outputs = {}
        for report in service.get_characteristics_by_uuid(UUID("2A4D")):
            self.radio.run(report.discover_descriptors())
            reference = self.radio.run(report.get_descriptor(UUID("2908")).read_value())
            report_id, report_type = struct.unpack("BB", reference)
            if report_type == 1:
                self.radio.run(report.subscribe(lambda value, first=bytes([report_id]): receive(first + value)))
            else:
                outputs[report_id] = report
        return self.get("2A4B"), lambda report: self.radio.run(
            outputs[report[0]].write_value(report[1:], with_response=True)
        )
