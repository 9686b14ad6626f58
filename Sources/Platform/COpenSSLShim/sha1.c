// SHA-1 (FIPS 180-4). The handshake of a WebSocket uses it as a checksum, and would otherwise have to load OpenSSL.
#include <stdint.h>
#include <string.h>

#include "COpenSSLShim.h"

static uint32_t rotated(uint32_t word, int bits) { return word << bits | word >> (32 - bits); }

// The byte at an offset of the message with its padding, which ends with its length in bits.
static uint8_t padded(const uint8_t *bytes, size_t count, size_t total, size_t offset) {
  if (offset < count) return bytes[offset];
  if (offset == count) return 0x80;
  size_t rest = total - 1 - offset;
  return rest < 8 ? (uint8_t)((uint64_t)count * 8 >> 8 * rest) : 0;
}

static uint32_t mixed(int round, uint32_t b, uint32_t c, uint32_t d) {
  if (round < 20) return ((b & c) | (~b & d)) + 0x5A827999;
  if (round < 40) return (b ^ c ^ d) + 0x6ED9EBA1;
  if (round < 60) return ((b & c) | (b & d) | (c & d)) + 0x8F1BBCDC;
  return (b ^ c ^ d) + 0xCA62C1D6;
}

void aether_sha1(const void *bytes, size_t count, unsigned char *digest) {
  uint32_t hash[5] = {0x67452301, 0xEFCDAB89, 0x98BADCFE, 0x10325476, 0xC3D2E1F0};
  size_t total = (count + 8) / 64 * 64 + 64;
  for (size_t block = 0; block < total; block += 64) {
    uint32_t words[80] = {0};
    for (size_t i = 0; i < 64; i++) words[i / 4] = words[i / 4] << 8 | padded(bytes, count, total, block + i);
    for (int i = 16; i < 80; i++) words[i] = rotated(words[i - 3] ^ words[i - 8] ^ words[i - 14] ^ words[i - 16], 1);
    uint32_t v[5];
    memcpy(v, hash, sizeof v);
    for (int i = 0; i < 80; i++) {
      uint32_t first = rotated(v[0], 5) + mixed(i, v[1], v[2], v[3]) + v[4] + words[i];
      uint32_t next[5] = {first, v[0], rotated(v[1], 30), v[2], v[3]};
      memcpy(v, next, sizeof v);
    }
    for (int i = 0; i < 5; i++) hash[i] += v[i];
  }
  for (int i = 0; i < 20; i++) digest[i] = (unsigned char)(hash[i / 4] >> (24 - 8 * (i % 4)));
}
