"""A wall clock for one daemon, which a scenario can set while the daemon runs."""

import os

from node import write

# Adds the number of seconds in a file to the wall clock.
SOURCE = """
#include <fcntl.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now) {
  int result = syscall(SYS_clock_gettime, clock, now);
  int file = result == 0 && clock == CLOCK_REALTIME ? open(OFFSET_FILE, O_RDONLY | O_CLOEXEC) : -1;
  char text[32] = {0};
  if (file >= 0 && read(file, text, sizeof text - 1) > 0) now->tv_sec += atol(text);
  if (file >= 0) close(file);
  return result;
}
"""


class MovableClock:
    def __init__(self, node):
        self.file = node.folder + "/clock-offset"
        node.sh(f"""gcc -shared -fPIC -DOFFSET_FILE='"{self.file}"' -o clock.so -x c -""", SOURCE)
        # The prefix for the command that starts the daemon.
        self.prefix = f"env LD_PRELOAD={node.folder}/clock.so"

    def set_ahead(self, seconds):
        os.replace(write(self.file + ".new", str(seconds)), self.file)
