#define _GNU_SOURCE
#include "CMachines.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <mntent.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
// After <sys/socket.h>, whose types they use.
#include <linux/random.h>
#include <linux/vm_sockets.h>

// <linux/fs.h> has it, but conflicts with <sys/mount.h>.
#define FREEZE_FILE_SYSTEM _IOWR('X', 119, int)

static int close_with_error(int fd) {
  int error = errno;
  close(fd);
  return -error;
}

uint64_t cmachines_cycles(void) {
#ifdef __x86_64__
  return __builtin_ia32_rdtsc();
#else
  return 0;
#endif
}

int cmachines_copy(int from, int to, int64_t offset, int64_t count) {
  char buffer[65536];
  for (off_t end = offset + count; offset < end;) {
    off_t in = offset, out = offset;
    size_t rest = (size_t)(end - offset);
    ssize_t done = copy_file_range(from, &in, to, &out, rest, 0);
    // It fails between different file systems.
    if (done < 0 && (done = pread(from, buffer, rest < sizeof buffer ? rest : sizeof buffer, offset)) > 0)
      done = pwrite(to, buffer, (size_t)done, offset);
    if (done <= 0) return done ? -errno : -EIO;
    offset += done;
  }
  return 0;
}

int cmachines_reseed(const void *entropy, size_t count) {
  struct {
    int bits, count;
    char bytes[64];
  } pool = {(int)count * 8, (int)count, {0}};
  if (count > sizeof pool.bytes) return -EINVAL;
  memcpy(pool.bytes, entropy, count);
  // Kept open: the guest's root may delete the device's file.
  static int fd = -1;
  if (fd < 0) fd = open("/dev/urandom", O_WRONLY | O_CLOEXEC);
  return ioctl(fd, RNDADDENTROPY, &pool) || ioctl(fd, RNDRESEEDCRNG) ? -errno : 0;
}

int cmachines_mount(const char *source, const char *target, const char *type, int read_only) {
  return mount(source, target, type, read_only ? MS_RDONLY : 0, NULL) ? -errno : 0;
}

// The files cgroup.freeze of the groups that were frozen last. A guest that wakes thaws them without searching again.
static struct {
  int *files;
  size_t count;
} frozen;

static void forget_frozen(void) {
  while (frozen.count) close(frozen.files[--frozen.count]);
  free(frozen.files);
  frozen.files = NULL;
}

static int find_groups(void) {
  glob_t found;
  forget_frozen();
  if (glob("/sys/fs/cgroup/*/cgroup.freeze", GLOB_NOSORT, NULL, &found)) return 0;
  frozen.files = calloc(found.gl_pathc, sizeof(int));
  int status = frozen.files ? 0 : -ENOMEM;
  for (size_t i = 0; frozen.files && i < found.gl_pathc; i++) {
    int fd = open(found.gl_pathv[i], O_WRONLY | O_CLOEXEC);
    if (fd < 0) status = -errno;
    else frozen.files[frozen.count++] = fd;
  }
  globfree(&found);
  return status;
}

int cmachines_set_frozen(int is_frozen) {
  int status = is_frozen || !frozen.count ? find_groups() : 0;
  // ENODEV: the group has been removed.
  for (size_t i = 0; i < frozen.count; i++)
    if (write(frozen.files[i], is_frozen ? "1" : "0", 1) < 0 && errno != ENODEV) status = -errno;
  if (!is_frozen) forget_frozen();
  return status;
}

int cmachines_listen_vsock(uint32_t port) {
  struct sockaddr_vm address = {.svm_family = AF_VSOCK, .svm_port = port, .svm_cid = VMADDR_CID_ANY};
  int fd = socket(AF_VSOCK, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  if (fd < 0) return -errno;
  return bind(fd, (struct sockaddr *)&address, sizeof address) || listen(fd, 8) ? close_with_error(fd) : fd;
}

int cmachines_watch_changes(int fd) {
  int watch = epoll_create1(EPOLL_CLOEXEC);
  if (watch < 0) return -errno;
  struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLET};
  return epoll_ctl(watch, EPOLL_CTL_ADD, fd, &event) ? close_with_error(watch) : watch;
}

void cmachines_await_change(int watch, int milliseconds) {
  struct epoll_event event;
  epoll_wait(watch, &event, 1, milliseconds);
}

void cmachines_await_child(void) {
  siginfo_t child;
  if (waitid(P_ALL, 0, &child, WEXITED | WNOWAIT)) sleep(1);
}

void cmachines_release_disks(void) {
  kill(-1, SIGKILL);
  sync();
  // Freezing empties the journal as unmounting does, and works while files are open.
  FILE *mounts = setmntent("/proc/mounts", "r");
  for (struct mntent *entry; mounts && (entry = getmntent(mounts));)
    if (!strncmp(entry->mnt_fsname, "/dev/", 5)) ioctl(open(entry->mnt_dir, O_RDONLY), FREEZE_FILE_SYSTEM, 0);
}

void cmachines_power_off(void) { reboot(RB_POWER_OFF); }
