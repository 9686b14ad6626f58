import JSON
import Model

extension V1.Cell.Spec.Port {
  /// The ports inside the cell.
  public var ports: ClosedRange<Int64> { ClosedRange(firstPort: port, count: count) }
  /// The ports on the node.
  public var hostPorts: ClosedRange<Int64> { ClosedRange(firstPort: hostPort, count: count) }
}

extension [V1.Cell.Spec.Port] {
  /// These single ports, with consecutive ones joined into ranges if there are many. A short list stays as it is, so
  /// that workloads that were declared with it are not replaced.
  public var withRanges: Self {
    let runs = portRuns { previous, port in
      port.port == previous.ports.upperBound + 1 && port.hostPort == previous.hostPorts.upperBound + 1
        && port.without(.port, .hostPort) == previous.without(.port, .hostPort)
    }
    return runs.map { first, count in
      var range = first
      if count > 1 { range.count = Int64(count) }
      return range
    }
  }
}

extension V1.Cell.Spec.Mount {
  /// The words for a mount's propagation in Docker's options and in Compose files.
  public static let propagationWords = ["private", "rprivate", "slave", "rslave", "shared", "rshared"]

  /// Sets the propagation from one of ``propagationWords``. It always applies to the mounts below this one too.
  public mutating func setPropagation(word: String) {
    switch word {
    case "slave", "rslave": propagation = .rslave
    case "shared", "rshared": propagation = .rshared
    default: propagation = nil
    }
  }
}
