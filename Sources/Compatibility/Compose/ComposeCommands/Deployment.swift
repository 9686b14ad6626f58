import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import JSON
import Model

/// A request for `up` or `create`, made from local files and the options of a command.
struct Deployment: Sendable {
  let project: Project
  private(set) var request: V1.ComposeRequest
  private let arguments: ParsedArguments

  /// The services named on the command line. An empty list means all services.
  var named: [String] { request.services }

  /// - Parameter scales: Numbers of replicas, each of the form `SERVICE=COUNT`.
  init(_ action: V1.ComposeRequest.Action, _ named: [String], scales: [String] = [], _ arguments: ParsedArguments)
    throws
  {
    try arguments.refuse("no-build", with: "build")
    try arguments.refuse("no-recreate", with: "force-recreate", "always-recreate-deps", "renew-anon-volumes")
    self.arguments = arguments
    let workspace = try LocalWorkspace(arguments)
    var scale: [String: Int64] = [:]
    project = try workspace.project(services: named) { project in
      for text in scales {
        let service = String(text.prefix { $0 != "=" })
        guard let count = UInt16(text.dropFirst(service.count + 1)) else {
          throw UsageError("the scale is \"\(text)\"; accepted: SERVICE=COUNT, such as web=3", path: arguments.path)
        }
        guard project.service(service) != nil else {
          throw APIError(.invalid, "there is no service \(service) to scale")
        }
        scale[service] = Int64(count)
      }
      return Project.override(scale: scale)
    }
    request = workspace.source(services: named).request(action)
    request.services = named
    request.scale = Members(sorting: scale)
    request.pull = false
    request.noDependencies = arguments.flag("no-deps")
    request.removeOrphans = arguments.flag("remove-orphans")
    request.moved = arguments.flag("moved")
    request.recreateDependencies = arguments.flag("always-recreate-deps")
    request.renewVolumes = arguments.flag("renew-anon-volumes")
    if arguments.flag("force-recreate") { request.recreate = .always }
    if arguments.flag("no-recreate") { request.recreate = .never }
    if arguments.flag("wait") || arguments.flag("rollback") { request.wait = true }
    if arguments.flag("rollback") { request.rollback = true }
    if arguments.flag("save-data") { request.saveData = true }
    if arguments.isGiven("except") {
      guard arguments.flag("save-data") else { throw UsageError("--except needs --save-data", path: arguments.path) }
      request.except = arguments.all("except").map(project.resolveData)
    }
    request.graceSeconds = try arguments.graceSeconds()
    request.timeoutSeconds = try arguments.seconds("wait-timeout")
  }

  /// Returns the deployment of one service without its dependencies, and without the options that apply only once.
  func limited(to service: String) -> Deployment {
    var limited = self
    limited.request = request.without(
      .recreate, .recreateDependencies, .renewVolumes, .removeOrphans, .saveData, .except)
    limited.request.services = [service]
    limited.request.noDependencies = true
    return limited
  }

  /// Deploys the project, and returns when the daemon has finished.
  @discardableResult
  func perform(fetching: Preparation.Fetching = .asked) async throws -> Int32 {
    try await submit(Preparation(project, arguments), fetching: fetching).follow()
    return 0
  }

  /// Provides the folders and images, and hands the project to the daemon.
  ///
  /// - Parameter willSubmit: Is called just before the daemon can change anything.
  func submit(_ preparation: Preparation, fetching: Preparation.Fetching = .asked, willSubmit: () -> Void = {})
    async throws -> ProjectRun
  {
    let application = preparation.application
    return try await preparation.withFolders {
      try await preparation.provideImages(fetching) {
        var question = request
        question.action = .up
        let findings = V1.ComposePlan(try await application.callCompose("/v1/compose/plans", question)).findings
        if findings.contains(where: { $0.severity == "error" }) { try Findings.check(findings) }
      }
      willSubmit()
      return try await application.submit(request)
    }
  }
}

extension Project {
  /// Returns the name of a volume's resource, or the absolute form of a path, given either as a Compose file writes it.
  fileprivate func resolveData(_ text: String) -> String {
    if text.contains("/") || text.hasPrefix(".") { return Paths.resolved(text, in: directory) }
    return declarations["volumes"]?[text]?["name"]?.text.map(Names.resource) ?? text
  }
}
