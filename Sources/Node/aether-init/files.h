// `aether cp`: this program, started in a cell like any command, so that it has the rights and the view of one.
#ifndef FILES_H
#define FILES_H

#include <stddef.h>
#include <stdint.h>

#define BLOCK 512
#define NAME_SIZE 4096

// A header of a tar archive (POSIX ustar).
struct header {
  char name[100], mode[8], user[8], group[8], size[12], time[12], checksum[8], type, link[100], magic[8];
  char user_name[32], group_name[32], major[8], minor[8], prefix[155], padding[12];
};

// files.c
// Prints `subject` and the problem, or else the text of errno, and exits with errno.
_Noreturn void give_up(const char *subject, const char *problem);
uint64_t checksum(const struct header *header);
void write_all(int fd, const void *bytes, size_t count, const char *subject);
void refuse_kernel_files(int fd, const char *subject);
int holds_kernel_files(int fd);

void pack(const char *path, int follows_link);                       // files_pack.c
void unpack(const char *path, const char *name, int keeps_owners);  // files_unpack.c

#endif
