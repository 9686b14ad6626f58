import System
import Glibc
import HTTP
import JSON
import Model
import YAML

/// A daemon with the credentials for it: an entry of `~/.aether/config.yaml`.
public struct Context: Sendable, Equatable {
  public var name: String
  /// `https://ADDRESS:PORT`, or `unix:///PATH` of a socket.
  public var server: String
  /// The certificate authority of the daemon, as PEM or the path of a file; `nil`: the system's certificate
  /// authorities.
  public var authority: String?
  public var token: String?
  /// Requests a new token for this user from the development issuer when the old one has expired.
  public var developmentUser: String?
  /// Requests administrator rights from the development issuer.
  public var isDevelopmentAdministrator = false

  /// The socket of a daemon on this machine.
  public var socketPath: String? {
    server.hasPrefix(LocalDaemon.scheme) ? String(server.dropFirst(LocalDaemon.scheme.count)) : nil
  }
  /// The reason why the socket's permissions deny access, if they do.
  public var refusal: APIError? {
    guard let path = socketPath, access(path, W_OK) != 0, errno == EACCES else { return nil }
    return LocalDaemon.refusal(path)
  }
  /// Whether the account identifies the caller, which it does for administrators only.
  public var isLocalAdministrator: Bool { socketPath != nil && token == nil }
  /// The server without the user name and password that a saved context may have in its URL.
  public var printableServer: String {
    guard socketPath == nil, var url = AbsoluteURL(server) else { return server }
    url.userInfo = nil
    return url.description
  }
  /// The URL to which paths are appended.
  public var baseURL: String { socketPath == nil ? server : "http://localhost" }
  /// The user according to the context, without asking the daemon.
  public var user: String? { developmentUser ?? token.flatMap { APIClient.claims(of: $0)?["sub"]?.stringValue } }
  static let systemAuthorities = "/etc/ssl/certs/ca-certificates.crt"
  public var authorityIsText: Bool { authority?.hasPrefix("-----BEGIN") == true }
}

/// The file `~/.aether/config.yaml` (or the one in `AETHER_CONFIG`): contexts, and the current one. Mode 0600, since it
/// contains tokens.
public struct ContextFile: Sendable, Equatable {
  public var current: String?
  public var contexts: [Context] = []

  public static var path: String {
    if let path = getenv("AETHER_CONFIG") { return String(cString: path) }
    return (LocalDaemon.home ?? ".") + "/.aether/config.yaml"
  }

  public static func load() throws -> ContextFile {
    guard let bytes = try File.read(path, mustExist: false) else { return ContextFile() }
    do {
      guard let document = try YAML.parse(bytes).first, !document.value.isNull else { return ContextFile() }
      return try ContextFile(document.value)
    } catch let error as YAMLError {
      throw APIError(.invalid, "\(path):\(error)")
    } catch let error as APIError {
      throw APIError(.invalid, "\(path): \(error.message)")
    }
  }

  private init() {}

  private init(_ json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "")
    current = try reader.optionalString("current")
    for (index, item) in try reader.array("contexts").enumerated() {
      var inner = try FieldReader(item, path: "contexts[\(index)]")
      contexts.append(
        Context(
          name: try inner.string("name"), server: try inner.string("server"),
          authority: try inner.optionalString("authority"), token: try inner.optionalString("token"),
          developmentUser: try inner.optionalString("developmentUser"),
          isDevelopmentAdministrator: try inner.optionalBool("developmentAdmin") ?? false))
      try inner.refuseUnknown()
    }
    try reader.refuseUnknown()
  }

  /// Reads the file, changes it and writes it back, while other commands wait for their turn.
  ///
  /// If the file is a symbolic link, as with dotfiles in a repository, its target is written.
  public static func update(_ change: (inout ContextFile) throws -> Void) throws {
    let target = Files.resolved(path)
    let folder = File.folder(of: target)
    try File.makePrivateFolder(folder)
    // The lock is on the folder, because the file is replaced. On a file system without locks, the last writer wins.
    let lock = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { if lock >= 0 { close(lock) } }
    while flock(lock, LOCK_EX) != 0, errno == EINTR {}
    var file = try load()
    try change(&file)
    try file.save(to: target)
  }

  private func save(to path: String) throws {
    let items = contexts.map { context -> JSON in
      var item: JSONObject = ["name": .string(context.name), "server": .string(context.server)]
      if let authority = context.authority { item["authority"] = .string(authority) }
      if let token = context.token { item["token"] = .string(token) }
      if let user = context.developmentUser { item["developmentUser"] = .string(user) }
      if context.isDevelopmentAdministrator { item["developmentAdmin"] = true }
      return .object(item)
    }
    let json: JSON = ["current": current.map { .string($0) } ?? .null, "contexts": .array(items)]
    try File.writePrivately(Array(YAML.text(json).utf8), to: path)
  }

  /// The context `name`, or the current one.
  public func require(_ name: String?) throws(APIError) -> Context {
    guard let wanted = name ?? current else {
      throw APIError(.invalid, "no context is set; create one with `aether login`")
    }
    guard let context = contexts.first(where: { $0.name == wanted }) else {
      let names = contexts.map(\.name).joined(separator: ", ")
      throw APIError(.invalid, "unknown context \"\(wanted)\"; accepted: \(names.isEmpty ? "none" : names)")
    }
    return context
  }

  /// The CA that was saved for the same server, preferably under the same name.
  func authority(for context: Context) -> String? {
    let known = contexts.filter { $0.server == context.server && $0.authority != nil }
    return (known.first { $0.name == context.name } ?? known.first)?.authority
  }

  public mutating func put(_ context: Context) {
    if let index = contexts.firstIndex(where: { $0.name == context.name }) {
      contexts[index] = context
    } else {
      contexts.append(context)
    }
  }
}

