// Implements mesh-primitives.h with BearSSL.
#include "mesh-primitives.h"

#include <bearssl_block.h>
#include <bearssl_ec.h>
#include <string.h>

enum { BLOCK_SIZE = 16, KEY_SIZE = 32, POINT_SIZE = 65 };

void mesh_p256_public_key(uint8_t point[65], const uint8_t key[32]) { br_ec_p256_m15.mulgen(point, key, KEY_SIZE, BR_EC_secp256r1); }

bool mesh_p256_multiply(uint8_t point[65], const uint8_t key[32]) {
  return br_ec_p256_m15.mul(point, POINT_SIZE, key, KEY_SIZE, BR_EC_secp256r1);
}

void mesh_aes256_ctr(uint8_t *bytes, size_t count, const uint8_t key[32], const uint8_t counter[16]) {
  br_aes_ct_ctrcbc_keys keys;
  uint8_t next_counter[BLOCK_SIZE];
  br_aes_ct_ctrcbc_init(&keys, key, KEY_SIZE);
  memcpy(next_counter, counter, BLOCK_SIZE);
  // BearSSL takes only whole blocks.
  for (size_t done = 0; done < count; done += BLOCK_SIZE) {
    uint8_t stream[BLOCK_SIZE] = {0};
    br_aes_ct_ctrcbc_ctr(&keys, next_counter, stream, BLOCK_SIZE);
    for (size_t i = 0; i < BLOCK_SIZE && done + i < count; i++) bytes[done + i] ^= stream[i];
  }
}
