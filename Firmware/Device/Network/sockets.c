// TCP and UDP sockets on lwIP. They cannot starve the link to the server: received data is copied out of lwIP's memory at
// once, and each socket has a fixed share of that memory for sending.
#include <stdlib.h>
#include <string.h>

#include "internal.h"
#include "lwip/dns.h"
#include "lwip/tcp.h"
#include "lwip/sys.h"

enum { SOCKETS = 14, UNACCEPTED_MAX = 3, QUERIES_MAX = 2, LINGER_MILLISECONDS = 5000 };
enum { UNSENT_BYTES_MAX = 2 * TCP_MSS, UNSENT_SEGMENTS_MAX = 3, DATAGRAM_BYTES_MAX = 1500 };
// These are negated Linux error numbers.
enum {
  NOT_FOUND = -2, TRY_AGAIN = -11, NO_MEMORY = -12, DENIED = -13, INVALID = -22, TOO_MANY = -24, TOO_LONG = -90, IN_USE = -98,
  UNREACHABLE = -101, RESET = -104, NOT_CONNECTED = -107, TIMED_OUT = -110, REFUSED = -111,
};

typedef struct socket {
  // A socket is WAITING until its DNS query can start, and LINGERING while it sends its last data after being closed.
  enum { UNUSED, IDLE, WAITING, RESOLVING, CONNECTING, OPEN, LISTENING, ENDED, LINGERING } phase;
  int32_t error;
  struct tcp_pcb *tcp;
  struct udp_pcb *udp;
  // The listening socket that received this connection, until the connection is accepted.
  struct socket *listener;
  ip_addr_t peer;
  uint16_t port;
  // While RESOLVING, this is the number of the DNS query. While LINGERING, it is the time at which the socket was
  // closed.
  uint32_t mark;
  // The receive buffer of TCP_WND bytes, in which each datagram is preceded by its length. While WAITING, it holds the
  // name of the host.
  uint8_t *buffer;
  uint16_t filled;
} socket;

static socket sockets[SOCKETS];
static uint32_t pending_queries, last_query;

#define FOR_EACH_SOCKET(s) for (socket *s = sockets; s < sockets + SOCKETS; s++)

static int32_t unsent_segments(const socket *s) { return s->tcp && s->tcp->state != LISTEN ? tcp_sndqueuelen(s->tcp) : 0; }

static void mark_ended(socket *s, int32_t error) {
  s->phase = ENDED;
  s->error = error;
}

// Frees a socket. A connection with unsent data is aborted.
static void release(socket *s) {
  if (s->udp) udp_remove(s->udp);
  if (s->tcp) {
    tcp_arg(s->tcp, NULL);
    if (s->tcp->state != LISTEN) {
      tcp_recv(s->tcp, NULL);
      tcp_err(s->tcp, NULL);
    }
    if (unsent_segments(s) > 0 || tcp_close(s->tcp) != ERR_OK) tcp_abort(s->tcp);
  }
  free(s->buffer);
  *s = (socket){0};
}

// lwIP's callbacks

static err_t on_stream_data(void *argument, struct tcp_pcb *tcp, struct pbuf *packet, err_t error) {
  (void)error;
  socket *s = argument;
  if (!packet) {
    if (s->phase != LINGERING) mark_ended(s, 0);
    return ERR_OK;
  }
  if (s->phase == LINGERING) tcp_recved(tcp, packet->tot_len);
  else if (packet->tot_len > TCP_WND - s->filled) return ERR_MEM;
  else s->filled += pbuf_copy_partial(packet, s->buffer + s->filled, packet->tot_len, 0);
  pbuf_free(packet);
  return ERR_OK;
}

// Ends a socket whose TCP connection has failed. When lwIP calls this, it has already freed the connection.
static void on_error(void *argument, err_t error) {
  socket *s = argument;
  s->tcp = NULL;
  if (s->phase == LINGERING || s->phase == ENDED) return;
  int32_t reset_error = s->phase == CONNECTING ? REFUSED : RESET;
  mark_ended(s, error == ERR_RST ? reset_error : TIMED_OUT);
}

static err_t on_connected(void *argument, struct tcp_pcb *tcp, err_t error) {
  (void)tcp, (void)error;
  ((socket *)argument)->phase = OPEN;
  return ERR_OK;
}

