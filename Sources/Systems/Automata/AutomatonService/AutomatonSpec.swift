import Async
import Automata
import AutomataHost
import AutomataSchema
import AutomatonFiles
import Bytes
import Control
import JSON
import Model
import YAML

/// The specification of an automaton with all defaults (schemas/automaton.json). Its source is not parsed yet.
public struct AutomatonSpec: WorkloadSpec, Equatable {
  public enum ErrorAction: Sendable, Equatable {
    case `continue`
    case faultState(String)
    case stop
  }

  /// A document in any format.
  public var source: [UInt8]
  /// File name for problems in the source; empty if there is none.
  public var sourceFile: String
  public var inputs: JSONObject
  public var semantics: Semantics?
  /// Tick length in milliseconds.
  public var tick: Int64
  public var seed: UInt64
  public var isSuspended: Bool
  public var isStopped: Bool
  public var instructions: Int64
  public var memoryBytes: Int64
  /// `nil` for the policy of the document.
  public var errorAction: ErrorAction?
  public var links: [Link]
  /// For devices.
  var io: [V1.Automaton.Spec.IoItem]
  var chips: [V1.Automaton.Spec.Chip]
  var retained: [String]?
  var resumes: Bool
  /// What happens after a script error has stopped it.
  var restart: RestartRule
  /// Retention of the trace on disk; `nil` to keep none.
  public var trace: TraceKeeping?
  public var onChange: ChangeRule
  public var isInLockstep: Bool
  /// When the resource was created; not part of the declared specification.
  var createdAt: Timestamp?
  /// It has written a snapshot on this node, and must not start without it.
  var hasState = false
  /// An earlier daemon or another node has run it, so a start without a snapshot must be reported.
  var hasRunBefore = false
  /// Fingerprint of everything that requires a new run when it changes.
  public var fingerprint: Fingerprint
  /// Fingerprint of what can change while the automaton runs, such as inputs, connections and whether it is stopped.
  public var liveFingerprint: Fingerprint

  static let traceSizeRange: ClosedRange<Int64> = 16 << 10...1 << 30
  static let tickRange: ClosedRange<Int64> = 1...3_600_000

  /// - Parameter json: `spec` of a resource, with or without defaults.
  /// - Throws: the first invalid field; the source is not checked.
  public init(_ json: JSON) throws(APIError) {
    let spec = V1.Automaton.schema.completed(try V1.Automaton.schema.validated(json, as: V1.Automaton.Spec.self))
    (source, sourceFile) = try AutomatonSpec.source(spec.source)
    inputs = spec.inputs.object
    semantics = spec.semantics.map { $0 == .compat ? .compat : .strict }
    tick = spec.tick.inMilliseconds
    guard AutomatonSpec.tickRange.contains(tick) else {
      throw .invalid("spec.tick", "is \(spec[.tick]?.text() ?? "")", accepted: "1ms to 1h")
    }
    seed = UInt64(bitPattern: spec.seed)
    onChange = ChangeRule(rawValue: spec.onChange.rawValue) ?? .keep
    isInLockstep = spec.lockstep == true
    isSuspended = spec.suspended
    isStopped = spec.stopped == true
    instructions = spec.budget.instructions
    memoryBytes = spec.budget.memory
    guard (16 << 10...64 << 20).contains(memoryBytes) else {
      throw .invalid("spec.budget.memory", "is \(memoryBytes)", accepted: "16Ki to 64Mi")
    }
    switch spec.errorPolicy?.action {
    case .continue: errorAction = .continue
    case .stop: errorAction = .stop
    case .faultState:
      guard let state = spec.errorPolicy?.state else {
        throw .invalid("spec.errorPolicy.state", "is missing", accepted: "the name of a state")
      }
      errorAction = .faultState(state)
    case nil: break
    }
    links = []
    for (index, connection) in spec.connections.enumerated() {
      links.append(try AutomatonSpec.link(connection, "spec.connections[\(index)]"))
    }
    io = spec.io
    chips = spec.chips
    retained = spec.has(.retain) ? spec.retain : nil
    resumes = spec.resume == true
    restart = RestartRule(
      policy: spec.restart.policy == .never ? .never : .onFailure,
      backoff: Backoff(first: spec.restart.backoffMin, last: spec.restart.backoffMax),
      resetAfter: spec.restart.resetAfter, limit: spec.restart.limit)
    trace = nil
    if spec.trace.enabled {
      guard AutomatonSpec.traceSizeRange.contains(spec.trace.maxSize) else {
        throw .invalid("spec.trace.maxSize", "is \(spec.trace.maxSize)", accepted: "16Ki to 1Gi")
      }
      trace = TraceKeeping(fileSize: Int(spec.trace.maxSize), filesMax: Int(spec.trace.maxFiles))
    }
    var identity = spec.only(.semantics, .tick, .seed, .budget, .errorPolicy)
    identity.source = .string(
      AutomatonForm(of: source) == .yaml ? String(decoding: source, as: UTF8.self) : Base64.encode(source))
    fingerprint = Fingerprint(identity.json)
    liveFingerprint = Fingerprint(spec.only(.inputs, .suspended, .connections, .trace, .lockstep, .stopped).json)
  }

