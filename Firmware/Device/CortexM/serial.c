// Serial lines on UARTs, with a ring buffer for each direction.
#include "cortex-m.h"

// A step is copied with interrupts masked, in less time than a UART can hold what arrives.
enum { RING_SIZE = 4096, STEP_SIZE = 64, STALL_MS = 200 };

// A ring buffer with the total counts of bytes written and read. It is used only by the interrupt handler, or with
// interrupts masked.
typedef struct {
  uint32_t written, read;
  uint8_t bytes[RING_SIZE];
} ring;

static ring incoming[SERIAL_LINES], outgoing[SERIAL_LINES];
// The position of `outgoing` at which the line last stalled, plus 1.
static uint32_t stalled_at[SERIAL_LINES];

static uint32_t used_bytes(const ring *r) { return r->written - r->read; }

// Moves bytes between the UART and the line's rings. A byte for which there is no room stays in the UART, which makes
// an emulator wait.
void serial_exchange(uint32_t line) {
  ring *in = &incoming[line], *out = &outgoing[line];
  while (used_bytes(in) < RING_SIZE && chip_serial_receive(line, &in->bytes[in->written % RING_SIZE])) {
    in->written++;
    was_interrupted = true;
  }
  while (used_bytes(out) > 0 && chip_serial_send(line, out->bytes[out->read % RING_SIZE])) out->read++;
  chip_serial_listen(line, used_bytes(in) < RING_SIZE, used_bytes(out) > 0);
}

size_t port_serial_read(uint32_t line, uint8_t *bytes, size_t count) {
  ring *in = &incoming[line];
  size_t done = 0;
  for (bool has_more = true; has_more && done < count;) {
    mask_interrupts();
    size_t start = done;
    while (done < count && done - start < STEP_SIZE && used_bytes(in) > 0)
      bytes[done++] = in->bytes[in->read++ % RING_SIZE];
    if (done > start) serial_exchange(line);
    has_more = used_bytes(in) > 0;
    if (has_more) was_interrupted = true;
    unmask_interrupts();
  }
  return done;
}

// Waits until the line has sent the byte at position `from` of its outgoing ring, and returns false if it has stalled.
// A line that has stalled is not waited for again until it has sent a byte.
static bool await_progress(uint32_t line, uint32_t from) {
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
    for (int step = 0; step < STEP_SIZE && count > 0 && used_bytes(out) < RING_SIZE; step++, count--)
      out->bytes[out->written++ % RING_SIZE] = *bytes++;
    bool is_full = used_bytes(out) == RING_SIZE;
    uint32_t from = out->read;
    serial_exchange(line);
    unmask_interrupts();
    if (count > 0 && is_full && !await_progress(line, from)) return;
  }
}

void serial_drain(void) {
  for (uint32_t line = 0; line < SERIAL_LINES; line++) {
    const volatile ring *out = &outgoing[line];
    for (uint32_t from = out->read; from != out->written && await_progress(line, from);) from = out->read;
  }
}
