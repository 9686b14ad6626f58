// Arm MPS2 with Cortex-M4. Addresses and interrupts: application note AN386; peripherals: Cortex-M System Design Kit
// (DDI 0479).
#pragma once
#include "cortex-m.h"

enum { CLOCK_HZ = 25000000 };
enum { IRQ_UART0_RX, IRQ_UART0_TX, IRQ_UART1_RX, IRQ_UART1_TX, IRQ_UART2_RX, IRQ_UART2_TX, IRQ_TIMER1 = 9, IRQ_ETHERNET = 13 };

void time_start(void);
void serial_start(void);
void uart_start(uint32_t number, uint32_t baud);
void uart_clear_interrupts(uint32_t number);

void timer_interrupt(void);
void serial_interrupt(void);
void ethernet_interrupt(void);
