import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// `aether compose down`
enum DownCommand {
  static let command = Command(
    "down", "Delete the services, in reverse dependency order, and their networks",
    options: [
      .flag("volumes", "v", "Also delete the volumes of these services, with their data"),
      .flag("remove-orphans", nil, "Also delete the project's services that are not in the Compose file"),
    ], operands: [ComposeCommands.services]
  ) { arguments in
    // Read only once, since it may be standard input.
    let file = try file(arguments)
    let application = try await Application(try file?.name ?? Project.name(arguments), arguments)
    let named = arguments.allOperands("SERVICE")
    var pods = try await application.pods(of: named)
    if !named.isEmpty, let host = pods.compactMap(\.services.first).first(where: { !named.contains($0) }) {
      throw APIError(
        .failedPrecondition, "service \(host) is in the same pod and would be deleted; name it too, or use stop")
    }
    if let file, named.isEmpty, !arguments.flag("remove-orphans") {
      for pod in pods where !file.declares(pod) {
        Progress.print("pod \(pod.name) is kept: the file does not have it; --remove-orphans deletes it")
      }
      pods.removeAll { !file.declares($0) }
    }
    for wave in pods.waves { try await application.delete(wave.map(\.resource)) }
    var declared = try await application.declared(withVolumes: arguments.flag("volumes"))
    // With names, only what those services had.
    if !named.isEmpty {
      let own = Set(pods.flatMap(\.resource.uses))
      declared.removeAll { !own.contains($0.identity) }
    }
    if let file {
      let foreign = declared.filter { $0.kind == V1.Volume.kind && !file.declares(volume: $0.name) }
      for volume in foreign { Progress.print("\(volume.identity) is kept: no active service of the file uses it") }
      declared.removeAll(where: foreign.contains)
    }
    let users = try await application.users(besides: pods)
    for resource in declared where named.isEmpty {
      if let user = users[resource.identity] { Progress.print("\(resource.identity) is kept: \(user) uses it") }
    }
    try await application.delete(declared.filter { users[$0.identity] == nil })
    if pods.isEmpty, declared.isEmpty { Progress.print("the project \(application.name) has nothing to delete") }
    return 0
  }

  /// Several files can share the name of a project. `nil`: only that name is given, which means the whole project.
  private static func file(_ arguments: ParsedArguments) throws -> Project? {
    let project = try Project(arguments, services: arguments.allOperands("SERVICE"))
    let isChosen =
      ["file", "project-directory"].contains(where: arguments.isGiven) || project.variables["COMPOSE_FILE"] != nil
    guard isChosen || !arguments.isGiven("project-name") && !project.files.isEmpty else { return nil }
    if !project.findings.errors.isEmpty, project.allServices.isEmpty || arguments.flag("volumes") {
      Progress.print("note: `aether compose -p NAME down` deletes a whole project without a file")
      try project.findings.check()
    }
    return project
  }
}

extension Project {
  fileprivate func declares(_ pod: Pod) -> Bool { allServices.contains { pod.services.contains($0.name) } }

  /// By name, or as an anonymous volume of one of the selected services.
  fileprivate func declares(volume: String) -> Bool {
    let named = (declarations["volumes"]?.members ?? []).map(\.value)
    if let declaration = named.first(where: { Names.resource($0["name"]?.text ?? "") == volume }) {
      return declaration["external"]?.flag != true
    }
    return services.contains { Names.isAnonymous(volume, of: pod(of: $0.name)) }
  }
}
