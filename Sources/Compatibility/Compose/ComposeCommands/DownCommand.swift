import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// The `aether compose down` command.
enum DownCommand {
  static let command = Command(
    "down", "Delete the services, in reverse dependency order, and their networks",
    options: [
      .flag("volumes", "v", "Also delete the volumes of these services, with their data"),
      .flag("remove-orphans", nil, "Also delete the project's services that are not in the Compose file"),
      .value(
        "rmi", nil, "WHICH", "Also delete the images of these services; local: those built without an image name",
        choices: ["local", "all"]), ComposeCommands.timeout,
    ], operands: [ComposeCommands.services]
  ) { arguments in
    let grace = try arguments.graceSeconds()
    let scope = try await Scope(arguments, deletes: true)
    try await run(scope, arguments, removesOrphans: arguments.flag("remove-orphans"), grace: grace)
    return 0
  }

  /// Deletes the pods in the scope, and then the networks and other resources of the project that nothing else uses.
  /// Volumes and images are deleted only if the options ask for that.
  static func run(_ scope: Scope, _ arguments: ParsedArguments, removesOrphans: Bool, grace: Int64?) async throws {
    let application = scope.application
    var request = try await scope.request(.down, grace: grace)
    request.removeOrphans = removesOrphans
    request.volumes = arguments.flag("volumes")
    let pods = try await scope.pods()
    if let file = scope.file {
      request.fileVolumes = try await application.list(V1.Volume.kind).map(\.name).filter(file.declares(volume:))
      // The pods of another application are no orphans, even if its directory has the same name.
      if removesOrphans, pods.contains(where: { file.otherDirectory(of: $0.resource.untyped) != nil }) {
        request.removeOrphans = false
        request.fileServices += pods.filter { file.otherDirectory(of: $0.resource.untyped) == nil }.flatMap(\.services)
      }
    }
    try await application.perform(request)
    if let which = arguments.value("rmi") {
      try await delete(images: images(of: scope, pods, onlyLocal: which == "local"), application.client)
    }
  }

  /// Returns the images of the services in the scope, as the file names them, or without a file, as the pods do. With
  /// `onlyLocal`, it returns only those that were built without an image name.
  private static func images(of scope: Scope, _ pods: [Pod], onlyLocal: Bool) -> [String] {
    if let file = scope.file {
      let services = file.services.filter { scope.includes($0.name) }
      return services.filter { !onlyLocal || $0.value["image"]?.text ?? "" == "" }.map(file.image)
    }
    return pods.flatMap { pod in
      pod.services.filter(scope.includes).compactMap { (service: String) -> String? in
        let image = pod.container(of: service)?.image.map { String($0.prefix { $0 != "@" }) }
        return !onlyLocal || image == Names.resource("\(scope.application.name)-\(service)").lowercased() ? image : nil
      }
    }
  }

  /// Deletes images from the node. An image that any other workload names is kept, since its next start needs it.
  private static func delete(images names: [String], _ client: APIClient) async throws {
    var users: [String: String] = [:]
    var seen = Set<String>()
    for row in try await client.workloads() {
      for name in row.images where seen.insert(name).inserted {
        if let image = try await Images.find(name, client) {
          users[image.digest] = "\(row.kind.lowercased()) \(row.name)"
        }
      }
    }
    for name in Set(names).sorted() {
      guard let image = try await Images.find(name, client) else { continue }
      if let user = users[image.digest] {
        Progress.print("image \(name) is kept: \(user) uses it")
      } else {
        _ = try await client.call("DELETE", "/v1/images/" + APIClient.segment(name))
        Progress.print("image \(name) deleted")
      }
    }
  }
}

extension Project {
  /// Returns whether the file declares the volume: by name and not as external, or as an anonymous volume of one of the
  /// selected services.
  fileprivate func declares(volume: String) -> Bool {
    let named = (declarations["volumes"]?.members ?? []).map(\.value)
    if let declaration = named.first(where: { Names.resource($0["name"]?.text ?? "") == volume }) {
      return declaration["external"]?.flag != true
    }
    return services.contains { Names.isAnonymous(volume, of: pod(of: $0.name)) }
  }
}
