import Arguments
import Async
import Client
import ComposeFormat
import ComposePlanning
import Dispatch
import Glibc
import Model

/// Implements `up` without `-d`: shows the output until all services have ended, or until a signal or an exit stops
/// them.
struct Foreground: Sendable {
  static let options: [Option] =
    [
      .flag("abort-on-container-exit", nil, "Stop all services when a container exits, and exit with its status"),
      .flag("abort-on-container-failure", nil, "The same, but only if it has failed"),
      .value("exit-code-from", nil, "SERVICE", "As --abort-on-container-exit, with the status of this service"),
      .value("attach", nil, "SERVICE", "Show only the output of this service", isRepeatable: true),
      .value("no-attach", nil, "SERVICE", "Do not show the output of this service", isRepeatable: true),
      .flag("attach-dependencies", nil, "Also show the output of the dependencies of the named services"),
      .flag("timestamps", nil, "Print a timestamp before each line"),
      .flag("watch", "w", "Update the services when their files change, as watch does"),
    ] + ServiceLogs.styleOptions
  /// The names of the options that cannot be used when the services run in the background.
  static let foregroundOnlyOptions = [
    "abort-on-container-exit", "abort-on-container-failure", "exit-code-from", "attach", "attach-dependencies", "watch",
  ]

  private let arguments: ParsedArguments
  private let attachedServices: [String]
  private let grace: Int64?
  private let abort: AbortOnExit?
  private let watch: ProjectWatch?

  /// Checks the options before anything is changed.
  init(_ project: Project, _ named: [String], _ arguments: ParsedArguments) throws {
    try arguments.refuse("abort-on-container-exit", with: "abort-on-container-failure")
    try arguments.refuse("attach", with: "attach-dependencies")
    if !project.findings.errors.isEmpty { try project.findings.check() }
    let all = arguments.flag("no-deps") && !named.isEmpty ? named : project.services.map(\.name)
    for option in ["exit-code-from", "attach"] {
      guard let unknown = arguments.all(option).first(where: { !all.contains($0) }) else { continue }
      throw UsageError("--\(option) is \"\(unknown)\"; accepted: \(all.joined(separator: ", "))", path: arguments.path)
    }
    let main = named.isEmpty || arguments.flag("attach-dependencies") ? all : named
    let wanted = arguments.all("attach").nonEmpty ?? main.filter { project.service($0)?["attach"]?.flag != false }
    self.arguments = arguments
    attachedServices = wanted.filter { !arguments.all("no-attach").contains($0) }
    grace = try arguments.graceSeconds()
    abort = AbortOnExit(arguments, watching: named.nonEmpty ?? attachedServices.nonEmpty ?? all)
    watch = arguments.flag("watch") ? try ProjectWatch(project, named, arguments) : nil
  }

  /// Starts the services and follows their output. The first SIGINT or SIGTERM stops the services, and a second one
  /// ends this program at once.
  ///
  /// - Returns: The exit status of the command.
  func run(_ steps: [Startup.Step], _ startup: Startup) async throws -> Int32 {
    let (signals, continuation) = AsyncStream.makeStream(of: Int32.self)
    // A signal that is already ignored stays ignored, as under nohup(1).
    let sources = [SIGINT, SIGTERM].filter { signal($0, SIG_IGN) == nil }.map { number in
      let source = DispatchSource.makeSignalSource(signal: number)
      source.setEventHandler {
        signal(number, SIG_DFL)
        continuation.yield(number)
      }
      source.resume()
      return source
    }
    defer { for source in sources { source.cancel() } }
    let status = Monitor<Int32>(0)
    let application = startup.application
    let services = steps.flatMap(\.services)
    var logs = ServiceLogs(application, attachedServices.nonEmpty ?? services, arguments, since: .now())
    logs.isSilent = attachedServices.isEmpty
    let receivedSignal: Int32? = try await race {
      for await number in signals { return number }
      return nil
    } against: { [logs] in
      try await logs.follow {
        let code = try await startServices(steps, startup)
        status.update { $0 = code }
      }
      return nil
    }
    guard let receivedSignal else { return status.value }
    try await application.stop(application.pods(), services: services, grace: grace)
    return 128 + receivedSignal
  }

  /// Starts the services, and then watches their files or waits for the abort, if the options ask for that.
  private func startServices(_ steps: [Startup.Step], _ startup: Startup) async throws -> Int32 {
    let application = startup.application
    let watching: @Sendable () async throws -> Void = { try await watch?.run(in: application) }
    if let abort { return try await abort.run(steps, startup, grace: grace, then: watching) }
    var runningStartup = startup
    try await runningStartup.run(steps, goal: .started)
    try await watching()
    return 0
  }
}
