// The board has no flash. Its PSRAM, which QEMU keeps in a file, stands in with the rules of NOR flash. Words are
// changed one by one, so an emulator that is killed leaves an operation half done, as a power cut does.
#include <string.h>

#include "registers.h"

enum { FLASH_SIZE = 16 << 20, SECTOR_SIZE = 4096 };

// See sections.ld.
extern const uint8_t protected_end[];

static volatile uint32_t *word_at(uint32_t offset) { return (volatile uint32_t *)(FLASH_START + offset); }
static bool is_protected(uint32_t offset) { return FLASH_START + offset < (uintptr_t)protected_end; }

uint32_t port_flash_size(void) { return FLASH_SIZE; }
uint32_t port_flash_sector_size(void) { return SECTOR_SIZE; }

void port_flash_read(uint32_t offset, void *bytes, size_t count) {
  memcpy(bytes, (const void *)(FLASH_START + offset), count);
}

bool port_flash_write(uint32_t offset, const void *bytes, size_t count) {
  if (is_protected(offset)) return false;
  for (size_t i = 0; i < count; i += 4) {
    uint32_t word;
    __builtin_memcpy(&word, (const uint8_t *)bytes + i, 4);
    *word_at(offset + i) &= word;
  }
  return true;
}

bool port_flash_erase(uint32_t offset) {
  if (is_protected(offset)) return false;
  for (uint32_t i = 0; i < SECTOR_SIZE; i += 4) *word_at(offset + i) = ~0u;
  return true;
}
