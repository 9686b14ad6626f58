import Glibc

/// Runs a program of `PATH` with the standard streams of this one and default signals. Blocks until it has ended.
///
/// - Returns: its exit status as a shell gives it.
public func runProgram(_ words: [String]) throws(SystemError) -> Int32 {
  var (pid, status, attributes, all, none) = (pid_t(0), Int32(0), posix_spawnattr_t(), sigset_t(), sigset_t())
  sigfillset(&all)
  posix_spawnattr_init(&attributes)
  posix_spawnattr_setsigdefault(&attributes, &all)
  posix_spawnattr_setsigmask(&attributes, &none)
  posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK))
  let copies = words.map { strdup($0) } + [nil]
  defer { for copy in copies { free(copy) } }
  let error = posix_spawnp(&pid, words[0], nil, &attributes, copies, environ)
  guard error == 0 else { throw SystemError("start", words[0], errno: error) }
  while waitpid(pid, &status, 0) < 0, errno == EINTR {}
  return status & 0x7f == 0 ? status >> 8 : 128 + status & 0x7f
}
