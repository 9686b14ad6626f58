// Namespaces that the containers of a pod share. The pod's supervisor hands them out: it is not dumpable, so that without
// root nobody else can open them in /proc.
#include "init.h"

#include <fcntl.h>
#include <sched.h>
#include <unistd.h>

int keep_namespaces(struct failure *failure) {
  static const char *const paths[AI_SHARED_COUNT] = {"/proc/self/ns/user", "/proc/self/ns/net", "/proc/self/ns/ipc",
                                                     "/proc/self/ns/uts"};
  for (int i = 0; i < AI_SHARED_COUNT; i++) {
    cell.shared[i] = i == AI_SHARED_USER && cell.users >= 0 ? cell.users : open(paths[i], O_RDONLY | O_CLOEXEC);
    if (cell.shared[i] < 0) return fail(failure, AI_STEP_NAMESPACE, paths[i]);
  }
  return 0;
}

int join_namespaces(struct ai_bytes roles, struct failure *failure) {
  for (int fd; (fd = take_fd(roles, AI_FD_NAMESPACE)) >= 0; close(fd))
    if (setns(fd, 0)) return fail(failure, AI_STEP_NAMESPACE, "pod");
  return 0;
}
