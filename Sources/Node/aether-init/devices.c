// Makes devices of the node available in a cell. The node's own files would belong to nobody there, so the cell gets
// copies whose owners have the same numbers in the cell. It can change their modes without affecting the node's.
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

// A negative mode, user or group stands for that of the node's file.
struct options {
  long long mode, user, group;
  int is_optional;
};

// Mounts the file system that holds the copies, since device files do not work in the cell's root, and not always in
// /dev. Before Linux 6.15 only an attached mount can be cloned, so it is attached at the stage, where the root covers
// it. It is unmounted together with the node's root.
int make_device_store(int stage) {
  int store = new_mount("tmpfs", "mode=700,size=4k", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NOEXEC);
  return store < 0 || attach(store, stage) ? -1 : store;
}

static int open_resolving(int directory, const char *path, uint64_t flags, uint64_t resolve) {
  struct open_how how = {.flags = O_PATH | O_CLOEXEC | flags, .resolve = resolve};
  return (int)syscall(SYS_openat2, directory, path, &how, sizeof how);
}

// Opens a device only if its path can be trusted. Permission was given for the device that the path led to when the
// cell was declared. Links such as those of udev lie in /dev itself; any other link may have been changed since by
// whoever has that permission.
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

// Creates a copy of a device in the store, and returns a detached mount of it. Fails with EPERM if the copy would allow
// more than the original, would not work, or cannot be made without root.
static int copy_device(int source, const struct stat *status, const struct options *options, int store, uint32_t number) {
  struct statfs system;
  char name[sizeof "4294967295"];
  if (fstatfs(source, &system)) return -1;
  errno = EPERM;
  if (system.f_flags & ST_NODEV || system.f_type == DEVPTS_SUPER_MAGIC) return -1;
  snprintf(name, sizeof name, "%u", number);
  // An ID that the cell does not map becomes ~0, which leaves the file to user or group 0.
  if (mknodat(store, name, status->st_mode & S_IFMT, status->st_rdev) ||
      fchownat(store, name, outside_uid(options->user < 0 ? status->st_uid : (uid_t)options->user),
               outside_gid(options->group < 0 ? status->st_gid : (gid_t)options->group), 0) ||
      fchmodat(store, name, (options->mode < 0 ? status->st_mode : (mode_t)options->mode) & 0777, 0))
    return -1;
  return clone_tree(store, name, 0);
}

int mount_device(int root, const struct ai_mount *mount, int store, uint32_t number) {
  struct stat status;
  struct options options;
  errno = EINVAL;
  if (sscanf(mount->options, "%lld %lld %lld %d", &options.mode, &options.user, &options.group, &options.is_optional) != 4)
    return -1;
  int follows_links = !strstr(mount->options, "nosymlinks");
  int source = follows_links ? open_trusted(mount->source) : open_resolving(AT_FDCWD, mount->source, 0, RESOLVE_NO_SYMLINKS);
  int is_trusted = source >= 0, tree = -1, target = -1, result = -1;
  if (!is_trusted && follows_links) source = open_resolving(AT_FDCWD, mount->source, 0, RESOLVE_NO_MAGICLINKS);
  if (source < 0 && errno == ENOENT && options.is_optional) return 0;
  if (source < 0 || fstat(source, &status)) goto end;
  errno = ENODEV;
  if (!S_ISCHR(status.st_mode) && !S_ISBLK(status.st_mode)) goto end;
  if (is_trusted) tree = copy_device(source, &status, &options, store, number);
  if (tree < 0 && is_trusted && errno != EPERM) goto end;
  // Without a copy, the node's own file is mounted, with the access of an unprivileged account. Mounting it read-only
  // protects its mode, but does not prevent writes to the device.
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
