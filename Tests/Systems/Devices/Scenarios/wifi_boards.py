"""Wi-Fi on the boards that people can buy, each on its emulator."""

import os
import socket
import subprocess
import sys
import tty

from boards import BUILT
from emulators import HERE, NRF52840DK, NucleoH753ZI, Pico
from node import main, same, scenario, scenarios
from wifi import NAME, Shed, follow_the_guide

# The imported files have scenarios of their own.
scenarios.clear()

FIRMWARE = BUILT + "-automata-wifi"


class WithModule:
    """Shows the UART for a module of a board in Renode as `module_line`."""

    def set_up(self, file):
        super().set_up(file)
        path = self.node.folder + "/module"
        self.run(f'emulation CreateUartPtyTerminal "module" "{path}"', f"connector Connect {self.module_uart} module")
        self.module_line = os.open(path, os.O_RDWR | os.O_NOCTTY)
        tty.setraw(self.module_line)


class NRF52840DKWithModule(WithModule, NRF52840DK):
    module_uart = "uarte1"


class NucleoWithModule(WithModule, NucleoH753ZI):
    module_uart = "usart2"


class PicoWithModule(Pico):
    def __init__(self, node, file, link):
        self.connection, theirs = socket.socketpair()
        self.module_line = self.connection.fileno()
        command = f"{sys.executable} {HERE}/rp2040.py {file} {link} {theirs.fileno()}"
        self.process = node.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, pass_fds=[theirs.fileno()])
        theirs.close()


@scenario
def the_guide_on_an_nrf52840dk(node):
    follow_the_guide(node, NRF52840DKWithModule, FIRMWARE)


@scenario
def the_guide_on_a_nucleo(node):
    follow_the_guide(node, NucleoWithModule, FIRMWARE)


@scenario
def a_pico_joins_a_network(node):
    """Its emulator is too slow for an update."""
    shed = Shed(node, PicoWithModule, FIRMWARE)
    shed.start()
    shed.online(transport="udp")
    node.refuses(f"aether device shell {NAME} pins write 1 1 >&2", "pin 1")
    shed.finish()
    same(shed.board.faults(), [])


if __name__ == "__main__":
    main()
