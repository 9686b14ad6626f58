// On a board without a network, this file replaces lwIP and the other files of this folder.
#include "network.h"

#pragma clang diagnostic ignored "-Wunused-parameter"

enum { NO_DEVICE = -19 };

bool network_start(void) { return false; }
uint32_t network_poll(void) { return UINT32_MAX; }
const char *network_address(void) { return NULL; }
void link_open(uint32_t kind, const char *host, uint16_t port, const char *identifier) {}
void link_close(void) {}
uint32_t link_state(void) { return LINK_CLOSED; }
bool link_send(const uint8_t *bytes, size_t count) { return false; }
bool management_listen(uint16_t port) { return false; }
void management_send(uint32_t address, uint16_t port, const uint8_t *bytes, size_t count) {}
int32_t socket_open(bool is_udp) { return NO_DEVICE; }
int32_t socket_connect(int32_t socket, const char *host, uint16_t port) { return NO_DEVICE; }
int32_t socket_bind(int32_t socket, uint16_t port) { return NO_DEVICE; }
int32_t socket_listen(int32_t socket) { return NO_DEVICE; }
int32_t socket_accept(int32_t socket) { return NO_DEVICE; }
int32_t socket_state(int32_t socket) { return NO_DEVICE; }
int32_t socket_send(int32_t socket, const uint8_t *bytes, size_t count) { return NO_DEVICE; }
size_t socket_available(int32_t socket) { return 0; }
void socket_receive(int32_t socket, uint8_t *bytes, size_t count) {}
void socket_close(int32_t socket) {}
void network_sha1(const uint8_t *bytes, size_t count, uint8_t digest[20]) {}
