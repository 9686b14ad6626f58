import ContainersSchema
import Logging
import Model
import Node
import Store

extension DeclaredNetworks {
  /// Keeps the names of the services of Compose projects reserved, until the task is cancelled.
  func reserveProjectNames(from store: ResourceStore) async {
    var known: Set<String> = []
    let filter = ChangeFilter(kind: V1.Pod.kind, selector: ProjectKey.anyProject)
    await store.follow(filter, logger: Logger("networks")) {
      let pods = try await store.all(kind: V1.Pod.kind, selector: ProjectKey.anyProject)
      let listed = Set(pods.map(\.metadata.uid))
      for uid in known.subtracting(listed) { reserve([], forPod: uid) }
      for pod in pods { reserve(Self.names(of: pod), forPod: pod.metadata.uid) }
      known = listed
    } take: { changes in
      for change in changes {
        let uid = change.resource.metadata.uid
        if change.type == .deleted {
          known.remove(uid)
          reserve([], forPod: uid)
        } else {
          known.insert(uid)
          reserve(Self.names(of: change.resource), forPod: uid)
        }
      }
    }
  }

  private static func names(of pod: Resource) -> Set<ProjectName> {
    guard let project = ProjectKey(of: pod), let network = V1.Pod.Spec(pod.spec).network, let first = network.name
    else { return [] }
    let memberships = [(first, network.aliases)] + network.others.map { ($0.name, $0.aliases) }
    return Set(
      memberships.flatMap { name, aliases in
        aliases.map { ProjectName($0, of: project.name, in: NetworkKey(owner: pod.metadata.owner, name: name)) }
      })
  }
}
