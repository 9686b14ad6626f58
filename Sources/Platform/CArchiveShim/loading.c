// libarchive is loaded when it is first needed: with libxml2 and ICU it would add 2 ms to every start of `aether`.
// Each function that the module Archive calls has a line here.
#include "CArchiveShim.h"

#include <archive.h>
#include <archive_entry.h>
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>

typedef struct archive Archive;
typedef struct archive_entry Entry;

// Ends the program as the dynamic linker would have.
static void *function(const char *name) {
  void *library = dlopen("libarchive.so.13", RTLD_LAZY), *found = library ? dlsym(library, name) : NULL;
  if (found) return found;
  fprintf(stderr, "%s\n", dlerror());
  _Exit(127);
}

#define FORWARD(result, name, parameters, ...)              \
  result name parameters {                                  \
    static void *_Atomic found;                             \
    if (!found) found = function(#name);                    \
    return ((__typeof__(&name))(void *)found)(__VA_ARGS__); \
  }

FORWARD(void, archive_entry_copy_hardlink, (Entry *a, const char *b), a, b)
FORWARD(void, archive_entry_copy_pathname, (Entry *a, const char *b), a, b)
FORWARD(void, archive_entry_copy_symlink, (Entry *a, const char *b), a, b)
FORWARD(mode_t, archive_entry_filetype, (Entry *a), a)
FORWARD(void, archive_entry_free, (Entry *a), a)
FORWARD(la_int64_t, archive_entry_gid, (Entry *a), a)
FORWARD(const char *, archive_entry_hardlink, (Entry *a), a)
FORWARD(time_t, archive_entry_mtime, (Entry *a), a)
FORWARD(long, archive_entry_mtime_nsec, (Entry *a), a)
FORWARD(Entry *, archive_entry_new, (void))
FORWARD(const char *, archive_entry_pathname, (Entry *a), a)
FORWARD(mode_t, archive_entry_perm, (Entry *a), a)
FORWARD(dev_t, archive_entry_rdevmajor, (Entry *a), a)
FORWARD(dev_t, archive_entry_rdevminor, (Entry *a), a)
FORWARD(void, archive_entry_set_filetype, (Entry *a, unsigned int b), a, b)
FORWARD(void, archive_entry_set_gid, (Entry *a, la_int64_t b), a, b)
FORWARD(void, archive_entry_set_mtime, (Entry *a, time_t b, long c), a, b, c)
FORWARD(void, archive_entry_set_perm, (Entry *a, mode_t b), a, b)
FORWARD(void, archive_entry_set_rdevmajor, (Entry *a, dev_t b), a, b)
FORWARD(void, archive_entry_set_rdevminor, (Entry *a, dev_t b), a, b)
FORWARD(void, archive_entry_set_size, (Entry *a, la_int64_t b), a, b)
FORWARD(void, archive_entry_set_uid, (Entry *a, la_int64_t b), a, b)
FORWARD(la_int64_t, archive_entry_size, (Entry *a), a)
FORWARD(void, archive_entry_sparse_add_entry, (Entry *a, la_int64_t b, la_int64_t c), a, b, c)
FORWARD(const char *, archive_entry_symlink, (Entry *a), a)
FORWARD(la_int64_t, archive_entry_uid, (Entry *a), a)
FORWARD(void, archive_entry_xattr_add_entry, (Entry *a, const char *b, const void *c, size_t d), a, b, c, d)
FORWARD(int, archive_entry_xattr_next, (Entry *a, const char **b, const void **c, size_t *d), a, b, c, d)
FORWARD(int, archive_entry_xattr_reset, (Entry *a), a)
FORWARD(const char *, archive_error_string, (Archive *a), a)
FORWARD(la_int64_t, archive_filter_bytes, (Archive *a, int b), a, b)
FORWARD(int, archive_read_data_block, (Archive *a, const void **b, size_t *c, la_int64_t *d), a, b, c, d)
FORWARD(int, archive_read_free, (Archive *a), a)
FORWARD(la_int64_t, archive_read_header_position, (Archive *a), a)
FORWARD(Archive *, archive_read_new, (void))
FORWARD(int, archive_read_next_header, (Archive *a, Entry **b), a, b)
FORWARD(int, archive_read_open, (Archive *a, void *b, archive_open_callback *c, archive_read_callback *d,
        archive_close_callback *e), a, b, c, d, e)
FORWARD(int, archive_read_support_filter_bzip2, (Archive *a), a)
FORWARD(int, archive_read_support_filter_gzip, (Archive *a), a)
FORWARD(int, archive_read_support_filter_xz, (Archive *a), a)
FORWARD(int, archive_read_support_filter_zstd, (Archive *a), a)
FORWARD(int, archive_read_support_format_empty, (Archive *a), a)
FORWARD(int, archive_read_support_format_tar, (Archive *a), a)
FORWARD(int, archive_write_close, (Archive *a), a)
FORWARD(la_ssize_t, archive_write_data, (Archive *a, const void *b, size_t c), a, b, c)
FORWARD(int, archive_write_fail, (Archive *a), a)
FORWARD(int, archive_write_free, (Archive *a), a)
FORWARD(int, archive_write_header, (Archive *a, Entry *b), a, b)
FORWARD(Archive *, archive_write_new, (void))
FORWARD(int, archive_write_open, (Archive *a, void *b, archive_open_callback *c, archive_write_callback *d,
        archive_close_callback *e), a, b, c, d, e)
FORWARD(int, archive_write_set_bytes_in_last_block, (Archive *a, int b), a, b)
FORWARD(int, archive_write_set_bytes_per_block, (Archive *a, int b), a, b)
FORWARD(int, archive_write_set_format_pax, (Archive *a), a)
