import CLinux
import Glibc
import Model
import Synchronization

/// The sockets of ports that replicas share. Each is kept while a cell has it, for the next one.
final class SharedPorts: Sendable {
  struct Key: Hashable {
    var owner: ExactString
    /// The name of the pod or deployment.
    var workload: String
    var socketName: String
  }

  private struct State {
    var sockets: [Key: (socket: Int32, cells: Set<String>)] = [:]
    var countsByOwner: [ExactString: Int] = [:]
  }

  private let state = Mutex(State())
  /// The number of descriptors that the daemon may have open.
  private let descriptorsMax: Int

  /// Raises the daemon's limit of open files as far as it may, since a range of ports takes a descriptor for each.
  init() {
    let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
    var limit = rlimit()
    getrlimit(resource, &limit)
    var raised = rlimit(rlim_cur: max(limit.rlim_cur, min(limit.rlim_max, 1 << 20)), rlim_max: limit.rlim_max)
    descriptorsMax = Int(clamping: setrlimit(resource, &raised) == 0 ? raised.rlim_cur : limit.rlim_cur)
  }

  /// A descriptor of the socket, which the caller closes.
  ///
  /// - Parameter open: makes the socket for the first cell.
  func socket(_ key: Key, for cell: String, _ open: () throws(NodeError) -> Int32) throws(NodeError) -> Int32 {
    try state.withLock { state throws(NodeError) in
      if state.sockets[key] == nil {
        try requireRoom(for: key.owner, in: state)
        state.sockets[key] = (try open(), [])
        state.countsByOwner[key.owner, default: 0] += 1
      }
      state.sockets[key]?.cells.insert(cell)
      return clinux_duplicate(state.sockets[key]?.socket ?? -1, 3)
    }
  }

  /// Throws if an owner has twice as many sockets as there are descriptors left, so that some remain for everyone else.
  private func requireRoom(for owner: ExactString, in state: State) throws(NodeError) {
    let count = state.countsByOwner[owner] ?? 0
    guard count >= 2 * (descriptorsMax - state.sockets.count) else { return }
    throw .invalid(
      field: "ports",
      message: "this owner's replicas publish \(count) ports, and the daemon may open only \(descriptorsMax) files; "
        + "publish fewer, or raise its LimitNOFILE")
  }

  func release(_ key: Key, by cell: String) {
    state.withLock { state in
      state.sockets[key]?.cells.remove(cell)
      guard state.sockets[key]?.cells.isEmpty == true, let shared = state.sockets.removeValue(forKey: key) else {
        return
      }
      close(shared.socket)
      let count = state.countsByOwner[key.owner, default: 1] - 1
      state.countsByOwner[key.owner] = count > 0 ? count : nil
    }
  }
}
