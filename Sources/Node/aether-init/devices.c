// Devices of the node in a cell. The node's own files would belong to nobody there, so the cell gets copies whose owners
// are the same numbers in the cell. It can change their modes without touching the node's.
#include "root.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <linux/mount.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

struct options {
  long long mode, user, group;
  int is_optional;
};

// The copies lie in a file system of their own, since devices do not work in the root, and not always in /dev. Before
// Linux 6.15 only a mount that is attached can be cloned; this one is covered by the root, and leaves with the node's.
int make_device_store(int stage) {
  int store = new_mount("tmpfs", "mode=700,size=4k", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NOEXEC);
  return store < 0 || attach(store, stage) ? -1 : store;
}

static int open_resolving(int directory, const char *path, uint64_t flags, uint64_t resolve) {
  struct open_how how = {.flags = O_PATH | O_CLOEXEC | flags, .resolve = resolve};
  return (int)syscall(SYS_openat2, directory, path, &how, sizeof how);
}

// Permission was given for the device that the path led to when the cell was declared. Links such as those of udev lie
// in /dev itself; any other may have been changed since by whoever has that permission.
static int open_trusted(const char *path) {
  int fd = open_resolving(AT_FDCWD, path, 0, RESOLVE_NO_SYMLINKS);
  if (fd >= 0 || errno != ELOOP || strncmp(path, "/dev/", 5)) return fd;
  int dev = open("/dev", O_PATH | O_CLOEXEC);
  int link = dev < 0 ? -1 : open_resolving(dev, path + 5, O_NOFOLLOW, RESOLVE_NO_XDEV);
  if (dev >= 0) close(dev);
  if (link < 0) return -1;
  close(link);
  return open_resolving(AT_FDCWD, path, 0, RESOLVE_NO_MAGICLINKS);
}

// Fails with EPERM where a copy would allow more than the original, would not work, or cannot be made without root.
static int copy_device(int source, const struct stat *status, const struct options *given, int store, uint32_t number) {
  struct statfs system;
  char name[sizeof "4294967295"];
  if (fstatfs(source, &system)) return -1;
  errno = EPERM;
  if (system.f_flags & ST_NODEV || system.f_type == DEVPTS_SUPER_MAGIC) return -1;
  snprintf(name, sizeof name, "%u", number);
  // An id that the cell lacks is ~0, which leaves the file to user or group 0.
  if (mknodat(store, name, status->st_mode & S_IFMT, status->st_rdev) ||
      fchownat(store, name, outside_uid(given->user < 0 ? status->st_uid : (uid_t)given->user),
               outside_gid(given->group < 0 ? status->st_gid : (gid_t)given->group), 0) ||
      fchmodat(store, name, (given->mode < 0 ? status->st_mode : (mode_t)given->mode) & 0777, 0))
    return -1;
  return clone_tree(store, name, 0);
}

int mount_device(int root, const struct ai_mount *mount, int store, uint32_t number) {
  struct stat status;
  struct options given;
  errno = EINVAL;
  if (sscanf(mount->options, "%lld %lld %lld %d", &given.mode, &given.user, &given.group, &given.is_optional) != 4) return -1;
  int follows_links = !strstr(mount->options, "nosymlinks");
  int source = follows_links ? open_trusted(mount->source) : open_resolving(AT_FDCWD, mount->source, 0, RESOLVE_NO_SYMLINKS);
  int is_trusted = source >= 0, tree = -1, target = -1, result = -1;
  if (!is_trusted && follows_links) source = open_resolving(AT_FDCWD, mount->source, 0, RESOLVE_NO_MAGICLINKS);
  if (source < 0 && errno == ENOENT && given.is_optional) return 0;
  if (source < 0 || fstat(source, &status)) goto end;
  errno = ENODEV;
  if (!S_ISCHR(status.st_mode) && !S_ISBLK(status.st_mode)) goto end;
  if (is_trusted) tree = copy_device(source, &status, &given, store, number);
  if (tree < 0 && is_trusted && errno != EPERM) goto end;
  // The node's own file, with the access of an unprivileged account. Read-only protects its mode, not the device.
  if (tree < 0 && ((tree = clone_tree(source, "", 0)) < 0 || set_attributes(tree, MOUNT_ATTR_RDONLY, 0))) goto end;
  if ((target = open_target(root, mount->target, 1, 1)) >= 0) result = attach(tree, target);
end:;
  int error = errno;
  if (source >= 0) close(source);
  if (tree >= 0) close(tree);
  if (target >= 0) close(target);
  errno = error;
  return result;
}
