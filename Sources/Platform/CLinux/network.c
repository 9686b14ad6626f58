// Runs calls in another network namespace. Only the calling thread switches, and returns before the call does.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "CLinux.h"

// Returns a descriptor of the previous namespace, or -errno. -1 as `network`: do not switch.
static int enter(int network) {
  if (network < 0) return 0;
  int home = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
  if (home < 0) return -errno;
  if (setns(network, CLONE_NEWNET)) {
    int error = errno;
    close(home);
    return -error;
  }
  return home;
}

static void leave(int network, int home) {
  if (network < 0) return;
  // If this thread stayed in a cell's network, it would open the daemon's sockets there.
  if (setns(home, CLONE_NEWNET)) abort();
  close(home);
}

int clinux_socket_in(int network, int family, int type, int protocol) {
  int home = enter(network);
  if (home < 0) return home;
  int fd = socket(family, type | SOCK_CLOEXEC, protocol), error = errno;
  leave(network, home);
  return fd < 0 ? -error : fd;
}

// These files belong to the namespace in which they were opened.
static int open_in(int network, const char *path) {
  int home = enter(network);
  if (home < 0) return home;
  int fd = open(path, O_RDWR | O_CLOEXEC), error = errno;
  leave(network, home);
  return fd < 0 ? -error : fd;
}

int clinux_make_tap(int network, const char *name, const uint8_t hardware[6], uid_t owner) {
  int fd = open_in(network, "/dev/net/tun");
  if (fd < 0) return fd;
  struct ifreq device = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR}, address = {.ifr_hwaddr.sa_family = ARPHRD_ETHER};
  strncpy(device.ifr_name, name, IFNAMSIZ - 1);
  memcpy(address.ifr_hwaddr.sa_data, hardware, 6);
  int status = ioctl(fd, TUNSETIFF, &device) || ioctl(fd, SIOCSIFHWADDR, &address) ||
               ioctl(fd, TUNSETOWNER, (unsigned long)owner) || ioctl(fd, TUNSETPERSIST, 1) ? -errno : 0;
  close(fd);
  return status;
}

int clinux_enable_in(int network, const char *path) {
  int fd = open_in(network, path);
  if (fd < 0) return fd;
  int status = write(fd, "1", 1) < 0 ? -errno : 0;
  close(fd);
  return status;
}

// Returns whether the process behind the pidfd exits in time. A signal restarts the wait.
static int exits_within(int pidfd, int timeout_ms) {
  struct pollfd process = {.fd = pidfd, .events = POLLIN};
  int count;
  do count = poll(&process, 1, timeout_ms);
  while (count < 0 && errno == EINTR);
  return count > 0;
}

// Kills and reaps a child that does not exit in time, and then returns ETIMEDOUT. Otherwise it returns 0.
static int enforce_timeout(pid_t pid, int timeout_ms) {
  // A process that waits in the kernel can survive SIGKILL, so the wait after the signal is limited too.
  const int kill_timeout_ms = 2000;
  int pidfd = clinux_pidfd_open(pid);
  // Without a free descriptor, the caller waits without a limit.
  if (pidfd < 0) return 0;
  int is_late = !exits_within(pidfd, timeout_ms);
  if (is_late) {
    kill(pid, SIGKILL);
    if (exits_within(pidfd, kill_timeout_ms)) waitpid(pid, NULL, 0);
  }
  close(pidfd);
  return is_late ? ETIMEDOUT : 0;
}

int clinux_run_in(int network, const char *path, char *const *arguments, int input, int *output) {
  return clinux_run_within(network, path, arguments, input, output, -1);
}

int clinux_run_within(int network, const char *path, char *const *arguments, int input, int *output, int timeout_ms) {
  static char *const environment[] = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C", NULL};
  posix_spawn_file_actions_t actions;
  posix_spawnattr_t attributes;
  sigset_t none, all;
  pid_t pid;
  // A file instead of a pipe, so that the output need not be read while the program runs.
  int written = memfd_create("output", MFD_CLOEXEC);
  if (written < 0) return -errno;
  int home = enter(network);
  if (home < 0) {
    close(written);
    return home;
  }
  sigemptyset(&none);
  sigfillset(&all);
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, input, 0);
  posix_spawn_file_actions_adddup2(&actions, written, 1);
  posix_spawn_file_actions_adddup2(&actions, written, 2);
  posix_spawnattr_init(&attributes);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setsigdefault(&attributes, &all);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  int error = posix_spawn(&pid, path, &actions, &attributes, arguments, environment);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  leave(network, home);
  if (!error && timeout_ms >= 0) error = enforce_timeout(pid, timeout_ms);
  int status = 0;
  while (!error && waitpid(pid, &status, 0) < 0)
    if (errno != EINTR) error = errno;
  if (error) {
    close(written);
    return -error;
  }
  lseek(written, 0, SEEK_SET);
  *output = written;
  return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

static socklen_t socket_address(struct sockaddr_storage *storage, const uint8_t *address, int count, uint16_t port) {
  memset(storage, 0, sizeof *storage);
  if (count == 16) {
    struct sockaddr_in6 *six = (struct sockaddr_in6 *)storage;
    six->sin6_family = AF_INET6;
    six->sin6_port = htons(port);
    memcpy(&six->sin6_addr, address, 16);
    return sizeof *six;
  }
  struct sockaddr_in *four = (struct sockaddr_in *)storage;
  four->sin_family = AF_INET;
  four->sin_port = htons(port);
  memcpy(&four->sin_addr, address, 4);
  return sizeof *four;
}

int clinux_bind_address(int fd, const uint8_t *address, int count, uint16_t port) {
  struct sockaddr_storage storage;
  socklen_t length = socket_address(&storage, address, count, port);
  return bind(fd, (struct sockaddr *)&storage, length) ? -errno : 0;
}

int clinux_connect_address(int fd, const uint8_t *address, int count, uint16_t port) {
  struct sockaddr_storage storage;
  socklen_t length = socket_address(&storage, address, count, port);
  return connect(fd, (struct sockaddr *)&storage, length) && errno != EINPROGRESS ? -errno : 0;
}
