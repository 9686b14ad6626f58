// What Swift cannot call to start and confine a child of the daemon. Functions return -errno on failure.
#ifndef CCONFINEMENT_H
#define CCONFINEMENT_H

#include <stdint.h>

#define CONFINE_CHANNEL 3

// Starts this program again in a new session, with `output` as its standard streams. Returns the pid.
int confine_spawn(char *const *arguments, char *const *environment, int output, int channel);

// The others are for the child, in this order, while it has one thread.
void confine_begin(const char *name);
// A read-only root with only these paths, of which the first `writable_count` can be written to.
int confine_files(char *const *paths, int writable_count);
// Root becomes a user that no other process has. With `keeps_files`, it stays the owner of the files that it can reach.
int confine_user(uint64_t capabilities, int keeps_files);

enum { CONFINE_FILES = 1, CONFINE_SPECIAL_FILES = 2, CONFINE_NETWORK = 4, CONFINE_MACHINE_CODE = 8 };
int confine_calls(int groups);

#endif
