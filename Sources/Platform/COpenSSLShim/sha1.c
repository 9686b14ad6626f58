#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

#include "COpenSSLShim.h"

void aether_sha1(const void *bytes, size_t count, unsigned char *digest) {
  SHA_CTX context;
  SHA1_Init(&context);
  SHA1_Update(&context, bytes, count);
  SHA1_Final(digest, &context);
}
