// Process 1 of a container. It has a pid namespace below the supervisor's, and a copy of the supervisor's mounts whose
// /proc shows that namespace. Other processes join both while it runs, and the kernel kills them when it exits.
#include "init.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/mount.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BIT(signal) (1ull << ((signal) - 1))
#define STOP_WAIT_MS 1000

int is_first(const struct process *process) {
  return process->used && !process->exited && process->state.flags & AI_SPAWN_FIRST &&
         !(cell.flags & AI_CELL_NO_PID_NAMESPACE);
}

struct process *first_process(void) {
  for (uint32_t i = 0; i < cell.process_count; i++)
    if (is_first(cell.processes[i])) return cell.processes[i];
  return NULL;
}

// Returns a private mount of proc for the supervisor's pid namespace. The descriptor is never closed, because removing
// a mount waits for an RCU grace period, which takes milliseconds on a busy node.
// busy node.
int own_proc(void) {
  static int proc = -1;
  if (proc < 0) proc = new_mount("proc", "subset=pid", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV);
  return proc;
}

// Returns the part of a path after /proc, or NULL if the path is not in /proc.
static const char *within_proc(const char *path) {
  path += strspn(path, "/");
  if (strncmp(path, "proc", 4) || (path[4] && path[4] != '/')) return NULL;
  return path + 4 + strspn(path + 4, "/");
}

static int move_tree(int tree, int directory, const char *path) {
  return (int)syscall(SYS_move_mount, tree, "", directory, path, MOVE_MOUNT_F_EMPTY_PATH);
}

// Mounts a /proc for the new pid namespace. Masks and read-only parts are copied from the supervisor's /proc; they are
// not about processes, so both have the same. The supervisor's /proc stays below the new one with its masks, since
// removing it would delay the start.
int replace_proc(void) {
  static int trees[AI_MOUNTS_MAX];
  const struct ai_setup *setup = cell.setup;
  int old = open("/proc", O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  if (old < 0) return -1;
  for (uint32_t i = 0; i < setup->mount_count; i++) {
    const char *path = within_proc(setup->mounts[i].target);
    trees[i] = -1;
    if (!path) continue;
    if (!*path) {
      // The cell has mounted something other than proc there, which is left alone.
      if (strcmp(setup->mounts[i].source, "proc")) return 0;
      continue;
    }
    trees[i] = (int)syscall(SYS_open_tree, old, path, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);
    if (trees[i] < 0 && errno != ENOENT && errno != ENOTDIR) return -1;
  }
  int proc = new_mount("proc", "", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV | MOUNT_ATTR_NOEXEC);
  if (proc < 0 || move_tree(proc, AT_FDCWD, "/proc")) return -1;
  for (uint32_t i = 0; i < setup->mount_count; i++)
    if (trees[i] >= 0 && move_tree(trees[i], proc, within_proc(setup->mounts[i].target))) return -1;
  return 0;
}

int use_pids_of(pid_t pid) {
  int pidfd = (int)syscall(SYS_pidfd_open, pid, 0);
  if (pidfd < 0 || !setns(pidfd, CLONE_NEWPID)) return pidfd;
  int error = errno;
  close(pidfd);
  errno = error;
  return -1;
}

// Returns the signals that a process handles, blocks or ignores, or all signals if that cannot be determined.
static uint64_t expected_signals(int proc, pid_t pid, int *is_stopped) {
  static const char *const names[] = {"\nSigBlk:", "\nSigIgn:", "\nSigCgt:"};
  char text[8192];
  uint64_t signals = 0;
  snprintf(text, sizeof text, "%d/status", (int)pid);
  int fd = openat(proc, text, O_RDONLY | O_CLOEXEC);
  ssize_t count = fd < 0 ? -1 : read(fd, text, sizeof text - 1);
  if (fd >= 0) close(fd);
  text[count < 0 ? 0 : count] = 0;
  if (strstr(text, "\nState:\tZ")) return ~0ull;
  *is_stopped = strstr(text, "\nState:\tT") != NULL;
  for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
    const char *line = strstr(text, names[i]);
    signals |= line ? strtoull(line + strlen(names[i]), NULL, 16) : ~0ull;
  }
  return signals;
}

// Stops process 1 if the kernel would drop a signal that ends any other process. Returns whether the process is held.
int hold(struct process *process, uint32_t signal) {
  // These signals do not end a process by default, or cannot be dropped.
  static const uint64_t not_held = BIT(SIGCHLD) | BIT(SIGCONT) | BIT(SIGURG) | BIT(SIGWINCH) | BIT(SIGTSTP) |
                                   BIT(SIGTTIN) | BIT(SIGTTOU) | BIT(SIGSTOP) | BIT(SIGKILL);
  if (!is_first(process) || signal < 1 || signal > 64 || not_held & BIT(signal)) return 0;
  // The init program forwards every signal, also the SIGCONT that would follow the check.
  if (process->state.flags & AI_SPAWN_REAPER) return 0;
  if (process->held_for) return 1;
  int proc = own_proc(), is_stopped = 0;
  if (proc < 0) return 0;
  int is_dropped = !(expected_signals(proc, process->pid, &is_stopped) & BIT(signal));
  // Signals that the process waits for with sigwait(3), as init programs do, show as blocked only outside of that call.
  // Stopping the process interrupts the call.
  if (is_dropped && !is_stopped && !kill(process->pid, SIGSTOP)) {
    for (int waited = 0; is_dropped && !is_stopped && waited < STOP_WAIT_MS; waited++) {
      usleep(1000);
      is_dropped = !(expected_signals(proc, process->pid, &is_stopped) & BIT(signal));
    }
    if (!is_dropped) kill(process->pid, SIGCONT);
  }
  if (is_dropped) process->held_for = (int)signal;
  return is_dropped;
}
