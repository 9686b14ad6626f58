// Copies the bytes of TCP connections between a published port and the cell, with back-pressure and half-close.
#include "init.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <unistd.h>

#define EVENTS (EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLPRI | EPOLLET)
#define ROUNDS_MAX 16  // reads from one side before others get their turn
#define READ_MAX (64 * 1024)
// What waits for slow clients is memory of the cell: with much of it, reads are small.
#define WAITING_BYTES_HIGH (2 * 1024 * 1024)
#define READ_MIN 2048

static const char closing[] = "Connection: close\r\n";

enum { CLIENT, SERVER };

struct side {
  int fd;
  uint8_t is_readable, input_ended, output_ended, was_reset;
  uint8_t reads_short;  // a read may stop early, before the end of the input or urgent data, which raise no further event
  char *waiting;  // bytes that the socket has not accepted yet; nothing more is read for it until it has
  size_t waiting_count;
};

struct connection {
  const struct port *port;
  struct side sides[2];
  union address client;
  uint8_t is_http, awaits_response;
  uint8_t attempts, is_connecting;  // until the server has accepted, nothing is read from the client
};

static struct connection *connections[AI_CONNECTIONS_MAX];
static char buffer[READ_MAX + sizeof closing];
static size_t waiting_total;

// Connections leave half of the descriptors to processes.
int has_room_for_connection(void) {
  static struct rlimit files;
  if (!files.rlim_cur) getrlimit(RLIMIT_NOFILE, &files);
  return cell.connection_count < AI_CONNECTIONS_MAX && cell.connection_count < files.rlim_cur / 4;
}

static void keep(struct side *side, char *bytes, size_t count) {
  waiting_total += count - side->waiting_count;
  free(side->waiting);
  side->waiting = bytes;
  side->waiting_count = count;
}

static void end_connection(uint32_t slot) {
  int was_full = !has_room_for_connection();
  for (int i = 0; i < 2; i++) {
    close(connections[slot]->sides[i].fd);
    keep(&connections[slot]->sides[i], NULL, 0);
  }
  free(connections[slot]);
  connections[slot] = NULL;
  cell.connection_count--;
  if (was_full) listen_on_all();
}

void end_connections(const struct port *port) {
  for (uint32_t slot = 0; slot < AI_CONNECTIONS_MAX && cell.connection_count; slot++)
    if (connections[slot] && connections[slot]->port == port) end_connection(slot);
}

// Sends what the socket takes, and keeps the rest. `bytes` may be what was kept before.
static void pass(struct side *to, const char *bytes, size_t count) {
  ssize_t sent = send(to->fd, bytes, count, MSG_NOSIGNAL);
  if (sent < 0 && errno == EAGAIN) sent = 0;
  if (sent == 0 && bytes == to->waiting) return;
  size_t left = sent < 0 ? 0 : count - (size_t)sent;
  char *rest = left ? malloc(left) : NULL;
  if (rest) memcpy(rest, bytes + sent, left);
  if (left && !rest) shutdown(to->fd, SHUT_RDWR);
  if (sent < 0 || (left && !rest)) to->output_ended = to->was_reset = 1;
  keep(to, rest, rest ? left : 0);
}

// While the cell does not serve, each HTTP/1 response tells the client to use a new connection for its next request (RFC
// 9112, section 9.6). A response begins with the first bytes of the server after those of the client.
static size_t ask_to_reconnect(struct connection *connection, size_t count) {
  if (!connection->awaits_response) return count;
  char *end = count > 12 && !memcmp(buffer, "HTTP/1.", 7) ? memchr(buffer, '\n', count) : NULL;
  int is_interim = end && buffer[9] == '1';
  if (end && !memcmp(buffer + 9, "101", 3)) connection->is_http = 0;
  connection->awaits_response = 0;
  if (!end || is_interim || cell.is_serving) return count;
  end++;
  memmove(end + strlen(closing), end, count - (size_t)(end - buffer));
  memcpy(end, closing, strlen(closing));
  return count + strlen(closing);
}

