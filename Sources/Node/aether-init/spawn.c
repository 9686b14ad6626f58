// Processes of the cell: starting, finding and reaping them.
#include "root.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/sched.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/fsuid.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#ifndef TIOCGPTPEER
#define TIOCGPTPEER _IO('T', 0x41)
#endif
#define DEFAULT_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

struct process *find(const char *id) {
  for (uint32_t i = 0; i < cell.process_count; i++)
    if (cell.processes[i] && cell.processes[i]->used && !strcmp(cell.processes[i]->id, id)) return cell.processes[i];
  return NULL;
}

static void close_if_open(int *fd) {
  if (*fd >= 0) close(*fd);
  *fd = -1;
}

void forget(struct process *process) {
  end_output(process, 0);
  end_output(process, 1);
  close_if_open(&process->input);
  close_if_open(&process->oom);
  close_if_open(&process->kill);
  close_if_open(&process->log.fd);
  close_if_open(&process->log.given);
  process->used = 0;
}

static struct process *new_process(uint32_t *slot) {
  for (*slot = 0; *slot < cell.process_count; ++*slot)
    if (!cell.processes[*slot]->used) break;
  if (*slot == cell.process_count) {
    if (cell.process_count == AI_PROCESSES_MAX) {
      errno = EAGAIN;
      return NULL;
    }
    struct process **more = realloc(cell.processes, (cell.process_count + 1) * sizeof *more);
    if (!more) return NULL;
    cell.processes = more;
    if (!(more[cell.process_count] = malloc(sizeof **more))) return NULL;
    cell.process_count++;
  }
  struct process *process = cell.processes[*slot];
  memset(process, 0, sizeof *process);
  process->output = process->errors = process->input = process->oom = process->kill = process->log.fd = -1;
  process->log.given = -1;
  process->used = 1;
  return process;
}

// What the child needs in addition to the request: its ends of the pipes.
struct child {
  int standard[3];
  int group;
  int status;  // receives a `struct failure` without detail when the program could not be started
  int is_terminal;
  int is_first;  // it is process 1
  int first;     // pidfd of the process 1 whose namespaces it joins; -1: none
  int reaper;    // the program that starts it; -1: none
};

static int apply_filter(void) {
  struct sock_fprog program = {(unsigned short)(cell.filter.count / 8), (struct sock_filter *)cell.filter.at};
  return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program);
}

// Resets what survives an exec to the defaults that a program expects. Steps that need a privilege were taken when the
// daemon started this supervisor (clinux_spawn_init).
static void reset_surroundings(void) {
  uint64_t defaults[4] = {0, 0, 0, 0};  // the kernel's struct sigaction, in which all zeros is SIG_DFL
  sigset_t none;
  // Ignored signals stay ignored across an exec.
  for (int number = 1; number <= 64; number++) syscall(SYS_rt_sigaction, number, defaults, NULL, 8);
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  umask(022);
  prctl(PR_SET_THP_DISABLE, 0, 0, 0, 0);
}

// Default limits of a program that declares none: those of a login on a common distribution. The hard limits are within
// those of the supervisor. RLIMIT_SIGPENDING stays, since the kernel derives it from the size of memory.
static int set_limits(const struct ai_spawn *request) {
  static const struct {
    int resource;
    rlim_t soft, hard;
  } defaults[] = {{RLIMIT_CPU, RLIM_INFINITY, RLIM_INFINITY},   {RLIMIT_FSIZE, RLIM_INFINITY, RLIM_INFINITY},
                  {RLIMIT_DATA, RLIM_INFINITY, RLIM_INFINITY},  {RLIMIT_STACK, 8 << 20, RLIM_INFINITY},
                  {RLIMIT_CORE, 0, RLIM_INFINITY},              {RLIMIT_RSS, RLIM_INFINITY, RLIM_INFINITY},
                  {RLIMIT_NPROC, RLIM_INFINITY, RLIM_INFINITY}, {RLIMIT_NOFILE, 1024, 524288},
                  {RLIMIT_MEMLOCK, 8 << 20, 8 << 20},           {RLIMIT_AS, RLIM_INFINITY, RLIM_INFINITY},
                  {RLIMIT_LOCKS, RLIM_INFINITY, RLIM_INFINITY}, {RLIMIT_MSGQUEUE, 819200, 819200},
                  {RLIMIT_NICE, 0, 0},                          {RLIMIT_RTPRIO, 0, 0},
                  {RLIMIT_RTTIME, RLIM_INFINITY, RLIM_INFINITY}};
  for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++) {
    struct rlimit own, limit = {defaults[i].soft, defaults[i].hard};
    int is_given = 0;
    for (uint32_t j = 0; j < request->rlimit_count; j++)
      is_given |= request->rlimits[j].resource == (uint32_t)defaults[i].resource;
    if (is_given || getrlimit(defaults[i].resource, &own)) continue;
    if (limit.rlim_max > own.rlim_max) limit.rlim_max = own.rlim_max;
    if (limit.rlim_cur > limit.rlim_max) limit.rlim_cur = limit.rlim_max;
    if (setrlimit(defaults[i].resource, &limit)) return -1;
  }
  for (uint32_t i = 0; i < request->rlimit_count; i++) {
    struct rlimit limit = {request->rlimits[i].soft, request->rlimits[i].hard};
    if (setrlimit((int)request->rlimits[i].resource, &limit)) return -1;
  }
  return 0;
}

