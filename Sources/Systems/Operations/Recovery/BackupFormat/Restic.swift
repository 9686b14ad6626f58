import Async
import Bytes
import CLinux
import Crypto
import Dialer
import Glibc
import JSON
import Linux
import Model
import Node
import System

/// Runs restic 0.14 or later on one repository.
public struct Restic: Sendable {
  /// Receives a line of progress for the user.
  public typealias ProgressHandler = @Sendable (String) -> Void

  public var repository: String
  /// The environment variables for restic, with `RESTIC_PASSWORD` and the credentials of the storage.
  public var environment: [String: String]
  /// The values for restic's `--option`.
  public var options: [String]
  /// The folder of restic's cache, or `nil` to use none.
  public var cache: String?
  /// How long a command waits while another process has locked the repository, or `nil` to wait until it is cancelled.
  public var lockTimeout: Duration?
  /// Receives the reasons for which a command is delayed, each as a line that begins with ``warningPrefix``.
  public var onWarning: ProgressHandler = { _ in }

  /// The start of a line of progress that tells of a difficulty.
  public static let warningPrefix = "warning: "
  /// restic repeats a reason for every file that it retries, so at most one is reported in this time.
  private static let warningInterval = Duration.seconds(10)

  public init(repository: String, environment: [String: String], options: [String]) {
    self.repository = repository
    self.environment = environment
    self.options = options
  }

  public init?(_ json: JSON) {
    guard let repository = json["repository"]?.stringValue, let environment = json["environment"]?.stringsByName,
      let options = json["options"]?.strings
    else { return nil }
    self.init(repository: repository, environment: environment, options: options)
  }

  public var json: JSON {
    ["repository": .string(repository), "environment": JSON(texts: environment), "options": JSON(texts: options)]
  }

  /// The environment variables that a secret may set: the password, and the logins of all kinds of storage.
  public static let variables = [
    "RESTIC_PASSWORD", "RESTIC_REST_USERNAME", "RESTIC_REST_PASSWORD",
    "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_DEFAULT_REGION",
    "AZURE_ACCOUNT_NAME", "AZURE_ACCOUNT_KEY", "AZURE_ACCOUNT_SAS", "AZURE_ENDPOINT_SUFFIX", "AZURE_TENANT_ID",
    "AZURE_CLIENT_ID", "AZURE_CLIENT_SECRET",
    "B2_ACCOUNT_ID", "B2_ACCOUNT_KEY",
    "GOOGLE_PROJECT_ID", "GOOGLE_ACCESS_TOKEN", "GOOGLE_APPLICATION_CREDENTIALS",
    "OS_AUTH_URL", "OS_REGION_NAME", "OS_USERNAME", "OS_USER_ID", "OS_PASSWORD", "OS_TENANT_ID", "OS_TENANT_NAME",
    "OS_USER_DOMAIN_NAME", "OS_USER_DOMAIN_ID", "OS_PROJECT_NAME", "OS_PROJECT_DOMAIN_NAME", "OS_PROJECT_DOMAIN_ID",
    "OS_TRUST_ID", "OS_APPLICATION_CREDENTIAL_ID", "OS_APPLICATION_CREDENTIAL_NAME", "OS_APPLICATION_CREDENTIAL_SECRET",
    "OS_STORAGE_URL", "OS_AUTH_TOKEN", "ST_AUTH", "ST_USER", "ST_KEY", "SWIFT_DEFAULT_CONTAINER_POLICY",
  ]

  /// Returns a password as restic reads it from a file: without a byte order mark, and without white space around it.
  public static func trimmedSecret(_ bytes: [UInt8], of name: String) throws(APIError) -> String {
    var text = (String(validating: bytes, as: UTF8.self) ?? "").drop { $0.isWhitespace || $0 == "\u{FEFF}" }
    while text.last?.isWhitespace == true { text.removeLast() }
    guard !text.isEmpty, !text.utf8.contains(0) else {
      throw APIError(.failedPrecondition, "\(name) is empty, or is not text in UTF-8")
    }
    return String(text)
  }

  private var location: RepositoryLocation? { RepositoryLocation(repository) }
  /// The folder of the repository, if it is on this host.
  public var localFolder: String? { location?.localFolder }

