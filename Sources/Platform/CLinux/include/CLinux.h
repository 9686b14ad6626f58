// Wrappers for what Swift cannot call: variadic functions, system calls without a C function, macros, and vfork-style
// clone.
// Functions return -errno on failure unless they say otherwise.
#ifndef CLINUX_H
#define CLINUX_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "aether_init_protocol.h"
#include "kernel_events.h"

// Namespaces (clone(2)).
extern const uint64_t clinux_new_mount, clinux_new_pid, clinux_new_network, clinux_new_ipc, clinux_new_uts,
    clinux_new_cgroup, clinux_new_user;

// Starts `executable` (a descriptor) with the arguments "aether-init", `name` and `control` in decimal. `control` is
// the only descriptor besides 0 to 2 that it inherits, whatever its flags are. `namespaces`: CLONE_NEW*; `group`:
// directory of the cgroup v2 to start in, or -1. The cost does not depend on the size of the caller, because the child
// shares its memory until the exec. Returns the pid.
int clinux_spawn_init(int executable, int control, const char *name, uint64_t namespaces, int group, int *pidfd);
// Children of the calling thread start in the pid namespace of this descriptor from now on.
int clinux_use_pid_namespace(int namespace_fd);

// 1 if a time service keeps the clock in step, otherwise 0.
int clinux_clock_is_synchronized(void);

int clinux_pidfd_open(pid_t pid);
int clinux_pidfd_signal(int pidfd, int signal);
// A copy of a descriptor of that process.
int clinux_pidfd_getfd(int pidfd, int descriptor);
// The pid of a pidfd in the caller's pid namespace; 0 when the process has ended, -errno when the kernel does not
// report it (before 6.13).
int clinux_pidfd_pid(int pidfd);
// Reaps the child behind `pidfd`: 1 and its exit code or signal, 0 when it still runs (only with `no_wait`).
int clinux_pidfd_wait(int pidfd, int no_wait, int *code, int *signal);

int clinux_socketpair(int type, int *first, int *second);  // AF_UNIX, close-on-exec, non-blocking first end
int clinux_seqpacket(void);                                // AF_UNIX, close-on-exec, non-blocking
int clinux_accept(int listener);                         // close-on-exec, non-blocking
int clinux_bind(int fd, const char *path);
int clinux_connect(int fd, const char *path);
int clinux_peer(int fd, pid_t *pid, uid_t *uid);
ssize_t clinux_send(int fd, const void *bytes, size_t count, const int *fds, int fd_count);
// `*fd_count` is the capacity of `fds` before the call and the number of received descriptors after it. 0: end of the
// connection. -EMSGSIZE for messages that are too long.
ssize_t clinux_receive(int fd, void *bytes, size_t count, int *fds, int *fd_count);

// The sender's address and the local address of a datagram. Equal values have equal bytes.
struct clinux_way {
  uint8_t peer[28], local[20];
  uint8_t peer_length, local_length;
};
int clinux_tell_destinations(int fd, int family);  // must be called before the two functions below
ssize_t clinux_receive_datagram(int fd, void *bytes, size_t count, struct clinux_way *way);
int clinux_send_datagram(int fd, const void *bytes, size_t count, const struct clinux_way *way);  // replies to `way`

// Inside every cell: where clients arrive who must not reach loopback, and where those come from whose own address cannot be
// shown. RFC 7335 reserves 192.0.0.0/29 for translation inside a host.
#define CLINUX_ENTRY "192.0.0.5"
#define CLINUX_ENTRY_6 "fd61:6574:6865:72ff::5"
#define CLINUX_STAND_IN "192.0.0.6"
#define CLINUX_STAND_IN_6 "fd61:6574:6865:72ff::6"
// Tells answers to clients from outside from those to neighbours, when both come to the cell's own address.
#define CLINUX_ENTRY_MARK 0xAE7
// The source ports of UDP clients from outside; Linux itself does not choose these.
#define CLINUX_FLOW_PORT_FIRST 63000
#define CLINUX_FLOW_PORTS 2048
// `netlink` is a socket of rtnetlink(7) in that network; `tap` is the link to the guest in a jail, else 0. All can be repeated.
int clinux_open_entry(int netlink, uint32_t tap);
// Routes the replies from the ports `first` to `last`. It replaces the rule of an earlier call that ended at `last - 1`.
int clinux_open_entry_for_datagrams(int netlink, uint16_t first, uint16_t last);
// A server that connects its socket to a UDP client gets `address` (4 or 16 bytes) as its own, and then receives only there.
int clinux_answer_datagrams_from(int netlink, uint8_t family, const void *address);
int clinux_open_entry_in_guest(int netlink, uint32_t link, const char *jail, const char *jail6);
int clinux_bind_stand_in(int fd, int family);
// For the node's own network: binds to an address that is not loopback. A node without any, which no stranger reaches, binds nothing.
int clinux_bind_own_address(int fd, int family);