// Finds a limit above the supervisor's own hard limit and returns it with that value: "NUMBER VALUE".
static const char *refused_limit(const struct ai_spawn *request) {
  static char text[40];
  struct rlimit own;
  for (uint32_t i = 0; i < request->rlimit_count; i++) {
    int resource = (int)request->rlimits[i].resource;
    if (getrlimit(resource, &own) || request->rlimits[i].hard <= own.rlim_max) continue;
    snprintf(text, sizeof text, "%d %llu", resource, (unsigned long long)own.rlim_max);
    return text;
  }
  return "";
}

struct account {
  uint32_t group;
  char home[1024];
};

static int read_number(const char *text, uint32_t *number) {
  char *end;
  errno = 0;
  unsigned long value = strtoul(text, &end, 10);
  *number = (uint32_t)value;
  return *text >= '0' && *text <= '9' && !*end && !errno && value < UINT32_MAX;
}

// A file such as /etc/passwd in the cell's root, which may be hostile.
struct table {
  FILE *file;
  int pieces, is_start;
  char line[4096];
  char *fields[6];
  int count;
};

static void close_table(struct table *table) {
  if (table->file) fclose(table->file);
  table->file = NULL;
}

static void open_table(struct table *table, const char *path) {
  struct stat status;
  // Opening a FIFO would block until it has a writer.
  int fd = open_in_cell(path, O_RDONLY | O_NONBLOCK | O_NOCTTY);
  table->pieces = 0;
  table->is_start = 1;
  table->file = fd < 0 || fstat(fd, &status) || !S_ISREG(status.st_mode) ? NULL : fdopen(fd, "r");
  if (fd >= 0 && !table->file) close(fd);
}

// Reads the next line and splits it at its colons. Returns 0 at the end, where it closes the file.
static int next_row(struct table *table) {
  while (table->file && table->pieces++ < 16384 && fgets(table->line, sizeof table->line, table->file)) {
    int is_whole = table->is_start;
    char *at = table->line;
    table->is_start = strchr(table->line, '\n') != NULL;
    if (!is_whole) continue;
    for (table->count = 0; table->count < 6 && at;) table->fields[table->count++] = strsep(&at, ":\n");
    return 1;
  }
  close_table(table);
  return 0;
}

// Looks a user up in the cell's /etc/passwd. A user without an entry has the group with its own number, and no home.
static void look_up(uint32_t user, struct account *account) {
  struct table table;
  account->group = user;
  strcpy(account->home, user ? "/" : "/root");
  open_table(&table, "/etc/passwd");
  while (next_row(&table)) {
    uint32_t number, group;
    if (table.count < 4 || !read_number(table.fields[2], &number) || number != user ||
        !read_number(table.fields[3], &group))
      continue;
    const char *home = table.count == 6 ? table.fields[5] : "";
    account->group = group;
    if (home[0] == '/' && strlen(home) < sizeof account->home) strcpy(account->home, home);
    close_table(&table);
  }
}

static int lists(const char *members, const char *name) {
  size_t length = strlen(name);
  for (; members; members = strchr(members, ','), members += members != NULL)
    if (!strncmp(members, name, length) && (members[length] == ',' || !members[length])) return 1;
  return 0;
}

