// Writes the output of processes to log files: one record per line or read, `TIME STREAM F|P TEXT
// ` (the CRI log format of Kubernetes), where P means that the line continues in the next record of that stream. A line
// that a program leaves without a newline ends with an empty record.
// TIME is RFC 3339 in UTC with nanoseconds. `ID.log` is the current file; `ID.log.1` is the newest rotated one.
// A file that begins in the middle of a line has an empty P record first, so that readers can tell.
#include "init.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define INPUT_SIZE (16 * 1024)
#define STAMP_SIZE 30                // 2026-01-31T23:59:59.123456789Z
#define HEAD_SIZE (STAMP_SIZE + 10)  // and " stdout F "
#define RECORD_MAX (HEAD_SIZE + INPUT_SIZE + 1)

static char input[INPUT_SIZE];
static char output[4 * INPUT_SIZE];

uint64_t now_ns(void) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return (uint64_t)now.tv_sec * 1000000000u + (uint64_t)now.tv_nsec;
}

uint64_t oom_kills(int fd) {
  char text[1024];
  if (fd < 0) return 0;
  ssize_t count = pread(fd, text, sizeof text - 1, 0);
  if (count <= 0) return 0;
  text[count] = 0;
  // The line may be the first one; "oom_kill_disable" and "oom_group_kill" are other fields.
  for (char *line = text; line; line = strchr(line, '\n') ? strchr(line, '\n') + 1 : NULL)
    if (!strncmp(line, "oom_kill ", 9)) return strtoull(line + 9, NULL, 10);
  return 0;
}

static void digits(char *at, unsigned long value, int count) {
  while (count--) {
    at[count] = (char)('0' + value % 10);
    value /= 10;
  }
}

static void stamp(char *at) {
  struct timespec now;
  struct tm parts;
  clock_gettime(CLOCK_REALTIME, &now);
  gmtime_r(&now.tv_sec, &parts);
  memcpy(at, "0000-00-00T00:00:00.000000000Z", STAMP_SIZE);
  digits(at, (unsigned long)parts.tm_year + 1900, 4);
  digits(at + 5, (unsigned long)parts.tm_mon + 1, 2);
  digits(at + 8, (unsigned long)parts.tm_mday, 2);
  digits(at + 11, (unsigned long)parts.tm_hour, 2);
  digits(at + 14, (unsigned long)parts.tm_min, 2);
  digits(at + 17, (unsigned long)parts.tm_sec, 2);
  digits(at + 20, (unsigned long)now.tv_nsec, 9);
}

static void rotated_name(char *at, size_t size, const char *id, uint32_t number) {
  if (number)
    snprintf(at, size, "%s.log.%u", id, number);
  else
    snprintf(at, size, "%s.log", id);
}

static void rotate(struct process *process) {
  char from[AI_ID_MAX + 24], to[AI_ID_MAX + 24];
  struct log *log = &process->log;
  close(log->fd);
  log->fd = -1;
  if (log->files_max == 0) {
    rotated_name(from, sizeof from, process->id, 0);
    unlinkat(cell.logs, from, 0);
    return;
  }
  for (uint32_t number = log->files_max; number > 0; number--) {
    rotated_name(from, sizeof from, process->id, number - 1);
    rotated_name(to, sizeof to, process->id, number);
    renameat(cell.logs, from, cell.logs, to);
  }
}

static void write_head(char *at, int is_errors) {
  stamp(at);
  memcpy(at + STAMP_SIZE, is_errors ? " stderr F " : " stdout F ", 10);
}

// Writes a record without text. `tag` is F or P.
static int write_empty(struct log *log, const char *time, int is_errors, char tag) {
  char record[HEAD_SIZE + 1];
  write_head(record, is_errors);
  if (time) memcpy(record, time, STAMP_SIZE);
  record[HEAD_SIZE - 2] = tag;
  record[HEAD_SIZE] = '\n';
  ssize_t written = write(log->fd, record, sizeof record);
  if (written != (ssize_t)sizeof record) {
    if (written > 0) (void)!ftruncate(log->fd, (off_t)log->size);
    return -1;
  }
  log->size += sizeof record;
  return 0;
}

// Repairs a log after a crash: truncates an incomplete record at the end of the file and ends lines that will never be
// continued, so that the next record starts a new line.
static int mend(struct log *log) {
  static char last[2 * RECORD_MAX];
  size_t count = log->size < sizeof last ? (size_t)log->size : sizeof last;
  if (pread(log->fd, last, count, (off_t)(log->size - count)) != (ssize_t)count) return 0;
  char *end = memrchr(last, '\n', count);
  size_t kept = end ? (size_t)(end + 1 - last) : 0;
  if (kept < count && ftruncate(log->fd, (off_t)(log->size - (count - kept)))) return -1;
  log->size -= count - kept;
  int goes_on[2] = {0, 0}, is_whole = log->size == kept;
  for (char *line = last, *next; line < last + kept; line = next, is_whole = 1) {
    next = (char *)memchr(line, '\n', (size_t)(last + kept - line)) + 1;
    // "stderr" or "stdout". The first line read may lack its beginning.
    if (is_whole && next - line > HEAD_SIZE) goes_on[line[STAMP_SIZE + 4] == 'e'] = line[HEAD_SIZE - 2] == 'P';
  }
  for (int i = 0; i < 2; i++)
    if (goes_on[i] && !log->is_open[i] && write_empty(log, NULL, i, 'F')) return -1;
  return 0;
}

