import Bytes
import Crypto
import Dialer
import Glibc
import JSON
import Linux
import Model
import Node
import Synchronization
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

  /// The environment variables that a secret may set.
  public static let variables = [
    "RESTIC_PASSWORD", "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", "AWS_DEFAULT_REGION",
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

  public static func isRemote(_ repository: String) -> Bool { ["s3:", "sftp:"].contains(where: repository.hasPrefix) }

  /// Returns a client for a worker's own repository, with a password from which the worker cannot derive that of the
  /// control plane.
  public func forWorker(_ name: String) -> Restic {
    var worker = self
    worker.repository += "/nodes/" + name
    worker.environment["RESTIC_PASSWORD"] = Hex.encode(
      hmacSHA256(name.utf8, key: Secret(Array(environment["RESTIC_PASSWORD", default: ""].utf8))))
    return worker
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
    guard repository.hasPrefix("s3:") else { return variables }
    let endpoint = String(repository.dropFirst("s3:".count))
    do {
      let proxy = try await Dialer.shared.proxyURL(for: endpoint.contains("://") ? endpoint : "https://" + endpoint)
      for name in ["HTTP_PROXY", "HTTPS_PROXY"] { variables[name] = proxy }
    } catch { throw APIError(.failedPrecondition, error.description) }
    return variables
  }

  /// Runs a restic command. Cancelling the task interrupts restic, which then removes its lock.
  ///
  /// - Parameter accepted: An exit status that counts as success if restic has named the files that it skipped.
  /// - Returns: The lines of JSON that restic has printed, except for those about its progress.
  @discardableResult
  public func run(
    _ arguments: [String], accepting accepted: Int32 = 0, progress: @escaping @Sendable (JSON) -> Void = { _ in }
  ) async throws -> [JSON] {
    guard let program = ChildProgram.path("restic") else {
      throw APIError(.failedPrecondition, "restic is not installed: apt install restic")
    }
    let command =
      [
        "setpriv", "--pdeathsig", "INT", program, "--repo=" + repository,
        cache.map { "--cache-dir=" + $0 } ?? "--no-cache",
      ]
      + options.map { "--option=" + $0 } + arguments
    let home = getpwuid(geteuid()).map { String(cString: $0.pointee.pw_dir) } ?? "/"
    let outbound = try await outboundVariables()
    let variables = ["PATH": "/usr/local/bin:/usr/bin:/bin", "HOME": home, "RESTIC_PROGRESS_FPS": "1"]
      .merging(outbound) { $1 }.merging(environment) { $1 }
    return try await Cancellation.onThread { cancellation in
      let child = try ChildProgram(command, environment: variables)
      var lines: [JSON] = []
      var errors: [String] = []
      var interruptedAt: ContinuousClock.Instant?
      let exit = child.finish { line, isError in
        if let json = try? JSON.parse(line, limits: JSONLimits(depthMax: 128, sizeMax: 1 << 30)) {
          if json["message_type"] == "status" { progress(json) } else { lines.append(json) }
          if let message = json["message"]?.stringValue, isError { errors.append(message) }
        } else if isError, !line.isEmpty {
          errors = errors.suffix(5) + [String(decoding: line.prefix(400), as: UTF8.self)]
        }
      } onTick: {
        guard cancellation.isRequested else { return }
        if interruptedAt == nil { child.send(signal: SIGINT) }
        interruptedAt = interruptedAt ?? .now
        if let interruptedAt, .now - interruptedAt > .seconds(3) { child.send(signal: SIGKILL) }
      }
      try cancellation.check()
      // Skipped files are accepted only if they are known by name.
      let hasNamedSkippedFiles = lines.contains { $0["message_type"] == "error" }
      guard exit == .code(0) || (exit == .code(accepted) && hasNamedSkippedFiles) else {
        let text = errors.isEmpty ? "it was killed" : errors.joined(separator: " ")
        // restic 0.14 has no separate exit statuses for these causes.
        var cause: APIError.Cause?
        if text.contains("Is there a repository") {
          cause = .neverCreated
        } else if text.contains("no space left") {
          cause = .diskFull
        }
        throw APIError(.unavailable, "restic \(arguments[0]): \(text)", cause: cause)
      }
      return lines
    }
  }
}

/// Tells blocking work that its task has been cancelled.
public final class Cancellation: Sendable {
  private let flag = Atomic(false)

  public var isRequested: Bool { flag.load(ordering: .relaxed) }
  public func check() throws { if isRequested { throw CancellationError() } }

  /// Runs `work` on a thread of its own, with a flag that is set when the calling task is cancelled.
  public static func onThread<Value: Sendable>(_ work: @escaping @Sendable (Cancellation) throws -> Value) async throws
    -> Value
  {
    try Task.checkCancellation()
    let cancellation = Cancellation()
    return try await withTaskCancellationHandler {
      try await Thread.attempt(name: "backup") { try work(cancellation) }
    } onCancel: {
      cancellation.flag.store(true, ordering: .relaxed)
    }
  }
}

extension JSON {
  public init(texts: some Sequence<String>) { self = .array(texts.map(JSON.string)) }
  init(texts: [String: String]) { self = .object(JSONObject(texts.map { ($0.key, .string($0.value)) })) }

  /// The items of an array of strings, or `nil` for any other value.
  var strings: [String]? {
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
