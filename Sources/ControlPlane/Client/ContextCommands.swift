import Arguments
import CommonSchema
import Glibc
import JSON
import Model
import Version

/// Commands for contexts: which daemon to use, and as which user.
public enum ContextCommands {
  public static let all = [login.advising(registryAdvice), config, version]

  /// Answers those who type `docker login` with this program's name.
  private static let registryAdvice: KeyValuePairs<String, String> = [
    "\(Command.anyOperand) -u --username -p --password --password-stdin":
      "this command logs in to a daemon. For an image registry, use: "
      + "aether secret create NAME --registry HOST --username USER"
  ]

  public static let login = Command(
    "login", "Log in to a daemon: create or update a context, and test it",
    discussion: """
      Not needed for the local daemon: root and members of the aether group already have access.
      examples:
        aether login --server https://10.0.0.5:7443 --token -   paste a token from `aether user token`
        aether login --dev                                      a local daemon started with --dev-issuer
      For an image registry, use `aether secret create NAME --registry HOST --username USER`.
      """,
    options: [
      .value("token", nil, "FILE", "File with a token, or - for standard input", completion: .files),
      .value("token-file", nil, "FILE", "Alias for --token", completion: .files),
      .flag("dev", nil, "Get a token from the development issuer, and renew it when it expires"),
      .value("user", nil, "NAME", "User for the development issuer [default: the name of this account]"),
      .flag("admin", nil, "Request the admin role from the development issuer"),
      .value("timeout", nil, "TIME", "How long to wait for the daemon", default: "10s"),
    ]
  ) { arguments in
    let file = try ContextFile.load()
    let name = arguments.value("context") ?? "local"
    var context = Context(
      name: name, server: try APIClient.checked(arguments.value("server") ?? "https://127.0.0.1:7443"))
    let tokenFile = arguments.value("token") ?? arguments.value("token-file")
    if arguments.flag("dev") {
      guard tokenFile == nil else { throw UsageError("use either --dev or --token", path: arguments.path) }
      context.developmentUser = arguments.value("user") ?? LocalDaemon.developmentUser
      context.isDevelopmentAdministrator = arguments.flag("admin")
    } else if arguments.isGiven("user") || arguments.flag("admin") {
      throw UsageError("--user and --admin are for --dev; a token identifies its user", path: arguments.path)
    } else if let tokenFile {
      context.token = try token(tokenFile)
    } else if context.socketPath == nil {
      throw UsageError(
        "--token FILE is missing: a token of `aether user token`, or - to paste it (or --dev); "
          + "for an image registry, use aether secret create --registry", path: arguments.path)
    }
    if let path = arguments.value("ca") {
      context.authority = try File.absolute(path)
    } else if let authority = context.token.flatMap(APIClient.authority) {
      context.authority = authority
      if await hasPublicCertificate(context) { context.authority = nil }
    } else {
      // The daemon of this host may have been set up again since the last login.
      let local = arguments.isGiven("server") ? nil : LocalDaemon.authority()
      let isReadable = local.map { access($0, R_OK) == 0 } == true
      context.authority = isReadable ? local : file.authority(for: context) ?? local
    }
    let deadline = try Waiting.deadline(arguments)
    let candidate = context
    try await Waiting.poll(deadline) {
      do {
        _ = try await APIClient(candidate).open("GET", "/readyz", headers: ["accept": "*/*"])
        return (true, "")
      } catch let error as APIError where error.code == .storageFull {
        return (true, "")
      } catch let error as APIError where error.code == .unavailable {
        if candidate.server.hasPrefix("http:") {
          throw APIError(.unavailable, "\(candidate.server): \(error.message); aetherd uses HTTPS")
        }
        return (false, error.message)
      }
    }
    if let user = context.developmentUser { context.token = try await APIClient(context).developmentToken(user: user) }
    _ = try await APIClient(context).call("GET", "/v1/version")
    try ContextFile.update { file in
      file.put(context)
      file.current = name
    }
    try Output.write("context \(name): \(context.server)\(context.user.map { " as \($0)" } ?? "")\n")
    return 0
  }

  /// Whether the server has a certificate that this host's CAs have signed, as it does under a public name.
  private static func hasPublicCertificate(_ context: Context) async -> Bool {
    guard context.socketPath == nil, context.server.hasPrefix("https:") else { return false }
    let anonymous = Context(name: context.name, server: context.server)
    return (try? await APIClient(anonymous).open("GET", "/healthz", headers: ["accept": "*/*"])) != nil
  }

