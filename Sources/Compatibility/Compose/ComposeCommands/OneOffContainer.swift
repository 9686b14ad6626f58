import Arguments
import CellCommands
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import NodeClient

/// The container of one `compose run`.
struct OneOffContainer {
  private let service: String
  private let arguments: ParsedArguments

  init(_ service: String, _ arguments: ParsedArguments) throws {
    self.service = service
    self.arguments = arguments
    if arguments.flag("service-ports"), !arguments.publishedPorts.isEmpty {
      throw UsageError("--service-ports cannot be combined with --publish", path: arguments.path)
    }
    if let name = arguments.value("name"), !name.contains(where: { $0.isASCII && ($0.isLetter || $0.isNumber) }) {
      throw UsageError("--name is \"\(name)\"; accepted: letters, digits and -", path: arguments.path)
    }
  }

  /// Returns the name from `--name`, or a random name that begins with the name of the service's pod.
  func name(beside pod: String) -> String {
    Names.resource(
      arguments.value("name") ?? "\(pod)-run-\(String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16))")
  }

  /// Loads the project with the options of `run` merged into the service. Named volumes that the file does not declare
  /// are created outside the project.
  func project(in workspace: LocalWorkspace) async throws -> Project {
    let directory = try File.absolute(".")
    // Relative paths are resolved against the working directory, not against the Compose file.
    let mounts = arguments.all("volume").map { (text: String) -> String in
      let source = String(text.prefix { $0 != ":" })
      return source.hasPrefix(".") ? Paths.resolved(source, in: directory) + text.dropFirst(source.count) : text
    }
    let namedVolumes = mounts.filter { $0.contains(":") && !["/", "~", ":"].contains($0.prefix(1)) }.map {
      String($0.prefix { $0 != ":" })
    }
    var undeclaredVolumes: [String] = []
    let project = workspace.project(services: [service]) { project in
      let lists = [
        ("volumes", mounts), ("ports", arguments.publishedPorts), ("cap_add", arguments.all("cap-add")),
        ("cap_drop", arguments.all("cap-drop")),
      ].filter { !$0.1.isEmpty }
      guard !lists.isEmpty else { return [] }
      var documents = arguments.publishedPorts.isEmpty ? [] : ["services: {\"\(service)\": {ports: !reset []}}"]
      undeclaredVolumes = Set(namedVolumes).subtracting(project.volumeKeys).sorted()
      let volumes = JSONObject(undeclaredVolumes.map { ($0, JSON.object(["external": true])) })
      if !undeclaredVolumes.isEmpty { documents.append(JSON.object(["volumes": .object(volumes)]).text()) }
      return documents + Project.override([(service, .object(JSONObject(lists.map { ($0.0, $0.1.json) })))])
    }
    guard project.findings.errors.isEmpty, !undeclaredVolumes.isEmpty else { return project }
    let application = try await Application(project.name, arguments)
    for name in undeclaredVolumes.map(Names.resource) where try await application.get(V1.Volume.kind, name) == nil {
      try await NamedVolume(name, application.client).create(isShared: true)
    }
    return project
  }

  /// Runs the command in the background, and returns when it has started. If it cannot start, its cell is removed.
  func detach(
    _ name: String, _ cell: V1.Cell.Spec, _ command: V1.Process.Spec, like container: V1.Pod.Spec.Container,
    in application: Application
  ) async throws {
    let metadata = V1.Manifest.Metadata(name: name, labels: labels(in: application))
    var process = command.with([.stop: container[.stop], .log: container[.log], .stdinOpen: container[.stdinOpen]])
    process.restart.policy = .never
    if arguments.flag("tty") || container.tty { process.tty = true }
    let spec = arguments.flag("rm") ? cell : cell.without(.autoRemove)
    try await RunCommand.declare(metadata, spec, process, application.client)
  }

  /// Returns the labels of the container's cell. They make it a member of the project, also for DNS.
  func labels(in application: Application) -> V1.Labels {
    [Names.projectLabel: application.name, Names.runLabel: service]
  }
}
