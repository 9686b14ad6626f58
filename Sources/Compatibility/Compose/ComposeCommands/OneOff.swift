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
struct OneOff {
  /// On the cell of `run -d`, with the name of its service.
  private static let label = "compose/run"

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

  /// Those that `run -d` has left.
  static func cells(of application: Application) async throws -> [V1.Resource] {
    try await application.list(V1.Cell.kind).filter { !$0.label(label).isEmpty }
  }

  func name(beside pod: String) -> String {
    Names.resource(
      arguments.value("name") ?? "\(pod)-run-\(String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16))")
  }

  /// With the options as fields of the service. Volumes that the file does not declare are created outside the project.
  func project() async throws -> Project {
    let directory = try File.absolute(".")
    // Relative to the shell, and not to the file.
    let mounts = arguments.all("volume").map { (text: String) -> String in
      let source = String(text.prefix { $0 != ":" })
      return source.hasPrefix(".") ? Paths.resolved(source, in: directory) + text.dropFirst(source.count) : text
    }
    let keys = mounts.filter { $0.contains(":") && !["/", "~", ":"].contains($0.prefix(1)) }.map {
      String($0.prefix { $0 != ":" })
    }
    var foreign: [String] = []
    let project = try Project(arguments, services: [service]) { project in
      let lists = [
        ("volumes", mounts), ("ports", arguments.publishedPorts), ("cap_add", arguments.all("cap-add")),
        ("cap_drop", arguments.all("cap-drop")),
      ].filter { !$0.1.isEmpty }
      guard !lists.isEmpty else { return [] }
      var documents = arguments.publishedPorts.isEmpty ? [] : ["services: {\"\(service)\": {ports: !reset []}}"]
      foreign = Set(keys).subtracting(project.volumeKeys).sorted()
      let volumes = JSONObject(foreign.map { ($0, JSON.object(["external": true])) })
      if !foreign.isEmpty { documents.append(JSON.object(["volumes": .object(volumes)]).text()) }
      return documents + Project.override([(service, .object(JSONObject(lists.map { ($0.0, $0.1.json) })))])
    }
    guard project.findings.errors.isEmpty, !foreign.isEmpty else { return project }
    let application = try await Application(project.name, arguments)
    for name in foreign.map(Names.resource) where try await application.get(V1.Volume.kind, name) == nil {
      try await NamedVolume(name, application.client).create(isShared: true)
    }
    return project
  }

  /// Returns when the command has started. If it cannot, nothing is left.
  func detach(
    _ name: String, _ cell: V1.Cell.Spec, _ command: V1.Process.Spec, like container: V1.Pod.Spec.Container,
    in application: Application
  ) async throws {
    let metadata = V1.Manifest.Metadata(
      name: name, labels: [Names.projectLabel: application.name, Self.label: service])
    var process = command.with([.stop: container[.stop], .log: container[.log], .stdinOpen: container[.stdinOpen]])
    process.restart.policy = .never
    if arguments.flag("tty") || container.tty { process.tty = true }
    let spec = arguments.flag("rm") ? cell : cell.without(.autoRemove)
    try await RunCommand.declare(metadata, spec, process, application.client)
  }
}
