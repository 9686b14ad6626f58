// UARTE1, for a Wi-Fi or Bluetooth module. It works only by DMA, so each byte is a transfer of its own.
#include "nrf.h"

#if HAS_MODULE_UART

static volatile uint8_t received_byte, sent_byte;
static bool is_sending;

// Returns the value of the register BAUDRATE, or 0 if the port does not support that speed.
static uint32_t speed_setting(uint32_t baud) {
  switch (baud) {
    case 115200: return UARTE1_BAUDRATE_BAUDRATE_Baud115200;
    case 230400: return UARTE1_BAUDRATE_BAUDRATE_Baud230400;
    case 460800: return UARTE1_BAUDRATE_BAUDRATE_Baud460800;
    case 921600: return UARTE1_BAUDRATE_BAUDRATE_Baud921600;
    case 1000000: return UARTE1_BAUDRATE_BAUDRATE_Baud1M;
    default: return 0;
  }
}

bool chip_module_start(uint32_t baud) {
  if (speed_setting(baud) == 0) return false;
  UARTE1_BAUDRATE = speed_setting(baud);
  if (UARTE1_ENABLE == UARTE1_ENABLE_ENABLE_Enabled) return true;
  pin_drive(PIN_MODULE_TX, true);
  pin_drive(PIN_MODULE_RTS, true);
  port_pin_pull(PIN_MODULE_RX, true);
  port_pin_pull(PIN_MODULE_CTS, false);
  UARTE1_PSEL_TXD = PIN_MODULE_TX;
  UARTE1_PSEL_RXD = PIN_MODULE_RX;
  UARTE1_PSEL_RTS = PIN_MODULE_RTS;
  UARTE1_PSEL_CTS = PIN_MODULE_CTS;
  UARTE1_CONFIG = UARTE1_CONFIG_HWFC;
  UARTE1_ENABLE = UARTE1_ENABLE_ENABLE_Enabled;
  UARTE1_TXD_PTR = (uintptr_t)&sent_byte;
  UARTE1_TXD_MAXCNT = 1;
  UARTE1_RXD_PTR = (uintptr_t)&received_byte;
  UARTE1_RXD_MAXCNT = 1;
  UARTE1_INTENSET = UARTE1_INTENSET_ENDTX;
  UARTE1_TASKS_STARTRX = 1;
  enable_interrupt(UARTE1_IRQn);
  return true;
}

bool chip_module_receive(uint8_t *byte) {
  if (!UARTE1_EVENTS_ENDRX) return false;
  UARTE1_EVENTS_ENDRX = 0;
  *byte = received_byte;
  // Between two transfers, bytes wait in the UART's FIFO.
  UARTE1_TASKS_STARTRX = 1;
  return true;
}

bool chip_module_send(uint8_t byte) {
  if (is_sending) return false;
  is_sending = true;
  sent_byte = byte;
  synchronize();
  UARTE1_TASKS_STARTTX = 1;
  return true;
}

void chip_module_listen(bool can_receive, bool has_more) {
  (void)has_more;
  if (can_receive) UARTE1_INTENSET = UARTE1_INTENSET_ENDRX;
  else UARTE1_INTENCLR = UARTE1_INTENCLR_ENDRX;
}

void module_uart_interrupt(void) {
  if (UARTE1_EVENTS_ENDTX) {
    UARTE1_EVENTS_ENDTX = 0;
    is_sending = false;
  }
  module_uart_exchange();
}

#endif
