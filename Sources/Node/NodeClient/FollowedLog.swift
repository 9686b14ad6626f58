import Async
import Client
import HTTPClient
import Model
import Synchronization

/// `aether logs -f`: follows a log across lost connections and restarts of the daemon.
struct FollowedLog {
  /// Several logs may be printed at once, in whole lines.
  private static let output = Mutex(())

  let client: APIClient
  /// The path of the log, ending where a query parameter can be appended.
  let path: String
  var options: LogOptions
  var cursor: LogCursor

  /// Prints the log until the process has ended permanently or has been deleted. If the options do not follow, it
  /// prints only what the log has now.
  mutating func run() async throws {
    Output.endWithReader()
    var backoff = Backoff(first: .milliseconds(100), last: .seconds(5))
    var hasConnected = false
    while true {
      let start = cursor.resume().map { ["since=" + APIClient.segment($0)] } ?? options.start
      do {
        let response = try await options.open(path, ["follow=\(options.follows)", "timestamps=true"] + start, client)
        if hasConnected { Output.error("reconnected") }
        hasConnected = true
        for try await chunk in response.body {
          backoff.reset()
          try write(cursor.take(chunk))
        }
        try write(cursor.rest())
        return try Self.write(options.filter?.end() ?? [])
      } catch let error as HTTPClientError where options.follows {
        try Task.checkCancellation()
        Output.error("connection lost: \(error.message); retrying")
      } catch let error as APIError where hasConnected {
        switch error.code {
        // The process was deleted in the meantime.
        case .notFound: return
        // A cell that is being recreated has no log yet.
        case .unavailable, .rateLimited, .failedPrecondition: Output.error("\(error.message); retrying")
        default: throw error
        }
      }
      try await Task.sleep(for: backoff.next())
    }
  }

  private mutating func write(_ lines: [TimedLine]) throws(OutputFailure) {
    let bytes = lines.flatMap(\.bytes)
    try Self.write(options.filter?.plain(bytes) ?? bytes)
  }

  private static func write(_ bytes: [UInt8]) throws(OutputFailure) {
    try output.withLock { _ throws(OutputFailure) in try Output.write(bytes) }
  }
}
