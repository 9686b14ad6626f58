"""A stand-in for an ESP32 with ESP-AT 4.1, written from Espressif's "AT Command Set", with real sockets.

It has the commands that the firmware uses, and records every use that the manual does not allow in `mistakes`. Its output
comes at the speed of the UART and in random pieces, and now and then it answers a command with `busy p...`.

On its network, HOST stands for this machine's 127.0.0.1 and no other address answers. The board's own ports are opened at
the loopback address `Module.loopback`.
"""

import asyncio
import contextlib
import os
import random
import re
import socket
import threading

HOST = "10.0.2.2"
LEASE = ("10.0.2.15", HOST, "255.255.255.0")
NAMES = {"daemon.example": HOST, "loopback.example": "127.0.0.1"}
BYTES_PER_SECOND = 11520
CATCH_UP_SECONDS = 0.2
CONNECTIONS = 5
RECEIVE_WINDOW = 5760
COMMAND_BYTES_MAX = 256
PARAMETER = re.compile(r'(?:"((?:\\.|[^\\",])*)"|(-?\d+)|)(,|$)')
# The module keeps these in its flash unless AT+SYSSTORE=0 comes first.
STORED = {"SYSMSG", "CWMODE", "CWJAP", "CIPSTA", "CIPDNS", "CIPTCPOPT", "CWDHCP"}


class Failure(Exception):
    """Ends a command with ERROR."""


class Mistake(Failure):
    """A command that the manual does not allow."""


def require(condition):
    if not condition:
        raise Mistake


def parse_parameters(text):
    """Returns strings, integers, and None for those that are left out."""
    values = []
    position = 0
    for _ in range(COMMAND_BYTES_MAX):
        match = PARAMETER.match(text, position)
        require(match)
        string, number, separator = match.groups()
        if string is not None:
            values.append(re.sub(r"\\(.)", r"\1", string))
        else:
            values.append(None if number is None else int(number))
        if not separator:
            break
        position = match.end()
    return values


def takes(pattern):
    """Checks a command's parameters against a regular expression, with s for a string, i for an integer and - for none."""

    def decorate(method):
        async def checked(self, *values):
            require(re.fullmatch(pattern, "".join({str: "s", int: "i"}.get(type(value), "-") for value in values)))
            return await method(self, *values)

        return checked

    return decorate


class Connection:
    def __init__(self, own_socket, peer):
        self.socket = own_socket
        self.peer = peer
        self.is_udp = own_socket.type == socket.SOCK_DGRAM
        self.buffer = b""
        self.is_reported = False
        self.has_peer_closed = False
        self.task = None


