// A connector lets the route proxy reach one port of this cell without the daemon, and without privileges. It is a
// SEQPACKET socket. A request is one byte, the number of the attempt. The reply carries a socket that is being
// connected, or none.
#include "init.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#define CONNECTORS_MAX 256

static struct connector {
  int fd;  // 0 if the slot is free
  uint16_t cell_port, flags;
} connectors[CONNECTORS_MAX];

static void end_connector(struct connector *connector) {
  watch_events(EPOLL_CTL_DEL, connector->fd, 0, 0, 0);
  close(connector->fd);
  connector->fd = 0;
}

void end_connectors(void) {
  for (int i = 0; i < CONNECTORS_MAX; i++)
    if (connectors[i].fd) end_connector(&connectors[i]);
}

int open_connector(const struct ai_small *request) {
  int ends[2];
  uint32_t slot = 0;
  while (slot < CONNECTORS_MAX && connectors[slot].fd) slot++;
  errno = EMFILE;
  if (slot == CONNECTORS_MAX || open_entry(request->port_flags, request->cell_port) ||
      socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, ends))
    return -1;
  connectors[slot] = (struct connector){ends[0], request->cell_port, request->port_flags};
  if (watch_events(EPOLL_CTL_ADD, ends[0], EPOLLIN, slot, WATCH_CONNECTOR)) end_connector(&connectors[slot]);
  return ends[1];
}

// Answers one request on a connector, or closes the connector if its peer is gone.
void handle_connector(uint32_t slot) {
  struct connector *connector = &connectors[slot];
  uint8_t attempt;
  if (!connector->fd) return;
  ssize_t count = recv(connector->fd, &attempt, 1, 0);
  if (count != 1) {
    if (!count || errno != EAGAIN) end_connector(connector);
    return;
  }
  struct port port = {.cell_port = connector->cell_port, .flags = connector->flags};
  union address unknown_client = {.four = {.sin_family = AF_INET}}, to;
  union {
    struct cmsghdr head;
    char bytes[CMSG_SPACE(sizeof(int))];
  } control = {.head = {.cmsg_len = CMSG_LEN(sizeof(int)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS}};
  struct msghdr reply_message = {.msg_iov = &(struct iovec){&attempt, 1}, .msg_iovlen = 1};
  int fd = open_upstream(&port, &unknown_client, attempt, &to);
  if (fd >= 0 && (!connect(fd, &to.any, sizeof to) || errno == EINPROGRESS)) {
    memcpy(control.bytes + CMSG_LEN(0), &fd, sizeof fd);
    reply_message.msg_control = &control;
    reply_message.msg_controllen = sizeof control;
  }
  if (sendmsg(connector->fd, &reply_message, MSG_NOSIGNAL) < 0) end_connector(connector);
  if (fd >= 0) close(fd);
}