// Adds the groups that list the user, or resolves the one that was given with it.
static int resolve_groups(struct ai_spawn *request, const char *user, const char *group) {
  struct table table;
  uint32_t number, wanted;
  int is_number = group && read_number(group, &wanted);
  if (is_number) {
    request->gid = wanted;
    return 0;
  }
  open_table(&table, "/etc/group");
  while (next_row(&table)) {
    if (table.count < 3 || !read_number(table.fields[2], &number)) continue;
    if (group && !strcmp(table.fields[0], group)) {
      request->gid = number;
      close_table(&table);
      return 0;
    }
    if (!group && table.count > 3 && request->group_count < AI_GROUPS_MAX && lists(table.fields[3], user))
      request->groups[request->group_count++] = number;
  }
  errno = ESRCH;
  return group ? -1 : 0;
}

// Resolves `user_name` as container engines do: a number without an entry is accepted and has group 0.
static int resolve_user(struct ai_spawn *request) {
  struct table table;
  char name[256], login[256] = "", *group;
  uint32_t number = 0, id, primary;
  if (strlen(request->user_name) >= sizeof name) {
    errno = ENAMETOOLONG;
    return -1;
  }
  strcpy(name, request->user_name);
  if ((group = strchr(name, ':'))) *group++ = 0;
  int is_number = read_number(name, &number);
  request->gid = 0;
  open_table(&table, "/etc/passwd");
  while (next_row(&table)) {
    if (table.count < 4 || !read_number(table.fields[2], &id) || !read_number(table.fields[3], &primary) ||
        (is_number ? id != number : strcmp(table.fields[0], name) != 0))
      continue;
    snprintf(login, sizeof login, "%s", table.fields[0]);
    number = id;
    request->gid = primary;
    close_table(&table);
  }
  if (!is_number && !*login) {
    errno = ESRCH;
    return -1;
  }
  request->uid = number;
  // The permitted set of user 0 survives an exec; other users need ambient capabilities.
  if (!number) request->ambient = 0;
  int has_group = group && *group;
  if (has_group && resolve_groups(request, login, group)) return -1;
  // As a supplementary group it survives a set-group-id program, which could otherwise be used to get rid of it.
  if (request->group_count < AI_GROUPS_MAX) request->groups[request->group_count++] = request->gid;
  int adds_listed = request->flags & AI_SPAWN_LISTED_GROUPS || (!has_group && !(request->flags & AI_SPAWN_NO_LISTED_GROUPS));
  return *login && adds_listed ? resolve_groups(request, login, NULL) : 0;
}

static int become_user(struct ai_spawn *request) {
  // Must live until execve has copied the environment.
  static char home[sizeof "HOME=" + sizeof((struct account *)0)->home];
  struct account account;
  look_up(request->uid, &account);
  snprintf(home, sizeof home, "HOME=%s", account.home);
  for (const char **at = request->environment; *at; at++)
    if (!strcmp(*at, "HOME=")) *at = home;
  uint32_t group = request->gid == AI_GROUP_OF_USER ? account.group : request->gid;
  if (syscall(SYS_setgroups, (size_t)request->group_count, request->groups)) {
    // Not permitted in a user namespace created without privileges; then there are no supplementary groups worth
    // dropping, and a user that was given by name can do without its own.
    if (errno != EPERM || request->group_count > (request->user_name ? 1u : 0u)) return -1;
  }
  if (syscall(SYS_setresgid, group, group, group)) return -1;
  if (request->uid && prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0)) return -1;
  return (int)syscall(SYS_setresuid, request->uid, request->uid, request->uid);
}

static int take_capabilities(const struct ai_spawn *request) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct data[2];
  uint64_t held = request->uid ? request->ambient : request->capabilities;
  memset(data, 0, sizeof data);
  for (int half = 0; half < 2; half++) {
    data[half].effective = data[half].permitted = (uint32_t)(held >> (32 * half));
    data[half].inheritable = (uint32_t)(request->ambient >> (32 * half));
  }
  if (syscall(SYS_capset, &header, data)) return -1;
  for (int capability = 0; capability < 64; capability++)
    if (request->ambient >> capability & 1 && prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, capability, 0, 0)) return -1;
  return 0;
}

