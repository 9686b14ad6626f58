// GPIO, ADC, PWM, I2C0 and SPI0. Pins have the numbers of GP0 to GP28.
#include "cortex-m.h"
#include "hardware/adc.h"
#include "hardware/clocks.h"
#include "hardware/gpio.h"
#include "hardware/i2c.h"
#include "hardware/pwm.h"
#include "hardware/spi.h"
#include "hardware/sync.h"

enum { PIN_SDA = 4, PIN_SCL = 5, PIN_MISO = 16, PIN_SCK = 18, PIN_MOSI = 19, PIN_POWER_SAVING = 23, PIN_USB_POWER = 24 };
enum { FIRST_ANALOG = 26, ANALOG_CHANNELS = 3, PULSE_CHANNELS = 4, DIVIDER_MAX = 255 };

// Each PWM channel has its own slice, so that the frequencies are independent.
static const uint8_t pulses[PULSE_CHANNELS] = {6, 8, 10, 14};

uint32_t port_pin_count(void) { return FIRST_ANALOG; }

bool port_pin_is_free(uint32_t pin) {
  uint32_t used = 1 << PIN_SDA | 1 << PIN_SCL | 1 << PIN_MISO | 1 << PIN_SCK | 1 << PIN_MOSI | 1 << PIN_POWER_SAVING | 1 << PIN_USB_POWER;
  for (int channel = 0; channel < PULSE_CHANNELS; channel++) used |= 1u << pulses[channel];
  // The UART of a module has GP0 to GP3.
  if (HAS_MODULE_UART) used |= 0xF;
  return !(used >> pin & 1);
}

// By erratum RP2350-E9, an enabled input buffer leaks enough current to hold a pin that was high at about 2.2 V, against
// a pull-down resistor of more than 8.2 kilohms. That can keep a relay on. So unless a pin is driven or pulled up, its
// buffer is enabled only while it is read.
bool port_pin_configure(uint32_t pin, bool is_output) {
  gpio_set_dir(pin, is_output);
  gpio_set_function(pin, GPIO_FUNC_SIO);
  gpio_set_input_enabled(pin, is_output);
  gpio_disable_pulls(pin);
  if (!is_output) gpio_put(pin, false);
  return true;
}

bool port_pin_pull(uint32_t pin, bool is_up) {
  gpio_set_pulls(pin, is_up, !is_up);
  gpio_set_input_enabled(pin, is_up);
  return true;
}

bool port_pin_write(uint32_t pin, bool is_high) {
  gpio_put(pin, is_high);
  return gpio_is_dir_out(pin);
}

bool port_pin_read(uint32_t pin) {
  // After a reset, the pad of an RP2350 is isolated until it gets a function.
  if (gpio_get_function(pin) == GPIO_FUNC_NULL) {
    gpio_set_function(pin, GPIO_FUNC_SIO);
    gpio_set_input_enabled(pin, false);
  }
  if (pads_bank0_hw->io[pin] & PADS_BANK0_GPIO0_IE_BITS) return gpio_get(pin);
  // An interrupt would give the leak time to raise the pin.
  uint32_t interrupts = save_and_disable_interrupts();
  gpio_set_input_enabled(pin, true);
  busy_wait_at_least_cycles(10);
  bool is_high = gpio_get(pin);
  gpio_set_input_enabled(pin, false);
  restore_interrupts(interrupts);
  return is_high;
}

int32_t port_analog_read(uint32_t channel) {
  if (channel >= ANALOG_CHANNELS) return -1;
  if (!(adc_hw->cs & ADC_CS_EN_BITS)) adc_init();
  adc_gpio_init(FIRST_ANALOG + channel);
  adc_select_input(channel);
  return adc_read();
}

bool port_pulses_set(uint32_t channel, uint32_t hertz, uint32_t duty) {
  if (channel >= PULSE_CHANNELS) return false;
  uint32_t pin = pulses[channel];
  uint32_t slice = pwm_gpio_to_slice_num(pin);
  if (hertz == 0) {
    port_pin_configure(pin, false);
    pwm_set_enabled(slice, false);
    return true;
  }
  uint32_t cycles = clock_get_hz(clk_sys) / hertz;
  uint32_t divider = cycles / 0xFFFF + 1;
  uint32_t period = cycles / divider;
  if (divider > DIVIDER_MAX || period < 2) return false;
  pwm_set_clkdiv_int_frac4(slice, (uint8_t)divider, 0);
  pwm_set_wrap(slice, (uint16_t)(period - 1));
  pwm_set_gpio_level(pin, (uint16_t)((period * duty + 0x7FFF) / 0xFFFF));
  pwm_set_enabled(slice, true);
  gpio_set_function(pin, GPIO_FUNC_PWM);
  return true;
}

// Returns the timeout for an I2C transfer of `count` bytes, which is twice the time that they take, plus 10 ms.
static uint32_t timeout_us_for(size_t count) { return 10000 + 180 * count; }

static bool is_i2c_started;

// The controller cannot send an address without a byte after it.
bool port_i2c_probe(uint8_t address) {
  is_i2c_started = false;
  return i2c_probe(PIN_SCL, PIN_SDA, address);
}

bool port_i2c_transfer(uint8_t address, const uint8_t *sent, size_t sent_count, uint8_t *received, size_t received_count) {
  if (sent_count + received_count == 0) return true;
  if (!is_i2c_started) {
    i2c_clear_bus(PIN_SCL, PIN_SDA);
    i2c_init(i2c0, 100000);
    gpio_set_function(PIN_SCL, GPIO_FUNC_I2C);
    gpio_set_function(PIN_SDA, GPIO_FUNC_I2C);
  }
  bool succeeded = sent_count == 0 ||
      i2c_write_timeout_us(i2c0, address, sent, sent_count, received_count > 0, timeout_us_for(sent_count)) == (int)sent_count;
  if (succeeded && received_count > 0)
    succeeded = i2c_read_timeout_us(i2c0, address, received, received_count, false,
                                    timeout_us_for(received_count)) == (int)received_count;
  is_i2c_started = succeeded;
  return succeeded;
}

bool port_spi_transfer(uint8_t *bytes, size_t count) {
  if (gpio_get_function(PIN_SCK) != GPIO_FUNC_SPI) {
    spi_init(spi0, 8000000);
    gpio_set_function(PIN_SCK, GPIO_FUNC_SPI);
    gpio_set_function(PIN_MISO, GPIO_FUNC_SPI);
    gpio_set_function(PIN_MOSI, GPIO_FUNC_SPI);
  }
  spi_write_read_blocking(spi0, bytes, bytes, count);
  return true;
}

bool port_spi_set_format(uint32_t mode, bool is_slow) {
  port_spi_transfer(NULL, 0);
  spi_set_baudrate(spi0, is_slow ? 1000000 : 8000000);
  spi_set_format(spi0, 8, mode & 2 ? SPI_CPOL_1 : SPI_CPOL_0, mode & 1 ? SPI_CPHA_1 : SPI_CPHA_0, SPI_MSB_FIRST);
  return true;
}