  /// Returns a client for a worker's own repository, with a password from which the worker cannot derive that of the
  /// control plane.
  public func forWorker(_ name: String) -> Restic {
    var worker = self
    worker.repository = location?.ofWorker(name) ?? "\(repository)/nodes/\(name)"
    let password = environment["RESTIC_PASSWORD", default: ""]
    worker.environment["RESTIC_PASSWORD"] = Self.password(ofWorker: name, derivedFrom: password)
    return worker
  }

  /// Returns the password of a worker's repository, given that of the control plane.
  public static func password(ofWorker name: String, derivedFrom password: String) -> String {
    Hex.encode(hmacSHA256(name.utf8, key: Secret(Array(password.utf8))))
  }

  /// Replaces the repository's key for the password `previous` by one for this client's password.
  public func changePassword(from previous: String) async throws {
    let file = try Self.fileInMemory(with: environment["RESTIC_PASSWORD", default: ""])
    defer { close(file) }
    var old = self
    old.environment["RESTIC_PASSWORD"] = previous
    try await old.run(["key", "passwd", "--new-password-file=" + Self.path(ofDescriptor: file)])
  }

  /// Runs `restic backup` with these arguments, and reports its progress under the name `activity`.
  ///
  /// - Returns: restic's summary, and the paths that it could not read.
  public func store(_ arguments: [String], as activity: String, _ report: @escaping ProgressHandler) async throws -> (
    summary: JSON, unread: [String]
  ) {
    // restic exits with status 3 if some files could not be read.
    let lines = try await run(["backup", "--json"] + arguments, accepting: 3) { status in
      report("\(activity): \(status["bytes_done"].whole >> 20) of \(status["total_bytes"].whole >> 20) MiB")
    }
    guard let summary = lines.last(where: { $0["snapshot_id"] != nil }) else {
      throw APIError(.unavailable, "restic created no snapshot")
    }
    return (summary, lines.filter { $0["message_type"] == "error" }.map { $0["item"].text })
  }

  /// Returns the variables for the daemon's outbound CA, and for its proxy if the repository is reached through that.
  private func outboundVariables() async throws(APIError) -> [String: String] {
    var variables: [String: String] = [:]
    variables["SSL_CERT_FILE"] = Dialer.shared.authorities
    guard let endpoint = location?.endpoint(environment) else { return variables }
    // A rehearsal may read its repository.
    var dialer = Dialer.shared
    dialer.isOffline = false
    do {
      let proxy = try await dialer.proxyURL(for: endpoint)
      for name in ["HTTP_PROXY", "HTTPS_PROXY"] { variables[name] = proxy }
    } catch { throw APIError(.failedPrecondition, error.description) }
    return variables
  }

  /// Runs a restic command, and repeats it while the repository is locked. Cancelling the task interrupts restic, which
  /// then removes its own lock.
  ///
  /// - Parameter accepted: An exit status that counts as success if restic has named the files that it skipped.
  /// - Returns: The lines of JSON that restic has printed, except for those about its progress.
  @discardableResult
  public func run(
    _ arguments: [String], accepting accepted: Int32 = 0, progress: @escaping @Sendable (JSON) -> Void = { _ in }
  ) async throws -> [JSON] {
    let start = ContinuousClock.now
    var backoff = Backoff(first: .seconds(1), last: .seconds(10))
    while true {
      do {
        return try await runOnce(arguments, accepting: accepted, progress: progress)
      } catch let error as APIError where error.cause == .locked {
        if let lockTimeout, .now - start >= lockTimeout { throw error }
        onWarning(Self.warningPrefix + "waiting, since the " + Self.lockHolder(in: error.message))
        try await Task.sleep(for: backoff.next())
        // This removes only the locks whose process has ended, or that have not been renewed for half an hour.
        try await runOnce(["unlock"])
      }
    }
  }

  /// Returns the part of restic's error that says who has locked the repository.
  public static func lockHolder(in message: String) -> String {
    let start = message.firstRange(of: "repository is already locked")?.lowerBound ?? message.startIndex
    let end = message[start...].firstRange(of: " lock was created")?.lowerBound ?? message.endIndex
    return String(message[start..<end])
  }

