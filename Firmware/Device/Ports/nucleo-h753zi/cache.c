// The caches of the Cortex-M7, and the regions of its MPU that keep memory out of them (ST's programming manual PM0253).
#include "stm32.h"

#define CACHE_SELECTION REGISTER(0xE000ED84)
#define MPU_CONTROL REGISTER(0xE000ED94)
#define MPU_REGION_NUMBER REGISTER(0xE000ED98)
#define MPU_REGION_ADDRESS REGISTER(0xE000ED9C)
#define MPU_REGION_ATTRIBUTES REGISTER(0xE000EDA0)
#define INVALIDATE_INSTRUCTIONS REGISTER(0xE000EF50)
#define INVALIDATE_DATA_BY_ADDRESS REGISTER(0xE000EF5C)
#define INVALIDATE_DATA_BY_SET_AND_WAY REGISTER(0xE000EF60)

enum { DATA_CACHE = 1 << 16, INSTRUCTION_CACHE = 1 << 17 };
// This chip's data cache has 16 KiB.
enum { LINE_SIZE = 32, SETS = 128, WAYS = 4, SET_POSITION = 5, WAY_POSITION = 30 };
enum { MPU_ON = 1, MPU_ON_WITH_FAULTS_MASKED = 2, MPU_DEFAULT_MAP = 4 };
enum { REGION_ON = 1, SIZE_POSITION = 1, DISABLED_SUBREGIONS_POSITION = 8 };
enum { SHAREABLE = 1 << 18, NORMAL_UNCACHED = 1 << 19, FULL_ACCESS = 3 << 24, NEVER_EXECUTE = 1 << 28 };

// Region 0 has the lowest priority, and is kept for the external memories.
static uint32_t next_region = 1;

static void set_region(uint32_t number, uint32_t address, uint32_t size_log2, uint32_t attributes) {
  MPU_REGION_NUMBER = number;
  MPU_REGION_ADDRESS = address;
  MPU_REGION_ATTRIBUTES = attributes | SHAREABLE | NEVER_EXECUTE | (size_log2 - 1) << SIZE_POSITION | REGION_ON;
}

void cache_exclude(uint32_t address, uint32_t size) {
  // A region's size is a power of two, and its address is a multiple of that size.
  while (size > 0) {
    uint32_t size_log2 = 31 - __builtin_clz(size);
    while (address % (1u << size_log2) != 0) size_log2--;
    set_region(next_region++, address, size_log2, NORMAL_UNCACHED | FULL_ACCESS);
    address += 1u << size_log2;
    size -= 1u << size_log2;
  }
}

void cache_start_for_instructions(void) {
  // The bootloader may have replaced the code.
  INVALIDATE_INSTRUCTIONS = 0;
  synchronize();
  CONFIGURATION_CONTROL |= INSTRUCTION_CACHE;
  synchronize();
}

void cache_start_for_data(void) {
  // A speculative read from an external memory that is not there can hang the bus. As in ST's examples, this region forbids
  // access from 0x60000000 to 0xDFFFFFFF.
  set_region(0, 0, 32, 0x87 << DISABLED_SUBREGIONS_POSITION);
  synchronize();
  // flash.c reads the journal with faults masked, which would otherwise bypass the MPU.
  MPU_CONTROL = MPU_ON | MPU_ON_WITH_FAULTS_MASKED | MPU_DEFAULT_MAP;
  CACHE_SELECTION = 0;
  synchronize();
  // The cache's content is undefined after a reset.
  for (uint32_t set = 0; set < SETS; set++) {
    for (uint32_t way = 0; way < WAYS; way++) INVALIDATE_DATA_BY_SET_AND_WAY = set << SET_POSITION | way << WAY_POSITION;
  }
  synchronize();
  CONFIGURATION_CONTROL |= DATA_CACHE;
  synchronize();
}

void cache_invalidate(uint32_t address, uint32_t size) {
  if (!(CONFIGURATION_CONTROL & DATA_CACHE)) return;
  synchronize();
  for (uint32_t line = address / LINE_SIZE * LINE_SIZE; line < address + size; line += LINE_SIZE) INVALIDATE_DATA_BY_ADDRESS = line;
  synchronize();
}