  /// - Parameter path: `-` for standard input, of which one line is read when it is a terminal.
  private static func token(_ path: String) throws -> String {
    var text: String
    if path.count > 60, path.split(separator: ".").count == 3, !path.contains("/") {
      // Not included in the message, because messages end up in logs and shell histories.
      throw APIError(.invalid, "--token expects a file, not the token itself; use --token - and paste it")
    }
    if path == "-", isatty(STDIN_FILENO) == 1 {
      text = try Terminal.secret("token: ")
    } else {
      text = String(decoding: try File.read(path) ?? [], as: UTF8.self)
    }
    text = text.filter { !$0.isWhitespace && $0 != "\"" && $0 != "'" }
    if text.hasPrefix("Bearer") { text.removeFirst("Bearer".count) }
    guard text.split(separator: ".", omittingEmptySubsequences: false).count == 3 else {
      let source = path == "-" ? "the input" : path
      throw APIError(
        .invalid, "\(source) is not a token; accepted: what `aether user token` prints, or a JWT of the issuer")
    }
    return text
  }

  public static let config = Command(
    "config", "Show and select contexts",
    subcommands: [
      Command("list", "List the contexts", options: [.json]) { arguments in
        let file = try ContextFile.load()
        var table = Table(["", "NAME", "SERVER", "USER"])
        for context in file.contexts {
          table.add([
            context.name == file.current ? "*" : " ", context.name, context.printableServer, context.user ?? "",
          ])
        }
        // Without the tokens.
        let items = file.contexts.map { context in
          JSON.null.with([
            "name": context.name.json, "server": context.printableServer.json, "user": context.user?.json,
            "current": .bool(context.name == file.current),
          ])
        }
        try Output.write(["items": .array(items)], arguments, or: table.text)
        return 0
      },
      Command(
        "use", "Set the context that commands use by default",
        operands: [Operand("NAME", "context name", completion: .dynamic("contexts"))]
      ) { arguments in
        try ContextFile.update { file in file.current = try file.require(arguments.operand("NAME")).name }
        return 0
      },
      Command(
        "delete", "Delete a context", operands: [Operand("NAME", "context name", completion: .dynamic("contexts"))]
      ) { arguments in
        try ContextFile.update { file in
          let name = try file.require(arguments.operand("NAME")).name
          file.contexts.removeAll { $0.name == name }
          if file.current == name { file.current = nil }
        }
        return 0
      },
      Command("path", "Print the path of the contexts file", options: [.json]) { arguments in
        try Output.write(["path": .string(ContextFile.path)], arguments, or: ContextFile.path + "\n")
        return 0
      },
    ])

  public static let version = Command("version", "Print the client and daemon versions", options: [.json]) {
    arguments in
    if !arguments.wantsJSON { try Output.write("aether \(Version.current)\n") }
    let answer = V1.Version(try await APIClient(arguments).call("GET", "/v1/version"))
    let missing = answer.features.filter { !$0.available }.map { "  without \($0.name): \($0.reason ?? "")\n" }
    try Output.write(
      answer.json.with(["clientVersion": .string(Version.current)]), arguments,
      or: "aetherd \(answer.version.nonEmpty ?? "unknown")\n" + missing.joined())
    return 0
  }
}

/// Input that must not be shown on the terminal.
public enum Terminal {
  private static let bytesMax = 64 << 10

  /// Reads one line from the terminal without echo. Not in canonical mode, which truncates lines after 4095 bytes.
  public static func secret(_ prompt: String) throws -> String {
    // What was typed before the prompt has been echoed, and is not meant as the secret.
    guard let mode = TerminalMode(discardsInput: true, { $0.c_lflag &= ~tcflag_t(ECHO | ICANON | ISIG) }) else {
      throw APIError(.invalid, "the terminal cannot be read")
    }
    defer { mode.restore() }
    try Output.write(Array(prompt.utf8), to: STDERR_FILENO)
    defer { try? Output.write([0x0A], to: STDERR_FILENO) }
    var bytes: [UInt8] = []
    var byte: UInt8 = 0
    while bytes.count < bytesMax {
      let count = read(STDIN_FILENO, &byte, 1)
      if count < 0, errno == EINTR { continue }
      // Ctrl-C is read as a byte, so that the terminal mode is always restored.
      if count == 1, byte == 0x03 { throw APIError(.invalid, "cancelled") }
      guard count == 1, byte != 0x0A, byte != 0x0D, byte != 0x04 else { break }
      edit(&bytes, with: byte)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Adds a typed byte to the line, or erases from it as the terminal does in canonical mode.
  private static func edit(_ line: inout [UInt8], with byte: UInt8) {
    switch byte {
    case 0x08, 0x7F:
      // Backspace removes a whole UTF-8 sequence, whose later bytes start with the bits 10.
      while let last = line.popLast(), last & 0xC0 == 0x80 {}
    case 0x15:
      // This is Ctrl-U.
      line = []
    default:
      line.append(byte)
    }
  }
}
