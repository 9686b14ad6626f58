// Starts and confines a child of the daemon, with calls that Swift cannot make. Functions return -errno on failure.
#ifndef CCONFINEMENT_H
#define CCONFINEMENT_H

#include <stdint.h>

// The descriptor at which a child finds its channel to the daemon.
#define CONFINE_CHANNEL 3

// Starts this program again in a new session, with `output` as its standard streams. Returns the pid.
int confine_spawn(char *const *arguments, char *const *environment, int output, int channel);

// The child calls the remaining functions in this order, while it has only one thread.

// Names the process, ignores SIGPIPE and SIGXFSZ, resets its OOM score, and raises its limit of open files.
void confine_begin(const char *name);
// Enters a read-only root that contains only these paths. The first `writable_count` of them are writable.
int confine_files(char *const *paths, int writable_count);
// Drops all capabilities except the given ones. A root process also becomes a user that no other process has. With
// `keeps_files`, it remains the owner of root's files as far as it can reach them.
int confine_user(uint64_t capabilities, int keeps_files);

enum { CONFINE_FILES = 1, CONFINE_SPECIAL_FILES = 2, CONFINE_NETWORK = 4, CONFINE_MACHINE_CODE = 8 };
// Installs the seccomp filter, which allows the basic system calls and these groups.
int confine_calls(int groups);

#endif
