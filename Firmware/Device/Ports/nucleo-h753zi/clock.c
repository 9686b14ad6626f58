// Raises the processor's clock from 64 to 400 MHz. The PLL's settings are those of ST's example RCC_ClockConfig for this board,
// and the order of the steps is that of HAL_RCC_ClockConfig.
#include "stm32.h"

enum { FAST_HZ = 400000000 };
// ST's HAL waits as long for the external clock, and 2 ms for the PLL.
enum { EXTERNAL_CLOCK_MS_MAX = 100, STEP_MS_MAX = 10 };

static enum { WITHOUT_PLL, PLL_FROM_INTERNAL, PLL_FROM_EXTERNAL } source;

uint32_t chip_cycles_per_microsecond(void) { return (source == WITHOUT_PLL ? CLOCK_HZ : FAST_HZ) / 1000000; }
bool is_clock_fast(void) { return source != WITHOUT_PLL; }
uint32_t timer_hertz(void) { return source == WITHOUT_PLL ? CLOCK_HZ : FAST_HZ / 2; }

const char *port_clock_source(void) {
  if (source == PLL_FROM_EXTERNAL) return "400 MHz from the debug probe's clock";
  if (source == PLL_FROM_INTERNAL) return "400 MHz from the internal oscillator; the debug probe's clock did not start";
  return "64 MHz from the internal oscillator; the PLL or the regulator did not start";
}

// Selects voltage scale 1, which allows 400 MHz on every revision of the chip.
static bool raise_voltage(void) {
  PWR_D3CR |= PWR_D3CR_VOS_1 | PWR_D3CR_VOS_0;
  (void)PWR_D3CR;
  return await_set(&PWR_D3CR, PWR_D3CR_VOSRDY, STEP_MS_MAX);
}

// The board has no crystal for the processor. Its ST-LINK supplies 8 MHz, so the oscillator is bypassed.
static bool start_external_clock(void) {
  RCC_CR |= RCC_CR_HSEBYP;
  RCC_CR |= RCC_CR_HSEON;
  return await_set(&RCC_CR, RCC_CR_HSERDY, EXTERNAL_CLOCK_MS_MAX);
}

// Runs the VCO of PLL1 in its wide range at 800 MHz, and halves that. A PLL that does not lock is turned off again.
static bool start_pll(uint32_t input, uint32_t input_divider, uint32_t input_range, uint32_t multiplier) {
  RCC_PLLCKSELR = input | input_divider << RCC_PLLCKSELR_DIVM1_Pos;
  // The fields hold their factor minus 1. The outputs Q and R keep their reset values, and stay off.
  RCC_PLL1DIVR = (multiplier - 1) << RCC_PLL1DIVR_N1_Pos | 1 << RCC_PLL1DIVR_P1_Pos | 1 << RCC_PLL1DIVR_Q1_Pos | 1 << RCC_PLL1DIVR_R1_Pos;
  RCC_PLLCFGR = input_range | RCC_PLLCFGR_DIVP1EN;
  RCC_CR |= RCC_CR_PLL1ON;
  if (await_set(&RCC_CR, RCC_CR_PLL1RDY, STEP_MS_MAX)) return true;
  RCC_CR &= ~RCC_CR_PLL1ON;
  await_clear(&RCC_CR, RCC_CR_PLL1RDY, STEP_MS_MAX);
  return false;
}

// Switches the processor to the PLL, with AXI and AHB at 200 MHz and every APB at 100 MHz.
static bool switch_to_pll(void) {
  // At voltage scale 1, the flash needs two wait states from 140 to 210 MHz.
  FLASH_ACR = FLASH_ACR_LATENCY_2WS | FLASH_ACR_WRHIGHFREQ_1;
  if ((FLASH_ACR & FLASH_ACR_LATENCY) != FLASH_ACR_LATENCY_2WS) return false;
  RCC_D1CFGR = RCC_D1CFGR_D1PPRE_DIV2;
  RCC_D2CFGR = RCC_D2CFGR_D2PPRE1_DIV2 | RCC_D2CFGR_D2PPRE2_DIV2;
  RCC_D3CFGR = RCC_D3CFGR_D3PPRE_DIV2;
  RCC_D1CFGR = RCC_D1CFGR_D1PPRE_DIV2 | RCC_D1CFGR_HPRE_DIV2;
  RCC_CFGR = RCC_CFGR_SW_PLL1;
  if (await_set(&RCC_CFGR, RCC_CFGR_SWS_PLL1, STEP_MS_MAX)) return true;
  RCC_CFGR = RCC_CFGR_SW_HSI;
  await_clear(&RCC_CFGR, RCC_CFGR_SWS, STEP_MS_MAX);
  RCC_D1CFGR = 0;
  RCC_D2CFGR = 0;
  RCC_D3CFGR = 0;
  return false;
}

void clock_speed_up(void) {
  // The UARTs change from their bus clock to the internal oscillator, so the console keeps the bootloader's baud rate.
  RCC_D2CCIP2R |= RCC_D2CCIP2R_USART28SEL_0 | RCC_D2CCIP2R_USART28SEL_1 | RCC_D2CCIP2R_USART16SEL_0 | RCC_D2CCIP2R_USART16SEL_1;
  if (!raise_voltage()) return;
  bool is_external = start_external_clock() && start_pll(RCC_PLLCKSELR_PLLSRC_HSE, 4, RCC_PLLCFGR_PLL1RGE_1, 400);
  if (!is_external) {
    RCC_CR &= ~RCC_CR_HSEON;
    if (!start_pll(RCC_PLLCKSELR_PLLSRC_HSI, 16, RCC_PLLCFGR_PLL1RGE_2, 200)) return;
  }
  if (!switch_to_pll()) return;
  source = is_external ? PLL_FROM_EXTERNAL : PLL_FROM_INTERNAL;
  // If the external clock stops, the clock security system raises an NMI. That resets the board, which then falls back.
  if (is_external) RCC_CR |= RCC_CR_CSSHSEON;
}
