// What lwIP needs of the platform.
#pragma once
#include <stdint.h>

uint32_t network_random(void);

#define LWIP_RAND() network_random()
#define LWIP_NO_CTYPE_H 1
#define LWIP_PLATFORM_DIAG(message)
#define LWIP_PLATFORM_ASSERT(message) __builtin_trap()
// A wrong argument or packet is an error result; the default asserts.
#define LWIP_ERROR(message, condition, handler) \
  do {                                          \
    if (!(condition)) {                         \
      handler;                                  \
    }                                           \
  } while (0)
