# The sensor chips that `spec.io` can name without describing them. Each item has the form of an item of `spec.chips`.
# Each wait is at least the conversion time in the chip's data sheet.

# Texas Instruments ADS1115: the four inputs against ground in volts, with a range of 4.096 V.
- name: ads1115
  address: 0x48
  steps:
    - {write: [0x01, 0xC3, 0x83], wait: 10ms}
    - {write: [0x00], read: 2}
    - {write: [0x01, 0xD3, 0x83], wait: 10ms}
    - {write: [0x00], read: 2}
    - {write: [0x01, 0xE3, 0x83], wait: 10ms}
    - {write: [0x00], read: 2}
    - {write: [0x01, 0xF3, 0x83], wait: 10ms}
    - {write: [0x00], read: 2}
  readings:
    - {name: a0, byte: 0, signed: true, scale: 0.000125}
    - {name: a1, byte: 2, signed: true, scale: 0.000125}
    - {name: a2, byte: 4, signed: true, scale: 0.000125}
    - {name: a3, byte: 6, signed: true, scale: 0.000125}

# Aosong AHT20 and AHT21. The first byte says that the chip is calibrated and not busy. The data sheet asks for
# more than 80 ms and gives no maximum. These steps do not initialize a chip that reports itself as uncalibrated.
- name: aht20
  address: 0x38
  steps:
    - {write: [0xAC, 0x33, 0x00], wait: 100ms}
    - {read: 7}
  checks:
    - {byte: 0, bytes: 1, mask: 0x88, equals: 0x08}
    - {byte: 0, bytes: 6, crc8: 0x31, initial: 0xFF}
  readings:
    - {name: humidity, byte: 1, bytes: 3, shift: 4, scale: 0.000095367431640625}
    - {name: temperature, byte: 3, bytes: 3, bits: 20, scale: 0.00019073486328125, offset: -50}

# Rohm BH1750: one measurement at high resolution, in lux.
- name: bh1750
  address: 0x23
  steps:
    - {write: [0x01]}
    - {write: [0x20], wait: 180ms}
    - {read: 2}
  readings:
    - {name: illuminance, byte: 0, scale: 0.833333333333}

# Texas Instruments HDC1080: both quantities in one acquisition, with 14 bits each.
- name: hdc1080
  address: 0x40
  steps:
    - {write: [0x02, 0x10, 0x00]}
    - {write: [0x00], wait: 20ms}
    - {read: 4}
  readings:
    - {name: temperature, byte: 0, scale: 0.0025177001953125, offset: -40}
    - {name: humidity, byte: 2, scale: 0.00152587890625}

# TE HTU21D, Sensirion SHT21 and Silicon Labs Si7021. The two lowest bits of a result are status bits.
# An HTU21D reports an open circuit as all zeros and a short circuit as all ones.
- name: htu21d
  address: 0x40
  steps:
    - {write: [0xF3], wait: 85ms}
    - {read: 3}
    - {write: [0xF5], wait: 29ms}
    - {read: 3}
  checks:
    - {byte: 0, crc8: 0x31}
    - {byte: 3, crc8: 0x31}
    - {byte: 0, differs: 0}
    - {byte: 0, differs: 0xFFFF}
    - {byte: 3, differs: 0}
    - {byte: 3, differs: 0xFFFF}
  readings:
    - {name: temperature, byte: 0, shift: 2, scale: 0.01072509765625, offset: -46.85}
    - {name: humidity, byte: 3, shift: 2, scale: 0.00762939453125, offset: -6}

# Texas Instruments INA219 with its settings at power-up: the bus in volts, and the shunt in millivolts.
- name: ina219
  address: 0x40
  steps:
    - {write: [0x01], read: 2}
    - {write: [0x02], read: 2}
  readings:
    - {name: shuntVoltage, byte: 0, signed: true, scale: 0.01}
    - {name: voltage, byte: 2, shift: 3, scale: 0.004}

# Maxim MAX31855. The masked bits are the fault flags and two that are always 0. A missing chip can read as all zeros.
# A conversion takes 100 ms, but the first valid result takes 200 ms after power-up.
- name: max31855
  bus: spi
  steps:
    - {wait: 200ms}
    - {read: 4}
  checks:
    - {byte: 0, bytes: 4, mask: 0x0003000F, equals: 0}
    - {byte: 0, bytes: 4, differs: 0}
  readings:
    - {name: temperature, byte: 0, shift: 2, signed: true, scale: 0.25}
    - {name: coldJunction, byte: 2, shift: 4, signed: true, scale: 0.0625}

# Maxim MAX6675. A read ends the conversion that is under way, so the wait comes first. Bit 2 is an open thermocouple.
- name: max6675
  bus: spi
  steps:
    - {wait: 220ms}
    - {read: 2}
  checks:
    - {byte: 0, mask: 0x8006, equals: 0}
    - {byte: 0, differs: 0}
  readings:
    - {name: temperature, byte: 0, shift: 3, bits: 12, scale: 0.25}

# Microchip MCP9808. The three highest bits are alarm flags. The register is 0 until the first conversion has ended.
# A real 0 °C sets the highest flag, because the critical limit is 0 °C by default.
- name: mcp9808
  address: 0x18
  steps:
    - {write: [0x05], read: 2}
  checks:
    - {byte: 0, differs: 0}
  readings:
    - {name: temperature, byte: 0, bits: 13, signed: true, scale: 0.0625}

# Sensirion SCD41: a single shot, with CO2 in parts per million. Its self-calibration expects one every 5 minutes.
- name: scd41
  address: 0x62
  every: 5m
  steps:
    - {write: [0x21, 0x9D], wait: 5s}
    - {write: [0xEC, 0x05], wait: 1ms}
    - {read: 9}
  checks:
    - {byte: 0, crc8: 0x31, initial: 0xFF}
    - {byte: 3, crc8: 0x31, initial: 0xFF}
    - {byte: 6, crc8: 0x31, initial: 0xFF}
  readings:
    - {name: co2, byte: 0}
    - {name: temperature, byte: 3, scale: 0.00267032883192, offset: -45}
    - {name: humidity, byte: 6, scale: 0.00152590218967}

# Sensirion SHTC3: wake up, measure without clock stretching, and sleep.
- name: shtc3
  address: 0x70
  steps:
    - {write: [0x35, 0x17], wait: 1ms}
    - {write: [0x78, 0x66], wait: 13ms}
    - {read: 6}
    - {write: [0xB0, 0x98]}
  checks:
    - {byte: 0, crc8: 0x31, initial: 0xFF}
    - {byte: 3, crc8: 0x31, initial: 0xFF}
  readings:
    - {name: temperature, byte: 0, scale: 0.0026702880859375, offset: -45}
    - {name: humidity, byte: 3, scale: 0.00152587890625}

# Texas Instruments TMP117. It reads as 0x8000 until its first conversion has ended.
- name: tmp117
  address: 0x48
  steps:
    - {write: [0x00], read: 2}
  checks:
    - {byte: 0, differs: 0x8000}
  readings:
    - {name: temperature, byte: 0, signed: true, scale: 0.0078125}
