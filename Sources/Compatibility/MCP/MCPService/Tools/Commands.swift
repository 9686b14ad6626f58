import Async
import Bytes
import HTTPServer
import JSON
import Model
import Synchronization

/// What a command has written, and how it has ended.
struct CommandOutcome: Sendable {
  var stdout: Excerpt
  var stderr = Excerpt(head: 16 << 10, tail: 16 << 10)
  /// The last line of the response; `nil` if the time was up before.
  var exit: JSON?

  /// As shells report it.
  var code: Int64? { exit.map { $0["code"]?.integerValue ?? 128 &+ $0["signal"].whole } }
}

/// The tool `run`.
extension API {
  func run(_ arguments: JSON) async throws -> JSON {
    var query: Query = arguments["directory"].map { [("directory", $0.stringValue ?? "")] } ?? []
    for variable in arguments["environment"]?.objectValue?.members ?? [] {
      guard !variable.name.contains("=") else { throw APIError.invalid("arguments.environment", "has = in a name") }
      query.append(("env", "\(variable.name)=\(variable.value.stringValue ?? "")"))
    }
    let seconds = arguments["timeoutSeconds"].whole
    let outcome = try await shell(
      arguments["command"].text, in: target(arguments, for: .exec), query, input: Array(arguments["input"].text.utf8),
      keeping: Excerpt(head: 16 << 10, tail: 16 << 10), timeout: .seconds(seconds), reportsOutput: true)
    let late = "killed after \(seconds) s; raise timeoutSeconds, or run it in the background"
    return JSON.null.with([
      "exitCode": outcome.code.map(JSON.integer), "stdout": .string(outcome.stdout.text),
      "stderr": .string(outcome.stderr.text), "timedOut": .bool(outcome.code == nil),
      "truncated": .bool(outcome.stdout.isTruncated || outcome.stderr.isTruncated),
      "message": outcome.code == nil ? .string(late) : outcome.exit?["message"],
    ])
  }

  /// Runs a script. After the timeout or a cancellation it returns only when the command has been ended.
  ///
  /// - Parameter words: the script's `$1` and so on.
  func shell(
    _ script: String, _ words: [String] = [], in target: Target, _ query: Query = [], input: [UInt8] = [],
    keeping stdout: Excerpt, timeout: Duration, reportsOutput: Bool = false
  ) async throws -> CommandOutcome {
    progress.set("waiting for \(target)")
    let command: Query = (["sh", "-c", script, "sh"] + words).map { ("command", $0) }
    let response = try await send(
      .post, route(of: .exec, target), command + query, content: input, type: "application/octet-stream",
      accept: "application/x-ndjson")
    progress.set("running in \(target)")
    let collected = Mutex(CommandOutcome(stdout: stdout))
    // Within the process each piece is one line.
    let take: @Sendable ([UInt8]) throws -> Void = { piece in
      let line = try JSON.parse(piece)
      guard let encoded = (line["stdout"] ?? line["stderr"])?.stringValue else {
        return collected.withLock { $0.exit = line }
      }
      let bytes = try Base64.decode(encoded)
      collected.withLock { line["stdout"] == .none ? $0.stderr.append(bytes) : $0.stdout.append(bytes) }
      if reportsOutput, let last = bytes.suffix(200).split(separator: 10).last {
        progress.set(String(decoding: last, as: UTF8.self))
      }
    }
    let isInTime = try await withTimeout(timeout) { try await response.read(take) } != nil
    try Task.checkCancellation()
    var outcome = collected.withLock { $0 }
    if !isInTime { outcome.exit = .none }
    if let error = outcome.exit.flatMap(APIError.init(envelope:)) { throw error }
    return outcome
  }
}
