// The cell's user namespace. The supervisor stays outside of it: it builds the root with the node's rights, and nothing
// that runs in the cell can touch it. It keeps a descriptor of the namespace, which each process enters before it sets
// its ids and capabilities.
#include "init.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static char *uid_map, *gid_map;

static int open_process(int proc, pid_t pid, const char *file, int flags) {
  char path[64];
  snprintf(path, sizeof path, "%d/%s", (int)pid, file);
  return openat(proc, path, flags | O_CLOEXEC);
}

int write_map(int proc, pid_t pid, const char *file, const char *map) {
  int fd = open_process(proc, pid, file, O_WRONLY);
  if (fd < 0) return -1;
  ssize_t written = write(fd, map, strlen(map));
  int error = errno;
  close(fd);
  errno = error;
  return written == (ssize_t)strlen(map) ? 0 : -1;
}

// Joins the namespaces owned by the user namespace, so that the capabilities there apply to them.
static int take_namespaces(int proc, pid_t pid, uint64_t namespaces) {
  static const struct {
    uint64_t type;
    const char *file;
  } owned[] = {{CLONE_NEWNET, "ns/net"}, {CLONE_NEWIPC, "ns/ipc"}, {CLONE_NEWUTS, "ns/uts"}};
  cell.users = open_process(proc, pid, "ns/user", O_RDONLY);
  if (cell.users < 0) return -1;
  for (size_t i = 0; i < sizeof owned / sizeof owned[0]; i++) {
    if (!(namespaces & owned[i].type)) continue;
    int fd = open_process(proc, pid, owned[i].file, O_RDONLY);
    if (fd < 0 || setns(fd, (int)owned[i].type)) return -1;
    close(fd);
  }
  return 0;
}

static int keep_maps(const struct ai_setup *setup, struct failure *failure) {
  if (setup->uid_map && setup->gid_map && (uid_map = strdup(setup->uid_map)) && (gid_map = strdup(setup->gid_map))) return 0;
  return fail(failure, AI_STEP_MEMORY, "map");
}

// Keeps the new namespaces alive until the supervisor has opened them and closed the pipe. It shares the supervisor's
// memory, which saves copying that, and has exited before the cell has a process.
static int hold_namespaces(void *argument) {
  const int *end = argument;
  char byte;
  syscall(SYS_close, end[1]);
  syscall(SYS_read, end[0], &byte, 1);
  return 0;
}

int make_user_namespace(const struct ai_setup *setup, struct failure *failure) {
  _Alignas(16) char stack[4096];
  int end[2];
  if ((cell.users = take_fd(setup->roles, AI_FD_USERS)) >= 0) return keep_maps(setup, failure);
  // Pids in /proc are those of the pid namespace in which it was mounted; the node's may differ.
  int proc = own_proc();
  if (proc < 0) return fail(failure, AI_STEP_NAMESPACE, "proc");
  if (pipe2(end, O_CLOEXEC)) return fail(failure, AI_STEP_NAMESPACE, "pipe");
  pid_t pid = clone(hold_namespaces, stack + sizeof stack, (int)setup->namespaces | CLONE_VM | SIGCHLD, end);
  if (pid < 0) return fail(failure, AI_STEP_NAMESPACE, "user");
  int result = 0;
  if (!setup->uid_map || !setup->gid_map || write_map(proc, pid, "gid_map", setup->gid_map) ||
      write_map(proc, pid, "uid_map", setup->uid_map))
    result = fail(failure, AI_STEP_USER_MAP, setup->uid_map);
  else if (take_namespaces(proc, pid, setup->namespaces))
    result = fail(failure, AI_STEP_NAMESPACE, "join");
  else
    result = keep_maps(setup, failure);
  close(end[0]);
  close(end[1]);
  waitpid(pid, NULL, 0);
  return result;
}

int enter_user_namespace(void) { return cell.users < 0 ? 0 : setns(cell.users, CLONE_NEWUSER); }

static uint32_t outside(const char *map, uint32_t id) {
  if (cell.users < 0) return id;
  while (*map) {
    char *at;
    uint32_t inside = (uint32_t)strtoul(map, &at, 10);
    uint32_t first = (uint32_t)strtoul(at, &at, 10);
    uint32_t count = (uint32_t)strtoul(at, &at, 10);
    if (id >= inside && id - inside < count) return first + (id - inside);
    map = *at ? at + 1 : at;
  }
  return ~0u;
}

uid_t outside_uid(uid_t inside) { return outside(uid_map, inside); }
gid_t outside_gid(gid_t inside) { return outside(gid_map, inside); }
