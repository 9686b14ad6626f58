// Clocks, time, watchdog and flash, implemented with the pico-sdk.
#include <string.h>

#include "cortex-m.h"
#include "hardware/flash.h"
#include "hardware/structs/rosc.h"
#include "hardware/timer.h"
#include "hardware/watchdog.h"
#include "pico/runtime.h"
#include "tusb.h"

#define ALARM_IRQ TIMER_ALARM_IRQ_NUM(timer_hw, 0)

void panic(const char *format, ...) {
  (void)format;
  __builtin_trap();
}

void chip_start(void) {
  runtime_run_initializers();
  watchdog_enable(WATCHDOG_MS, true);
  timer_hw->inte = 1;
  enable_interrupt(ALARM_IRQ);
}

void chip_interrupt(uint32_t number) {
#if HAS_MODULE_UART
  if (number == UART0_IRQ) return module_uart_interrupt();
#endif
  if (number == ALARM_IRQ) {
    timer_hw->intr = 1;
  } else {
    tud_int_handler(0);
    was_interrupted |= tud_task_event_ready();
  }
}

bool chip_was_reset_by_watchdog(void) { return watchdog_enable_caused_reboot(); }
// Resets the chip with the watchdog, because the processor's own reset request would leave the pins as they are.
void chip_reset(void) { watchdog_reboot(0, 0, 0); }
uint32_t chip_cycles_per_microsecond(void) { return SYS_CLK_HZ / 1000000; }
void port_feed_watchdog(void) { watchdog_update(); }
uint64_t port_milliseconds(void) { return time_us_64() / 1000; }
void chip_wake_after(uint32_t milliseconds) { timer_hw->alarm[0] = time_us_32() + milliseconds * 1000; }

void port_noise(uint8_t bytes[16]) {
  for (int bit = 0; bit < 16 * 8; bit++) {
    busy_wait_us_32(10);
    bytes[bit / 8] = (uint8_t)(bytes[bit / 8] << 1 | (rosc_hw->randombit & 1));
  }
}

void port_flash_read(uint32_t offset, void *bytes, size_t count) { memcpy(bytes, (const void *)(FLASH_ADDRESS + offset), count); }

// Programs the bytes, and returns whether they read back correctly. The SDK programs whole pages, so the rest of a page
// is filled with 0xFF, which changes nothing. Interrupts are masked, because their handlers are in the flash.
bool port_flash_write(uint32_t offset, const void *bytes, size_t count) {
  for (size_t done = 0, part; done < count; done += part) {
    uint8_t page[FLASH_PAGE_SIZE];
    size_t start = (offset + done) % sizeof page;
    part = MIN(count - done, sizeof page - start);
    memset(page, 0xFF, sizeof page);
    memcpy(page + start, (const uint8_t *)bytes + done, part);
    mask_interrupts();
    flash_range_program(offset + done - start, page, sizeof page);
    unmask_interrupts();
  }
  return memcmp((const void *)(FLASH_ADDRESS + offset), bytes, count) == 0;
}

bool port_flash_erase(uint32_t offset) {
  mask_interrupts();
  flash_range_erase(offset, SECTOR_SIZE);
  unmask_interrupts();
  return true;
}
