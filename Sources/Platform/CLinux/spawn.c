// Starts the supervisor like vfork. The child shares the caller's memory and runs on its own stack, so it only makes
// raw system calls and writes to nothing but its own stack.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <linux/keyctl.h>
#include <linux/sched.h>
#include <pthread.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "CLinux.h"

const uint64_t clinux_new_mount = CLONE_NEWNS, clinux_new_pid = CLONE_NEWPID, clinux_new_network = CLONE_NEWNET,
               clinux_new_ipc = CLONE_NEWIPC, clinux_new_uts = CLONE_NEWUTS, clinux_new_cgroup = CLONE_NEWCGROUP,
               clinux_new_user = CLONE_NEWUSER;

#define STACK_SIZE (64 * 1024)

// Calls clone3, then `entry(argument)` on the new stack in the child; its result is the child's exit code.
#if defined(__x86_64__)
__attribute__((naked, noinline)) static long clone3_call(struct clone_args *arguments, size_t size,
                                                         int (*entry)(void *), void *argument) {
  __asm__ volatile(
      "mov %rdx, %r8\n"
      "mov %rcx, %r9\n"
      "mov $435, %eax\n"
      "syscall\n"
      "test %rax, %rax\n"
      "jne 1f\n"
      "xor %ebp, %ebp\n"
      "mov %r9, %rdi\n"
      "call *%r8\n"
      "mov %eax, %edi\n"
      "mov $60, %eax\n"
      "syscall\n"
      "1: ret\n");
}
#elif defined(__aarch64__)
__attribute__((naked, noinline)) static long clone3_call(struct clone_args *arguments, size_t size,
                                                         int (*entry)(void *), void *argument) {
  __asm__ volatile(
      "mov x8, #435\n"
      "svc #0\n"
      "cbnz x0, 1f\n"
      "mov x29, #0\n"
      "mov x0, x3\n"
      "blr x2\n"
      "mov x8, #93\n"
      "svc #0\n"
      "1: ret\n");
}
#else
#error "clone3_call is written for x86_64 and aarch64"
#endif

struct child {
  int executable, control;
  const char *name;
  int error;  // errno of a failed exec
};

// Settings of the daemon's process (such as those of its systemd unit) must not apply to workloads. They survive an
// exec, and only here is there still the privilege to change them. An unprivileged daemon changes what it may. None of
// these settings belongs to the memory that is still shared with the daemon.
static void reset_surroundings(void) {
  unsigned long processors[128];  // 8192 of them
  int normal = 0;                 // struct sched_param
  memset(processors, 0xff, sizeof processors);
  long score = syscall(SYS_openat, AT_FDCWD, "/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC, 0);
  if (score >= 0) {
    // With the privilege, this is also the minimum that workloads can set for themselves.
    (void)!syscall(SYS_write, score, "0", 1);
    syscall(SYS_close, score);
  }
  syscall(SYS_sched_setscheduler, 0, SCHED_OTHER, &normal);
  syscall(SYS_setpriority, PRIO_PROCESS, 0, 0);
  syscall(SYS_ioprio_set, 1 /* IOPRIO_WHO_PROCESS */, 0, 0);
  syscall(SYS_sched_setaffinity, 0, sizeof processors, processors);
  syscall(SYS_set_mempolicy, 0 /* MPOL_DEFAULT */, NULL, 0);
  syscall(SYS_umask, 022);
  syscall(SYS_personality, 0);
  syscall(SYS_keyctl, KEYCTL_JOIN_SESSION_KEYRING, NULL);
  syscall(SYS_prctl, PR_SET_TIMERSLACK, 50000, 0, 0, 0);
  syscall(SYS_prctl, PR_SET_SECUREBITS, 0, 0, 0, 0);
  // The daemon's hard limits must not limit workloads; the supervisor sets those of each process.
  for (int resource = 0; resource < RLIM_NLIMITS; resource++) {
    struct rlimit limit;
    if (syscall(SYS_prlimit64, 0, resource, NULL, &limit)) continue;
    if (resource == RLIMIT_NOFILE) {
      // The supervisor itself needs many descriptors: without the privilege it gets all that it may have.
      limit.rlim_cur = limit.rlim_max;
      syscall(SYS_prlimit64, 0, resource, &limit, NULL);
      // The kernel has a maximum (fs.nr_open), which has this default.
      if (limit.rlim_max < 1 << 20) limit.rlim_max = 1 << 20;
      limit.rlim_cur = limit.rlim_max;
    } else {
      limit.rlim_max = RLIM_INFINITY;
    }
    syscall(SYS_prlimit64, 0, resource, &limit, NULL);
  }
}

static int run_child(void *argument) {
  struct child *child = argument;
  char number[12];
  int at = sizeof number - 1, rest = child->control;
  sigset_t none;
  sigemptyset(&none);
  syscall(SYS_rt_sigprocmask, SIG_SETMASK, &none, NULL, 8);
  reset_surroundings();
  number[at] = 0;
  do {
    number[--at] = (char)('0' + rest % 10);
    rest /= 10;
  } while (rest);
  // As shown by ps(1): the program, the cell, and the descriptor.
  char *arguments[] = {"aether-init", (char *)child->name, number + at, NULL}, *environment[] = {NULL};
  syscall(SYS_fcntl, child->control, F_SETFD, 0);
  syscall(SYS_execveat, child->executable, "", arguments, environment, AT_EMPTY_PATH);
  child->error = errno;
  return 127;
}

int clinux_spawn_init(int executable, int control, const char *name, uint64_t namespaces, int group, int *pidfd) {
  struct clone_args arguments;
  struct child child = {executable, control, name, 0};
  sigset_t all, old;
  int made = -1;
  char *stack = mmap(NULL, STACK_SIZE, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0);
  if (stack == MAP_FAILED) return -errno;
  memset(&arguments, 0, sizeof arguments);
  arguments.flags = namespaces | CLONE_VM | CLONE_VFORK | CLONE_PIDFD | CLONE_CLEAR_SIGHAND;
  arguments.pidfd = (uint64_t)(uintptr_t)&made;
  arguments.exit_signal = SIGCHLD;
  arguments.stack = (uint64_t)(uintptr_t)stack;
  arguments.stack_size = STACK_SIZE;
  if (group >= 0) {
    arguments.flags |= CLONE_INTO_CGROUP;
    arguments.cgroup = (uint64_t)group;
  }
  // A signal handler in the child would modify the caller's data.
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &old);
  long pid = clone3_call(&arguments, sizeof arguments, run_child, &child);
  pthread_sigmask(SIG_SETMASK, &old, NULL);
  munmap(stack, STACK_SIZE);
  if (pid < 0) return (int)pid;
  if (child.error) {
    int code, signal;
    clinux_pidfd_wait(made, 0, &code, &signal);
    close(made);
    return -child.error;
  }
  *pidfd = made;
  return (int)pid;
}

int clinux_use_pid_namespace(int namespace_fd) { return setns(namespace_fd, CLONE_NEWPID) ? -errno : 0; }
