// GPIO, and the ADC and PWM on pins of the Arduino header.
#include "nrf.h"

#define GPIO(register, pin) SHIFTED(register, (pin) / 32 * (P1_BASE - P0_BASE))

enum { PINS = 48, CHANNELS = 4, PULSE_CLOCK_HZ = 16000000, PRESCALER_MAX = 7, TOP_MIN = 3, TOP_MAX = 32767, STARTS_HIGH = 0x8000 };

// The analog channels are the header's pins A0 to A3.
static const struct {
  uint8_t pin, input;
} analog[CHANNELS] = {
    {3, SAADC_CH_PSELP_PSELP_AnalogInput1},
    {4, SAADC_CH_PSELP_PSELP_AnalogInput2},
    {28, SAADC_CH_PSELP_PSELP_AnalogInput4},
    {29, SAADC_CH_PSELP_PSELP_AnalogInput5}};

// The PWM channels are the header's pins D3, D5, D6 and D9.
static const struct {
  uint8_t pin;
  uint32_t base;
} pulses[CHANNELS] = {{36, PWM0_BASE}, {38, PWM1_BASE}, {39, PWM2_BASE}, {43, PWM3_BASE}};

uint32_t port_pin_count(void) { return PINS; }

bool port_pin_is_free(uint32_t pin) {
  for (int channel = 0; channel < CHANNELS; channel++)
    if (pin == analog[channel].pin || pin == pulses[channel].pin) return false;
  bool is_of_module = pin == PIN_MODULE_TX || pin == PIN_MODULE_RX || pin == PIN_MODULE_RTS || pin == PIN_MODULE_CTS;
  if (HAS_MODULE_UART && is_of_module) return false;
  // The three ranges belong to the crystal, to the debug probe's UART and NFC, and to the flash and the reset button.
  bool is_used_by_board = pin <= 1 || (pin >= 5 && pin <= 10) || (pin >= PIN_FLASH_SELECT && pin <= PIN_FLASH_HOLD);
  return !is_used_by_board && pin != PIN_SDA && pin != PIN_SCL && pin < PIN_MOSI;
}

bool port_pin_configure(uint32_t pin, bool is_output) {
  PIN_CONFIGURATION(pin) = is_output ? P0_PIN_CNF_DIR_Output : P0_PIN_CNF_DIR_Input;
  if (!is_output) port_pin_write(pin, false);
  return true;
}

bool port_pin_pull(uint32_t pin, bool is_up) {
  PIN_CONFIGURATION(pin) = is_up ? P0_PIN_CNF_PULL_Pullup : P0_PIN_CNF_PULL_Pulldown;
  return true;
}

bool port_pin_write(uint32_t pin, bool is_high) {
  if (is_high) GPIO(P0_OUTSET, pin) = 1u << pin % 32;
  else GPIO(P0_OUTCLR, pin) = 1u << pin % 32;
  return GPIO(P0_DIR, pin) >> pin % 32 & 1;
}

bool port_pin_read(uint32_t pin) {
  // After a reset, the input buffer is disconnected.
  if (PIN_CONFIGURATION(pin) & P0_PIN_CNF_INPUT_Disconnect) PIN_CONFIGURATION(pin) &= ~P0_PIN_CNF_INPUT_Disconnect;
  return GPIO(P0_IN, pin) >> pin % 32 & 1;
}

void pin_drive(uint32_t pin, bool is_high) {
  port_pin_write(pin, is_high);
  port_pin_configure(pin, true);
}

// Triggers a task and waits for its event. Returns false after a timeout.
static bool run_task(volatile uint32_t *task, volatile uint32_t *event) {
  *event = 0;
  *task = 1;
  return await_set(event, 1, 10);
}

int32_t port_analog_read(uint32_t channel) {
  static volatile int16_t sample;
  if (channel >= CHANNELS) return -1;
  SAADC_RESOLUTION = SAADC_RESOLUTION_VAL_12bit;
  // The range is 3.6 V.
  SAADC_CH_CONFIG = SAADC_CH_CONFIG_GAIN_Gain1_6 | SAADC_CH_CONFIG_REFSEL_Internal | SAADC_CH_CONFIG_TACQ_40us;
  SAADC_CH_PSELP = analog[channel].input;
  SAADC_RESULT_PTR = (uintptr_t)&sample;
  SAADC_RESULT_MAXCNT = 1;
  SAADC_ENABLE = SAADC_ENABLE_ENABLE;
  bool succeeded = run_task(&SAADC_TASKS_START, &SAADC_EVENTS_STARTED) && run_task(&SAADC_TASKS_SAMPLE, &SAADC_EVENTS_END);
  run_task(&SAADC_TASKS_STOP, &SAADC_EVENTS_STOPPED);
  SAADC_ENABLE = 0;
  int32_t value = sample * 3600 / 3300;
  if (!succeeded) return -1;
  if (value < 0) return 0;
  return value > 4095 ? 4095 : value;
}

bool port_pulses_set(uint32_t channel, uint32_t hertz, uint32_t duty) {
  static volatile uint16_t compare_values[CHANNELS];
  if (channel >= CHANNELS) return false;
  uint32_t instance = pulses[channel].base - PWM0_BASE;
  if (hertz == 0) {
    port_pin_configure(pulses[channel].pin, false);
    SHIFTED(PWM0_TASKS_STOP, instance) = 1;
    SHIFTED(PWM0_ENABLE, instance) = 0;
    return true;
  }
  uint32_t prescaler = 0;
  uint32_t top = PULSE_CLOCK_HZ / hertz;
  for (; top > TOP_MAX; top /= 2) prescaler++;
  if (prescaler > PRESCALER_MAX || top < TOP_MIN) return false;
  compare_values[channel] = (uint16_t)(STARTS_HIGH | (top * duty + 0x7FFF) / 0xFFFF);
  if (!SHIFTED(PWM0_ENABLE, instance)) {
    pin_drive(pulses[channel].pin, duty >= 0x8000);
    SHIFTED(PWM0_PSEL_OUT, instance) = pulses[channel].pin;
    SHIFTED(PWM0_ENABLE, instance) = PWM0_ENABLE_ENABLE;
  }
  SHIFTED(PWM0_PRESCALER, instance) = prescaler;
  SHIFTED(PWM0_COUNTERTOP, instance) = top;
  // The last value of a sequence stays in effect.
  SHIFTED(PWM0_SEQ_PTR, instance) = (uintptr_t)&compare_values[channel];
  SHIFTED(PWM0_SEQ_CNT, instance) = 1;
  synchronize();
  SHIFTED(PWM0_TASKS_SEQSTART, instance) = 1;
  return true;
}

uint32_t chip_cycles_per_microsecond(void) { return 64; }
