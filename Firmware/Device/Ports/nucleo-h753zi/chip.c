// Power, time, watchdog, random numbers, and the UART that the debug probe shows as a serial port.
#include <string.h>

#include "stm32.h"

enum { BAUD = 115200, FUNCTION_USART3 = 7 };
// The timer's prescaler has 16 bits, too few to divide 200 MHz down to 1 kHz.
enum { TICKS_PER_MS = 4 };
enum { WATCHDOG_START = 0xCCCC, WATCHDOG_UNLOCK = 0x5555, WATCHDOG_RELOAD = 0xAAAA, WATCHDOG_DIVIDE_BY_64 = 4, WATCHDOG_HZ = 500 };
enum { REVISION_X = 0x2000, ONE_READ_AT_A_TIME = 1 };

static uint64_t ticks;

// Starts the time at 0. TIM2 counts its ticks in 32 bits.
static void start_time(void) {
  ticks = 0;
  enable_clock(&RCC_APB1LENR, RCC_APB1LENR_TIM2EN);
  TIM2_PSC = timer_hertz() / (1000 * TICKS_PER_MS) - 1;
  TIM2_ARR = ~0u;
  TIM2_EGR = TIM_EGR_UG;
  TIM2_CR1 = TIM_CR1_CEN;
  chip_interrupt(TIM2_IRQn);
  enable_interrupt(TIM2_IRQn);
}

static void start_watchdog(void) {
  IWDG1_KR = WATCHDOG_START;
  IWDG1_KR = WATCHDOG_UNLOCK;
  IWDG1_PR = WATCHDOG_DIVIDE_BY_64;
  IWDG1_RLR = WATCHDOG_MS * WATCHDOG_HZ / 1000;
  await_clear(&IWDG1_SR, IWDG_SR_PVU | IWDG_SR_RVU, 100);
  port_feed_watchdog();
}

static void start_serial(void) {
  enable_clock(&RCC_APB1LENR, RCC_APB1LENR_USART3EN);
  if (!(USART3_CR1 & USART_CR1_UE)) {
    port_pin_pull(PIN_RX, true);
    pin_connect(PIN_TX, FUNCTION_USART3, false);
    pin_connect(PIN_RX, FUNCTION_USART3, false);
    USART3_BRR = (CLOCK_HZ + BAUD / 2) / BAUD;
    USART3_CR1 = USART_CR1_FIFOEN;
  }
  chip_serial_listen(SERIAL_CONSOLE, true, false);
  enable_interrupt(USART3_IRQn);
}

// Selects the power supply and waits until it is ready. The first write to PWR_CR3 confirms the internal regulator as
// the supply, and ends the power-on state.
static void start_supply(void) {
  PWR_CR3 = PWR_CR3_LDOEN;
  for (int attempt = 0; attempt < 10000 && !(PWR_CSR1 & PWR_CSR1_ACTVOSRDY); attempt++) {
  }
}

void chip_power_up(void) {
  start_supply();
  // Before revision X, overlapping reads of the AXI SRAM can return wrong data (ES0392). All variables are in that RAM.
  if (DBGMCU_IDCODE >> DBGMCU_IDCODE_REV_ID_Pos < REVISION_X) GPV_AXI_TARG7_FN_MOD = ONE_READ_AT_A_TIME;
  // A reset leaves seven wait states. At its voltage scale 3, RM0433 asks for one from 45 to 90 MHz.
  _Static_assert(CLOCK_HZ > 45000000 && CLOCK_HZ <= 90000000, "the flash needs other wait states");
  FLASH_ACR = FLASH_ACR_LATENCY_1WS | FLASH_ACR_WRHIGHFREQ_0;
  (void)FLASH_ACR;
}

void chip_start(void) {
  cache_start_for_instructions();
  enable_clock(&RCC_AHB4ENR, (RCC_AHB4ENR_GPIOAEN << PINS / 16) - 1);
  enable_clock(&RCC_AHB2ENR, RCC_AHB2ENR_SRAM1EN | RCC_AHB2ENR_SRAM2EN | RCC_AHB2ENR_SRAM3EN);
  start_time();
  start_watchdog();
  start_serial();
  flash_start();
  memory_add((void *)(DMA_MEMORY + DMA_MEMORY_SIZE), SRAM3_END - (DMA_MEMORY + DMA_MEMORY_SIZE));
  // Every bootloader leaves the clocks and the data cache as they are after a reset, so that it can start every image.
  if (is_bootloader()) return;
  clock_speed_up();
  start_time();
  cache_exclude(DMA_MEMORY, DMA_MEMORY_SIZE);
  cache_start_for_data();
}

bool chip_was_reset_by_watchdog(void) {
  bool was_watchdog = RCC_RSR & RCC_RSR_IWDG1RSTF;
  RCC_RSR = RCC_RSR_RMVF;
  return was_watchdog;
}

void chip_interrupt(uint32_t number) {
#if HAS_MODULE_UART
  if (number == USART2_IRQn) return module_uart_interrupt();
#endif
  if (number == TIM2_IRQn) {
    TIM2_DIER = 0;
    TIM2_SR = 0;
  } else if (number == ETH_IRQn) {
    ethernet_interrupt();
  } else {
    serial_exchange(SERIAL_CONSOLE);
  }
}

// Extends the timer's 32 bits to 64.
uint64_t port_milliseconds(void) {
  ticks += TIM2_CNT - (uint32_t)ticks;
  return ticks / TICKS_PER_MS;
}

void chip_wake_after(uint32_t milliseconds) {
  uint32_t start = TIM2_CNT / TICKS_PER_MS * TICKS_PER_MS;
  uint32_t duration = milliseconds * TICKS_PER_MS;
  TIM2_SR = 0;
  TIM2_CCR1 = start + duration;
  TIM2_DIER = TIM_DIER_CC1IE;
  if (TIM2_CNT - start >= duration) TIM2_EGR = TIM_EGR_CC1G;
}

void port_feed_watchdog(void) { IWDG1_KR = WATCHDOG_RELOAD; }

void port_noise(uint8_t bytes[16]) {
  RCC_CR |= RCC_CR_HSI48ON;
  await_set(&RCC_CR, RCC_CR_HSI48RDY, 10);
  enable_clock(&RCC_AHB2ENR, RCC_AHB2ENR_RNGEN);
  RNG_CR = RNG_CR_RNGEN;
  for (int i = 0; i < 16; i += 4) {
    await_set(&RNG_SR, RNG_SR_DRDY, 10);
    uint32_t word = RNG_DR;
    memcpy(bytes + i, &word, 4);
  }
}

bool chip_serial_receive(uint32_t line, uint8_t *byte) {
  (void)line;
  if (USART3_ISR & USART_ISR_ORE) USART3_ICR = USART_ICR_ORECF;
  if (!(USART3_ISR & USART_ISR_RXNE_RXFNE)) return false;
  *byte = (uint8_t)USART3_RDR;
  return true;
}

bool chip_serial_send(uint32_t line, uint8_t byte) {
  (void)line;
  if (!(USART3_ISR & USART_ISR_TXE_TXFNF)) return false;
  USART3_TDR = byte;
  return true;
}

void chip_serial_listen(uint32_t line, bool can_receive, bool has_more) {
  (void)line;
  uint32_t interrupts = (can_receive ? USART_CR1_RXNEIE_RXFNEIE : 0) | (has_more ? USART_CR1_TXEIE_TXFNFIE : 0);
  USART3_CR1 = USART_CR1_FIFOEN | USART_CR1_UE | USART_CR1_RE | USART_CR1_TE | interrupts;
}
