// ARMv6-M and RV32IMC have no atomic instructions. The runtime has one thread, and interrupt handlers do not use its objects.
#include <stdbool.h>
#include <stdint.h>

#if defined(__ARM_ARCH_6M__) || defined(__riscv)
uint32_t load(const uint32_t *place) __asm("__atomic_load_4");
void store(uint32_t *place, uint32_t value) __asm("__atomic_store_4");
uint32_t add(uint32_t *place, uint32_t value) __asm("__atomic_fetch_add_4");
uint32_t subtract(uint32_t *place, uint32_t value) __asm("__atomic_fetch_sub_4");
bool replace(uint32_t *place, uint32_t *expected, uint32_t value) __asm("__atomic_compare_exchange_4");

uint32_t load(const uint32_t *place) { return *place; }
void store(uint32_t *place, uint32_t value) { *place = value; }
uint32_t add(uint32_t *place, uint32_t value) { return (*place += value) - value; }
uint32_t subtract(uint32_t *place, uint32_t value) { return add(place, -value); }

bool replace(uint32_t *place, uint32_t *expected, uint32_t value) {
  bool is_expected = *place == *expected;
  *expected = *place;
  if (is_expected) *place = value;
  return is_expected;
}
#endif
