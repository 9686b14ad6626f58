// ST NUCLEO-H753ZI. Its flash has 16 sectors of 128 KiB: the bootloader, six for the image, a spare one, six for the next
// image, and two for a journal that holds everything else. flash.c maps these offsets to them.
#pragma once

#define BOARD_NAME "nucleo-h753zi"
#define BOARD_FILE FILE_BIN

#define FLASH_ADDRESS 0x08000000
#define FLASH_SIZE 0x31A000
#define FLASH_PROGRAMMABLE 0x100000
#define SECTOR_SIZE 0x1000
#define BLOCK_SIZE 0x20000
#define KEYS_OFFSET 0x1F000
#define PRIMARY_OFFSET 0x20000
#define SECONDARY_OFFSET 0x200000
#define SLOT_SIZE 0xE1000
#define IMAGE_SIZE 0xC0000
#define RECORD_OFFSET 0x300000
#define RECORD_SIZE 0x2000
#define SEED_OFFSET 0x302000
#define SEED_SIZE 0x2000
#define STORAGE_OFFSET 0x304000
#define STORAGE_SIZE 0x16000

// The stack is in DTCM. The data cache never holds DTCM, so the report of a crash beside it survives the reset.
// The variables are in AXI SRAM.
#define STACK_ADDRESS 0x20000000
#define STACK_SIZE 0x18000
#define RAM_ADDRESS 0x24000000
#define RAM_SIZE 0x80000

#define SERIAL_LINES 1
#define WATCHDOG_MS 8000
