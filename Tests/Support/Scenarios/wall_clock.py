"""A wall clock for one daemon, which a scenario can set while the daemon runs. The host's own clock stays as it is.

clock = WallClock(node)
node.start(clock.prefix)
clock.shift(30 * DAY)
"""

import json
import os

from node import read, until, write

HOUR = 3600
DAY = 24 * HOUR

# Preloaded. It adds the seconds that the symbolic link LINK points to, and subtracts them from absolute deadlines.
SHIFTED_CLOCK = r"""
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static long shift(void) {
  char text[32] = "";
  int error = errno;
  long seconds = readlink(LINK, text, sizeof text - 1) > 0 ? atol(text) : 0;
  errno = error;
  return seconds;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  int result = syscall(SYS_clock_gettime, clock, now);
  if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += shift();
  return result;
}

int gettimeofday(struct timeval *restrict value, void *restrict zone) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  *value = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

time_t time(time_t *result) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  if (result) *result = now.tv_sec;
  return now.tv_sec;
}

// A deadline on the monotonic clock is far smaller than any date, and stays as it is.
static struct timespec unshifted(struct timespec deadline) {
  if (deadline.tv_sec > 500000000) deadline.tv_sec -= shift();
  return deadline;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *deadline) {
  static __typeof__(pthread_cond_timedwait) *next;
  if (!next) next = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
  struct timespec real = unshifted(*deadline);
  return next(condition, mutex, &real);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *deadline) {
  static __typeof__(sem_timedwait) *next;
  if (!next) next = dlsym(RTLD_NEXT, "sem_timedwait");
  struct timespec real = unshifted(*deadline);
  return next(semaphore, &real);
}
"""


class WallClock:
    def __init__(self, node):
        self.node = node
        self.link = node.folder + "/clock-shift"
        self.seconds = 0
        node.sh(f"gcc -shared -fPIC -DLINK='\"{self.link}\"' -o wall-clock.so -x c -", SHIFTED_CLOCK)
        # Programs that are started with this prefix, and their children, see the shifted clock.
        self.prefix = f"env LD_PRELOAD={node.folder}/wall-clock.so"

    def shift(self, seconds):
        """Sets the clock that many seconds ahead of the host's, and waits until a running daemon has noticed it."""
        notices = self.notices()
        is_jump = abs(seconds - self.seconds) > 1
        os.symlink(str(seconds), self.link + ".new")
        os.replace(self.link + ".new", self.link)
        self.seconds = seconds
        if is_jump and self.is_daemon_running():
            until(lambda: self.notices() > notices)

    def let_pass(self, seconds):
        """Makes the daemon, which must be down, find at its next start that this much time has really passed."""
        assert not self.is_daemon_running()
        path = self.node.root + "/clock.json"
        history = json.loads(read(path))
        history["uptimeMilliseconds"] -= seconds * 1000
        write(path, json.dumps(history))
        self.shift(self.seconds + seconds)

    def is_daemon_running(self):
        return self.node.daemon is not None and self.node.daemon.poll() is None

    def notices(self):
        return read(self.node.folder + "/log").count("the system clock was set")
