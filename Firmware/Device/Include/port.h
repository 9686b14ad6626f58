// What the firmware needs of a chip and its board. A folder of Ports implements all of it; nothing else touches hardware.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Such as "mps2-an386".
const char *port_name(void);

// Time

// Since the reset. Must be called at least once per watchdog interval.
uint64_t port_milliseconds(void);
// Sleeps until that time or an interrupt. Returns at once if there was an interrupt since the last call.
void port_sleep(uint64_t until);

// Resets

enum { RESET_POWER, RESET_REQUESTED, RESET_WATCHDOG, RESET_FAULT };
typedef struct {
  uint32_t cause;
  // Where the program was, and where that function returns to; 0 if unknown, as after a stack overflow.
  uint32_t address, caller;
  // The processor's description of a fault.
  uint32_t status;
  // Size of an allocation that had failed; 0 if none.
  uint32_t refused;
} port_reset_report;

// The watchdog runs from the reset on. The board is reset if it is not fed for this many milliseconds.
uint32_t port_watchdog_interval(void);
void port_feed_watchdog(void);
_Noreturn void port_reset(void);
port_reset_report port_last_reset(void);
// For the bootloader: starts the program whose vector table is at this offset of the flash.
_Noreturn void port_start_image(uint32_t offset);

// Serial lines

enum { SERIAL_CONSOLE, SERIAL_LINK };
// Returns how many bytes there were; does not wait.
size_t port_serial_read(uint32_t line, uint8_t *bytes, size_t count);
// Waits while the buffer is full. Drops the bytes if the line does not take any.
void port_serial_write(uint32_t line, const uint8_t *bytes, size_t count);

// NOR flash. Callers check the range. The bootloader and its keys cannot be changed.

uint32_t port_flash_size(void);
uint32_t port_flash_sector_size(void);
void port_flash_read(uint32_t offset, void *bytes, size_t count);
bool port_flash_write(uint32_t offset, const void *bytes, size_t count);
bool port_flash_erase(uint32_t offset);

// Ethernet

// Returns false if the board has none.
bool port_ethernet_start(uint8_t address[6]);
// The next frame without its checksum; 0 if there is none. Longer frames are dropped.
size_t port_ethernet_receive(uint8_t *frame, size_t capacity);
bool port_ethernet_send(const uint8_t *frame, size_t count);

// Pins, numbered from 0. Callers check the range.

uint32_t port_pin_count(void);
// These return false if the pin cannot do that. A pin that becomes an output starts with the level that was last written
// while it was an input, or else low.
bool port_pin_configure(uint32_t pin, bool is_output);
bool port_pin_write(uint32_t pin, bool is_high);
bool port_pin_read(uint32_t pin);

// Whatever the chip has that is hard to predict or differs between boards. It is only added to the seed in flash.
void port_noise(uint8_t bytes[16]);

// Memory, in bytes. The port gives its free RAM to Firmware/Board/heap.c.

size_t port_heap_size(void);
size_t port_stack_peak(void);
size_t heap_used(void);
size_t heap_peak(void);
// Unlike Swift's allocation, it returns NULL if there is no room.
void *malloc(size_t size);
