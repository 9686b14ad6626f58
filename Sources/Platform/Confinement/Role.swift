import CConfinement
import Glibc
import Linux
import System

/// What a child of the daemon does, and all that it is allowed (docs/internals/children.md).
public struct Role: Sendable {
  /// Groups of system calls beyond those for memory, threads, and descriptors that it was given.
  public struct Calls: OptionSet, Sendable {
    public let rawValue: Int
    public init(rawValue: Int) { self.rawValue = rawValue }

    public static let files = Calls(rawValue: CONFINE_FILES)
    /// Links, pipes, owners and extended attributes.
    public static let specialFiles = Calls(rawValue: CONFINE_SPECIAL_FILES)
    public static let network = Calls(rawValue: CONFINE_NETWORK)
    public static let machineCode = Calls(rawValue: CONFINE_MACHINE_CODE)
  }

  static let command = "__child"

  let name: String
  private let calls: Calls
  private let capabilities: Capabilities
  private let prepare: @Sendable () -> Void
  let serve: @Sendable (Channel) throws -> Void

  /// - Parameters:
  ///   - name: at most 8 bytes; the process is `aether-NAME`.
  ///   - prepare: loads libraries and their settings while files can be reached. Must not start a thread.
  ///   - serve: the process exits when it returns.
  public init(
    _ name: String, calls: Calls = [], capabilities: Capabilities = [], prepare: @escaping @Sendable () -> Void = {},
    serve: @escaping @Sendable (Channel) throws -> Void
  ) {
    self.name = name
    self.calls = calls
    self.capabilities = capabilities
    self.prepare = prepare
    self.serve = serve
  }

  /// The first thing that a program with children calls. In one of them, it does not return.
  public static func enter(among roles: [Role]) {
    let words = CommandLine.arguments
    guard words.count > 2, words[1] == command else { return Child.areProcesses.store(true, ordering: .relaxed) }
    do {
      guard let role = roles.first(where: { $0.name == words[2] }) else { throw ChildError("unknown role") }
      try role.confine(to: words.dropFirst(3))
      try role.serve(Channel(Descriptor(owning: CONFINE_CHANNEL)))
      _exit(0)
    } catch {
      report("\(error)")
      _exit(1)
    }
  }

  /// To the log of the daemon.
  private static func report(_ text: String) { write(STDERR_FILENO, text, text.utf8.count) }

  /// - Parameter paths: writable ones, `--`, and readable ones.
  private func confine(to paths: ArraySlice<String>) throws(SystemError) {
    confine_begin("aether-" + name)
    prepare()
    let writableCount = paths.prefix { $0 != "--" }.count
    let status = withVector(paths.filter { $0 != "--" }) { confine_files($0, Int32(writableCount)) }
    if status != 0 {
      let error = SystemError("mount", "its own root", errno: -status)
      // Some containers and distributions forbid namespaces; a mere shortage must not open the files of root.
      guard geteuid() != 0 || [EPERM, EACCES, ENOSYS, EINVAL].contains(-status) else { throw error }
      Self.report("it is not kept from the daemon's files: \(error)")
    }
    let user = confine_user(capabilities.rawValue, calls.contains(.files) ? 1 : 0)
    guard user == 0 else { throw SystemError("setuid", errno: -user) }
    let filter = confine_calls(Int32(calls.rawValue))
    guard filter == 0 else { throw SystemError("seccomp", errno: -filter) }
  }
}

func withVector(_ words: [String], _ body: ([UnsafeMutablePointer<CChar>?]) -> Int32) -> Int32 {
  let vector = words.map { strdup($0) } + [nil]
  defer { for word in vector { free(word) } }
  return body(vector)
}
