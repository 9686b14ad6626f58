// I2C1 and SPI1, on the Arduino header.
#include "stm32.h"

enum { FUNCTION_I2C1 = 4, FUNCTION_SPI1 = 5, STEP_MS_MAX = 10, PART_SIZE_MAX = 255 };
// This gives 100 kHz from 64 MHz. It has the timings that RM0433 lists for 4 MHz, with a prescaler of 16.
#define TIMING_AT_64_MHZ 0xF0420F13
// These are the same times, rounded up, from 100 MHz. I2C stays on the clock of its bus: by ST's erratum "Transmission
// stalled after first byte transfer", it can hang if the bus is 1.5 to 3 times as fast, as it would be with 64 MHz.
#define TIMING_AT_100_MHZ 0xF0741A1F

static void start_i2c(void) {
  i2c_clear_bus(PIN_SCL, PIN_SDA);
  enable_clock(&RCC_APB1LENR, RCC_APB1LENR_I2C1EN);
  pin_connect(PIN_SCL, FUNCTION_I2C1, true);
  pin_connect(PIN_SDA, FUNCTION_I2C1, true);
  I2C1_TIMINGR = is_clock_fast() ? TIMING_AT_100_MHZ : TIMING_AT_64_MHZ;
  I2C1_CR1 = I2C_CR1_PE;
}

// Waits for an I2C status flag. Returns false after a NACK, a lost arbitration or a timeout.
//
// BERR is ignored. By ST's erratum "Spurious bus error detection in master mode", the controller can set it during a
// transfer that goes on normally. A transfer that is really disturbed ends in one of the other ways.
static bool await_flag(uint32_t flag) {
  uint32_t failures = I2C_ISR_NACKF | I2C_ISR_ARLO;
  return await_set(&I2C1_ISR, flag | failures, STEP_MS_MAX) && !(I2C1_ISR & failures);
}

// Sends a start condition and the address, and then writes `sent`, or reads if that is NULL. The controller counts at
// most 255 bytes at a time.
static bool transfer_bytes(uint8_t address, const uint8_t *sent, uint8_t *received, size_t count) {
  uint32_t control = (uint32_t)address << 1 | (sent ? 0 : I2C_CR2_RD_WRN);
  for (size_t i = 0; i < count; i++) {
    if (i % PART_SIZE_MAX == 0) {
      if (i > 0 && !await_flag(I2C_ISR_TCR)) return false;
      uint32_t size = count - i > PART_SIZE_MAX ? I2C_CR2_NBYTES | I2C_CR2_RELOAD : (count - i) << I2C_CR2_NBYTES_Pos;
      I2C1_CR2 = control | size | (i == 0 ? I2C_CR2_START : 0);
    }
    if (!await_flag(sent ? I2C_ISR_TXIS : I2C_ISR_RXNE)) return false;
    if (sent) I2C1_TXDR = sent[i];
    else received[i] = (uint8_t)I2C1_RXDR;
  }
  return count == 0 || await_flag(I2C_ISR_TC);
}

static bool is_i2c_started;

bool port_i2c_probe(uint8_t address) {
  if (is_i2c_started) I2C1_CR1 = 0;
  is_i2c_started = false;
  return i2c_probe(PIN_SCL, PIN_SDA, address);
}

bool port_i2c_transfer(uint8_t address, const uint8_t *sent, size_t sent_count, uint8_t *received, size_t received_count) {
  if (sent_count + received_count == 0) return true;
  if (!is_i2c_started) start_i2c();
  bool succeeded = transfer_bytes(address, sent, NULL, sent_count) && transfer_bytes(address, NULL, received, received_count);
  // After a NACK, the controller sends the stop condition by itself.
  if (succeeded) I2C1_CR2 |= I2C_CR2_STOP;
  succeeded = await_set(&I2C1_ISR, I2C_ISR_STOPF, succeeded ? STEP_MS_MAX : 1) && succeeded;
  I2C1_ICR = I2C_ICR_STOPCF | I2C_ICR_BERRCF;
  is_i2c_started = succeeded;
  // Disabling the controller resets its state and flags.
  if (!succeeded) I2C1_CR1 = 0;
  return succeeded;
}

static void start_spi(uint32_t mode, bool is_slow) {
  // The default clock source of SPI1 is a PLL, which is off.
  RCC_D2CCIP1R |= RCC_D2CCIP1R_SPI123SEL_2;
  enable_clock(&RCC_APB2ENR, RCC_APB2ENR_SPI1EN);
  // SSI is set first, or the controller would see a mode fault and stop being the master.
  SPI1_CR1 = SPI_CR1_SSI;
  // Frames have 8 bits, and the bus runs at an eighth or a sixty-fourth of 64 MHz.
  SPI1_CFG1 = (is_slow ? SPI_CFG1_MBR_2 | SPI_CFG1_MBR_0 : SPI_CFG1_MBR_1) | 7 << SPI_CFG1_DSIZE_Pos;
  uint32_t clock_format = (mode & 2 ? SPI_CFG2_CPOL : 0) | (mode & 1 ? SPI_CFG2_CPHA : 0);
  SPI1_CFG2 = SPI_CFG2_MASTER | SPI_CFG2_SSM | SPI_CFG2_AFCNTR | clock_format;
  pin_connect(PIN_SCK, FUNCTION_SPI1, false);
  pin_connect(PIN_MISO, FUNCTION_SPI1, false);
  pin_connect(PIN_MOSI, FUNCTION_SPI1, false);
  // No transfer size is set, so this one transfer never ends.
  SPI1_CR1 = SPI_CR1_SSI | SPI_CR1_SPE;
  SPI1_CR1 = SPI_CR1_SSI | SPI_CR1_SPE | SPI_CR1_CSTART;
}

bool port_spi_set_format(uint32_t mode, bool is_slow) {
  // The controller is idle, because every transfer waits for its last byte.
  start_spi(mode, is_slow);
  return true;
}

bool port_spi_transfer(uint8_t *bytes, size_t count) {
  if (!(RCC_APB2ENR & RCC_APB2ENR_SPI1EN)) start_spi(0, false);
  for (size_t i = 0; i < count; i++) {
    // A wider access would move several frames.
    *(volatile uint8_t *)&SPI1_TXDR = bytes[i];
    if (!await_set(&SPI1_SR, SPI_SR_RXP, STEP_MS_MAX)) return false;
    bytes[i] = *(volatile uint8_t *)&SPI1_RXDR;
  }
  // The last byte arrives before the last edge of the clock, which must come before the caller ends the chip select.
  return count == 0 || await_set(&SPI1_SR, SPI_SR_TXC, STEP_MS_MAX);
}
