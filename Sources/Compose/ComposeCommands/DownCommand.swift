import Arguments
import Client
import ComposeFormat
import ComposeTranslation
import JSON

/// `aether compose down`
enum DownCommand {
  static let command = Command(
    "down", "Delete the services, in the reverse order of depends_on, and their networks",
    options: [
      .flag("volumes", "v", "Also delete the volumes that the file declares, with their data"),
      .flag("remove-orphans", nil, "Also delete services of the project that the file does not have"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let isByName = arguments.isGiven("project-name") && !arguments.isGiven("file")
    let project = isByName ? nil : try Project.identified(arguments)
    let application = try await Application(try project?.name ?? Project.name(arguments), arguments)
    // Several files can share the name of a project. Without any file, the name is all that says what is meant.
    let file = project?.files.isEmpty == false ? project : nil
    let named = arguments.allOperands("SERVICE")
    var pods = try await application.pods(of: named)
    if let file, named.isEmpty {
      if file.allServices.isEmpty {
        Progress.print("note: `aether compose -p \(file.name) down` deletes the whole project without reading a file")
        try file.findings.check()
      }
      if !arguments.flag("remove-orphans") {
        for pod in pods where !file.declares(pod) {
          Progress.print("pod \(pod.name) is kept: the file does not have it; --remove-orphans deletes it")
        }
        pods.removeAll { !file.declares($0) }
      }
    }
    for wave in pods.waves { try await application.delete(wave.map(\.resource)) }
    var declared: [JSON] = []
    for kind in ["Secret", "Config", "Network"] + (arguments.flag("volumes") ? ["Volume"] : []) {
      declared += try await application.list(kind)
    }
    // With names, only what those services had.
    if !named.isEmpty {
      let own = Set(pods.flatMap { uses(of: $0.resource["spec"]) })
      declared.removeAll { !own.contains($0.identity) }
    }
    if let file {
      let foreign = declared.filter { $0["kind"] == "Volume" && !file.declares(volume: $0.name, deleting: pods) }
      for volume in foreign { Progress.print("\(volume.identity) is kept: the file does not declare it") }
      declared.removeAll(where: foreign.contains)
    }
    var users: [String: String] = [:]
    for kind in ["Cell", "Pod"] {
      for other in try await application.client.list(
        KindDescription.find(kind, among: application.kinds), selector: nil
      ).items {
        for identity in uses(of: other["spec"]) { users[identity] = other.identity }
      }
    }
    for resource in declared where named.isEmpty {
      if let user = users[resource.identity] { Progress.print("\(resource.identity) is kept: \(user) uses it") }
    }
    try await application.delete(declared.filter { users[$0.identity] == nil })
    if pods.isEmpty, declared.isEmpty { Progress.print("the project \(application.name) has nothing to delete") }
    return 0
  }

  /// What a cell or pod refers to, such as `volume shop-data`.
  private static func uses(of spec: JSON?) -> [String] {
    let parts: [JSON] = (spec?["containers"]).items + (spec?["initContainers"]).items + [spec ?? [:]]
    let variables: [JSON] = parts.flatMap { $0["environment"]?.objectValue?.members ?? [] }.map(\.value)
    let references: [JSON] = parts.flatMap { $0["mounts"].items } + variables
    let networks: [JSON] = [spec?["network"] ?? [:]] + (spec?["network"]?["others"]).items
    let values: [String] = references.flatMap { item in ["volume", "secret", "config"].map { "\($0) \(item[$0].text)" }
    }
    return values + networks.map { "network \($0["name"].text)" }
  }
}

extension Project {
  fileprivate func declares(_ pod: Pod) -> Bool { allServices.contains { pod.services.contains($0.name) } }

  /// By name, or as an anonymous volume of one of its services or of these pods.
  fileprivate func declares(volume: String, deleting pods: [Pod]) -> Bool {
    let named = (declarations["volumes"]?.members ?? []).map(\.value)
    if let declaration = named.first(where: { Names.resource($0["name"]?.text ?? "") == volume }) {
      return declaration["external"]?.flag != true
    }
    guard let dash = volume.lastIndex(of: "-") else { return false }
    let hash = volume[dash...].dropFirst()
    let owners = (allServices.map(\.name) + pods.flatMap(\.services)).map(pod(of:))
    return hash.count > 5 && UInt32(hash, radix: 16) != nil && owners.contains(String(volume[..<dash]))
  }
}

extension [Pod] {
  /// In the order in which they end: none before one that depends on it.
  var waves: [[Pod]] {
    var (open, waves) = (self, [[Pod]]())
    while !open.isEmpty {
      let needed = Set(open.flatMap(\.dependencies).map(\.pod))
      let free = open.filter { !needed.contains($0.name) }
      waves.append(free.isEmpty ? open : free)
      open = free.isEmpty ? [] : open.filter { needed.contains($0.name) }
    }
    return waves
  }
}
