// GPIO, ADC and PWM.
#include "stm32.h"

#define GPIO(register, pin) SHIFTED(register, (pin) / 16 * (GPIOB_BASE - GPIOA_BASE))
#define COUNT(array) (sizeof(array) / sizeof *(array))

enum { MODE_INPUT, MODE_OUTPUT, MODE_ALTERNATE, MODE_ANALOG };
enum { PULL_NONE, PULL_UP, PULL_DOWN };
enum { SPEED_HIGH = 2, SAMPLE_387_CYCLES = 6, PWM_MODE_1 = TIM_CCMR1_OC1M_2 | TIM_CCMR1_OC1M_1 };

// The analog channels are the header's pins A0, A1 and A3.
static const struct {
  uint8_t pin, input;
} analog[] = {{PA + 3, 15}, {PC + 0, 10}, {PB + 1, 5}};

// Each PWM channel is channel 1 of its own timer, so that the frequencies are independent.
static const struct {
  uint8_t pin, function;
  uint32_t base;
} pulses[] = {{PE + 9, 1, TIM1_BASE}, {PC + 6, 2, TIM3_BASE}, {PD + 12, 2, TIM4_BASE}, {PE + 5, 4, TIM15_BASE}};

// Sets field number `index` in a register that consists of fields of `width` bits.
static void set_field(volatile uint32_t *fields, uint32_t index, uint32_t width, uint32_t value) {
  *fields = (*fields & ~(((1u << width) - 1) << index * width)) | value << index * width;
}

static uint32_t mode_of(uint32_t pin) { return GPIO(GPIOA_MODER, pin) >> pin % 16 * 2 & 3; }
static void set_mode(uint32_t pin, uint32_t mode) { set_field(&GPIO(GPIOA_MODER, pin), pin % 16, 2, mode); }

void pin_connect(uint32_t pin, uint32_t function, bool is_open_drain) {
  set_field(&GPIO(GPIOA_OTYPER, pin), pin % 16, 1, is_open_drain);
  set_field(&GPIO(GPIOA_OSPEEDR, pin), pin % 16, 2, SPEED_HIGH);
  set_field(&GPIO(SHIFTED(GPIOA_AFR, pin % 16 / 8 * 4), pin), pin % 8, 4, function);
  set_mode(pin, MODE_ALTERNATE);
}

uint32_t port_pin_count(void) { return PINS; }

bool port_pin_is_free(uint32_t pin) {
  static const uint8_t ethernet[] = ETHERNET_PINS;
  // These pins belong to the debug port, which pulls some of them up at each reset, to the crystal, and to the buses.
  static const uint8_t others[] = {
      PA + 13, PA + 14, PA + 15, PB + 3, PB + 4, PC + 14, PC + 15, PIN_TX, PIN_RX, PIN_SCL, PIN_SDA, PIN_SCK, PIN_MISO, PIN_MOSI};
  bool is_used = HAS_MODULE_UART && pin >= PIN_MODULE_CTS && pin <= PIN_MODULE_RX;
  for (size_t i = 0; i < COUNT(ethernet); i++) is_used |= pin == ethernet[i];
  for (size_t i = 0; i < COUNT(others); i++) is_used |= pin == others[i];
  for (size_t i = 0; i < COUNT(analog); i++) is_used |= pin == analog[i].pin;
  for (size_t i = 0; i < COUNT(pulses); i++) is_used |= pin == pulses[i].pin;
  return !is_used;
}

bool port_pin_configure(uint32_t pin, bool is_output) {
  set_mode(pin, is_output ? MODE_OUTPUT : MODE_INPUT);
  set_field(&GPIO(GPIOA_PUPDR, pin), pin % 16, 2, PULL_NONE);
  if (!is_output) port_pin_write(pin, false);
  return true;
}

bool port_pin_pull(uint32_t pin, bool is_up) {
  set_field(&GPIO(GPIOA_PUPDR, pin), pin % 16, 2, is_up ? PULL_UP : PULL_DOWN);
  return true;
}

bool port_pin_write(uint32_t pin, bool is_high) {
  GPIO(GPIOA_BSRR, pin) = (is_high ? GPIO_BSRR_BS0 : GPIO_BSRR_BR0) << pin % 16;
  return mode_of(pin) == MODE_OUTPUT;
}

