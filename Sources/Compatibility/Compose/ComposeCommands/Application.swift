import Arguments
import Client
import CommonSchema
import ComposeTranslation
import ContainersSchema
import HTTPClient
import JSON
import Model

/// What the daemon has of a project.
struct Application: Sendable {
  let name: String
  let client: APIClient
  let kinds: [KindDescription]

  init(_ name: String, _ arguments: ParsedArguments) async throws {
    self.name = name
    client = try APIClient(arguments)
    kinds = try await client.kinds()
  }

  static func path(_ kind: String, _ name: String) -> String {
    "/v1/\(kind == V1.Process.kind ? "processes" : kind.lowercased() + "s")/\(APIClient.segment(name))"
  }

  /// `nil` if there is none.
  func get(_ kind: String, _ name: String) async throws -> V1.Resource? {
    do { return try await client.resource(Self.path(kind, name)) } catch let error as APIError
      where error.code == .notFound
    {
      return .none
    }
  }

  func list(_ kind: String) async throws -> [V1.Resource] {
    try await client.list(KindDescription.find(kind, among: kinds), selector: "\(Names.projectLabel)=\(name)").items
  }

  /// Also those of no project, and of others.
  func listAll(_ kind: String) async throws -> [V1.Resource] {
    try await client.list(KindDescription.find(kind, among: kinds), selector: nil).items
  }

  /// Its pods with their processes, each after those that it depends on.
  ///
  /// - Parameter services: only the pods of these; empty: all.
  func pods(of services: [String] = []) async throws -> [Pod] {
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

  func apply(_ resources: [V1.Manifest], isDryRun: Bool = false) async throws -> [V1.ApplyResults.Result] {
    let path = "/v1/apply?set=\(Names.resource(name))" + (isDryRun ? "&dryRun=true" : "")
    return V1.ApplyResults(try await client.call("POST", path, body: resources.json)).results
  }

  /// Deletes resources at the same time, and waits until they are gone.
  func delete(_ resources: [V1.Resource]) async throws {
    func present(_ resource: V1.Resource) async throws -> V1.Resource? { try await get(resource.kind, resource.name) }
    for resource in resources where try await present(resource) != nil {
      _ = try await client.call("DELETE", Self.path(resource.kind, resource.name))
    }
    for resource in resources {
      try await Waiting.poll(Pod(resource: resource, processes: []).deadline) {
        let now = try await present(resource)
        return (
          now?.metadata.uid != resource.metadata.uid,
          "\(resource.identity) is still there: \(now?.message ?? "")"
        )
      }
      Progress.print("\(resource.identity) deleted")
    }
  }

  /// Starts, stops or restarts processes where they are, so that their files and logs stay, and waits for it.
  func control(_ action: String, _ processes: [V1.Resource], of pod: Pod) async throws {
    for process in processes {
      _ = try await client.call(
        "POST", Self.path(V1.Process.kind, process.name) + "/control", body: ["action": .string(action)])
    }
    func run(_ process: V1.Resource) -> V1.Process.Status { process.processStatus.only(.startedAt, .finishedAt) }
    for process in processes {
      try await Waiting.poll(pod.deadline) {
        guard let now = try await get(V1.Process.kind, process.name) else { return (true, "") }
        let isDone = action == "stop" ? now.phase == "Stopped" : run(now) != run(process) && now.phase != "Stopped"
        return (
          now.isObserved && isDone, "process \(process.name) is \(now.phase): \(now.message)"
        )
      }
    }
  }

  /// The end of the output of a process, indented; empty if it cannot be read.
  func lastLines(of process: String) async -> String {
    let response = try? await client.open(
      "GET", Self.path(V1.Process.kind, process) + "/logs?tail=10", headers: ["accept": "text/plain"])
    let text = String(decoding: (try? await response?.body.collect(sizeMax: 1 << 20)) ?? [], as: UTF8.self)
    return text.split(whereSeparator: \.isNewline).map { "\n  | " + Readable.plain(String($0.prefix(400))) }.joined()
  }
}

extension V1.Resource {
  var name: String { metadata.name }
  var identity: String { V1.Manifest(json).identity }
  var phase: String { commonStatus.phase ?? "Pending" }
  var message: String { commonStatus.message ?? "" }
  func label(_ name: String) -> String { metadata.labels[name] ?? "" }
  func annotation(_ name: String) -> String { metadata.annotations[name] ?? "" }
}