// Creates a socket in the network namespace of descriptor `network`; -1: the caller's namespace.
int clinux_socket_in(int network, int family, int type, int protocol);  // close-on-exec
// Creates a tap device that lasts as long as the namespace.
int clinux_make_tap(int network, const char *name, const uint8_t hardware[6], uid_t owner);
int clinux_enable_in(int network, const char *path);  // writes 1 to a file below /proc/sys/net
// Runs a program until it ends. Returns its exit code, or 128 plus the signal number; `*output` is a file with all its
// output.
int clinux_run_in(int network, const char *path, char *const *arguments, int input, int *output);
// Does the same, but kills a program that runs longer than the timeout, and returns -ETIMEDOUT. -1 means no limit.
int clinux_run_within(int network, const char *path, char *const *arguments, int input, int *output, int timeout_ms);
// `count`: 4 or 16 bytes of address.
int clinux_bind_address(int fd, const uint8_t *address, int count, uint16_t port);
int clinux_connect_address(int fd, const uint8_t *address, int count, uint16_t port);  // also 0 when in progress

void clinux_name_thread(const char *name);  // of the calling thread, at most 15 bytes

int clinux_open_path(const char *path, int directory);  // O_PATH, close-on-exec
int clinux_open_directory(const char *path);            // readable, close-on-exec
int clinux_open_at(int directory, const char *path, int flags, mode_t mode);  // close-on-exec added
// The same, but no component of the path may be a symbolic link or lead out of the directory (openat2(2), Linux 5.6):
// -EXDEV, -ELOOP.
int clinux_open_beneath(int directory, const char *path, int flags, mode_t mode);
int clinux_duplicate(int fd, int minimum);              // close-on-exec
int clinux_set_blocking(int fd, int blocking);
/* Marks every descriptor from `first` on close-on-exec (close_range(2)). Returns 0 or -errno. */
int clinux_close_on_exec_from(int first);
// An in-memory read-only file with these bytes, positioned at the start.
int clinux_sealed_memory(const char *name, const void *bytes, size_t count);
int clinux_pipe(int *ends);
// Keeps cgroup migrations fast while the descriptor is open: a separate named v1 hierarchy, which is not mounted
// anywhere, with favordynmods (which applies globally).
int clinux_favor_dynamic_groups(const char *name);
int clinux_is_in_memory(const char *path);  // 1 on a tmpfs
uid_t clinux_file_user(void);  // who owns new files; a confined child has another user for all else
uint64_t clinux_effective_capabilities(void);
// Makes malloc give freed memory back. Call it before threads are started.
void clinux_limit_heaps(void);
// Gives the free pages of all heaps back to the kernel.
void clinux_trim_heaps(void);
int clinux_terminal_size(int fd, unsigned short rows, unsigned short columns);

struct clinux_syscall {
  const char *name;
  int number;
};
// The system calls that the default seccomp profile denies, by index; NULL after the last.
const struct clinux_syscall *clinux_refused_syscalls_at(int index);
// System calls that are denied only with some arguments, and the highest number known to this build.
extern const int clinux_syscall_clone, clinux_syscall_clone3, clinux_syscall_ioctl, clinux_syscall_personality,
    clinux_syscall_socket, clinux_syscall_max;
extern const uint32_t clinux_audit_arch;

#endif
