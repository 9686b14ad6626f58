/// Something that a node does for a swarm. It identifies a background job in ``Jobs`` and a failure in ``Problems``.
enum Activity: Hashable, Sendable, CustomStringConvertible {
  case files
  case store
  case member(String)
  case keyChange(member: String)
  case loadReport(member: String)
  case task(TaskLease)
  case validator(String)
  case source(String)
  case reading(source: String)
  case agentHosting
  case agent(String)
  case turn(agent: String)
  case overtakenChanges
  case abandonedCalls
  case overrideRecording

  /// The name that users see in the swarm's status and in the daemon's log.
  var description: String {
    switch self {
    case .files: "files"
    case .store: "store"
    case .member(let name): "member \(name)"
    case .keyChange(let member): "key of \(member)"
    case .loadReport(let member): "load of \(member)"
    case .task(let lease): "task \(lease.initiative)/\(lease.taskIndex)/\(lease.attempt)"
    case .validator(let name): "validator \(name)"
    case .source(let name): "source \(name)"
    case .reading(let source): "reading \(source)"
    case .agentHosting: "agents"
    case .agent(let name): "agent \(name)"
    case .turn(let agent): "turn of \(agent)"
    case .overtakenChanges: "overtaken changes"
    case .abandonedCalls: "abandoned calls"
    case .overrideRecording: "recording the override"
    }
  }

  var isMember: Bool { if case .member = self { true } else { false } }
}
