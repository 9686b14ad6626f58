import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeSchema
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
      .flag("moved", nil, "The project has moved here from another directory of the same name"),
      .flag("yes", "y", "Accepted for compatibility; nothing is asked"),
    ]

  private static let startOptions: [Option] = [
    .flag("detach", "d", "Return when the services have started"),
    .flag("wait", nil, "Wait until the services are healthy; fail if one is not"), ComposeCommands.waitTimeout,
    .flag("no-start", nil, "Create the services without starting them"), noDependencies,
    .flag("always-recreate-deps", nil, "Recreate the dependencies of the named services"),
    .flag("renew-anon-volumes", "V", "Recreate the containers with empty anonymous volumes; the old data is kept"),
    .flag("rollback", nil, "If a service fails or is not healthy, return the project to what it was; implies --wait"),
    .flag("save-data", nil, "First save all data at one moment, so that undo --data can bring it back"),
    .value("except", nil, "VOLUME|PATH", "With --save-data: leave this out", isRepeatable: true),
    ComposeCommands.timeout,
  ]

  static let command = Command(
    "up", "Create or update the services, and start them in dependency order",
    discussion:
      "Without -d or --wait, it follows their logs until they exit, and Ctrl-C stops them. With those options, the daemon goes on deploying after Ctrl-C.",
    options: startOptions + creationOptions + Foreground.options, operands: [ComposeCommands.services]
  ) { arguments in
    for option in Foreground.foregroundOnlyOptions {
      try arguments.refuse(option, with: "detach", "wait", "rollback", "no-start")
    }
    try arguments.refuse("no-start", with: "wait", "rollback", "save-data")
    let action: V1.ComposeRequest.Action = arguments.flag("no-start") ? .create : .up
    let deployment = try Deployment(action, arguments.allOperands("SERVICE"), scales: arguments.all("scale"), arguments)
    if ["detach", "wait", "rollback", "no-start"].contains(where: arguments.flag) {
      return try await deployment.perform()
    }
    return try await Foreground(deployment, arguments).run()
  }

  static let create = Command(
    "create", "Create or update the services without starting them", options: creationOptions,
    operands: [ComposeCommands.services]
  ) { arguments in
    try await Deployment(.create, arguments.allOperands("SERVICE"), scales: arguments.all("scale"), arguments).perform()
  }

  static let scale = Command(
    "scale", "Set the number of replicas of services until the next up, and start them", options: [noDependencies],
    operands: [Operand("SERVICE=COUNT", "such as web=3", .atLeastOne)]
  ) { arguments in
    let scales = arguments.allOperands("SERVICE=COUNT")
    let named = scales.map { String($0.prefix { $0 != "=" }) }
    return try await Deployment(.up, named, scales: scales, arguments).perform()
  }
}
