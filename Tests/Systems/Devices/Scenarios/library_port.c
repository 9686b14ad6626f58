// A program that links libaether-device.a as one of ESP-IDF would: with another compiler, its own C library, startup code and
// heap, and no bootloader of Aether. It runs on QEMU's machine `virt`, whose RAM is a file that also stands in for flash.
#include <malloc.h>
#include <stdlib.h>
#include <string.h>

#include "port.h"

#define UART ((volatile uint8_t *)0x10000000)
#define TIME ((volatile uint32_t *)0x0200BFF8)
#define ALARM ((volatile uint64_t *)0x02004000)
#define PLIC ((volatile uint32_t *)0x0C000000)
#define FINISHER ((volatile uint32_t *)0x00100000)
#define FLASH ((uint8_t *)0x80400000)

enum { SECTOR = 4096, STORAGE = 64 * SECTOR, SEED = 8 * SECTOR, TICKS = 10000 };
enum { UART_INTERRUPTS = 1, UART_FIFO = 2, UART_STATUS = 5, HAS_BYTE = 1, HAS_ROOM = 0x20, UART_IRQ = 10 };
enum { PLIC_ENABLE = 0x2000 / 4, PLIC_CLAIM = 0x200004 / 4, TIMER_AND_PLIC = 0x880, RESET = 0x7777 };

extern char __heap_start[], __heap_end[];

// Names that ESP-IDF and its components define too. The runtime must use its own.
void arc4random_buf(void *bytes, size_t count) { abort(); }
void sodium_memzero(void *bytes, size_t count) { abort(); }
uint32_t add_atomically(uint32_t *place, uint32_t value) __asm("__atomic_fetch_add_4");
uint32_t add_atomically(uint32_t *place, uint32_t value) { abort(); }

const port_description *port_describe(void) {
  static const port_description layout = {
      .name = "virt", .sector_size = SECTOR, .block_size = SECTOR, .storage = {0, STORAGE}, .seed = {STORAGE, SEED}};
  return &layout;
}

// IS_FAULTY brings in mistakes for the self-test to find.
const char *port_name(void) { return IS_FAULTY ? "another" : "virt"; }

static uint64_t ticks(void) {
  uint32_t high, low;
  do {
    high = TIME[1];
    low = TIME[0];
  } while (high != TIME[1]);
  return (uint64_t)high << 32 | low;
}

uint64_t port_milliseconds(void) { return ticks() / TICKS; }

// Interrupts only end the wait; they have no handlers.
void port_sleep(uint64_t until) {
  *ALARM = until < UINT64_MAX / TICKS ? until * TICKS : UINT64_MAX;
  uint32_t claimed = PLIC[PLIC_CLAIM];
  PLIC[PLIC_CLAIM] = claimed;
  if (!(UART[UART_STATUS] & HAS_BYTE)) __asm volatile("wfi");
}

uint32_t port_watchdog_interval(void) { return 0; }
void port_feed_watchdog(void) {}
port_reset_report port_last_reset(void) { return (port_reset_report){.cause = RESET_POWER}; }

void port_reset(void) {
  *FINISHER = RESET;
  for (;;) {}
}

void _exit(int status) { port_reset(); }

uint32_t port_serial_count(void) { return 1; }

size_t port_serial_read(uint32_t line, uint8_t *bytes, size_t count) {
  size_t done = 0;
  while (done < count && UART[UART_STATUS] & HAS_BYTE) bytes[done++] = UART[0];
  return done;
}

void port_serial_write(uint32_t line, const uint8_t *bytes, size_t count) {
  for (size_t i = 0; i < count; i++) {
    while (!(UART[UART_STATUS] & HAS_ROOM)) {}
    UART[0] = bytes[i];
  }
}

uint32_t port_flash_size(void) { return STORAGE + SEED; }
uint32_t port_flash_sector_size(void) { return SECTOR; }
void port_flash_read(uint32_t offset, void *bytes, size_t count) { memcpy(bytes, FLASH + offset, count); }

bool port_flash_write(uint32_t offset, const void *bytes, size_t count) {
  for (size_t i = 0; i < count; i++) FLASH[offset + i] &= ((const uint8_t *)bytes)[i];
  return true;
}

bool port_flash_erase(uint32_t offset) {
  if (!IS_FAULTY) memset(FLASH + offset, 0xFF, SECTOR);
  return true;
}

// The machine has no pins.
uint32_t port_pin_count(void) { return 0; }
bool port_pin_configure(uint32_t pin, bool is_output) { return false; }
bool port_pin_write(uint32_t pin, bool is_high) { return false; }
bool port_pin_read(uint32_t pin) { return false; }

void port_noise(uint8_t bytes[16]) {
  uint64_t now = ticks();
  memcpy(bytes, &now, sizeof now);
}

size_t port_heap_size(void) { return (size_t)(__heap_end - __heap_start); }
size_t port_stack_peak(void) { return 0; }
size_t heap_used(void) { return mallinfo().uordblks; }
size_t heap_peak(void) { return mallinfo().arena; }

int main(void) {
  // A FIFO that takes 14 bytes at once.
  UART[UART_FIFO] = 0xC1;
  UART[UART_INTERRUPTS] = HAS_BYTE;
  PLIC[UART_IRQ] = 1;
  PLIC[PLIC_ENABLE] = 1 << UART_IRQ;
  __asm volatile("csrs mie, %0" : : "r"(TIMER_AND_PLIC));
  return aether_device_main(0, NULL);
}
