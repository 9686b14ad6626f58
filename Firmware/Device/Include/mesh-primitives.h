// The cryptography of the mesh, for firmware with the feature `radio`.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Computes the uncompressed point of a P-256 key, which must be above 0 and below the order of the curve.
void mesh_p256_public_key(uint8_t point[65], const uint8_t key[32]);
// Multiplies a point by a key, in place. Returns false if the point is not on the curve.
bool mesh_p256_multiply(uint8_t point[65], const uint8_t key[32]);
// Encrypts or decrypts in place, with a counter of 128 bits.
void mesh_aes256_ctr(uint8_t *bytes, size_t count, const uint8_t key[32], const uint8_t counter[16]);
