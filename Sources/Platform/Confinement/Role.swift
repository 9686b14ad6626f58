import CConfinement
import Glibc
import Linux
import System

/// The job of a child of the daemon, and its permissions (docs/internals/children.md).
public struct Role: Sendable {
  /// Groups of system calls that a child may use in addition to those for memory, threads and the descriptors it was
  /// given.
  public struct Calls: OptionSet, Sendable {
    public let rawValue: Int
    public init(rawValue: Int) { self.rawValue = rawValue }

    public static let files = Calls(rawValue: CONFINE_FILES)
    /// The calls for links, named pipes, owners and extended attributes.
    public static let specialFiles = Calls(rawValue: CONFINE_SPECIAL_FILES)
    public static let network = Calls(rawValue: CONFINE_NETWORK)
    /// The calls that map executable memory.
    public static let machineCode = Calls(rawValue: CONFINE_MACHINE_CODE)
  }

  /// The first argument of the program when it is started as a child.
  static let command = "__child"

  let name: String
  private let calls: Calls
  private let capabilities: Capabilities
  private let prepare: @Sendable () -> Void
  let serve: @Sendable (Channel) throws -> Void

  /// - Parameters:
  ///   - name: A name of at most 8 bytes. The process is called `aether-NAME`.
  ///   - prepare: Loads libraries and their settings while all files are still reachable. It must not start a thread.
  ///   - serve: Does the child's job. The process exits when it returns.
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

  /// Runs the requested role and exits if this process was started as a child, and returns otherwise.
  ///
  /// A program that starts children must call this first.
  public static func enter(among roles: [Role]) {
    let arguments = CommandLine.arguments
    guard arguments.count > 2, arguments[1] == command else {
      return Child.usesProcesses.store(true, ordering: .relaxed)
    }
    do {
      guard let role = roles.first(where: { $0.name == arguments[2] }) else { throw ChildError("unknown role") }
      try role.confine(to: arguments.dropFirst(3))
      try role.serve(Channel(Descriptor(owning: CONFINE_CHANNEL)))
      _exit(0)
    } catch {
      report("\(error)")
      _exit(1)
    }
  }

  /// Writes to standard error, which the daemon copies to its log.
  private static func report(_ text: String) { write(STDERR_FILENO, text, text.utf8.count) }

  /// Restricts the files, the user and the system calls of this process.
  ///
  /// - Parameter paths: The writable paths, then `--`, then the readable paths.
  private func confine(to paths: ArraySlice<String>) throws(SystemError) {
    confine_begin("aether-" + name)
    prepare()
    let writableCount = paths.prefix { $0 != "--" }.count
    let status = withCStringArray(paths.filter { $0 != "--" }) { confine_files($0, Int32(writableCount)) }
    if status != 0 {
      let error = SystemError("mount", "its own root", errno: -status)
      // Some containers and distributions forbid namespaces, which is tolerated. Any other error, such as a shortage of
      // resources, must not leave root's files accessible.
      guard geteuid() != 0 || [EPERM, EACCES, ENOSYS, EINVAL].contains(-status) else { throw error }
      Self.report("it is not kept from the daemon's files: \(error)")
    }
    let userStatus = confine_user(capabilities.rawValue, calls.contains(.files) ? 1 : 0)
    guard userStatus == 0 else { throw SystemError("setuid", errno: -userStatus) }
    let filterStatus = confine_calls(Int32(calls.rawValue))
    guard filterStatus == 0 else { throw SystemError("seccomp", errno: -filterStatus) }
  }
}

/// Calls `body` with a null-terminated array of C strings, which are valid only during the call.
func withCStringArray(_ strings: [String], _ body: ([UnsafeMutablePointer<CChar>?]) -> Int32) -> Int32 {
  let pointers = strings.map { strdup($0) } + [nil]
  defer { for pointer in pointers { free(pointer) } }
  return body(pointers)
}
