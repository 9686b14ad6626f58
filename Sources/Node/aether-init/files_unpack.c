// Unpacks a tar archive (ustar, pax, GNU). The cell's processes may have fewer rights than this one, so no link of theirs
// leads it out of the destination.
#define _GNU_SOURCE
#include "files.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <linux/openat2.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define BUFFER_SIZE (128 << 10)
#define UNSET UINT64_MAX

struct attributes {
  uint64_t mode, user, group, time;
};

struct entry {
  char name[NAME_SIZE], link[NAME_SIZE], type;
  uint64_t size, full_size;  // the latter only of a file with holes
  struct attributes attributes;
};

// A new directory gets its attributes last, since they may forbid to fill it.
struct directory {
  struct directory *earlier;
  struct attributes attributes;
  char name[];
};

static char *buffer;
static int top, keeps_owners;
// A file is written under this name, so that it replaces another only when it is complete.
static char temporary[32];
static int temporary_parent = -1;

static void remove_temporary(void) {
  if (temporary_parent >= 0) unlinkat(temporary_parent, temporary, 0);
}

static _Noreturn void refuse(const char *subject, const char *problem) {
  errno = EINVAL;
  give_up(subject, problem);
}

// Reading

static void take(void *bytes, size_t count) {
  for (char *at = bytes; count;) {
    ssize_t got = read(0, at, count);
    if (got <= 0) refuse("the archive", "it ends early");
    at += got;
    count -= (size_t)got;
  }
}

static void take_bytes(uint64_t size, int to, const char *name) {
  for (uint64_t left = size, count; left; left -= count) {
    take(buffer, count = left < BUFFER_SIZE ? left : BUFFER_SIZE);
    write_all(to, buffer, count, name);
  }
}

static uint64_t number(const char *field, size_t size) {
  uint64_t value = 0;
  size_t i = 0;
  if (*field & 0x80) {
    while (++i < size) value = value << 8 | (unsigned char)field[i];
    return value;
  }
  while (i < size && field[i] == ' ') i++;
  while (i < size && field[i] >= '0' && field[i] <= '7') value = value << 3 | (uint64_t)(field[i++] - '0');
  return value;
}

static void set_name(char *name, const char *text) {
  if (snprintf(name, NAME_SIZE, "%s", text) >= NAME_SIZE) refuse("the archive", "a name is too long");
}

// Records "LENGTH KEY=VALUE\n" of a pax header in `buffer`.
static void read_records(size_t size, struct entry *entry) {
  const char *real_name = NULL;
  for (char *at = buffer, *key, *value; at < buffer + size;) {
    unsigned long length = strtoul(at, &key, 10);
    if (*key != ' ' || length > (size_t)(buffer + size - at) || key + 1 >= at + length)
      refuse("the archive", "a pax header is not valid");
    at += length;
    at[-1] = 0;
    if (!(value = strchr(++key, '='))) continue;
    *value++ = 0;
    if (!strcmp(key, "path")) set_name(entry->name, value);
    if (!strcmp(key, "linkpath")) set_name(entry->link, value);
    if (!strcmp(key, "size")) entry->size = strtoull(value, NULL, 10);
    if (!strcmp(key, "uid")) entry->attributes.user = strtoull(value, NULL, 10);
    if (!strcmp(key, "gid")) entry->attributes.group = strtoull(value, NULL, 10);
    if (!strcmp(key, "mtime")) entry->attributes.time = (uint64_t)strtoll(value, NULL, 10);
    if (!strcmp(key, "GNU.sparse.realsize")) entry->full_size = strtoull(value, NULL, 10);
    if (!strcmp(key, "GNU.sparse.size")) refuse("the archive", "of sparse formats only 1.0 is supported");
    if (!strcmp(key, "GNU.sparse.name")) real_name = value;
  }
  if (real_name) set_name(entry->name, real_name);
}

// Returns 0 at the end of the archive.
static int next_entry(struct entry *entry) {
  *entry = (struct entry){.size = UNSET, .full_size = UNSET, .attributes = {0, UNSET, UNSET, UNSET}};
  for (struct header header;;) {
    take(&header, BLOCK);
    if (checksum(&header) == ' ' * sizeof header.checksum && !*header.checksum) return 0;
    if (checksum(&header) != number(header.checksum, sizeof header.checksum))
      refuse("the archive", "it is damaged, or not an uncompressed tar archive");
    uint64_t size = number(header.size, sizeof header.size);
    if (header.type && strchr("xgLK", header.type)) {
      if (size >= BUFFER_SIZE - BLOCK) refuse("the archive", "an extended header is too long");
      take(buffer, size + -size % BLOCK);
      buffer[size] = 0;
      if (header.type == 'x') read_records(size, entry);
      if (header.type == 'L' || header.type == 'K') set_name(header.type == 'L' ? entry->name : entry->link, buffer);
      continue;
    }
    int has_prefix = !header.magic[5] && *header.prefix;
    if (!*entry->name) sprintf(entry->name, "%.*s/%.100s", has_prefix ? 155 : 0, header.prefix, header.name);
    if (!*entry->link) sprintf(entry->link, "%.100s", header.link);
    if (entry->size == UNSET) entry->size = size;
    struct attributes *attributes = &entry->attributes;
    if (attributes->user == UNSET) attributes->user = number(header.user, sizeof header.user);
    if (attributes->group == UNSET) attributes->group = number(header.group, sizeof header.group);
    if (attributes->time == UNSET) attributes->time = number(header.time, sizeof header.time);
    attributes->mode = number(header.mode, sizeof header.mode) & (keeps_owners ? 07777 : 01777);
    entry->type = !header.type || header.type == '7' ? '0' : header.type;
    return 1;
  }
}

