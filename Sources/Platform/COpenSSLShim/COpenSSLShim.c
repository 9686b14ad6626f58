#include "COpenSSLShim.h"

#include <openssl/crypto.h>
#include <stdbool.h>

// True in a program with CLateLibraries, which disables the handler when it loads OpenSSL.
__attribute__((weak)) bool aether_loads_openssl_late;

// OpenSSL frees its tables in an exit handler, while other threads may still use them: about one in a thousand exits
// crashed. Without the handler the kernel frees the memory. It must be disabled before any other call of OpenSSL, hence
// before `main`.
__attribute__((constructor)) static void keep_tables_at_exit(void) {
  if (!aether_loads_openssl_late) OPENSSL_init_crypto(OPENSSL_INIT_NO_ATEXIT, NULL);
}
