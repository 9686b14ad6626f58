// Published ports. The daemon binds them on the node and hands the sockets over, so that they stay open, with their
// connections, while it is away. Replicas get the same socket, and those that serve take turns at it.
#include "init.h"

#include <errno.h>
#include <linux/fib_rules.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#define ROUTE_TABLE 100

static struct port *ports[AI_PORTS_MAX];

int watch_events(int operation, int fd, uint32_t events, uint32_t slot, uint32_t which) {
  struct epoll_event event = {.events = events, .data.u64 = (uint64_t)slot << 8 | which};
  return epoll_ctl(cell.epoll, operation, fd, &event);
}

// The kernel wakes the first supervisor that waits at a socket. One that registers again goes to the end of that queue.
static void listen_again(uint32_t slot) {
  struct port *port = ports[slot];
  if (!port) return;
  epoll_ctl(cell.epoll, EPOLL_CTL_DEL, port->fd, NULL);
  if (cell.is_serving && (port->flags & AI_PORT_DATAGRAMS || has_room_for_connection()))
    watch_events(EPOLL_CTL_ADD, port->fd, EPOLLIN | EPOLLEXCLUSIVE, slot, WATCH_PORT);
}

void listen_on_all(void) {
  for (uint32_t slot = 0; slot < AI_PORTS_MAX; slot++) listen_again(slot);
}

static int take_client(struct port *port) {
  return port->flags & AI_PORT_DATAGRAMS ? receive_datagram(port) : accept_connection(port);
}

void handle_port(uint32_t slot) {
  if (!ports[slot] || !cell.is_serving) return;
  take_client(ports[slot]);
  if (cell.flags & AI_CELL_REPLICA || !has_room_for_connection()) listen_again(slot);
}

void set_serving(int is_serving) {
  if (is_serving == cell.is_serving) return;
  cell.is_serving = is_serving;
  listen_on_all();
  // No other replica has been woken for a client that this one was woken for.
  if (is_serving || !(cell.flags & AI_CELL_REPLICA)) return;
  for (uint32_t slot = 0; slot < AI_PORTS_MAX; slot++)
    for (int i = 0; i < 64 && ports[slot] && take_client(ports[slot]); i++) {
    }
}

// Sends one request of rtnetlink(7), with one attribute. A rule or route that exists already is no error.
static int change_routes(uint16_t type, struct rtmsg body, uint16_t name, const void *value, uint16_t count) {
  struct {
    struct nlmsghdr header;
    struct rtmsg body;
    struct rtattr attribute;
    uint8_t value[16];
  } request = {{0, type, NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_EXCL, 1, 0},
               body,
               {(uint16_t)RTA_LENGTH(count), name},
               {0}};
  struct {
    struct nlmsghdr header;
    struct nlmsgerr result;
  } answer;
  memcpy(request.value, value, count);
  request.header.nlmsg_len = (uint32_t)(sizeof request - sizeof request.value + count);
  int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
  if (fd < 0) return -1;
  int error = send(fd, &request, request.header.nlmsg_len, 0) < 0 || recv(fd, &answer, sizeof answer, 0) < 0
                  ? errno
                  : -answer.result.error;
  close(fd);
  errno = error;
  return error && error != EEXIST ? -1 : 0;
}

// Whatever is sent from the loopback address is delivered locally, so that answers to a client's address come back here.
static int route_answers_back(uint8_t family, const void *loopback, uint8_t count) {
  uint32_t link = 1;  // lo
  struct rtmsg route = {.rtm_family = family,
                        .rtm_table = ROUTE_TABLE,
                        .rtm_protocol = RTPROT_BOOT,
                        .rtm_scope = RT_SCOPE_HOST,
                        .rtm_type = RTN_LOCAL};
  // struct fib_rule_hdr has the same layout.
  struct rtmsg rule = {
      .rtm_family = family, .rtm_src_len = (uint8_t)(8 * count), .rtm_table = ROUTE_TABLE, .rtm_type = FR_ACT_TO_TBL};
  return change_routes(RTM_NEWROUTE, route, RTA_OIF, &link, 4) || change_routes(RTM_NEWRULE, rule, FRA_SRC, loopback, count);
}

static int allow_client_addresses(void) {
  static int is_done;
  uint32_t loopback = htonl(INADDR_LOOPBACK);
  if (is_done) return 0;
  // Only in a network namespace of the cell's own.
  errno = EOPNOTSUPP;
  if (!(cell.flags & AI_CELL_LOOPBACK_UP) || route_answers_back(AF_INET, &loopback, 4)) return -1;
  route_answers_back(AF_INET6, &in6addr_loopback, 16);  // the node may have no IPv6
  is_done = 1;
  return 0;
}

