#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdarg.h>

#include "CDispatchShim.h"

int __real_open(const char *path, int flags, ...);
int __wrap_open(const char *path, int flags, ...);

// While tasks wait for a thread, libdispatch reads /proc/TID/stat of its threads every second, and traps if open returns
// -1. It tolerates a descriptor that cannot be read, so this wrapper returns -2 instead. Our own calls are not affected,
// since they have O_CLOEXEC.
int __wrap_open(const char *path, int flags, ...) {
  mode_t mode = 0;
  if ((flags & O_CREAT) || (flags & O_TMPFILE) == O_TMPFILE) {
    va_list arguments;
    va_start(arguments, flags);
    mode = va_arg(arguments, mode_t);
    va_end(arguments);
  }
  int descriptor = __real_open(path, flags, mode);
  if (descriptor != -1 || flags != (O_RDONLY | O_NONBLOCK)) return descriptor;
  int error = errno;
  int is_thread_state = fnmatch("/proc/[0-9]*/stat", path, FNM_PATHNAME) == 0;
  errno = error;
  return is_thread_state ? -2 : -1;
}
