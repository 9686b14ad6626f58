// Sets up a cell: cgroups, loopback, hostname, root, capabilities. Runs once, before any process of the cell exists.
#include "init.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <net/if.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

int fail(struct failure *failure, uint32_t step, const char *detail) {
  failure->step = step;
  failure->error = errno;
  failure->detail = detail;
  return -1;
}

int join_groups(struct ai_bytes roles, uint8_t role, struct failure *failure) {
  for (int fd; (fd = take_fd(roles, role)) >= 0; close(fd))
    if (write(fd, "0", 1) != 1) {
      fail(failure, AI_STEP_JOIN_GROUP, "cgroup.procs");
      close(fd);
      return -1;
    }
  return 0;
}

static int raise_loopback(void) {
  struct ifreq request;
  int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return -1;
  memset(&request, 0, sizeof request);
  memcpy(request.ifr_name, "lo", 3);
  int result = ioctl(fd, SIOCGIFFLAGS, &request);
  request.ifr_flags |= IFF_UP;
  if (!result) result = ioctl(fd, SIOCSIFFLAGS, &request);
  close(fd);
  return result;
}

// In its own network namespace the cell may use low ports and unprivileged ping. Older kernels lack these settings.
// Groups that are not mapped in the user namespace are refused: without root only group 0 is.
static void open_network(void) {
  static const char *const settings[][2] = {{"/proc/sys/net/ipv4/ip_unprivileged_port_start", "0"},
                                            {"/proc/sys/net/ipv4/ping_group_range", "0 0"},
                                            {"/proc/sys/net/ipv4/ping_group_range", "0 2147483647"},
                                            // Lets a server answer datagrams from CLINUX_ENTRY_6.
                                            {"/proc/sys/net/ipv6/ip_nonlocal_bind", "1"},
                                            // For CLINUX_ENTRY_MARK; the last one is essential.
                                            {"/proc/sys/net/ipv6/fwmark_reflect", "1"},
                                            {"/proc/sys/net/ipv4/fwmark_reflect", "1"},
                                            {"/proc/sys/net/ipv4/tcp_fwmark_accept", "1"}};
  for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
    int fd = open(settings[i][0], O_WRONLY | O_CLOEXEC);
    cell.reflects_marks = fd >= 0;
    if (fd < 0) continue;
    (void)!write(fd, settings[i][1], strlen(settings[i][1]));
    close(fd);
  }
}

// The kernel applies a setting to the namespaces of whoever opens its file.
static int set_sysctls(const struct ai_setup *setup, struct failure *failure) {
  for (uint32_t i = 0; i < setup->sysctl_count; i++) {
    const char *name = setup->sysctls[i][0], *value = setup->sysctls[i][1];
    char path[512];
    snprintf(path, sizeof path, "/proc/sys/%s", name);
    // Those of IPC belong to user 0 of the cell.
    int is_ipc = strncmp(name, "net/", 4) && strcmp(name, "kernel/domainname");
    if (is_ipc && seteuid(outside_uid(0))) return fail(failure, AI_STEP_SYSCTL, name);
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    int result = fd < 0 || write(fd, value, strlen(value)) < 0 ? fail(failure, AI_STEP_SYSCTL, name) : 0;
    if (fd >= 0) close(fd);
    if (is_ipc && seteuid(0)) return fail(failure, AI_STEP_SYSCTL, name);
    if (result) return -1;
  }
  return 0;
}

int limit_capabilities(uint64_t keep) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct data[2], held[2];
  if (syscall(SYS_capget, &header, held)) return -1;
  memset(data, 0, sizeof data);
  for (int half = 0; half < 2; half++) {
    uint32_t wanted = (uint32_t)(keep >> (32 * half));
    data[half].effective = data[half].permitted = held[half].permitted & wanted;
  }
  prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0);
  for (int capability = 0; prctl(PR_CAPBSET_READ, capability, 0, 0, 0) >= 0; capability++)
    if (!(keep >> capability & 1) && prctl(PR_CAPBSET_READ, capability, 0, 0, 0) == 1 &&
        prctl(PR_CAPBSET_DROP, capability, 0, 0, 0))
      return -1;
  return (int)syscall(SYS_capset, &header, data);
}

int build_cell(const struct ai_setup *setup, struct failure *failure) {
  if (setup->flags & AI_CELL_CGROUP_NAMESPACE && unshare(CLONE_NEWCGROUP))
    return fail(failure, AI_STEP_CGROUP_NAMESPACE, "");
  // The cgroup namespace is rooted at the cell's own cgroup, so that the cgroups of its processes are inside.
  if (join_groups(setup->roles, AI_FD_LEAF, failure)) return -1;
  if (setup->flags & AI_CELL_LOOPBACK_UP) {
    if (raise_loopback()) return fail(failure, AI_STEP_LOOPBACK, "lo");
    open_network();
  }
  if (setup->hostname && sethostname(setup->hostname, strlen(setup->hostname)))
    return fail(failure, AI_STEP_HOSTNAME, setup->hostname);
  if (setup->domainname && setdomainname(setup->domainname, strlen(setup->domainname)))
    return fail(failure, AI_STEP_HOSTNAME, setup->domainname);
  if (set_sysctls(setup, failure)) return -1;
  if (setup->flags & AI_CELL_OWN_ROOT && build_root(setup, failure)) return -1;
  if (!(setup->flags & AI_CELL_OWN_ROOT) && chdir("/")) return fail(failure, AI_STEP_DIRECTORY, "/");
  // The capabilities needed to start processes, and those that processes may have. With a user namespace, processes get
  // theirs from it.
  uint64_t own = 1ull << CAP_SETUID | 1ull << CAP_SETGID | 1ull << CAP_SETPCAP | 1ull << CAP_KILL | 1ull << CAP_CHOWN |
                 1ull << CAP_SYS_RESOURCE;
  if (setup->flags & AI_CELL_ALLOWS_NEW_PRIVILEGES) own |= 1ull << CAP_SYS_ADMIN;
  // To build the root again, and to join the namespaces of process 1.
  if (setup->flags & AI_CELL_CONTAINER)
    own |= 1ull << CAP_SYS_ADMIN | 1ull << CAP_SYS_CHROOT | 1ull << CAP_SYS_PTRACE | 1ull << CAP_DAC_OVERRIDE |
           1ull << CAP_FOWNER | 1ull << CAP_FSETID | 1ull << CAP_MKNOD;
  // For the addresses of clients. It has that anyway over a network that belongs to a user namespace below its own.
  if (setup->flags & AI_CELL_LOOPBACK_UP && cell.users < 0) own |= 1ull << CAP_NET_ADMIN;
  if (limit_capabilities(own | (cell.users < 0 ? setup->capabilities : 0))) return fail(failure, AI_STEP_CAPABILITIES, "");
  if (prctl(PR_SET_DUMPABLE, 0, 0, 0, 0)) return fail(failure, AI_STEP_CAPABILITIES, "dumpable");
  return 0;
}
