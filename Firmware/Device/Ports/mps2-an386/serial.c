// UART 0 (console) and UART 1 (link), 115200 baud, 8N1, with a ring buffer for each direction.
#include "registers.h"

#define UART_DATA(n) REGISTER(0x40004000 + (n) * 0x1000)
#define UART_STATE(n) REGISTER(0x40004004 + (n) * 0x1000)
#define UART_CONTROL(n) REGISTER(0x40004008 + (n) * 0x1000)
#define UART_CLEAR(n) REGISTER(0x4000400C + (n) * 0x1000)
#define UART_DIVIDER(n) REGISTER(0x40004010 + (n) * 0x1000)

enum {
  LINES = 2,
  BAUD = 115200,
  RING_SIZE = 4096,
  STALL_MS = 200,
  STATE_SENDING = 1,
  STATE_RECEIVED = 2,
  BOTH_WAYS_WITH_INTERRUPTS = 15,
};

// Used only by the interrupt handler, or with interrupts masked.
typedef struct {
  uint32_t written, read;
  uint8_t bytes[RING_SIZE];
} ring;

static ring incoming[LINES], outgoing[LINES];
// The position of `outgoing` at which the line last stalled, plus 1.
static uint32_t stalled_at[LINES];

static uint32_t filled(const ring *r) { return r->written - r->read; }

// A byte for which there is no room stays in the UART, which makes an emulator wait.
static void exchange(uint32_t line) {
  ring *in = &incoming[line], *out = &outgoing[line];
  while (filled(in) < RING_SIZE && UART_STATE(line) & STATE_RECEIVED) {
    in->bytes[in->written++ % RING_SIZE] = (uint8_t)UART_DATA(line);
    was_interrupted = true;
  }
  while (filled(out) > 0 && !(UART_STATE(line) & STATE_SENDING)) UART_DATA(line) = out->bytes[out->read++ % RING_SIZE];
}

void serial_interrupt(void) {
  for (uint32_t line = 0; line < LINES; line++) {
    // First, or the interrupt of a byte that arrives meanwhile is lost.
    UART_CLEAR(line) = 3;
    exchange(line);
  }
}

void serial_start(void) {
  for (uint32_t line = 0; line < LINES; line++) {
    UART_DIVIDER(line) = CLOCK_HZ / BAUD;
    UART_CONTROL(line) = BOTH_WAYS_WITH_INTERRUPTS;
    // QEMU offers the next byte only after a read.
    (void)UART_DATA(line);
  }
  serial_interrupt();
  INTERRUPT_ENABLE = 1u << IRQ_UART0_RX | 1u << IRQ_UART0_TX | 1u << IRQ_UART1_RX | 1u << IRQ_UART1_TX;
}

size_t port_serial_read(uint32_t line, uint8_t *bytes, size_t count) {
  ring *in = &incoming[line];
  size_t done = 0;
  mask_interrupts();
  while (done < count && filled(in) > 0) bytes[done++] = in->bytes[in->read++ % RING_SIZE];
  if (done > 0) exchange(line);
  if (filled(in) > 0) was_interrupted = true;
  unmask_interrupts();
  return done;
}

// Waits until the line takes a byte. A line that has stalled is not waited for again until it has moved.
static bool moves(uint32_t line, uint32_t from) {
  const volatile uint32_t *read = &outgoing[line].read;
  uint64_t limit = port_milliseconds() + STALL_MS;
  while (*read == from) {
    if (stalled_at[line] == from + 1 || port_milliseconds() >= limit) {
      stalled_at[line] = from + 1;
      return false;
    }
  }
  return true;
}

void port_serial_write(uint32_t line, const uint8_t *bytes, size_t count) {
  ring *out = &outgoing[line];
  while (count > 0) {
    mask_interrupts();
    for (; count > 0 && filled(out) < RING_SIZE; count--) out->bytes[out->written++ % RING_SIZE] = *bytes++;
    uint32_t from = out->read;
    exchange(line);
    unmask_interrupts();
    if (count > 0 && !moves(line, from)) return;
  }
}

void serial_drain(void) {
  for (uint32_t line = 0; line < LINES; line++) {
    const volatile ring *out = &outgoing[line];
    for (uint32_t from = out->read; from != out->written && moves(line, from);) from = out->read;
  }
}
