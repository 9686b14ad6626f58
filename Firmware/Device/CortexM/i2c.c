// What the I2C controllers of the chips cannot all do, on plain pins. Sections are those of the specification UM10204.
#include "cortex-m.h"

enum { PAUSE_ROUNDS_PER_MHZ = 5, STRETCH_MS_MAX = 10 };

// Waits for half a clock period. That is at least 10 microseconds, because a round takes two cycles or more. I2C has no
// lowest speed.
static void pause_briefly(void) {
  uint32_t rounds = PAUSE_ROUNDS_PER_MHZ * chip_cycles_per_microsecond();
  for (volatile uint32_t round = 0; round < rounds; round++) {
  }
}

// Pulls a line low, or stops driving it, so that its pull-up resistor can raise it.
static void set_line(uint32_t pin, bool is_high) {
  port_pin_configure(pin, !is_high);
  if (is_high) port_pin_pull(pin, true);
  pause_briefly();
}

// Releases the clock line. Returns false if a device holds it low for too long (3.1.9).
static bool raise_clock(uint32_t clock_pin) {
  uint64_t deadline = port_milliseconds() + STRETCH_MS_MAX;
  set_line(clock_pin, true);
  if (port_pin_read(clock_pin)) return true;
  while (!port_pin_read(clock_pin))
    if (port_milliseconds() > deadline) return false;
  pause_briefly();
  return true;
}

// This is the "bus clear" of 3.1.16.
void i2c_clear_bus(uint32_t clock_pin, uint32_t data_pin) {
  set_line(clock_pin, true);
  set_line(data_pin, true);
  for (int pulse = 0; pulse < 9 && !port_pin_read(data_pin); pulse++) {
    set_line(clock_pin, false);
    set_line(clock_pin, true);
  }
}

bool i2c_probe(uint32_t clock_pin, uint32_t data_pin, uint8_t address) {
  i2c_clear_bus(clock_pin, data_pin);
  // A data line that stays low would look like an acknowledgment from every address.
  if (!port_pin_read(clock_pin) || !port_pin_read(data_pin)) return false;

  // The start condition is followed by the address, a 0 for writing, and a released line for the acknowledgment.
  set_line(data_pin, false);
  uint32_t bits = (uint32_t)address << 2 | 1;
  bool is_clocked = true;
  for (int index = 8; index >= 0 && is_clocked; index--) {
    set_line(clock_pin, false);
    set_line(data_pin, bits >> index & 1);
    is_clocked = raise_clock(clock_pin);
  }
  bool is_acknowledged = is_clocked && !port_pin_read(data_pin);

  // In the stop condition, the data line rises while the clock is high.
  set_line(clock_pin, false);
  set_line(data_pin, false);
  raise_clock(clock_pin);
  set_line(data_pin, true);
  return is_acknowledged;
}
