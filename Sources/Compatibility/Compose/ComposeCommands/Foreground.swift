import Arguments
import Async
import Client
import ComposeFormat
import ComposePlanning
import ComposeSchema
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

  private let deployment: Deployment
  private let arguments: ParsedArguments
  private let attachedServices: [String]
  private let grace: Int64?
  private let abort: AbortOnExit?
  private let watch: ProjectWatch?

  /// Checks the options before anything is changed.
  init(_ deployment: Deployment, _ arguments: ParsedArguments) throws {
    self.deployment = deployment
    let project = deployment.project
    let named = deployment.named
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
    watch = arguments.flag("watch") ? try ProjectWatch(deployment, arguments) : nil
  }

  /// Starts the services and follows their output. The first SIGINT or SIGTERM stops the services, and a second one
  /// ends this program at once.
  ///
  /// - Returns: The exit status of the command.
  func run() async throws -> Int32 {
    let preparation = try await Preparation(deployment.project, arguments)
    let application = preparation.application
    let isLimitedToNamed = arguments.flag("no-deps") && !deployment.named.isEmpty
    let workloads = preparation.translation.workloads.filter { workload in
      !isLimitedToNamed || workload.services.contains { deployment.named.contains($0.name) }
    }
    let services = workloads.flatMap { $0.services.map(\.name) }
    let stop = V1.ComposeRequest(action: .stop, name: application.name, services: services, graceSeconds: grace)
    let earlierExits = try await abort?.lastExits(in: application) ?? [:]
    // The logs are read from this moment, which comes after the images and before the first change.
    var start = Timestamp.now()
    let run = try await deployment.submit(preparation) { start = .now() }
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
    var logs = ServiceLogs(application, attachedServices.nonEmpty ?? services, arguments, since: start)
    logs.isSilent = attachedServices.isEmpty
    let receivedSignal: Int32? = try await race {
      for await number in signals { return number }
      return nil
    } against: { [logs] in
      try await logs.follow {
        let watching: @Sendable () async throws -> Void = { try await watch?.run(in: application) }
        guard let abort else {
          try await run.follow()
          return try await watching()
        }
        let code = try await abort.run(run, of: workloads, after: earlierExits, stopping: stop, then: watching)
        status.update { $0 = code }
      }
      return nil
    }
    guard let receivedSignal else { return status.value }
    try await application.perform(stop)
    return 128 + receivedSignal
  }
}
