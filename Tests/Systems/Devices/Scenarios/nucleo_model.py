"""The clock tree, the MPU and the data cache of the STM32H753, for chip_models.py.

The limits are those of ST's HAL and LL drivers. The model checks them after every write, and lists what breaks them in `faults`.
"""

import unicorn
from chip_models import STM32H753

MHZ = 1_000_000
RCC = 0x58024400
CR, CFGR, D1CFGR, D2CFGR, D3CFGR = (RCC + offset for offset in [0, 0x10, 0x18, 0x1C, 0x20])
PLLCKSELR, PLLCFGR, PLL1DIVR, D2CCIP2R = (RCC + offset for offset in [0x28, 0x2C, 0x30, 0x54])
HSEON, HSERDY, HSEBYP, CSSHSEON, PLL1ON, PLL1RDY = (1 << bit for bit in [16, 17, 18, 19, 24, 25])
D3CR, VOSRDY = 0x58024818, 1 << 13
TIM2_PSC, USART3_BRR, I2C1_TIMINGR = 0x40000028, 0x4000480C, 0x40005410
MDIO_ADDRESS, DMA_MODE = 0x40028200, 0x40029000
FLASH_CONTROL_2, BANK_2 = 0x5200210C, 0x08100000
CCR, MPU_CTRL, MPU_RNR, MPU_RBAR, MPU_RASR = 0xE000ED14, 0xE000ED94, 0xE000ED98, 0xE000ED9C, 0xE000EDA0
DCIMVAC, DCISW, DATA_CACHE = 0xE000EF5C, 0xE000EF60, 1 << 16

# By the field VOS: the highest clock of the processor, and the highest clock of the AXI bus for each count of wait states.
PROCESSOR_MHZ_MAX = {1: 200, 2: 300, 3: 400}
FLASH_MHZ_MAX = {1: [45, 90, 135, 180, 225], 2: [55, 110, 165, 220], 3: [70, 140, 210, 225]}
# By the field CR of the MAC: the range of the AHB's clock.
MDIO_MHZ = {0: (60, 100), 1: (100, 150), 2: (20, 35), 3: (35, 60), 4: (150, 250), 5: (250, 300)}


def ahb_divider(field):
    return [2, 4, 8, 16, 64, 128, 256, 512][field & 7] if field & 8 else 1


def apb_divider(field):
    return 2 << (field & 3) if field & 4 else 1


