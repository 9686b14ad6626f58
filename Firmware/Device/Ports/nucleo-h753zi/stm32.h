// Declarations that the files of this port share. Register sequences follow the reference manual RM0433, and pin assignments
// follow the board's manual UM2407.
#pragma once
#include "cortex-m.h"
#include "registers.h"

#define CONFIGURATION_CONTROL REGISTER(0xE000ED14)

// The internal oscillator. It drives the whole chip in the bootloader, and the UARTs, SPI and the ADC in the image too.
enum { CLOCK_HZ = 64000000 };
// The Ethernet's DMA has the end of SRAM1, after the journal's content, and the start of SRAM2. The heap has the rest of SRAM2,
// and SRAM3.
enum { DMA_MEMORY = D2_AHBSRAM_BASE + (112 << 10), DMA_MEMORY_SIZE = 20 << 10, SRAM3_END = D2_AHBSRAM_BASE + (288 << 10) };
// PAn is n, PBn is 16 + n, and so on.
enum { PA = 0, PB = 16, PC = 32, PD = 48, PE = 64, PG = 96, PINS = 112 };
enum { PIN_TX = PD + 8, PIN_RX = PD + 9, PIN_SCL = PB + 8, PIN_SDA = PB + 9, PIN_SCK = PA + 5, PIN_MISO = PA + 6, PIN_MOSI = PB + 5 };
enum { PIN_MODULE_CTS = PD + 3, PIN_MODULE_RTS, PIN_MODULE_TX, PIN_MODULE_RX };
#define ETHERNET_PINS {PA + 1, PA + 2, PA + 7, PB + 13, PC + 1, PC + 4, PC + 5, PG + 11, PG + 13}

// Enables the clock of a peripheral. The peripheral ignores accesses until the clock has reached it, and reading the
// register back waits for that.
static inline void enable_clock(volatile uint32_t *clocks, uint32_t bits) {
  *clocks |= bits;
  (void)*clocks;
}

// Raises the processor's clock to 400 MHz, or leaves it at CLOCK_HZ if that fails. The timer of the milliseconds must be
// running, and must be set up again afterward.
void clock_speed_up(void);
// Whether the processor runs at 400 MHz, with AHB at 200 MHz and the APBs at 100 MHz.
bool is_clock_fast(void);
// Returns the clock of the timers on APB1 and APB2.
uint32_t timer_hertz(void);

void cache_start_for_instructions(void);
// Keeps a range of memory out of the data cache. Its ends are multiples of 32. Call it before `cache_start_for_data`.
void cache_exclude(uint32_t address, uint32_t size);
void cache_start_for_data(void);
// Drops the cache's copy of a range of the flash.
void cache_invalidate(uint32_t address, uint32_t size);

// Connects a pin to the peripheral with that alternate function.
void pin_connect(uint32_t pin, uint32_t function, bool is_open_drain);
// Loads the journal into RAM.
void flash_start(void);
void ethernet_interrupt(void);
