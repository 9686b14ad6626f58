"""Wi-Fi on the boards that people can buy, each on its emulator."""

from boards import BUILT
from module_boards import NRF52840DKWithModule, NucleoWithModule, PicoWithModule
from node import main, same, scenario, scenarios
from wifi import NAME, Shed, follow_the_guide

# The imported files have scenarios of their own.
scenarios.clear()

FIRMWARE = BUILT + "-automata-wifi"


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