/// Files that the command line reads and writes.
public enum File {
  public static let sizeMax = 16 << 20

  /// The absolute form of a path.
  public static func absolute(_ path: String) throws(APIError) -> String {
    if path.hasPrefix("/") { return path }
    guard let directory = getcwd(nil, 0) else {
      throw APIError(.invalid, "\(path) is relative, but the working directory no longer exists")
    }
    defer { free(directory) }
    return String(cString: directory) + "/" + path
  }

  /// - Returns: `nil` if the file does not exist and is optional.
  public static func read(
    _ path: String, mustExist: Bool = true, sizeMax: Int = File.sizeMax
  ) throws(APIError) -> [UInt8]? {
    let descriptor = path == "-" ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else {
      if errno == ENOENT && !mustExist { return nil }
      throw APIError(.invalid, "\(path): \(String(cString: strerror(errno)))")
    }
    defer { if path != "-" { close(descriptor) } }
    var bytes: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 65_536)
    while true {
      let count = Glibc.read(descriptor, &chunk, chunk.count)
      if count < 0 && errno == EINTR { continue }
      guard count >= 0 else { throw APIError(.invalid, "\(path): \(String(cString: strerror(errno)))") }
      if count == 0 { break }
      bytes += chunk[..<count]
      guard bytes.count <= sizeMax else { throw APIError(.tooLarge, "\(path) is larger than \(sizeMax) bytes") }
    }
    return bytes
  }

  /// Writes a file that everyone can read.
  public static func write(_ bytes: [UInt8], to path: String) throws(APIError) {
    func failure() -> APIError { APIError(.invalid, "\(path): \(String(cString: strerror(errno)))") }
    let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { throw failure() }
    var offset = 0
    while offset < bytes.count {
      let count = bytes.withUnsafeBytes {
        Glibc.write(descriptor, $0.baseAddress?.advanced(by: offset), $0.count - offset)
      }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else {
        defer { close(descriptor) }
        throw failure()
      }
      offset += count
    }
    guard close(descriptor) == 0 else { throw failure() }
  }

  /// Replaces a file atomically, readable by its owner only; creates its directory.
  public static func writePrivately(_ bytes: [UInt8], to path: String) throws(APIError) {
    try makePrivateFolder(folder(of: path))
    do throws(SystemError) {
      try Files.replace(path, with: bytes, mode: 0o600, durable: true, suffix: ".\(getpid())")
    } catch { throw APIError(.invalid, error.description) }
    try giveToSudoUser(path)
  }

  static func folder(of path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  /// Creates a directory that only its owner can open, unless it exists.
  static func makePrivateFolder(_ path: String) throws(APIError) {
    if mkdir(path, 0o700) == 0 { return try giveToSudoUser(path) }
    guard errno == EEXIST else { throw APIError(.invalid, "\(path): \(String(cString: strerror(errno)))") }
  }

  /// Makes the user who ran sudo the owner of a new file in their own directory. With `sudo -E`, it would otherwise
  /// belong to root, and none of their later commands could read it.
  private static func giveToSudoUser(_ path: String) throws(APIError) {
    guard geteuid() == 0, let user = getenv("SUDO_UID").flatMap({ uid_t(String(cString: $0)) }) else { return }
    var parent = stat()
    guard stat(folder(of: path), &parent) == 0, parent.st_uid == user else { return }
    guard lchown(path, user, parent.st_gid) == 0 else {
      throw APIError(.invalid, "\(path): \(String(cString: strerror(errno)))")
    }
  }
}
