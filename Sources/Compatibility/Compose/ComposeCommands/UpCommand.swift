import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import JSON
import Model

/// `aether compose up`, `create` and `scale`.
enum UpCommand {
  static let imageOptions: [Option] = [
    .flag("build", nil, "Build images first, even if the node already has them"),
    .value("pull", nil, "WHEN", "When to pull images", choices: ["missing", "always", "never", "policy", "build"]),
    Option.flag("quiet-pull", nil, "Print no progress of pulls").beforeOperands,
    Option.flag("quiet-build", nil, "Print only the output of a build step that fails").beforeOperands,
  ]
  static let noDependencies = Option.flag("no-deps", nil, "Do not start the dependencies of the named services")
  static let removeOrphans = Option.flag(
    "remove-orphans", nil, "Delete services that are no longer in the Compose file")

  private static let creationOptions: [Option] =
    imageOptions + [
      .flag("no-build", nil, "Fail instead of building an image"),
      .flag("force-recreate", nil, "Recreate the containers even if nothing has changed"),
      .flag("no-recreate", nil, "Keep existing containers even if they have changed"),
      .value("scale", nil, "SERVICE=COUNT", "Number of replicas, until the next up", isRepeatable: true), removeOrphans,
      .flag("yes", "y", "Accepted for compatibility; nothing is asked"),
    ]

  private static let startOptions: [Option] = [
    .flag("detach", "d", "Return when the services have started"),
    .flag("wait", nil, "Wait until the services are healthy; fail if one is not"), ComposeCommands.waitTimeout,
    .flag("no-start", nil, "Create the services without starting them"), noDependencies,
    .flag("always-recreate-deps", nil, "Recreate the dependencies of the named services"),
    .flag("renew-anon-volumes", "V", "Recreate the containers with empty anonymous volumes; the old data is kept"),
    ComposeCommands.timeout,
  ]

  static let command = Command(
    "up", "Create or update the services, and start them in dependency order",
    discussion: "Without -d or --wait, it follows their logs until they exit. Ctrl-C stops them.",
    options: startOptions + creationOptions + Foreground.options, operands: [ComposeCommands.services]
  ) { arguments in
    for option in Foreground.foregroundOnlyOptions { try arguments.refuse(option, with: "detach", "wait", "no-start") }
    try arguments.refuse("no-start", with: "wait")
    let named = arguments.allOperands("SERVICE")
    let project = try project(arguments, named, scales: arguments.all("scale"))
    if arguments.flag("no-start") { return try await create(project, named, arguments) }
    if arguments.flag("detach") || arguments.flag("wait") { return try await start(project, named, arguments) }
    let timeout = try arguments.seconds("wait-timeout")
    let foreground = try Foreground(project, named, arguments)
    let (application, steps) = try await prepareSteps(project, named, arguments, fetching: .asked)
    return try await foreground.run(steps, Startup(application, timeout: timeout))
  }

  static let create = Command(
    "create", "Create or update the services without starting them", options: creationOptions,
    operands: [ComposeCommands.services]
  ) { arguments in
    let named = arguments.allOperands("SERVICE")
    return try await create(try project(arguments, named, scales: arguments.all("scale")), named, arguments)
  }

  static let scale = Command(
    "scale", "Set the number of replicas of services until the next up, and start them", options: [noDependencies],
    operands: [Operand("SERVICE=COUNT", "such as web=3", .atLeastOne)]
  ) { arguments in
    let scales = arguments.allOperands("SERVICE=COUNT")
    let named = scales.map { String($0.prefix { $0 != "=" }) }
    return try await start(try project(arguments, named, scales: scales), named, arguments)
  }

  /// Loads the project, with the numbers of replicas overridden by `scales`, each of the form `SERVICE=COUNT`.
  private static func project(_ arguments: ParsedArguments, _ named: [String], scales: [String]) throws -> Project {
    try Project(arguments, services: named) { project in
      Project.override(
        try scales.map { (text: String) -> (service: String, JSON) in
          let service = String(text.prefix { $0 != "=" })
          guard let count = UInt16(text.dropFirst(service.count + 1)) else {
            throw UsageError("the scale is \"\(text)\"; accepted: SERVICE=COUNT, such as web=3", path: arguments.path)
          }
          guard project.service(service) != nil else {
            throw APIError(.invalid, "there is no service \(service) to scale")
          }
          return (service, ["deploy": ["replicas": .integer(Int64(count))]])
        })
    }
  }

  private static func create(_ project: Project, _ named: [String], _ arguments: ParsedArguments) async throws -> Int32
  {
    for update in try await prepare(project, named, arguments, fetching: .asked).updates { try await update.create() }
    return 0
  }

  /// Creates or updates the services and starts them in the background, as `up -d` does.
  @discardableResult
  static func start(
    _ project: Project, _ named: [String], _ arguments: ParsedArguments, fetching: Preparation.Fetching = .asked
  ) async throws -> Int32 {
    let timeout = try arguments.seconds("wait-timeout")
    let (application, steps) = try await prepareSteps(project, named, arguments, fetching: fetching)
    var startup = Startup(application, timeout: timeout)
    try await startup.run(steps, goal: arguments.flag("wait") ? .healthy : .started)
    return 0
  }

  /// Calls `prepare`, and returns its updates as the steps of a startup.
  private static func prepareSteps(
    _ project: Project, _ named: [String], _ arguments: ParsedArguments, fetching: Preparation.Fetching
  ) async throws -> (Application, [Startup.Step]) {
    let (application, updates) = try await prepare(project, named, arguments, fetching: fetching)
    return (application, updates.map(\.step).only { _ in true })
  }

  /// Fetches the images, handles orphans, renews anonymous volumes if asked, and creates the networks and volumes.
  /// Returns an update for each pod, which the caller runs.
  private static func prepare(
    _ project: Project, _ named: [String], _ arguments: ParsedArguments, fetching: Preparation.Fetching
  ) async throws -> (application: Application, updates: [PodUpdate]) {
    try arguments.refuse("no-build", with: "build")
    try arguments.refuse("no-recreate", with: "force-recreate", "always-recreate-deps", "renew-anon-volumes")
    let grace = try arguments.graceSeconds()
    let renews = arguments.flag("renew-anon-volumes")
    let preparation = try await Preparation(project, arguments, fetching: fetching)
    func isNamed(_ workload: Translation.Workload) -> Bool {
      named.isEmpty || workload.services.contains { named.contains($0.name) }
    }
    let workloads = preparation.translation.workloads.filter { isNamed($0) || !arguments.flag("no-deps") }
    try await preparation.treatOrphans(removes: arguments.flag("remove-orphans"))
    if renews {
      try await AnonymousVolumes.renew(
        of: workloads.filter(isNamed), services: named, grace: grace, in: preparation.application)
    }
    try await preparation.createShared()
    if try await preparation.application.pods().isEmpty {
      Progress.print("note: " + Translation.noteOfDefaults)
    }
    let updates = workloads.map { workload in
      var update = PodUpdate(workload, preparation)
      update.recreates =
        isNamed(workload) ? renews || arguments.flag("force-recreate") : arguments.flag("always-recreate-deps")
      update.keepsExisting = arguments.flag("no-recreate")
      update.grace = grace
      return update
    }
    return (preparation.application, updates)
  }
}
