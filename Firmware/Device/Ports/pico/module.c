// UART0, for a Wi-Fi or Bluetooth module.
#include "cortex-m.h"

#if HAS_MODULE_UART

#include "hardware/gpio.h"
#include "hardware/uart.h"

enum { PIN_TX, PIN_RX, PIN_CTS, PIN_RTS };

bool chip_module_start(uint32_t baud) {
  if (baud == 0) return false;
  uart_init(uart0, baud);
  uart_set_hw_flow(uart0, true, true);
  gpio_pull_up(PIN_RX);
  gpio_pull_down(PIN_CTS);
  for (uint32_t pin = PIN_TX; pin <= PIN_RTS; pin++) gpio_set_function(pin, GPIO_FUNC_UART);
  enable_interrupt(UART0_IRQ);
  return true;
}

bool chip_module_receive(uint8_t *byte) {
  if (!uart_is_readable(uart0)) return false;
  *byte = (uint8_t)uart0_hw->dr;
  return true;
}

bool chip_module_send(uint8_t byte) {
  if (!uart_is_writable(uart0)) return false;
  uart0_hw->dr = byte;
  return true;
}

void chip_module_listen(bool can_receive, bool has_more) {
  // The timeout interrupt announces bytes that stay below the FIFO's threshold.
  uint32_t receiving = UART_UARTIMSC_RXIM_BITS | UART_UARTIMSC_RTIM_BITS;
  uart0_hw->imsc = (can_receive ? receiving : 0) | (has_more ? UART_UARTIMSC_TXIM_BITS : 0);
}

void module_uart_interrupt(void) { module_uart_exchange(); }

#endif
