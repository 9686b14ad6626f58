// Chooses the addresses with which the client of a published port appears in the cell (docs/internals/ports.md).
#include "init.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <string.h>
#include <unistd.h>

#include "CLinux.h"

// Routes the UDP replies from a port of the cell. Consecutive ports share one rule. Returns 0 or -errno.
static int route_replies(int netlink, uint16_t cell_port) {
  static uint8_t routed[(UINT16_MAX + 1) / 8];  // one bit for each port
  static uint16_t first, last;                  // the range of the latest rule
  uint8_t bit = (uint8_t)(1 << cell_port % 8);
  if (routed[cell_port / 8] & bit) return 0;
  uint16_t start = first && cell_port == last + 1 ? first : cell_port;
  int error = clinux_open_entry_for_datagrams(netlink, start, cell_port);
  if (error) return error;
  routed[cell_port / 8] |= bit;
  first = start;
  last = cell_port;
  return 0;
}

// Sets up the routes for the entry and stand-in addresses, if a port's flags need them. Returns 0 on success.
int open_entry(uint16_t flags, uint16_t cell_port) {
  static int is_open;
  if (!(flags & (AI_PORT_ENTRY | AI_PORT_CLIENT_ADDRESS))) return 0;
  // The routes may be added only in a network namespace that belongs to the cell.
  errno = EOPNOTSUPP;
  if (!(cell.flags & AI_CELL_LOOPBACK_UP) && !(flags & AI_PORT_GUEST)) return -1;
  int netlink = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, 0);
  if (netlink < 0) return -1;
  int error = is_open || flags & AI_PORT_GUEST ? 0 : clinux_open_entry(netlink, 0);
  is_open = !error;
  if (!error && flags & AI_PORT_DATAGRAMS) error = route_replies(netlink, cell_port);
  close(netlink);
  errno = -error;
  return error;
}

// Converts an IPv4-mapped IPv6 address to an IPv4 address.
void unmap_address(union address *address) {
  if (address->any.sa_family != AF_INET6 || !IN6_IS_ADDR_V4MAPPED(&address->six.sin6_addr)) return;
  struct sockaddr_in four = {.sin_family = AF_INET, .sin_port = address->six.sin6_port};
  memcpy(&four.sin_addr, address->six.sin6_addr.s6_addr + 12, 4);
  address->four = four;
}

// Returns the address `four` or `six`, whichever belongs to the family.
static union address parse_address(sa_family_t family, const char *four, const char *six) {
  union address address = {.six = {.sin6_family = family}};
  if (family == AF_INET)
    inet_pton(family, four, &address.four.sin_addr);
  else
    inet_pton(family, six, &address.six.sin6_addr);
  return address;
}

int is_loopback(const union address *address) {
  return address->any.sa_family == AF_INET ? ntohl(address->four.sin_addr.s_addr) >> 24 == 127
                                           : IN6_IS_ADDR_LOOPBACK(&address->six.sin6_addr);
}

// Binds a socket to a source address that need not be local. The port is at the same offset in both families.
static int bind_source(int fd, union address from, int is_datagram) {
  static uint16_t next_port;
  int yes = 1;
  if (setsockopt(fd, IPPROTO_IP, IP_TRANSPARENT, &yes, sizeof yes)) return -1;
  setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &yes, sizeof yes);
  for (int i = 0; i < CLINUX_FLOW_PORTS; i++) {
    from.four.sin_port = is_datagram ? htons((uint16_t)(CLINUX_FLOW_PORT_FIRST + next_port++ % CLINUX_FLOW_PORTS)) : 0;
    if (!bind(fd, &from.any, sizeof from)) return 0;
    if (errno != EADDRINUSE) break;
  }
  return -1;
}

