// The UART of a Wi-Fi or Bluetooth module, with a ring buffer for each direction.
#include "cortex-m.h"

#if HAS_MODULE_UART

// A step is copied with interrupts masked, in less time than the console's UART can hold what arrives.
enum { INCOMING_SIZE = 4096, OUTGOING_SIZE = 2048, STEP_SIZE = 64 };

static uint8_t incoming[INCOMING_SIZE], outgoing[OUTGOING_SIZE];
// These are total counts of bytes. They are used only by the interrupt handler, or with interrupts masked.
static uint32_t received, read, written, sent;
static bool is_open;

// A byte for which there is no room stays in the UART, which then stops the module with RTS.
void module_uart_exchange(void) {
  while (received - read < INCOMING_SIZE && chip_module_receive(&incoming[received % INCOMING_SIZE])) {
    received++;
    was_interrupted = true;
  }
  while (sent != written && chip_module_send(outgoing[sent % OUTGOING_SIZE])) sent++;
  chip_module_listen(received - read < INCOMING_SIZE, sent != written);
}

bool port_module_uart_open(uint32_t baud) {
  mask_interrupts();
  read = received;
  sent = written;
  is_open = chip_module_start(baud);
  if (is_open) module_uart_exchange();
  unmask_interrupts();
  return is_open;
}

size_t port_module_uart_read(uint8_t *bytes, size_t count) {
  size_t done = 0;
  for (bool has_more = is_open; has_more && done < count;) {
    mask_interrupts();
    for (int step = 0; step < STEP_SIZE && done < count && read != received; step++)
      bytes[done++] = incoming[read++ % INCOMING_SIZE];
    module_uart_exchange();
    has_more = read != received;
    if (has_more) was_interrupted = true;
    unmask_interrupts();
  }
  return done;
}

size_t port_module_uart_write(const uint8_t *bytes, size_t count) {
  size_t done = 0;
  for (bool has_room = is_open; has_room && done < count;) {
    mask_interrupts();
    for (int step = 0; step < STEP_SIZE && done < count && written - sent < OUTGOING_SIZE; step++)
      outgoing[written++ % OUTGOING_SIZE] = bytes[done++];
    module_uart_exchange();
    has_room = written - sent < OUTGOING_SIZE;
    unmask_interrupts();
  }
  return done;
}

#endif
