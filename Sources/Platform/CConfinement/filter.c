// The seccomp filter of a confined child. Every system call that is not listed fails with ENOSYS. No child can start a
// program or a process, signal another process, or open a Unix socket.
#define _GNU_SOURCE
#include "CConfinement.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "CLinux.h"

// Each list of system calls ends with -1.
static const int always[] = {
    SYS_read, SYS_write, SYS_readv, SYS_writev, SYS_pread64, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg, SYS_accept4,
    SYS_listen, SYS_shutdown, SYS_getsockopt, SYS_setsockopt, SYS_getsockname, SYS_getpeername, SYS_epoll_create1,
    SYS_epoll_ctl, SYS_epoll_pwait, SYS_epoll_pwait2, SYS_ppoll, SYS_eventfd2, SYS_timerfd_create,
    SYS_timerfd_settime, SYS_pipe2, SYS_dup, SYS_dup3, SYS_fcntl, SYS_close, SYS_openat, SYS_fstat, SYS_newfstatat,
    SYS_statx, SYS_lseek, SYS_futex, SYS_brk, SYS_munmap, SYS_mremap, SYS_madvise, SYS_membarrier, SYS_rseq,
    SYS_set_robust_list, SYS_sched_yield, SYS_sched_getaffinity, SYS_getcpu, SYS_gettid, SYS_getpid, SYS_getuid,
    SYS_geteuid, SYS_getgid, SYS_getegid, SYS_getrandom, SYS_getrusage, SYS_sysinfo, SYS_uname, SYS_clock_gettime,
    SYS_clock_getres, SYS_clock_nanosleep, SYS_nanosleep, SYS_gettimeofday, SYS_rt_sigaction, SYS_rt_sigprocmask,
    SYS_rt_sigreturn, SYS_sigaltstack, SYS_restart_syscall, SYS_exit, SYS_exit_group,
#ifdef __x86_64__
    SYS_epoll_wait, SYS_poll, SYS_time,
#endif
    -1};
static const int files[] = {
    SYS_openat2, SYS_getdents64, SYS_mkdirat, SYS_unlinkat, SYS_renameat, SYS_renameat2, SYS_readlinkat,
    SYS_faccessat, SYS_faccessat2, SYS_pwrite64, SYS_preadv, SYS_pwritev, SYS_ftruncate, SYS_fallocate, SYS_fadvise64,
    SYS_fsync, SYS_fdatasync, SYS_fchmod, SYS_fchmodat, SYS_utimensat, SYS_umask, SYS_fstatfs, SYS_statfs,
    SYS_setfsuid,
#ifdef __x86_64__
    SYS_open, SYS_stat, SYS_lstat, SYS_mkdir, SYS_rmdir, SYS_unlink, SYS_rename, SYS_readlink, SYS_access,
#endif
    -1};
static const int special_files[] = {
    SYS_symlinkat, SYS_linkat, SYS_mknodat, SYS_fchown, SYS_fchownat, SYS_fsetxattr,
    -1};
static const int network[] = {
    SYS_bind, SYS_connect,
    -1};
static const int machine_code[] = {
    SYS_mmap, SYS_mprotect, SYS_memfd_create,
    -1};

static struct sock_filter program[512];
static unsigned short length;

// Appends one BPF instruction to `program`.
static void emit(uint16_t code, uint32_t operand, uint8_t if_true, uint8_t if_false) {
  program[length++] = (struct sock_filter){code, if_true, if_false, operand};
}

// Appends an instruction that loads the 32-bit word at `offset` in struct seccomp_data.
static void load(size_t offset) { emit(BPF_LD | BPF_W | BPF_ABS, (uint32_t)offset, 0, 0); }

// Appends a rule that allows the call if the loaded word equals `value`.
static void allow_if_equal(uint32_t value) {
  emit(BPF_JMP | BPF_JEQ | BPF_K, value, 0, 1);
  emit(BPF_RET | BPF_K, SECCOMP_RET_ALLOW, 0, 0);
}

static void allow(const int *calls) {
  for (; *calls >= 0; calls++) allow_if_equal((uint32_t)*calls);
}

// Allows the call if the bits `mask` in the lower half of its argument number `argument` equal `value`.
static void allow_if_argument(uint32_t call, size_t argument, uint32_t mask, uint32_t value) {
  emit(BPF_JMP | BPF_JEQ | BPF_K, call, 0, 5);
  load(offsetof(struct seccomp_data, args) + 8 * argument);
  emit(BPF_ALU | BPF_AND | BPF_K, mask, 0, 0);
  allow_if_equal(value);
  load(offsetof(struct seccomp_data, nr));
}

int confine_calls(int groups) {
  load(offsetof(struct seccomp_data, arch));
  emit(BPF_JMP | BPF_JEQ | BPF_K, clinux_audit_arch, 1, 0);
  emit(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS, 0, 0);
  load(offsetof(struct seccomp_data, nr));
  // MSG_FASTOPEN would open a connection. These rules come first for speed: the kernel caches its verdict only for
  // calls without conditions, so these calls run the filter every time.
  allow_if_argument(SYS_sendto, 3, MSG_FASTOPEN, 0);
  allow_if_argument(SYS_sendmsg, 2, MSG_FASTOPEN, 0);
  allow(always);
  if (groups & CONFINE_FILES) allow(files);
  if (groups & CONFINE_MACHINE_CODE) allow(machine_code);
  if (groups & CONFINE_SPECIAL_FILES) {
    allow(special_files);
    allow_if_argument(SYS_unshare, 0, ~0u, CLONE_FS);
  }
  if (groups & CONFINE_NETWORK) {
    allow(network);
    allow_if_argument(SYS_socket, 0, ~0u, AF_INET);
    allow_if_argument(SYS_socket, 0, ~0u, AF_INET6);
    // getifaddrs(3) needs netlink.
    allow_if_argument(SYS_socket, 0, ~0u, AF_NETLINK);
  }
  allow_if_argument(SYS_mmap, 2, PROT_EXEC, 0);
  allow_if_argument(SYS_mprotect, 2, PROT_EXEC, 0);
  allow_if_argument(SYS_clone, 0, CLONE_THREAD, CLONE_THREAD);
  allow_if_argument(SYS_tgkill, 0, ~0u, (uint32_t)getpid());
  allow_if_argument(SYS_prlimit64, 0, ~0u, 0);
  allow_if_argument(SYS_prctl, 0, ~0u, PR_SET_NAME);
  allow_if_argument(SYS_ioctl, 1, ~0u, FIONREAD);
  allow_if_argument(SYS_ioctl, 1, ~0u, TIOCOUTQ);
  emit(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENOSYS, 0, 0);
  struct sock_fprog filter = {length, program};
  if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)) return -errno;
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &filter) ? -errno : 0;
}
