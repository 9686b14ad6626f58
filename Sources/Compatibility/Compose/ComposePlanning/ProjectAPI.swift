import CommonSchema
import ComposeTranslation
import ContainersSchema
import HTTP
import JSON
import Model

/// What the daemon has of a project, through its API and with the permissions of the user.
package protocol ProjectAPI: Sendable {
  /// Of the project.
  var name: String { get }
  /// - Parameter path: including the query, percent-encoded.
  func call(_ method: String, _ path: String, body: JSON?) async throws -> JSON
  /// The answer of a route that sends plain text.
  func text(at path: String) async throws -> String
}

extension ProjectAPI {
  private static func plural(_ kind: String) -> String {
    kind == V1.Process.kind ? "processes" : kind.lowercased() + "s"
  }

  package static func path(_ kind: String, _ name: String) -> String {
    "/v1/\(plural(kind))/\(PercentCoding.encode(name))"
  }

  /// The set that its resources are applied in.
  package var set: String { Names.resource(name) }

  /// `nil` if there is none.
  package func get(_ kind: String, _ name: String) async throws -> V1.Resource? {
    do {
      return V1.Resource(try await call("GET", Self.path(kind, name), body: .none))
    } catch let error as APIError where error.code == .notFound {
      return .none
    }
  }

  package func list(_ kind: String) async throws -> [V1.Resource] {
    try await list(kind, query: "&selector=" + PercentCoding.encode("\(Names.projectLabel)=\(name)"))
  }

  /// Also those of no project, and of others.
  package func listAll(_ kind: String) async throws -> [V1.Resource] { try await list(kind, query: "") }

  private func list(_ kind: String, query: String) async throws -> [V1.Resource] {
    var items: [V1.Resource] = []
    var next: String?
    repeat {
      let position = next.map { "&continue=" + PercentCoding.encode($0) } ?? ""
      let page = V1.ResourceList(
        try await call("GET", "/v1/resources/\(Self.plural(kind))?limit=1000" + query + position, body: .none))
      items += page.items
      next = page.continue
    } while next != nil
    return items
  }

  /// Its pods with their processes, each after those that it depends on.
  ///
  /// - Parameter services: only the pods of these; empty: all.
  package func pods(of services: [String] = []) async throws -> [Pod] {
    // The pods are read first: once their status is new, that of their processes is no older.
    let resources = try await list(V1.Pod.kind)
    let processes = Dictionary(grouping: try await list(V1.Process.kind)) { $0.label("aether/pod") }
    var open = resources.map { Pod(resource: $0, processes: processes[$0.name] ?? []) }
    var ordered: [Pod] = []
    while !open.isEmpty {
      let names = Set(open.map(\.name))
      ordered.append(open.remove(at: open.firstIndex { !$0.dependencies.contains { names.contains($0.pod) } } ?? 0))
    }
    let known = ordered.flatMap(\.services)
    if let unknown = services.first(where: { !known.contains($0) }) {
      let others =
        known.isEmpty ? "start it with aether compose up" : "it has " + known.sorted().joined(separator: ", ")
      throw APIError(.notFound, "the project \(name) has no service \(unknown); \(others)")
    }
    return ordered.filter { services.isEmpty || $0.services.contains(where: services.contains) }
  }

  package func apply(_ resources: [V1.Manifest], isDryRun: Bool = false) async throws -> [V1.ApplyResults.Result] {
    let path = "/v1/apply?set=\(set)" + (isDryRun ? "&dryRun=true" : "")
    return V1.ApplyResults(try await call("POST", path, body: resources.json)).results
  }

  /// The end of the output of a process, indented; empty if it cannot be read.
  package func lastLines(of process: String) async -> String {
    let text = try? await text(at: Self.path(V1.Process.kind, process) + "/logs?tail=10")
    return (text ?? "").split(whereSeparator: \.isNewline).map { "\n  | " + $0.prefix(400) }.joined()
  }
}

extension V1.Resource {
  package var name: String { metadata.name }
  package var identity: String { V1.Manifest(json).identity }
  package var phase: String { commonStatus.phase ?? "Pending" }
  package var message: String { commonStatus.message ?? "" }
  package func label(_ name: String) -> String { metadata.labels[name] ?? "" }
  package func annotation(_ name: String) -> String { metadata.annotations[name] ?? "" }
  /// Of a process: it does not run, and is not about to.
  package var isAtRest: Bool { ["Stopped", "Completed", "Failed"].contains(phase) }
  /// Of a process, whether it is healthy or not.
  package var isRunning: Bool { ["Running", "Unready"].contains(phase) }
  /// Of a process.
  package var cell: String { ResourceName.parent(name) ?? "" }
}

extension V1.ProcessExit {
  /// As a shell reports it.
  package var status: Int32 {
    exitCode.map { Int32(clamping: $0) } ?? signal.flatMap { SignalName.number($0) }.map { 128 + $0 } ?? 1
  }
}
