// The cryptography of Bluetooth's pairing, in firmware with the feature `bluetooth`. All values are big-endian.
#pragma once
#include <stdbool.h>
#include <stdint.h>

// Encrypts one block with AES-128, in place.
void pairing_encrypt(uint8_t block[16], const uint8_t key[16]);
// Points of P-256 are in the uncompressed form: the byte 4, X and Y.
void pairing_public_key(uint8_t point[65], const uint8_t private_key[32]);
// Multiplies a point in place. Returns false if it is not on the curve.
bool pairing_multiply(uint8_t point[65], const uint8_t private_key[32]);
