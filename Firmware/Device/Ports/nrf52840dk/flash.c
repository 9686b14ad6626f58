// Drives the chip's internal flash and the board's external flash, whose offsets follow those of the internal one. The
// external flash is used only with commands that every serial NOR flash has.
#include <string.h>

#include "nrf.h"

enum { BUS = SPIM2_BASE - SPIM0_BASE, EXTERNAL = FLASH_PROGRAMMABLE, PAGE_SIZE = 256, HEADER_SIZE = 4 };
enum { PROGRAM = 0x02, READ = 0x03, READ_STATUS = 0x05, ENABLE_WRITING = 0x06, ERASE_SECTOR = 0x20, WAKE = 0xAB };
// The longest erase of a sector takes 240 ms.
enum { STATUS_BUSY = 1, BUSY_MS_MAX = 1000 };

static uint8_t frame[HEADER_SIZE + PAGE_SIZE];

// Puts the command code and the address into `frame`, sends its first `count` bytes, and leaves the response in
// `frame`.
static bool command(uint8_t code, uint32_t address, size_t count) {
  frame[0] = code;
  for (int i = 1; i < HEADER_SIZE; i++) frame[i] = (uint8_t)(address >> 8 * (3 - i));
  port_pin_write(PIN_FLASH_SELECT, false);
  bool succeeded = spi_exchange(BUS, frame, count);
  port_pin_write(PIN_FLASH_SELECT, true);
  return succeeded;
}

// Polls the external flash until it is no longer busy. Returns false after a timeout or a failed transfer.
static bool await_idle(void) {
  uint64_t deadline = port_milliseconds() + BUSY_MS_MAX;
  while (command(READ_STATUS, 0, 2) && port_milliseconds() < deadline)
    if (!(frame[1] & STATUS_BUSY)) return true;
  return false;
}

void flash_start(void) {
  pin_drive(PIN_FLASH_SELECT, true);
  pin_drive(PIN_FLASH_PROTECT, true);
  pin_drive(PIN_FLASH_HOLD, true);
  spi_start(BUS, PIN_FLASH_CLOCK, PIN_FLASH_OUT, PIN_FLASH_IN);
  // A reset of the processor does not reset the external flash, which may be asleep or still erasing.
  command(WAKE, 0, 1);
  delay(1);
  await_idle();
}

// Returns how many of `count` bytes at `offset` fit into the rest of that page.
static size_t bytes_within_page(uint32_t offset, size_t count) {
  size_t room = PAGE_SIZE - offset % PAGE_SIZE;
  return count < room ? count : room;
}

void port_flash_read(uint32_t offset, void *bytes, size_t count) {
  for (size_t part; count > 0; offset += part, bytes = (uint8_t *)bytes + part, count -= part) {
    part = bytes_within_page(offset, count);
    if (offset >= EXTERNAL && !command(READ, offset - EXTERNAL, HEADER_SIZE + part)) __builtin_trap();
    memcpy(bytes, offset < EXTERNAL ? (const void *)offset : frame + HEADER_SIZE, part);
  }
}

// Waits for the internal flash and makes it read-only again. The processor stalls while that flash is busy.
static bool finish_internal(void) {
  bool succeeded = await_set(&NVMC_READY, NVMC_READY_READY, BUSY_MS_MAX);
  NVMC_CONFIG = NVMC_CONFIG_WEN_Ren;
  synchronize();
  return succeeded;
}

static bool write_internal(uint32_t offset, const uint8_t *bytes, size_t count) {
  NVMC_CONFIG = NVMC_CONFIG_WEN_Wen;
  synchronize();
  for (size_t i = 0; i < count && await_set(&NVMC_READY, NVMC_READY_READY, BUSY_MS_MAX); i += 4) {
    uint32_t word;
    __builtin_memcpy(&word, bytes + i, 4);
    REGISTER(offset + i) = word;
  }
  return finish_internal() && memcmp((const void *)offset, bytes, count) == 0;
}

bool port_flash_write(uint32_t offset, const void *bytes, size_t count) {
  if (offset < EXTERNAL) return write_internal(offset, bytes, count);
  for (size_t part; count > 0; offset += part, bytes = (const uint8_t *)bytes + part, count -= part) {
    part = bytes_within_page(offset, count);
    if (!command(ENABLE_WRITING, 0, 1)) return false;
    memcpy(frame + HEADER_SIZE, bytes, part);
    if (!command(PROGRAM, offset - EXTERNAL, HEADER_SIZE + part) || !await_idle()) return false;
    // The data is read back, because flash that is protected, worn out or missing reports no error.
    if (!command(READ, offset - EXTERNAL, HEADER_SIZE + part) || memcmp(frame + HEADER_SIZE, bytes, part) != 0) return false;
  }
  return true;
}

bool port_flash_erase(uint32_t offset) {
  if (offset >= EXTERNAL) return command(ENABLE_WRITING, 0, 1) && command(ERASE_SECTOR, offset - EXTERNAL, HEADER_SIZE) && await_idle();
  NVMC_CONFIG = NVMC_CONFIG_WEN_Een;
  synchronize();
  NVMC_ERASEPAGE = offset;
  return finish_internal();
}
