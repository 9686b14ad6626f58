// Usage: PROGRAM get|put PATH OPTIONS NAME, with the archive on standard output or input (Node/FileCopy.swift).
#include "files.h"

#include "init.h"

#include <errno.h>
#include <linux/magic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statfs.h>
#include <unistd.h>

void give_up(const char *subject, const char *problem) {
  int error = errno;
  fprintf(stderr, "%s: %s", subject, problem ? problem : strerror(error));
  exit(error > 0 && error < 126 ? error : EIO);
}

uint64_t checksum(const struct header *header) {
  struct header copy = *header;
  uint64_t sum = 0;
  memset(copy.checksum, ' ', sizeof copy.checksum);
  for (size_t i = 0; i < BLOCK; i++) sum += ((const unsigned char *)&copy)[i];
  return sum;
}

void write_all(int fd, const void *bytes, size_t count, const char *subject) {
  for (const char *at = bytes; count;) {
    ssize_t wrote = write(fd, at, count);
    if (wrote < 0) give_up(subject, NULL);
    at += wrote;
    count -= (size_t)wrote;
  }
}

// Their sizes are not true, and reading or writing them has effects.
int holds_kernel_files(int fd) {
  struct statfs system;
  if (fstatfs(fd, &system)) return 0;
  return system.f_type == PROC_SUPER_MAGIC || system.f_type == SYSFS_MAGIC || system.f_type == CGROUP_SUPER_MAGIC ||
         system.f_type == CGROUP2_SUPER_MAGIC;
}

void refuse_kernel_files(int fd, const char *subject) {
  if (!holds_kernel_files(fd)) return;
  errno = EPERM;
  give_up(subject, "files of /proc and /sys are not copied; use exec");
}

int copy_files(char **arguments) {
  if (!strcmp(arguments[1], "get"))
    pack(arguments[2], strchr(arguments[3], 'L') != NULL);
  else
    unpack(arguments[2], arguments[4], strchr(arguments[3], 'a') != NULL);
  return 0;
}
