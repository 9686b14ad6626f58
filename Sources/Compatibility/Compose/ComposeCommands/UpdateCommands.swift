import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeSchema
import HTTP
import JSON
import Model

/// `aether compose auto-update` and `follow`.
enum UpdateCommands {
  private static let pollInterval = Duration.milliseconds(200)

  static let autoUpdate = Command(
    "auto-update", "Deploy newer images on a schedule, and roll back if they are not healthy",
    discussion: """
      The daemon does this with your permissions. aether describe project NAME shows the last result.
      A service with the label aether.auto-update=false keeps its image.

      examples:
        aether compose auto-update "0 4 * * *" --time-zone Europe/Berlin
        aether compose -p shop auto-update --off
      """,
    options: [
      .value("time-zone", nil, "ZONE", "Time zone of the schedule [default: UTC]"),
      .flag("off", nil, "Stop updating images"), .json,
    ], operands: [Operand("SCHEDULE", "a cron expression, @daily or @every 6h", .optional)]
  ) { arguments in
    try arguments.refuse("off", with: "time-zone")
    let name = try Project.name(arguments)
    let settings = try operand("SCHEDULE", arguments).map {
      V1.Project.Spec.ImageUpdates(schedule: $0, timeZone: arguments.value("time-zone"))
    }
    let project = try await change("image-updates", of: name, to: settings?.json, APIClient(arguments))
    let text = settings.map { "checks for newer images at \($0.schedule)" } ?? "no longer checks for newer images"
    try Output.write(project.untyped.json, arguments, or: "project \(name) \(text)\n")
    return 0
  }

  private static let repositoryOptions: [Option] = [
    .value("branch", nil, "NAME", "Branch to follow [default: the repository's default branch]"),
    .value("interval", nil, "TIME", "Time between fetches; 0 leaves them to the webhook [default: 5m]"),
    .value("secret", nil, "NAME", "Secret with the login: token, or username and password"),
    .value("variables-secret", nil, "NAME", "Secret whose values are variables for the Compose files"),
    .value("webhook-secret", nil, "NAME", "Secret whose token authenticates the webhook"),
    .flag("detach", "d", "Return without waiting for the first deployment"),
  ]

  static let follow = Command(
    "follow", "Deploy the project from a Git repository, now and after each push",
    discussion: """
      The daemon does this with your permissions, and rolls back a commit that is not healthy.
      -p is required, and -f names files in the repository.

      examples:
        aether compose -p shop follow https://github.com/ada/shop.git --branch main
        aether compose -p shop follow --off
      """,
    options: repositoryOptions + [.flag("off", nil, "Stop following; the services keep running"), .json],
    operands: [Operand("URL", "HTTPS or HTTP URL of the repository", .optional)]
  ) { arguments in
    for option in repositoryOptions { try arguments.refuse("off", with: option.name) }
    for option in ["env-file", "project-directory"] where arguments.isGiven(option) {
      throw UsageError("--\(option) does not apply to a repository", path: arguments.path)
    }
    guard let name = arguments.value("project-name") else {
      throw UsageError("name the project with -p", path: arguments.path)
    }
    let settings = try operand("URL", arguments).map { url in
      V1.Project.Spec.Git(
        url: url, branch: arguments.value("branch"), files: arguments.all("file").nonEmpty,
        profiles: arguments.all("profile").nonEmpty,
        interval: arguments.value("interval").map { $0 == "0" ? "0s" : .string($0) },
        secret: arguments.value("secret"), variablesSecret: arguments.value("variables-secret"),
        webhookSecret: arguments.value("webhook-secret"))
    }
    let client = try APIClient(arguments)
    var project = try await change("git", of: name, to: settings?.json, client)
    if settings?.webhookSecret != nil {
      Progress.print("webhook: POST /v1/compose/hooks/\(PercentCoding.encode(project.metadata.owner))/\(name)")
    }
    var text = settings.map { "follows \($0.url)" } ?? "no longer follows a repository"
    if settings != nil, !arguments.flag("detach") {
      project = try await waitForFirstFetch(of: project, client)
      let result = project.status.git ?? .empty
      text += result.message.map { "; \($0)" } ?? ", and runs commit \((result.commit ?? "").prefix(12))"
    }
    try Output.write(project.untyped.json, arguments, or: "project \(name) \(text)\n")
    return 0
  }

  /// Returns the operand, or `nil` with `--off`. Exactly one of them must be given.
  private static func operand(_ name: String, _ arguments: ParsedArguments) throws(UsageError) -> String? {
    let value = arguments.operand(name)
    guard (value == nil) == arguments.flag("off") else {
      throw UsageError("give either \(name) or --off", path: arguments.path)
    }
    return value
  }

  /// Sets one kind of automatic updates, or turns it off if there are no settings.
  private static func change(_ part: String, of name: String, to settings: JSON?, _ client: APIClient) async throws
    -> Fetched<V1.Project>
  {
    let path = "/v1/compose/projects/\(PercentCoding.encode(name))/\(part)"
    return Fetched(
      answer: V1.Resource(try await client.call(settings == .none ? "DELETE" : "PUT", path, body: settings)))
  }

  /// Returns the project once it has the result of a fetch, and throws if that is a failure.
  private static func waitForFirstFetch(of started: Fetched<V1.Project>, _ client: APIClient) async throws
    -> Fetched<V1.Project>
  {
    Progress.print("fetching and deploying")
    while true {
      let answer = try await client.call("GET", Application.path(V1.Project.kind, started.name))
      let project = Fetched<V1.Project>(answer: V1.Resource(answer))
      guard project.spec.updatesFrom(started.spec.git) else {
        throw APIError(.conflict, "somebody has changed what the project follows")
      }
      if let failure = project.status.git?.failure {
        throw APIError(.failedPrecondition, Readable.plain(failure) + "\nThe project goes on following the repository.")
      }
      if project.status.git?.checkedAt != nil { return project }
      try await Task.sleep(for: pollInterval)
    }
  }
}

extension V1.Project.Spec {
  fileprivate func updatesFrom(_ repository: Git?) -> Bool { git == repository && !suspend }
}
