// ARMv6-M and RV32IMC have no atomic instructions. The runtime has one thread, and interrupt handlers do not use its objects.
#include <stdbool.h>
#include <stdint.h>

#if defined(__ARM_ARCH_6M__) || defined(__riscv)
uint32_t load(const uint32_t *pointer) __asm("__atomic_load_4");
void store(uint32_t *pointer, uint32_t value) __asm("__atomic_store_4");
uint32_t fetch_add(uint32_t *pointer, uint32_t value) __asm("__atomic_fetch_add_4");
uint32_t fetch_subtract(uint32_t *pointer, uint32_t value) __asm("__atomic_fetch_sub_4");
bool compare_exchange(uint32_t *pointer, uint32_t *expected, uint32_t value) __asm("__atomic_compare_exchange_4");

uint32_t load(const uint32_t *pointer) { return *pointer; }
void store(uint32_t *pointer, uint32_t value) { *pointer = value; }

uint32_t fetch_add(uint32_t *pointer, uint32_t value) {
  uint32_t previous = *pointer;
  *pointer = previous + value;
  return previous;
}

uint32_t fetch_subtract(uint32_t *pointer, uint32_t value) { return fetch_add(pointer, -value); }

bool compare_exchange(uint32_t *pointer, uint32_t *expected, uint32_t value) {
  bool is_expected = *pointer == *expected;
  *expected = *pointer;
  if (is_expected) *pointer = value;
  return is_expected;
}
#endif