static int drop_bounding(uint64_t keep) {
  for (int capability = 0; capability < 64; capability++) {
    int held = prctl(PR_CAPBSET_READ, capability, 0, 0, 0);
    if (held < 0) break;
    if (held && !(keep >> capability & 1) && prctl(PR_CAPBSET_DROP, capability, 0, 0, 0)) return -1;
  }
  return 0;
}

void execute(char **arguments, char **environment) {
  const char *name = arguments[0], *path = DEFAULT_PATH;
  if (strchr(name, '/')) {
    execve(name, arguments, environment);
    return;
  }
  for (char **at = environment; *at; at++)
    if (!strncmp(*at, "PATH=", 5)) path = *at + 5;
  int error = ENOENT;
  while (*path) {
    const char *end = strchr(path, ':');
    size_t length = end ? (size_t)(end - path) : strlen(path);
    char file[4096];
    if (length && length + strlen(name) + 2 < sizeof file) {
      memcpy(file, path, length);
      file[length] = '/';
      strcpy(file + length + 1, name);
      execve(file, arguments, environment);
      if (errno != ENOENT && errno != ENOTDIR) error = errno;
    }
    path += length + (end != NULL);
  }
  errno = error;
}

// A link such as /proc/PID/cwd may lead to a directory outside of the cell that some process still has open. The kernel
// reports the path of such a directory with the prefix "(unreachable)" (getcwd(2)).
static int enter(const char *directory) {
  char path[4096];
  if (chdir(directory)) return -1;
  if (syscall(SYS_getcwd, path, sizeof path) < 0) return -1;
  if (path[0] == '/') return 0;
  errno = ENOENT;
  return -1;
}

// As user 0 of the cell. A failure shows when the directory is entered.
static void make_directories(const char *directory) {
  char path[4096];
  setfsgid(0);
  setfsuid(0);
  snprintf(path, sizeof path, "%s/", directory);
  for (char *at = strchr(path + 1, '/'); at; at = strchr(at + 1, '/')) {
    *at = 0;
    mkdir(path, 0755);
    *at = '/';
  }
}

static void run_child(struct ai_spawn *request, struct child *child, struct failure *failure) {
  reset_surroundings();
  if (join_groups(request->roles, AI_FD_JOIN, failure)) return;
  if (child->is_first && replace_proc()) {
    fail(failure, AI_STEP_MOUNT, NULL);
    return;
  }
  if (child->first >= 0 && setns(child->first, CLONE_NEWNS)) {
    fail(failure, AI_STEP_NAMESPACE, NULL);
    return;
  }
  setsid();
  if (child->is_terminal && ioctl(child->standard[0], TIOCSCTTY, 0)) {
    fail(failure, AI_STEP_TERMINAL, NULL);
    return;
  }
  // Descriptors 0 to 2 are occupied in the supervisor, so none of the sources has these numbers.
  for (int i = 0; i < 3; i++)
    if (dup2(child->standard[i], i) < 0) {
      fail(failure, AI_STEP_PIPE, NULL);
      return;
    }
  // Servers in images change the owner of their logs, which are links to /dev/stdout.
  for (int i = 1; i < 3; i++) {
    struct stat status;
    if (!fstat(i, &status) && S_ISFIFO(status.st_mode)) (void)!fchown(i, outside_uid(request->uid), outside_gid(0));
  }
  if (set_limits(request)) {
    fail(failure, AI_STEP_RLIMIT, NULL);
    return;
  }
  if (enter_user_namespace()) {
    fail(failure, AI_STEP_USER, NULL);
    return;
  }
  // From here on no descriptor of the supervisor is open: /proc/self/fd would give access to directories of the node.
  if (child->status != STATUS_FD) child->status = dup3(child->status, STATUS_FD, O_CLOEXEC);
  if (child->reaper >= 0) dup3(child->reaper, REAPER_FD, O_CLOEXEC);
  syscall(SYS_close_range, (child->reaper >= 0 ? REAPER_FD : STATUS_FD) + 1, ~0u, 0);
  if (request->flags & AI_SPAWN_MAKE_DIRECTORY && request->directory) make_directories(request->directory);
  int filtered = (request->flags & AI_SPAWN_FILTER) && cell.filter.count;
  int no_new = request->flags & AI_SPAWN_NO_NEW_PRIVILEGES;
  // Without no_new_privs, installing a filter needs CAP_SYS_ADMIN, which is dropped below.
  if (filtered && !no_new && apply_filter()) {
    fail(failure, AI_STEP_SECCOMP, NULL);
    return;
  }
  if (drop_bounding(request->capabilities)) {
    fail(failure, AI_STEP_CAPABILITIES, NULL);
    return;
  }
  if (become_user(request)) {
    fail(failure, AI_STEP_USER, NULL);
    return;
  }
  if (take_capabilities(request)) {
    fail(failure, AI_STEP_CAPABILITIES, NULL);
    return;
  }
  if (enter(request->directory ? request->directory : "/")) {
    fail(failure, AI_STEP_DIRECTORY, NULL);
    return;
  }
  // Changing the user clears the parent death signal, so it is set again.
  if (cell.flags & AI_CELL_NO_PID_NAMESPACE) prctl(PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
  if ((no_new && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)) || (filtered && no_new && apply_filter())) {
    fail(failure, AI_STEP_SECCOMP, NULL);
    return;
  }
  if (child->reaper >= 0)
    execute_reaper(request);
  else
    execute((char **)request->arguments, (char **)request->environment);
  fail(failure, AI_STEP_EXECUTE, NULL);
}

