import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import Version

/// The `aether compose` commands `version`, `ls`, `port` and `images`, with the output that scripts expect from Docker
/// Compose.
enum Inspection {
  /// The release of Docker Compose whose files and command line these commands follow. Scripts compare it with a minimum.
  private static let followedVersion = "2.40.0"
  private static let format = Option.json.aliased("format")

  static let version = Command(
    "version", "Print the version of Docker Compose that these commands follow, and that of Aether",
    options: [
      .flag("short", nil, "Print only the number"), .json,
      .value("format", "f", "FORMAT", "Output format", choices: ["pretty", "json"]),
    ]
  ) { arguments in
    let number = "\(followedVersion)+aether.\(Version.current)"
    if arguments.flag("short") {
      try Output.write(number + "\n")
    } else if arguments.wantsJSON || arguments.value("format") == "json" {
      try Output.write(JSON.object(["version": .string("v" + number)]).text() + "\n")
    } else {
      try Output.write("Aether Compose version v\(number)\n")
    }
    return 0
  }

  static let projects = Command(
    "ls", "List the projects that have running containers",
    options: [
      format, .flag("all", "a", "Include stopped projects and containers"),
      .flag("quiet", "q", "Print only the project names"),
      .value("filter", nil, "name=PATTERN", "Only names that match a regular expression", isRepeatable: true),
      OwnerScope.option,
    ]
  ) { arguments in
    let patterns = try arguments.all("filter").map { (text: String) -> Regex<AnyRegexOutput> in
      guard text.hasPrefix("name="), let pattern = try? Regex(String(text.dropFirst(5))) else {
        throw UsageError("--filter is \"\(text)\"; accepted: name=PATTERN", path: arguments.path)
      }
      return pattern
    }
    let scope = try OwnerScope(arguments)
    var table = Table(scope.cells(owner: "OWNER", ["NAME", "STATUS", "CONFIG FILES"]))
    var names = ""
    var items: [JSON] = []
    for (owner, name, pods) in try await allProjects(in: scope) {
      let states = pods.flatMap(ContainerList.Row.all).map(\.dockerState).filter {
        arguments.flag("all") || $0 == "running" || $0 == "restarting"
      }
      guard !states.isEmpty, patterns.isEmpty || patterns.contains(where: { name.contains($0) }) else { continue }
      let counts = Set(states).sorted().map { state in "\(state)(\(states.count { $0 == state }))" }
      let status = counts.joined(separator: ", ")
      var seen = Set<Substring>()
      let paths = pods.flatMap { $0.resource.annotation(Metadata.projectFilesAnnotation).split(separator: ",") }
      let files = paths.filter { seen.insert($0).inserted }.joined(separator: ",").nonEmpty ?? "N/A"
      table.add(scope.cells(owner: owner, [name, status, files]))
      names += name + "\n"
      let item: JSON = ["Name": .string(name), "Status": .string(status), "ConfigFiles": .string(files)]
      items.append(item.with(["Owner": owner?.json]))
    }
    try writeList(items, quietText: names, table: table, arguments)
    if !arguments.flag("quiet"), !arguments.wantsJSON {
      await scope.noteOtherOwners(have: "projects", of: ["pods"], selector: Names.projectLabel)
    }
    return 0
  }

  /// Returns the pods of each project, sorted by owner and name. The owner is `nil` unless all owners are listed.
  private static func allProjects(in scope: OwnerScope) async throws -> [(owner: String?, name: String, pods: [Pod])] {
    var projects: [(owner: String?, name: String, pods: [Pod])] = []
    for (owner, client) in try await scope.readers(of: "pods") {
      let application = Application(name: "", client: client)
      let resources = try await application.listAll(V1.Pod.self)
      let processes = Dictionary(grouping: try await application.listAll(V1.Process.self)) { $0.label("aether/pod") }
      let pods = resources.map { Pod(resource: $0, processes: processes[$0.name] ?? []) }
      let byProject = Dictionary(grouping: pods) { $0.resource.label(Names.projectLabel) }
      projects += byProject.filter { !$0.key.isEmpty }.sorted { $0.key < $1.key }.map { (owner, $0.key, $0.value) }
    }
    return projects
  }

