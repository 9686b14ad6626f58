// UART 0 (console) and UART 1 (link), 115200 baud, 8N1.
#include "registers.h"

#define UART_DATA(n) REGISTER(0x40004000 + (n) * 0x1000)
#define UART_STATE(n) REGISTER(0x40004004 + (n) * 0x1000)
#define UART_CONTROL(n) REGISTER(0x40004008 + (n) * 0x1000)
#define UART_CLEAR(n) REGISTER(0x4000400C + (n) * 0x1000)
#define UART_DIVIDER(n) REGISTER(0x40004010 + (n) * 0x1000)

enum { BAUD = 115200, STATE_SENDING = 1, STATE_RECEIVED = 2, BOTH_WAYS_WITH_INTERRUPTS = 15 };

bool chip_serial_receive(uint32_t line, uint8_t *byte) {
  if (!(UART_STATE(line) & STATE_RECEIVED)) return false;
  *byte = (uint8_t)UART_DATA(line);
  return true;
}

bool chip_serial_send(uint32_t line, uint8_t byte) {
  if (UART_STATE(line) & STATE_SENDING) return false;
  UART_DATA(line) = byte;
  return true;
}

// Does nothing. This UART raises its interrupts only once for each byte, so they can stay enabled.
void chip_serial_listen(uint32_t line, bool can_receive, bool has_more) { (void)line, (void)can_receive, (void)has_more; }

void uart_clear_interrupts(uint32_t number) { UART_CLEAR(number) = 3; }

void uart_start(uint32_t number, uint32_t baud) {
  UART_DIVIDER(number) = CLOCK_HZ / baud;
  UART_CONTROL(number) = BOTH_WAYS_WITH_INTERRUPTS;
  // QEMU offers the next byte only after a read.
  (void)UART_DATA(number);
}

void serial_interrupt(void) {
  for (uint32_t line = 0; line < SERIAL_LINES; line++) {
    // The interrupts are cleared first, or that of a byte that arrives during the exchange would be lost.
    uart_clear_interrupts(line);
    serial_exchange(line);
  }
}

void serial_start(void) {
  for (uint32_t line = 0; line < SERIAL_LINES; line++) uart_start(line, BAUD);
  serial_interrupt();
  for (uint32_t number = IRQ_UART0_RX; number <= IRQ_UART1_TX; number++) enable_interrupt(number);
}
