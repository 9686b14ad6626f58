// What libsodium's primitives need of its utilities, whose file depends on an operating system.
#include <sodium/crypto_aead_chacha20poly1305.h>
#include <sodium/crypto_sign_ed25519.h>
#include <sodium/crypto_stream_chacha20.h>
#include <sodium/crypto_verify_32.h>
#include <string.h>

// Makes the compiler compare these declarations with the library's.
#include "sodium-subset.h"

void sodium_memzero(void *bytes, size_t count) {
  memset(bytes, 0, count);
  __asm volatile("" : : "r"(bytes) : "memory");
}

int sodium_memcmp(const void *first, const void *second, size_t count) {
  const volatile uint8_t *a = first, *b = second;
  uint8_t difference = 0;
  for (size_t i = 0; i < count; i++) difference |= a[i] ^ b[i];
  return -(difference != 0);
}

int sodium_is_zero(const uint8_t *bytes, size_t count) {
  volatile uint8_t bits = 0;
  for (size_t i = 0; i < count; i++) bits |= bytes[i];
  return bits == 0;
}

_Noreturn void sodium_misuse(void) { __builtin_trap(); }
