// The board has no flash. Its PSRAM, which QEMU keeps in a file, stands in with the rules of NOR flash. Words are
// changed one by one, so an emulator that is killed leaves an operation half done, as a power cut does.
#include <string.h>

#include "registers.h"

static volatile uint32_t *word_at(uint32_t offset) { return (volatile uint32_t *)(FLASH_ADDRESS + offset); }

void port_flash_read(uint32_t offset, void *bytes, size_t count) {
  memcpy(bytes, (const void *)(FLASH_ADDRESS + offset), count);
}

bool port_flash_write(uint32_t offset, const void *bytes, size_t count) {
  for (size_t i = 0; i < count; i += 4) {
    uint32_t word;
    __builtin_memcpy(&word, (const uint8_t *)bytes + i, 4);
    *word_at(offset + i) &= word;
  }
  return true;
}

bool port_flash_erase(uint32_t offset) {
  for (uint32_t i = 0; i < SECTOR_SIZE; i += 4) *word_at(offset + i) = ~0u;
  return true;
}
