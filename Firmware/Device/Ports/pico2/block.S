#include "pico.h"
#include "boot/picobin.h"
#define PICO_CRT0_INCLUDE_PICOBIN_END_BLOCK 0
#include "embedded_start_block.inc.S"
