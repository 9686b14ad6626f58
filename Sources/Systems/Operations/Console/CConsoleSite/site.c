#include "console_site.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// The last byte keeps the array from being empty.
static const unsigned char site[] = {
#if __has_embed("../../../../../.build/console/site.pack")
#embed "../../../../../.build/console/site.pack" suffix(, )
#endif
    0};

static const unsigned char engine[] = {
#if defined(AETHER_RELEASE) && __has_embed("../../../../../.build/console/engine.pack")
#embed "../../../../../.build/console/engine.pack" suffix(, )
#endif
    0};

const unsigned char *console_site(size_t *size) {
  *size = sizeof site - 1;
  return site;
}

const unsigned char *console_engine(size_t *size) {
  *size = sizeof engine - 1;
  return engine;
}
