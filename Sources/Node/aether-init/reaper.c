// The init program of a container that asks for one. As process 1 it starts the command, forwards signals to it, reaps
// orphans, and exits with the command's status. It has the command's user and confinement, and nothing of the supervisor.
//
// Usage: init COMMAND..., with all signals blocked, and descriptor 3 open for a `struct failure`.
#include "init.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/sendfile.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#ifndef MFD_EXEC
#define MFD_EXEC 0x10u
#endif

// Returns a sealed copy of this program in memory, so that the cell has no path to the node's file (CVE-2019-5736).
int open_reaper(void) {
  int proc = own_proc();
  int program = proc < 0 ? -1 : openat(proc, "self/exe", O_RDONLY | O_CLOEXEC);
  int copy = program < 0 ? -1 : memfd_create(REAPER_NAME, MFD_CLOEXEC | MFD_ALLOW_SEALING | MFD_EXEC);
  // Before Linux 6.3 all such files are executable, and the flag is unknown.
  if (program >= 0 && copy < 0 && errno == EINVAL) copy = memfd_create(REAPER_NAME, MFD_CLOEXEC | MFD_ALLOW_SEALING);
  ssize_t count = copy < 0 ? -1 : 1;
  while (count > 0) count = sendfile(copy, program, NULL, 1 << 20);
  int sealed = -1;
  if (!count && !fcntl(copy, F_ADD_SEALS, F_SEAL_SEAL | F_SEAL_SHRINK | F_SEAL_GROW | F_SEAL_WRITE))
    sealed = fcntl(copy, F_DUPFD_CLOEXEC, REAPER_FD + 1);
  int error = errno;
  if (program >= 0) close(program);
  if (copy >= 0) close(copy);
  errno = error;
  return sealed;
}

// Sets the signal mask with the system call, because the C library's functions leave out the signals that it reserves.
static void block_signals(uint64_t signals) { syscall(SYS_rt_sigprocmask, SIG_SETMASK, &signals, NULL, 8); }

void execute_reaper(const struct ai_spawn *request) {
  static const char *arguments[AI_ARGUMENTS_MAX + 2];
  arguments[0] = REAPER_NAME;
  for (uint32_t i = 0; i < request->argument_count; i++) arguments[i + 1] = request->arguments[i];
  block_signals(~0ull);
  if (!fcntl(STATUS_FD, F_SETFD, 0)) syscall(SYS_execveat, REAPER_FD, "", arguments, request->environment, AT_EMPTY_PATH);
}

int run_reaper(char **command) {
  static const uint64_t all = ~0ull;
  prctl(PR_SET_NAME, REAPER_NAME, 0, 0, 0);
  fcntl(STATUS_FD, F_SETFD, FD_CLOEXEC);
  pid_t child = fork();
  if (child == 0) {
    // The command gets its own foreground process group, so that it receives the signals of a terminal only once.
    if (!setpgid(0, 0) && isatty(0)) tcsetpgrp(0, getpid());
    block_signals(0);
    execute(command, environ);
  }
  if (child <= 0) {
    struct failure failure;
    fail(&failure, child ? AI_STEP_CLONE : AI_STEP_EXECUTE, NULL);
    (void)!write(STATUS_FD, &failure, sizeof failure);
    return 127;
  }
  close(STATUS_FD);
  for (;;) {
    int status, signal = (int)syscall(SYS_rt_sigtimedwait, &all, NULL, NULL, 8);
    if (signal > 0 && signal != SIGCHLD) kill(child, signal);
    for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
      if (pid == child) return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  }
}
