import CommonSchema
import HTTP
import HTTPServer
import Model

/// The kinds of workloads that the services offer, with their verbs.
struct WorkloadCatalog: Sendable {
  let workloads: [Workload]
  private let kinds: KindRegistry

  init(_ workloads: [Workload], kinds: KindRegistry) {
    self.workloads = workloads
    self.kinds = kinds
  }

  /// The routes of the verbs for which kinds have handlers.
  var routes: [Route] {
    workloads.flatMap { workload -> [Route] in
      guard let kind = kinds[workload.kind] else { return [] }
      return workload.routes(plural: kind.plural)
    }
  }

  /// Returns the description of a kind that has a verb.
  ///
  /// - Throws: an error that names the kinds which have the verb, and what works for this kind instead.
  @discardableResult
  func require(_ verb: Verb, of kind: KindDefinition) throws(APIError) -> Workload {
    let supporting = workloads.filter { $0.verbs.contains(verb) }
    if let workload = supporting.first(where: { $0.kind == kind.kind }) { return workload }
    let plurals = supporting.compactMap { kinds[$0.kind]?.plural }.joined(separator: ", ")
    let workload = workloads.first { $0.kind == kind.kind }
    let commands = (workload?.verbs ?? [.events]).map(\.command) + ["describe", "edit", "wait"]
    let advice = workload?.alternatives[verb] ?? "\(kind.plural) support \(commands.joined(separator: ", "))"
    throw APIError(.notFound, "\(verb.command) is not possible for \(kind.plural), only for \(plurals); \(advice)")
  }

  /// Returns the path of the route that answers a verb for a resource.
  func path(of verb: Verb, for resource: Resource) throws(APIError) -> String {
    let plural = try kinds.require(resource.kind).plural
    return "/v1/\(plural)/\(PercentCoding.encode(resource.metadata.name))/\(verb.segment)"
  }
}
