/// What the specification of an agent asks for, reduced to what ``Lifecycle`` needs.
package struct DesiredState: Equatable {
  /// The values of `spec.state`.
  package enum RunState: String { case running, hibernated, stopped }

  package var state = RunState.running
  var generation: Int64 = 0
  /// A fingerprint of the fields that take effect only when the sandbox boots.
  var boot = ""
  var diskBytes: Int64 = 0
  /// A fingerprint of the fields that are sent to the runtime.
  var configuration = ""
  var restartedAt = ""
  /// How long the agent may be unused before it hibernates, or `nil` if it never does so by itself.
  var sleepAfter: Duration?
  /// Whether the agent is a copy of another. The copy is taken when it is declared, even if it is not to run yet.
  var isFork = false
}
