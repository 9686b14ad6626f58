// What the runtime of agents cannot call from Swift.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/inotify.h>
#include <sys/sendfile.h>
#include <sys/statvfs.h>
#include <sys/types.h>
#include <sys/xattr.h>

void cagent_sha1(const void *bytes, size_t count, uint8_t *digest);
void cagent_sha256(const void *bytes, size_t count, uint8_t *digest);

struct cagent_program {
  const char *path, *directory;
  char *const *arguments, *const *environment;
  // Its input, output and errors.
  int descriptors[3];
  // Its input becomes its controlling terminal.
  bool has_terminal;
  uid_t user;
  // The primary one first. Without any, it keeps the ids of the caller.
  const gid_t *groups;
  size_t group_count;
};

// Starts a program in a session of its own. Returns its pid, or -errno.
pid_t cagent_spawn(const struct cagent_program *program, int *pidfd);
int cagent_pipe(int *ends);
// Fills in the master and the slave of a new pseudoterminal.
int cagent_terminal(int *ends);
int cagent_resize(int terminal, unsigned short columns, unsigned short rows);

// A Unix socket that is connected to the path, or listens there.
int cagent_local_socket(const char *path, bool listens);
// Sends or receives three descriptors.
bool cagent_pass_descriptors(int socket, int *descriptors, bool sends);
// Whether the file system is one whose files can change without an inotify event.
bool cagent_is_remote(const char *path);
// Where the wanted bytes begin, or -1.
ssize_t cagent_find(const void *bytes, size_t count, const void *wanted, size_t length);

// A non-blocking eventfd.
int cagent_event(void);
int cagent_accept(int listener);
int cagent_sync_file_system(int file);
// Sets space aside for a file to grow into.
int cagent_reserve(int file, off_t offset, off_t length);
// Exchanges two paths atomically.
int cagent_exchange(const char *first, const char *second);
