// Shared by the files of this folder.
#pragma once
#include "lwip/pbuf.h"
#include "lwip/udp.h"
#include "network.h"

// The bytes of `packet` in one piece, valid until the next call; NULL if there are too many.
const uint8_t *flattened(const struct pbuf *packet);
bool send_datagram(struct udp_pcb *socket, const ip_addr_t *address, uint16_t port, const uint8_t *bytes, size_t count);

// Continues to open the link when the interface has its address.
void link_poll(void);
void link_opened(void);
// For lwIP's callbacks, in which its objects must not be freed: `link_poll` closes the link.
void link_failed(void);

// Starts queries for names, and finishes closing.
void sockets_poll(void);

bool broker_open(const ip_addr_t *address, uint16_t port, const char *identifier);
void broker_close(void);
bool broker_send(const uint8_t *bytes, size_t count);
