import Arguments
import Net
import System

/// The paths of the CA certificate that clients are checked against, and of the server's certificate and key.
struct AuraeCertificates: Sendable {
  static let defaultFolder = "/etc/aurae/pki"

  var authority: String
  var server: String
  var key: String

  /// Uses Aurae's file names in `folder`.
  init(in folder: String) {
    authority = folder + "/ca.crt"
    server = folder + "/_signed.server.crt"
    key = folder + "/server.key"
  }
}

/// The flags of Aurae's `auraed`, and what they mean for this daemon.
public struct AuraedOptions: Sendable {
  public static let name = "auraed"

  /// The options that choose directories. Every command takes them, since it must find the files of a daemon that was
  /// started with them.
  public static let folderOptions: [Option] = [
    .value(
      "runtime-dir", nil, "DIR", "Keep runtime files in DIR/aether, and Aurae's socket in DIR", completion: .directories
    ),
    .value("library-dir", nil, "DIR", "The same as --root DIR/aether", completion: .directories),
  ]

  /// The options that only the `auraed` command has.
  public static let auraedOptions: [Option] = [
    .value("socket", "s", "ADDRESS", "Socket path or ADDRESS:PORT [default: /var/run/aurae/aurae.sock]"),
    .value(
      "ca-crt", nil, "FILE", "CA whose clients are administrators [default: \(defaultCertificates.authority)]",
      completion: .files),
    .value(
      "server-crt", nil, "FILE", "Server certificate [default: \(defaultCertificates.server)]", completion: .files),
    .value("server-key", nil, "FILE", "Its key [default: \(defaultCertificates.key)]", completion: .files),
    Option.flag("verbose", "v", "The same as --log-level trace").aliased("ritz"),
    .flag("nested", nil, "Run inside or beside another daemon: no TLS, no TCP port, and workloads stop on exit"),
  ]

  /// The short forms of ``folderOptions``. Only `auraed` has them, because `-l` means `--listen` in other commands.
  private static let shortFolderOptions: [Option] = [
    .value("runtime-dir", "r", "DIR", "Short form of the common option", completion: .directories),
    .value("library-dir", "l", "DIR", "Short form of the common option", completion: .directories),
  ]

  private static let defaultCertificates = AuraeCertificates(in: AuraeCertificates.defaultFolder)

  private let arguments: ParsedArguments

  /// Returns `nil` if the arguments belong to a command other than `auraed`.
  public init?(_ arguments: ParsedArguments) {
    guard arguments.path.last == Self.name else { return nil }
    self.arguments = arguments
  }

  // MARK: The command

  /// Returns the `auraed` command.
  ///
  /// - Parameter runOptions: The options of `aetherd run`. They lose their short forms, and those that `auraed`
  ///   replaces are left out.
  public static func command(
    adding runOptions: [Option], run: @escaping @Sendable (ParsedArguments) async throws -> Int32
  ) -> Command {
    let replaced = AuraeSettings.options.map(\.name) + ["guest"]
    var others = runOptions.filter { !replaced.contains($0.name) }
    for index in others.indices { others[index].short = nil }
    return Command(
      name, "Run the daemon with the flags and defaults of Aurae's auraed",
      discussion: """
        The word auraed can be left out before one of auraed's flags, as in `aetherd --socket '[::]:8080'`,
        and when this program is called through a link named auraed.
        """, options: auraedOptions + shortFolderOptions + others, run: run)
  }

  /// Returns whether a command line that names no command should run `auraed`.
  public static func isImplied(by commandLine: [String], _ program: Command, isCalledAuraed: Bool) -> Bool {
    func isOption(_ word: String, of candidates: [Option]) -> Bool {
      candidates.contains { option in
        let isLong = ([option.name] + option.aliases).contains { word.prefix { $0 != "=" } == "--\($0)" }
        return isLong || option.short.map { word.hasPrefix("-\($0)") } == true
      }
    }
    // Global options may come before a command. Each of them takes a value.
    var rest = commandLine[...]
    while let word = rest.first, isOption(word, of: program.options) {
      let hasValue = word.hasPrefix("--") ? word.contains("=") : word.count > 2
      rest = rest.dropFirst(hasValue ? 1 : 2)
    }
    if let next = rest.first, !next.hasPrefix("-") || ["--version", "-V"].contains(next) { return false }
    return isCalledAuraed || commandLine.contains { isOption($0, of: auraedOptions + shortFolderOptions) }
  }