static int watch(int fd, uint32_t slot, uint32_t which) {
  fcntl(fd, F_SETFL, O_NONBLOCK);
  return watch_events(EPOLL_CTL_ADD, fd, EPOLLIN, slot, which);
}

// Init systems in images write to /dev/console. Other programs do without it, so a failure is not reported.
static void make_console(int terminal) {
  int dev = open_in_cell("/dev", O_PATH | O_DIRECTORY), tree = clone_tree(terminal, "", 0);
  int console = openat(dev, "console", O_CREAT | O_EXCL | O_RDONLY | O_CLOEXEC, 0600);
  if (console >= 0 && tree >= 0) attach(tree, console);
  close_if_open(&console);
  close_if_open(&tree);
  close_if_open(&dev);
}

static int open_terminal(const struct ai_spawn *request, struct process *process, struct child *child) {
  // The user who opens a terminal owns it.
  setfsuid(outside_uid(request->uid));
  int master = open_in_cell("/dev/ptmx", O_RDWR | O_NOCTTY);
  setfsuid(geteuid());
  int unlock = 0;
  if (master < 0) return -1;
  process->input = master;
  process->has_terminal = 1;
  struct winsize size = {.ws_row = request->rows, .ws_col = request->columns};
  if (ioctl(master, TIOCSPTLCK, &unlock)) return -1;
  int terminal = ioctl(master, TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC);
  if (terminal < 0) return -1;
  ioctl(master, TIOCSWINSZ, &size);
  child->standard[0] = child->standard[1] = child->standard[2] = terminal;
  child->is_terminal = 1;
  if (request->flags & AI_SPAWN_FIRST) make_console(terminal);
  if (request->flags & AI_SPAWN_LOG) process->output = dup(master);
  if (process->output >= 0) fcntl(process->output, F_SETFD, FD_CLOEXEC);
  return 0;
}

// Makes a pipe that its process can reopen as /dev/stdout, whatever its user: only that process has a path to it.
static int make_pipe(int *pair) {
  if (pipe2(pair, O_CLOEXEC)) return -1;
  (void)!fchmod(pair[0], 0666);
  return 0;
}

static int open_pipes(const struct ai_spawn *request, struct process *process, struct child *child) {
  int pair[2];
  child->standard[0] = take_fd(request->roles, AI_FD_INPUT);
  child->standard[1] = take_fd(request->roles, AI_FD_OUTPUT);
  child->standard[2] = take_fd(request->roles, AI_FD_ERRORS);
  if (child->standard[0] < 0 && request->flags & AI_SPAWN_INPUT) {
    if (make_pipe(pair)) return -1;
    child->standard[0] = pair[0];
    process->input = pair[1];
  }
  for (int i = 1; i < 3; i++) {
    if (child->standard[i] >= 0 || !(request->flags & AI_SPAWN_LOG)) continue;
    if (make_pipe(pair)) return -1;
    child->standard[i] = pair[1];
    *(i == 1 ? &process->output : &process->errors) = pair[0];
  }
  for (int i = 0; i < 3; i++)
    if (child->standard[i] < 0 && (child->standard[i] = fcntl(cell.null_input, F_DUPFD_CLOEXEC, 3)) < 0) return -1;
  return 0;
}

