// Sets up the routes and rules that let remote clients reach a cell with their own addresses (docs/internals/ports.md).
#include "CLinux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

// BEFORE_MAIN and AFTER_MAIN are rule priorities on either side of the rule for the main routing table.
enum { REPLY_TABLE = 100, LOOPBACK_LINK = 1, BEFORE_MAIN = 100, AFTER_MAIN = 40000 };

// A netlink message that adds a route, a rule or an address.
struct request {
  struct nlmsghdr header;
  struct rtmsg body;  // struct fib_rule_hdr has the same layout
  uint8_t attributes[96];
};

static struct request new_request(uint16_t type, struct rtmsg body) {
  return (struct request){{NLMSG_LENGTH(sizeof body), type, NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, 1, 0}, body, {0}};
}

static void add_attribute(struct request *request, uint16_t name, const void *value, size_t count) {
  struct rtattr head = {(uint16_t)RTA_LENGTH(count), name};
  uint8_t *end = (uint8_t *)request + request->header.nlmsg_len;
  memcpy(end, &head, sizeof head);
  memcpy(end + sizeof head, value, count);
  request->header.nlmsg_len += (uint32_t)RTA_SPACE(count);
}

static void add_address(struct request *request, uint16_t name, const char *text) {
  uint8_t address[16];
  inet_pton(request->body.rtm_family, text, address);
  add_attribute(request, name, address, request->body.rtm_family == AF_INET ? 4 : 16);
}

// Sends a request and returns 0 or -errno. A rule or route that already exists is not an error.
static int submit(int netlink, const struct request *request) {
  struct {
    struct nlmsghdr header;
    struct nlmsgerr result;
  } response;
  if (send(netlink, request, request->header.nlmsg_len, 0) < 0) return -errno;
  if (recv(netlink, &response, sizeof response, 0) < 0) return -errno;
  return response.result.error == -EEXIST ? 0 : response.result.error;
}

// Returns the request for a route to the address `to`, or for a default route if `to` is NULL.
static struct request route_request(uint8_t family, uint8_t table, uint8_t type, const char *to, uint32_t link) {
  uint8_t address_bits = family == AF_INET ? 32 : 128;
  struct rtmsg body = {.rtm_family = family,
                       .rtm_dst_len = to ? address_bits : 0,
                       .rtm_table = table,
                       .rtm_protocol = RTPROT_BOOT,
                       .rtm_scope = type == RTN_LOCAL ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
                       .rtm_type = type};
  struct request request = new_request(RTM_NEWROUTE, body);
  if (to) add_address(&request, RTA_DST, to);
  add_attribute(&request, RTA_OIF, &link, 4);
  return request;
}

// Makes `address` local. With NULL, it makes every address local for packets that are routed by the reply table.
static int add_local_route(int netlink, uint8_t family, const char *address, uint32_t link) {
  struct request request = route_request(family, address ? RT_TABLE_LOCAL : REPLY_TABLE, RTN_LOCAL, address, link);
  return submit(netlink, &request);
}

// Returns the request for a rule that sends packets to the reply table. The caller adds its conditions.
static struct request rule_request(uint8_t family, uint32_t priority) {
  struct rtmsg body = {.rtm_family = family, .rtm_table = REPLY_TABLE, .rtm_type = FR_ACT_TO_TBL};
  struct request request = new_request(RTM_NEWRULE, body);
  add_attribute(&request, FRA_PRIORITY, &priority, 4);
  return request;
}

// Routes every packet from loopback or from the entry address as a reply, because clients are forwarded to those
// addresses.
static int add_reply_rules(int netlink, uint8_t family, uint32_t priority) {
  const char *sources[2][2] = {{"127.0.0.1", CLINUX_ENTRY}, {"::1", CLINUX_ENTRY_6}};
  int error = 0;
  for (int i = 0; i < 2 && !error; i++) {
    struct request request = rule_request(family, priority);
    request.body.rtm_src_len = family == AF_INET ? 32 : 128;
    add_address(&request, FRA_SRC, sources[family == AF_INET6][i]);
    error = submit(netlink, &request);
  }
  return error;
}

