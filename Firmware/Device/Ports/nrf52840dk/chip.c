// Clocks, watchdog, random numbers, and the UART that the debug probe shows as a serial port.
#include "nrf.h"

enum { TICKS_PER_SECOND = 32768, COUNTER_MASK = 0xFFFFFF };

static uint64_t ticks;
static bool is_sending;

static void start_time(void) {
  // LFCLKSTAT cannot be used here: after a software reset, the watchdog keeps a clock running that the RTC does not
  // get.
  if (!CLOCK_LFCLKRUN) {
    CLOCK_LFCLKSRC = CLOCK_LFCLKSRC_SRC_Xtal;
    CLOCK_TASKS_LFCLKSTART = 1;
  }
  RTC1_TASKS_START = 1;
  ticks = RTC1_COUNTER;
  RTC1_INTENSET = RTC1_INTENSET_COMPARE0;
  enable_interrupt(RTC1_IRQn);
  // The internal oscillator is not exact enough for a UART.
  CLOCK_TASKS_HFCLKSTART = 1;
  await_set(&CLOCK_EVENTS_HFCLKSTARTED, 1, 10);
}

// Starts the watchdog unless it is running, and feeds it. The watchdog keeps running across a software reset, and
// cannot be configured while it runs.
static void start_watchdog(void) {
  WDT_INTENSET = WDT_INTENSET_TIMEOUT;
  if (!WDT_RUNSTATUS) {
    WDT_CRV = WATCHDOG_MS / 1000 * TICKS_PER_SECOND;
    WDT_RREN = WDT_RREN_RR0;
    WDT_TASKS_START = 1;
  }
  port_feed_watchdog();
  enable_interrupt(WDT_IRQn);
}

static void start_serial(void) {
  if (UART0_ENABLE != UART0_ENABLE_ENABLE_Enabled) {
    pin_drive(PIN_TX, true);
    port_pin_pull(PIN_RX, true);
    UART0_PSEL_TXD = PIN_TX;
    UART0_PSEL_RXD = PIN_RX;
    UART0_BAUDRATE = UART0_BAUDRATE_BAUDRATE_Baud115200;
    UART0_ENABLE = UART0_ENABLE_ENABLE_Enabled;
    UART0_TASKS_STARTRX = 1;
    UART0_TASKS_STARTTX = 1;
  } else {
    // This lets the UART finish sending the bootloader's last byte.
    delay(1);
  }
  UART0_EVENTS_TXDRDY = 0;
  UART0_INTENSET = UART0_INTENSET_RXDRDY | UART0_INTENSET_TXDRDY;
  enable_interrupt(UART0_UARTE0_IRQn);
}

// Returns whether the watchdog caused the last reset, and clears the reset reasons. This is needed because the
// watchdog's interrupt cannot preempt a handler that hangs.
bool chip_was_reset_by_watchdog(void) {
  // By erratum 136, the RESET pin can also set the bits of other reasons.
  bool was_watchdog = (POWER_RESETREAS & (POWER_RESETREAS_DOG | POWER_RESETREAS_RESETPIN)) == POWER_RESETREAS_DOG;
  POWER_RESETREAS = ~0u;
  return was_watchdog;
}

void chip_start(void) {
  NVMC_ICACHECNF = NVMC_ICACHECNF_CACHEEN;
  start_time();
  start_watchdog();
  start_serial();
  flash_start();
}

void chip_interrupt(uint32_t number) {
#if HAS_MODULE_UART
  if (number == UARTE1_IRQn) return module_uart_interrupt();
#endif
  if (number == RTC1_IRQn) {
    RTC1_EVENTS_COMPARE = 0;
    return;
  }
  if (UART0_EVENTS_TXDRDY) {
    UART0_EVENTS_TXDRDY = 0;
    is_sending = false;
  }
  serial_exchange(SERIAL_CONSOLE);
}

uint64_t port_milliseconds(void) {
  ticks += (RTC1_COUNTER - (uint32_t)ticks) & COUNTER_MASK;
  return ticks * 1000 / TICKS_PER_SECOND;
}

void chip_wake_after(uint32_t milliseconds) {
  RTC1_CC = (RTC1_COUNTER + milliseconds * TICKS_PER_SECOND / 1000 + 1) & COUNTER_MASK;
}

void port_feed_watchdog(void) { WDT_RR = WDT_RR_RR_Reload; }

void port_noise(uint8_t bytes[16]) {
  RNG_CONFIG = RNG_CONFIG_DERCEN;
  RNG_TASKS_START = 1;
  for (int i = 0; i < 16; i++) {
    RNG_EVENTS_VALRDY = 0;
    await_set(&RNG_EVENTS_VALRDY, 1, 10);
    bytes[i] = (uint8_t)RNG_VALUE;
  }
  RNG_TASKS_STOP = 1;
}

bool chip_serial_receive(uint32_t line, uint8_t *byte) {
  (void)line;
  if (!UART0_EVENTS_RXDRDY) return false;
  // The event is cleared first, because reading the byte brings in the next byte and its event.
  UART0_EVENTS_RXDRDY = 0;
  *byte = (uint8_t)UART0_RXD;
  return true;
}

bool chip_serial_send(uint32_t line, uint8_t byte) {
  (void)line;
  if (is_sending) return false;
  is_sending = true;
  UART0_TXD = byte;
  return true;
}

void chip_serial_listen(uint32_t line, bool can_receive, bool has_more) {
  (void)line, (void)has_more;
  if (can_receive) UART0_INTENSET = UART0_INTENSET_RXDRDY;
  else UART0_INTENCLR = UART0_INTENCLR_RXDRDY;
}
