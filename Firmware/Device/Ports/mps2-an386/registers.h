// Arm MPS2 with Cortex-M4. Addresses and interrupts: application note AN386; peripherals: Cortex-M System Design Kit
// (DDI 0479); processor: Cortex-M4 Devices Generic User Guide (DUI 0553).
#pragma once
#include "port.h"

#define REGISTER(address) (*(volatile uint32_t *)(address))
#define INTERRUPT_ENABLE REGISTER(0xE000E100)
#define INTERRUPT_DISABLE REGISTER(0xE000E180)
#define INTERRUPT_UNPEND REGISTER(0xE000E280)
#define FLASH_START 0x21000000u

enum { CLOCK_HZ = 25000000 };
enum { IRQ_UART0_RX, IRQ_UART0_TX, IRQ_UART1_RX, IRQ_UART1_TX, IRQ_TIMER1 = 9, IRQ_ETHERNET = 13 };

static inline void mask_interrupts(void) { __asm volatile("cpsid i" ::: "memory"); }
static inline void unmask_interrupts(void) { __asm volatile("cpsie i" ::: "memory"); }

// Set by interrupt handlers; see `port_sleep`.
extern volatile bool was_interrupted;

void time_start(void);
void serial_start(void);
// Waits until everything is sent, or the lines take no more.
void serial_drain(void);

void timer_interrupt(void);
void serial_interrupt(void);
void ethernet_interrupt(void);