// A number on a line of its own, in the map with which a file with holes begins.
static uint64_t take_line(uint64_t *taken) {
  uint64_t value = 0;
  for (char digit; take(&digit, 1), ++*taken, digit != '\n';) {
    if (digit < '0' || digit > '9') refuse("the archive", "the map of a sparse file is not valid");
    value = value * 10 + (uint64_t)(digit - '0');
  }
  return value;
}

// GNU's sparse format 1.0: the number of parts, offset and size of each, and from the next block on their bytes.
static void take_parts(const struct entry *entry, int to) {
  uint64_t taken = 0, count = take_line(&taken);
  uint64_t *parts = count < 1 << 24 ? calloc(2 * count + 1, sizeof *parts) : NULL;
  if (!parts) refuse(entry->name, "it has too many holes");
  for (uint64_t i = 0; i < 2 * count; i++) parts[i] = take_line(&taken);
  take(buffer, -taken % BLOCK);
  taken += -taken % BLOCK;
  for (uint64_t i = 0; i < count; i++) {
    if (lseek(to, (off_t)parts[2 * i], SEEK_SET) < 0) give_up(entry->name, NULL);
    take_bytes(parts[2 * i + 1], to, entry->name);
    taken += parts[2 * i + 1];
  }
  free(parts);
  if (taken != entry->size) refuse("the archive", "the map of a sparse file is not valid");
  if (ftruncate(to, (off_t)entry->full_size)) give_up(entry->name, NULL);
}

// Names

// Removes empty parts and `.`.
static void normalize(char *name) {
  char copy[NAME_SIZE], *rest = strcpy(copy, name), *end = name;
  for (char *part; (part = strsep(&rest, "/"));) {
    if (!strcmp(part, "..")) refuse("the archive", "a name contains ..");
    if (*part && strcmp(part, ".")) end += sprintf(end, end == name ? "%s" : "/%s", part);
  }
  *end = 0;
}

// Replaces the first entry's name `from`, with which all others must begin.
static void rename_top(char *name, const char *from, const char *to) {
  char renamed[2 * NAME_SIZE];
  size_t length = strlen(from);
  if (strncmp(name, from, length) || (length && name[length] && name[length] != '/'))
    refuse(to, "it is not a directory, which several files need");
  snprintf(renamed, sizeof renamed, "%s/%s", to, name + length);
  set_name(name, renamed);
  normalize(name);
}

// The kernel gives up with EAGAIN at a `..` if anything on the machine was renamed meanwhile.
static int open_directory(const char *name, int flags) {
  struct open_how how = {.flags = (uint64_t)(flags | O_DIRECTORY), .resolve = RESOLVE_BENEATH | RESOLVE_NO_MAGICLINKS};
  for (int tries = 1;; tries++) {
    int fd = (int)syscall(SYS_openat2, top, *name ? name : ".", &how, sizeof how);
    if (fd < 0 && errno == EXDEV) give_up(name, "a symbolic link leads out of the destination");
    if (fd >= 0 || errno != EAGAIN || tries == 10000) return fd;
  }
}

// Opens the directory that holds `name`, and makes it if the archive has not listed it.
static int open_parent(char *name, char **leaf) {
  char *slash = strrchr(name, '/'), *above_leaf;
  *leaf = slash ? slash + 1 : name;
  if (slash) *slash = 0;
  int fd = open_directory(slash ? name : "", O_PATH);
  if (fd < 0 && errno == ENOENT && slash) {
    int above = open_parent(name, &above_leaf);
    if (mkdirat(above, above_leaf, 0755)) give_up(name, NULL);
    close(above);
    fd = open_directory(name, O_PATH);
  }
  if (fd < 0) give_up(name, NULL);
  refuse_kernel_files(fd, name);
  if (slash) *slash = '/';
  return fd;
}

// Writing

