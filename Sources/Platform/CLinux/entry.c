// The routes by which clients from outside enter a cell with their own addresses (docs/internals/ports.md).
#include "CLinux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <ifaddrs.h>
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

enum { TABLE = 100, LOOPBACK_LINK = 1, BEFORE_MAIN = 100, AFTER_MAIN = 40000 };

struct request {
  struct nlmsghdr header;
  struct rtmsg body;  // struct fib_rule_hdr has the same layout
  uint8_t attributes[96];
};

static struct request begin(uint16_t type, struct rtmsg body) {
  return (struct request){{NLMSG_LENGTH(sizeof body), type, NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, 1, 0}, body, {0}};
}

static void add(struct request *request, uint16_t name, const void *value, size_t count) {
  struct rtattr head = {(uint16_t)RTA_LENGTH(count), name};
  uint8_t *end = (uint8_t *)request + request->header.nlmsg_len;
  memcpy(end, &head, sizeof head);
  memcpy(end + sizeof head, value, count);
  request->header.nlmsg_len += (uint32_t)RTA_SPACE(count);
}

static void add_address(struct request *request, uint16_t name, const char *text) {
  uint8_t address[16];
  inet_pton(request->body.rtm_family, text, address);
  add(request, name, address, request->body.rtm_family == AF_INET ? 4 : 16);
}

// A rule or route that exists already is no error.
static int submit(int netlink, const struct request *request) {
  struct {
    struct nlmsghdr header;
    struct nlmsgerr result;
  } answer;
  if (send(netlink, request, request->header.nlmsg_len, 0) < 0 || recv(netlink, &answer, sizeof answer, 0) < 0) return -errno;
  return answer.result.error == -EEXIST ? 0 : answer.result.error;
}

// `to` is NULL for all addresses.
static struct request route(uint8_t family, uint8_t table, uint8_t type, const char *to, uint32_t link) {
  struct request request = begin(RTM_NEWROUTE, (struct rtmsg){.rtm_family = family,
                                                              .rtm_dst_len = !to ? 0 : family == AF_INET ? 32 : 128,
                                                              .rtm_table = table,
                                                              .rtm_protocol = RTPROT_BOOT,
                                                              .rtm_scope = type == RTN_LOCAL ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
                                                              .rtm_type = type});
  if (to) add_address(&request, RTA_DST, to);
  add(&request, RTA_OIF, &link, 4);
  return request;
}

static int make_local(int netlink, uint8_t family, const char *address, uint32_t link) {
  struct request request = route(family, address ? RT_TABLE_LOCAL : TABLE, RTN_LOCAL, address, link);
  return submit(netlink, &request);
}

static struct request rule(uint8_t family, uint32_t priority) {
  struct request request = begin(RTM_NEWRULE, (struct rtmsg){.rtm_family = family, .rtm_table = TABLE, .rtm_type = FR_ACT_TO_TBL});
  add(&request, FRA_PRIORITY, &priority, 4);
  return request;
}

// Whatever is sent from the addresses that clients are led to is an answer.
static int catch_answers(int netlink, uint8_t family, uint32_t priority) {
  const char *sources[2][2] = {{"127.0.0.1", CLINUX_ENTRY}, {"::1", CLINUX_ENTRY_6}};
  int error = 0;
  for (int i = 0; i < 2 && !error; i++) {
    struct request request = rule(family, priority);
    request.body.rtm_src_len = family == AF_INET ? 32 : 128;
    add_address(&request, FRA_SRC, sources[family == AF_INET6][i]);
    error = submit(netlink, &request);
  }
  return error;
}

// A server that listens on all addresses sends datagrams without choosing a source, so only their ports show them to be answers.
static int catch_datagrams(int netlink, uint8_t family, uint32_t priority, uint16_t port) {
  struct request request = rule(family, priority);
  add(&request, FRA_IP_PROTO, &(uint8_t){IPPROTO_UDP}, 1);
  add(&request, FRA_DPORT_RANGE, (uint16_t[]){CLINUX_FLOW_PORT_FIRST, CLINUX_FLOW_PORT_FIRST + CLINUX_FLOW_PORTS - 1}, 4);
  if (port) add(&request, FRA_SPORT_RANGE, (uint16_t[]){port, port}, 4);
  return submit(netlink, &request);
}

static int open_entry(int netlink, uint8_t family, uint32_t tap) {
  uint32_t link = tap ? tap : LOOPBACK_LINK;
  int error = make_local(netlink, family, family == AF_INET ? CLINUX_STAND_IN : CLINUX_STAND_IN_6, link);
  if (!error && !tap) error = make_local(netlink, family, family == AF_INET ? CLINUX_ENTRY : CLINUX_ENTRY_6, link);
  if (!error) error = make_local(netlink, family, NULL, link);
  struct request marked = rule(family, BEFORE_MAIN - 1);
  add(&marked, FRA_FWMARK, &(uint32_t){CLINUX_ENTRY_MARK}, 4);
  if (!error && !tap) error = submit(netlink, &marked);
  return error ? error : catch_answers(netlink, family, BEFORE_MAIN);
}

