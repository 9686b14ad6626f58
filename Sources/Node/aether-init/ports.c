// Published ports. The daemon binds them on the node and hands the sockets over, so that they stay open, with their
// connections, while it is away. Replicas get the same socket, and those that serve take turns at it.
#include "init.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#define BUCKET_COUNT 2048

static struct port *ports[AI_PORTS_MAX];
static uint32_t slot_count;                 // slots that have ever been used
static uint32_t first_free;                 // no slot before this one is free
static struct port *buckets[BUCKET_COUNT];  // the ports by the hash of their ids

// Returns the link in the index that points to the port with this id, or the empty link at the end of its bucket.
static struct port **find_link(const char *id) {
  uint32_t hash = 0x811c9dc5;  // FNV-1a
  for (const char *at = id; *at; at++) hash = (hash ^ (uint8_t)*at) * 0x01000193;
  struct port **link = &buckets[hash % BUCKET_COUNT];
  while (*link && strcmp((*link)->id, id)) link = &(*link)->next;
  return link;
}

int watch_events(int operation, int fd, uint32_t events, uint32_t slot, uint32_t which) {
  struct epoll_event event = {.events = events, .data.u64 = (uint64_t)slot << 8 | which};
  return epoll_ctl(cell.epoll, operation, fd, &event);
}

// Registers a port with epoll again, or leaves it unregistered while the cell takes no clients. The kernel wakes the
// first supervisor that waits at a socket, and one that registers again goes to the end of that queue.
static void listen_again(uint32_t slot) {
  struct port *port = ports[slot];
  if (!port) return;
  epoll_ctl(cell.epoll, EPOLL_CTL_DEL, port->fd, NULL);
  if (cell.is_serving && (port->flags & AI_PORT_DATAGRAMS || has_room_for_connection()))
    watch_events(EPOLL_CTL_ADD, port->fd, EPOLLIN | EPOLLEXCLUSIVE, slot, WATCH_PORT);
}

void listen_on_all(void) {
  for (uint32_t slot = 0; slot < slot_count; slot++) listen_again(slot);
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
  for (uint32_t slot = 0; slot < slot_count; slot++)
    for (int i = 0; i < 64 && ports[slot] && take_client(ports[slot]); i++) {
    }
}

// Publishes a port with the request's listening socket, or updates the port that has its id. Returns NULL on failure.
struct port *publish(const struct ai_small *request, struct failure *failure) {
  struct port **link = find_link(request->id);
  while (first_free < slot_count && ports[first_free]) first_free++;
  int is_full = !*link && first_free == AI_PORTS_MAX;
  errno = ENOSPC;
  if (is_full || open_entry(request->port_flags, request->cell_port)) {
    fail(failure, AI_STEP_SOCKET, is_full ? "ports" : "routes for clientAddress");
    return NULL;
  }
  struct port *port = *link;
  if (!port) {
    int fd = take_fd(request->roles, AI_FD_LISTENER);
    errno = ENOENT;
    if (fd < 0 || !(port = calloc(1, sizeof *port))) {
      fail(failure, AI_STEP_SOCKET, request->id);
      if (fd >= 0) close(fd);
      return NULL;
    }
    port->fd = fd;
    port->slot = first_free;
    strcpy(port->id, request->id);
    ports[port->slot] = port;
    *link = port;
    if (port->slot == slot_count) slot_count++;
  }
  if (port->cell_port != request->cell_port || port->flags != request->port_flags) end_flows(port);
  port->cell_port = request->cell_port;
  port->flags = request->port_flags;
  port->is_wanted = 1;
  listen_again(port->slot);
  return port;
}

// Closes the ports that have not been published again since the last call, with their connections and flows.
void keep_wanted_ports(void) {
  for (uint32_t slot = 0; slot < slot_count; slot++) {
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
    *find_link(port->id) = port->next;
    if (slot < first_free) first_free = slot;
    end_connections(port);
    end_flows(port);
    free(port);
  }
}
