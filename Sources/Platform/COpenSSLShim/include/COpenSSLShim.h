// Linking this module keeps OpenSSL usable while the process exits (COpenSSLShim.c).
#pragma once
#include <stddef.h>

// SHA-1 for the handshake of WebSockets. EVP_Digest would first load OpenSSL's providers, for milliseconds.
void aether_sha1(const void *bytes, size_t count, unsigned char *digest);
