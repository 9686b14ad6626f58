// Builds the root of a container again for each further start of its main process: files of the node that were replaced
// appear, and file systems in memory are empty. The overlay, the values of secrets and the pod's directories stay.
#include "init.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/mount.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static struct packet setup_packet;  // copies of the descriptors that came with the setup
static int own_mounts = -1;         // the supervisor's mount namespace
static int node_mounts = -1;        // a copy of the daemon's mount namespace, which cannot be entered without root

static int open_mounts(void) { return open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC); }

static void close_all(const int *fds, uint32_t count) {
  for (uint32_t i = 0; i < count; i++)
    if (fds[i] >= 0) close(fds[i]);
}

int prepare_remount(struct ai_setup *setup, struct failure *failure) {
  // The setup is parsed from a copy, because the next request overwrites the message.
  uint8_t *copy = malloc(packet.count);
  if (!copy || ai_parse_setup(memcpy(copy, message, packet.count), packet.count, setup))
    return fail(failure, AI_STEP_MEMORY, "setup");
  cell.setup = setup;
  setup_packet = packet;
  for (uint32_t i = 0; i < packet.fd_count; i++) {
    int is_needed = i < setup->roles.count && setup->roles.at[i] != AI_FD_SECRETS && setup->roles.at[i] != AI_FD_LEAF;
    setup_packet.fds[i] = is_needed ? fcntl(packet.fds[i], F_DUPFD_CLOEXEC, 3) : -1;
  }
  if (setup->flags & AI_CELL_TWO_STAGES && ((node_mounts = open_mounts()) < 0 || unshare(CLONE_NEWNS)))
    return fail(failure, AI_STEP_NAMESPACE, "mount");
  return (own_mounts = open_mounts()) < 0 ? fail(failure, AI_STEP_NAMESPACE, "mount") : 0;
}

// Returns the path that a mount's source has now. The daemon resolves and checks the links of the sources that it has
// marked, and sends their new paths with the request.
static const char *current_source(const struct ai_mount *mount, const struct ai_spawn *start) {
  if (mount->op != AI_MOUNT_BIND || !strstr(mount->options, "nosymlinks")) return mount->source;
  for (uint32_t i = 0; i < start->moved_count; i++)
    if (!strcmp(start->moved[i][0], mount->target)) return start->moved[i][1];
  return mount->source;
}

// Copies the mount steps of the first setup. Secrets are mounted empty, since their values may have changed since then.
static void choose_steps(struct ai_setup *setup, const struct ai_spawn *start) {
  setup->mount_count = 0;
  for (uint32_t i = 0; i < cell.setup->mount_count; i++) {
    const struct ai_mount *mount = &cell.setup->mounts[i];
    if (mount->op == AI_MOUNT_SECRET) continue;
    if (mount->op == AI_MOUNT_SECRET_FILE) memset((char *)mount->options, '0', strcspn(mount->options, " "));
    setup->mounts[setup->mount_count] = *mount;
    setup->mounts[setup->mount_count++].source = current_source(mount, start);
  }
}

static int copy_secret(int from, int to, const char *name) {
  struct stat status;
  int files[2] = {openat(from, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC), -1};
  ssize_t count = files[0] < 0 || fstat(files[0], &status) ? -1 : 1;
  if (count > 0) files[1] = openat(to, name, O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600);
  while (count > 0) count = files[1] < 0 ? -1 : sendfile(files[1], files[0], NULL, 1 << 20);
  int result = count || fchown(files[1], status.st_uid, status.st_gid) || fchmod(files[1], status.st_mode & 07777);
  int error = errno;
  close_all(files, 2);
  errno = error;
  return result ? -1 : 0;
}

static int copy_secrets(int from, int to) {
  int fd = openat(from, ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC), result = 0;
  DIR *directory = fd < 0 ? NULL : fdopendir(fd);
  if (!directory) {
    close_all(&fd, 1);
    return -1;
  }
  for (struct dirent *entry; !result && (entry = readdir(directory));)
    if (entry->d_type == DT_REG) result = copy_secret(from, to, entry->d_name);
  int error = errno;
  closedir(directory);
  errno = error;
  return result;
}

// Builds the root in a new copy of the node's mounts. `secrets` are the file systems that hold the secrets of the
// earlier root.
static int rebuild(const struct ai_spawn *start, const int *secrets, struct failure *failure) {
  static struct ai_setup setup;
  struct packet request = packet;
  setup = *cell.setup;
  choose_steps(&setup, start);
  packet = setup_packet;
  for (uint32_t i = 0; i < packet.fd_count; i++) packet.fds[i] = fcntl(setup_packet.fds[i], F_DUPFD_CLOEXEC, 3);
  int result = build_root(&setup, failure);
  close_fds();
  packet = request;
  for (uint32_t i = 0; !result && i < cell.kept_count; i++)
    if (copy_secrets(secrets[i], cell.kept[i])) result = fail(failure, AI_STEP_MOUNT, "secrets");
  return result;
}

static int is_open(int fd) { return fcntl(fd, F_GETFD) >= 0; }

int remount(const struct ai_spawn *start, struct failure *failure) {
  int secrets[AI_KEPT_MAX], daemon_mounts = take_fd(start->roles, AI_FD_NODE_MOUNTS), mounts = -1, result = -1;
  uint32_t count = cell.kept_count;
  // Building a root does not close its descriptors after a failure, and a failed start is retried many times. It has
  // only a few open at a time, which are the lowest free ones, so those are noted here and closed after a failure.
  int spare[2 * AI_KEPT_MAX], spare_count = 0;
  for (int fd = 3; spare_count < (int)(sizeof spare / sizeof spare[0]); fd++)
    if (!is_open(fd)) spare[spare_count++] = fd;
  memcpy(secrets, cell.kept, sizeof secrets);
  cell.kept_count = 0;
  if (cell.setup->mounts[0].op == AI_MOUNT_LAYER &&
      (cell.overlay = (int)syscall(SYS_open_tree, AT_FDCWD, "/", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC)) < 0)
    fail(failure, AI_STEP_ROOT, "overlay");
  else if (setns(node_mounts >= 0 ? node_mounts : daemon_mounts, CLONE_NEWNS) || unshare(CLONE_NEWNS) ||
           (mounts = open_mounts()) < 0)
    fail(failure, AI_STEP_NAMESPACE, "mount");
  else
    result = rebuild(start, secrets, failure);
  close_all(&daemon_mounts, 1);
  if (result) {
    if (setns(own_mounts, CLONE_NEWNS)) _exit(1);
    close_all(spare, (uint32_t)spare_count);
    memcpy(cell.kept, secrets, sizeof secrets);
    cell.kept_count = count;
  } else {
    close_all(secrets, count);
    close_all(&cell.overlay, 1);
    close(own_mounts);
    own_mounts = mounts;
    occupy_standard_fds();
  }
  cell.overlay = -1;
  return result;
}
