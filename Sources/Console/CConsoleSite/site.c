#include "console_site.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

// The last byte keeps the array from being empty.
static const unsigned char site[] = {
#if __has_embed("../../../.build/console/site.pack")
#embed "../../../.build/console/site.pack" suffix(, )
#endif
    0};

const unsigned char *console_site(size_t *size) {
  *size = sizeof site - 1;
  return site;
}
