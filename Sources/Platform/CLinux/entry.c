// The routes by which clients from outside enter a cell with their own addresses (docs/internals/ports.md).
#include "CLinux.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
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
