/// An operation on a workload other than declaring it. Each kind supports the verbs that make sense for it.
public enum Verb: String, CaseIterable, Sendable {
  case logs, exec, copy, ports, start, stop, restart, scale, usage, events

  /// The last path segment of the verb's route.
  public var segment: String {
    switch self {
    case .logs, .exec, .scale, .usage, .events: rawValue
    case .copy: "files"
    case .ports: "port-forward"
    case .start, .stop, .restart: "control"
    }
  }

  /// The permission that the verb requires.
  public var action: AccessAction {
    switch self {
    case .logs: .logs
    case .exec, .copy, .ports: .exec
    case .start, .stop, .restart: .control
    case .scale: .apply
    case .usage, .events: .get
    }
  }

  /// The `aether` subcommand for the verb.
  public var command: String {
    switch self {
    case .copy: "cp"
    case .ports: "port-forward"
    case .usage: "top"
    default: rawValue
    }
  }
}
