// USART2, on the connector CN9, for a Wi-Fi or Bluetooth module.
#include "stm32.h"

#if HAS_MODULE_UART

enum { FUNCTION_USART2 = 7, DIVIDER_MIN = 16, DIVIDER_MAX = 0xFFFF };

bool chip_module_start(uint32_t baud) {
  uint32_t divider = baud == 0 ? 0 : (CLOCK_HZ + baud / 2) / baud;
  if (divider < DIVIDER_MIN || divider > DIVIDER_MAX) return false;
  enable_clock(&RCC_APB1LENR, RCC_APB1LENR_USART2EN);
  // The speed, the flow control and the FIFOs can be set only while the USART is off.
  USART2_CR1 = 0;
  USART2_BRR = divider;
  USART2_CR3 = USART_CR3_RTSE | USART_CR3_CTSE;
  USART2_CR1 = USART_CR1_FIFOEN;
  port_pin_pull(PIN_MODULE_RX, true);
  port_pin_pull(PIN_MODULE_CTS, false);
  for (uint32_t pin = PIN_MODULE_CTS; pin <= PIN_MODULE_RX; pin++) pin_connect(pin, FUNCTION_USART2, false);
  chip_module_listen(true, false);
  enable_interrupt(USART2_IRQn);
  return true;
}

bool chip_module_receive(uint8_t *byte) {
  if (USART2_ISR & USART_ISR_ORE) USART2_ICR = USART_ICR_ORECF;
  if (!(USART2_ISR & USART_ISR_RXNE_RXFNE)) return false;
  *byte = (uint8_t)USART2_RDR;
  return true;
}

bool chip_module_send(uint8_t byte) {
  if (!(USART2_ISR & USART_ISR_TXE_TXFNF)) return false;
  USART2_TDR = byte;
  return true;
}

void chip_module_listen(bool can_receive, bool has_more) {
  uint32_t interrupts = (can_receive ? USART_CR1_RXNEIE_RXFNEIE : 0) | (has_more ? USART_CR1_TXEIE_TXFNFIE : 0);
  USART2_CR1 = USART_CR1_FIFOEN | USART_CR1_UE | USART_CR1_RE | USART_CR1_TE | interrupts;
}

void module_uart_interrupt(void) { module_uart_exchange(); }

#endif
