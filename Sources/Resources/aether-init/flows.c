// Forwards datagrams of published ports. Each client has its own socket inside the cell, by which replies are assigned to
// it; the one that was idle for longest makes room for a new one.
#include "init.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "CLinux.h"

#define IDLE_NS (120 * 1000000000ull)

static struct flow {
  const struct port *port;  // NULL: free
  struct clinux_way way;
  int fd;
  uint64_t used_ns;
} flows[AI_FLOWS_MAX];
static uint32_t flow_count;  // slots that have ever been used
static char datagram[65536];

static void end_flow(struct flow *flow) {
  if (flow->port) close(flow->fd);
  memset(flow, 0, sizeof *flow);
}

void end_flows(const struct port *port) {
  for (uint32_t slot = 0; slot < flow_count; slot++)
    if (flows[slot].port == port) end_flow(&flows[slot]);
}

static struct flow *find_flow(const struct port *port, const struct clinux_way *way, uint64_t now) {
  struct flow *oldest = flows;
  for (struct flow *flow = flows; flow < flows + flow_count; flow++) {
    if (flow->port && now - flow->used_ns > IDLE_NS) end_flow(flow);
    if (flow->port == port && !memcmp(&flow->way, way, sizeof *way)) return flow;
    if (flow->used_ns < oldest->used_ns) oldest = flow;
  }
  if (flow_count < AI_FLOWS_MAX && (!flow_count || oldest->port)) oldest = &flows[flow_count++];
  end_flow(oldest);
  int fd = connect_upstream(port, NULL);
  if (fd < 0) return NULL;
  *oldest = (struct flow){port, *way, fd, now};
  watch_events(EPOLL_CTL_ADD, fd, EPOLLIN, (uint32_t)(oldest - flows), WATCH_FLOW);
  return oldest;
}

int receive_datagram(const struct port *port) {
  struct clinux_way way;
  ssize_t count = clinux_receive_datagram(port->fd, datagram, sizeof datagram, &way);
  if (count < 0) return 0;
  uint64_t now = now_ns();
  struct flow *flow = find_flow(port, &way, now);
  if (!flow) return 1;
  flow->used_ns = now;
  send(flow->fd, datagram, (size_t)count, MSG_NOSIGNAL);
  return 1;
}

void handle_flow(uint32_t slot) {
  struct flow *flow = &flows[slot];
  // Fails while nothing listens in the cell.
  ssize_t count = flow->port ? recv(flow->fd, datagram, sizeof datagram, 0) : -1;
  if (count < 0) return;
  flow->used_ns = now_ns();
  clinux_send_datagram(flow->port->fd, datagram, (size_t)count, &flow->way);
}
