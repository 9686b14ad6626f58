import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import Dispatch
import Glibc
import JSON
import Model

/// `aether compose up`
enum UpCommand {
  static let preparationOptions: [Option] = [
    .flag("build", nil, "Build images first, even if the node already has them"),
    .value("pull", nil, "WHEN", "When to pull images", choices: ["missing", "always", "never"]),
    .flag("no-deps", nil, "Do not start the dependencies of the named services"),
  ]

  static let command = Command(
    "up", "Create or update the services, and start them in dependency order",
    discussion: "Without -d or --wait, it follows their logs until they exit. Ctrl-C stops them.",
    options: preparationOptions + [
      .flag("detach", "d", "Return when the services have started"),
      .flag("wait", nil, "Wait until the services are healthy; fail if one is not"),
      .value("wait-timeout", nil, "SECONDS", "Maximum time to wait"),
      .flag("force-recreate", nil, "Recreate the containers even if nothing has changed"),
      .flag("remove-orphans", nil, "Delete services that are no longer in the Compose file"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let seconds = try arguments.value("wait-timeout").map { (text: String) -> UInt32 in
      guard let seconds = UInt32(text) else {
        throw UsageError("--wait-timeout is \"\(text)\"; accepted: a number of seconds", path: arguments.path)
      }
      return seconds
    }
    let named = arguments.allOperands("SERVICE")
    let preparation = try await Preparation(try Project(arguments, services: named), arguments)
    let application = preparation.application
    try await treatOrphans(preparation, removes: arguments.flag("remove-orphans"))
    try await preparation.createShared()
    var steps = preparation.translation.workloads.map { workload in
      let isNamed = named.isEmpty || workload.services.contains { named.contains($0.name) }
      return step(workload, application, recreates: isNamed && arguments.flag("force-recreate"))
    }
    if arguments.flag("no-deps"), !named.isEmpty { steps = steps.only { $0.services.contains(where: named.contains) } }
    let since = Timestamp.now()
    var startup = Startup(application)
    if let seconds, seconds > 0 { startup.deadline = ContinuousClock.now + Duration.seconds(seconds) }
    guard !arguments.flag("detach"), !arguments.flag("wait") else {
      try await startup.run(steps, goal: arguments.flag("wait") ? .healthy : .started)
      return 0
    }
    let services = steps.flatMap(\.services)
    let shown = (named.isEmpty ? services : named).filter { preparation.project.service($0)?["attach"]?.flag != false }
    return try await attached(ServiceLogs(application, shown, arguments, since: since), stopping: services) {
      [steps, startup] in
      var own = startup
      try await own.run(steps, goal: .started)
    }
  }

  static func step(_ workload: Translation.Workload, _ application: Application, recreates: Bool = false)
    -> Startup.Step
  {
    let name = workload.name
    return Startup.Step(pod: name, services: workload.services.map(\.name), dependencies: workload.dependencies) {
      restarts in
      let before = try await application.pods().first { $0.name == name }
      let results = try await application.apply(workload.resources)
      let change = PodChange(before, results: results, recreates: recreates, restarts: restarts)
      switch change {
      case .created: Progress.print("pod \(name) created")
      case .updated: Progress.print("pod \(name) updated")
      case .replaced(let pod):
        try await replace(pod, application)
        Progress.print("pod \(name) updated")
      case .kept(let pod, let processes):
        try await application.control(restarts ? "restart" : "start", processes, of: pod)
        if processes.isEmpty { Progress.print("pod \(name) unchanged") }
      }
      return change.isChange
    }
  }

  /// Begins a revision, whose cells get the images and values that there are now.
  private static func replace(_ pod: Pod, _ application: Application) async throws {
    _ = try await application.client.call(
      "POST", Application.path(V1.Pod.kind, pod.name) + "/control", body: ["action": "restart"])
    try await Waiting.poll(.now + .seconds(120)) {
      let count = try await application.get(V1.Pod.kind, pod.name)?.podStatus.restartCount
      return (count != pod.resource.podStatus.restartCount, "pod \(pod.name) is not being replaced")
    }
  }

  private static func treatOrphans(_ preparation: Preparation, removes: Bool) async throws {
    let orphans = try await Orphans(of: preparation.translation, preparation.application, removes: removes)
    for resources in orphans.deleted { try await preparation.application.delete(resources) }
    if !removes, !orphans.services.isEmpty {
      let names = orphans.services.joined(separator: ", ")
      Progress.print("warning: the file no longer has \(names); --remove-orphans deletes them")
    }
  }

  /// Shows the output until all services have ended, or a signal stops them. A second signal ends this program at once.
  private static func attached(
    _ logs: ServiceLogs, stopping services: [String], start: @escaping @Sendable () async throws -> Void
  ) async throws -> Int32 {
    let (signals, continuation) = AsyncStream.makeStream(of: Int32.self)
    // One that is ignored stays so, as with nohup(1).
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
    let status = try await withThrowingTaskGroup(of: Int32.self) { group in
      group.addTask {
        for await number in signals { return 128 + number }
        return 0
      }
      group.addTask {
        try await logs.follow(while: start)
        return 0
      }
      defer { group.cancelAll() }
      return try await group.next() ?? 0
    }
    if status != 0 { try await ServiceCommands.halt(services, logs.application, isLenient: true) }
    return status
  }
}

extension [Startup.Step] {
  /// These steps, which no longer wait for the others.
  func only(_ isKept: (Element) -> Bool) -> Self {
    let pods = Set(filter(isKept).map(\.pod))
    return filter(isKept).map { step in
      var step = step
      step.dependencies.removeAll { !pods.contains($0.pod) }
      return step
    }
  }
}
