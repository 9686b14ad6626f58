// Vector table, reset, faults, and the hand-over from the bootloader to the image.
#include "../../../Board/board.h"
#include "registers.h"

#define VECTOR_TABLE REGISTER(0xE000ED08)
#define RESET_CONTROL REGISTER(0xE000ED0C)
#define FAULT_STATUS REGISTER(0xE000ED28)
#define COPROCESSOR_ACCESS REGISTER(0xE000ED88)

enum { SYSTEM_RESET = 0x05FA0004, EXCEPTION_NMI = 2, RETAINED = 0x52534554, UNUSED_STACK = 0x5AFE57AC };

extern uint32_t stack_start[], stack_end[], data_source[], data_start[], data_end[], bss_start[], bss_end[];
extern char heap_start[], heap_end[], image_start[];

// RAM keeps its contents over a reset. The bootloader turns `next` into `last`, which the image reads.
extern volatile struct {
  uint32_t mark;
  port_reset_report next, last;
} retained;

int main(void);

const char *port_name(void) { return "mps2-an386"; }
port_reset_report port_last_reset(void) { return retained.last; }
size_t port_heap_size(void) { return (size_t)(heap_end - heap_start); }

size_t port_stack_peak(void) {
  const uint32_t *word = stack_start;
  while (word < stack_end && *word == UNUSED_STACK) word++;
  return (size_t)(stack_end - word) * 4;
}

_Noreturn static void reset_because(port_reset_report report) {
  retained.next = report;
  __asm volatile("dsb");
  RESET_CONTROL = SYSTEM_RESET;
  for (;;) {
  }
}

_Noreturn void port_reset(void) {
  serial_drain();
  reset_because((port_reset_report){.cause = RESET_REQUESTED});
}

// `frame`: the registers that the processor has pushed. The watchdog raises the NMI before it resets the board.
__attribute__((used)) _Noreturn void record_fault(const uint32_t *frame, uint32_t exception) {
  bool has_frame = frame >= stack_start && frame + 8 <= stack_end;
  reset_because((port_reset_report){
      .cause = exception == EXCEPTION_NMI ? RESET_WATCHDOG : RESET_FAULT,
      .address = has_frame ? frame[6] : 0,
      .caller = has_frame ? frame[5] : 0,
      .status = FAULT_STATUS,
      .refused = heap_refused()});
}

// Changes to a separate stack, since the normal one may have overflowed.
__attribute__((naked)) static void fault(void) {
  __asm volatile(
      "mrs r0, msp\n"
      "mrs r1, ipsr\n"
      "ldr r2, =fault_stack_end\n"
      "msr msp, r2\n"
      "b record_fault\n");
}

_Noreturn void port_start_image(uint32_t offset) {
  serial_drain();
  INTERRUPT_DISABLE = ~0u;
  INTERRUPT_UNPEND = ~0u;
  port_feed_watchdog();
  // An image that hangs before it runs `reset` records nothing itself.
  retained.next.cause = RESET_WATCHDOG;
  const uint32_t *vectors = (const uint32_t *)(FLASH_START + offset);
  VECTOR_TABLE = (uint32_t)vectors;
  __asm volatile("dsb\n isb\n msr msp, %0\n bx %1" : : "r"(vectors[0]), "r"(vectors[1]));
  __builtin_unreachable();
}

void reset(void) {
  COPROCESSOR_ACCESS |= 0xFu << 20;  // floating point unit
  __asm volatile("dsb\n isb");
  const uint32_t *from = data_source;
  for (uint32_t *to = data_start; to < data_end;) *to++ = *from++;
  for (uint32_t *to = bss_start; to < bss_end;) *to++ = 0;
  volatile uint32_t *used = (uint32_t *)__builtin_frame_address(0) - 64;
  for (volatile uint32_t *word = stack_start; word < used; word++) *word = UNUSED_STACK;

  const port_reset_report power = {.cause = RESET_POWER};
  bool is_bootloader = (uintptr_t)image_start == FLASH_START;
  if (is_bootloader) retained.last = retained.mark == RETAINED ? retained.next : power;
  retained.next = power;
  retained.mark = RETAINED;

  heap_add(heap_start, port_heap_size());
  time_start();
  serial_start();
  main();
  port_reset();
}

typedef void (*handler)(void);
__attribute__((section(".vectors"), used)) static const handler vectors[16 + IRQ_ETHERNET + 1] = {
    (handler)stack_end, reset, fault, fault, fault, fault, fault,
    [11] = fault, fault, 0, fault, fault,
    [16 + IRQ_UART0_RX] = serial_interrupt,
    [16 + IRQ_UART0_TX] = serial_interrupt,
    [16 + IRQ_UART1_RX] = serial_interrupt,
    [16 + IRQ_UART1_TX] = serial_interrupt,
    [16 + IRQ_TIMER1] = timer_interrupt,
    [16 + IRQ_ETHERNET] = ethernet_interrupt};
