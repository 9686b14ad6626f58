// What nodes and guests need of the kernel and Swift cannot call. Functions return -errno on failure.
#ifndef CMACHINES_H
#define CMACHINES_H

#include <stddef.h>
#include <stdint.h>

uint64_t cmachines_cycles(void);  // the time stamp counter; 0 without one
// Copies a range to the same place of another file, sharing blocks where the file system can.
int cmachines_copy(int from, int to, int64_t offset, int64_t count);
// Mounts the root of the mount namespace `from`, with what is mounted in it but for /proc, /sys and /dev, as the new
// directory `name` in `folder` of the mount namespace `to`. Those three are unmounted in `from`.
int cmachines_graft(int from, int to, const char *folder, const char *name);
int cmachines_prune(int to, const char *folder, const char *name);  // undoes it

// In guests
int cmachines_reseed(const void *entropy, size_t count);  // the kernel's generator, at once; up to 64 bytes
int cmachines_mount(const char *source, const char *target, const char *type, int read_only);
int cmachines_set_frozen(int is_frozen);    // all control groups below the root; for one thread
int cmachines_listen_vsock(uint32_t port);  // non-blocking
// A descriptor for cmachines_await_change, which returns when `fd` gets input or another state. A serial port without a
// peer is always ready for poll(2).
int cmachines_watch_changes(int fd);
void cmachines_await_change(int watch, int milliseconds);
void cmachines_await_child(void);    // returns when a child of the main thread may have ended; does not reap it
void cmachines_release_disks(void);  // kills all other processes, and leaves the file systems clean
void cmachines_power_off(void);

#endif
