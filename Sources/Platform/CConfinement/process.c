#define _GNU_SOURCE
#include "CConfinement.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <linux/capability.h>
#include <linux/mount.h>
#include <linux/securebits.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// A child's user ID is FIRST_USER plus its pid, which always stays below the IDs of cells (UserRanges.swift).
enum { FIRST_USER = 0x77000000, NOBODY = 65534, DETACH = 2 /* MNT_DETACH */ };

int confine_spawn(char *const *arguments, char *const *environment, int output, int channel) {
  posix_spawn_file_actions_t actions;
  posix_spawnattr_t attributes;
  sigset_t signals;
  pid_t pid;
  posix_spawn_file_actions_init(&actions);
  for (int i = 0; i < 3; i++) posix_spawn_file_actions_adddup2(&actions, output, i);
  posix_spawn_file_actions_adddup2(&actions, channel, CONFINE_CHANNEL);
  posix_spawn_file_actions_addclosefrom_np(&actions, CONFINE_CHANNEL + 1);
  posix_spawnattr_init(&attributes);
  sigemptyset(&signals);
  posix_spawnattr_setsigmask(&attributes, &signals);
  sigfillset(&signals);
  posix_spawnattr_setsigdefault(&attributes, &signals);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
  // The program is not started by its path, because an upgrade may have put another version there.
  int error = posix_spawn(&pid, "/proc/self/exe", &actions, &attributes, arguments, environment);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&actions);
  return error ? -error : pid;
}

static int write_file(const char *path, const char *text) {
  int fd = open(path, O_WRONLY | O_CLOEXEC);
  if (fd < 0) return -1;
  int failed = write(fd, text, strlen(text)) < 0;
  close(fd);
  return -failed;
}

void confine_begin(const char *name) {
  struct rlimit files;
  prctl(PR_SET_NAME, name, 0, 0, 0);
  signal(SIGPIPE, SIG_IGN);
  signal(SIGXFSZ, SIG_IGN);
  write_file("/proc/self/oom_score_adj", "0");
  if (getrlimit(RLIMIT_NOFILE, &files)) return;
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
}

// Enters a new mount namespace. Without root, that also needs a user namespace. Returns nonzero on failure.
static int enter_namespaces(void) {
  char users[32], groups[32];
  if (!geteuid()) return unshare(CLONE_NEWNS);
  snprintf(users, sizeof users, "%u %u 1", geteuid(), geteuid());
  snprintf(groups, sizeof groups, "%u %u 1", getegid(), getegid());
  return unshare(CLONE_NEWUSER | CLONE_NEWNS) || write_file("/proc/self/setgroups", "deny") ||
         write_file("/proc/self/gid_map", groups) || write_file("/proc/self/uid_map", users);
}

// Sets `flags`, nosuid and nodev on a mount. `depth` is AT_RECURSIVE to include the mounts below it, or else 0.
static long restrict_mount(const char *path, uint64_t flags, unsigned depth) {
  struct mount_attr attributes = {.attr_set = flags | MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV};
  return syscall(SYS_mount_setattr, AT_FDCWD, path, depth, &attributes, sizeof attributes);
}

// Bind-mounts `source` at `target`, an absolute path in the new root, which must be the working directory. A missing
// source is skipped. Returns nonzero on failure.
static int bind_into_root(const char *source, const char *target, uint64_t flags) {
  char path[PATH_MAX];
  struct stat status;
  if (stat(source, &status)) return errno != ENOENT;
  snprintf(path, sizeof path, ".%s", target);
  for (char *slash = strchr(path, '/'); slash; slash = strchr(slash + 1, '/')) {
    *slash = 0;
    mkdir(path, 0755);
    *slash = '/';
  }
  if ((S_ISDIR(status.st_mode) ? mkdir(path, 0755) : mknod(path, S_IFREG | 0644, 0)) && errno != EEXIST) return 1;
  return syscall(SYS_mount, source, path, NULL, MS_BIND | MS_REC, NULL) || restrict_mount(path, flags, AT_RECURSIVE);
}

// Builds a root on a tmpfs and enters it. Returns nonzero on failure, with the cause in errno.
static int build_root(char *const *paths, int writable_count) {
  // Any folder that exists everywhere would do, unless it hides one of the paths.
  const char *mount_point = "/proc/driver";
  if (enter_namespaces() || syscall(SYS_mount, NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) ||
      syscall(SYS_mount, "aether", mount_point, "tmpfs", 0, "mode=755") || chdir(mount_point))
    return 1;
  for (int i = 0; paths[i]; i++)
    if (bind_into_root(paths[i], paths[i], i < writable_count ? 0 : MOUNT_ATTR_RDONLY)) return 1;
  // libdispatch aborts unless it can read /proc/TID/stat of its threads. Symbolic links there would point outside the
  // root, so they are not followed.
  if (bind_into_root("/proc/self/task", "/proc", MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSYMFOLLOW)) return 1;
  if (restrict_mount(".", MOUNT_ATTR_RDONLY, 0)) return 1;
  // pivot_root(2) fails on an initial RAM disk, so chroot(2) is the fallback.
  long failed = syscall(SYS_pivot_root, ".", ".") ? chroot(".") : syscall(SYS_umount2, ".", DETACH);
  return failed || chdir("/");
}

int confine_files(char *const *paths, int writable_count) {
  mode_t mask = umask(022);
  int status = build_root(paths, writable_count) ? -errno : 0;
  umask(mask);
  return status;
}

static int set_ids(unsigned id) { return setresgid(id, id, id) || setresuid(id, id, id); }

int confine_user(uint64_t capabilities, int keeps_files) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[2];
  if (geteuid()) {
    capabilities = 0;
  } else if (!prctl(PR_SET_SECUREBITS, SECBIT_NO_SETUID_FIXUP | SECBIT_NOROOT, 0, 0, 0)) {
    // A user namespace may have few IDs or only one, and may forbid changing the groups.
    if (setgroups(0, NULL) && errno != EPERM) return -errno;
    if (set_ids(FIRST_USER + (unsigned)getpid()) && set_ids(NOBODY) && errno != EINVAL) return -errno;
    if (keeps_files) {
      setfsgid(0);
      setfsuid(0);
    }
  }
  for (int i = 0; !prctl(PR_CAPBSET_DROP, i, 0, 0, 0); i++) continue;
  if (syscall(SYS_capget, &header, sets)) return -errno;
  for (int i = 0; i < 2; i++) {
    sets[i].permitted &= (uint32_t)(capabilities >> 32 * i);
    sets[i].effective = sets[i].permitted;
    sets[i].inheritable = 0;
  }
  return syscall(SYS_capset, &header, sets) || prctl(PR_SET_DUMPABLE, 0, 0, 0, 0) ? -errno : 0;
}
