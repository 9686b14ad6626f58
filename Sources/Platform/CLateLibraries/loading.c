// Loading OpenSSL takes as long as the rest of a short command, and most commands never call it. So `aether` has a
// function of each name, which loads the library and jumps there.
#include <dlfcn.h>
#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

// Stops COpenSSLShim from calling OpenSSL before `main`.
bool aether_loads_openssl_late = true;

// The registers that carry arguments. The jump leaves those on the stack where they are.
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

// Ends the program as the dynamic linker would have.
static void *find(const char *library, const char *name) {
  void *loaded = dlopen(library, RTLD_LAZY);
  void *found = loaded ? dlsym(loaded, name) : NULL;
  if (found) return found;
  fprintf(stderr, "%s\n", dlerror());
  _Exit(127);
}

static Function *function(const char *library, const char *name) {
  // The caller may be about to read why the call before has failed.
  int failure = errno;
  // As COpenSSLShim does for other programs; libmosquitto calls OpenSSL too.
  const uint64_t no_atexit = 0x80000;
  int (*initialize)(uint64_t, const void *) = find("libssl.so.3", "OPENSSL_init_crypto");
  initialize(no_atexit, NULL);
  Function *found = find(library, name);
  errno = failure;
  return found;
}

#define FORWARD(library, name)                                   \
  __attribute__((visibility("hidden"))) void *name(PARAMETERS) { \
    static Function *_Atomic found;                              \
    if (!found) found = function(library, #name);                \
    Function *target = found;                                    \
    __attribute__((musttail)) return target(ARGUMENTS);          \
  }
#define SSL(name) FORWARD("libssl.so.3", name)
#define MQTT(name) FORWARD("libmosquitto.so.1", name)

#include "functions.h"
