// The root file system of a cell: its layers, mounts and masked paths.
// All mount points below the new root are opened with RESOLVE_IN_ROOT, so symbolic links cannot lead out of a hostile
// root.
#include "root.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/magic.h>
#include <linux/mount.h>
#include <linux/openat2.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

// From <sys/mount.h>, which cannot be included beside <linux/mount.h>.
int mount(const char *, const char *, const char *, unsigned long, const void *);
int umount2(const char *, int);
#define DETACH 2

#define AI_MOUNT_KERNEL_ATTRIBUTES 0x03ffffffu  // MOUNT_ATTR_* without the flags of the protocol
#define SOURCE_IS_MISSING (-3)
#define OWNERS_ARE_LOST (-2)                    // the file system does not support idmapped mounts

int new_mount(const char *type, const char *options, unsigned attributes) {
  int context = (int)syscall(SYS_fsopen, type, FSOPEN_CLOEXEC);
  if (context < 0) return -1;
  char text[4096];
  size_t length = strlen(options);
  if (length >= sizeof text) {
    close(context);
    errno = E2BIG;
    return -1;
  }
  memcpy(text, options, length + 1);
  syscall(SYS_fsconfig, context, FSCONFIG_SET_STRING, "source", type, 0);
  for (char *at = text; *at;) {
    char *end = strchr(at, ','), *value;
    if (end) *end = 0;
    if ((value = strchr(at, '='))) *value++ = 0;
    if (*at && syscall(SYS_fsconfig, context, value ? FSCONFIG_SET_STRING : FSCONFIG_SET_FLAG, at, value, 0)) goto bad;
    if (!end) break;
    at = end + 1;
  }
  if (syscall(SYS_fsconfig, context, FSCONFIG_CMD_CREATE, NULL, NULL, 0)) goto bad;
  int made = (int)syscall(SYS_fsmount, context, FSMOUNT_CLOEXEC, attributes);
  int error = errno;
  close(context);
  errno = error;
  return made;
bad:
  error = errno;
  close(context);
  errno = error;
  return -1;
}

int attach(int tree, int target) {
  return (int)syscall(SYS_move_mount, tree, "", target, "", MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH);
}

int set_attributes(int tree, uint64_t attributes, unsigned flags) {
  struct mount_attr change = {.attr_set = attributes};
  if (!attributes) return 0;
  return (int)syscall(SYS_mount_setattr, tree, "", AT_EMPTY_PATH | flags, &change, sizeof change);
}

int clone_tree(int directory, const char *path, int recursive) {
  unsigned flags = OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | (recursive ? AT_RECURSIVE : 0);
  return (int)syscall(SYS_open_tree, directory, path, *path ? flags : flags | AT_EMPTY_PATH);
}

// Maps user N of the files to user N of the cell with an idmapped mount.
static int keep_owners(int tree, int recursive) {
  if (cell.users < 0) return 0;
  struct mount_attr change = {.attr_set = MOUNT_ATTR_IDMAP, .userns_fd = (uint64_t)cell.users};
  return (int)syscall(SYS_mount_setattr, tree, "", AT_EMPTY_PATH | (recursive ? AT_RECURSIVE : 0), &change, sizeof change);
}

// Sets the user with whose rights files are opened and created from here on. Without capabilities over files it has the
// rights of an unprivileged account of the node.
static void act_as(uid_t user, gid_t group, int has_capabilities) {
  // CHOWN, DAC_OVERRIDE, DAC_READ_SEARCH, FOWNER, FSETID, LINUX_IMMUTABLE, MKNOD; MAC_OVERRIDE
  static const uint32_t over_files[2] = {0x0800021f, 1};
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct data[2];
  setfsgid(group);
  setfsuid(user);
  if (syscall(SYS_capget, &header, data)) return;
  for (int half = 0; half < 2; half++)
    data[half].effective = data[half].permitted & (has_capabilities ? ~0u : ~over_files[half]);
  syscall(SYS_capset, &header, data);
}

// The kernel gives up with EAGAIN at a `..`, as in the link /etc/resolv.conf, if anything on the machine was mounted or
// renamed meanwhile.
static int open_in_root(int root, const char *path, uint64_t flags) {
  struct open_how how = {.flags = O_CLOEXEC | flags, .resolve = RESOLVE_IN_ROOT};
  for (int tries = 1;; tries++) {
    int fd = (int)syscall(SYS_openat2, root, path, &how, sizeof how);
    if (fd >= 0 || errno != EAGAIN || tries == 10000) return fd;
  }
}

