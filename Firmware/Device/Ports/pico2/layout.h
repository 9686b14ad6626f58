// Raspberry Pi Pico 2: RP2350 with 4 MiB of flash. Its code is that of the port `pico`.
#pragma once

#define BOARD_NAME "pico2"
// This is the UF2 family ID for "RP2350, Arm, secure".
#define BOARD_FILE 0xE48BFF59

#define FLASH_ADDRESS 0x10000000
#define FLASH_SIZE 0x400000
#define FLASH_PROGRAMMABLE FLASH_SIZE
#define SECTOR_SIZE 0x1000
#define BLOCK_SIZE 0x1000
#define KEYS_OFFSET 0x3B000
#define RECORD_OFFSET 0x3C000
#define RECORD_SIZE 0x4000
#define PRIMARY_OFFSET 0x40000
#define SECONDARY_OFFSET 0x180000
#define SLOT_SIZE 0x140000
#define IMAGE_SIZE 0x13D000
#define STORAGE_OFFSET 0x2C0000
#define STORAGE_SIZE 0x100000
#define SEED_OFFSET 0x3C0000
#define SEED_SIZE 0x8000

#define RAM_ADDRESS 0x20000000
#define RAM_SIZE 0x82000
#define STACK_SIZE 0x10000

#define SERIAL_LINES 1
#define WATCHDOG_MS 8000