class Nucleo(STM32H753):
    """`broken` names what never becomes ready: "clock", "pll", "pll from clock", "regulator" or "switch"."""

    memory = (*STM32H753.memory, (0x30000000, 0x48000), (0x1FF1E000, 0x1000))
    peripherals = (*STM32H753.peripherals, (0xE000E000, 0x1000))

    def __init__(self, program="application", broken=None):
        super().__init__(program)
        self.broken = broken
        self.faults = []
        self.registers |= {CR: 5, D3CR: 1 << 14, PLLCKSELR: 0x02020200, PLLCFGR: 0x01FF0000, PLL1DIVR: 0x01010280}
        self.voltage_scale = 1
        self.is_on_pll = False
        self.regions = {}
        self.invalidated_sets = set()
        self.cached_lines = set()
        self.stale_lines = set()
        self.processor.mem_write(BANK_2, b"\xff" * (1 << 20))
        self.processor.hook_add(unicorn.UC_HOOK_MEM_READ, self.on_flash_read, begin=BANK_2, end=BANK_2 + 0xFFFFF)
        self.processor.hook_add(unicorn.UC_HOOK_MEM_WRITE, self.on_flash_write, begin=BANK_2, end=BANK_2 + 0xFFFFF)

    def start(self):
        self.call("chip_power_up")
        assert self.call("chip_start") is not None, "chip_start has not returned"
        return self

    def require(self, condition, fault):
        if not condition and fault not in self.faults:
            self.faults.append(fault)

    def field(self, address, position, width):
        return self.registers.get(address, 0) >> position & (1 << width) - 1

    # Clocks

    def has_external_clock(self):
        # The board has no crystal, so its clock works only in bypass mode.
        return self.broken != "clock" and self.registers[CR] & (HSEON | HSEBYP) == HSEON | HSEBYP

    def pll_input(self):
        external = 8 * MHZ if self.has_external_clock() else 0
        return {0: 64 * MHZ, 2: external}.get(self.field(PLLCKSELR, 0, 2), 0) / self.field(PLLCKSELR, 4, 6)

    def vco(self):
        return self.pll_input() * (self.field(PLL1DIVR, 0, 9) + 1)

    def is_pll_locked(self):
        is_broken = self.broken == "pll" or (self.broken == "pll from clock" and self.field(PLLCKSELR, 0, 2) == 2)
        return bool(self.registers[CR] & PLL1ON and self.pll_input() and not is_broken)

    def processor_clock(self):
        system = self.vco() / (self.field(PLL1DIVR, 9, 7) + 1) if self.is_on_pll else 64 * MHZ
        return system / ahb_divider(self.field(D1CFGR, 8, 4))

    def ahb_clock(self):
        return self.processor_clock() / ahb_divider(self.field(D1CFGR, 0, 4))

    def apb_clock(self, number):
        address, position = {1: (D2CFGR, 4), 2: (D2CFGR, 8), 3: (D1CFGR, 4), 4: (D3CFGR, 4)}[number]
        return self.ahb_clock() / apb_divider(self.field(address, position, 3))

    def timer_clock(self, bus):
        return min(2 * self.apb_clock(bus), self.ahb_clock())

    def baud_rate(self):
        return {0: self.apb_clock(1), 3: 64 * MHZ}[self.field(D2CCIP2R, 0, 3)] / self.registers[USART3_BRR]

    def i2c_clock(self):
        return {0: self.apb_clock(1), 2: 64 * MHZ}[self.field(D2CCIP2R, 12, 2)]

    def check_clocks(self):
        limit = PROCESSOR_MHZ_MAX[self.voltage_scale] * MHZ
        self.require(self.processor_clock() <= limit, "the processor is too fast for the voltage")
        self.require(self.ahb_clock() <= limit / 2, "AHB is too fast")
        self.require(
            all(self.apb_clock(bus) <= limit / 4 for bus in [1, 2, 3, 4]) or not self.is_on_pll, "an APB is too fast"
        )
        flash_limits = FLASH_MHZ_MAX[self.voltage_scale][: self.field(self.FLASH_ACCESS, 0, 4) + 1]
        self.require(self.ahb_clock() <= flash_limits[-1] * MHZ, "the flash has too few wait states")
        self.require(
            self.ahb_clock() <= 185 * MHZ or self.field(self.FLASH_ACCESS, 4, 2) >= 2,
            "the programming delay is too short",
        )
        if self.registers[CR] & PLL1ON:
            lowest = MHZ << self.field(PLLCFGR, 2, 2)
            self.require(2 * MHZ <= lowest <= self.pll_input() <= 2 * lowest, "the PLL's input is outside its range")
            self.require(
                not self.field(PLLCFGR, 1, 1) and 192 * MHZ <= self.vco() <= 836 * MHZ, "the VCO is outside its range"
            )
            self.require(self.field(PLLCFGR, 16, 1) and self.field(PLL1DIVR, 9, 1), "the PLL's output P is off or odd")

    def read(self, address):
        value = super().read(address)
        if address == CR:
            return value & ~(HSERDY | PLL1RDY) | HSERDY * self.has_external_clock() | PLL1RDY * self.is_pll_locked()
        if address == CFGR:
            return value & ~0x38 | 0x18 * self.is_on_pll
        if address == D3CR and self.broken != "regulator":
            # The new voltage counts only once the firmware has seen that it is ready.
            self.voltage_scale = value >> 14 & 3
            return value | VOSRDY
        if address in (MDIO_ADDRESS, DMA_MODE):
            return value & ~1
        return value

    def write(self, address, value):
        before = self.registers.get(address, 0)
        if address in (PLLCKSELR, PLLCFGR, PLL1DIVR):
            self.require(not self.registers[CR] & PLL1ON, "the PLL is changed while it runs")
        super().write(address, value)
        if address == CR:
            self.require(
                not (before ^ value) & HSEBYP or not (before | value) & HSEON, "the bypass is changed while HSE is on"
            )
        elif address == CFGR:
            self.is_on_pll = value & 7 == 3 and self.is_pll_locked() and self.broken != "switch"
        elif address == MDIO_ADDRESS:
            lowest, highest = MDIO_MHZ[value >> 8 & 15]
            self.require(lowest * MHZ <= self.ahb_clock() < highest * MHZ, "the PHY's management clock is wrong")
        elif address == FLASH_CONTROL_2 and value & 0x84 == 0x84:
            self.erase(BANK_2 + (value >> 8 & 7) * 0x20000)
        elif address >= 0xE000E000:
            self.write_system_register(address, before, value)
        self.check_clocks()

    # The MPU and the data cache

    def write_system_register(self, address, before, value):
        if address == MPU_RASR:
            self.regions[self.registers[MPU_RNR]] = (self.registers[MPU_RBAR], value)
            self.require(self.registers[MPU_RBAR] % (2 << (value >> 1 & 31)) == 0, "a region is not aligned")
        elif address == DCISW:
            self.invalidated_sets.add(value)
        elif address == DCIMVAC:
            self.cached_lines.discard(value & ~31)
            self.stale_lines.discard(value & ~31)
        elif address == CCR and value & ~before & DATA_CACHE:
            all_sets = {index << 5 | way << 30 for index in range(128) for way in range(4)}
            self.require(self.invalidated_sets == all_sets, "the data cache starts with undefined content")

    def attributes(self, address, are_faults_masked=False):
        """Returns MPU_RASR of the region that applies to an address, or None if the default map does."""
        needed = 0b111 if are_faults_masked else 0b101
        if self.read(MPU_CTRL) & needed != needed:
            return None
        for _, (base, value) in sorted(self.regions.items(), reverse=True):
            size = 2 << (value >> 1 & 31)
            if value & 1 and base <= address < base + size and not value >> 8 >> (address - base) * 8 // size & 1:
                return value
        return None

    def is_cached(self, address, are_faults_masked=False):
        attributes = self.attributes(address, are_faults_masked)
        return bool(self.read(CCR) & DATA_CACHE) and (attributes is None or bool(attributes & 1 << 17))

    def on_flash_read(self, _processor, _access, address, _size, _value, _data):
        self.require(address & ~31 not in self.stale_lines, "the cache has returned old content of the flash")
        if self.is_cached(address):
            self.cached_lines.add(address & ~31)

    def on_flash_write(self, _processor, _access, address, _size, _value, _data):
        self.stale_lines |= self.cached_lines & {address & ~31}

    def erase(self, address):
        self.registers[FLASH_CONTROL_2] &= ~0x80
        self.processor.mem_write(address, b"\xff" * 0x20000)
        self.stale_lines |= {line for line in self.cached_lines if address <= line < address + 0x20000}