bool port_pin_read(uint32_t pin) {
  // After a reset a pin is analog, and reads as low.
  if (mode_of(pin) == MODE_ANALOG) set_mode(pin, MODE_INPUT);
  return GPIO(GPIOA_IDR, pin) >> pin % 16 & 1;
}

static bool start_analog(void) {
  // The default clock source of the ADC is a PLL, which is off.
  RCC_D3CCIPR |= RCC_D3CCIPR_ADCSEL_1;
  enable_clock(&RCC_AHB1ENR, RCC_AHB1ENR_ADC12EN);
  // The ADC runs at 64 MHz / 16, which needs no boost mode.
  ADC12_COMMON_CCR = ADC_CCR_PRESC_2 | ADC_CCR_PRESC_1 | ADC_CCR_PRESC_0;
  // This leaves deep power-down.
  ADC1_CR = 0;
  ADC1_CR = ADC_CR_ADVREGEN;
  delay(1);
  ADC1_CR = ADC_CR_ADVREGEN | ADC_CR_ADCALLIN | ADC_CR_ADCAL;
  if (!await_clear(&ADC1_CR, ADC_CR_ADCAL, 500)) return false;
  delay(1);
  for (size_t i = 0; i < COUNT(analog); i++) {
    ADC1_PCSEL |= 1u << analog[i].input;
    set_field(&SHIFTED(ADC1_SMPR1, analog[i].input / 10 * 4), analog[i].input % 10, 3, SAMPLE_387_CYCLES);
  }
  ADC1_CR = ADC_CR_ADVREGEN | ADC_CR_ADEN;
  return await_set(&ADC1_ISR, ADC_ISR_ADRDY, 10);
}

int32_t port_analog_read(uint32_t channel) {
  static bool is_started;
  if (channel >= COUNT(analog)) return -1;
  if (!is_started) is_started = start_analog();
  if (!is_started) return -1;
  ADC1_SQR1 = (uint32_t)analog[channel].input << ADC_SQR1_SQ1_Pos;
  ADC1_CR = ADC_CR_ADVREGEN | ADC_CR_ADSTART;
  // The ADC has 16 bits, of which the upper 12 are returned.
  return await_set(&ADC1_ISR, ADC_ISR_EOC, 10) ? (int32_t)(ADC1_DR >> 4) : -1;
}

bool port_pulses_set(uint32_t channel, uint32_t hertz, uint32_t duty) {
  if (channel >= COUNT(pulses) || hertz > CLOCK_HZ / 2) return false;
  enable_clock(&RCC_APB1LENR, RCC_APB1LENR_TIM3EN | RCC_APB1LENR_TIM4EN);
  enable_clock(&RCC_APB2ENR, RCC_APB2ENR_TIM1EN | RCC_APB2ENR_TIM15EN);
  uint32_t instance = pulses[channel].base - TIM1_BASE;
  if (hertz == 0) {
    port_pin_configure(pulses[channel].pin, false);
    SHIFTED(TIM1_CR1, instance) = 0;
    return true;
  }
  uint32_t divider = timer_hertz() / hertz / 0xFFFF + 1;
  uint32_t period = timer_hertz() / hertz / divider;
  // The divider, the period and the duty cycle all take effect with the next period.
  SHIFTED(TIM1_CCMR1, instance) = PWM_MODE_1 | TIM_CCMR1_OC1PE;
  SHIFTED(TIM1_PSC, instance) = divider - 1;
  SHIFTED(TIM1_ARR, instance) = period - 1;
  SHIFTED(TIM1_CCR1, instance) = (period * duty + 0x7FFF) / 0xFFFF;
  if (SHIFTED(TIM1_CR1, instance) & TIM_CR1_CEN) return true;
  SHIFTED(TIM1_EGR, instance) = TIM_EGR_UG;
  SHIFTED(TIM1_CCER, instance) = TIM_CCER_CC1E;
  if (pulses[channel].base == TIM1_BASE || pulses[channel].base == TIM15_BASE) SHIFTED(TIM1_BDTR, instance) = TIM_BDTR_MOE;
  SHIFTED(TIM1_CR1, instance) = TIM_CR1_ARPE | TIM_CR1_CEN;
  pin_connect(pulses[channel].pin, pulses[channel].function, false);
  return true;
}
