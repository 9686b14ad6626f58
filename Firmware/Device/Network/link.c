// The link to the server: waits for an address, resolves the name, and connects.
#include <string.h>

#include "internal.h"
#include "lwip/dns.h"
#include "lwip/tcp.h"

static struct {
  enum { UNUSED, WAITING, RESOLVING, CONNECTING, OPEN, FAILED } phase;
  uint32_t kind;
  ip_addr_t server;
  uint16_t port;
  char host[DNS_MAX_NAME_LENGTH], identifier[33];
  struct udp_pcb *udp;
  struct tcp_pcb *tcp;
} link;

void link_opened(void) {
  if (link.phase == CONNECTING) link.phase = OPEN;
}

void link_failed(void) { link.phase = FAILED; }

static void receive_datagram(void *unused, struct udp_pcb *socket, struct pbuf *packet, const ip_addr_t *from, u16_t port) {
  (void)unused, (void)socket, (void)port;
  const uint8_t *bytes = flattened(packet);
  // A server with several addresses may answer from another one. Only version 2 can tell that it is the server.
  bool is_version_2 = pbuf_memcmp(packet, 0, "\xAE\x02", 2) == 0;
  if (bytes && (is_version_2 || ip_addr_cmp(from, &link.server))) link_received(bytes, packet->tot_len);
  pbuf_free(packet);
}

static err_t receive_stream(void *unused, struct tcp_pcb *socket, struct pbuf *packet, err_t error) {
  (void)unused, (void)error;
  if (!packet) {
    link_failed();
    return ERR_OK;
  }
  for (struct pbuf *part = packet; part; part = part->next) link_received(part->payload, part->len);
  tcp_recved(socket, packet->tot_len);
  pbuf_free(packet);
  return ERR_OK;
}

static err_t connected(void *unused, struct tcp_pcb *socket, err_t error) {
  (void)unused, (void)socket, (void)error;
  link_opened();
  return ERR_OK;
}

// lwIP has freed the connection.
static void broken(void *unused, err_t error) {
  (void)unused, (void)error;
  link.tcp = NULL;
  link_failed();
}

static bool connect_to(const ip_addr_t *address) {
  link.phase = CONNECTING;
  switch (link.kind) {
    case LINK_UDP:
      if (!(link.udp = udp_new())) return false;
      udp_recv(link.udp, receive_datagram, NULL);
      link.server = *address;
      link_opened();
      return udp_connect(link.udp, IP_ADDR_ANY, link.port) == ERR_OK;
    case LINK_TCP:
      if (!(link.tcp = tcp_new())) return false;
      tcp_nagle_disable(link.tcp);
      tcp_recv(link.tcp, receive_stream);
      tcp_err(link.tcp, broken);
      return tcp_connect(link.tcp, address, link.port, connected) == ERR_OK;
    default:
      return broker_open(address, link.port, link.identifier);
  }
}

// A query cannot be cancelled, so this may be the answer for an earlier link.
static void resolved(const char *name, const ip_addr_t *address, void *unused) {
  (void)unused;
  if (link.phase != RESOLVING || lwip_stricmp(name, link.host) != 0) return;
  if (!address || !connect_to(address)) link_failed();
}

void link_poll(void) {
  if (link.phase == WAITING && network_address()) {
    ip_addr_t address;
    link.phase = RESOLVING;
    err_t result = dns_gethostbyname(link.host, &address, resolved, NULL);
    if (result != ERR_INPROGRESS) resolved(link.host, result == ERR_OK ? &address : NULL, NULL);
  }
  if (link.phase == FAILED) link_close();
}

void link_open(uint32_t kind, const char *host, uint16_t port, const char *identifier) {
  link_close();
  if (strlen(host) >= sizeof link.host || strlen(identifier) >= sizeof link.identifier) return;
  strcpy(link.host, host);
  strcpy(link.identifier, identifier);
  link.kind = kind;
  link.port = port;
  link.phase = WAITING;
}

void link_close(void) {
  if (link.udp) udp_remove(link.udp);
  if (link.tcp) {
    tcp_recv(link.tcp, NULL);
    tcp_err(link.tcp, NULL);
    if (tcp_close(link.tcp) != ERR_OK) tcp_abort(link.tcp);
  }
  broker_close();
  link.udp = NULL;
  link.tcp = NULL;
  link.phase = UNUSED;
}

uint32_t link_state(void) {
  return link.phase == OPEN ? LINK_OPEN : link.phase == UNUSED || link.phase == FAILED ? LINK_CLOSED : LINK_OPENING;
}

bool link_send(const uint8_t *bytes, size_t count) {
  if (link.phase != OPEN || count > UINT16_MAX) return false;
  if (link.udp) return send_datagram(link.udp, &link.server, link.port, bytes, count);
  if (!link.tcp) return broker_send(bytes, count);
  if (tcp_write(link.tcp, bytes, (u16_t)count, TCP_WRITE_FLAG_COPY) != ERR_OK) return false;
  tcp_output(link.tcp);
  return true;
}
