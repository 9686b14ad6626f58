import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import YAML

/// `aether compose config`, `convert`, `pull` and `build`: what concerns the file, and starts nothing.
enum FileCommands {
  private static let format = Option.value(
    "output", "o", "FORMAT", "Output format", default: "yaml", choices: ["yaml", "json"]
  ).aliased("format")

  private static func checked(_ arguments: ParsedArguments) throws -> Project {
    let project = try Project(arguments, services: arguments.allOperands("SERVICE"))
    try project.findings.check()
    return project
  }

  static let config = Command(
    "config", "Print the merged Compose file, with variables interpolated, in the long syntax",
    options: [
      format, .flag("quiet", "q", "Only validate the configuration"),
      .flag("services", nil, "Print only the service names"),
      .flag("images", nil, "Print only the image names"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let project = try checked(arguments)
    if arguments.flag("services") || arguments.flag("images") {
      let names = project.services.map { arguments.flag("images") ? project.image(of: $0) : $0.name }
      try Output.write(arguments.wantsJSON ? names.json.text(.pretty) + "\n" : names.map { $0 + "\n" }.joined())
    } else if !arguments.flag("quiet") {
      let json = project.json
      try Output.write(arguments.wantsJSON ? json.text(.pretty) + "\n" : YAML.text(documents: [json]))
    }
    return 0
  }

  static let convert = Command(
    "convert", "Print the manifests that up would apply; secrets are not encrypted in the output",
    options: [format], operands: [ComposeCommands.services]
  ) { arguments in
    let project = try Project(arguments, services: arguments.allOperands("SERVICE"))
    var surroundings = Surroundings.local
    if project.findings.errors.isEmpty {
      // It also works without a daemon, and then says what is missing.
      if let application = try? await Application(project.name, arguments) {
        surroundings.images = try await application.images(of: project)
        try await surroundings.learn(from: application)
      }
    }
    var translation = Translation(project, surroundings)
    if translation.findings.errors.isEmpty { translation.checkFields() }
    let missing = Set(project.services.map(project.image)).subtracting(surroundings.images.keys).sorted()
    if !missing.isEmpty, translation.findings.errors.isEmpty {
      translation.findings.warn(
        nil, "volumes and health checks of images that no node has are left out: \(missing.joined(separator: ", "))")
    }
    try translation.findings.check()
    var seen = Set<String>()
    var resources = translation.shared.filter { !$0.isExternal }.map(\.resource)
    for workload in translation.workloads {
      resources += workload.values.filter { seen.insert($0.identity).inserted }
      resources.append(workload.pod)
    }
    try Output.write(
      arguments.wantsJSON
        ? resources.json.text(.pretty) + "\n" : YAML.text(documents: resources.map(\.json))
    )
    return 0
  }

  /// Without what the named ones depend on.
  private static func named(_ project: Project, _ arguments: ParsedArguments) -> [Value.Member] {
    let names = arguments.allOperands("SERVICE")
    return project.services.filter { names.isEmpty || names.contains($0.name) }
  }

  static let pull = Command(
    "pull", "Pull the images of the services; the next up rolls out new ones", operands: [ComposeCommands.services]
  ) { arguments in
    let project = try checked(arguments)
    let images = Images(project: project, client: try APIClient(arguments))
    let built = Set(project.services.filter { $0.value["build"] != nil }.map(project.image))
    var (done, findings) = (Set<String>(), Findings())
    for service in named(project, arguments) where !["never", "build"].contains(service.value["pull_policy"]?.text) {
      guard let image = service.value["image"], let name = image.text, done.insert(name).inserted,
        let problem = await images.pull(name)
      else { continue }
      if built.contains(name) {
        findings.warn(image.place, "\(problem); it can be built")
      } else {
        findings.error(image.place, problem)
      }
    }
    try findings.check()
    return 0
  }

  static let build = Command(
    "build", "Build the images of the services; the next up rolls out new ones",
    options: [.flag("no-cache", nil, "Do not use the build cache"), .flag("pull", nil, "Always pull the base images")],
    operands: [ComposeCommands.services]
  ) { arguments in
    let project = try Project(arguments, services: arguments.allOperands("SERVICE"))
    var findings = project.findings
    for service in named(project, arguments) { Translation.check(build: service.value, &findings) }
    try findings.check()
    let images = Images(project: project, client: try APIClient(arguments))
    for service in named(project, arguments) {
      try await images.build(service, usesCache: !arguments.flag("no-cache"), pulls: arguments.flag("pull"))
    }
    return 0
  }
}
