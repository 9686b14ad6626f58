// Writes a file or directory as a tar archive, with GNU's extensions for long names and large numbers.
#define _GNU_SOURCE
#include "files.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

// Further files with several names are copied once for each.
#define LINKED_MAX 4096

// Allocated, so that supervisors do not carry it.
static struct packing {
  char name[NAME_SIZE], target[NAME_SIZE], buffer[128 << 10];
  struct {
    dev_t device;
    ino_t inode;
    char *name;
  } linked[LINKED_MAX];
  size_t linked_count;
  int is_trial;
} *packing;

static void put_number(char *field, size_t size, uint64_t value) {
  int is_octal = value >> (3 * (size - 1)) == 0;
  for (size_t i = is_octal ? size - 1 : size; i--; value >>= is_octal ? 3 : 8)
    field[i] = is_octal ? (char)('0' + (value & 7)) : (char)value;
  if (!is_octal) field[0] = (char)0x80;
}

static void put(const void *bytes, size_t count) {
  if (!packing->is_trial) write_all(1, bytes, count, "output");
}

static void pad(uint64_t size) {
  static const char zeros[BLOCK];
  put(zeros, -size % BLOCK);
}

static void put_header(const char *name, char type, const char *link, const struct stat *status, uint64_t size) {
  const char *texts[2] = {name, link};
  struct header header = {.type = type, .magic = "ustar  "};
  for (int i = 0; i < 2; i++) {
    size_t count = strlen(texts[i]);
    memcpy(i ? header.link : header.name, texts[i], count < 100 ? count : 100);
    if (count < 100) continue;
    put_header("././@LongLink", i ? 'K' : 'L', "", status, count + 1);
    put(texts[i], count + 1);
    pad(count + 1);
  }
  put_number(header.mode, sizeof header.mode, status->st_mode & 07777);
  put_number(header.user, sizeof header.user, status->st_uid);
  put_number(header.group, sizeof header.group, status->st_gid);
  put_number(header.size, sizeof header.size, size);
  put_number(header.time, sizeof header.time, status->st_mtime < 0 ? 0 : (uint64_t)status->st_mtime);
  put_number(header.checksum, sizeof header.checksum, checksum(&header));
  put(&header, BLOCK);
}

static void put_file(int fd, const struct stat *status) {
  if (packing->is_trial) return;
  for (size_t i = 0; status->st_nlink > 1 && i < packing->linked_count; i++)
    if (packing->linked[i].device == status->st_dev && packing->linked[i].inode == status->st_ino) {
      put_header(packing->name, '1', packing->linked[i].name, status, 0);
      return;
    }
  size_t index = packing->linked_count;
  if (status->st_nlink > 1 && index < LINKED_MAX && (packing->linked[index].name = strdup(packing->name))) {
    packing->linked[index].device = status->st_dev;
    packing->linked[index].inode = status->st_ino;
    packing->linked_count++;
  }
  uint64_t size = (uint64_t)status->st_size;
  put_header(packing->name, '0', "", status, size);
  for (uint64_t left = size; left;) {
    size_t wanted = left < sizeof packing->buffer ? left : sizeof packing->buffer;
    ssize_t count = read(fd, packing->buffer, wanted);
    if (count < 0) give_up(packing->name, NULL);
    // A file that became shorter is filled with zeros.
    if (!count) memset(packing->buffer, 0, (size_t)(count = (ssize_t)wanted));
    put(packing->buffer, (size_t)count);
    left -= (uint64_t)count;
  }
  pad(size);
}

static void put_entry(int parent, const char *path, int follows_link);

static void put_directory(int fd, const struct stat *status) {
  size_t length = strlen(packing->name);
  DIR *directory = fdopendir(dup(fd));
  if (!directory) give_up(packing->name, NULL);
  put_header(packing->name, '5', "", status, 0);
  for (struct dirent *entry; !holds_kernel_files(fd) && (errno = 0, entry = readdir(directory), entry || errno);) {
    if (!entry) give_up(packing->name, NULL);
    if (!strcmp(entry->d_name, ".") || !strcmp(entry->d_name, "..")) continue;
    errno = ENAMETOOLONG;
    if (length + strlen(entry->d_name) + 2 > NAME_SIZE) give_up(packing->name, NULL);
    sprintf(packing->name + length, "/%s", entry->d_name);
    put_entry(fd, entry->d_name, 0);
    packing->name[length] = 0;
  }
  closedir(directory);
}

// Devices and sockets are left out, and so is what is removed meanwhile.
static void put_entry(int parent, const char *path, int follows_link) {
  int is_top = parent == AT_FDCWD;
  const char *subject = is_top ? path : packing->name;
  struct stat status;
  if (fstatat(parent, path, &status, follows_link ? 0 : AT_SYMLINK_NOFOLLOW)) goto failed;
  if (S_ISLNK(status.st_mode)) {
    ssize_t count = readlinkat(parent, path, packing->target, NAME_SIZE - 1);
    if (count < 0) goto failed;
    packing->target[count] = 0;
    put_header(packing->name, '2', packing->target, &status, 0);
  } else if (S_ISFIFO(status.st_mode)) {
    put_header(packing->name, '6', "", &status, 0);
  } else if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) {
    int fd = openat(parent, path, O_RDONLY | O_NONBLOCK | O_NOCTTY | (follows_link ? 0 : O_NOFOLLOW));
    if (fd < 0 || fstat(fd, &status)) goto failed;
    if (is_top) refuse_kernel_files(fd, path);
    if (S_ISDIR(status.st_mode)) put_directory(fd, &status);
    if (S_ISREG(status.st_mode)) put_file(fd, &status);
    close(fd);
  } else if (is_top) {
    errno = EPERM;
    give_up(path, "devices and sockets are not copied");
  }
  return;
failed:
  if (is_top || errno != ENOENT) give_up(subject, NULL);
}

void pack(const char *path, int follows_link) {
  static const char end_mark[2 * BLOCK];
  size_t end = strlen(path), start;
  if (!(packing = calloc(1, sizeof *packing))) give_up(path, NULL);
  while (end && path[end - 1] == '/') end--;
  for (start = end; start && path[start - 1] != '/';) start--;
  snprintf(packing->name, NAME_SIZE, "%.*s", (int)(end - start), path + start);
  if (!*packing->name || !strcmp(packing->name, "..")) strcpy(packing->name, ".");
  // Once the archive has begun, the client cannot be told why it ends. So everything is opened once before.
  for (packing->is_trial = 1; packing->is_trial >= 0; packing->is_trial--) put_entry(AT_FDCWD, path, follows_link);
  write_all(1, end_mark, sizeof end_mark, "output");
}
