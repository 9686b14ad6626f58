import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeSchema
import Model

/// The services of an existing project that a command applies to.
struct Scope {
  let application: Application
  /// The services named on the command line. An empty list means all services.
  var named: [String]
  /// The Compose file that limits the scope, since several files can share a project name. If it is `nil`, only the
  /// name is known, and the scope is the whole project.
  let file: Project?
  /// The services in the file. They may be named even if they have not been created.
  private let declaredServices: [String]

  /// Reads the Compose file and the service names that the arguments give, and connects to the daemon.
  ///
  /// - Parameter deletes: Whether the command deletes resources. An unreadable file is then an error, instead of
  ///   widening the scope to the whole project.
  init(_ arguments: ParsedArguments, deletes: Bool = false) async throws {
    named = arguments.allOperands("SERVICE")
    // The file is read only once, since it may be standard input.
    let project = try Project(arguments, services: named)
    let isFileGiven =
      ["file", "project-directory"].contains(where: arguments.isGiven) || project.variables["COMPOSE_FILE"] != nil
    let usesFile = isFileGiven || !arguments.isGiven("project-name") && !project.files.isEmpty
    let needsValidFile = project.allServices.isEmpty || arguments.flag("volumes") || arguments.isGiven("rmi")
    if deletes, usesFile, needsValidFile, !project.findings.errors.isEmpty {
      if named.isEmpty, arguments.path.last == "down" {
        Progress.print("note: `aether compose -p NAME down` deletes a whole project without a file")
      }
      try project.findings.check()
    }
    file = usesFile && !project.allServices.isEmpty ? project : nil
    declaredServices = project.allServices.map(\.name)
    application = try await Application(try project.checkedName(arguments), arguments)
  }

  func includes(_ service: String) -> Bool { named.isEmpty || named.contains(service) }

  /// Returns the pods of the named services, or all pods of the project if none is named.
  func pods() async throws -> [Pod] {
    let all = try await application.pods()
    let unknown = named.filter { name in
      !declaredServices.contains(name) && !all.contains { $0.services.contains(name) }
    }
    // This call throws an error that lists the existing services.
    if !unknown.isEmpty { _ = try await application.pods(of: unknown) }
    return all.filter { named.isEmpty || $0.services.contains(where: named.contains) }
  }

  /// Returns ``pods()`` without the pods of other Compose files, unless their services are named.
  ///
  /// - Throws: If the pods came from another directory that only has the same name.
  func ownPods() async throws -> [Pod] {
    let own = try await pods().filter { !named.isEmpty || file?.declares($0) != false }
    if let directory = own.lazy.compactMap({ file?.otherDirectory(of: $0.resource.untyped) }).first {
      let name = application.name
      throw APIError(
        .failedPrecondition,
        "the project \(name) runs from \(Readable.whole(directory)); if you mean that one, add -p \(name)")
    }
    return own
  }

  /// Returns a request that applies an action to the services in the scope.
  func request(_ action: V1.ComposeRequest.Action, grace: Int64? = nil) async throws -> V1.ComposeRequest {
    _ = try await ownPods()
    return V1.ComposeRequest(
      action: action, name: application.name, services: named, graceSeconds: grace,
      fileServices: file == nil ? nil : declaredServices)
  }
}

extension Project {
  /// Returns whether the file has any service of the pod.
  func declares(_ pod: Pod) -> Bool { allServices.contains { pod.services.contains($0.name) } }
}