static int start(struct ai_spawn *request, struct process *process, struct child *child, int *pidfd,
                 struct failure *failure) {
  int status[2];
  if (pipe2(status, O_CLOEXEC)) return fail(failure, AI_STEP_PIPE, "");
  struct clone_args arguments;
  memset(&arguments, 0, sizeof arguments);
  // The parent is suspended until the program runs or failed; memory is not shared, so the child may change its
  // credentials.
  arguments.flags = CLONE_VFORK | CLONE_PIDFD | CLONE_CLEAR_SIGHAND;
  if (child->is_first) arguments.flags |= CLONE_NEWPID | CLONE_NEWNS;
  arguments.pidfd = (uint64_t)(uintptr_t)pidfd;
  arguments.exit_signal = SIGCHLD;
  if (child->group >= 0) {
    arguments.flags |= CLONE_INTO_CGROUP;
    arguments.cgroup = (uint64_t)child->group;
  }
  process->state.started_ns = now_ns();
  long pid = syscall(SYS_clone3, &arguments, sizeof arguments);
  if (pid == 0) {
    child->status = status[1];
    run_child(request, child, failure);
    (void)!write(child->status, failure, sizeof *failure);
    _exit(127);
  }
  int result = 0;
  close(status[1]);
  if (pid < 0) {
    *pidfd = -1;
    result = fail(failure, AI_STEP_CLONE, child->group >= 0 ? "into the process's cgroup" : "");
  } else if (read(status[0], failure, sizeof *failure) == (ssize_t)sizeof *failure) {
    waitpid((pid_t)pid, NULL, 0);
    close_if_open(pidfd);
    failure->detail = failure->step == AI_STEP_DIRECTORY ? request->directory
                      : failure->step == AI_STEP_EXECUTE ? request->arguments[0]
                      : failure->step == AI_STEP_RLIMIT  ? refused_limit(request)
                      : failure->step == AI_STEP_MOUNT   ? "/proc"
                                                         : "";
    result = -1;
  }
  close(status[0]);
  process->pid = (pid_t)pid;
  process->state.pid = (uint32_t)pid;
  return result;
}

// Starts a process as process 1, beside the process 1 that runs, or else in the supervisor's own namespaces.
static int place(struct ai_spawn *request, struct process *process, struct child *child, pid_t first, int *pidfd,
                 struct failure *failure) {
  child->is_first = is_first(process);
  if (child->is_first && request->flags & AI_SPAWN_REAPER && (child->reaper = open_reaper()) < 0)
    return fail(failure, AI_STEP_MEMORY, REAPER_NAME);
  if (first && (child->first = use_pids_of(first)) < 0) return fail(failure, AI_STEP_CLONE, "beside process 1");
  int result = start(request, process, child, pidfd, failure);
  if (first) {
    int own = use_pids_of(getpid());
    // It could not start another process 1.
    if (own < 0) _exit(1);
    close(own);
  }
  close_if_open(&child->first);
  close_if_open(&child->reaper);
  return result;
}

// Gives the main process of a container a root on which none has run.
static int prepare_first(const struct ai_spawn *request, const struct process *first, struct failure *failure) {
  errno = first ? EBUSY : EINVAL;
  if (first || !cell.setup) return fail(failure, AI_STEP_CLONE, "as process 1");
  if (cell.has_run) return remount(request, failure);
  cell.has_run = 1;
  return 0;
}

