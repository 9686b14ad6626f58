// Shared by the parts of `aether-init`, the supervisor of one cell. It is single threaded and allocates only its
// tables of processes, ports and connections.
#ifndef AETHER_INIT_H
#define AETHER_INIT_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/types.h>

#include "aether_init_protocol.h"

// Why a request failed. `detail` is static text or points into the current request.
struct failure {
  uint32_t step;
  int32_t error;
  const char *detail;
};

// One received message with the file descriptors that were passed with it.
struct packet {
  size_t count;
  int fds[AI_FDS_MAX];
  uint32_t fd_count;
};

struct log {
  int fd;     // -1: not open
  int given;  // AI_FD_LOG_FILE; -1: the files are in the cell's directory
  uint64_t size, size_max;
  uint32_t files_max;
  uint64_t dropped, told;  // bytes; how many of them were reported to the daemon, and when
  uint64_t told_ns;
  // For standard output and standard error:
  uint8_t is_open[2];  // the last record is partial: its line continues
  uint8_t skips[2];    // the beginning of the line could not be written, so the rest is dropped
};

struct process {
  char id[AI_ID_MAX + 1];
  pid_t pid;
  int used, exited;
  int output, errors;  // read ends; -1: closed. With a terminal `output` is its master and `errors` stays -1
  int input;           // write end, kept open across restarts of the daemon; -1: closed
  int has_terminal;
  int oom;             // OOM event file of the process's own cgroup; -1: none
  int kill;            // cgroup.kill of that cgroup, for tethered processes; -1: none
  int held_for;        // the signal of AI_HOLD; 0: none
  struct log log;
  struct ai_state state;
};

struct cell {
  uint32_t flags, version;     // protocol version agreed with the daemon; 0: not negotiated yet
  uint64_t capabilities;
  int connection, listener, logs, null_input, oom, epoll, signals;
  int users;                   // user namespace of the processes; -1: the supervisor's own
  uid_t owner;                 // who may connect
  struct ai_bytes filter;
  struct process **processes;  // slots never move: epoll events carry their index
  uint32_t process_count;
  int reflects_marks;          // answers have the mark of the socket that has asked
  int is_serving;              // its ports take new clients
  uint32_t connection_count;
  int kept[AI_KEPT_MAX];       // mounts with AI_MOUNT_KEEP
  uint32_t kept_count;
  int shared[AI_SHARED_COUNT];  // with AI_CELL_POD
  int pod_exits;               // AI_FD_POD_EXITS
  const struct ai_setup *setup;  // with AI_CELL_CONTAINER
  int overlay;                 // while the root is built again: a detached copy of the earlier one; otherwise -1
  int has_run;                 // AI_SPAWN_FIRST was tried
};

struct port {
  char id[AI_ID_MAX + 1];
  int fd, is_wanted;
  uint16_t cell_port, flags;
  uint32_t slot;
  struct port *next;  // in its bucket of the index by id
};

union address {
  struct sockaddr any;
  struct sockaddr_in four;
  struct sockaddr_in6 six;
};

// The low byte of an epoll event's data: what the slot above it is one of.
enum { WATCH_OWN, WATCH_OUTPUT, WATCH_ERRORS, WATCH_PORT, WATCH_CLIENT, WATCH_SERVER, WATCH_FLOW, WATCH_CONNECTOR };

extern struct cell cell;
extern uint8_t message[AI_MESSAGE_MAX];  // the current request
extern struct packet packet;

// main.c
void occupy_standard_fds(void);

// upstream.c
#define ATTEMPTS_MAX 2  // one for each family: a program may listen on either alone
int open_entry(uint16_t flags, uint16_t cell_port);
int is_loopback(const union address *address);
void unmap_address(union address *address);
// A socket with the source address of that attempt, and where to send to; -1: none.
int open_upstream(const struct port *port, const union address *client, int attempt, union address *to);

// wire.c
int receive(int fd);
void close_fds(void);
int take_fd(struct ai_bytes roles, uint8_t role);  // takes ownership of the descriptor with that role; -1: none
void reply(uint32_t kind, uint32_t request);
void reply_number(uint32_t request, uint32_t number);
void reply_fd(uint32_t kind, uint32_t request, uint8_t role, int fd);
void reply_state(uint32_t kind, uint32_t request, const struct process *process, int pidfd, int input);
void reply_failure(uint32_t request, const struct failure *failure);

