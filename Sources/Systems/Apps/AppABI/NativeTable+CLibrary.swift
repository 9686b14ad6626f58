import AppFormat

extension NativeTable {
  /// The part of a C library that AkiraOS's runtime offers. Any number may be an address; the functions check it
  /// themselves.
  static var cLibrary: [NativeFunction] { memoryAndTexts + printing + others }

  private static var memoryAndTexts: [NativeFunction] {
    let c = Row(family: .libc)
    return [
      c("memcpy", "to:u from:u size:u", gives: .address, "Returns `to`."),
      c("memmove", "to:u from:u size:u", gives: .address, "Returns `to`."),
      c("emscripten_memcpy_big", "to:u from:u size:u", gives: .address, "As memcpy."),
      c("memset", "to:u value size:u", gives: .address, "Returns `to`."),
      c("memcmp", "a:u b:u size:u", "Negative, 0 or positive, as in C."),
      c("memchr", "bytes:u byte size:u", gives: .address, "Address of the first such byte; 0 if there is none."),
      c("strlen", "text:u", "Number of bytes before the NUL."),
      c("strcmp", "a:u b:u", "Negative, 0 or positive, as in C."),
      c("strncmp", "a:u b:u size:u", "Negative, 0 or positive, as in C."),
      c("strncasecmp", "a:u b:u size:u", "As strncmp, ignoring case."),
      c("strcpy", "to:u from:u", gives: .address, "Returns `to`."),
      c("strncpy", "to:u from:u size:u", gives: .address, "Returns `to`."),
      c("strchr", "text:u byte", gives: .address, "Address of the first such byte; 0 if there is none."),
      c("strstr", "text:u part:u", gives: .address, "Address of the first occurrence; 0 if there is none."),
      c("strspn", "text:u bytes:u", "Length of the prefix that consists only of these bytes."),
      c("strcspn", "text:u bytes:u", "Length of the prefix that contains none of these bytes."),
      c("strdup", "text:u", gives: .address, "A copy of the string, to be released with free."),
      c("_strdup", "text:u", gives: .address, "As strdup."),
      c("malloc", "size:u", gives: .address, "As mem_alloc."),
      c("calloc", "count:u size:u", gives: .address, "As mem_alloc, filled with zero bytes."),
      c("realloc", "address:u size:u", gives: .address, "Resizes the block, which may move."),
      c("free", "address:u", gives: .nothing, "As mem_free."),
    ]
  }

  private static var printing: [NativeFunction] {
    let c = Row(family: .libc)
    return [
      c(
        "printf", "format:u arguments:u",
        "Appends to the current log line; complete lines go to the app's log. Returns the number of bytes; −EMSGSIZE above 65,536."
      ),
      c("vprintf", "format:u arguments:u", "As printf."),
      c("sprintf", "to:u format:u arguments:u", "Writes the string, NUL-terminated; returns its length."),
      c("vsprintf", "to:u format:u arguments:u", "As sprintf."),
      c(
        "snprintf", "to:u size:u format:u arguments:u",
        "As sprintf, but writes at most `size` bytes including the NUL; returns the untruncated length."),
      c("vsnprintf", "to:u size:u format:u arguments:u", "As snprintf."),
      c("puts", "text$", "Writes a line to the app's log."),
      c("putchar", "byte", "Appends to the current log line."),
    ]
  }

  private static var others: [NativeFunction] {
    let c = Row(family: .libc)
    return [
      c("atoi", "text:u", "The number at the start of the string."),
      c(
        "strtol", "text:u end:u base",
        "The same in base 2 to 36, or 0 to detect it; stores the end of the number at `end`."),
      c("strtoul", "text:u end:u base", "The same, unsigned."),
      c("isupper", "byte", "Not 0 for A to Z."),
      c("isalpha", "byte", "Not 0 for letters."),
      c("isspace", "byte", "Not 0 for space, tab and line breaks."),
      c("isgraph", "byte", "Not 0 for printable characters except space."),
      c("isprint", "byte", "Not 0 for printable characters."),
      c("isdigit", "byte", "Not 0 for 0 to 9."),
      c("isxdigit", "byte", "Not 0 for hexadecimal digits."),
      c("isalnum", "byte", "Not 0 for letters and digits."),
      c("tolower", "byte", "The lower-case letter."),
      c("toupper", "byte", "The upper-case letter."),
      c("clock", "", gives: .int64, "Nanoseconds since the host started."),
      c(
        "clock_gettime", "clock time:u",
        "Writes seconds (64 bits) and nanoseconds (32 bits): clock 0 since 1970, 1 since the host started."),
      c("setjmp", "place:u", "Always returns 0; longjmp cannot return here."),
      c("longjmp", "place:u value", gives: .nothing, "Ends the app as a crash."),
      c("exit", "code", gives: .nothing, "Ends the app."),
      c("abort", "", gives: .nothing, "Ends the app as a crash."),
      c("abort", "code", gives: .nothing, "The same, with the type that AkiraOS's runtime gives it."),
      c("abortStackOverflow", "size", gives: .nothing, "The same."),
      c("nullFunc_X", "code", gives: .nothing, "The same."),
      c("__cxa_allocate_exception", "size:u", gives: .address, "As mem_alloc."),
      c("__cxa_begin_catch", "exception:u", gives: .nothing, "Exceptions are never caught."),
      c("__cxa_throw", "exception:u kind:u destructor:u", gives: .nothing, "Ends the app as a crash."),
    ]
  }
}