// `leaf` "": `fd` is the file itself.
static void apply(int fd, const char *leaf, const struct attributes *attributes, const char *name) {
  struct timespec times[2] = {{.tv_nsec = UTIME_OMIT}, {.tv_sec = (time_t)attributes->time}};
  if (keeps_owners &&
      fchownat(fd, leaf, (uid_t)attributes->user, (gid_t)attributes->group, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH))
    give_up(name, errno == EPERM || errno == EINVAL ? "this user of the cell cannot give it its owner" : NULL);
  if (*leaf ? utimensat(fd, leaf, times, AT_SYMLINK_NOFOLLOW) : fchmod(fd, (mode_t)attributes->mode) || futimens(fd, times))
    give_up(name, NULL);
}

static void add_directory(int parent, const char *leaf, const struct entry *entry, struct directory **last) {
  if (mkdirat(parent, leaf, 0700)) {
    int fd = errno == EEXIST ? open_directory(entry->name, O_PATH) : -1;
    if (fd < 0) give_up(entry->name, NULL);
    close(fd);
    if (!keeps_owners) return;
  }
  struct directory *directory = malloc(sizeof *directory + strlen(entry->name) + 1);
  if (!directory) give_up(entry->name, NULL);
  directory->earlier = *last;
  directory->attributes = entry->attributes;
  strcpy(directory->name, entry->name);
  *last = directory;
}

static void add_file(int parent, const char *leaf, struct entry *entry) {
  unlinkat(temporary_parent = parent, temporary, 0);
  if (entry->type == '0') {
    int fd = openat(parent, temporary, O_WRONLY | O_CREAT | O_EXCL, 0600);
    if (fd < 0) give_up(entry->name, NULL);
    if (entry->full_size == UNSET)
      take_bytes(entry->size, fd, entry->name);
    else
      take_parts(entry, fd);
    take(buffer, -entry->size % BLOCK);
    apply(fd, "", &entry->attributes, entry->name);
    if (close(fd)) give_up(entry->name, NULL);
  } else if (entry->type == '1') {
    char *other;
    int other_parent = open_parent(entry->link, &other);
    if (linkat(other_parent, other, parent, temporary, 0)) give_up(entry->name, NULL);
    close(other_parent);
  } else {
    if (entry->type == '2' ? symlinkat(entry->link, parent, temporary)
                           : mkfifoat(parent, temporary, (mode_t)entry->attributes.mode & 0777))
      give_up(entry->name, NULL);
    apply(parent, temporary, &entry->attributes, entry->name);
  }
  if (renameat(parent, temporary, parent, leaf))
    give_up(entry->name, errno == EBUSY ? "it is a mount point, which cannot be replaced" : NULL);
  // A rename between two names of one file does nothing.
  if (entry->type == '1') remove_temporary();
  temporary_parent = -1;
}

// Opens `top`. Returns the name that the one file or directory of the archive gets there, or "".
static const char *open_destination(const char *path, const char *name, const struct entry *first) {
  size_t length = strlen(path);
  if ((top = open(path, O_PATH | O_DIRECTORY)) >= 0) return name;
  if (errno != ENOENT && errno != ENOTDIR) give_up(path, NULL);
  if (!first || (length > 1 && !strcmp(path + length - 2, "/.")) || (first->type != '5' && path[length - 1] == '/'))
    give_up(path, NULL);
  // A link to a file stands for that file.
  char *real = realpath(path, NULL);
  if (real && first->type == '5') refuse(path, "a directory cannot be copied to a file");
  char *above = strdup(real ? real : path), *leaf = strdup(real ? real : path);
  if (!above || !leaf || (top = open(above = dirname(above), O_PATH | O_DIRECTORY)) < 0) give_up(above ? above : path, NULL);
  return basename(leaf);
}

void unpack(const char *path, const char *name, int keeps) {
  struct entry entry;
  struct directory *last = NULL;
  char first[NAME_SIZE], *leaf;
  keeps_owners = keeps;
  if (!(buffer = malloc(BUFFER_SIZE))) give_up(path, NULL);
  sprintf(temporary, ".aether-cp-%d", (int)getpid());
  atexit(remove_temporary);
  int has_entry = next_entry(&entry);
  name = open_destination(path, name, has_entry ? &entry : NULL);
  normalize(strcpy(first, entry.name));
  for (; has_entry; has_entry = next_entry(&entry)) {
    normalize(entry.name);
    if (entry.type == '1') normalize(entry.link);
    if (*name) rename_top(entry.name, first, name);
    if (*name && entry.type == '1') rename_top(entry.link, first, name);
    // The destination itself stays as it is, and devices are left out.
    if ((!*entry.name && entry.type == '5') || entry.type == '3' || entry.type == '4') continue;
    if (!strchr("01256", entry.type)) refuse(entry.name, "its type of entry is not supported; use tar --format=pax");
    int parent = open_parent(entry.name, &leaf);
    if (entry.type == '5')
      add_directory(parent, leaf, &entry, &last);
    else
      add_file(parent, leaf, &entry);
    close(parent);
  }
  for (; last; last = last->earlier) {
    int fd = open_directory(last->name, O_RDONLY);
    if (fd < 0) give_up(last->name, NULL);
    apply(fd, "", &last->attributes, last->name);
    close(fd);
  }
}