// Only what has no other route takes this one; the jail then finds the answers.
static int open_guest(int netlink, uint8_t family, uint32_t link, const char *jail) {
  struct request back = route(family, TABLE, RTN_UNICAST, NULL, link);
  add_address(&back, RTA_GATEWAY, jail);
  if (family == AF_INET) {
    back.body.rtm_flags = RTNH_F_ONLINK;
    add_address(&back, RTA_PREFSRC, CLINUX_ENTRY);
  }
  int error = make_local(netlink, family, family == AF_INET ? CLINUX_ENTRY : CLINUX_ENTRY_6, LOOPBACK_LINK);
  if (!error) error = submit(netlink, &back);
  if (!error) error = catch_answers(netlink, family, AFTER_MAIN);
  return error ? error : catch_datagrams(netlink, family, AFTER_MAIN + 1, 0);
}

// Each of these ignores errors of IPv6, which a kernel may lack: clients then arrive over IPv4.
int clinux_open_entry(int netlink, uint32_t tap) {
  open_entry(netlink, AF_INET6, tap);
  return open_entry(netlink, AF_INET, tap);
}

int clinux_open_entry_for_datagrams(int netlink, uint16_t port) {
  catch_datagrams(netlink, AF_INET6, BEFORE_MAIN + 1, port);
  return catch_datagrams(netlink, AF_INET, BEFORE_MAIN + 1, port);
}

// IPv6 takes only the address of a link as a source. As a deprecated one, it is not chosen for anything else.
static int put_on_loopback(int netlink, const void *address) {
  struct request request = begin(RTM_NEWADDR, (struct rtmsg){0});
  struct ifaddrmsg body = {.ifa_family = AF_INET6, .ifa_prefixlen = 128, .ifa_flags = IFA_F_NODAD, .ifa_index = LOOPBACK_LINK};
  memcpy(&request.body, &body, sizeof body);
  request.header.nlmsg_len = NLMSG_LENGTH(sizeof body);
  add(&request, IFA_LOCAL, address, 16);
  add(&request, IFA_CACHEINFO, &(struct ifa_cacheinfo){.ifa_valid = UINT32_MAX}, sizeof(struct ifa_cacheinfo));
  return submit(netlink, &request);
}

int clinux_answer_datagrams_from(int netlink, uint8_t family, const void *address) {
  uint8_t entry[16];
  inet_pton(AF_INET6, CLINUX_ENTRY_6, entry);
  int error = family == AF_INET6 && !memcmp(address, entry, 16) ? put_on_loopback(netlink, entry) : 0;
  const char *clients[] = {NULL, family == AF_INET ? CLINUX_STAND_IN : CLINUX_STAND_IN_6};
  for (int i = 0; i < 2 && !error; i++) {
    struct request request = route(family, clients[i] ? RT_TABLE_LOCAL : TABLE, RTN_LOCAL, clients[i], LOOPBACK_LINK);
    request.header.nlmsg_flags ^= NLM_F_EXCL | NLM_F_REPLACE;
    add(&request, RTA_PREFSRC, address, family == AF_INET ? 4 : 16);
    error = submit(netlink, &request);
  }
  return error;
}

int clinux_open_entry_in_guest(int netlink, uint32_t link, const char *jail, const char *jail6) {
  open_guest(netlink, AF_INET6, link, jail6);
  return open_guest(netlink, AF_INET, link, jail);
}

int clinux_bind_stand_in(int fd, int family) {
  struct sockaddr_in four = {.sin_family = AF_INET};
  struct sockaddr_in6 six = {.sin6_family = AF_INET6};
  inet_pton(AF_INET, CLINUX_STAND_IN, &four.sin_addr);
  inet_pton(AF_INET6, CLINUX_STAND_IN_6, &six.sin6_addr);
  setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &(int){1}, sizeof(int));
  setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
  int status = family == AF_INET ? bind(fd, (void *)&four, sizeof four) : bind(fd, (void *)&six, sizeof six);
  return status ? -errno : 0;
}

int clinux_bind_own_address(int fd, int family) {
  struct ifaddrs *all;
  if (getifaddrs(&all)) return -errno;
  setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &(int){1}, sizeof(int));
  int status = 0;
  for (struct ifaddrs *one = all; one; one = one->ifa_next) {
    const struct sockaddr *address = one->ifa_addr;
    if (!address || (address->sa_family != AF_INET && address->sa_family != AF_INET6) || !(one->ifa_flags & IFF_UP)) continue;
    const struct sockaddr_in *four = (const void *)address;
    const struct sockaddr_in6 *six = (const void *)address;
    if (address->sa_family == AF_INET ? ntohl(four->sin_addr.s_addr) >> 24 == 127
                                      : IN6_IS_ADDR_LOOPBACK(&six->sin6_addr) || IN6_IS_ADDR_LINKLOCAL(&six->sin6_addr))
      continue;
    status = address->sa_family == family && !bind(fd, address, family == AF_INET ? sizeof *four : sizeof *six) ? 0 : -EADDRNOTAVAIL;
    if (!status) break;
  }
  freeifaddrs(all);
  return status;
}