static int open_inside(int root, const char *path, uint64_t flags) { return open_in_root(root, path, O_PATH | flags); }

// Replaces a dangling symbolic link by its target: /etc/resolv.conf often links to a file in /run, which is empty in a
// cell.
static void follow_links(int root, char *path, size_t size) {
  for (int i = 0; i < 8; i++) {
    char link[1024];
    int fd = open_inside(root, path, O_NOFOLLOW);
    ssize_t count = fd < 0 ? -1 : readlinkat(fd, "", link, sizeof link - 1);
    if (fd >= 0) close(fd);
    if (count <= 0) return;
    link[count] = 0;
    const char *at = link, *slash = strrchr(path, '/');
    size_t kept = *link == '/' || !slash ? 0 : (size_t)(slash - path);
    for (; !strncmp(at, "../", 3); at += 3)
      while (kept && path[--kept] != '/') {
      }
    while (*at == '/') at++;
    if (kept + strlen(at) + 2 > size) return;
    path[kept] = '/';
    strcpy(path + kept + 1, at);
  }
}

// Opens the mount point `path` below `root`; with `create` a missing one is created, as a directory or an empty file.
int open_target(int root, const char *path, int create, int is_file) {
  int fd = open_inside(root, path, 0);
  if (fd >= 0 || errno != ENOENT || !create) return fd;
  char part[4096];
  size_t at = 0;
  if (strlen(path) >= sizeof part) {
    errno = ENAMETOOLONG;
    return -1;
  }
  strcpy(part, path);
  follow_links(root, part, sizeof part);
  int parent = openat(root, ".", O_PATH | O_CLOEXEC | O_DIRECTORY);
  while (parent >= 0) {
    while (part[at] == '/') at++;
    size_t end = at;
    while (part[end] && part[end] != '/') end++;
    size_t after = end;
    while (part[after] == '/') after++;
    int last = !part[after];
    part[end] = 0;
    // The whole path up to here, resolved from the root, so that a link in the middle stays inside.
    for (size_t i = 0; i < at; i++)
      if (!part[i]) part[i] = '/';
    int next = open_inside(root, part, 0);
    if (next < 0 && errno == ENOENT) {
      int made;
      if (last && is_file) {
        made = openat(parent, part + at, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC | O_NOFOLLOW, 0644);
        if (made >= 0) close(made);
      } else {
        made = mkdirat(parent, part + at, 0755);
      }
      if (made >= 0 || errno == EEXIST) next = open_inside(root, part, 0);
    }
    int error = errno;
    close(parent);
    errno = error;
    parent = next;
    if (last) break;
    at = after;
  }
  return parent;
}

static int mount_on_itself(int directory, const char *name) {
  int file = openat(directory, name, O_PATH | O_CLOEXEC), tree = clone_tree(directory, name, 0);
  if (file < 0 || tree < 0 || attach(tree, file)) return -1;
  close(file);
  close(tree);
  return 0;
}

