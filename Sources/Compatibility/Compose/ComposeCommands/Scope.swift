import Arguments
import ComposeFormat
import ComposePlanning

/// The services that a command about an existing project means.
struct Scope {
  let application: Application
  /// Empty: all.
  var named: [String]
  /// Several files can share the name of a project. `nil`: only that name is known, which means the whole project.
  let file: Project?
  /// These may be named although they have not been created.
  private let declared: [String]

  /// - Parameter deletes: a file that cannot be read is an error, and does not stand for the whole project.
  init(_ arguments: ParsedArguments, deletes: Bool = false) async throws {
    named = arguments.allOperands("SERVICE")
    // Read only once, since it may be standard input.
    let project = try Project(arguments, services: named)
    let isChosen =
      ["file", "project-directory"].contains(where: arguments.isGiven) || project.variables["COMPOSE_FILE"] != nil
    let isMeant = isChosen || !arguments.isGiven("project-name") && !project.files.isEmpty
    let isUnsure = project.allServices.isEmpty || arguments.flag("volumes") || arguments.isGiven("rmi")
    if deletes, isMeant, isUnsure, !project.findings.errors.isEmpty {
      if named.isEmpty, arguments.path.last == "down" {
        Progress.print("note: `aether compose -p NAME down` deletes a whole project without a file")
      }
      try project.findings.check()
    }
    file = isMeant && !project.allServices.isEmpty ? project : nil
    declared = project.allServices.map(\.name)
    application = try await Application(try project.checkedName(arguments), arguments)
  }

  func includes(_ service: String) -> Bool { named.isEmpty || named.contains(service) }

  /// The pods of the named services, or all of the project.
  func pods() async throws -> [Pod] {
    let all = try await application.pods()
    let unknown = named.filter { name in !declared.contains(name) && !all.contains { $0.services.contains(name) } }
    // This says which services there are.
    if !unknown.isEmpty { _ = try await application.pods(of: unknown) }
    return all.filter { named.isEmpty || $0.services.contains(where: named.contains) }
  }

  /// The same without those of other files, unless they are named.
  func ownPods() async throws -> [Pod] {
    try await pods().filter { !named.isEmpty || file?.declares($0) != false }
  }
}

extension Project {
  func declares(_ pod: Pod) -> Bool { allServices.contains { pod.services.contains($0.name) } }
}