// Appends a datagram to the socket's buffer if it fits, and makes its sender the socket's peer.
static void on_datagram(void *argument, struct udp_pcb *udp, struct pbuf *packet, const ip_addr_t *from, u16_t port) {
  (void)udp;
  socket *s = argument;
  uint16_t count = packet->tot_len;
  bool is_expected = s->phase == IDLE || s->phase == OPEN;
  if (is_expected && count > 0 && count <= DATAGRAM_BYTES_MAX && count + 2 <= TCP_WND - s->filled) {
    memcpy(s->buffer + s->filled, &count, 2);
    s->filled += 2 + pbuf_copy_partial(packet, s->buffer + s->filled + 2, count, 0);
    s->peer = *from;
    s->port = port;
  }
  pbuf_free(packet);
}

static socket *allocate_socket(void) {
  FOR_EACH_SOCKET(s) {
    if (s->phase != UNUSED) continue;
    if (!(s->buffer = malloc(TCP_WND))) return NULL;
    s->phase = IDLE;
    return s;
  }
  return NULL;
}

// Gives a TCP connection to a socket, and sets its options and callbacks.
static void attach(socket *s, struct tcp_pcb *tcp) {
  s->tcp = tcp;
  tcp_arg(tcp, s);
  // If lwIP runs out of connections, it drops one with this priority in favour of the link to the server.
  tcp_setprio(tcp, TCP_PRIO_MIN);
  tcp_nagle_disable(tcp);
  ip_set_option(tcp, SOF_REUSEADDR);
  tcp_recv(tcp, on_stream_data);
  tcp_err(tcp, on_error);
}

// Gives an incoming connection a socket, which waits for `socket_accept`. Refuses it if too many are waiting.
static err_t on_accepted(void *listener, struct tcp_pcb *tcp, err_t error) {
  int waiting = 0;
  FOR_EACH_SOCKET(s) waiting += s->listener == listener;
  socket *s = listener && tcp && error == ERR_OK && waiting < UNACCEPTED_MAX ? allocate_socket() : NULL;
  if (!s) return ERR_MEM;
  attach(s, tcp);
  s->phase = OPEN;
  s->listener = listener;
  return ERR_OK;
}

// Connecting

// Connects a socket to a resolved address. Ends the socket with an error if the address is NULL or not allowed.
static void connect_to(socket *s, const ip_addr_t *address) {
  if (!address) return mark_ended(s, NOT_FOUND);
  uint8_t first_octet = ip4_addr1(address);
  // Unspecified, loopback, multicast, link-local and broadcast addresses are not allowed.
  if (first_octet == 0 || first_octet == 127 || first_octet >= 224 || ip4_addr_islinklocal(address) ||
      ip4_addr_isbroadcast(address, netif_default)) {
    return mark_ended(s, DENIED);
  }
  s->peer = *address;
  s->phase = s->udp ? OPEN : CONNECTING;
  err_t result = s->udp ? udp_connect(s->udp, address, s->port) : tcp_connect(s->tcp, address, s->port, on_connected);
  if (result != ERR_OK) mark_ended(s, result == ERR_MEM ? NO_MEMORY : UNREACHABLE);
}

// Connects the socket that waits for this DNS query, if there is one. A query cannot be cancelled, so the socket that
// started it may have been closed.
static void on_resolved(const char *name, const ip_addr_t *address, void *query) {
  (void)name;
  pending_queries--;
  FOR_EACH_SOCKET(s) if (s->phase == RESOLVING && s->mark == (uintptr_t)query) connect_to(s, address);
}

// Looks up the host name in the socket's buffer, and connects the socket once the address is known.
static void resolve(socket *s) {
  ip_addr_t address;
  s->phase = RESOLVING;
  s->mark = ++last_query;
  pending_queries++;
  err_t result = dns_gethostbyname((const char *)s->buffer, &address, on_resolved, (void *)(uintptr_t)s->mark);
  if (result != ERR_INPROGRESS) on_resolved(NULL, result == ERR_OK ? &address : NULL, (void *)(uintptr_t)s->mark);
}

void sockets_poll(void) {
  FOR_EACH_SOCKET(s) {
    if (s->phase == WAITING && pending_queries < QUERIES_MAX && network_address()) resolve(s);
    if (s->phase == LINGERING && (unsent_segments(s) == 0 || sys_now() - s->mark >= LINGER_MILLISECONDS)) release(s);
  }
}

// The interface

int32_t socket_open(bool is_udp) {
  socket *s = allocate_socket();
  if (!s) return TOO_MANY;
  struct tcp_pcb *tcp = is_udp ? NULL : tcp_new();
  if (tcp) attach(s, tcp);
  if (is_udp && (s->udp = udp_new())) udp_recv(s->udp, on_datagram, s);
  if (s->tcp || s->udp) return s - sockets;
  release(s);
  return TOO_MANY;
}

