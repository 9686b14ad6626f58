import Control
import JSON
import Model

/// What a control plane asks another daemon. The answer is a JSON array.
enum Question: Sendable {
  /// The answer has the live status of each resource, in the same order.
  case status([StatusSubject])
  /// The answer has a ``UsageReport`` for each resource of the owner.
  case usage(owner: String)
  /// The answer has an ``EventReport`` for each event of the owner, or of one of the owner's resources.
  case events(owner: String, key: ResourceKey?)
  /// The answer has the uids of those cells that accept connections.
  case serving(cellUIDs: [String])

  static let purpose = "question"
  static let bytesMax = 8 << 20
  /// How long to wait for an answer. A follower waits twice as long, since the leader asks others in turn.
  static let timeout = Duration.seconds(1)

  private enum Topic: String { case status, usage, events, serving }

  private var topic: Topic {
    switch self {
    case .status: .status
    case .usage: .usage
    case .events: .events
    case .serving: .serving
    }
  }

  /// The request that opens the stream.
  var request: JSON { ["about": .string(topic.rawValue)] }

  /// The document that is written to the stream.
  var content: JSON {
    switch self {
    case .status(let subjects): .array(subjects.map(\.json))
    case .usage(let owner): ["owner": .string(owner)]
    case .events(let owner, let key):
      JSON.null.with([
        "owner": .string(owner), "kind": key.map { .string($0.kind) }, "name": key.map { .string($0.name) },
      ])
    case .serving(let cellUIDs): JSON(words: cellUIDs)
    }
  }

  /// Returns `nil` for a question that only a newer version knows, and throws for a malformed one.
  init?(request: JSON, content: JSON) throws(APIError) {
    let malformed = APIError.malformed("a question")
    guard let about = request["about"]?.stringValue else { throw malformed }
    switch Topic(rawValue: about) {
    case .status:
      guard let subjects = content.arrayValue else { throw malformed }
      self = .status(try subjects.map(StatusSubject.init))
    case .usage:
      guard let owner = content["owner"]?.stringValue else { throw malformed }
      self = .usage(owner: owner)
    case .events:
      guard let owner = content["owner"]?.stringValue else { throw malformed }
      var key: ResourceKey?
      if let kind = content["kind"]?.stringValue {
        guard let name = content["name"]?.stringValue else { throw malformed }
        key = ResourceKey(owner: owner, kind: kind, name: name)
      }
      self = .events(owner: owner, key: key)
    case .serving:
      guard let cellUIDs = [String](strings: content) else { throw malformed }
      self = .serving(cellUIDs: cellUIDs)
    case nil: return nil
    }
  }
}

/// A resource whose live status is asked for.
struct StatusSubject: Sendable {
  private let version: ResourceVersion
  private let node: String?

  init(_ resource: Resource) {
    version = ResourceVersion(resource)
    node = resource.metadata.node
  }

  init(_ json: JSON) throws(APIError) {
    version = try ResourceVersion(json)
    node = json["node"]?.stringValue
  }

  var json: JSON { version.json.with(["node": node.map(JSON.string)]) }

  /// A resource with this identity and node, and with an empty spec and status.
  var resource: Resource {
    let key = version.key
    var resource = Resource(kind: key.kind, metadata: Metadata(name: key.name, owner: key.owner), spec: [:])
    resource.metadata.uid = version.uid
    resource.metadata.node = node
    resource.status = [:]
    return resource
  }
}

/// An item of an answer that describes one resource. The owner is not sent, since the question names it.
protocol ResourceReport: Sendable {
  var key: ResourceKey { get set }

  /// Returns `nil` if a required field is missing.
  init?(_ json: JSON, owner: String)
}

/// The CPU and memory that one resource uses.
struct UsageReport: ResourceReport {
  var key: ResourceKey
  let usage: WorkloadUsage
  let cpuMillicores: Int64?

  init(_ measured: Controller.Usage) {
    key = measured.key
    usage = measured.usage
    cpuMillicores = measured.cpuMillicores
  }

  init?(_ json: JSON, owner: String) {
    guard let kind = json["kind"]?.stringValue, let name = json["name"]?.stringValue,
      let cpuNanoseconds = json["cpuNanoseconds"]?.integerValue, let taskCount = json["tasks"]?.integerValue,
      let memoryBytes = json["memory"]?.integerValue
    else { return nil }
    key = ResourceKey(owner: owner, kind: kind, name: name)
    usage = WorkloadUsage(
      cpuNanoseconds: UInt64(clamping: cpuNanoseconds), memoryBytes: UInt64(clamping: memoryBytes),
      memoryLimitBytes: json["limit"]?.integerValue.map(UInt64.init(clamping:)), taskCount: Int(taskCount))
    cpuMillicores = json["cpu"]?.integerValue
  }

  var json: JSON {
    JSON.null.with([
      "kind": .string(key.kind), "name": .string(key.name), "cpu": cpuMillicores.map(JSON.integer),
      "cpuNanoseconds": .integer(Int64(clamping: usage.cpuNanoseconds)), "tasks": .integer(Int64(usage.taskCount)),
      "memory": .integer(Int64(clamping: usage.memoryBytes)),
      "limit": usage.memoryLimitBytes.map { .integer(Int64(clamping: $0)) },
    ])
  }
}

/// One event of a resource.
struct EventReport: ResourceReport {
  private(set) var event: EventRecord

  /// The resource of the event. Its kind and name are empty if the workload belongs to no resource.
  var key: ResourceKey {
    get { event.key ?? ResourceKey(owner: "", kind: "", name: "") }
    set { event.key = newValue }
  }

  init(_ event: EventRecord) { self.event = event }

  init?(_ json: JSON, owner: String) {
    guard let kind = json["kind"]?.stringValue, let name = json["name"]?.stringValue,
      let uid = json["uid"]?.stringValue, let time = json["time"]?.stringValue.flatMap({ Timestamp($0) }),
      let isWarning = json["warning"]?.boolValue, let reason = json["reason"]?.stringValue,
      let message = json["message"]?.stringValue
    else { return nil }
    let key = ResourceKey(owner: owner, kind: kind, name: name)
    event = EventRecord(at: time, key: key, workload: uid, isWarning: isWarning, reason: reason, message: message)
  }

  var json: JSON {
    [
      "kind": .string(key.kind), "name": .string(key.name), "uid": .string(event.workload),
      "time": .string(event.at.description), "warning": .bool(event.isWarning), "reason": .string(event.reason),
      "message": .string(event.message),
    ]
  }
}
