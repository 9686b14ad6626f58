// The part of a port that is the same on every Cortex-M (Generic User Guide, DUI 0553). It is configured by the port's
// layout.h, and calls the port's functions `chip_*`.
#pragma once
#include "layout.h"
#include "port.h"

#define REGISTER(address) (*(volatile uint32_t *)(address))
// The same register of another instance of the peripheral, or another element of an array of registers.
#define SHIFTED(register, bytes) REGISTER((uintptr_t)&(register) + (bytes))

static inline void mask_interrupts(void) { __asm volatile("cpsid i" ::: "memory"); }
static inline void unmask_interrupts(void) { __asm volatile("cpsie i" ::: "memory"); }
// Completes writes to memory, as before DMA reads it.
static inline void synchronize(void) { __asm volatile("dsb\n isb" ::: "memory"); }
static inline void enable_interrupt(uint32_t number) { REGISTER(0xE000E100 + number / 32 * 4) = 1u << number % 32; }

// Set by interrupt handlers that have work for the main loop; see `port_sleep`.
extern volatile bool was_interrupted;

// Waits until one of the bits is set, or until all are clear. Returns false if the time is up first.
bool await_set(const volatile uint32_t *value, uint32_t bits, uint32_t milliseconds);
bool await_clear(const volatile uint32_t *value, uint32_t bits, uint32_t milliseconds);
// Waits at least that long.
void delay(uint32_t milliseconds);
// Gives the heap another piece of RAM.
void memory_add(void *start, size_t size);
// Frees an I2C bus from a device that was cut off in the middle of a byte, and leaves both pins as inputs.
void i2c_clear_bus(uint32_t clock_pin, uint32_t data_pin);

// Optional, and called before RAM is set up.
void chip_power_up(void);
// Starts clocks, watchdog and serial lines. It runs in the bootloader, and again in the image.
void chip_start(void);
// For interrupts 0 to 63.
void chip_interrupt(uint32_t number);
// Raises an interrupt after that time. Interrupts are masked.
void chip_wake_after(uint32_t milliseconds);
// Optional, and called before `chip_start`. Not needed if the watchdog raises WATCHDOG_EXCEPTION first.
bool chip_was_reset_by_watchdog(void);
// Optional: the processor's request for a reset.
void chip_reset(void);

// Waits until everything is sent, or the lines take no more.
void serial_drain(void);

// For ports that use serial.c. Their interrupt handler calls `serial_exchange`, which moves bytes until `receive` and `send`
// return false, and then says which of the two interrupts it needs.
void serial_exchange(uint32_t line);
bool chip_serial_receive(uint32_t line, uint8_t *byte);
bool chip_serial_send(uint32_t line, uint8_t byte);
void chip_serial_listen(uint32_t line, bool can_receive, bool has_more);
