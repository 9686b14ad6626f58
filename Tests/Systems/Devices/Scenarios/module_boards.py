"""Emulated boards for a Wi-Fi or Bluetooth module. `module_line` is the other end of a board's UART for it."""

import os
import random
import re
import socket
import subprocess
import sys
import tty

from emulators import HERE, NRF52840DK, NucleoH753ZI, Pico
from node import Collected


class MPS2WithModule:
    name = "mps2-an386"
    uarts = "-serial null -serial pty"

    def __init__(self, node, file, link):
        os.truncate(file, 16 << 20)
        self.connection, theirs = socket.socketpair()
        # A small buffer lets the module notice soon that the board is not reading.
        self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 4096)
        self.module_line = self.connection.fileno()
        # QEMU passes each byte from one thread to another. On two busy processors, that is too slow for the board's timeouts.
        processor = random.choice(list(os.sched_getaffinity(0)))
        command = (
            f"taskset --cpu-list {processor} "
            "qemu-system-arm -display none -monitor none -machine mps2-an386,memory-backend=flash -nic none "
            f"-object memory-backend-file,id=flash,size=16M,share=on,mem-path={file} -global armv7m.init-nsvtor=0x21000000 "
            f"{self.uarts} -chardev socket,id=module,fd={theirs.fileno()} -serial chardev:module"
        )
        process = node.spawn(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, pass_fds=[theirs.fileno()])
        theirs.close()
        announcement = Collected(process.stdout).until(lambda line: "/dev/pts/" in line)
        os.symlink(re.search(r"/dev/pts/\d+", announcement)[0], link)


class WithModule:
    """Connects the UART of a board in Renode that `module_uart` names."""

    def set_up(self, file):
        super().set_up(file)
        self.add_module_uart()
        path = self.node.folder + "/module"
        self.run(f'emulation CreateUartPtyTerminal "module" "{path}"', f"connector Connect {self.module_uart} module")
        self.module_line = os.open(path, os.O_RDWR | os.O_NOCTTY)
        tty.setraw(self.module_line)

    def add_module_uart(self):
        """Most boards have it in their description already."""


class NRF52840DKWithModule(WithModule, NRF52840DK):
    module_uart = "uarte1"

    def add_module_uart(self):
        description = "uarte1: UART.BoundedUARTE @ sysbus 0x40028000 { -> nvic@40 }"
        self.run(
            f"include @{HERE}/renode/BoundedUARTE.cs", f'machine LoadPlatformDescriptionFromString "{description}"'
        )


class NucleoWithModule(WithModule, NucleoH753ZI):
    module_uart = "usart2"


class PicoWithModule(Pico):
    def __init__(self, node, file, link):
        self.connection, theirs = socket.socketpair()
        self.module_line = self.connection.fileno()
        command = f"{sys.executable} {HERE}/rp2040.py {file} {link} {theirs.fileno()}"
        self.process = node.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, pass_fds=[theirs.fileno()])
        theirs.close()
