"""The clocks and caches of the NUCLEO's compiled port, on the model of nucleo_model.py."""

import struct

import nucleo_model as model
from chip_models import SCRATCH
from node import main, same, scenario
from nucleo_model import MHZ, Nucleo

BUFFER = SCRATCH + 0x100
SECONDARY_SLOT = 0x200000


def description(chip):
    return bytes(chip.processor.mem_read(chip.call("port_clock_source"), 100)).partition(b"\0")[0].decode()


def check_peripherals(chip):
    """Everything that depends on a clock has the same speed at each of them."""
    assert abs(chip.baud_rate() / 115200 - 1) < 0.005
    same(chip.call("chip_cycles_per_microsecond") * MHZ, chip.processor_clock())

    # A second's ticks of the timer, whose prescaler has 16 bits, are 1000 milliseconds.
    ticks_per_second = round(chip.timer_clock(1) / (chip.field(model.TIM2_PSC, 0, 16) + 1))
    chip.ticks = 10 * ticks_per_second * 3600
    same(chip.call("port_milliseconds"), 3_600_000)

    for channel, base, bus in [(0, 0x40010000, 2), (1, 0x40000400, 1)]:
        for hertz in [1, 50, 25_000]:
            same(chip.call("port_pulses_set", channel, hertz, 0x4000), 1)
            ticks = (chip.field(base + 0x28, 0, 16) + 1) * (chip.field(base + 0x2C, 0, 16) + 1)
            assert abs(chip.timer_clock(bus) / ticks / hertz - 1) < 0.001, (channel, hertz)

    # The shortest times of the I2C specification's standard mode, in microseconds.
    same(chip.transfer(0x44, b"\x01", 1), b"\xa5")
    step = (chip.field(model.I2C1_TIMINGR, 28, 4) + 1) * MHZ / chip.i2c_clock()
    low = (chip.field(model.I2C1_TIMINGR, 0, 8) + 1) * step
    high = (chip.field(model.I2C1_TIMINGR, 8, 8) + 1) * step
    setup = (chip.field(model.I2C1_TIMINGR, 20, 4) + 1) * step
    assert low >= 4.7 and high >= 4.0 and setup >= 1.25 and low + high < 10, (low, high, setup)
    # By an erratum, the controller can stall at these ratios.
    assert not 1.5 <= chip.apb_clock(1) / chip.i2c_clock() <= 3

    same(chip.call("port_ethernet_start", BUFFER), 1)
    same(chip.faults, [])


@scenario
def the_image_runs_at_400_mhz(_):
    chip = Nucleo().start()
    same([chip.processor_clock(), chip.ahb_clock()], [400 * MHZ, 200 * MHZ])
    same([chip.apb_clock(bus) for bus in [1, 2, 3, 4]], [100 * MHZ] * 4)
    same(description(chip), "400 MHz from the debug probe's clock")
    assert chip.read(model.CR) & model.CSSHSEON
    check_peripherals(chip)


@scenario
def the_image_falls_back_to_the_internal_oscillator(_):
    for broken, megahertz in [("clock", 400), ("pll from clock", 400), ("pll", 64), ("regulator", 64), ("switch", 64)]:
        chip = Nucleo(broken=broken).start()
        same(chip.processor_clock(), megahertz * MHZ)
        assert description(chip).startswith(f"{megahertz} MHz from the internal oscillator; "), broken
        assert not chip.read(model.CR) & model.CSSHSEON
        check_peripherals(chip)


@scenario
def the_bootloader_leaves_the_chip_as_older_images_expect_it(_):
    chip = Nucleo("bootloader").start()
    same([chip.processor_clock(), chip.apb_clock(1), chip.apb_clock(2)], [64 * MHZ] * 3)
    same([chip.read(model.CCR) & model.DATA_CACHE, chip.read(model.MPU_CTRL), chip.faults], [0, 0, []])


@scenario
def the_image_takes_over_from_either_bootloader(_):
    # The bootloader of 0.2.0 leaves the flash's seven wait states, a running console, and a timer of 1 kHz.
    older = {Nucleo.FLASH_ACCESS: 0x37, 0x40004800: 0x2000002D, model.USART3_BRR: 556, model.TIM2_PSC: 63999}
    for registers in [older, Nucleo("bootloader").start().registers]:
        chip = Nucleo()
        chip.registers |= registers
        same(chip.start().processor_clock(), 400 * MHZ)
        check_peripherals(chip)


@scenario
def the_memory_of_the_dma_is_not_cached(_):
    chip = Nucleo()
    chip.processor.mem_write(0x30000000, b"\xff" * 0x48000)
    chip.start()
    same(chip.call("port_ethernet_start", BUFFER), 1)
    # The test plays the DMA, which hands each descriptor back.
    rings = [(chip.read(0x40029114), chip.read(0x4002912C) + 1), (chip.read(0x4002911C), chip.read(0x40029130) + 1)]
    buffers = set()
    for _round in range(8):
        same(chip.call("port_ethernet_send", BUFFER, 1500), 1)
        for start, count in rings:
            for address in range(start, start + 16 * count, 16):
                assert not chip.is_cached(address)
                buffers.add(struct.unpack("<I", chip.processor.mem_read(address, 4))[0])
                chip.processor.mem_write(address + 12, struct.pack("<I", 0x30000040))
        same(chip.call("port_ethernet_receive", BUFFER, 1500), 60)
    buffers.discard(0)
    same(len(buffers), sum(count for _, count in rings))
    assert not any(chip.is_cached(address) for start in buffers for address in range(start, start + 1536, 4))

    # The heap, the variables and the code are cached, and the heap does not overlap the DMA's memory.
    block = chip.call("malloc", 150 << 10)
    assert block and all(map(chip.is_cached, [*range(block, block + (150 << 10), 32), 0x24000000, 0x08020400]))
    same(chip.faults, [])


@scenario
def the_cache_follows_the_flash(_):
    chip = Nucleo().start()

    def content():
        chip.call("port_flash_read", SECONDARY_SLOT, BUFFER + 0x100, 64)
        return bytes(chip.processor.mem_read(BUFFER + 0x100, 64))

    chip.processor.mem_write(BUFFER, bytes(range(64)))
    same(content(), b"\xff" * 64)
    assert chip.cached_lines
    same(chip.call("port_flash_write", SECONDARY_SLOT, BUFFER, 64), 1)
    same(content(), bytes(range(64)))
    same(chip.call("port_flash_erase", SECONDARY_SLOT), 1)
    same(content(), b"\xff" * 64)
    # The journal relies on the ECC error of exactly the word that it reads.
    assert not any(chip.is_cached(address, are_faults_masked=True) for address in range(0x081C0000, 0x08200000, 0x1000))
    # No access, not even a speculative one, may go to the absent external memories.
    same([chip.attributes(address) >> 24 & 7 for address in [0x60000000, 0x90000000, 0xDFFFFFFF]], [0, 0, 0])
    same([chip.attributes(address) for address in [0x20000000, 0x5FFFFFFF, 0xE0000000]], [None] * 3)
    same(chip.faults, [])


main()
