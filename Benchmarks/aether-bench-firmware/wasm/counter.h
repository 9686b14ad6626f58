#pragma once
#include <stdint.h>

// Instructions so far. Under `qemu -icount shift=0` each takes 1 ns, and timer 0 of the board counts down every 40 ns.
static inline uint32_t instructions(void) {
  volatile uint32_t *timer = (volatile uint32_t *)0x40000000;
  if (!timer[0]) timer[2] = timer[1] = UINT32_MAX, timer[0] = 1;
  return (UINT32_MAX - timer[1]) * 40;
}
