import AutomataSchema
import Model
import WireFormats

extension WireSpec {
  /// The key of the wire's automaton.
  func automatonKey(owner: String) -> ResourceKey {
    ResourceKey(owner: owner, kind: V1.Automaton.kind, name: automaton)
  }

  /// Throws if the wire leads to an input that its device overwrites with each reading. A digital pin writes its input
  /// only on a change, and a total of pulses can be set, so those can have a wire too.
  func checkIsNotToSensor(of declared: Resource?) throws(APIError) {
    guard isInbound, let bindings = declared.flatMap(Typed<V1.Automaton>.init)?.spec.io else { return }
    let isMeasured = bindings.contains { binding in
      binding.variable == port && (binding.sensor != nil || binding.analog != nil || binding.pulses == .perSecond)
    }
    guard isMeasured else { return }
    throw .invalid(
      "spec.to.automaton", "is \(automaton)/\(port), which spec.io binds to a sensor that would overwrite each value",
      accepted: "another input; to send the sensor's readings, put it in from")
  }
}
