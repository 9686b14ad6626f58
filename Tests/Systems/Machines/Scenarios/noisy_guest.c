// Writes random bytes to the devices of the machine that it runs in. Usage: noisy SEED channels|ports|ADDRESS
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/io.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

// A port can be opened once, so this takes the descriptors of PID 1.
static int channels(void) {
  int first = syscall(SYS_pidfd_open, 1, 0), written = 0;
  for (int number = 3; number < 200; number++) {
    char path[32], target[32] = "", bytes[4096];
    sprintf(path, "/proc/1/fd/%d", number);
    if (readlink(path, target, sizeof target - 1) < 0 || !strstr(target, "vport")) continue;
    int port = syscall(SYS_pidfd_getfd, first, number, 0);
    for (int round = 0; round < 200; round++) {
      for (size_t i = 0; i < sizeof bytes; i++) bytes[i] = rand();
      written += write(port, bytes, sizeof bytes) > 0;
    }
  }
  return !written;
}

// The serial port, RTC, firmware configuration, PIT and PIC.
static int ports(void) {
  static const int ranges[][2] = {{0x3f8, 8}, {0x70, 2}, {0x510, 12}, {0x40, 4}, {0x20, 2}};
  if (iopl(3)) return 1;
  puts("writing");
  for (int i = 0; i < 5000; i++) outb(rand(), ranges[i / 1000][0] + rand() % ranges[i / 1000][1]);
  return 0;
}

static int registers(long address) {
  char *page = mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, open("/dev/mem", O_RDWR | O_SYNC), address & ~4095);
  if (page == MAP_FAILED) return 1;
  puts("writing");
  for (int i = 0; i < 5000; i++) ((volatile uint32_t *)(page + (address & 4095)))[rand() % 72] = rand() >> rand() % 31;
  return 0;
}

int main(int count, char **words) {
  if (count != 3 || access("/run/identity/svid.pem", F_OK)) return 2;  // never outside of a guest
  srand(atoi(words[1]));
  return !strcmp(words[2], "channels") ? channels() : !strcmp(words[2], "ports") ? ports() : registers(strtol(words[2], NULL, 16));
}
