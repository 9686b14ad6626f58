import CommonSchema
import HTTP
import HTTPServer
import Model

/// A kind of work, by how it answers each ``Verb``. The gateway makes the routes from it, finds names with it, and tells
/// clients which verbs a kind has.
public struct Workload: Sendable {
  public enum Answer: Sendable {
    /// The kind has a handler. In a cluster it runs on the node of the resource.
    case own(HTTPHandler.Asynchronous)
    /// The handler needs only the store, or turns to the node itself.
    case fromStore(HTTPHandler.Asynchronous)
    /// Its ``Workload/parts`` answer, with the rights and approvals that they need. Their usage is added up.
    case parts
    /// A route of its service answers, which has other actions too.
    case service
  }

  /// The resources that stand for a workload.
  public enum Parts: Sendable {
    case one(Resource)
    /// Any number, which come and go.
    case all([Resource])

    var resources: [Resource] {
      switch self {
      case .one(let resource): [resource]
      case .all(let resources): resources
      }
    }
  }

  public let kind: String
  /// Each part must answer the verb itself. `nil`: the name of the container is that of something else.
  public var parts: @Sendable (_ resource: Resource, _ verb: Verb, _ container: String?) async throws -> Parts? = {
    resource, _, _ in .one(resource)
  }
  /// Whether `NAME/CONTAINER` names a part of it.
  public var hasContainers = false
  /// A name without a kind means this one, even if a kind that is not preferred has it too.
  public var isPreferred = false
  /// Applied to the routes of its handlers.
  public var wrap: @Sendable (Route) -> Route = { $0 }
  /// Completes its row in the list of workloads; `nil`: it is not listed.
  ///
  /// The last parameter has the resources that it made, and those declared inside it.
  public var describe: (@Sendable (inout V1.WorkloadRow, Resource, _ inside: [Resource]) -> Void)? = { _, _, _ in }
  /// Whether its row also stands for the resources that are declared inside it.
  public var includes: @Sendable (_ inside: [Resource]) -> Bool = { _ in false }
  /// What to do instead of the verbs that it lacks.
  public var alternatives: [Verb: String] = [:]
  public var answers: [Verb: Answer] = [:]

  /// Every kind has events.
  ///
  /// - Parameter control: start, stop and restart, and further actions of the kind.
  public init(
    _ kind: String, logs: Answer? = nil, exec: Answer? = nil, copy: Answer? = nil, ports: Answer? = nil,
    control: Answer? = nil, scale: Answer? = nil, usage: Answer? = nil
  ) {
    self.kind = kind
    let given: [Verb: Answer?] = [
      .logs: logs, .exec: exec, .copy: copy, .ports: ports, .start: control, .stop: control, .restart: control,
      .scale: scale, .usage: usage,
    ]
    answers = given.compactMapValues(\.self)
  }

  public var verbs: [Verb] { Verb.allCases.filter { $0 == .events || answers[$0] != nil } }

  public func answersItself(_ verb: Verb) -> Bool {
    if case .parts = answers[verb] { false } else { verbs.contains(verb) }
  }

  func routes(_ plural: String) -> [Route] {
    let methods: KeyValuePairs<Verb, [HTTPMethod]> = [
      .logs: [.get], .exec: [.get, .post], .copy: [.get, .put], .ports: [.get], .start: [.post], .scale: [.post],
      .usage: [.get],
    ]
    return methods.flatMap { verb, methods in
      methods.compactMap { method -> Route? in
        let pattern = "/v1/\(plural)/{name}/\(verb.segment)"
        switch answers[verb] {
        case .own(let handler):
          let route = Route(method, pattern, handler)
          return verb.action == .exec ? route.with(.streamsBody) : route
        case .fromStore(let handler): return Route(method, pattern, handler).with(.needsOnlyStore)
        case .parts, .service, nil: return nil
        }
      }
    }.map(wrap)
  }
}

extension Gateway {
  public var workloads: [Workload] { services.flatMap { $0.workloads(self) } }

  /// The routes of all services, with those of the verbs that their kinds answer themselves.
  var systemRoutes: [Route] { services.flatMap { $0.routes(self) } + workloadRoutes }

  var workloadRoutes: [Route] {
    workloads.flatMap { workload in kinds[workload.kind].map { workload.routes($0.plural) } ?? [] }
  }

  /// - Throws: an error that names the kinds which have the verb, and what works for this kind.
  func workload(_ kind: KindDefinition, for verb: Verb) throws(APIError) -> Workload {
    let able = workloads.filter { $0.verbs.contains(verb) }
    guard let workload = able.first(where: { $0.kind == kind.kind }) else {
      let plurals = able.compactMap { kinds[$0.kind]?.plural }.joined(separator: ", ")
      let own = workloads.first { $0.kind == kind.kind }
      let commands = ((own?.verbs ?? [.events]).map(\.command) + ["describe", "edit", "wait"]).joined(separator: ", ")
      let instead = own?.alternatives[verb] ?? "\(kind.plural) support \(commands)"
      throw APIError(.notFound, "\(verb.command) is not possible for \(kind.plural), only for \(plurals); \(instead)")
    }
    return workload
  }

  func route(of verb: Verb, _ resource: Resource) throws(APIError) -> String {
    "/v1/\(try kinds.require(resource.kind).plural)/\(PercentCoding.encode(resource.metadata.name))/\(verb.segment)"
  }
}