// With MOUNT_ATTR_NODEV, devices that the cell makes later cannot be opened.
static int make_devices(int root, const struct ai_mount *mount) {
  static const struct {
    const char *name, *path;
    unsigned major, minor;
  } nodes[] = {{"null", "/dev/null", 1, 3},       {"zero", "/dev/zero", 1, 5},       {"full", "/dev/full", 1, 7},
               {"random", "/dev/random", 1, 8}, {"urandom", "/dev/urandom", 1, 9}, {"tty", "/dev/tty", 5, 0}};
  static const char *const links[][2] = {{"pts/ptmx", "ptmx"},
                                         {"/proc/self/fd", "fd"},
                                         {"/proc/self/fd/0", "stdin"},
                                         {"/proc/self/fd/1", "stdout"},
                                         {"/proc/self/fd/2", "stderr"}};
  int target = open_target(root, mount->target, (mount->attributes & AI_MOUNT_CREATE) != 0, 0);
  if (target < 0) return -1;
  int is_closed = (mount->attributes & MOUNT_ATTR_NODEV) != 0;
  int dev = new_mount("tmpfs", "mode=755,size=64k", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NOEXEC);
  if (dev < 0 || attach(dev, target)) return -1;
  close(target);
  for (size_t i = 0; i < sizeof nodes / sizeof nodes[0]; i++) {
    if (!mknodat(dev, nodes[i].name, S_IFCHR | 0666, makedev(nodes[i].major, nodes[i].minor))) {
      if (fchmodat(dev, nodes[i].name, 0666, 0)) return -1;
      if (is_closed && mount_on_itself(dev, nodes[i].name)) return -1;
      continue;
    }
    // mknod is not permitted in a user namespace or a container with a device list: bind the node's device instead,
    // which no user of the cell owns.
    if (errno != EPERM) return -1;
    int file = openat(dev, nodes[i].name, O_CREAT | O_EXCL | O_RDONLY | O_CLOEXEC, 0666);
    int tree = clone_tree(AT_FDCWD, nodes[i].path, 0);
    if (file < 0 || tree < 0 || attach(tree, file)) return -1;
    close(file);
    close(tree);
  }
  for (size_t i = 0; i < sizeof links / sizeof links[0]; i++)
    if (symlinkat(links[i][0], dev, links[i][1])) return -1;
  if (is_closed && set_attributes(dev, MOUNT_ATTR_NODEV, 0)) return -1;
  if (mkdirat(dev, "pts", 0755) || mkdirat(dev, "shm", 0755)) return -1;
  int pts = new_mount("devpts", "ptmxmode=0666,mode=0620", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NOEXEC);
  int shm = new_mount("tmpfs", "mode=1777,size=64m", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV | MOUNT_ATTR_NOEXEC);
  int at_pts = openat(dev, "pts", O_PATH | O_CLOEXEC), at_shm = openat(dev, "shm", O_PATH | O_CLOEXEC);
  if (pts < 0 || shm < 0 || attach(pts, at_pts) || attach(shm, at_shm)) return -1;
  close(pts);
  close(shm);
  close(at_pts);
  close(at_shm);
  close(dev);
  return 0;
}

static int empty = -1;  // while a root is built: the first mask of a directory

// Masks a file with the cell's /dev/null and a directory with an empty read-only one.
static int mask(int root, const char *path) {
  struct stat status;
  int target = open_target(root, path, 0, 0);
  const char *slash = strrchr(path, '/');
  if (target < 0 && errno == EACCES && slash && slash != path) {
    // Below an overlay, a private directory of the node cannot be entered. It is masked instead, since its mode may change.
    char parent[4096];
    snprintf(parent, sizeof parent, "%.*s", (int)(slash - path), path);
    return mask(root, parent);
  }
  if (target < 0) return errno == ENOENT || errno == ENOTDIR ? 0 : -1;
  int tree;
  if (fstat(target, &status)) return -1;
  if (S_ISDIR(status.st_mode)) {
    if (empty < 0) {
      empty = new_mount("tmpfs", "mode=555,size=0,nr_inodes=2", MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV);
      tree = empty;
    } else {
      tree = clone_tree(empty, "", 0);
    }
  } else {
    int null = open_target(root, "dev/null", 0, 0);
    tree = null < 0 ? -1 : clone_tree(null, "", 0);
    if (null >= 0) close(null);
  }
  int result = tree < 0 ? -1 : attach(tree, target), error = errno;
  if (tree >= 0 && tree != empty) close(tree);
  close(target);
  errno = error;
  return result;
}

// Whether a file merely stores bytes for the cell. A link of the root can also lead to a setting in /proc/sys, which the
// supervisor would write as the node's root.
static int is_storage(int fd) {
  struct statfs system;
  if (fstatfs(fd, &system)) return 0;
  errno = EXDEV;
  return system.f_type == OVERLAYFS_SUPER_MAGIC || system.f_type == TMPFS_MAGIC;
}

// Copies up to `left` bytes over the cell's own file, whatever that contains.
static int copy_file(int root, const struct ai_mount *mount, int from, size_t left) {
  char text[4096];
  ssize_t count;
  int target = open_target(root, mount->target, 1, 1);
  // Opening a FIFO in a hostile root would block until it has a reader.
  int to = target < 0 || !is_storage(target) ? -1 : open_in_root(root, mount->target, O_WRONLY | O_TRUNC | O_NONBLOCK);
  int result = from < 0 || to < 0 || !is_storage(to) ? -1 : 0;
  for (; !result && (count = read(from, text, left < sizeof text ? left : sizeof text)) != 0; left -= (size_t)count)
    if (count < 0 || write(to, text, (size_t)count) != count) result = -1;
  int error = errno;
  if (to >= 0) close(to);
  if (target >= 0) close(target);
  errno = error;
  return result;
}

