// Loading OpenSSL takes as long as the rest of a short command, and most commands never call it. So `aether` defines a
// stub for each library function, which loads the library and jumps to the real function.
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

// Stops COpenSSLShim from calling OpenSSL before `main`.
bool aether_loads_openssl_late = true;

// These parameters cover all registers that carry arguments. The tail call leaves arguments on the stack untouched.
#if defined(__x86_64__)
#define PARAMETERS void *a, void *b, void *c, void *d, void *e, void *f
#define ARGUMENTS a, b, c, d, e, f
#elif defined(__aarch64__)
#define PARAMETERS void *a, void *b, void *c, void *d, void *e, void *f, void *g, void *h
#define ARGUMENTS a, b, c, d, e, f, g, h
#else
#error "name the registers that carry arguments on this processor"
#endif

typedef void *Function(PARAMETERS);

// Returns the address of a symbol. If it is missing, the program exits as it would under the dynamic linker.
static void *find_symbol(const char *library, const char *name) {
  void *loaded = dlopen(library, RTLD_LAZY);
  void *found = loaded ? dlsym(loaded, name) : NULL;
  if (found) return found;
  fprintf(stderr, "%s\n", dlerror());
  _Exit(127);
}

static Function *load_function(const char *library, const char *name) {
  // errno is preserved, because the caller may be about to read why its previous call failed.
  int saved_errno = errno;
  // OpenSSL is initialized as COpenSSLShim does it for other programs. That includes libmosquitto's use of OpenSSL.
  const uint64_t no_atexit = 0x80000;
  int (*initialize)(uint64_t, const void *) = find_symbol("libssl.so.3", "OPENSSL_init_crypto");
  initialize(no_atexit, NULL);
  Function *found = find_symbol(library, name);
  errno = saved_errno;
  return found;
}

#define FORWARD(library, name)                                   \
  __attribute__((visibility("hidden"))) void *name(PARAMETERS) { \
    static Function *_Atomic found;                              \
    if (!found) found = load_function(library, #name);           \
    Function *target = found;                                    \
    __attribute__((musttail)) return target(ARGUMENTS);          \
  }
#define SSL(name) FORWARD("libssl.so.3", name)
#define MQTT(name) FORWARD("libmosquitto.so.1", name)

#include "functions.h"
