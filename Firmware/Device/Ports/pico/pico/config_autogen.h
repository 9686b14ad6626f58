// The configuration of the SDK, which its CMake would write.
#pragma once
#if PICO_RP2040
#include "boards/pico.h"
#else
#include "boards/pico2.h"
#endif

// There is one core and one fixed vector table.
#define PICO_RUNTIME_SKIP_INIT_INSTALL_RAM_VECTOR_TABLE 1
#define PICO_RUNTIME_SKIP_INIT_SPIN_LOCKS_RESET 1
#define PICO_DISABLE_SHARED_IRQ_HANDLERS 1
#define PICO_NO_BINARY_INFO 1
