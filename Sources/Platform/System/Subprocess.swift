import Glibc

/// Starts a program with default signal handling and no blocked signals.
///
/// - Parameters:
///   - command: The arguments, starting with the program's name.
///   - program: The file to run, or `nil` for the first argument. A name without a slash is looked up in `PATH`.
///   - environment: The variables as `NAME=VALUE`, or `nil` to inherit those of this process.
///   - streams: The descriptors for standard input, output and error. If the array is empty, they are inherited.
///   - hasOwnGroup: Whether the program gets its own process group. It then does not receive the terminal's Ctrl-C, and
///     can be killed together with its children.
/// - Returns: The pid of the process, which the caller must reap.
public func spawn(
  _ command: [String], program: String? = nil, environment: [String]? = nil, streams: [Int32] = [],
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

  let arguments = command.map { (argument: String) in strdup(argument) } + [nil]
  let variables = (environment ?? []).map { (line: String) in strdup(line) } + [nil]
  defer { for copy in arguments + variables { free(copy) } }
  let program = program ?? command[0]
  var pid: pid_t = 0
  let error =
    environment == nil
    ? posix_spawnp(&pid, program, &actions, &attributes, arguments, environ)
    : posix_spawnp(&pid, program, &actions, &attributes, arguments, variables)
  guard error == 0 else { throw SystemError("start", program, errno: error) }
  return pid
}

/// Starts a program, and blocks until it has exited.
///
/// - Returns: The exit status as a shell reports it, which is 128 plus the signal number if a signal killed the
///   program.
public func runProgram(_ command: [String], streams: [Int32] = []) throws(SystemError) -> Int32 {
  let pid = try spawn(command, streams: streams)
  var status: Int32 = 0
  while waitpid(pid, &status, 0) < 0 {
    if errno != EINTR { throw SystemError("wait for", command[0], errno: errno) }
  }
  let signalNumber = status & 0x7f
  return signalNumber == 0 ? status >> 8 : 128 + signalNumber
}
