// Namespaces that the containers of a pod share. The pod's supervisor hands them out: it is not dumpable, so that without
// root nobody else can open them in /proc.
#include "init.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/mount.h>
#include <sched.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

int keep_namespaces(struct failure *failure) {
  static const char *const paths[AI_SHARED_EXITS] = {"/proc/self/ns/user", "/proc/self/ns/net", "/proc/self/ns/ipc",
                                                     "/proc/self/ns/uts", "/proc/self/ns/mnt"};
  for (int i = 0; i < AI_SHARED_EXITS; i++) {
    cell.shared[i] = i == AI_SHARED_USER && cell.users >= 0 ? cell.users : open(paths[i], O_RDONLY | O_CLOEXEC);
    if (cell.shared[i] < 0) return fail(failure, AI_STEP_NAMESPACE, paths[i]);
  }
  cell.shared[AI_SHARED_EXITS] = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  return cell.shared[AI_SHARED_EXITS] < 0 ? fail(failure, AI_STEP_MEMORY, "eventfd") : 0;
}

int join_namespaces(struct ai_bytes roles, struct failure *failure) {
  cell.pod_exits = take_fd(roles, AI_FD_POD_EXITS);
  for (int fd; (fd = take_fd(roles, AI_FD_NAMESPACE)) >= 0; close(fd))
    if (setns(fd, 0)) return fail(failure, AI_STEP_NAMESPACE, "pod");
  return 0;
}

// Only a mount of the caller's own namespace can be copied, so the supervisor visits that of the pod.
int clone_from_pod(int pod_mounts, const char *path) {
  int own = open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC), tree = -1;
  if (own < 0) return -1;
  if (!setns(pod_mounts, CLONE_NEWNS)) {
    tree = (int)syscall(SYS_open_tree, AT_FDCWD, path, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC);
    if (setns(own, CLONE_NEWNS)) tree = -1;
  }
  int error = errno;
  close(own);
  errno = error;
  return tree;
}

void report_exit_to_pod(void) {
  if (cell.pod_exits >= 0) eventfd_write(cell.pod_exits, 1);
}

// As a replica stops serving when a process of its own ends: the daemon may be away, and other replicas can answer.
void take_exits_of_containers(void) {
  eventfd_t count;
  if (cell.flags & AI_CELL_POD && !eventfd_read(cell.shared[AI_SHARED_EXITS], &count)) set_serving(0);
}