  /// The document and its file name.
  private static func source(_ json: JSON) throws(APIError) -> ([UInt8], String) {
    if let text = json.stringValue { return (Array(text.utf8), "") }
    let isReference = ["file", "text", "artifact"].contains { json[$0] != nil }
    guard isReference else { return (Array(YAML.text(json).utf8), "") }
    var reader = try FieldReader(json, path: "spec.source")
    let file = try reader.optionalString("file") ?? ""
    let text = try reader.optionalString("text")
    let artifact = try reader.optionalString("artifact")
    try reader.refuseUnknown()
    switch (text, artifact) {
    case (let text?, nil): return (Array(text.utf8), file)
    case (nil, let artifact?):
      guard let bytes = try? Base64.decode(artifact) else {
        throw .invalid("spec.source.artifact", "is not valid Base64")
      }
      guard AutomatonForm(of: bytes) != .yaml else {
        throw .invalid(
          "spec.source.artifact", "is not an artifact",
          accepted: "what \"aether automaton compile\" writes, in Base64; use spec.source.text for text")
      }
      return (bytes, file)
    case (_?, _?): throw .invalid("spec.source", "has both text and artifact", accepted: "one of them")
    case (nil, nil):
      throw .invalid(
        "spec.source.file", "names a file, but the daemon does not read files",
        accepted: "\"aether apply -f\", which sends its contents, or spec.source.text, or spec.source.artifact")
    }
  }

  private static func link(_ spec: V1.Automaton.Spec.Connection, _ path: String) throws(APIError) -> Link {
    let from = spec.from
    guard let slash = from.lastIndex(of: "/"), slash != from.startIndex, from.index(after: slash) != from.endIndex,
      ResourceName.isValid(String(from[..<slash]))
    else {
      throw .invalid("\(path).from", "is \"\(from.prefix(80))\"", accepted: "AUTOMATON/OUTPUT")
    }
    let transform: LinkTransform
    switch spec.transform {
    case .negate: transform = .convert(.negate)
    case .invert: transform = .convert(.invert)
    case .double: transform = .convert(.double)
    case .half: transform = .convert(.half)
    case .toString: transform = .convert(.text)
    case .scale, .offset:
      guard let amount = spec.amount else { throw .invalid("\(path).amount", "is missing", accepted: "a number") }
      transform = spec.transform == .scale ? .scale(amount) : .offset(amount)
    case .none: transform = .convert(.none)
    }
    return Link(
      source: String(from[..<slash]), output: Array(from[from.index(after: slash)...].utf8),
      input: Array(spec.to.utf8), transform: transform, isDelayed: spec.delayed)
  }
}
