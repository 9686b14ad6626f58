#define _GNU_SOURCE
#include <errno.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "CDevices.h"

int cdevices_socket_accept(int listener) {
  int connection = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
  return connection < 0 ? -errno : connection;
}

int cdevices_socket_available(int connection) {
  int count;
  return ioctl(connection, FIONREAD, &count) < 0 ? -errno : count;
}
