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
    // It may have been declared before the pod was, without the rights or the approval that the pod needs.
    guard pod.containers.isEmpty || pod.containers.contains(where: { name == "\(pod.name)/\($0)" }) else {
      throw .invalid(field: "metadata.name", message: "is not among the containers of pod \(pod.name)")
    }
    let always: Namespaces = [.network, .ipc, .uts]
    podNamespaces = pod.namespaces.intersection(always.union(namespaces.intersection(.user)))
    namespaces = namespaces.subtracting(always).union(podNamespaces)
    hostname = pod.namespaces.contains(.uts) ? pod.effectiveHostname : nil
    domainname = pod.domainname
    hasPodMounts = namespaces.contains(.mount) && pod.namespaces.contains(.mount)
    if podNamespaces.contains(.user) { (userMap, groupMap) = (pod.userMap, pod.groupMap) }
  }
}

extension Cell {
  typealias SharedNamespace = (role: ai_fd_role, descriptor: Int32)

  /// Ends a container whose pod is removed. It is lost then.
  func kill() async {
    guard life == .running, (try? supervisor?.send(signal: SIGKILL)) != nil else { return }
    await waitForSupervisorEnd()
  }

  /// What this pod shares with a container; namespaces in the order in which it joins them. The caller closes the
  /// descriptors.
  func open(for container: CellConfiguration) async throws(NodeError) -> [SharedNamespace] {
    let namespaces = container.podNamespaces
    let all: [(isWanted: Bool, ai_shared, ai_fd_role)] = [
      // The supervisors of a root daemon stay outside of the user namespace.
      (namespaces.contains(.user), AI_SHARED_USER, context.isRoot ? AI_FD_USERS : AI_FD_NAMESPACE),
      (namespaces.contains(.network), AI_SHARED_NETWORK, AI_FD_NAMESPACE),
      (namespaces.contains(.ipc), AI_SHARED_IPC, AI_FD_NAMESPACE),
      (namespaces.contains(.uts), AI_SHARED_UTS, AI_FD_NAMESPACE),
      (container.hasPodMounts, AI_SHARED_MOUNTS, AI_FD_POD_MOUNTS),
      (configuration.replicaOf != nil, AI_SHARED_EXITS, AI_FD_POD_EXITS),
    ]
    var opened: [SharedNamespace] = []
    do throws(NodeError) {
      for (isWanted, number, role) in all where isWanted {
        let answer = try await request(AI_NAMESPACE) { $0.field(AI_TAG_NUMBER, numbers: number.rawValue) }
        guard let descriptor = answer.descriptor(AI_FD_NAMESPACE) else { throw .supervisor("sent no namespace") }
        opened.append((role, descriptor))
      }
      return opened
    } catch {
      for namespace in opened { close(namespace.descriptor) }
      throw error
    }
  }
}

extension [Cell] {
  /// Ends the work of these cells, and that of the cells inside each before its own: a pod's containers in reverse order.
  func endWork(inside: [String?: [Cell]]) async {
    await withTaskGroup(of: Void.self) { group in
      for cell in self {
        group.addTask {
          var rest = inside[cell.id] ?? []
          for name in cell.configuration.containers.reversed() {
            guard let index = rest.firstIndex(where: { $0.configuration.name.hasSuffix("/" + name) }) else { continue }
            await [rest.remove(at: index)].endWork(inside: inside)
          }
          await rest.endWork(inside: inside)
          await cell.endWork()
        }
      }
    }
  }
}
