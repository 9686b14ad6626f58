// The one function of network.h that has nothing to do with the module.
#include "netif/ppp/polarssl/sha1.h"
#include "network.h"

void network_sha1(const uint8_t *bytes, size_t count, uint8_t digest[20]) { sha1((uint8_t *)bytes, (int)count, digest); }