// Returns the request for a rule that routes UDP replies by their ports. A server that listens on all addresses sends
// datagrams without choosing a source address, so only the ports identify them as replies. A `first` of 0 matches every
// source port.
static struct request datagram_rule(uint8_t family, uint32_t priority, uint16_t first, uint16_t last) {
  struct request request = rule_request(family, priority);
  add_attribute(&request, FRA_IP_PROTO, &(uint8_t){IPPROTO_UDP}, 1);
  uint16_t client_ports[] = {CLINUX_FLOW_PORT_FIRST, CLINUX_FLOW_PORT_FIRST + CLINUX_FLOW_PORTS - 1};
  add_attribute(&request, FRA_DPORT_RANGE, client_ports, sizeof client_ports);
  if (first) add_attribute(&request, FRA_SPORT_RANGE, (uint16_t[]){first, last}, 4);
  return request;
}

static int add_datagram_rule(int netlink, uint8_t family, uint32_t priority, uint16_t first, uint16_t last) {
  struct request request = datagram_rule(family, priority, first, last);
  return submit(netlink, &request);
}

// Adds the rule for a range of ports, and removes the one that lacked its last port. The kernel tries all rules for each
// packet, so a range must not have a rule for each port.
static int extend_datagram_rule(int netlink, uint8_t family, uint16_t first, uint16_t last) {
  // The kernel accepts no range that includes port 65535.
  if (last == UINT16_MAX) return add_datagram_rule(netlink, family, BEFORE_MAIN + 2, 0, 0);
  int error = add_datagram_rule(netlink, family, BEFORE_MAIN + 1, first, last);
  if (error || first == last) return error;
  struct request removal = datagram_rule(family, BEFORE_MAIN + 1, first, (uint16_t)(last - 1));
  removal.header.nlmsg_type = RTM_DELRULE;
  removal.header.nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK;
  // If this fails, the shorter rule is merely redundant.
  submit(netlink, &removal);
  return 0;
}

// Sets up one address family in a cell, or in the jail of a machine if `tap` is the link to its guest.
static int open_entry(int netlink, uint8_t family, uint32_t tap) {
  uint32_t link = tap ? tap : LOOPBACK_LINK;
  int error = add_local_route(netlink, family, family == AF_INET ? CLINUX_STAND_IN : CLINUX_STAND_IN_6, link);
  if (!error && !tap) error = add_local_route(netlink, family, family == AF_INET ? CLINUX_ENTRY : CLINUX_ENTRY_6, link);
  if (!error) error = add_local_route(netlink, family, NULL, link);
  struct request marked = rule_request(family, BEFORE_MAIN - 1);
  add_attribute(&marked, FRA_FWMARK, &(uint32_t){CLINUX_ENTRY_MARK}, 4);
  if (!error && !tap) error = submit(netlink, &marked);
  return error ? error : add_reply_rules(netlink, family, BEFORE_MAIN);
}

// Sets up one address family in a guest. Only packets without another route take this one to the jail, which then picks
// out the replies.
static int open_guest(int netlink, uint8_t family, uint32_t link, const char *jail) {
  struct request reply_route = route_request(family, REPLY_TABLE, RTN_UNICAST, NULL, link);
  add_address(&reply_route, RTA_GATEWAY, jail);
  if (family == AF_INET) {
    reply_route.body.rtm_flags = RTNH_F_ONLINK;
    add_address(&reply_route, RTA_PREFSRC, CLINUX_ENTRY);
  }
  int error = add_local_route(netlink, family, family == AF_INET ? CLINUX_ENTRY : CLINUX_ENTRY_6, LOOPBACK_LINK);
  if (!error) error = submit(netlink, &reply_route);
  if (!error) error = add_reply_rules(netlink, family, AFTER_MAIN);
  return error ? error : add_datagram_rule(netlink, family, AFTER_MAIN + 1, 0, 0);
}

// The functions that set up both families ignore IPv6 errors, because a kernel may lack IPv6. Clients then arrive over
// IPv4.
int clinux_open_entry(int netlink, uint32_t tap) {
  open_entry(netlink, AF_INET6, tap);
  return open_entry(netlink, AF_INET, tap);
}

int clinux_open_entry_for_datagrams(int netlink, uint16_t first, uint16_t last) {
  extend_datagram_rule(netlink, AF_INET6, first, last);
  return extend_datagram_rule(netlink, AF_INET, first, last);
}

