// UART 2, for a Wi-Fi or Bluetooth module. It has no RTS and CTS, but QEMU offers a byte only once the last one is read.
#include "registers.h"

#if HAS_MODULE_UART

enum { UART = 2 };

bool chip_module_start(uint32_t baud) {
  // The divider must be at least 16.
  if (baud == 0 || CLOCK_HZ / baud < 16) return false;
  uart_start(UART, baud);
  enable_interrupt(IRQ_UART2_RX);
  enable_interrupt(IRQ_UART2_TX);
  return true;
}

bool chip_module_receive(uint8_t *byte) { return chip_serial_receive(UART, byte); }
bool chip_module_send(uint8_t byte) { return chip_serial_send(UART, byte); }
void chip_module_listen(bool can_receive, bool has_more) { chip_serial_listen(UART, can_receive, has_more); }

void module_uart_interrupt(void) {
  uart_clear_interrupts(UART);
  module_uart_exchange();
}

#endif
