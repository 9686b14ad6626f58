// Forwards datagrams of published ports. Each client has its own socket inside the cell, by which replies are assigned to
// it; the one that was idle for longest makes room for a new one.
#include "init.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "CLinux.h"

#define IDLE_NS (120 * 1000000000ull)
#define KEPT_MAX 16               // first datagrams of a flow
#define KEPT_BYTES_MAX (2 << 20)  // of all flows

struct kept {
  struct kept *next;
  size_t count;
  char bytes[];
};

static struct flow {
  const struct port *port;  // NULL: free
  struct clinux_way way;
  int fd;
  uint64_t used_ns;
  union address server;
  int attempts;
  struct kept *first;  // until the server has answered: the first datagrams, for the next attempt
} flows[AI_FLOWS_MAX];
static uint32_t flow_count;  // slots that have ever been used
static char datagram[65536];
static size_t kept_bytes;

// Frees the datagrams that a flow has kept for its next attempt.
static void forget_first(struct flow *flow) {
  while (flow->first) {
    struct kept *kept = flow->first;
    flow->first = kept->next;
    kept_bytes -= sizeof *kept + kept->count;
    free(kept);
  }
}

// Keeps a copy of the first `count` bytes of `datagram` for the flow's next attempt, unless a limit is reached.
static void keep_datagram(struct flow *flow, size_t count) {
  struct kept **end = &flow->first;
  int kept_count = 0;
  for (; *end; end = &(*end)->next) kept_count++;
  if (kept_count == KEPT_MAX || kept_bytes >= KEPT_BYTES_MAX || !(*end = malloc(sizeof **end + count))) return;
  **end = (struct kept){.count = count};
  memcpy((*end)->bytes, datagram, count);
  kept_bytes += sizeof **end + count;
}

static void end_flow(struct flow *flow) {
  if (flow->port) close(flow->fd);
  forget_first(flow);
  memset(flow, 0, sizeof *flow);
}

void end_flows(const struct port *port) {
  for (uint32_t slot = 0; slot < flow_count; slot++)
    if (flows[slot].port == port) end_flow(&flows[slot]);
}

// Opens the flow's socket in the cell with the next attempt that works. If none is left, ends the flow and returns 0.
static int open_flow(struct flow *flow) {
  union address client;
  memcpy(&client, flow->way.peer, sizeof client);
  unmap_address(&client);
  if (flow->fd >= 0) close(flow->fd);
  flow->fd = -1;
  while (flow->fd < 0 && flow->attempts < ATTEMPTS_MAX) flow->fd = open_upstream(flow->port, &client, flow->attempts++, &flow->server);
  if (flow->fd < 0) {
    end_flow(flow);
    return 0;
  }
  // It is not connected, since the server may answer from any of its addresses; refusals must still be reported.
  int is_six = flow->server.any.sa_family == AF_INET6;
  setsockopt(flow->fd, is_six ? IPPROTO_IPV6 : IPPROTO_IP, is_six ? IPV6_RECVERR : IP_RECVERR, &(int){1}, sizeof(int));
  watch_events(EPOLL_CTL_ADD, flow->fd, EPOLLIN, (uint32_t)(flow - flows), WATCH_FLOW);
  return 1;
}

static void send_to_server(const struct flow *flow, const char *bytes, size_t count) {
  sendto(flow->fd, bytes, count, MSG_NOSIGNAL, &flow->server.any, sizeof flow->server);
}

// Returns a client's flow, or NULL if none can be opened. It ends idle flows on the way, and the least recently used
// one if the table is full.
static struct flow *find_flow(const struct port *port, const struct clinux_way *way, uint64_t now) {
  struct flow *oldest = flows;
  for (struct flow *flow = flows; flow < flows + flow_count; flow++) {
    if (flow->port && now - flow->used_ns > IDLE_NS) end_flow(flow);
    if (flow->port == port && !memcmp(&flow->way, way, sizeof *way)) return flow;
    if (flow->used_ns < oldest->used_ns) oldest = flow;
  }
  if (flow_count < AI_FLOWS_MAX && (!flow_count || oldest->port)) oldest = &flows[flow_count++];
  end_flow(oldest);
  *oldest = (struct flow){.port = port, .way = *way, .fd = -1};
  return open_flow(oldest) ? oldest : NULL;
}

// Forwards one datagram from a client of the port into the cell. Returns 0 if none was waiting.
int receive_datagram(const struct port *port) {
  struct clinux_way way;
  ssize_t count = clinux_receive_datagram(port->fd, datagram, sizeof datagram, &way);
  if (count < 0) return 0;
  uint64_t now = now_ns();
  struct flow *flow = find_flow(port, &way, now);
  if (!flow) return 1;
  if (flow->attempts < ATTEMPTS_MAX) keep_datagram(flow, (size_t)count);
  flow->used_ns = now;
  send_to_server(flow, datagram, (size_t)count);
  return 1;
}

// Forwards one reply from the cell to a flow's client. After a refusal it makes the next attempt instead.
void handle_flow(uint32_t slot) {
  struct flow *flow = &flows[slot];
  if (!flow->port) return;
  union address from = {.six = {0}};
  ssize_t count = recvfrom(flow->fd, datagram, sizeof datagram, 0, &from.any, &(socklen_t){sizeof from});
  if (count < 0) {
    int is_refused = recv(flow->fd, datagram, sizeof datagram, MSG_ERRQUEUE) >= 0;
    if (!is_refused || !open_flow(flow)) return;
    for (const struct kept *kept = flow->first; kept; kept = kept->next) send_to_server(flow, kept->bytes, kept->count);
    return;
  }
  // A guest chooses the address of a server that connects its socket, and that server then receives only there.
  if (flow->port->flags & AI_PORT_GUEST && from.four.sin_port == flow->server.four.sin_port && !is_loopback(&from)) flow->server = from;
  // A later refusal means that the server has gone. The next datagram then starts over.
  flow->attempts = ATTEMPTS_MAX;
  forget_first(flow);
  flow->used_ns = now_ns();
  clinux_send_datagram(flow->port->fd, datagram, (size_t)count, &flow->way);
}
