#define _GNU_SOURCE
// These functions link a few kilobytes of libcrypto; their successors link all of it and load its configuration.
#define OPENSSL_SUPPRESS_DEPRECATED
#include "CAgent.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/magic.h>
#include <openssl/sha.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/vfs.h>
#include <sys/wait.h>
#include <unistd.h>

void cagent_sha1(const void *bytes, size_t count, uint8_t *digest) {
  SHA_CTX state;
  SHA1_Init(&state);
  SHA1_Update(&state, bytes, count);
  SHA1_Final(digest, &state);
}

void cagent_sha256(const void *bytes, size_t count, uint8_t *digest) {
  SHA256_CTX state;
  SHA256_Init(&state);
  SHA256_Update(&state, bytes, count);
  SHA256_Final(digest, &state);
}

// Runs in the child of vfork. The C library would change the ids of all threads of the parent.
static void execute(const struct cagent_program *program) {
  sigset_t none;
  sigemptyset(&none);
  for (int number = 1; number < NSIG; number++) signal(number, SIG_DFL);
  if (setsid() < 0 || (program->has_terminal && ioctl(program->descriptors[0], TIOCSCTTY, 0))) return;
  for (int i = 0; i < 3; i++)
    if (dup2(program->descriptors[i], i) < 0) return;
  gid_t group = program->group_count ? program->groups[0] : 0;
  if (program->group_count &&
      (syscall(SYS_setgroups, program->group_count, program->groups) || syscall(SYS_setresgid, group, group, group) ||
       syscall(SYS_setresuid, program->user, program->user, program->user)))
    return;
  if (chdir(program->directory)) return;
  sigprocmask(SIG_SETMASK, &none, NULL);
  execve(program->path, program->arguments, program->environment);
}

pid_t cagent_spawn(const struct cagent_program *program, int *pidfd) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  volatile int error = 0;
  pid_t pid = vfork();
  if (pid == 0) {
    execute(program);
    error = errno;
    _exit(127);
  }
  if (pid < 0 || (!error && (*pidfd = (int)syscall(SYS_pidfd_open, pid, 0)) < 0)) error = errno;
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  if (error && pid > 0) {
    kill(pid, SIGKILL);
    waitpid(pid, NULL, 0);
  }
  return error ? -error : pid;
}

int cagent_pipe(int *ends) { return pipe2(ends, O_CLOEXEC); }

int cagent_terminal(int *ends) {
  int locked = 0;
  if ((ends[0] = open("/dev/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC)) < 0) return -1;
  if (!ioctl(ends[0], TIOCSPTLCK, &locked) && (ends[1] = ioctl(ends[0], TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC)) >= 0) return 0;
  close(ends[0]);
  return -1;
}

int cagent_resize(int terminal, unsigned short columns, unsigned short rows) {
  return ioctl(terminal, TIOCSWINSZ, &(struct winsize){.ws_col = columns, .ws_row = rows});
}

int cagent_local_socket(const char *path, bool listens) {
  struct sockaddr_un address = {.sun_family = AF_UNIX};
  if (strlen(path) >= sizeof address.sun_path) return errno = ENAMETOOLONG, -1;
  strcpy(address.sun_path, path);
  int raw = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (raw < 0) return -1;
  if (listens ? !bind(raw, (void *)&address, sizeof address) && !listen(raw, 128) : !connect(raw, (void *)&address, sizeof address)) return raw;
  close(raw);
  return -1;
}

bool cagent_pass_descriptors(int socket, int *descriptors, bool sends) {
  enum { size = 3 * sizeof(int) };
  union {
    struct cmsghdr head;
    char bytes[CMSG_SPACE(size)];
  } control = {.head = {.cmsg_len = CMSG_LEN(size), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS}};
  struct iovec byte = {&(char){0}, 1};
  struct msghdr message = {.msg_iov = &byte, .msg_iovlen = 1, .msg_control = &control, .msg_controllen = CMSG_LEN(size)};
  if (sends) {
    memcpy(CMSG_DATA(&control.head), descriptors, size);
    return sendmsg(socket, &message, 0) == 1;
  }
  if (recvmsg(socket, &message, MSG_CMSG_CLOEXEC) != 1 || !message.msg_controllen) return false;
  size_t received = control.head.cmsg_len - CMSG_LEN(0);
  memcpy(descriptors, CMSG_DATA(&control.head), received);
  for (size_t i = 0; received < size && i < received / sizeof(int); i++) close(descriptors[i]);
  return received == size;
}

bool cagent_is_remote(const char *path) {
  struct statfs status;
  if (statfs(path, &status)) return false;
  unsigned type = (unsigned)status.f_type;
  return type == NFS_SUPER_MAGIC || type == SMB_SUPER_MAGIC || type == CIFS_SUPER_MAGIC || type == SMB2_SUPER_MAGIC ||
         type == FUSE_SUPER_MAGIC;
}

ssize_t cagent_find(const void *bytes, size_t count, const void *wanted, size_t length) {
  const char *found = count ? memmem(bytes, count, wanted, length) : NULL;
  return found ? found - (const char *)bytes : -1;
}

int cagent_event(void) { return eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK); }
int cagent_accept(int listener) { return accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK); }
int cagent_sync_file_system(int file) { return syncfs(file); }
int cagent_reserve(int file, off_t offset, off_t length) { return fallocate(file, FALLOC_FL_KEEP_SIZE, offset, length); }
int cagent_exchange(const char *first, const char *second) { return renameat2(AT_FDCWD, first, AT_FDCWD, second, RENAME_EXCHANGE); }