static int make_link(int root, const struct ai_mount *mount) {
  char path[4096], present[4096];
  const char *slash = strrchr(mount->target, '/');
  errno = EINVAL;
  if (!slash || slash - mount->target >= (long)sizeof path - 1) return -1;
  snprintf(path, sizeof path, "%.*s/", (int)(slash - mount->target), mount->target);
  int directory = open_target(root, path, 1, 0), result = 0;
  if (directory < 0) return -1;
  // A root that is built again has the link already, and may be read-only by now.
  ssize_t count = readlinkat(directory, slash + 1, present, sizeof present);
  if (count != (ssize_t)strlen(mount->source) || memcmp(present, mount->source, (size_t)count)) {
    int is_free = is_storage(directory) && (!unlinkat(directory, slash + 1, 0) || errno == ENOENT);
    result = is_free ? symlinkat(mount->source, directory, slash + 1) : -1;
  }
  int error = errno;
  close(directory);
  errno = error;
  return result;
}

static int clone_path(const struct ai_mount *mount, int recursive) {
  if (!strstr(mount->options, "nosymlinks")) return clone_tree(AT_FDCWD, mount->source, recursive);
  // What is mounted is what was opened, whatever another cell puts at that path meanwhile (CVE-2021-25741).
  // Without O_DIRECTORY an automount point would be opened as it is, not mounted.
  struct open_how how = {.flags = O_PATH | O_CLOEXEC | O_DIRECTORY, .resolve = RESOLVE_NO_SYMLINKS};
  int source = (int)syscall(SYS_openat2, AT_FDCWD, mount->source, &how, sizeof how);
  how.flags &= ~(uint64_t)O_DIRECTORY;
  if (source < 0 && errno == ENOTDIR) source = (int)syscall(SYS_openat2, AT_FDCWD, mount->source, &how, sizeof how);
  if (source < 0) return -1;
  int tree = clone_tree(source, "", recursive), error = errno;
  close(source);
  errno = error;
  return tree;
}

// Bind mounts that stay connected to their sources. They are cloned before the mounts of this namespace become private.
static struct {
  const struct ai_mount *mount;
  int tree;
} connected[64];

static int connect_mounts(const struct ai_setup *setup, struct failure *failure) {
  size_t count = 0;
  for (const struct ai_mount *mount = setup->mounts; mount < setup->mounts + setup->mount_count; mount++) {
    struct mount_attr change = {.propagation = strstr(mount->options, AI_BIND_FOLLOWS) ? MS_SLAVE : 0};
    if (mount->op != AI_MOUNT_BIND || (!change.propagation && !strstr(mount->options, AI_BIND_SHARES))) continue;
    errno = E2BIG;
    int tree = count < sizeof connected / sizeof connected[0] ? clone_path(mount, 1) : -1;
    if (tree < 0 || syscall(SYS_mount_setattr, tree, "", AT_EMPTY_PATH | AT_RECURSIVE, &change, sizeof change))
      return fail(failure, AI_STEP_MOUNT, mount->source);
    connected[count].mount = mount;
    connected[count++].tree = tree;
  }
  return 0;
}

static int clone_source(const struct ai_mount *mount, int recursive) {
  for (size_t i = 0; i < sizeof connected / sizeof connected[0] && connected[i].mount; i++)
    if (connected[i].mount == mount) return connected[i].tree;
  return clone_path(mount, recursive);
}

