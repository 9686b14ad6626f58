import Control
import Model
import NodeAPI

/// What the control loop knows about an agent's volumes, secrets and configs, and about the labels of its resource.
package struct DependencyStatus: Equatable {
  /// A dependency that is missing or not ready.
  struct Obstacle: Equatable {
    var reason: String
    var message: String
  }

  /// The dependency that keeps the sandbox from starting, if there is one.
  var obstacle: Obstacle?
  /// A fingerprint that changes with the values of the agent's secrets and configs.
  var valuesVersion = ""
  /// The labels that network policies select the agent by. They are empty if the agent has no network.
  var labels: [String: String] = [:]

  /// A fingerprint of everything here that must be passed on to a running sandbox.
  var version: String { valuesVersion + CellNetworkSpec.fingerprint(ofLabels: labels) }

  /// Reads the current status from the control loop's view. Deleting a secret does not change `valuesVersion`.
  mutating func update(_ spec: AgentSpec, _ view: WorkloadView) {
    obstacle = spec.dependencies.obstacle(in: view).map { Obstacle(reason: $0.reason, message: $0.message) }
    valuesVersion = spec.dependencies.values.version(in: view).text ?? valuesVersion
    labels = spec.network == nil ? [:] : view.resource.metadata.labels
  }
}