// Returns the cell's first address in a network, or NULL if it has none. The addresses are cached for 100 ms.
static const union address *own_address(sa_family_t family) {
  static union address own[2];
  static uint64_t read_ns;
  struct ifaddrs *all;
  if (now_ns() - read_ns > 100000000 && !getifaddrs(&all)) {
    read_ns = now_ns();
    memset(own, 0, sizeof own);
    for (struct ifaddrs *interface = all; interface; interface = interface->ifa_next) {
      const union address *address = (const union address *)interface->ifa_addr;
      if (!address || interface->ifa_flags & IFF_LOOPBACK) continue;
      if (address->any.sa_family == AF_INET && !own[0].any.sa_family) own[0].four = address->four;
      if (address->any.sa_family == AF_INET6 && !own[1].any.sa_family && !IN6_IS_ADDR_LINKLOCAL(&address->six.sin6_addr))
        own[1].six = address->six;
    }
    freeifaddrs(all);
  }
  return own[family == AF_INET6].any.sa_family ? &own[family == AF_INET6] : NULL;
}

// Makes the kernel choose `to` as the source address of UDP replies. Without this, only servers that do not connect
// their socket can reply, so a failure does not refuse the client.
static void set_reply_source(const union address *to) {
  static uint8_t last[2][16];
  int is_six = to->any.sa_family == AF_INET6;
  const void *address = is_six ? (const void *)&to->six.sin6_addr : (const void *)&to->four.sin_addr;
  size_t count = is_six ? 16 : 4;
  if (!memcmp(last[is_six], address, count)) return;
  int netlink = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, 0);
  if (netlink < 0) return;
  if (!clinux_answer_datagrams_from(netlink, (uint8_t)to->any.sa_family, address)) memcpy(last[is_six], address, count);
  close(netlink);
}

int open_upstream(const struct port *port, const union address *client, int attempt, union address *to) {
  uint16_t flags = port->flags;
  int is_local = is_loopback(client), is_datagram = flags & AI_PORT_DATAGRAMS;
  int is_six = client->any.sa_family == AF_INET6;
  int keeps_client_address = flags & AI_PORT_CLIENT_ADDRESS &&
                             !(is_local && flags & (AI_PORT_NO_LOOPBACK | AI_PORT_GUEST)) &&
                             !(is_six && IN6_IS_ADDR_LINKLOCAL(&client->six.sin6_addr));
  // The first attempt uses IPv6 only for a client that keeps its IPv6 address. The second uses the other family.
  sa_family_t family = (is_six && keeps_client_address) == (attempt == 0) ? AF_INET6 : AF_INET;
  // IPv6 clients of a guest go to the entry, because no link can carry ::1.
  int uses_entry = flags & AI_PORT_NO_LOOPBACK || (flags & AI_PORT_GUEST && family == AF_INET6);
  *to = uses_entry ? parse_address(family, CLINUX_ENTRY, CLINUX_ENTRY_6) : parse_address(family, "127.0.0.1", "::1");
  int fd = socket(family, (is_datagram ? SOCK_DGRAM : SOCK_STREAM) | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd < 0) return -1;
  // Some programs accept clients only at the cell's own address.
  if (uses_entry && !(flags & AI_PORT_GUEST) &&
      !setsockopt(fd, SOL_SOCKET, SO_MARK, &(int){CLINUX_ENTRY_MARK}, sizeof(int)) && cell.reflects_marks) {
    const union address *own = own_address(family);
    if (own) *to = *own;
  }
  if (is_datagram && flags & AI_PORT_ENTRY && !(flags & AI_PORT_GUEST)) set_reply_source(to);
  to->four.sin_port = htons(port->cell_port);
  int error = 0;
  if (keeps_client_address && attempt == 0)
    error = bind_source(fd, *client, is_datagram);
  else if (uses_entry || (flags & AI_PORT_ENTRY && !is_local))
    error = bind_source(fd, parse_address(family, CLINUX_STAND_IN, CLINUX_STAND_IN_6), is_datagram);
  else if (flags & AI_PORT_NODE_NETWORK)
    error = clinux_bind_own_address(fd, family);
  else if (is_datagram)
    error = connect(fd, &to->any, sizeof *to);
  if (error) close(fd);
  return error ? -1 : fd;
}
