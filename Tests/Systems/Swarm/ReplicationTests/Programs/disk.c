// Preloaded into a replica, it makes the disk under the folder DISK slow or broken, and remembers what is durable.
//
// DISK.delay holds the milliseconds that a sync takes; a negative number makes it fail. Each sync leaves a copy of its
// file in DISK.synced-INODE: all that is certain to be there after a power cut.

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

int fdatasync(int descriptor) {
  const char *disk = getenv("DISK");
  char path[PATH_MAX], copy[PATH_MAX];
  int delay = 0;
  snprintf(path, sizeof path, "%s.delay", disk);
  FILE *file = fopen(path, "r");
  if (file) {
    if (fscanf(file, "%d", &delay) != 1) delay = 0;
    fclose(file);
  }
  if (delay < 0) {
    errno = EIO;
    return -1;
  }
  usleep(delay * 1000);

  struct stat status;
  snprintf(path, sizeof path, "/proc/self/fd/%d", descriptor);
  snprintf(copy, sizeof copy, "%s.syncing", disk);
  int from = open(path, O_RDONLY), to = open(copy, O_WRONLY | O_CREAT | O_TRUNC, 0600);
  if (fstat(from, &status) != 0 || sendfile(to, from, NULL, status.st_size) != status.st_size) abort();
  close(from);
  close(to);
  snprintf(path, sizeof path, "%s.synced-%lu", disk, (unsigned long)status.st_ino);
  return rename(copy, path);
}