int32_t socket_connect(int32_t number, const char *host, uint16_t port) {
  socket *s = &sockets[number];
  if (s->phase != IDLE || strlen(host) >= DNS_MAX_NAME_LENGTH) return INVALID;
  strcpy((char *)s->buffer, host);
  s->filled = 0;
  s->port = port;
  s->phase = WAITING;
  sockets_poll();
  return 0;
}

int32_t socket_bind(int32_t number, uint16_t port) {
  socket *s = &sockets[number];
  if (s->phase != IDLE) return INVALID;
  return (s->udp ? udp_bind(s->udp, IP_ADDR_ANY, port) : tcp_bind(s->tcp, IP_ADDR_ANY, port)) == ERR_OK ? 0 : IN_USE;
}

int32_t socket_listen(int32_t number) {
  socket *s = &sockets[number];
  if (s->phase != IDLE || s->udp) return INVALID;
  err_t error;
  struct tcp_pcb *listener = tcp_listen_with_backlog_and_err(s->tcp, UNACCEPTED_MAX, &error);
  if (!listener) return error == ERR_USE ? IN_USE : TOO_MANY;
  s->tcp = listener;
  s->phase = LISTENING;
  // lwIP gives a new listener the normal priority.
  listener->prio = TCP_PRIO_MIN;
  tcp_accept(listener, on_accepted);
  free(s->buffer);
  s->buffer = NULL;
  return 0;
}

int32_t socket_accept(int32_t number) {
  FOR_EACH_SOCKET(s) {
    if (s->listener != &sockets[number]) continue;
    s->listener = NULL;
    return s - sockets;
  }
  return TRY_AGAIN;
}

int32_t socket_state(int32_t number) {
  socket *s = &sockets[number];
  if (s->phase == ENDED) return s->error;
  if (s->phase == IDLE || s->phase == LISTENING) return SOCKET_IDLE;
  return s->phase == OPEN ? SOCKET_OPEN : SOCKET_CONNECTING;
}

int32_t socket_send(int32_t number, const uint8_t *bytes, size_t count) {
  socket *s = &sockets[number];
  if (s->udp) {
    if (count > DATAGRAM_BYTES_MAX) return TOO_LONG;
    if ((s->phase != IDLE && s->phase != OPEN) || s->port == 0) return NOT_CONNECTED;
    return send_datagram(s->udp, &s->peer, s->port, bytes, count) ? (int32_t)count : TRY_AGAIN;
  }
  // A peer that has finished sending may still read.
  if (!s->tcp || (s->phase != OPEN && (s->phase != ENDED || s->error))) return NOT_CONNECTED;
  int32_t room = LWIP_MIN((int32_t)count, UNSENT_BYTES_MAX - (TCP_SND_BUF - tcp_sndbuf(s->tcp)));
  room = LWIP_MIN(room, (UNSENT_SEGMENTS_MAX - unsent_segments(s)) * tcp_mss(s->tcp));
  if (room <= 0 || tcp_write(s->tcp, bytes, (u16_t)room, TCP_WRITE_FLAG_COPY) != ERR_OK) return TRY_AGAIN;
  tcp_output(s->tcp);
  return room;
}

size_t socket_available(int32_t number) {
  socket *s = &sockets[number];
  uint16_t count = s->filled;
  if (s->udp && count) memcpy(&count, s->buffer, 2);
  return count;
}

void socket_receive(int32_t number, uint8_t *bytes, size_t count) {
  socket *s = &sockets[number];
  size_t start = s->udp ? 2 : 0;
  size_t taken = s->udp ? start + socket_available(number) : count;
  memcpy(bytes, s->buffer + start, count);
  s->filled -= taken;
  memmove(s->buffer, s->buffer + taken, s->filled);
  if (s->tcp) tcp_recved(s->tcp, (u16_t)count);
}

void socket_close(int32_t number) {
  socket *s = &sockets[number];
  FOR_EACH_SOCKET(other) if (other->listener == s) release(other);
  // Unread bytes are reported as read, because lwIP would otherwise reset the connection.
  if (s->tcp && s->filled) tcp_recved(s->tcp, s->filled);
  if (s->phase == CONNECTING || unsent_segments(s) == 0) return release(s);
  free(s->buffer);
  *s = (socket){.phase = LINGERING, .tcp = s->tcp, .mark = sys_now()};
}
