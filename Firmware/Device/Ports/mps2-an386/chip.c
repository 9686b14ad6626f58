#include "registers.h"

void chip_start(void) {
  time_start();
  serial_start();
}

void chip_interrupt(uint32_t number) {
#if HAS_MODULE_UART
  if (number == IRQ_UART2_RX || number == IRQ_UART2_TX) return module_uart_interrupt();
#endif
  if (number == IRQ_TIMER1) timer_interrupt();
  else if (number == IRQ_ETHERNET) ethernet_interrupt();
  else serial_interrupt();
}
