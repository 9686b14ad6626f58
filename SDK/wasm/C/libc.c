// Additions to wasi-libc.
#pragma clang diagnostic ignored "-Wunused-parameter"
#include <stdio.h>
#include <stdlib.h>

// Files are never used: libyaml reads from memory, and `strtod` only prints for `long double`. With
// wasi-libc's functions for files, the module would have imports.
size_t fread(void *bytes, size_t size, size_t count, FILE *file) { __builtin_trap(); }
size_t fwrite(const void *bytes, size_t size, size_t count, FILE *file) { __builtin_trap(); }
int ferror(FILE *file) { __builtin_trap(); }
int fputs(const char *text, FILE *file) { __builtin_trap(); }
char __stderr_FILE;
void __stdio_exit_needed(void) {}

// What Swift's `Double(text)` and `Float(text)` call. Each returns the end of the number.
const char *_swift_stdlib_strtod_clocale(const char *text, double *number) {
  char *end;
  *number = strtod(text, &end);
  return end;
}

const char *_swift_stdlib_strtof_clocale(const char *text, float *number) {
  char *end;
  *number = strtof(text, &end);
  return end;
}