struct process *spawn(struct ai_spawn *request, int *pidfd, struct failure *failure) {
  struct child child = {.standard = {-1, -1, -1}, .group = -1, .status = -1, .first = -1, .reaper = -1};
  const struct process *first = first_process();
  uint32_t slot;
  struct process *old = find(request->id);
  *pidfd = -1;
  if (old && !old->exited) {
    errno = EEXIST;
    fail(failure, AI_STEP_EXISTS, request->id);
    return NULL;
  }
  if ((request->capabilities | request->ambient) & ~cell.capabilities ||
      (request->ambient & ~request->capabilities)) {
    errno = EPERM;
    fail(failure, AI_STEP_CAPABILITIES, "more than the cell allows");
    return NULL;
  }
  if (!(request->flags & AI_SPAWN_NO_NEW_PRIVILEGES) && !(cell.flags & AI_CELL_ALLOWS_NEW_PRIVILEGES)) {
    errno = EPERM;
    fail(failure, AI_STEP_CAPABILITIES, "the cell does not allow new privileges");
    return NULL;
  }
  if (request->flags & AI_SPAWN_FIRST && prepare_first(request, first, failure)) return NULL;
  // The cell's files are read with the rights of its user 0, not those of the node's root.
  setfsuid(outside_uid(0));
  int is_unknown = request->user_name && resolve_user(request);
  setfsuid(geteuid());
  if (is_unknown) {
    fail(failure, AI_STEP_USER, request->user_name);
    return NULL;
  }
  if (old) forget(old);
  struct process *process = new_process(&slot);
  if (!process) {
    fail(failure, AI_STEP_MEMORY, request->id);
    return NULL;
  }
  strcpy(process->id, request->id);
  process->state.flags = request->flags;
  process->log.size_max = request->log_size_max;
  process->log.files_max = request->log_files_max;
  int log_file = take_fd(request->roles, AI_FD_LOG_FILE);
  if (log_file >= 0) continue_log(process, log_file);
  child.group = take_fd(request->roles, AI_FD_GROUP);
  process->oom = take_fd(request->roles, AI_FD_OOM);
  process->kill = take_fd(request->roles, AI_FD_KILL);
  process->state.oom_cell_before = oom_kills(cell.oom);
  int failed = request->has_terminal ? open_terminal(request, process, &child) : open_pipes(request, process, &child);
  if (failed) {
    fail(failure, request->has_terminal ? AI_STEP_TERMINAL : AI_STEP_PIPE, "");
  } else {
    failed = place(request, process, &child, first ? first->pid : 0, pidfd, failure);
  }
  if (child.group >= 0) close(child.group);
  for (int i = 0; i < (child.is_terminal ? 1 : 3); i++)
    if (child.standard[i] >= 0) close(child.standard[i]);
  if (failed) {
    forget(process);
    return NULL;
  }
  if (process->output >= 0) watch(process->output, slot, WATCH_OUTPUT);
  if (process->errors >= 0) watch(process->errors, slot, WATCH_ERRORS);
  return process;
}

static uint64_t microseconds(struct timeval time) { return (uint64_t)time.tv_sec * 1000000u + (uint64_t)time.tv_usec; }

static void record_exit(struct process *process, int status, const struct rusage *usage) {
  struct ai_state *state = &process->state;
  process->exited = 1;
  process->pid = 0;
  // Output written before the exit is in the log before the exit is reported. A pipe holds at most 1 MiB, and
  // descendants that are still running may write forever.
  for (int i = 0; i < 2; i++)
    for (int piece = 0; piece < 64 && log_output(process, i) == 0; piece++) {
    }
  state->exited_ns = now_ns();
  state->code = WIFEXITED(status) ? WEXITSTATUS(status) : 0;
  state->signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  if (state->signal == SIGKILL && process->held_for) state->signal = process->held_for;
  state->user_us = microseconds(usage->ru_utime);
  state->system_us = microseconds(usage->ru_stime);
  state->peak_kib = (uint64_t)usage->ru_maxrss;
  state->oom_cell_after = oom_kills(cell.oom);
  state->oom_process = oom_kills(process->oom);
  close_if_open(&process->oom);
  close_if_open(&process->kill);
  if (!process->has_terminal) close_if_open(&process->input);
  // The daemon may be away, and other replicas can answer.
  if (cell.flags & AI_CELL_REPLICA && !(state->flags & AI_SPAWN_TETHERED)) set_serving(0);
  if (!(state->flags & AI_SPAWN_TETHERED)) report_exit_to_pod();
  reply_state(AI_EXITED, 0, process, -1, -1);
  if (state->flags & AI_SPAWN_TETHERED) forget(process);
}

void kill_all(const struct process *process) {
  if (process->kill >= 0 && write(process->kill, "1", 1) == 1) return;
  kill(-process->pid, SIGKILL);
  kill(process->pid, SIGKILL);
}

void reap(void) {
  int status;
  struct rusage usage;
  for (pid_t pid; (pid = wait4(-1, &status, WNOHANG, &usage)) > 0;)
    for (uint32_t i = 0; i < cell.process_count; i++) {
      struct process *process = cell.processes[i];
      if (process->used && !process->exited && process->pid == pid) record_exit(process, status, &usage);
    }
}
