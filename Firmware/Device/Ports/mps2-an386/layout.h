// Arm MPS2 with the image AN386, in QEMU. Its PSRAM stands in for flash.
#pragma once

#define BOARD_NAME "mps2-an386"
#define BOARD_FILE FILE_BIN

#define FLASH_ADDRESS 0x21000000
#define FLASH_SIZE 0x1000000
#define FLASH_PROGRAMMABLE 0x348000
#define SECTOR_SIZE 0x1000
#define BLOCK_SIZE 0x1000
#define KEYS_OFFSET 0x3B000
#define RECORD_OFFSET 0x3C000
#define RECORD_SIZE 0x4000
#define PRIMARY_OFFSET 0x40000
#define SECONDARY_OFFSET 0x140000
#define SLOT_SIZE 0x100000
#define IMAGE_SIZE 0xFD000
#define STORAGE_OFFSET 0x240000
#define STORAGE_SIZE 0x100000
#define SEED_OFFSET 0x340000
#define SEED_SIZE 0x8000

// The firmware uses less than 1 MB of the board's 4 MiB.
#define RAM_ADDRESS 0x20000000
#define RAM_SIZE 0xF0000
#define STACK_SIZE 0x18000

#define SERIAL_LINES 2
#define WATCHDOG_MS 4000
// The watchdog raises the NMI.
#define WATCHDOG_EXCEPTION 2