void unmap_address(union address *address) {
  if (address->any.sa_family != AF_INET6 || !IN6_IS_ADDR_V4MAPPED(&address->six.sin6_addr)) return;
  struct sockaddr_in four = {.sin_family = AF_INET, .sin_port = address->six.sin6_port};
  memcpy(&four.sin_addr, address->six.sin6_addr.s6_addr + 12, 4);
  address->four = four;
}

// Connects to the loopback address of the family of `client`, from that address; without one from and to 127.0.0.1.
static int connect_from(const union address *client, int type, uint16_t port) {
  int is_six = client && client->any.sa_family == AF_INET6, yes = 1, error = 0;
  union address from, to = {.four = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}}};
  if (is_six) to.six = (struct sockaddr_in6){.sin6_family = AF_INET6, .sin6_port = htons(port), .sin6_addr = in6addr_loopback};
  socklen_t size = is_six ? sizeof to.six : sizeof to.four, error_size = sizeof error;
  int fd = socket(to.any.sa_family, type | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd < 0) return -1;
  if (client) {
    from = *client;
    from.four.sin_port = 0;  // at the same offset in both families
    setsockopt(fd, IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, &yes, sizeof yes);
    error = setsockopt(fd, is_six ? IPPROTO_IPV6 : IPPROTO_IP, is_six ? IPV6_TRANSPARENT : IP_TRANSPARENT, &yes, sizeof yes) ||
            bind(fd, &from.any, size);
  }
  // On loopback a refusal is known at once.
  if (error || (connect(fd, &to.any, size) && errno != EINPROGRESS) ||
      getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &error_size) || error) {
    close(fd);
    return -1;
  }
  return fd;
}

int connect_upstream(const struct port *port, const union address *client) {
  int type = port->flags & AI_PORT_DATAGRAMS ? SOCK_DGRAM : SOCK_STREAM;
  if (!client || !(port->flags & AI_PORT_CLIENT_ADDRESS)) return connect_from(NULL, type, port->cell_port);
  int fd = connect_from(client, type, port->cell_port);
  // The program may listen on IPv4 alone.
  return fd < 0 && client->any.sa_family == AF_INET6 ? connect_from(NULL, type, port->cell_port) : fd;
}

struct port *publish(const struct ai_small *request, struct failure *failure) {
  uint32_t slot = AI_PORTS_MAX;
  for (uint32_t i = AI_PORTS_MAX; i-- > 0;) {
    if (!ports[i]) slot = i;
    if (!ports[i] || strcmp(ports[i]->id, request->id)) continue;
    slot = i;
    break;
  }
  errno = ENOSPC;
  if (slot == AI_PORTS_MAX || (request->port_flags & AI_PORT_CLIENT_ADDRESS && allow_client_addresses())) {
    fail(failure, AI_STEP_SOCKET, slot == AI_PORTS_MAX ? "ports" : "routes for clientAddress");
    return NULL;
  }
  if (!ports[slot]) {
    int fd = take_fd(request->roles, AI_FD_LISTENER);
    errno = ENOENT;
    if (fd < 0 || !(ports[slot] = calloc(1, sizeof(struct port)))) {
      fail(failure, AI_STEP_SOCKET, request->id);
      if (fd >= 0) close(fd);
      return NULL;
    }
    ports[slot]->fd = fd;
    strcpy(ports[slot]->id, request->id);
  }
  struct port *port = ports[slot];
  if (port->cell_port != request->cell_port) end_flows(port);
  port->cell_port = request->cell_port;
  port->flags = request->port_flags;
  port->is_wanted = 1;
  listen_again(slot);
  return port;
}

void keep_wanted_ports(void) {
  for (uint32_t slot = 0; slot < AI_PORTS_MAX; slot++) {
    struct port *port = ports[slot];
    if (!port) continue;
    if (port->is_wanted) {
      port->is_wanted = 0;
      continue;
    }
    // Other processes may have the socket, too, and then closing it does not remove it from epoll.
    epoll_ctl(cell.epoll, EPOLL_CTL_DEL, port->fd, NULL);
    close(port->fd);
    ports[slot] = NULL;
    end_connections(port);
    end_flows(port);
    free(port);
  }
}
