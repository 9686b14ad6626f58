// The same as main.swift, and on Cortex-M4 as the kernels of Bench.swift, with wasm3.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "wasm3.h"

static uint8_t bytes[1 << 16];

static IM3Function load(uint32_t size) {
  IM3Environment environment = m3_NewEnvironment();
  IM3Runtime runtime = m3_NewRuntime(environment, 16 << 10, NULL);
  IM3Module module;
  IM3Function function;
  if (m3_ParseModule(environment, &module, bytes, size) || m3_LoadModule(runtime, module) || m3_CompileModule(module) ||
      m3_FindFunction(&function, runtime, "run"))
    __builtin_trap();
  return function;
}

static uint32_t run(IM3Function function, uint32_t kernel, uint32_t rounds) {
  uint32_t sum;
  if (m3_CallV(function, kernel, rounds) || m3_GetResultsV(function, &sum)) __builtin_trap();
  return sum;
}

#ifdef __arm__
#include "board.h"
#include "counter.h"

void *calloc(size_t count, size_t size) {
  // Volatile, or the compiler would turn these lines into a call of calloc.
  void *volatile block = malloc(count * size);
  return memset(block, 0, count * size);
}

void *realloc(void *old, size_t size) {
  void *new = malloc(size);
  if (old) memmove(new, old, size);
  free(old);
  return new;
}

int main(void) {
  IM3Function function = load(host_read(host_open_argument(1, 0), bytes, sizeof bytes));
  for (uint32_t kernel = 0; kernel < 8; kernel++) {
    uint32_t start = instructions(), sum = run(function, kernel, 1), count = instructions() - start;
    char line[48];
    console_write((uint8_t *)line, snprintf(line, sizeof line, "kernel %lu %lu\n", sum, count));
  }
  host_exit(0);
}
#else
int main(int count, char **arguments) {
  FILE *file = count == 4 ? fopen(arguments[1], "rb") : NULL;
  if (!file) return 2;
  IM3Function function = load(fread(bytes, 1, sizeof bytes, file));
  clock_t start = clock();
  uint32_t sum = run(function, atoi(arguments[2]), atoi(arguments[3]));
  printf("%u %ld\n", sum, (clock() - start) * 1000);
}
#endif