// A mount of one file in memory. Its file system is kept for AI_FILES, and is seen nowhere in the cell.
static int secret_file(int root, const struct ai_mount *mount, int secrets) {
  char text[4096];
  size_t left;
  unsigned permissions, user, group;
  errno = EINVAL;
  if (sscanf(mount->options, "%zu %u %u %u", &left, &permissions, &user, &group) != 4) return -1;
  if (cell.kept_count == AI_KEPT_MAX) return -1;
  int memory = new_mount("tmpfs", "mode=700", MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV);
  if (memory < 0) return -1;
  cell.kept[cell.kept_count++] = memory;
  int file = openat(memory, "value", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (file < 0) return -1;
  for (ssize_t count; left; left -= (size_t)count)
    if ((count = read(secrets, text, left < sizeof text ? left : sizeof text)) <= 0 ||
        write(file, text, (size_t)count) != count)
      return -1;
  errno = EINVAL;
  if (outside_uid(user) == ~0u || outside_gid(group) == ~0u) return -1;
  if ((user || group) && fchown(file, outside_uid(user), outside_gid(group))) return -1;
  if (fchmod(file, permissions)) return -1;
  close(file);
  // Before Linux 6.15 only a mount that is attached can be cloned.
  int somewhere = open_target(root, "dev", 0, 0);
  if (somewhere < 0 || attach(memory, somewhere)) return -1;
  close(somewhere);
  int tree = clone_tree(memory, "value", 0);
  return tree < 0 || fchdir(memory) || umount2(".", DETACH) ? -1 : tree;
}

// Without an idmapped mount the cell has the access of an unprivileged account, which its owner is told. The stage is
// covered only in this mount namespace, so the daemon can read the file there.
static int go_without_owners(int tree, const struct ai_mount *mount, int stage) {
  if (!strstr(mount->options, AI_BIND_ANY_OWNERS)) return -1;
  // Perhaps only a file system below the source lacks them.
  keep_owners(tree, 0);
  int fd = openat(stage, AI_UNMAPPED_FILE, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (fd < 0) return -1;
  int result = write(fd, mount->target, strlen(mount->target) + 1) < 0 ? -1 : 0;
  close(fd);
  return result;
}

static int do_mount(int root, const struct ai_mount *mount, int stage, int secrets, int pod_mounts) {
  unsigned attributes = mount->attributes & AI_MOUNT_KERNEL_ATTRIBUTES;
  int recursive = (mount->attributes & AI_MOUNT_RECURSIVE) != 0;
  int create = (mount->attributes & AI_MOUNT_CREATE) != 0;
  int tree = -1, target = -1, is_file = 0, result = -1;
  struct stat status;
  if (mount->attributes & AI_MOUNT_NO_LINK && !fstatat(root, mount->target + 1, &status, AT_SYMLINK_NOFOLLOW) &&
      S_ISLNK(status.st_mode)) {
    errno = ELOOP;
    return -1;
  }
  switch (mount->op) {
    case AI_MOUNT_DEVICES:
      return make_devices(root, mount);
    case AI_MOUNT_MASK:
      return mask(root, mount->target);
    case AI_MOUNT_LIBRARIES:  // follows all others
      return 0;
    case AI_MOUNT_LINK:
      return make_link(root, mount);
    case AI_MOUNT_COPY:
      tree = open(mount->source, O_RDONLY | O_CLOEXEC);
      result = copy_file(root, mount, tree, SIZE_MAX);
      goto end;
    case AI_MOUNT_SECRET:
      return copy_file(root, mount, secrets, strtoul(mount->options, NULL, 10));
    case AI_MOUNT_SECRET_FILE:
      tree = secret_file(root, mount, secrets);
      is_file = 1;
      break;
    case AI_MOUNT_DIRECTORY:
      target = open_target(root, mount->target, 1, 0);
      result = target < 0 ? -1 : 0;
      goto end;
    case AI_MOUNT_READ_ONLY:
      target = open_target(root, mount->target, 0, 0);
      if (target < 0) return errno == ENOENT ? 0 : -1;
      if (strstr(mount->options, AI_BIND_TOP_ONLY)) {
        result = set_attributes(target, MOUNT_ATTR_RDONLY, 0);
        goto end;
      }
      tree = clone_tree(target, "", 1);
      attributes = MOUNT_ATTR_RDONLY;
      recursive = 1;
      break;
    case AI_MOUNT_BIND:
      if (stat(mount->source, &status)) return SOURCE_IS_MISSING;
      is_file = !S_ISDIR(status.st_mode);
      tree = clone_source(mount, recursive);
      if (tree >= 0 && strstr(mount->options, AI_BIND_TOP_ONLY)) {
        if (set_attributes(tree, attributes & MOUNT_ATTR_RDONLY, 0)) goto end;
        attributes &= ~(unsigned)MOUNT_ATTR_RDONLY;
      }
      break;
    case AI_MOUNT_OF_POD:
      tree = clone_from_pod(pod_mounts, mount->source);
      break;
    case AI_MOUNT_FILE_SYSTEM:
      tree = new_mount(mount->source, mount->options, attributes);
      attributes = 0;
      if (tree >= 0 && mount->attributes & AI_MOUNT_KEEP && cell.kept_count < AI_KEPT_MAX)
        cell.kept[cell.kept_count++] = fcntl(tree, F_DUPFD_CLOEXEC, 3);
      break;
    default:
      errno = EINVAL;
      return -1;
  }
  if (tree < 0 || set_attributes(tree, attributes, recursive ? AT_RECURSIVE : 0)) goto end;
  if (mount->attributes & AI_MOUNT_OWNERS && keep_owners(tree, recursive) && !(attributes & MOUNT_ATTR_RDONLY) &&
      go_without_owners(tree, mount, stage)) {
    result = OWNERS_ARE_LOST;
    goto end;
  }
  if (target < 0) target = open_target(root, mount->target, create, is_file);
  if (target >= 0) result = attach(tree, target);
  // The kernel reports a file on a directory, and a directory on a file, only as an invalid argument.
  struct stat below;
  if (target >= 0 && result && errno == EINVAL && !fstat(tree, &status) && !fstat(target, &below) &&
      S_ISDIR(status.st_mode) != S_ISDIR(below.st_mode))
    errno = S_ISDIR(below.st_mode) ? EISDIR : ENOTDIR;
end:;
  int error = errno;
  if (tree >= 0) close(tree);
  if (target >= 0) close(target);
  errno = error;
  return result;
}

// Overlays are assembled in a tmpfs mounted at the stage, which is the working directory from then on. The directories
// that an overlay uses there live as long as the overlay.
static int enter_workshop(int stage) {
  int memory = new_mount("tmpfs", "mode=755", MOUNT_ATTR_NODEV);
  if (memory < 0 || attach(memory, stage) || fchdir(memory)) return -1;
  close(memory);
  return mkdir("upper", 0755) || mkdir("work", 0700) || mkdir("root", 0755) || mkdir("empty", 0755) ? -1 : 0;
}

static int attach_at(int tree, const char *name) {
  int target = open(name, O_PATH | O_CLOEXEC);
  int result = target < 0 ? -1 : attach(tree, target), error = errno;
  if (target >= 0) close(target);
  errno = error;
  return result;
}

// Makes a layer as readable as it is to an unprivileged account of the node. An overlay reads with the credentials of
// whoever mounted it, so a file that this account may not read is unreadable for everyone in the cell, even its owner.
static int make_public(const char *name) {
  char options[64];
  snprintf(options, sizeof options, "lowerdir=%s:empty", name);
  // Nothing belongs to this id, which is -1 in 16 bits.
  act_as(outside_uid(65535), outside_gid(65535), 0);
  int tree = new_mount("overlay", options, MOUNT_ATTR_RDONLY), error = errno;
  act_as(outside_uid(0), outside_gid(0), 1);
  errno = error;
  int result = tree < 0 ? -1 : attach_at(tree, name);
  if (tree >= 0) close(tree);
  return result;
}

static int add_layer(const struct ai_mount *layer, const char *name) {
  int tree = clone_source(layer, 0), result = -1;
  if (tree < 0 || mkdir(name, 0755)) return -1;
  if (layer->attributes & AI_MOUNT_OWNERS && keep_owners(tree, 0))
    result = OWNERS_ARE_LOST;
  else if (!attach_at(tree, name))
    result = layer->attributes & AI_MOUNT_PUBLIC && cell.users >= 0 ? make_public(name) : 0;
  close(tree);
  return result;
}

// Mounts an overlay of the layers `lower` (names as in lowerdir=) with `upper` and `work` in `above`.
static int mount_overlay(const char *lower, const char *above, const char *more, unsigned attributes,
                         int in_user_namespace) {
  char options[4096];
  int length = snprintf(options, sizeof options, "lowerdir=%s,upperdir=%supper,workdir=%swork%s%s%s", lower, above, above,
                        in_user_namespace ? ",userxattr" : "", *more ? "," : "", more);
  if (length >= (int)sizeof options) {
    errno = E2BIG;
    return -1;
  }
  // Not fsconfig(2): it takes values of up to 255 bytes, too few for the layers of a large image.
  if (mount("overlay", "root", "overlay", attributes & MOUNT_ATTR_NODEV ? MS_NODEV : 0, options)) return -1;
  return open("root", O_PATH | O_DIRECTORY | O_CLOEXEC);
}

static int mount_layers(const struct ai_setup *setup, uint32_t count, int stage, struct failure *failure) {
  const struct ai_mount *mount = &setup->mounts[count];
  int in_user_namespace = (setup->flags & AI_CELL_TWO_STAGES) != 0;
  char lower[AI_MOUNTS_MAX * 5 + 1] = "", *end = lower;
  const char *above = "";
  if (cell.overlay >= 0)
    return attach(cell.overlay, stage) ? fail(failure, AI_STEP_ROOT, "overlay") : fcntl(cell.overlay, F_DUPFD_CLOEXEC, 3);
  if (enter_workshop(stage)) return fail(failure, AI_STEP_ROOT, "overlay");
  for (uint32_t i = 0; i < count; i++) {
    char name[sizeof "4294967295"];
    snprintf(name, sizeof name, "%u", i);
    int result = add_layer(&setup->mounts[i], name);
    if (result) return fail(failure, result == OWNERS_ARE_LOST ? AI_STEP_OWNERS : AI_STEP_ROOT, setup->mounts[i].source);
    end += sprintf(end, i ? ":%s" : "%s", name);
  }
  if (*mount->source) {
    // A directory with its own `upper` and `work`, which keeps written files.
    int tree = clone_tree(AT_FDCWD, mount->source, 0);
    if (tree < 0 || mkdir("disk", 0755)) return fail(failure, AI_STEP_ROOT, mount->source);
    if (keep_owners(tree, 0)) return fail(failure, AI_STEP_OWNERS, mount->source);
    if ((mkdirat(tree, "upper", 0755) && errno != EEXIST) || (mkdirat(tree, "work", 0700) && errno != EEXIST))
      return fail(failure, AI_STEP_ROOT, mount->source);
    if (attach_at(tree, "disk")) return fail(failure, AI_STEP_ROOT, mount->source);
    close(tree);
    above = "disk/";
  }
  // Otherwise the upper layer is in memory: it disappears with the cell and costs no disk writes.
  int root = mount_overlay(lower, above, mount->options, mount->attributes, in_user_namespace);
  return root < 0 ? fail(failure, AI_STEP_ROOT, setup->mounts[0].source) : root;
}

static int is_below(const char *path, const char *above) {
  size_t length = strlen(above);
  return !strncmp(path, above, length) && (path[length] == '/' || !path[length]);
}

// Whether a mount point is missing that no earlier mount provides.
static int lacks_targets(int tree, const struct ai_setup *setup) {
  for (uint32_t i = 1; i < setup->mount_count; i++) {
    const struct ai_mount *mount = &setup->mounts[i];
    char path[4096];
    int fd = mount->attributes & AI_MOUNT_CREATE ? open_inside(tree, mount->target, 0) : tree;
    if (fd >= 0) {
      if (fd != tree) close(fd);
      continue;
    }
    if (strlen(mount->target) >= sizeof path) return 0;
    strcpy(path, mount->target);
    follow_links(tree, path, sizeof path);
    uint32_t above = 1;
    while (above < i && !is_below(path, setup->mounts[above].target)) above++;
    if (above == i) return 1;
  }
  return 0;
}

static int mount_directory(const struct ai_setup *setup, int stage, int *is_open, struct failure *failure) {
  const struct ai_mount *mount = &setup->mounts[0];
  unsigned attributes = mount->attributes & AI_MOUNT_KERNEL_ATTRIBUTES;
  int recursive = (mount->attributes & AI_MOUNT_RECURSIVE) != 0;
  struct stat status;
  int tree = mount->op == AI_MOUNT_FILE_SYSTEM ? new_mount(mount->source, mount->options, 0) : clone_source(mount, recursive);
  if (tree < 0) return fail(failure, AI_STEP_ROOT, mount->source);
  if (mount->attributes & AI_MOUNT_OWNERS && keep_owners(tree, recursive) && !(attributes & MOUNT_ATTR_RDONLY))
    return fail(failure, AI_STEP_OWNERS, mount->source);
  if (attributes & MOUNT_ATTR_RDONLY && !recursive && lacks_targets(tree, setup)) {
    // A thin layer on top receives the new mount points; it is made read-only once they exist.
    *is_open = 1;
    if (fstat(tree, &status) || enter_workshop(stage) || mkdir("0", 0755) || attach_at(tree, "0") ||
        chmod("upper", status.st_mode & 07777) || chown("upper", status.st_uid, status.st_gid))
      return fail(failure, AI_STEP_ROOT, mount->source);
    close(tree);
    tree = mount_overlay("0", "", "", attributes, (setup->flags & AI_CELL_TWO_STAGES) != 0);
    return tree < 0 ? fail(failure, AI_STEP_ROOT, mount->source) : tree;
  }
  if (set_attributes(tree, attributes, recursive ? AT_RECURSIVE : 0) || attach(tree, stage))
    return fail(failure, AI_STEP_ROOT, mount->source);
  return tree;
}

static const struct ai_mount *find_step(const struct ai_setup *setup, uint32_t op) {
  for (uint32_t i = 0; i < setup->mount_count; i++)
    if (setup->mounts[i].op == op) return &setup->mounts[i];
  return NULL;
}

static int build(const struct ai_setup *setup, struct failure *failure) {
  uint32_t layers = 0;
  int is_open = 0;
  if (connect_mounts(setup, failure)) return -1;
  if (mount(NULL, "/", NULL, 0x44000 /* MS_REC | MS_PRIVATE */, NULL))
    return fail(failure, AI_STEP_PRIVATE_MOUNTS, "/");
  while (layers < setup->mount_count && setup->mounts[layers].op == AI_MOUNT_LAYER) layers++;
  uint32_t first = layers < setup->mount_count ? setup->mounts[layers].op : 0;
  if (layers ? first != AI_MOUNT_ROOT_OVERLAY : first != AI_MOUNT_ROOT_BIND && first != AI_MOUNT_FILE_SYSTEM) {
    errno = EINVAL;
    return fail(failure, AI_STEP_ROOT, "no root");
  }
  // Opened in this mount namespace: a descriptor from outside would refer to a mount of the node's namespace.
  int stage = setup->stage ? open(setup->stage, O_PATH | O_DIRECTORY | O_CLOEXEC) : -1;
  if (stage < 0) return fail(failure, AI_STEP_ROOT, setup->stage ? setup->stage : "no stage");
  int devices = -1;
  if (find_step(setup, AI_MOUNT_DEVICE) && (devices = make_device_store(stage)) < 0)
    return fail(failure, AI_STEP_MOUNT, "devices");
  int root = layers ? mount_layers(setup, layers, stage, failure) : mount_directory(setup, stage, &is_open, failure);
  if (root < 0) return -1;
  unlinkat(stage, AI_UNMAPPED_FILE, 0);
  if (layers && setup->mounts[layers].attributes & MOUNT_ATTR_RDONLY) is_open = 1;
  int secrets = take_fd(setup->roles, AI_FD_SECRETS), pod_mounts = take_fd(setup->roles, AI_FD_POD_MOUNTS);
  for (uint32_t i = layers + 1; i < setup->mount_count; i++) {
    if (setup->mounts[i].op == AI_MOUNT_DEVICE) {
      if (mount_device(root, &setup->mounts[i], devices, i)) return fail(failure, AI_STEP_MOUNT, setup->mounts[i].source);
      continue;
    }
    int result = do_mount(root, &setup->mounts[i], stage, secrets, pod_mounts);
    if (result == OWNERS_ARE_LOST) return fail(failure, AI_STEP_OWNERS, setup->mounts[i].source);
    if (result == SOURCE_IS_MISSING) return fail(failure, AI_STEP_MOUNT, setup->mounts[i].source);
    if (result) return fail(failure, AI_STEP_MOUNT, setup->mounts[i].target);
  }
  close(stage);
  if (devices >= 0) close(devices);
  if (secrets >= 0) close(secrets);
  if (pod_mounts >= 0) close(pod_mounts);
  const struct ai_mount *libraries = find_step(setup, AI_MOUNT_LIBRARIES);
  int ldconfig = libraries ? open_ldconfig(libraries) : -1;
  if (libraries && ldconfig < 0) return fail(failure, AI_STEP_MOUNT, libraries->source);
  if (fchdir(root) || syscall(SYS_pivot_root, ".", ".") || umount2(".", DETACH) || chdir("/"))
    return fail(failure, AI_STEP_PIVOT, "");
  if (libraries && update_libraries(libraries, ldconfig)) return fail(failure, AI_STEP_EXECUTE, libraries->source);
  if (is_open && set_attributes(root, MOUNT_ATTR_RDONLY, 0)) return fail(failure, AI_STEP_ROOT, "read-only");
  close(root);
  return 0;
}

int build_root(const struct ai_setup *setup, struct failure *failure) {
  // Files created in the root belong to user 0 of the cell, and an idmapped file system accepts only mapped users.
  act_as(outside_uid(0), outside_gid(0), 1);
  umask(022);
  int result = build(setup, failure), error = errno;
  act_as(0, 0, 1);
  if (empty >= 0) close(empty);
  empty = -1;
  errno = error;
  return result;
}

int open_in_cell(const char *path, int flags) {
  struct open_how how = {.flags = (uint64_t)flags | O_CLOEXEC, .resolve = RESOLVE_NO_MAGICLINKS};
  return (int)syscall(SYS_openat2, AT_FDCWD, path, &how, sizeof how);
}