// Adds an IPv6 address to the loopback interface, because IPv6 accepts only an address of an interface as a source. The
// address is added as deprecated, so that the kernel does not choose it for anything else.
static int add_loopback_address(int netlink, const void *address) {
  struct request request = new_request(RTM_NEWADDR, (struct rtmsg){0});
  struct ifaddrmsg body = {.ifa_family = AF_INET6, .ifa_prefixlen = 128, .ifa_flags = IFA_F_NODAD, .ifa_index = LOOPBACK_LINK};
  memcpy(&request.body, &body, sizeof body);
  request.header.nlmsg_len = NLMSG_LENGTH(sizeof body);
  add_attribute(&request, IFA_LOCAL, address, 16);
  add_attribute(&request, IFA_CACHEINFO, &(struct ifa_cacheinfo){.ifa_valid = UINT32_MAX}, sizeof(struct ifa_cacheinfo));
  return submit(netlink, &request);
}

int clinux_answer_datagrams_from(int netlink, uint8_t family, const void *address) {
  uint8_t entry[16];
  inet_pton(AF_INET6, CLINUX_ENTRY_6, entry);
  int error = family == AF_INET6 && !memcmp(address, entry, 16) ? add_loopback_address(netlink, entry) : 0;
  const char *clients[] = {NULL, family == AF_INET ? CLINUX_STAND_IN : CLINUX_STAND_IN_6};
  for (int i = 0; i < 2 && !error; i++) {
    uint8_t table = clients[i] ? RT_TABLE_LOCAL : REPLY_TABLE;
    struct request request = route_request(family, table, RTN_LOCAL, clients[i], LOOPBACK_LINK);
    request.header.nlmsg_flags ^= NLM_F_EXCL | NLM_F_REPLACE;
    add_attribute(&request, RTA_PREFSRC, address, family == AF_INET ? 4 : 16);
    error = submit(netlink, &request);
  }
  return error;
}

int clinux_open_entry_in_guest(int netlink, uint32_t link, const char *jail, const char *jail6) {
  open_guest(netlink, AF_INET6, link, jail6);
  return open_guest(netlink, AF_INET, link, jail);
}

int clinux_bind_stand_in(int fd, int family) {
  struct sockaddr_in ipv4 = {.sin_family = AF_INET};
  struct sockaddr_in6 ipv6 = {.sin6_family = AF_INET6};
  inet_pton(AF_INET, CLINUX_STAND_IN, &ipv4.sin_addr);
  inet_pton(AF_INET6, CLINUX_STAND_IN_6, &ipv6.sin6_addr);
  setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &(int){1}, sizeof(int));
  setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
  int status = family == AF_INET ? bind(fd, (void *)&ipv4, sizeof ipv4) : bind(fd, (void *)&ipv6, sizeof ipv6);
  return status ? -errno : 0;
}

int clinux_bind_own_address(int fd, int family) {
  struct ifaddrs *interfaces;
  if (getifaddrs(&interfaces)) return -errno;
  setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
  int status = 0;
  for (struct ifaddrs *interface = interfaces; interface; interface = interface->ifa_next) {
    const struct sockaddr *address = interface->ifa_addr;
    if (!address || (address->sa_family != AF_INET && address->sa_family != AF_INET6)) continue;
    if (!(interface->ifa_flags & IFF_UP)) continue;
    const struct sockaddr_in *ipv4 = (const void *)address;
    const struct sockaddr_in6 *ipv6 = (const void *)address;
    int is_local_only = address->sa_family == AF_INET
                            ? ntohl(ipv4->sin_addr.s_addr) >> 24 == 127
                            : IN6_IS_ADDR_LOOPBACK(&ipv6->sin6_addr) || IN6_IS_ADDR_LINKLOCAL(&ipv6->sin6_addr);
    if (is_local_only) continue;
    socklen_t length = family == AF_INET ? sizeof *ipv4 : sizeof *ipv6;
    int is_bound = address->sa_family == family && !bind(fd, address, length);
    status = is_bound ? 0 : -EADDRNOTAVAIL;
    if (!status) break;
  }
  freeifaddrs(interfaces);
  return status;
}
