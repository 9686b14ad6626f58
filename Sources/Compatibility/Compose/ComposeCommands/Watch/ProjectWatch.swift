import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import Model
import NodeClient
import WebSocket

/// Implements `aether compose watch` and `up --watch`: applies the rules of `develop.watch` when files change.
struct ProjectWatch: Sendable {
  static let command = Command(
    "watch", "Start the services, and update them when the files in develop.watch change",
    discussion: "Ctrl-C leaves the services running. To see their logs as well, use up --watch.",
    options: [
      .flag("no-up", nil, "Do not build and start the services first"),
      .flag("quiet", nil, "Print only the output of a build step that fails"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let deployment = try Deployment(.up, arguments.allOperands("SERVICE"), arguments)
    let watch = try ProjectWatch(deployment, arguments)
    if !arguments.flag("no-up") { try await deployment.perform(fetching: .building) }
    try await watch.run(in: Application(deployment.project.name, arguments))
    return 0
  }

  private let deployment: Deployment
  private let arguments: ParsedArguments
  private let rules: [WatchRule]
  private let changes: FileChanges

  private var project: Project { deployment.project }

  /// Starts to record changes at once, so that none is missed while the services are built and started.
  init(_ deployment: Deployment, _ arguments: ParsedArguments) throws {
    let project = deployment.project
    let named = deployment.named
    if !project.findings.errors.isEmpty { try project.findings.check() }
    var findings = Findings()
    let services = project.services.filter { !arguments.flag("no-deps") || named.isEmpty || named.contains($0.name) }
    let rules = services.flatMap { service in
      (service.value.at("develop.watch")?.items ?? []).map { WatchRule($0, of: service, &findings) }
    }
    if rules.isEmpty { findings.error(nil, "no service has rules to watch; write them below develop.watch") }
    if arguments.flag("no-build"), let rule = rules.first(where: { $0.action == "rebuild" }) {
      findings.error(nil, "--no-build cannot be combined with the action rebuild of \(rule.service.name)")
    }
    try findings.check()
    self.deployment = deployment
    self.arguments = arguments
    self.rules = rules
    changes = try FileChanges(
      Set(rules.map(\.root)), shouldWatch: { folder in rules.contains { $0.mayContainMatches(folder) } },
      shouldReport: { path in rules.contains { $0.matches(path) } })
  }

  /// Updates the services after each change, until the task is cancelled or watching fails.
  func run(in application: Application) async throws {
    for rule in rules where rule.syncs && rule.syncsInitially {
      try await warningOnFailure(rule.service.name) { try await sync(rule, nil, application) }
    }
    Progress.print("watching for changes")
    while true {
      let changed = try await changes.next()
      for service in project.services {
        let serviceRules = rules.filter { $0.service.name == service.name }
        let triggered = serviceRules.map { ($0, changed.filter($0.matches)) }.filter { !$0.1.isEmpty }
        if !triggered.isEmpty {
          try await warningOnFailure(service.name) { try await update(service, triggered, application) }
        }
      }
    }
  }

  /// Runs `work`, and prints a warning if it fails. The watch continues, since the next change may fix a failed build.
  private func warningOnFailure(_ service: String, _ work: () async throws -> Void) async throws {
    do { try await work() } catch {
      try Task.checkCancellation()
      Progress.warn("service \(service) is not updated: \((error as? APIError)?.message ?? "\(error)")")
    }
  }

  /// Runs the actions of the triggered rules in this order: rebuild, sync, restart, exec.
  private func update(_ service: Value.Member, _ triggered: [(WatchRule, Set<String>)], _ application: Application)
    async throws
  {
    let actions = triggered.map(\.0.action)
    if actions.contains("rebuild") { try await warningOnFailure(service.name) { try await rebuild(service) } }
    for (rule, paths) in triggered where rule.syncs { try await sync(rule, paths, application) }
    if actions.contains(where: { $0.hasSuffix("restart") }) {
      try await application.perform(
        V1.ComposeRequest(action: .restart, name: application.name, services: [service.name], noDependencies: true))
      Progress.print("service \(service.name) restarted")
    }
    for (rule, _) in triggered where rule.action == "sync+exec" { try await exec(rule, application) }
  }

  /// Builds the service's image again, and updates and starts its pod.
  private func rebuild(_ service: Value.Member) async throws {
    try await Images(project, arguments).build(service)
    try await deployment.limited(to: service.name).perform(fetching: .nothing)
    Progress.print("service \(service.name) rebuilt")
  }

  /// Copies files into all replicas of the rule's service.
  ///
  /// - Parameter changed: The changed paths, or `nil` for all files.
  private func sync(_ rule: WatchRule, _ changed: Set<String>?, _ application: Application) async throws {
    let image = try await Images.find(project.image(of: rule.service), application.client)
    let user = rule.service.value["user"]?.text?.nonEmpty ?? image?.configuration.user?.nonEmpty
    // Crashed containers get the files too, since this change may fix them.
    for process in try await application.replicas(of: rule.service.name, arguments, mustRun: false) {
      try await FileSync(rule: rule, process: process, user: user, application: application).run(changed)
    }
    Progress.print("service \(rule.service.name) synced: \(rule.target)")
  }

  /// Runs the rule's `exec` command in every running replica.
  private func exec(_ rule: WatchRule, _ application: Application) async throws {
    guard let hook = rule.exec, let command = hook["command"]?.words else { return }
    let variables = (hook["environment"]?.members ?? []).compactMap { name, value in
      (value.text ?? project.variables[name]).map { (name, $0) }
    }
    let query = ExecCommands.query(command, user: hook["user"]?.text, directory: hook["working_dir"]?.text, variables)
    for process in try await application.replicas(of: rule.service.name, arguments) {
      let route = Application.path(V1.Cell.kind, process.cell) + "/exec"
      let attachment = try await Attachment(route, query: query, hasInput: false, arguments, application.client)
      let status = try await attachment.run()
      await attachment.socket.close()
      if status != 0 { Progress.warn("\(hook.place): exited with status \(status) in \(process.cell)") }
    }
  }
}
