// The I2C specification's "bus clear" (UM10204, 3.1.16).
#include "cortex-m.h"

// Stops driving a line, so that its pull-up resistor can raise it.
static void release_line(uint32_t pin) {
  port_pin_configure(pin, false);
  port_pin_pull(pin, true);
  delay(1);
}

void i2c_clear_bus(uint32_t clock_pin, uint32_t data_pin) {
  release_line(clock_pin);
  release_line(data_pin);
  for (int pulse = 0; pulse < 9 && !port_pin_read(data_pin); pulse++) {
    port_pin_configure(clock_pin, true);
    delay(1);
    release_line(clock_pin);
  }
}