  @discardableResult
  private func runOnce(
    _ arguments: [String], accepting accepted: Int32 = 0, progress: @escaping @Sendable (JSON) -> Void = { _ in }
  ) async throws -> [JSON] {
    guard let program = ChildProgram.path("restic") else {
      throw APIError(.failedPrecondition, "restic is not installed: apt install restic")
    }
    let home = getpwuid(geteuid()).map { String(cString: $0.pointee.pw_dir) } ?? "/"
    var variables = ["PATH": "/usr/local/bin:/usr/bin:/bin", "HOME": home, "RESTIC_PROGRESS_FPS": "1"]
    variables.merge(try await outboundVariables()) { $1 }
    variables.merge(environment) { $1 }
    // Everybody can read the arguments of a process, so a location with a password goes into the environment.
    variables["RESTIC_REPOSITORY"] = location?.withLogin(from: environment)
    let repositoryOption = variables["RESTIC_REPOSITORY"] == nil ? ["--repo=" + repository] : []
    let cacheOption = cache.map { "--cache-dir=" + $0 } ?? "--no-cache"
    let command =
      ["setpriv", "--pdeathsig", "INT", program, cacheOption] + repositoryOption + options.map { "--option=" + $0 }
      + arguments
    let keyFile = try Self.moveGoogleKeyToFile(in: &variables)
    defer { if let keyFile { close(keyFile) } }
    return try await Cancellation.onThread { [variables] cancellation in
      let child = try ChildProgram(command, environment: variables)
      let (output, exit) = watch(child, cancellation, progress: progress)
      try cancellation.check()
      if let failure = output.failure(of: arguments[0], exit: exit, accepting: accepted) { throw failure }
      return output.documents
    }
  }

  /// Reads restic's output until it exits, and interrupts it once the work is cancelled. It blocks.
  private func watch(_ child: ChildProgram, _ cancellation: Cancellation, progress: (JSON) -> Void) -> (
    ResticOutput, Pidfd.Exit?
  ) {
    var output = ResticOutput()
    var nextWarningAt = ContinuousClock.now
    var interruptedAt: ContinuousClock.Instant?
    let exit = child.finish { line, isError in
      switch output.take(line, isError: isError) {
      case .progress(let status): progress(status)
      case .retry(let reason) where .now >= nextWarningAt:
        nextWarningAt = .now + Self.warningInterval
        onWarning(Self.warningPrefix + "restic is retrying: " + reason)
      default: break
      }
    } onTick: {
      guard cancellation.isRequested else { return }
      if interruptedAt == nil { child.send(signal: SIGINT) }
      interruptedAt = interruptedAt ?? .now
      if let interruptedAt, .now - interruptedAt > .seconds(3) { child.send(signal: SIGKILL) }
    }
    return (output, exit)
  }

  /// Google's library expects the path of a key file, but a secret holds the key itself. This puts such a key into a
  /// file in memory.
  ///
  /// - Returns: The descriptor of that file, which must stay open while restic runs.
  private static func moveGoogleKeyToFile(in variables: inout [String: String]) throws -> Int32? {
    let name = "GOOGLE_APPLICATION_CREDENTIALS"
    guard let key = variables[name], key.hasPrefix("{") else { return nil }
    let file = try fileInMemory(with: key)
    variables[name] = path(ofDescriptor: file)
    return file
  }

  /// Returns the descriptor of a new file that holds a secret, and that is never on a disk.
  private static func fileInMemory(with secret: String) throws(SystemError) -> Int32 {
    let file = clinux_sealed_memory("key", secret, secret.utf8.count)
    guard file >= 0 else { throw SystemError("create", "a file in memory", errno: -file) }
    return file
  }

  /// Returns the path by which restic opens a file of this process.
  private static func path(ofDescriptor file: Int32) -> String { "/proc/\(getpid())/fd/\(file)" }
}

extension APIError {
  /// Whether restic could not open a repository with the password that it was given.
  public var isWrongPassword: Bool { message.contains("wrong password or no key found") }
}

extension JSON {
  public init(texts: some Sequence<String>) { self = .array(texts.map(JSON.string)) }
  init(texts: [String: String]) { self = .object(JSONObject(texts.map { ($0.key, .string($0.value)) })) }

  /// The items of an array of strings, or `nil` for any other value.
  package var strings: [String]? {
    guard let items = arrayValue else { return nil }
    let strings = items.compactMap(\.stringValue)
    return strings.count == items.count ? strings : nil
  }

  /// The members of an object whose values are all strings, or `nil` for any other value.
  var stringsByName: [String: String]? {
    guard let object = objectValue else { return nil }
    var strings: [String: String] = [:]
    for member in object.members {
      guard let string = member.value.stringValue else { return nil }
      strings[member.name] = string
    }
    return strings
  }
}