  /// Throws if options are empty, contradict each other, or name a socket that cannot be used.
  public static func validate(_ arguments: ParsedArguments) throws(UsageError) {
    func usageError(_ message: String) -> UsageError { UsageError(message, path: arguments.path) }
    for option in folderOptions + auraedOptions where arguments.value(option.name) == "" {
      throw usageError("--\(option.name) is empty")
    }
    for (one, other) in [("root", "library-dir"), ("verbose", "log-level")]
    where arguments.isGiven(one) && arguments.isGiven(other) {
      throw usageError("--\(one) and --\(other) set the same thing; give one of them")
    }
    guard let auraed = AuraedOptions(arguments) else { return }
    let isPath = auraed.socket.hasPrefix("/")
    if auraed.isNested, !isPath {
      throw usageError("--socket is \(auraed.socket), but --nested has no TLS; accepted: the path of a Unix socket")
    }
    if isPath, auraed.socket.utf8.count > SocketAddress.unixPathBytesMax {
      throw usageError(
        "--socket is \(auraed.socket.prefix(200)); accepted: an absolute path of up to "
          + "\(SocketAddress.unixPathBytesMax) bytes, or ADDRESS:PORT such as [::]:8080")
    }
  }

  // MARK: Directories

  /// Returns the directory that replaces `--root`, or `nil` if the options choose none.
  ///
  /// It is a subdirectory of the library directory, because the library directory holds the images of VMs, and
  /// workloads cannot use the daemon's own directories.
  ///
  /// - Parameter defaultRoot: The state directory that is used when no option is given.
  public static func root(_ arguments: ParsedArguments, defaultRoot: String) -> String? {
    let root = arguments.value("library-dir").map { absolute($0) + "/aether" }
    guard let suffix = AuraedOptions(arguments)?.nestedSuffix else { return root }
    return (root ?? defaultRoot) + suffix
  }

  /// The daemon's runtime directory, if `--runtime-dir` chooses one.
  public static func runtime(_ arguments: ParsedArguments) -> String? {
    runtimeFolder(arguments).map { $0 + "/aether" + (AuraedOptions(arguments)?.nestedSuffix ?? "") }
  }

  /// Returns the value of `--runtime-dir` as an absolute path.
  static func runtimeFolder(_ arguments: ParsedArguments) -> String? { arguments.value("runtime-dir").map(absolute) }

  /// The suffix for the directories of a nested daemon. Aurae gives a nested daemon the directories of the outer one,
  /// so only its socket tells them apart.
  private var nestedSuffix: String? {
    isNested ? "-" + String(UInt32(truncatingIfNeeded: CellTranslation.hash(socket)), radix: 16) : nil
  }

  /// Returns the path in absolute, normalized form. Each path needs one spelling, since the state directory names the
  /// daemon's cgroup.
  private static func absolute(_ path: String) -> String {
    let absolutePath = path.hasPrefix("/") ? path : Files.resolved(".") + "/" + path
    return "/" + absolutePath.split(separator: "/").filter { $0 != "." }.joined(separator: "/")
  }

  // MARK: Settings

  public var isNested: Bool { arguments.flag("nested") }
  public var isVerbose: Bool { arguments.flag("verbose") }

  /// A warning about certificates that a nested daemon ignores. They are not an error, because Aurae passes them to
  /// nested daemons.
  public var warning: String? {
    let unused = ["ca-crt", "server-crt", "server-key"].filter(arguments.isGiven).map { "--" + $0 }
    guard isNested, !unused.isEmpty else { return nil }
    return "--nested serves without TLS, and does not use \(unused.joined(separator: ", "))"
  }

  /// Whether ``socket`` overrides the setting `aurae.listen`.
  var choosesSocket: Bool { isNested || arguments.isGiven("socket") || arguments.isGiven("runtime-dir") }

  /// The address to listen on: an absolute path, or `ADDRESS:PORT`.
  var socket: String {
    guard let given = arguments.value("socket") else {
      let belowRoot = arguments.value("root").map { Self.absolute($0) + "/run" }
      return (Self.runtimeFolder(arguments) ?? belowRoot ?? "/var/run/aurae") + "/aurae.sock"
    }
    // As for auraed, whatever is not an IP address with a port is a path.
    let isAddress = !given.hasPrefix("unix:") && (try? SocketAddress(parsing: given)) != nil
    return isAddress ? given : Self.absolute(given)
  }

  /// Returns the certificate files. Flags override the files in `folder`.
  ///
  /// - Parameter folder: The value of the setting `aurae.pki`.
  func certificates(in folder: String?) -> AuraeCertificates {
    var files = folder.map(AuraeCertificates.init(in:)) ?? Self.defaultCertificates
    files.authority = arguments.value("ca-crt").map(Self.absolute) ?? files.authority
    files.server = arguments.value("server-crt").map(Self.absolute) ?? files.server
    files.key = arguments.value("server-key").map(Self.absolute) ?? files.key
    return files
  }
}
