// The first process of a machine: loads drivers, mounts the file systems and becomes aetherd.
//
// The first disk is the guest's read-only root, the second one holds everything that the machine writes.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/reboot.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#define PLAIN (MS_NOSUID | MS_NODEV | MS_NOEXEC)
// Block groups are prepared when they are first used, not all of them during the boot.
#define DISK_OPTIONS "noinit_itable,no_prefetch_block_bitmaps,discard"

static void fail(const char *step, const char *subject) {
  fprintf(stderr, "init: %s %s: %s\n", step, subject, strerror(errno));
  tcdrain(STDERR_FILENO);
  reboot(RB_AUTOBOOT);
  _exit(1);
}

static void attach(const char *source, const char *target, const char *type, unsigned long flags, const char *options) {
  mkdir(target, 0755);
  if (mount(source, target, type, flags, options)) fail("mount", target);
}

// Loads the modules of one folder of /modules, whose names sort in the order of their dependencies.
static void load(const char *folder) {
  char pattern[64];
  glob_t found;
  snprintf(pattern, sizeof pattern, "/modules/%s/*", folder);
  if (glob(pattern, 0, NULL, &found)) return;
  for (size_t i = 0; i < found.gl_pathc; i++) {
    int file = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);
    if (syscall(SYS_finit_module, file, "", 0) && errno != EEXIST) fail("load", found.gl_pathv[i]);
    close(file);
    unlink(found.gl_pathv[i]);
  }
}

// Only for devices that are there: a module takes tens of milliseconds when the processor is emulated.
static void load_drivers(void) {
  glob_t found;
  load("always");
  if (!glob("/sys/bus/pci/devices/*", 0, NULL, &found)) load("pci");
  if (glob("/sys/bus/virtio/devices/*/device", 0, NULL, &found)) return;
  for (size_t i = 0; i < found.gl_pathc; i++) {
    char id[sizeof "0x0001"] = "";
    int file = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);
    if (read(file, id, sizeof id - 1) > 0) load(id);
    close(file);
  }
}

// A boot writes some files. On a disk that the work has filled, each boot gets one part of a reserve.
static void keep_reserve(const char *path) {
  const off_t part = 256 << 10, whole = 32 * part;
  struct statvfs disk;
  int file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0 || fstatvfs(file, &disk)) return;
  off_t size = lseek(file, 0, SEEK_END), available = (off_t)(disk.f_bavail * disk.f_frsize);
  if (available < part && size >= part && !ftruncate(file, size - part)) fsync(file);
  if (available > 2 * whole && size < whole) fallocate(file, 0, 0, whole);
  close(file);
}

// Runs a program of the guest's root on the second disk, and fails unless it exits with at most that status.
static void run_on_disk(const char *program, const char *options, int status_max) {
  pid_t child = fork();
  if (!child) {
    char *environment[] = {"EXT2FS_NO_MTAB_OK=1", "RESIZE2FS_FORCE_LAZY_ITABLE_INIT=1", NULL};
    if (!unshare(CLONE_NEWNS) && !mount("/dev", "/root/dev", NULL, MS_BIND, NULL) && !chroot("/root"))
      execle(program, program, options, "/dev/vdb", NULL, environment);
    _exit(127);
  }
  int status;
  if (child < 0 || waitpid(child, &status, 0) < 0) fail("start", program);
  errno = EIO;
  if (!WIFEXITED(status) || WEXITSTATUS(status) > status_max) fail("grow the disk with", program);
}

// The kernel loads their modules when they are first opened.
static void make_devices(void) {
  mkdir("/dev/net", 0755);
  mode_t mask = umask(0);
  mknod("/dev/fuse", S_IFCHR | 0666, makedev(10, 229));
  mknod("/dev/net/tun", S_IFCHR | 0666, makedev(10, 200));
  mknod("/dev/loop-control", S_IFCHR | 0660, makedev(10, 237));
  umask(mask);
}

int main(void) {
  attach("devtmpfs", "/dev", "devtmpfs", MS_NOSUID, NULL);
  attach("sysfs", "/sys", "sysfs", PLAIN, NULL);
  load_drivers();
  attach("/dev/vda", "/root", "ext4", MS_RDONLY, NULL);
  make_devices();
  // The kernel cannot grow a mounted file system with sparse_super2.
  if (getenv("aether_grow")) {
    run_on_disk("/usr/sbin/e2fsck", "-fy", 2);
    run_on_disk("/usr/sbin/resize2fs", "-f", 0);
  }
  // By default ext4 may commit the new size of a file before the bytes that were appended to its last block, so that a
  // crash leaves zeros in it. With data in the journal both are committed together, but everything is written twice.
  const char *options = getenv("aether_journal") ? DISK_OPTIONS ",data=journal" : DISK_OPTIONS;
  attach("/dev/vdb", "/root/var", "ext4", MS_NOATIME, options);
  keep_reserve("/root/var/reserve");
  attach("/dev", "/root/dev", NULL, MS_MOVE, NULL);
  attach("/sys", "/root/sys", NULL, MS_MOVE, NULL);
  if (chdir("/root") || mount(".", "/", NULL, MS_MOVE, NULL) || chroot(".") || chdir("/")) fail("enter", "/root");

  attach("proc", "/proc", "proc", PLAIN, NULL);
  attach("cgroup2", "/sys/fs/cgroup", "cgroup2", PLAIN, "nsdelegate,favordynmods");
  attach("devpts", "/dev/pts", "devpts", MS_NOSUID | MS_NOEXEC, "mode=0620,gid=5,ptmxmode=666");
  attach("tmpfs", "/dev/shm", "tmpfs", MS_NOSUID | MS_NODEV, NULL);
  attach("tmpfs", "/run", "tmpfs", MS_NOSUID | MS_NODEV, "mode=755");
  // The machine's work can write the files there, and must not fill /run with them.
  attach("tmpfs", "/run/etc", "tmpfs", PLAIN, "mode=755,size=16m");
  attach("tmpfs", "/tmp", "tmpfs", MS_NOSUID | MS_NODEV, NULL);
  static const char *const links[][2] = {{"/proc/self/fd", "/dev/fd"},
                                         {"/proc/self/fd/0", "/dev/stdin"},
                                         {"/proc/self/fd/1", "/dev/stdout"},
                                         {"/proc/self/fd/2", "/dev/stderr"}};
  for (size_t i = 0; i < sizeof links / sizeof links[0]; i++)
    if (symlink(links[i][0], links[i][1])) fail("link", links[i][1]);
  if (setrlimit(RLIMIT_NOFILE, &(struct rlimit){65536, 1048576})) fail("raise", "RLIMIT_NOFILE");

  char *arguments[] = {"aetherd", "run", "--guest", "--identity", "/run/identity", NULL};
  char *environment[] = {"PATH=/usr/sbin:/usr/bin", "HOME=/root", NULL};
  execve("/usr/bin/aetherd", arguments, environment);
  fail("execute", "aetherd");
}
