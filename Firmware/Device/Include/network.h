// IPv4 by lwIP: one link to the server, and a UDP port for management.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

// Starts Ethernet and DHCP. Returns false if the board has no network.
bool network_start(void);
// Handles some of the frames that have arrived, and timers. Returns the milliseconds until it must be called again.
uint32_t network_poll(void);
// In dotted form; NULL until DHCP has given one.
const char *network_address(void);

enum { LINK_UDP, LINK_TCP, LINK_MQTT };
enum { LINK_CLOSED, LINK_OPENING, LINK_OPEN };

// Replaces the link. `identifier` names the client and the topics of MQTT.
void link_open(uint32_t kind, const char *host, uint16_t port, const char *identifier);
void link_close(void);
uint32_t link_state(void);
// Sends all of the bytes, or none if there is no room.
bool link_send(const uint8_t *bytes, size_t count);

// Port 0: none.
bool management_listen(uint16_t port);
void management_send(uint32_t address, uint16_t port, const uint8_t *bytes, size_t count);

// For WebSocket's handshake.
void network_sha1(const uint8_t *bytes, size_t count, uint8_t digest[20]);
