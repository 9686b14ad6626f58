// Makes the dynamic linker of a cell find the libraries of a driver, which were mounted into its root.
//
// The options of the step are VERSION:DIRECTORY:..., where VERSION is the major version of NVIDIA's driver, or 0.
// ldconfig parses files of the image, so it runs inside the cell and with no more privileges than user 0 has there. The
// node's ldconfig is used, which is linked statically, since not every image has one.
#include "root.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/mount.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define DIRECTORIES_MAX 64
#define LDCONFIG_TIMEOUT_SECONDS 60
// The directory in which CUDA's images have a newer user-space driver that works with older kernel modules.
#define CUDA_COMPAT "/usr/local/cuda/compat"

// Returns the node's ldconfig as a detached mount. It is read-only, since the cell can reach it through /proc/PID/exe.
int open_ldconfig(const struct ai_mount *mount) {
  int program = clone_tree(AT_FDCWD, mount->source, 0);
  return program < 0 || set_attributes(program, MOUNT_ATTR_RDONLY | MOUNT_ATTR_NOSUID, 0) ? -1 : program;
}

// Returns whether the image has a CUDA driver with a higher major version than the node's.
static int has_newer_driver(unsigned long version) {
  DIR *directory = version ? opendir(CUDA_COMPAT) : NULL;
  unsigned long major, minor;
  int found = 0;
  for (struct dirent *entry; directory && (entry = readdir(directory));)
    found |= sscanf(entry->d_name, "libcuda.so.%lu.%lu", &major, &minor) == 2 && major > version;
  if (directory) closedir(directory);
  return found;
}

// Confines this child process to the cell's user 0 and sets a time limit. Afterwards `program` is descriptor 3.
static int confine(int program) {
  struct sock_fprog filter = {(unsigned short)(cell.filter.count / 8), (struct sock_filter *)cell.filter.at};
  sigset_t none;
  sigemptyset(&none);
  signal(SIGALRM, SIG_DFL);
  sigprocmask(SIG_SETMASK, &none, NULL);
  alarm(LDCONFIG_TIMEOUT_SECONDS);
  int null = open_in_cell("/dev/null", O_RDWR);
  for (int i = 0; i < 3; i++)
    if (dup2(null, i) < 0) return -1;
  if (enter_user_namespace() || (program != 3 && dup3(program, 3, O_CLOEXEC) < 0)) return -1;
  syscall(SYS_close_range, 4, ~0u, 0);
  if (syscall(SYS_setgroups, 0, NULL) && errno != EPERM) return -1;
  if (syscall(SYS_setresgid, 0, 0, 0) || syscall(SYS_setresuid, 0, 0, 0)) return -1;
  // Some images have library directories with mode 555.
  if (limit_capabilities(1ull << CAP_DAC_OVERRIDE) || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)) return -1;
  return filter.len ? (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &filter) : 0;
}

// Executes ldconfig from descriptor 3. It returns only on failure.
static void run_ldconfig(char *options) {
  char *arguments[DIRECTORIES_MAX + 2] = {"ldconfig"}, *environment[] = {NULL};
  int count = 1;
  if (has_newer_driver(strtoul(strsep(&options, ":"), NULL, 10))) arguments[count++] = CUDA_COMPAT;
  while (options && count <= DIRECTORIES_MAX) arguments[count++] = strsep(&options, ":");
  // The list is written for later runs of the image's own ldconfig, if it has one.
  int list = open("/etc/ld.so.conf.d/00-aether-drivers.conf", O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0644);
  for (int i = 1; list >= 0 && i < count; i++) dprintf(list, "%s\n", arguments[i]);
  syscall(SYS_execveat, 3, "", arguments, environment, AT_EMPTY_PATH);
}

int update_libraries(const struct ai_mount *mount, int ldconfig) {
  struct statvfs etc;
  int status = 0;
  // A read-only root that is being rebuilt already has its cache.
  if (!statvfs("/etc", &etc) && etc.f_flag & ST_RDONLY) return close(ldconfig);
  pid_t pid = fork();
  if (pid == 0) {
    if (!confine(ldconfig)) run_ldconfig((char *)mount->options);
    _exit(errno > 1 ? errno : 1);
  }
  int result = pid < 0 || waitpid(pid, &status, 0) < 0 ? -1 : 0, error = errno;
  close(ldconfig);
  // Status 1 comes from ldconfig itself. Any other status is the errno of the child.
  if (!result && status) {
    if (WIFSIGNALED(status))
      error = ETIMEDOUT;
    else
      error = WEXITSTATUS(status) == 1 ? EIO : WEXITSTATUS(status);
  }
  errno = error;
  return result || status ? -1 : 0;
}