static void forward(uint32_t slot, int which) {
  struct connection *connection = connections[slot];
  struct side *from = &connection->sides[which], *to = &connection->sides[!which];
  for (int round = 0; from->is_readable && !from->input_ended && !to->output_ended && !to->waiting; round++) {
    if (round == ROUNDS_MAX) {
      watch_events(EPOLL_CTL_MOD, from->fd, EVENTS, slot, WATCH_CLIENT + (uint32_t)which);
      break;
    }
    ssize_t size = waiting_total < WAITING_BYTES_HIGH ? READ_MAX : READ_MIN;
    ssize_t count = recv(from->fd, buffer, (size_t)size, 0);
    if (count < 0 ? errno == EAGAIN : count < size && !from->reads_short) from->is_readable = 0;
    if (count < 0 && errno == EAGAIN) break;
    if (count <= 0) {
      from->input_ended = 1;
      if (count < 0) from->output_ended = from->was_reset = 1;
      break;
    }
    if (which == CLIENT) connection->awaits_response = connection->is_http;
    pass(to, buffer, which == SERVER ? ask_to_reconnect(connection, (size_t)count) : (size_t)count);
  }
  if (from->input_ended && !to->waiting && !to->output_ended) {
    // A transfer that was cut off must not look complete: closing the socket then resets its connection, too.
    if (from->was_reset)
      setsockopt(to->fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    else
      shutdown(to->fd, SHUT_WR);
    to->output_ended = 1;
  }
}

// Version 1 of HAProxy's PROXY protocol.
static void announce(struct connection *connection, const union address *client) {
  union address local;
  socklen_t size = sizeof local;
  char texts[2][INET6_ADDRSTRLEN] = {"", ""};
  if (getsockname(connection->sides[CLIENT].fd, &local.any, &size)) local = *client;
  unmap_address(&local);
  int family = client->any.sa_family;
  for (int i = 0; i < 2; i++) {
    const union address *address = i ? &local : client;
    inet_ntop(family, family == AF_INET ? (const void *)&address->four.sin_addr : &address->six.sin6_addr, texts[i], sizeof texts[i]);
  }
  int count = snprintf(buffer, sizeof buffer, "PROXY TCP%c %s %s %u %u\r\n", family == AF_INET ? '4' : '6', texts[0],
                       texts[1], ntohs(client->four.sin_port), ntohs(local.four.sin_port));
  pass(&connection->sides[SERVER], buffer, (size_t)count);
}

static int has_failed(int fd) {
  int error = 0;
  return getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error}) || error;
}

static void note_connected(struct connection *connection) {
  connection->is_connecting = 0;
  if (connection->port->flags & AI_PORT_PROXY_PROTOCOL) announce(connection, &connection->client);
}

// Makes the next attempts, or ends the connection. On loopback a refusal is known at once; that of a guest comes later.
static void connect_server(uint32_t slot) {
  struct connection *connection = connections[slot];
  struct side *server = &connection->sides[SERVER];
  while (connection->attempts < ATTEMPTS_MAX) {
    union address to;
    if (server->fd >= 0) close(server->fd);
    *server = (struct side){.fd = open_upstream(connection->port, &connection->client, connection->attempts++, &to)};
    if (server->fd < 0 || (connect(server->fd, &to.any, sizeof to) && errno != EINPROGRESS) || has_failed(server->fd)) continue;
    setsockopt(server->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    if (watch_events(EPOLL_CTL_ADD, server->fd, EVENTS, slot, WATCH_SERVER)) break;
    connection->is_connecting = 1;
    if (!(connection->port->flags & AI_PORT_GUEST)) note_connected(connection);
    return;
  }
  end_connection(slot);
}

// The event may be one of an earlier connection in this slot, so only the sockets themselves say that they have ended.
void handle_connection(uint32_t slot, int which, uint32_t events) {
  struct connection *connection = connections[slot];
  if (!connection) return;
  struct side *side = &connection->sides[which];
  if (events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR | EPOLLPRI)) side->reads_short = 1;
  if (events & ~(uint32_t)EPOLLOUT) side->is_readable = 1;
  if (connection->is_connecting) {
    union address peer;
    if (getpeername(connection->sides[SERVER].fd, &peer.any, &(socklen_t){sizeof peer})) {
      if (has_failed(connection->sides[SERVER].fd)) connect_server(slot);
      return;
    }
    note_connected(connection);
  }
  if (side->waiting) pass(side, side->waiting, side->waiting_count);
  // A reset after the end of its input: nothing more is read, which would show it.
  if (events & EPOLLERR && side->input_ended && send(side->fd, "", 0, MSG_NOSIGNAL) < 0) side->output_ended = 1;
  forward(slot, which);
  forward(slot, !which);
  if (connection->sides[CLIENT].output_ended && connection->sides[SERVER].output_ended) end_connection(slot);
}

int accept_connection(const struct port *port) {
  union address client;
  socklen_t size = sizeof client;
  int yes = 1;
  if (!has_room_for_connection()) return 0;
  int fd = accept4(port->fd, &client.any, &size, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (fd < 0) return 0;
  unmap_address(&client);
  struct connection *connection = malloc(sizeof *connection);
  if (!connection) {
    close(fd);
    return 1;
  }
  *connection = (struct connection){
      .port = port, .sides = {{.fd = fd}, {.fd = -1}}, .client = client, .is_http = (port->flags & AI_PORT_HTTP) != 0};
  uint32_t slot = 0;
  while (connections[slot]) slot++;
  connections[slot] = connection;
  cell.connection_count++;
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  setsockopt(fd, SOL_SOCKET, SO_KEEPALIVE, &yes, sizeof yes);
  if (watch_events(EPOLL_CTL_ADD, fd, EVENTS, slot, WATCH_CLIENT))
    end_connection(slot);
  else
    connect_server(slot);
  return 1;
}