static void close_log(struct log *log) {
  close(log->fd);
  log->fd = -1;
}

static int open_log(struct process *process) {
  char name[AI_ID_MAX + 24];
  struct stat status;
  struct log *log = &process->log;
  rotated_name(name, sizeof name, process->id, 0);
  log->fd = log->given >= 0 ? fcntl(log->given, F_DUPFD_CLOEXEC, 3)
                            : openat(cell.logs, name, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0640);
  if (log->fd < 0) return -1;
  log->size = fstat(log->fd, &status) ? 0 : (uint64_t)status.st_size;
  if (!log->size || !mend(log)) return 0;
  close_log(log);
  return -1;
}

void continue_log(struct process *process, int fd) {
  struct log *log = &process->log;
  if (log->fd >= 0) close_log(log);
  if (log->given >= 0) close(log->given);
  log->given = fd;
  log->size_max = 0;
}

// Whether the record that continues a line would fit after `count` bytes. Asks only once the disk has been full.
static int has_room_for_rest(struct log *log, size_t count) {
  if (!log->dropped || !fallocate(log->fd, FALLOC_FL_KEEP_SIZE, (off_t)log->size, (off_t)(count + RECORD_MAX))) return 1;
  return errno != ENOSPC && errno != EDQUOT;
}

// Writes as many whole records as fit. -1: some were not written; the next call repairs the file first.
static int append(struct process *process, const char *bytes, size_t count, size_t of_which_text) {
  struct log *log = &process->log;
  size_t done = 0;
  int is_full = log->fd >= 0 && log->size_max && log->size > 0 && log->size + count > log->size_max;
  if (is_full) rotate(process);
  if (log->fd < 0 && open_log(process)) {
    log->dropped += of_which_text;
    return -1;
  }
  for (int i = 0; is_full && i < 2; i++)
    if (log->is_open[i]) write_empty(log, bytes, i, 'P');
  // The start of a line may fit into the file's last block where its end does not.
  const char *before = memrchr(bytes, '\n', count - 1), *last = before ? before + 1 : bytes;
  size_t wanted = last[HEAD_SIZE - 2] == 'P' && !has_room_for_rest(log, count) ? (size_t)(last - bytes) : count;
  while (done < wanted) {
    ssize_t written = write(log->fd, bytes + done, wanted - done);
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) break;
    done += (size_t)written;
  }
  if (done == count) {
    log->size += count;
    return 0;
  }
  // A full disk must neither stop the process nor leave an incomplete record.
  while (done > 0 && bytes[done - 1] != '\n') done--;
  log->dropped += of_which_text < count - done ? of_which_text : count - done;
  (void)!ftruncate(log->fd, (off_t)(log->size + done));
  close_log(log);
  return -1;
}

void end_output(struct process *process, int is_errors) {
  int *fd = is_errors ? &process->errors : &process->output;
  if (*fd < 0) return;
  // Closing the descriptor does not remove it from epoll: a terminal has duplicates, here and in the daemon.
  epoll_ctl(cell.epoll, EPOLL_CTL_DEL, *fd, NULL);
  close(*fd);
  *fd = -1;
  if (!process->log.is_open[is_errors]) return;
  char record[HEAD_SIZE + 1];
  write_head(record, is_errors);
  record[HEAD_SIZE] = '\n';
  append(process, record, sizeof record, 0);
  process->log.is_open[is_errors] = 0;
}

int log_output(struct process *process, int is_errors) {
  struct log *log = &process->log;
  int fd = is_errors ? process->errors : process->output;
  if (fd < 0) return -1;
  ssize_t count = read(fd, input, sizeof input);
  if (count < 0 && (errno == EAGAIN || errno == EINTR)) return 1;
  if (count <= 0) {  // EIO: the terminal was hung up
    end_output(process, is_errors);
    return -1;
  }
  char *at = input, *end = input + count, head[HEAD_SIZE];
  int goes_on = end[-1] != '\n', failed = 0;
  if (log->skips[is_errors]) {
    char *newline = memchr(at, '\n', (size_t)count);
    at = newline ? newline + 1 : end;
    log->dropped += (uint64_t)(at - input);
    log->skips[is_errors] = !newline;
  }
  write_head(head, is_errors);
  while (at < end && !failed) {
    size_t used = 0, text = 0;
    while (at < end) {
      char *newline = memchr(at, '\n', (size_t)(end - at));
      size_t length = (size_t)((newline ? newline : end) - at);
      if (used + HEAD_SIZE + length + 1 > sizeof output) break;
      memcpy(output + used, head, HEAD_SIZE);
      if (!newline) output[used + HEAD_SIZE - 2] = 'P';
      memcpy(output + used + HEAD_SIZE, at, length);
      output[used + HEAD_SIZE + length] = '\n';
      used += HEAD_SIZE + length + 1;
      text += length;
      at += length + (newline != NULL);
    }
    failed = append(process, output, used, text);
    log->is_open[is_errors] = 0;  // only the last record of a read can be partial
  }
  if (failed) {
    log->dropped += (uint64_t)(end - at);
    log->skips[is_errors] = (uint8_t)goes_on;
  }
  log->is_open[is_errors] = goes_on && !failed && !log->skips[is_errors];
  process->state.log_dropped = log->dropped;
  // Once a second is enough while the disk stays full.
  if (log->dropped != log->told && now_ns() - log->told_ns > 1000000000u) {
    log->told = log->dropped;
    log->told_ns = now_ns();
    reply_state(AI_DROPPED, 0, process, -1, -1);
  }
  return 0;
}
