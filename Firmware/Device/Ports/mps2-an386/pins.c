// Pins 0 to 7: the LEDs of the configuration controller; 8, 9: the user LEDs; 10, 11: the buttons; 12 to 27: GPIO 0.
#include "registers.h"

#define CONTROLLER_LEDS REGISTER(0x4002F004)
#define USER_LEDS REGISTER(0x40028000)
#define BUTTONS REGISTER(0x40028008)
#define GPIO_DATA REGISTER(0x40010000)
#define GPIO_OUTPUT REGISTER(0x40010004)
#define GPIO_DIRECTION_SET REGISTER(0x40010010)
#define GPIO_DIRECTION_CLEAR REGISTER(0x40010014)

enum { FIRST_USER_LED = 8, FIRST_BUTTON = 10, FIRST_GPIO = 12, PINS = 28 };

// One bit per pin. QEMU does not model the GPIO block, so its registers cannot be read back.
static uint32_t outputs = (1u << FIRST_BUTTON) - 1, levels;

uint32_t port_pin_count(void) { return PINS; }

bool port_pin_configure(uint32_t pin, bool is_output) {
  if (pin < FIRST_GPIO) return is_output == (pin < FIRST_BUTTON);
  outputs = (outputs & ~(1u << pin)) | (uint32_t)is_output << pin;
  if (is_output) GPIO_DIRECTION_SET = 1u << (pin - FIRST_GPIO);
  else GPIO_DIRECTION_CLEAR = 1u << (pin - FIRST_GPIO);
  if (!is_output) port_pin_write(pin, false);
  return true;
}

bool port_pin_write(uint32_t pin, bool is_high) {
  levels = (levels & ~(1u << pin)) | (uint32_t)is_high << pin;
  CONTROLLER_LEDS = levels & 0xFF;
  USER_LEDS = levels >> FIRST_USER_LED & 3;
  GPIO_OUTPUT = levels >> FIRST_GPIO;
  return outputs >> pin & 1;
}

bool port_pin_read(uint32_t pin) {
  uint32_t inputs = (BUTTONS & 3) << FIRST_BUTTON | GPIO_DATA << FIRST_GPIO;
  return ((levels & outputs) | (inputs & ~outputs)) >> pin & 1;
}
