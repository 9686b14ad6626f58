import AutomataHost
import Telemetry

extension MetricsRegistry {
  /// Adds metrics of all automata on the node.
  func addAutomata(_ host: AutomatonHost) {
    func add(_ name: String, _ help: String, _ read: @escaping @Sendable (HostFigures) -> Double) {
      observe("aether_automata\(name)", help: help) { [Observation(read(host.figures))] }
    }
    add("", "Automata on this node.") { Double($0.count) }
    add("_ticks", "Ticks executed by the automata since each was started.") { Double($0.counters.ticks) }
    add("_transitions", "Transitions taken by the automata since each was started.") { Double($0.counters.transitions) }
    add("_errors", "Script errors since each automaton was started.") { Double($0.counters.errors) }
    add("_skipped_ticks", "Ticks skipped because the next one was already due.") { Double($0.counters.skippedTicks) }
    add("_lateness_max_seconds", "Maximum lateness of a tick.") { Double($0.counters.latenessMax) / 1000 }
    add("_refused_values", "Values from connections that did not match the type of the input.") {
      Double($0.refusedValues)
    }
  }
}
