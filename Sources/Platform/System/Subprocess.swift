import Glibc

/// Starts a program with default signals.
///
/// - Parameters:
///   - program: `nil`: the first word. A name without a slash is looked up in `PATH`.
///   - environment: `NAME=VALUE`; `nil`: that of this process.
///   - streams: its input, output and errors; empty: those of this process.
///   - hasOwnGroup: it does not get the terminal's Ctrl-C, and can be killed together with its children.
/// - Returns: its pid; the caller reaps it.
public func spawn(
  _ words: [String], program: String? = nil, environment: [String]? = nil, streams: [Int32] = [],
  hasOwnGroup: Bool = false
) throws(SystemError) -> pid_t {
  var actions = posix_spawn_file_actions_t()
  posix_spawn_file_actions_init(&actions)
  defer { posix_spawn_file_actions_destroy(&actions) }
  for (number, stream) in streams.enumerated() { posix_spawn_file_actions_adddup2(&actions, stream, Int32(number)) }

  var attributes = posix_spawnattr_t()
  var signals = sigset_t()
  posix_spawnattr_init(&attributes)
  defer { posix_spawnattr_destroy(&attributes) }
  posix_spawnattr_setsigmask(&attributes, &signals)
  sigfillset(&signals)
  posix_spawnattr_setsigdefault(&attributes, &signals)
  let flags = POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | (hasOwnGroup ? POSIX_SPAWN_SETPGROUP : 0)
  posix_spawnattr_setflags(&attributes, Int16(flags))

  let arguments = words.map { (word: String) in strdup(word) } + [nil]
  let variables = (environment ?? []).map { (line: String) in strdup(line) } + [nil]
  defer { for copy in arguments + variables { free(copy) } }
  let program = program ?? words[0]
  var pid: pid_t = 0
  let error =
    environment == nil
    ? posix_spawnp(&pid, program, &actions, &attributes, arguments, environ)
    : posix_spawnp(&pid, program, &actions, &attributes, arguments, variables)
  guard error == 0 else { throw SystemError("start", program, errno: error) }
  return pid
}

/// Starts a program, and blocks until it has ended.
///
/// - Returns: its exit status as a shell gives it.
public func runProgram(_ words: [String], streams: [Int32] = []) throws(SystemError) -> Int32 {
  let pid = try spawn(words, streams: streams)
  var status: Int32 = 0
  while waitpid(pid, &status, 0) < 0 {
    if errno != EINTR { throw SystemError("wait for", words[0], errno: errno) }
  }
  return status & 0x7f == 0 ? status >> 8 : 128 + status & 0x7f
}
