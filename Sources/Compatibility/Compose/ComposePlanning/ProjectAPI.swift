import CommonSchema
import ComposeTranslation
import ContainersSchema
import HTTP
import JSON
import Model

/// Access to a project's resources through the daemon's API, with the permissions of the user.
package protocol ProjectAPI: Sendable {
  /// The name of the project.
  var name: String { get }
  /// Sends a request and returns the JSON response.
  ///
  /// - Parameter path: The percent-encoded path, including the query.
  func call(_ method: String, _ path: String, body: JSON?) async throws -> JSON
  /// Returns the response of a route that sends plain text.
  func text(at path: String) async throws -> String
  /// Tells the user what has been done.
  func report(_ message: String)
  func warn(_ message: String)
}

extension ProjectAPI {
  private static func plural(_ kind: String) -> String {
    kind == V1.Process.kind ? "processes" : kind.lowercased() + "s"
  }

  package static func path(_ kind: String, _ name: String) -> String {
    "/v1/\(plural(kind))/\(PercentCoding.encode(name))"
  }

  /// The name of the apply set that holds the project's resources.
  package var set: String { Names.resource(name) }

  /// Returns a resource, or `nil` if it does not exist.
  package func get(_ kind: String, _ name: String) async throws -> V1.Resource? {
    do {
      return V1.Resource(try await call("GET", Self.path(kind, name), body: .none))
    } catch let error as APIError where error.code == .notFound {
      return .none
    }
  }

  /// Returns the project's resources of a kind.
  package func list(_ kind: String) async throws -> [V1.Resource] {
    try await list(kind, query: "&selector=" + PercentCoding.encode("\(Names.projectLabel)=\(name)"))
  }

  /// Returns all resources of a kind, including those of other projects and of no project.
  package func listAll(_ kind: String) async throws -> [V1.Resource] { try await list(kind, query: "") }

  package func get<Kind>(_ kind: Kind.Type, _ name: String) async throws -> Fetched<Kind>? {
    try await get(Kind.kind, name).map(Fetched.init(answer:))
  }

  package func list<Kind>(_ kind: Kind.Type) async throws -> [Fetched<Kind>] {
    try await list(Kind.kind).map(Fetched.init(answer:))
  }

  package func listAll<Kind>(_ kind: Kind.Type) async throws -> [Fetched<Kind>] {
    try await listAll(Kind.kind).map(Fetched.init(answer:))
  }

  /// Fetches all pages of a listing. `query` is empty or begins with `&`.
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

  /// Returns the project's pods with their processes. Each pod comes after the pods that it depends on.
  ///
  /// - Parameter services: The services whose pods are returned. An empty list selects all of them.
  package func pods(of services: [String] = []) async throws -> [Pod] {
    // The pods are read first: once their status is new, that of their processes is no older.
    let resources = try await list(V1.Pod.self)
    let processes = Dictionary(grouping: try await list(V1.Process.self)) { $0.label("aether/pod") }
    var remaining = resources.map { Pod(resource: $0, processes: processes[$0.name] ?? []) }[...]
    let dependencies = Dictionary(remaining.map { ($0.name, $0.dependencies.map(\.pod)) }) { $1 }
    var remainingNames = Set(dependencies.keys)
    var ordered: [Pod] = []
    while !remaining.isEmpty {
      let firstReady = remaining.firstIndex { remainingNames.isDisjoint(with: dependencies[$0.name] ?? []) }
      let next = firstReady.map { remaining.remove(at: $0) } ?? remaining.removeFirst()
      remainingNames.remove(next.name)
      ordered.append(next)
    }
    let existingServices = ordered.flatMap(\.services)
    if let unknown = services.first(where: { !existingServices.contains($0) }) {
      let hint =
        existingServices.isEmpty
        ? "start it with aether compose up" : "it has " + existingServices.sorted().joined(separator: ", ")
      throw APIError(.notFound, "the project \(name) has no service \(unknown); \(hint)")
    }
    return ordered.filter { services.isEmpty || $0.services.contains(where: services.contains) }
  }

  /// Returns one pod with its processes, or `nil` if it does not exist.
  package func pod(named pod: String) async throws -> Pod? {
    guard let resource = try await get(V1.Pod.self, pod) else { return nil }
    let selector = PercentCoding.encode("\(Names.projectLabel)=\(name),aether/pod=\(pod)")
    let processes = try await list(V1.Process.kind, query: "&selector=" + selector)
    return Pod(resource: resource, processes: processes.map(Fetched.init(answer:)))
  }

  /// Creates or updates resources in the project's apply set, and returns the result for each.
  package func apply(_ resources: [V1.Manifest], isDryRun: Bool = false) async throws -> [V1.ApplyResults.Result] {
    let path = "/v1/apply?set=\(set)" + (isDryRun ? "&dryRun=true" : "")
    return V1.ApplyResults(try await call("POST", path, body: resources.json)).results
  }

  /// Returns the last lines of a process's output, indented. The result is empty if the log cannot be read.
  package func lastLines(of process: String) async -> String {
    let text = try? await text(at: Self.path(V1.Process.kind, process) + "/logs?tail=10")
    return (text ?? "").split(whereSeparator: \.isNewline).map { "\n  | " + $0.prefix(400) }.joined()
  }
}

extension V1.Resource {
  package var name: String { metadata.name }
  /// The kind and the name, such as `volume shop-data`.
  package var identity: String { V1.Manifest(json).identity }
  package var phase: String { commonStatus.phase ?? "Pending" }
  package var message: String { commonStatus.message ?? "" }
  package func label(_ name: String) -> String { metadata.labels[name] ?? "" }
  package func annotation(_ name: String) -> String { metadata.annotations[name] ?? "" }
}

extension Fetched {
  package var name: String { untyped.name }
  package var phase: String { untyped.phase }
  package var message: String { untyped.message }
  package func label(_ name: String) -> String { untyped.label(name) }
  package func annotation(_ name: String) -> String { untyped.annotation(name) }
}

extension Fetched<V1.Process> {
  /// Whether the process is neither running nor about to run.
  package var isAtRest: Bool { ["Stopped", "Completed", "Failed"].contains(phase) }
  /// Whether the process is running, healthy or not.
  package var isRunning: Bool { ["Running", "Unready"].contains(phase) }
  /// The name of the process's cell.
  package var cell: String { ResourceName.parent(name) ?? "" }
}

extension V1.ProcessExit {
  /// The exit status as a shell reports it: the exit code, or 128 plus the number of the signal.
  package var status: Int32 {
    if let exitCode { return Int32(clamping: exitCode) }
    guard let signalNumber = signal.flatMap({ SignalName.number($0) }) else { return 1 }
    return 128 + signalNumber
  }
}
