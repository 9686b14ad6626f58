// Mounts between mount namespaces. A thread can enter one only with a root and working directory of its own, and is of
// no other use afterwards.
#define _GNU_SOURCE
#include "CMachines.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

struct job {
  int from, to, tree, error;
  const char *folder, *name;
};

static int clone_root(struct job *job) {
  static const char *const kernel[] = {"/proc", "/sys", "/dev"};
  if (setns(job->from, CLONE_NEWNS)) return -1;
  for (int i = 0; i < 3; i++) {
    // Until nothing is mounted there.
    while (!umount2(kernel[i], MNT_DETACH)) {
    }
    if (errno != EINVAL) return -1;
  }
  // By number, since glibc has functions for this and for move_mount only from 2.36 on.
  job->tree = (int)syscall(SYS_open_tree, AT_FDCWD, "/", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE);
  return job->tree < 0 ? -1 : 0;
}

// The guest can write to the folder, so no link in it is followed.
static int change(struct job *job) {
  if (unshare(CLONE_FS) || (job->from >= 0 && clone_root(job)) || setns(job->to, CLONE_NEWNS) || chdir(job->folder))
    return -1;
  if (job->from < 0) return umount2(job->name, MNT_DETACH | UMOUNT_NOFOLLOW) ? -1 : rmdir(job->name);
  if (mkdir(job->name, 0755)) return -1;
  return (int)syscall(SYS_move_mount, job->tree, "", AT_FDCWD, job->name, MOVE_MOUNT_F_EMPTY_PATH);
}

static void *work(void *argument) {
  struct job *job = argument;
  if (change(job)) job->error = errno;
  if (job->tree >= 0) close(job->tree);
  return NULL;
}

int cmachines_graft(int from, int to, const char *folder, const char *name) {
  struct job job = {.from = from, .to = to, .tree = -1, .folder = folder, .name = name};
  pthread_t thread;
  int error = pthread_create(&thread, NULL, work, &job);
  if (error) return -error;
  pthread_join(thread, NULL);
  return -job.error;
}

int cmachines_prune(int to, const char *folder, const char *name) { return cmachines_graft(-1, to, folder, name); }
