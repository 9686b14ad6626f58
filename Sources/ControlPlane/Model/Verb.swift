/// What can be done with a workload besides declaring it. A kind has those that make sense for it.
public enum Verb: String, CaseIterable, Sendable {
  case logs, exec, copy, ports, start, stop, restart, scale, usage, events

  /// The last segment of its route.
  public var segment: String {
    switch self {
    case .logs, .exec, .scale, .usage, .events: rawValue
    case .copy: "files"
    case .ports: "port-forward"
    case .start, .stop, .restart: "control"
    }
  }

  /// The right that it needs.
  public var action: AccessAction {
    switch self {
    case .logs: .logs
    case .exec, .copy, .ports: .exec
    case .start, .stop, .restart: .control
    case .scale: .apply
    case .usage, .events: .get
    }
  }

  /// Its command of `aether`.
  public var command: String {
    switch self {
    case .copy: "cp"
    case .ports: "port-forward"
    case .usage: "top"
    default: rawValue
    }
  }
}
