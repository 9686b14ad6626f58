// The part of a port that is the same on every Cortex-M (Generic User Guide, DUI 0553). It is configured by the port's
// layout.h, and calls the port's functions `chip_*`.
#pragma once
#include "layout.h"
#include "port.h"

#define REGISTER(address) (*(volatile uint32_t *)(address))
// The register that lies `bytes` after another one: the same register in another instance of a peripheral, or another
// element of an array of registers.
#define SHIFTED(register, bytes) REGISTER((uintptr_t)&(register) + (bytes))

static inline void mask_interrupts(void) { __asm volatile("cpsid i" ::: "memory"); }
static inline void unmask_interrupts(void) { __asm volatile("cpsie i" ::: "memory"); }
// Completes all writes to memory, for example before DMA reads them.
static inline void synchronize(void) { __asm volatile("dsb\n isb" ::: "memory"); }
static inline void enable_interrupt(uint32_t number) { REGISTER(0xE000E100 + number / 32 * 4) = 1u << number % 32; }

// Interrupt handlers set this flag when they have work for the main loop; see `port_sleep`.
extern volatile bool was_interrupted;

// Waits until one of the bits is set, or until all are clear. Returns false if the time is up first.
bool await_set(const volatile uint32_t *value, uint32_t bits, uint32_t milliseconds);
bool await_clear(const volatile uint32_t *value, uint32_t bits, uint32_t milliseconds);
// Busy-waits for at least that long.
void delay(uint32_t milliseconds);
// Whether this program is the bootloader, and not an image.
bool is_bootloader(void);
// Adds a region of RAM to the heap.
void memory_add(void *start, size_t size);
// Frees an I2C bus that a device is holding because its transfer was cut off. Leaves both pins as inputs.
void i2c_clear_bus(uint32_t clock_pin, uint32_t data_pin);
// Implements `port_i2c_probe` on plain pins, and leaves both as inputs.
bool i2c_probe(uint32_t clock_pin, uint32_t data_pin, uint8_t address);

// Whether SysTick interrupts to sample pins, and the handler that does it.
bool is_sampling_pins(void);
void systick_interrupt(void);

// Measures microseconds with SysTick. An interrupt that lasts longer than half a millisecond makes it run late.
typedef struct {
  uint32_t period, cycles_per_microsecond, last_value, elapsed_cycles;
} stopwatch;
stopwatch stopwatch_make(void);
void stopwatch_start(stopwatch *watch);
// Busy-waits until that long after the start.
void stopwatch_wait_until(stopwatch *watch, uint32_t microseconds);

// Returns the speed of the processor's clock.
uint32_t chip_cycles_per_microsecond(void);
// Runs before RAM is set up. This function is optional.
void chip_power_up(void);
// Starts clocks, watchdog and serial lines. It runs in the bootloader, and again in the image.
void chip_start(void);
// Handles the interrupts 0 to 63.
void chip_interrupt(uint32_t number);
// Arranges for an interrupt after that time. It is called with interrupts masked.
void chip_wake_after(uint32_t milliseconds);
// Returns whether the watchdog caused the last reset. It is called before `chip_start`. A port can leave it out if its
// watchdog raises WATCHDOG_EXCEPTION before the reset.
bool chip_was_reset_by_watchdog(void);
// Resets the chip. This function is optional; the default is the processor's own reset request.
void chip_reset(void);

// Waits until all output is sent, or the serial lines stop accepting it.
void serial_drain(void);

// The UART of a module is compiled only into firmware that has a use for it, and takes its pins only there.
#if HAS_WIFI || HAS_BLUETOOTH
#define HAS_MODULE_UART 1
#else
#define HAS_MODULE_UART 0
#endif
// Sets up the pins, the speed and the interrupt of that UART. It is called with interrupts masked.
bool chip_module_start(uint32_t baud);
// The port's handler for that UART. It calls `module_uart_exchange`, which uses the three functions after it as
// `serial_exchange` uses those of a serial line.
void module_uart_interrupt(void);
void module_uart_exchange(void);
bool chip_module_receive(uint8_t *byte);
bool chip_module_send(uint8_t byte);
void chip_module_listen(bool can_receive, bool has_more);

// The remaining functions are for ports that use serial.c. The port's interrupt handler calls `serial_exchange`, which
// moves bytes until `chip_serial_receive` and `chip_serial_send` return false. It then calls `chip_serial_listen` to
// say which of the two interrupts it needs.
void serial_exchange(uint32_t line);
bool chip_serial_receive(uint32_t line, uint8_t *byte);
bool chip_serial_send(uint32_t line, uint8_t byte);
void chip_serial_listen(uint32_t line, bool can_receive, bool has_more);
