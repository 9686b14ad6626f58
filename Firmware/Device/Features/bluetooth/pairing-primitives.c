#include "pairing-primitives.h"

#include "bearssl.h"

void pairing_encrypt(uint8_t block[16], const uint8_t key[16]) {
  // One block of CBC from a vector of zeros is the bare cipher.
  uint8_t zeros[16] = {0};
  br_aes_ct_cbcenc_keys keys;
  br_aes_ct_cbcenc_init(&keys, key, 16);
  br_aes_ct_cbcenc_run(&keys, zeros, block, 16);
}

void pairing_public_key(uint8_t point[65], const uint8_t private_key[32]) {
  br_ec_p256_m15.mulgen(point, private_key, 32, BR_EC_secp256r1);
}

bool pairing_multiply(uint8_t point[65], const uint8_t private_key[32]) {
  return br_ec_p256_m15.mul(point, 65, private_key, 32, BR_EC_secp256r1) == 1;
}
