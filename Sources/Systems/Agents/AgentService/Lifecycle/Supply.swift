import Control
import Model
import NodeAPI

/// What the control loop knows of the volumes, secrets and configs of an agent, and its labels.
package struct Supply: Equatable {
  struct Obstacle: Equatable {
    var reason: String
    var message: String
  }

  /// What keeps its sandbox from starting.
  var obstacle: Obstacle?
  /// Changes with the values of its secrets and configs.
  var values = ""
  /// For the policy of its network.
  var labels: [String: String] = [:]

  /// Changes with what a sandbox that is up must be given.
  var version: String { values + CellNetworkSpec.fingerprint(ofLabels: labels) }

  /// Deleting a secret is not a change of its values.
  mutating func update(_ spec: AgentSpec, _ view: WorkloadView) {
    obstacle = spec.dependencies.obstacle(in: view).map { Obstacle(reason: $0.reason, message: $0.message) }
    values = spec.dependencies.values.version(in: view).text ?? values
    labels = spec.network == nil ? [:] : view.resource.metadata.labels
  }
}
