// Programs for comparing interpreters. `run(kernel, rounds)` returns a checksum; their names are in ../wasm.py.
#include <stdint.h>

#define KERNEL __attribute__((noinline)) static uint32_t

static uint32_t state = 1;
static uint32_t next(void) { return state = state * 1664525 + 1013904223; }

KERNEL fibonacci(uint32_t n) { return n < 2 ? n : fibonacci(n - 1) + fibonacci(n - 2); }
KERNEL calls(void) { return fibonacci(20 + (next() & 1)); }

KERNEL sieve(void) {
  static volatile uint8_t composite[16384];
  uint32_t count = 0;
  for (uint32_t i = 0; i < sizeof composite; i++) composite[i] = 0;
  for (uint32_t i = 2; i < sizeof composite; i++) {
    if (composite[i]) continue;
    count++;
    for (uint32_t j = 2 * i; j < sizeof composite; j += i) composite[j] = 1;
  }
  return count;
}

// The compression function of SHA-256, with random words for constants.
#define R(x, n) __builtin_rotateright32(x, n)
KERNEL sha256(void) {
  uint32_t w[64], a = 1, b = 2, c = 3, d = 4, e = 5, f = 6, g = 7, h = 8;
  for (int block = 0; block < 100; block++) {
    for (int i = 0; i < 16; i++) w[i] = next();
    for (int i = 16; i < 64; i++)
      w[i] = w[i - 16] + (R(w[i - 15], 7) ^ R(w[i - 15], 18) ^ w[i - 15] >> 3) + w[i - 7] +
             (R(w[i - 2], 17) ^ R(w[i - 2], 19) ^ w[i - 2] >> 10);
    for (int i = 0; i < 64; i++) {
      uint32_t t = h + (R(e, 6) ^ R(e, 11) ^ R(e, 25)) + ((e & f) ^ (~e & g)) + w[63 - i] + w[i];
      uint32_t u = (R(a, 2) ^ R(a, 13) ^ R(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
      h = g, g = f, f = e, e = d + t, d = c, c = b, b = a, a = t + u;
    }
  }
  return a ^ e;
}

static int ascending(uint32_t a, uint32_t b) { return a < b; }
static int descending(uint32_t a, uint32_t b) { return a > b; }
KERNEL sort(void) {
  static uint32_t values[1500];
  int (*volatile chosen)(uint32_t, uint32_t) = next() & 64 ? ascending : descending;
  int (*precedes)(uint32_t, uint32_t) = chosen;
  for (int i = 0; i < 1500; i++) values[i] = next();
  for (int gap = 701; gap > 0; gap = gap == 2 ? 1 : gap * 5 / 11)
    for (int i = gap, j; i < 1500; i++) {
      uint32_t value = values[i];
      for (j = i; j >= gap && precedes(value, values[j - gap]); j -= gap) values[j] = values[j - gap];
      values[j] = value;
    }
  return values[700];
}

KERNEL matrices(void) {
  static float a[32][32], b[32][32], c[32][32];
  for (int i = 0; i < 1024; i++) a[i / 32][i % 32] = b[i % 32][i / 32] = (float)(next() >> 28);
  for (int i = 0; i < 32; i++)
    for (int j = 0; j < 32; j++) {
      float sum = 0;
      for (int k = 0; k < 32; k++) sum += a[i][k] * b[k][j];
      c[i][j] = sum;
    }
  return (uint32_t)c[next() >> 27][next() >> 27];
}

KERNEL mandelbrot(void) {
  uint32_t steps = 0;
  for (double y = -1 + (next() >> 30) / 64.0; y < 1; y += 0.0625)
    for (double x = -2; x < 1; x += 0.0625) {
      double re = 0, im = 0;
      for (int i = 0; i < 40 && re * re + im * im < 4; i++, steps++) {
        double t = re * re - im * im + x;
        im = 2 * re * im + y, re = t;
      }
    }
  return steps;
}

KERNEL hash64(void) {
  uint64_t x = next(), sum = 0;
  for (int i = 0; i < 20000; i++) {
    uint64_t z = x += 0x9E3779B97F4A7C15;
    z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9;
    z = (z ^ z >> 27) * 0x94D049BB133111EB;
    sum += z ^ z >> 31;
  }
  return (uint32_t)(sum >> 16);
}

KERNEL states(void) {
  uint32_t mode = 0, sum = 0;
  for (int i = 0; i < 20000; i++) {
    uint32_t input = next() >> 24;
    switch (mode) {
    case 0: mode = input < 200 ? 1 : 3, sum += input; break;
    case 1: mode = input & 7 ? 2 : 4, sum ^= input << 3; break;
    case 2: mode = input > 20 ? 5 : 0, sum -= 7; break;
    case 3: mode = 4, sum = sum * 3 + 1; break;
    case 4: mode = input % 3, sum >>= 1; break;
    default: mode = 0, sum += sum / (input + 1);
    }
  }
  return sum;
}

__attribute__((export_name("run"))) uint32_t run(uint32_t kernel, uint32_t rounds) {
  static uint32_t (*const kernels[])(void) = {calls, sieve, sha256, sort, matrices, mandelbrot, hash64, states};
  uint32_t sum = 0;
  while (rounds--) sum = sum * 31 + kernels[kernel]();
  return sum;
}
