import Confinement

/// A DNS name that a service of a Compose project has in a network.
public struct ProjectName: Codable, Sendable, Hashable {
  /// The label whose value is the name of a workload's project.
  public static let projectLabel = "compose/project"

  private let name: String
  private let project: String
  private let network: NetworkKey

  public init(_ name: String, of project: String, in network: NetworkKey) {
    self.name = name.lowercased()
    self.project = project
    self.network = network
  }
}

/// The names that the pods of projects have declared, whether their replicas exist or not.
struct ProjectNames {
  private(set) var namesByPod: [String: Set<ProjectName>] = [:]
  private var podCounts: [ProjectName: Int] = [:]

  func contains(_ name: ProjectName) -> Bool { podCounts[name] != nil }

  mutating func replace(_ names: Set<ProjectName>, ofPod uid: String) {
    for name in namesByPod[uid] ?? [] {
      let count = podCounts[name, default: 1] - 1
      podCounts[name] = count > 0 ? count : nil
    }
    for name in names { podCounts[name, default: 0] += 1 }
    namesByPod[uid] = names.isEmpty ? nil : names
  }
}

extension DeclaredNetworks {
  /// Replaces the names that a pod has declared. The other services of its project find nobody else under them.
  public func reserve(_ names: Set<ProjectName>, forPod uid: String) {
    networks.state.withLock { state in
      guard state.projectNames.namesByPod[uid] ?? [] != names else { return }
      state.projectNames.replace(names, ofPod: uid)
      state.names.child?.channel.post(NameUpdate.projectNames(pod: uid, names: names))
    }
  }
}
