// Vector table, reset, faults, and the hand-over from the bootloader to the image.
#include "../../Board/board.h"
#include "cortex-m.h"

#define INTERRUPT_DISABLE REGISTER(0xE000E180)
#define INTERRUPT_UNPEND REGISTER(0xE000E280)
#define VECTOR_TABLE REGISTER(0xE000ED08)
#define RESET_CONTROL REGISTER(0xE000ED0C)
#define COPROCESSOR_ACCESS REGISTER(0xE000ED88)
#ifdef __ARM_ARCH_6M__
#define FAULT_STATUS 0
#else
#define FAULT_STATUS REGISTER(0xE000ED28)
#endif
#ifndef WATCHDOG_EXCEPTION
#define WATCHDOG_EXCEPTION 0
#endif

enum { SYSTEM_RESET = 0x05FA0004, INTERRUPTS = 64, RETAINED = 0x52534554, UNUSED_STACK = 0x5AFE57AC };

extern uint32_t stack_start[], stack_end[], data_source[], data_start[], data_end[], bss_start[], bss_end[];
extern char heap_start[], heap_end[], image_start[];

// RAM keeps its contents over a reset. The bootloader turns `next` into `last`, which the image reads.
extern volatile struct {
  uint32_t mark;
  port_reset_report next, last;
} retained;

static size_t heap_size;

int main(void);

bool is_bootloader(void) { return (uintptr_t)image_start - FLASH_ADDRESS < KEYS_OFFSET; }
port_reset_report port_last_reset(void) { return retained.last; }
size_t port_heap_size(void) { return heap_size; }

void memory_add(void *start, size_t size) {
  heap_add(start, size);
  heap_size += size;
}

size_t port_stack_peak(void) {
  const uint32_t *word = stack_start;
  while (word < stack_end && *word == UNUSED_STACK) word++;
  return (size_t)(stack_end - word) * 4;
}

__attribute__((weak)) bool chip_was_reset_by_watchdog(void) { return false; }
__attribute__((weak)) void chip_power_up(void) {}
__attribute__((weak)) void chip_reset(void) { RESET_CONTROL = SYSTEM_RESET; }

_Noreturn static void reset_because(port_reset_report report) {
  retained.next = report;
  synchronize();
  chip_reset();
  for (;;) {
  }
}

_Noreturn void port_reset(void) {
  serial_drain();
  reset_because((port_reset_report){.cause = RESET_REQUESTED});
}

// `frame`: the registers that the processor has pushed.
__attribute__((used)) _Noreturn void record_fault(const uint32_t *frame, uint32_t exception) {
  bool has_frame = frame >= stack_start && frame + 8 <= stack_end;
  reset_because((port_reset_report){
      .cause = exception == WATCHDOG_EXCEPTION ? RESET_WATCHDOG : RESET_FAULT,
      .address = has_frame ? frame[6] : 0,
      .caller = has_frame ? frame[5] : 0,
      .status = FAULT_STATUS,
      .refused = heap_refused()});
}

// Changes to a separate stack, since the normal one may have overflowed.
__attribute__((naked)) static void fault(void) {
  __asm volatile(
#ifdef __ARM_ARCH_8M_MAIN__
      "movs r0, #0\n"
      "msr msplim, r0\n"
#endif
      "mrs r0, msp\n"
      "mrs r1, ipsr\n"
      "ldr r2, =fault_stack_end\n"
      "msr msp, r2\n"
      "bl record_fault\n");
}

static void interrupt(void) {
  uint32_t exception;
  __asm volatile("mrs %0, ipsr" : "=r"(exception));
  chip_interrupt(exception - 16);
}

_Noreturn void port_start_image(uint32_t offset) {
  serial_drain();
  for (uint32_t word = 0; word < INTERRUPTS / 32; word++) {
    SHIFTED(INTERRUPT_DISABLE, 4 * word) = ~0u;
    SHIFTED(INTERRUPT_UNPEND, 4 * word) = ~0u;
  }
  port_feed_watchdog();
  // An image that hangs before it runs `reset` records nothing itself.
  retained.next.cause = RESET_WATCHDOG;
  const uint32_t *vectors = (const uint32_t *)(FLASH_ADDRESS + offset);
  VECTOR_TABLE = (uint32_t)vectors;
  __asm volatile("dsb\n isb\n msr msp, %0\n bx %1" : : "r"(vectors[0]), "r"(vectors[1]));
  __builtin_unreachable();
}

static void note_last_reset(void) {
  port_reset_report last = retained.mark == RETAINED ? retained.next : (port_reset_report){.cause = RESET_POWER};
  if (chip_was_reset_by_watchdog() && last.cause == RESET_POWER) last.cause = RESET_WATCHDOG;
  retained.last = last;
}

void reset(void) {
  chip_power_up();
#ifndef __ARM_ARCH_6M__
  COPROCESSOR_ACCESS |= 0xFu << 20;  // floating point unit
  synchronize();
#endif
#ifdef __ARM_ARCH_8M_MAIN__
  __asm volatile("msr msplim, %0" : : "r"(stack_start));
#endif
  const uint32_t *from = data_source;
  for (uint32_t *to = data_start; to < data_end;) *to++ = *from++;
  for (uint32_t *to = bss_start; to < bss_end;) *to++ = 0;
  volatile uint32_t *used = (uint32_t *)__builtin_frame_address(0) - 64;
  for (volatile uint32_t *word = stack_start; word < used; word++) *word = UNUSED_STACK;

  if (is_bootloader()) note_last_reset();
  retained.next = (port_reset_report){.cause = RESET_POWER};
  retained.mark = RETAINED;

  memory_add(heap_start, (size_t)(heap_end - heap_start));
  chip_start();
  main();
  port_reset();
}

#pragma clang diagnostic ignored "-Winitializer-overrides"
typedef void (*handler)(void);
__attribute__((section(".vectors"), used)) static const handler vectors[16 + INTERRUPTS] = {
    [2 ... 14] = fault,
    [15] = systick_interrupt,
    [16 ... 16 + INTERRUPTS - 1] = interrupt,
    [WATCHDOG_EXCEPTION] = fault,
    [0] = (handler)stack_end,
    [1] = reset};
