// Preloaded into QEMU and its virtiofsd, so that they do with the rights that their jail gives them.
//
// QEMU before 8.2 opens a memory file for writing even when it maps it privately, and punches holes into it when the
// guest gives pages back. The file's permissions forbid both; this only makes QEMU content with that.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdarg.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define HAS_MODE(flags) ((flags) & O_CREAT || ((flags) & O_TMPFILE) == O_TMPFILE)

static int memory = -1;

// A clone's memory cannot have huge pages anyway, and each buffer of QEMU's own would be rounded up to 2 MiB.
__attribute__((constructor)) static void use_small_pages(void) { prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0); }

int open64(const char *path, int flags, ...) {
  if (!strcmp(path, "/machine/memory")) return memory = openat(AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
  va_list rest;
  va_start(rest, flags);
  mode_t mode = HAS_MODE(flags) ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return openat(AT_FDCWD, path, flags, mode);
}

// What open(2) without a mode is in programs that are built with _FORTIFY_SOURCE.
int __open64_2(const char *path, int flags) { return open64(path, flags); }

// QEMU goes on to drop its private pages.
int fallocate64(int file, int mode, off64_t offset, off64_t length) {
  return file == memory ? 0 : (int)syscall(SYS_fallocate, file, mode, offset, length);
}

// The guest's overlayfs opens lower files with O_NOATIME, which only their owner may do; virtiofsd 7.2 passes it on.
// With O_APPEND, pages of a mapped file would be written to its end instead of the offset that the guest gives.
int openat64(int folder, const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  mode_t mode = HAS_MODE(flags) ? va_arg(rest, mode_t) : 0;
  va_end(rest);
  return openat(folder, path, flags & ~(O_NOATIME | O_APPEND), mode);
}

int __openat64_2(int folder, const char *path, int flags) { return openat64(folder, path, flags); }