  static let port = Command(
    "port", "Print the address on the node at which a port of a service is published",
    options: [
      .value("protocol", nil, "NAME", "Protocol of the port", default: "tcp", choices: ["tcp", "udp"]),
      .value("index", nil, "N", "Index of the replica; all replicas share their ports"), .json,
    ],
    operands: [Operand("SERVICE", "service name, such as web"), Operand("PORT", "port in the container, such as 80")]
  ) { arguments in
    let service = arguments.operand("SERVICE") ?? ""
    let text = arguments.operand("PORT") ?? ""
    guard let number = UInt16(text) else {
      throw UsageError("PORT is \"\(text)\"; accepted: a number such as 80", path: arguments.path)
    }
    let application = try await Application(try Project.name(arguments), arguments)
    _ = try await application.replicas(of: service, arguments)
    let ports = try await application.pods(of: [service]).flatMap(\.resource.spec.ports)
    let transport = arguments.value("protocol") ?? ""
    guard let port = ports.first(where: { $0.ports.contains(Int64(number)) && $0.transport == transport }) else {
      let others = ports.map { "\($0.ports.portText)/\($0.transport)" }.joined(separator: ", ").nonEmpty ?? "none"
      throw APIError(.notFound, "service \(service) does not publish \(number)/\(transport); it publishes \(others)")
    }
    let address = port.dockerAddress.contains(":") ? "[\(port.dockerAddress)]" : port.dockerAddress
    let hostPort = port.hostPort + Int64(number) - port.port
    try Output.write(
      ["address": .string(port.dockerAddress), "port": .integer(hostPort)], arguments, or: "\(address):\(hostPort)\n")
    return 0
  }

  static let images = Command(
    "images", "List the images of the services' containers",
    options: [format, .flag("quiet", "q", "Print only the digests")], operands: [ComposeCommands.services]
  ) { arguments in
    let scope = try await Scope(arguments)
    var table = Table(["CONTAINER", "REPOSITORY", "TAG", "PLATFORM", "IMAGE ID", "SIZE", "CREATED"])
    var digests: [Substring] = []
    var items: [JSON] = []
    for pod in try await scope.pods().sorted(by: { $0.name < $1.name }) {
      // The digests come from the pod, because an image's name may refer to a newer image by now.
      let recordedDigests = pod.resource.annotation(Names.imagesAnnotation).split(separator: " ").map(String.init)
      for (index, service) in pod.services.enumerated() where scope.includes(service) {
        let name = pod.container(of: service)?.image ?? ""
        let recordedDigest = recordedDigests.count == pod.services.count ? recordedDigests[index] : nil
        let image = try await Images.find(recordedDigest ?? name, scope.application.client)
        let digest = image?.digest ?? recordedDigest ?? ""
        let id = digest.trimmingPrefix("sha256:")
        if !id.isEmpty, !digests.contains(id) { digests.append(id) }
        let (repository, tag) = parts(of: name)
        let platform = [image?.configuration.os, image?.configuration.architecture].compactMap(\.self)
          .joined(separator: "/")
        let size = image.map { Readable.bytes($0.size) } ?? ""
        let age = image.map { Readable.age(.now() - $0.createdAt) + " ago" } ?? ""
        for container in pod.processes(of: [service]).map(\.cell).nonEmpty ?? [pod.name] {
          table.add([container, repository, tag, platform, String(id.prefix(12)), size, age])
          items.append(
            JSON.object([:]).with([
              "ID": digest.json, "ContainerName": container.json, "Repository": repository.json, "Tag": tag.json,
              "Platform": platform.json, "Size": image?.size.json, "Created": image?.createdAt.description.json,
            ]))
        }
      }
    }
    let ids = digests.map { "\($0)\n" }.joined()
    try writeList(items, quietText: ids, table: table, arguments)
    return 0
  }

  /// Prints `quietText`, the items as JSON, or the table, as the options ask.
  private static func writeList(_ items: [JSON], quietText: String, table: Table, _ arguments: ParsedArguments) throws {
    if arguments.flag("quiet") {
      try Output.write(quietText)
    } else if arguments.wantsJSON {
      try Output.write(JSON.array(items).text() + "\n")
    } else {
      try Output.write(table.text)
    }
  }

  /// Splits an image reference into its repository and tag, and drops its digest.
  private static func parts(of image: String) -> (repository: String, tag: String) {
    let name = image.prefix { $0 != "@" }
    // The colon of a registry's port has a slash after it.
    guard let colon = name.lastIndex(of: ":"), !name[colon...].contains("/") else { return (String(name), "latest") }
    return (String(name[..<colon]), String(name[colon...].dropFirst()))
  }
}