class Module:
    """`line` is the descriptor of its UART. `networks` has the password of each access point in range."""

    def __init__(self, line, networks, version="4.1.1.0", is_powered=True):
        seed = int(os.environ.get("AETHER_SEED", "1"))
        print(f"      AETHER_SEED={seed}", flush=True)
        self.chance = random.Random(seed)
        self.line = line
        self.networks = dict(networks)
        self.version = version
        self.loopback = "127." + ".".join(str(random.randint(2, 250)) for _ in range(3))
        self.mistakes = []
        self.stored = []
        self.boots = 0
        self.busy_replies = 0
        self.connections = {}
        self.server = None
        self.tasks = set()
        self.is_ready = False
        self.ssid = None
        self.output = b""
        os.set_blocking(line, False)
        self.loop = asyncio.new_event_loop()
        self.loop.set_exception_handler(lambda _, context: self.mistakes.append(repr(context)))
        self.has_output = asyncio.Event()
        self.loop.add_reader(line, self.read_line)
        self.writer = self.loop.create_task(self.write_line())
        threading.Thread(target=self.loop.run_forever, daemon=True).start()
        if is_powered:
            self.reset()

    # What tests do to it

    def call(self, function):
        async def run():
            function()

        asyncio.run_coroutine_threadsafe(run(), self.loop).result()

    def reset(self):
        """Also switches it on."""
        self.call(self.boot)

    def switch_off(self):
        self.call(self.halt)

    def set_networks(self, networks):
        """Switches access points on and off."""

        def change():
            self.networks = dict(networks)
            if self.ssid not in networks:
                self.disconnect()

        self.call(change)

    # The UART

    def say(self, *lines):
        self.emit("".join(line + "\r\n" for line in lines).encode())

    def emit(self, data):
        self.output += data
        self.has_output.set()

    async def write_line(self):
        sent_at = 0
        while await self.has_output.wait():
            piece = self.output[: self.chance.choice([1, 2, 7, 60, 300, 300, 300])]
            count = len(piece)
            try:
                count = os.write(self.line, piece)
            except BlockingIOError:
                # The board is not reading. Only with flow control does the module notice that.
                count = 0 if self.is_ready and self.obeys_cts else count
            except OSError:
                return self.halt()
            self.output = self.output[count:]
            if not self.output:
                self.has_output.clear()
            # On a busy machine each sleep ends late, and the next pieces make up for that.
            sent_at = max(sent_at, self.loop.time() - CATCH_UP_SECONDS) + len(piece) / BYTES_PER_SECOND
            await asyncio.sleep(sent_at - self.loop.time())

    def read_line(self):
        try:
            data = os.read(self.line, 4096)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        if not data:
            self.loop.remove_reader(self.line)
            return self.halt()
        if self.is_ready:
            self.input += data
            self.take_input()

    def take_input(self):
        while self.is_ready:
            if self.awaited_data:
                count, future = self.awaited_data
                if len(self.input) < count:
                    return
                future.set_result(self.input[:count])
                self.input = self.input[count:]
                self.awaited_data = None
            line, separator, rest = self.input.partition(b"\r\n")
            if not separator:
                return
            self.input = rest
            if self.echoes:
                self.emit(line[:COMMAND_BYTES_MAX] + b"\r\n")
            if self.is_executing or self.chance.random() < 0.02:
                self.busy_replies += 1
                self.say("", "busy p...")
            else:
                self.is_executing = True
                self.spawn(self.execute(line.decode(errors="replace"), len(line) + 2))

    def spawn(self, coroutine):
        task = self.loop.create_task(coroutine)
        self.tasks.add(task)
        task.add_done_callback(self.tasks.discard)
        return task

    async def execute(self, line, size):
        # Reports can come between a command and its response.
        await asyncio.sleep(self.chance.random() * 0.002)
        try:
            match = re.fullmatch(r"AT(|E[01]|\+[A-Z_]+)(\?|=(.+)|)", line)
            require(match and size <= COMMAND_BYTES_MAX)
            name = match[1].lstrip("+")
            method = getattr(self, {"?": "query_", "=": "set_", "": "run_"}[match[2][:1]] + name.lower(), None)
            require(method)
            result = await method(*(parse_parameters(match[3]) if match[3] else [])) or "OK"
            if self.stores and name in STORED and match[3]:
                self.stored.append(line)
        except Failure as failure:
            # Until the board has noticed a reset and turned the echo off, it cannot know the module's state.
            if isinstance(failure, Mistake) and line.strip() and not self.echoes:
                self.mistakes.append(line)
            result = "ERROR"
        self.is_executing = False
        self.say("", result)

    # Basic commands

    def halt(self):
        for number in list(self.connections):
            self.drop(number)
        self.stop_server()
        for task in list(self.tasks):
            task.cancel()
        self.is_ready = False
        self.ssid = None
        # A message may be cut off anywhere.
        self.output = b""

    def boot(self):
        self.halt()
        self.spawn(self.start_up())

    async def start_up(self):
        await asyncio.sleep(0.3)
        self.input = b""
        self.awaited_data = None
        self.is_executing = False
        self.echoes = True
        self.stores = True
        self.obeys_cts = False
        self.is_station = False
        self.is_multiplexed = False
        self.shows_senders = False
        self.fixed_address = None
        self.name_server = None
        self.is_passive = [False] * CONNECTIONS
        self.send_timeout = None
        self.boots += 1
        self.is_ready = True
        # The pin floats while the chip starts.
        self.emit(b"\xff\x00\xfe")
        self.say("", "ready")

    async def run_(self):
        pass

    async def run_e0(self):
        self.echoes = False

    async def run_rst(self):
        self.spawn(self.reset_after_answer())

    async def reset_after_answer(self):
        self.is_ready = False
        await asyncio.sleep(0.05)
        self.loop.call_soon(self.boot)

    async def run_gmr(self):
        self.say(f"AT version:{self.version}(0000000 - ESP32C3 - Jan  1 2025 00:00:00)", "SDK version:v5.4.1")
        self.say("compile time(0000000):Jan  1 2025 00:00:00", f"Bin version:v{self.version}(MINI-1)")

    @takes("i")
    async def set_sysstore(self, mode):
        require(mode in (0, 1))
        self.stores = bool(mode)

    @takes("i")
    async def set_sysmsg(self, state):
        require(state == 0)

    @takes("iiiii")
    async def set_uart_cur(self, baud, data_bits, stop_bits, parity, flow_control):
        require((baud, data_bits, stop_bits, parity) == (115200, 8, 1, 0) and 0 <= flow_control <= 3)
        self.obeys_cts = flow_control >= 2

    # Wi-Fi commands

    @property
    def addresses(self):
        """Its own address, the gateway and the mask."""
        return self.fixed_address or LEASE

    def disconnect(self):
        """UDP connections and the server stay, since nothing tells them."""
        if self.ssid is None:
            return
        self.ssid = None
        for number, connection in list(self.connections.items()):
            if not connection.is_udp:
                self.close(number)
        self.say("WIFI DISCONNECT")

    @takes("ii?")
    async def set_cwmode(self, mode, connects=1):
        require(0 <= mode <= 3 and connects in (0, 1))
        self.is_station = mode in (1, 3)

    async def run_cwqap(self):
        self.disconnect()

    @takes("ss[s-][i-]i")
    async def set_cwjap(self, ssid, password, _bssid, _threshold, reconnect_interval):
        require(self.is_station and len(ssid.encode()) <= 32 and len(password) <= 64 and reconnect_interval == 0)
        self.disconnect()
        await asyncio.sleep(0.5)
        if self.networks.get(ssid) != password:
            self.say("WIFI DISCONNECT", f"+CWJAP:{2 if ssid in self.networks else 3}")
            raise Failure
        self.ssid = ssid
        self.say("WIFI CONNECTED", "WIFI GOT IP")

    async def query_cwjap(self):
        self.say(f'+CWJAP:"{self.ssid}","02:00:00:00:00:01",6,-58,0,0,3,0,1' if self.ssid else "No AP")

    @takes("ii")
    async def set_cwdhcp(self, operation, mode):
        require((operation, mode) == (1, 1))
        self.fixed_address = None

    @takes("sss")
    async def set_cipsta(self, *addresses):
        require(all(re.fullmatch(r"\d+(\.\d+){3}", address) for address in addresses))
        self.fixed_address = addresses

    async def query_cipsta(self):
        addresses = self.addresses if self.ssid or self.fixed_address else ["0.0.0.0"] * 3
        self.say(*(f'+CIPSTA:{name}:"{value}"' for name, value in zip(["ip", "gateway", "netmask"], addresses)))

    # TCP/IP commands

    @takes("is?")
    async def set_cipdns(self, is_manual, server=None):
        require(is_manual == (server is not None))
        self.name_server = server

    @takes("sii")
    async def set_cipdomain(self, name, family, timeout):
        require(family == 2 and 0 <= timeout <= 60000)
        name_server = self.name_server or (None if self.fixed_address else HOST)
        if not self.ssid or name_server != HOST or name not in NAMES:
            raise Failure
        self.say(f'+CIPDOMAIN:"{NAMES[name]}"')

    @takes("i")
    async def set_cipmux(self, mode):
        require(mode in (0, 1) and not self.connections)
        self.is_multiplexed = bool(mode)

    @takes("i")
    async def set_cipdinfo(self, mode):
        require(mode in (0, 1))
        self.shows_senders = bool(mode)

    @takes("ii")
    async def set_ciprecvtype(self, number, mode):
        require(self.is_multiplexed and 0 <= number <= CONNECTIONS and mode in (0, 1))
        for each in range(CONNECTIONS) if number == CONNECTIONS else [number]:
            self.is_passive[each] = bool(mode)

    @takes("iiiii")
    async def set_ciptcpopt(self, number, linger, no_delay, send_timeout, keep_alive):
        require(self.is_multiplexed and number == CONNECTIONS and linger >= -1 and no_delay in (0, 1))
        require(send_timeout >= 0 and 0 <= keep_alive <= 7200)
        self.send_timeout = send_timeout / 1000 or None

    def new_socket(self, kind, port=0):
        result = socket.socket(type=kind)
        result.setblocking(False)
        if kind == socket.SOCK_STREAM:
            result.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            result.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, RECEIVE_WINDOW)
            result.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            result.bind((self.loopback, port))
        except OSError:
            result.close()
            raise Failure from None
        return result

    @takes("issi(ii|--i)")
    async def set_cipstart(self, number, kind, host, port, *options):
        require(self.is_multiplexed and 0 <= number < CONNECTIONS and 0 < port < 65536)
        require((kind, len(options)) in [("UDP", 2), ("TCP", 3)] and re.fullmatch(r"\d+(\.\d+){3}", host))
        if number in self.connections:
            self.say("ALREADY CONNECTED")
            raise Failure
        if not self.ssid:
            raise Failure
        if kind == "UDP":
            local_port, mode = options
            require(0 < local_port < 65536 and mode == 2)
            return self.add(number, Connection(self.new_socket(socket.SOCK_DGRAM, local_port), (host, port)))
        require(0 < options[2] <= 60000)
        own_socket = self.new_socket(socket.SOCK_STREAM)
        try:
            if host != HOST:
                await asyncio.sleep(options[2] / 1000)
                raise TimeoutError
            await asyncio.wait_for(self.loop.sock_connect(own_socket, ("127.0.0.1", port)), options[2] / 1000)
        except OSError:
            own_socket.close()
            if number not in self.connections:
                self.say(f"{number},CLOSED")
            raise Failure from None
        if number in self.connections:
            own_socket.close()
            raise Failure
        return self.add(number, Connection(own_socket, (host, port)))

    def add(self, number, connection):
        self.connections[number] = connection
        self.say(f"{number},CONNECT")
        receive = self.receive_datagrams if connection.is_udp else self.receive_stream
        connection.task = self.spawn(receive(number, connection))

    def drop(self, number):
        connection = self.connections.pop(number)
        connection.task.cancel()
        self.loop.remove_reader(connection.socket)
        self.loop.remove_writer(connection.socket)
        connection.socket.close()

    def close(self, number):
        self.drop(number)
        self.say(f"{number},CLOSED")

    def sender(self, peer):
        return f',"{peer[0]}",{peer[1]}' if self.shows_senders else ""

    def forward(self, number, data, peer):
        self.emit(f"\r\n+IPD,{number},{len(data)}{self.sender(peer)}:".encode() + data + b"\r\n")

    def take(self, number, connection, data):
        if not self.is_passive[number]:
            return self.forward(number, data, connection.peer)
        connection.buffer += data
        if not connection.is_reported:
            connection.is_reported = True
            self.say("", f"+IPD,{number},{len(connection.buffer)}")

    async def receive_datagrams(self, number, connection):
        while True:
            data, (_, port) = await self.loop.sock_recvfrom(connection.socket, 65536)
            # It does not reassemble fragments, and drops what its buffers cannot hold.
            if self.ssid and 0 < len(data) <= 1472 and len(self.output) + len(connection.buffer) < 2 * RECEIVE_WINDOW:
                connection.peer = (HOST, port)
                self.take(number, connection, data)

    async def receive_stream(self, number, connection):
        with contextlib.suppress(OSError):
            while True:
                while len(connection.buffer) >= RECEIVE_WINDOW:
                    await asyncio.sleep(0.01)
                data = await self.loop.sock_recv(connection.socket, min(2920, RECEIVE_WINDOW - len(connection.buffer)))
                if not data:
                    break
                self.take(number, connection, data)
        # In passive mode, CLOSED comes only once all data is read.
        connection.has_peer_closed = True
        if not connection.buffer:
            self.close(number)

    def connection(self, number):
        require(self.is_multiplexed and 0 <= number < CONNECTIONS)
        if number not in self.connections:
            raise Failure
        return self.connections[number]

    @takes("ii")
    async def set_ciprecvdata(self, number, count):
        connection = self.connection(number)
        require(count > 0)
        if not self.is_passive[number] or not connection.buffer:
            raise Failure
        data = connection.buffer[:count]
        connection.buffer = connection.buffer[count:]
        connection.is_reported = False
        self.emit(f"+CIPRECVDATA:{len(data)}{self.sender(connection.peer)},".encode() + data + b"\r\n")
        if connection.has_peer_closed and not connection.buffer:
            self.close(number)

    @takes("ii(si)?")
    async def set_cipsend(self, number, count, *destination):
        connection = self.connection(number)
        require(0 < count <= 8192 and (connection.is_udp or not destination))
        self.say("", "OK", "")
        self.emit(b">")
        data = self.loop.create_future()
        self.awaited_data = (count, data)
        self.take_input()
        await data
        await asyncio.sleep(count / BYTES_PER_SECOND)
        self.say("", f"Recv {count} bytes")
        if self.connections.get(number) is not connection:
            raise Failure
        host, port = destination or connection.peer
        try:
            if not connection.is_udp:
                await self.send_stream(connection, data.result())
            elif not self.ssid:
                return "SEND FAIL"
            elif host == HOST:
                connection.socket.sendto(data.result(), ("127.0.0.1", port))
        except OSError:
            return "SEND FAIL"
        return "SEND OK"

    async def send_stream(self, connection, data):
        """Blocks all other commands while the peer does not read."""
        start = self.loop.time()
        while data:
            try:
                data = data[connection.socket.send(data) :]
            except BlockingIOError:
                if self.send_timeout and self.loop.time() > start + self.send_timeout:
                    raise TimeoutError from None
                await asyncio.sleep(0.01)

    @takes("i")
    async def set_cipclose(self, number):
        self.connection(number)
        self.close(number)

    @takes("ii?")
    async def set_cipserver(self, mode, port=None):
        require(self.is_multiplexed and mode in (0, 1))
        if mode == 0:
            require(port in (None, 0))
            return self.stop_server()
        require(self.server is None and port and port < 65536)
        listener = self.new_socket(socket.SOCK_STREAM, port)
        listener.listen()
        self.server = listener
        self.loop.add_reader(listener, self.accept)

    def stop_server(self):
        if self.server:
            self.loop.remove_reader(self.server)
            self.server.close()
        self.server = None

    def accept(self):
        client, (_, port) = self.server.accept()
        client.setblocking(False)
        free = [number for number in range(CONNECTIONS) if number not in self.connections]
        if self.ssid and free:
            return self.add(free[0], Connection(client, (HOST, port)))
        client.close()
        if self.ssid:
            self.say(f"Have {CONNECTIONS} Connections")

    @takes("i")
    async def set_cipsto(self, seconds):
        require(self.server and 0 <= seconds <= 7200)
