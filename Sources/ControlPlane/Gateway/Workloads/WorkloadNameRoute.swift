import CommonSchema
import HTTP
import HTTPServer
import Model

/// Finds what a user means by `NAME`, `KIND/NAME` or `POD/CONTAINER`, among the kinds that have a verb.
extension Gateway {
  private typealias Match = (workload: Workload, resource: Resource)

  var workloadNameRoutes: [Route] {
    [Route(.get, "/v1/workloads", listWorkloads), Route(.get, "/v1/workloads/{name}", resolve)]
  }

  @Sendable private func resolve(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["verb", "kind"])
    try request.requireAccept("application/json")
    guard let verb = try request.queryChoice("verb", Verb.self) else {
      throw APIError.invalid("verb", "is missing", accepted: Verb.allCases.map(\.rawValue).joined(separator: ", "))
    }
    let (word, caller) = (context.parameter("name"), try context.caller())
    guard ResourceName.isValid(word, allowsUnderscores: true) else {
      throw APIError.invalid("name", "is \"\(word.prefix(80))\"", accepted: ResourceName.accepted)
    }
    let workloads = self.workloads
    // The other kinds have only events, and come last: `db` is the pod, even if there is a volume `db`.
    let others = kinds.kinds.filter { kind in !workloads.contains { $0.kind == kind.kind } }.map { Workload($0.kind) }
    var readings = [(name: word, workloads: workloads), (name: word, workloads: others)]
    var meant = readings[0]
    if let given = request.query("kind").first {
      let kind = try kinds.require(given)
      if verb != .events { _ = try workload(kind, for: verb) }
      meant.workloads = (workloads + others).filter { $0.kind == kind.kind }
      readings = [meant]
    } else if let slash = word.firstIndex(of: "/"), let kind = kinds[String(word[..<slash])] {
      meant = (String(word[slash...].dropFirst()), (workloads + others).filter { $0.kind == kind.kind })
      // `app/main` is a process of the cell `app` if there is one; `pod/main` is a pod, or for commands first a cell.
      readings.insert(meant, at: meant.workloads.contains(where: \.isPreferred) ? 0 : 1)
      if verb.action == .exec {
        readings.insert((word, workloads.filter { $0.isPreferred && $0.answersItself(verb) }), at: 0)
      }
    }

    var unable: Resource?
    for (name, candidates) in readings {
      let found = try await matches(name, among: candidates, verb, caller)
      if let match = try choose(found.filter { $0.workload.verbs.contains(verb) }, verb),
        // Events are always its own.
        let parts = verb == .events ? .one(match.resource) : try await match.workload.parts(match.resource, verb, nil)
      {
        return try answer(match.resource, parts, verb, caller)
      }
      if let outer = ResourceName.parent(name),
        let match = try await matches(outer, among: candidates.filter(\.hasContainers), verb, caller).first,
        let parts = try await match.workload.parts(match.resource, verb, ResourceName.leaf(name))
      {
        return try answer(match.resource, parts, verb, caller)
      }
      unable = unable ?? found.first?.resource
    }
    if let unable { _ = try workload(kinds.require(unable.kind), for: verb) }
    throw try await absence(of: meant, word: word, verb, caller)
  }

  /// What the caller may neither read nor use is passed over.
  private func matches(_ name: String, among candidates: [Workload], _ verb: Verb, _ caller: Caller) async throws
    -> [Match]
  {
    var found: [Match] = []
    for workload in candidates where knows(workload.kind, name, verb, caller) {
      let kind = try kinds.require(workload.kind)
      guard kind.fixedOwner == nil || caller.isAdministrator else { continue }
      let key = ResourceKey(owner: caller.owner(of: kind), kind: kind.kind, name: name)
      if let resource = try await present(key) { found.append((workload, resource)) }
    }
    return found
  }

  private func knows(_ kind: String, _ name: String, _ verb: Verb, _ caller: Caller) -> Bool {
    [.get, verb.action].contains { allows($0, kind: kind, name: name, by: caller) }
  }

  private func choose(_ matches: [Match], _ verb: Verb) throws(APIError) -> Match? {
    let preferred = matches.filter(\.workload.isPreferred)
    guard matches.count > 1, preferred.isEmpty else {
      return preferred.first { $0.workload.answersItself(verb) } ?? preferred.first ?? matches.first
    }
    let names = matches.map { "\($0.resource.kind.lowercased())/\($0.resource.metadata.name)" }
    throw .invalid("name", "is ambiguous", accepted: names.joined(separator: ", "))
  }

  private func answer(_ resource: Resource, _ parts: Workload.Parts, _ verb: Verb, _ caller: Caller) throws
    -> HTTPResponse
  {
    var match = V1.WorkloadMatch(kind: resource.kind, name: resource.metadata.name, several: false, parts: [])
    var resources = parts.resources
    if case .all = parts {
      match.several = true
      resources.removeAll { !knows($0.kind, $0.metadata.name, verb, caller) }
      if resources.isEmpty, let hidden = parts.resources.first {
        try authorize(verb.action, kind: hidden.kind, name: hidden.metadata.name, by: caller)
      }
    }
    match.parts = try resources.map { part in
      V1.WorkloadPart(
        kind: part.kind, name: part.metadata.name,
        path: try kinds.require(part.kind).path + "/" + PercentCoding.encode(part.metadata.name),
        route: try route(of: verb, part))
    }
    return .json(match.json)
  }

  /// A caller whose rules hide the name learns that, whether or not it exists.
  private func absence(of reading: (name: String, workloads: [Workload]), word: String, _ verb: Verb, _ caller: Caller)
    async throws -> APIError
  {
    let able = reading.workloads.filter { $0.verbs.contains(verb) }
    if let own = able.first(where: { $0.answersItself(verb) }), !knows(own.kind, reading.name, verb, caller) {
      try authorize(verb.action, kind: own.kind, name: reading.name, by: caller)
    }
    if verb == .events, able.count > 1 { return APIError(.notFound, "there is no resource named \(word)") }
    let singulars = able.compactMap { kinds[$0.kind]?.singular }
    guard let last = singulars.last else { return APIError(.notFound, "there is no workload \(word)") }
    let others = singulars.dropLast().joined(separator: ", ")
    let message = "there is no \(others.isEmpty ? last : "\(others) or \(last)") \(reading.name)"
    let meant = try await longerNames(for: reading.name, among: able, caller).prefix(3)
    return APIError(.notFound, message + (meant.isEmpty ? "" : "; did you mean \(meant.joined(separator: " or "))?"))
  }

  /// The service `web` of a project `shop` is the pod `shop-web`. Kinds without replicas can be too many to list.
  private func longerNames(for name: String, among candidates: [Workload], _ caller: Caller) async throws
    -> [String]
  {
    let suffix = "-" + name.replacing("_", with: "-")
    var names: [String] = []
    for workload in candidates where workload.verbs.contains(.scale) {
      names += try await store.all(kind: workload.kind, owner: caller.user).map(\.metadata.name).filter {
        $0.hasSuffix(suffix) && allows(.get, kind: workload.kind, name: $0, by: caller)
      }
    }
    return names
  }
}
