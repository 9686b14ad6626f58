import Arguments
import Async
import Client
import HTTPClient
import Model

/// Prints the logs of several processes, merged by time, each line with the name of its process. Each log has its own
/// request, so that it resumes exactly after a lost connection, and a node that is down does not hide the others.
public struct MergedOutput: Sendable {
  public struct Log: Hashable, Sendable {
    public let name: String
    let route: String

    public init(name: String, route: String) {
      self.name = name
      self.route = route
    }
  }

  /// The errors of a log that may be readable later.
  private static let transientErrors: Set<APIError.Code> = [.notFound, .failedPrecondition, .unavailable]

  private let options: LogOptions
  private let client: APIClient

  public init(_ arguments: ParsedArguments, _ client: APIClient) throws {
    options = try LogOptions(arguments)
    self.client = client
  }

  /// Prints the logs, and follows them if the options ask for that.
  ///
  /// - Parameter list: Returns the current logs while following, or `nil` once their workload is deleted.
  public func print(_ logs: [Log], list: () async throws -> [Log]?) async throws {
    let cursors = Monitor(Dictionary(logs.map { ($0, options.cursor(for: $0.name)) }) { $1 })
    let hasHistory = !options.follows || !options.start.contains("tail=0")
    let failures = hasHistory ? try await printHistory(of: logs, cursors) : []
    if options.follows { return try await follow(logs, after: cursors.value, list: list) }
    if let unreachable = failures.first(where: { $0.code == .unavailable }) { throw unreachable }
    if options.isPrevious, failures.count == logs.count {
      throw APIError(.failedPrecondition, "there is no previous log: no run of these processes has ended")
    }
  }

  /// Prints the existing lines, and stores in `cursors` where each log has ended.
  ///
  /// - Returns: The errors of the logs that could not be read.
  private func printHistory(of logs: [Log], _ cursors: Monitor<[Log: LogCursor]>) async throws -> [APIError] {
    let failures = Monitor<[APIError]>([])
    var filter = options.filter
    for first in stride(from: 0, to: logs.count, by: LogMerge.logsMax) {
      let histories = logs.dropFirst(first).prefix(LogMerge.logsMax).map { log -> LogMerge.Log in
        { emit in
          var cursor = options.cursor(for: log.name)
          cursor.skipsUnfinished = options.follows
          defer { cursors.update { $0[log] = cursor } }
          do {
            let response = try await options.open(log.route + "?", options.start + ["timestamps=true"], client)
            for try await chunk in response.body { try await emit(cursor.take(chunk)) }
            try await emit(cursor.rest())
          } catch let error as APIError where Self.transientErrors.contains(error.code) {
            failures.update { $0.append(error) }
          } catch is HTTPClientError where options.follows {
            // Following resumes where this request has ended.
          }
        }
      }
      try await LogMerge.run(histories) { try Output.write(filter?.plain($0) ?? $0) }
    }
    try Output.write(filter?.end() ?? [])
    return failures.value
  }

  /// Follows the logs until their workload is deleted. Logs that appear later are printed from their beginning.
  private func follow(_ initialLogs: [Log], after cursors: [Log: LogCursor], list: () async throws -> [Log]?)
    async throws
  {
    let listed = Monitor(Set(initialLogs))
    var cursors = cursors
    var followed: Set<Log> = []
    try await withThrowingDiscardingTaskGroup { group in
      // The failure of one log cancels the group.
      while !group.isCancelled {
        followed.formIntersection(listed.value)
        for log in listed.value where followed.insert(log).inserted {
          let cursor = cursors.removeValue(forKey: log)
          group.addTask { try await follow(log, after: cursor, while: listed) }
        }
        try await Task.sleep(for: .seconds(1))
        let currentLogs: [Log]?
        // A failure is retried, since the daemon may be down.
        do { currentLogs = try await list() } catch { continue }
        listed.update { $0 = Set(currentLogs ?? []) }
        // Each log ends with its process.
        if currentLogs == nil { return }
      }
    }
  }

  /// Follows one log for as long as it is listed.
  ///
  /// - Parameter cursor: The position to resume from, or `nil` for a new log.
  private func follow(_ log: Log, after cursor: LogCursor?, while listed: Monitor<Set<Log>>) async throws {
    var options = options
    if cursor == nil { options.start = [] }
    var followed = FollowedLog(
      client: client, path: log.route + "?", options: options, cursor: cursor ?? options.cursor(for: log.name))
    // A process that is declared may not have started yet.
    while listed.value.contains(log) {
      do {
        return try await followed.run()
      } catch let error as APIError where Self.transientErrors.contains(error.code) {
        try await Task.sleep(for: .seconds(1))
      }
    }
  }
}
