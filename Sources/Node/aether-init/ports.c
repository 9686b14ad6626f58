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

static struct port *ports[AI_PORTS_MAX];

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

// Publishes a port with the request's listening socket, or updates the port that has its id. Returns NULL on failure.
struct port *publish(const struct ai_small *request, struct failure *failure) {
  uint32_t slot = AI_PORTS_MAX;
  for (uint32_t i = AI_PORTS_MAX; i-- > 0;) {
    if (!ports[i]) slot = i;
    if (!ports[i] || strcmp(ports[i]->id, request->id)) continue;
    slot = i;
    break;
  }
  errno = ENOSPC;
  if (slot == AI_PORTS_MAX || open_entry(request->port_flags, request->cell_port)) {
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
  if (port->cell_port != request->cell_port || port->flags != request->port_flags) end_flows(port);
  port->cell_port = request->cell_port;
  port->flags = request->port_flags;
  port->is_wanted = 1;
  listen_again(slot);
  return port;
}

// Closes the ports that have not been published again since the last call, with their connections and flows.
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