// setup.c
int join_groups(struct ai_bytes roles, uint8_t role, struct failure *failure);
int build_cell(const struct ai_setup *setup, struct failure *failure);
int limit_capabilities(uint64_t keep);
int fail(struct failure *failure, uint32_t step, const char *detail);

// root.c
int new_mount(const char *type, const char *options, unsigned attributes);  // a detached mount
// open(2) for paths that the cell controls: a link to /proc/self/fd would lead to the supervisor's directories of the node.
int open_in_cell(const char *path, int flags);
// Runs again for each restart of a container (remount.c), with the capabilities that build_cell has kept.
int build_root(const struct ai_setup *setup, struct failure *failure);

// pod.c
int keep_namespaces(struct failure *failure);                        // for the containers of this cell
int join_namespaces(struct ai_bytes roles, struct failure *failure);  // those of this cell's pod
int clone_from_pod(int pod_mounts, const char *path);                // a detached copy of a mount of this cell's pod
void report_exit_to_pod(void);
void take_exits_of_containers(void);

// users.c
int make_user_namespace(const struct ai_setup *setup, struct failure *failure);
int write_map(int proc, pid_t pid, const char *file, const char *map);
// For a process of the cell, before it sets its ids: from here on, ids are those of the cell, and the process has every
// capability in its user namespace.
int enter_user_namespace(void);
// The supervisor's view of an id of the cell, such as for fchown; ~0 when the id is not mapped.
uid_t outside_uid(uid_t inside);
gid_t outside_gid(gid_t inside);

// spawn.c
struct process *spawn(struct ai_spawn *request, int *pidfd, struct failure *failure);
struct process *find(const char *id);
void forget(struct process *process);
void reap(void);
void kill_all(const struct process *process);  // including its descendants
void execute(char **arguments, char **environment);  // searches PATH; returns only after a failure
#define STATUS_FD 3  // of a process before its program runs: receives a `struct failure`

// first.c
int is_first(const struct process *process);
struct process *first_process(void);  // NULL: none runs
int own_proc(void);                   // a detached /proc, on which the cell has no influence; stays open
int replace_proc(void);               // in process 1
int use_pids_of(pid_t pid);           // for the supervisor's next children; returns a pidfd
int hold(struct process *process, uint32_t signal);

// reaper.c
#define REAPER_NAME "init"
#define REAPER_FD 4
int open_reaper(void);  // the program, as a descriptor above REAPER_FD
void execute_reaper(const struct ai_spawn *request);
int run_reaper(char **command);

// remount.c
int prepare_remount(struct ai_setup *setup, struct failure *failure);  // before the root is built
int remount(const struct ai_spawn *start, struct failure *failure);    // after a failure the earlier root stays

// files.c
int copy_files(char **arguments);

// ports.c
int watch_events(int operation, int fd, uint32_t events, uint32_t slot, uint32_t which);
struct port *publish(const struct ai_small *request, struct failure *failure);
void keep_wanted_ports(void);
void set_serving(int is_serving);
void listen_on_all(void);
void handle_port(uint32_t slot);

// connections.c
int has_room_for_connection(void);
int accept_connection(const struct port *port);  // 0: no client was waiting
void handle_connection(uint32_t slot, int is_server, uint32_t events);
void end_connections(const struct port *port);

// connectors.c
int open_connector(const struct ai_small *request);  // the other end; -1: none
void handle_connector(uint32_t slot);
void end_connectors(void);

// flows.c
int receive_datagram(const struct port *port);  // 0: none was waiting
void handle_flow(uint32_t slot);
void end_flows(const struct port *port);

// log.c
int log_output(struct process *process, int is_errors);  // 0: read something, 1: would block, -1: end, and closed
void end_output(struct process *process, int is_errors);
void continue_log(struct process *process, int fd);      // in that file
uint64_t oom_kills(int fd);
uint64_t now_ns(void);

#endif
