// Declarations that the files of this port share. Register sequences follow the nRF52840 Product Specification, and pin
// assignments follow the DK's user guide.
#pragma once
#include "cortex-m.h"
#include "registers.h"

// P0.n is n, and P1.n is 32 + n.
enum {
  PIN_TX = 6,
  PIN_RX = 8,
  PIN_FLASH_SELECT = 17,
  PIN_FLASH_CLOCK = 19,
  PIN_FLASH_OUT = 20,
  PIN_FLASH_IN = 21,
  PIN_FLASH_PROTECT = 22,
  PIN_FLASH_HOLD = 23,
  PIN_SDA = 26,
  PIN_SCL = 27,
  PIN_MODULE_RTS = 30,
  PIN_MODULE_CTS = 31,
  PIN_MODULE_TX = 37,
  PIN_MODULE_RX = 40,
  PIN_MOSI = 45,
  PIN_MISO = 46,
  PIN_SCK = 47,
};

#define PIN_CONFIGURATION(pin) SHIFTED(P0_PIN_CNF, (pin) / 32 * (P1_BASE - P0_BASE) + (pin) % 32 * 4)

// Makes a pin an output that starts with this level.
void pin_drive(uint32_t pin, bool is_high);
// Starts an SPI controller unless it is running. `instance` is the offset of its registers from those of SPIM0.
void spi_start(uint32_t instance, uint32_t clock_pin, uint32_t out_pin, uint32_t in_pin);
// Sends the bytes and replaces them with the bytes received. They must be in RAM.
bool spi_exchange(uint32_t instance, uint8_t *bytes, size_t count);
// Sets up the pins and the SPI bus of the external flash, and wakes it up.
void flash_start(void);
