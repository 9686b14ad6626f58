import AgentsSchema
import JSON
import Model

/// Waits for the start command of a sandbox's template, once after each boot or wake.
final class E2BStartCommand {
  private static let briefTimeout = Duration.seconds(45)

  /// The value of ``RuntimeMonitor/upSince`` for which the wait is over.
  private var awaitedStart: Timestamp?

  private let context: AgentContext
  private let declaration: Declaration
  private let monitor: RuntimeMonitor

  init(_ context: AgentContext, _ declaration: Declaration, _ monitor: RuntimeMonitor) {
    self.context = context
    self.declaration = declaration
    self.monitor = monitor
  }

  /// Waits until the template's ready command has succeeded.
  ///
  /// - Throws: The failure of the start command, to the first caller only.
  func waitUntilReady(_ lease: Lease, isolation: isolated (any Actor)? = #isolation) async throws {
    guard declaration.spec.fields.e2bProcess?.only(.start, .ready).object.isEmpty == false else { return }
    while awaitedStart != monitor.upSince {
      let start = monitor.upSince
      let answer = try await lease.run { try await lease.link.call(.get, "/startup") }
      if answer["isOver"] == true { awaitedStart = start }
      if let failure = answer["failure"]?.stringValue { throw APIError(.failedPrecondition, failure.printable(3000)) }
    }
  }

  /// Runs `wait` for a limited time, and only logs a failure. This is for a sandbox that has started before, whose
  /// files and other ports must stay within reach if the command now hangs or fails.
  func waitBriefly(
    isolation: isolated (any Actor)? = #isolation, _ wait: @escaping @Sendable () async throws -> Void
  ) async {
    let start = monitor.upSince
    guard declaration.spec.fields.e2bProcess != nil, awaitedStart != start else { return }
    do { try await within(Self.briefTimeout, nil, wait) } catch {
      guard !Task.isCancelled else { return }
      awaitedStart = start
      context.journal.add("its start command is not ready: \(error.reason)", level: "warn")
    }
  }
}
