import CLinux
import Glibc
import Linux

extension CellConfiguration {
  /// Makes it a container of a pod, whose namespaces replace its own for network, IPC and host name. It shares the pod's
  /// users unless one of the two has those of the node.
  mutating func join(_ pod: CellConfiguration) throws(NodeError) {
    for (field, isSet) in [("ports", !ports.isEmpty), ("network", network != nil), ("pod", isPod)] where isSet {
      throw .invalid(field: field, message: "is not accepted for a container; it belongs to its pod \(pod.name)")
    }
    let always: Namespaces = [.network, .ipc, .uts]
    podNamespaces = pod.namespaces.intersection(always.union(namespaces.intersection(.user)))
    namespaces = namespaces.subtracting(always).union(podNamespaces)
    hostname = pod.namespaces.contains(.uts) ? pod.effectiveHostname : nil
    if podNamespaces.contains(.user) { (userMap, groupMap) = (pod.userMap, pod.groupMap) }
  }
}

extension Cell {
  typealias SharedNamespace = (role: ai_fd_role, descriptor: Int32)

  /// Namespaces of this pod, in the order in which a container joins them. The caller closes the descriptors.
  func open(_ namespaces: Namespaces) async throws(NodeError) -> [SharedNamespace] {
    let all: [(Namespaces, ai_shared)] = [
      (.user, AI_SHARED_USER), (.network, AI_SHARED_NETWORK), (.ipc, AI_SHARED_IPC), (.uts, AI_SHARED_UTS),
    ]
    var opened: [SharedNamespace] = []
    do throws(NodeError) {
      for (namespace, number) in all where namespaces.contains(namespace) {
        let answer = try await request(AI_NAMESPACE) { $0.field(AI_TAG_NUMBER, numbers: number.rawValue) }
        guard let descriptor = answer.descriptor(AI_FD_NAMESPACE) else { throw .supervisor("sent no namespace") }
        // The supervisors of a root daemon stay outside of the user namespace.
        opened.append((namespace == .user && context.isRoot ? AI_FD_USERS : AI_FD_NAMESPACE, descriptor))
      }
      return opened
    } catch {
      for namespace in opened { close(namespace.descriptor) }
      throw error
    }
  }
}
