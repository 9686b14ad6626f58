// The functions of libsodium that the firmware uses.
#pragma once
#include <stdint.h>

int crypto_aead_chacha20poly1305_ietf_encrypt(
    uint8_t *sealed, unsigned long long *sealed_count, const uint8_t *message, unsigned long long count,
    const uint8_t *context, unsigned long long context_count, const uint8_t *unused, const uint8_t *nonce,
    const uint8_t *key);
int crypto_aead_chacha20poly1305_ietf_decrypt(
    uint8_t *message, unsigned long long *count, uint8_t *unused, const uint8_t *sealed, unsigned long long sealed_count,
    const uint8_t *context, unsigned long long context_count, const uint8_t *nonce, const uint8_t *key);
int crypto_stream_chacha20_ietf(uint8_t *bytes, unsigned long long count, const uint8_t *nonce, const uint8_t *key);
int crypto_sign_ed25519_verify_detached(
    const uint8_t *signature, const uint8_t *message, unsigned long long count, const uint8_t *key);
int crypto_sign_ed25519_seed_keypair(uint8_t *public_key, uint8_t *secret_key, const uint8_t *seed);
int crypto_sign_ed25519_detached(
    uint8_t *signature, unsigned long long *signature_count, const uint8_t *message, unsigned long long count,
    const uint8_t *secret_key);
