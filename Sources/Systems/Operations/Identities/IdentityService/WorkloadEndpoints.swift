import Async
import Glibc
import JSON
import Logging
import Model
import Net
import Store
import Synchronization
import System

/// The sockets of this node's workloads.
///
/// Each holder has a folder `HOLDER`, with the directory `socket` that its workload mounts, and the file `claim.json`
/// from which the next daemon opens the socket again.
final class WorkloadEndpoints: Sendable {
  private struct State {
    var byHolder: [String: WorkloadEndpoint] = [:]
    /// The thread that serves all sockets. It starts with the first one.
    var group: EventLoopGroup?
  }

  private let root: String
  private let source: IdentitySource
  private let state = Mutex(State())

  init(root: String, source: IdentitySource) {
    self.root = root
    self.source = source
  }

  subscript(holder: String) -> WorkloadEndpoint? { state.withLock { $0.byHolder[holder] } }

  /// Opens the sockets of an earlier daemon again, and removes those whose resources are gone.
  func adopt(from store: ResourceStore) async throws {
    guard Files.exists(root) else { return }
    for holder in try Files.names(in: root) {
      do {
        guard let claim = try storedClaim(of: holder), try await store.find(claim.key)?.metadata.uid == claim.uid else {
          try Files.removeTree("\(root)/\(holder)")
          continue
        }
        _ = try open(holder, claim: claim)
      } catch { warn("cannot open the socket of a workload again", holder, error) }
    }
  }

  /// Returns the holder's endpoint for that claim, and creates it if necessary.
  func open(_ holder: String, claim: IdentityClaim) throws -> WorkloadEndpoint {
    source.noteNeeded()
    let endpoint = try state.withLock { state -> WorkloadEndpoint in
      if let existing = state.byHolder[holder], existing.identity.claim == claim { return existing }
      let group = try state.group ?? EventLoopGroup(count: 1, name: "identities")
      state.group = group
      let directory = try makeFolder(of: holder, claim: claim)
      let created = try WorkloadEndpoint(in: directory, identity: HeldIdentity(claim, source: source), group: group)
      if let replaced = state.byHolder.updateValue(created, forKey: holder) { Task { await replaced.close() } }
      return created
    }
    endpoint.identity.refreshBundle()
    return endpoint
  }

  func close(_ holder: String) {
    state.withLock { state in
      guard let endpoint = state.byHolder.removeValue(forKey: holder) else { return }
      Task { await endpoint.close() }
      do { try Files.removeTree("\(root)/\(holder)") } catch {
        warn("cannot remove the socket of a workload", holder, error)
      }
    }
  }

  /// Passes each new bundle on to the workloads, until the task is cancelled.
  func distributeBundles() async throws {
    while true {
      let sent = source.bundle.value
      for endpoint in state.withLock({ Array($0.byHolder.values) }) { endpoint.identity.refreshBundle() }
      try await source.bundle.wait { $0 != sent }
    }
  }

  /// Stops serving, and leaves the folders to the next daemon.
  func shutDown() async {
    let last = state.withLock { exchange(&$0, with: State()) }
    for endpoint in last.byHolder.values { await endpoint.close() }
    last.group?.shutdown()
  }

  private func storedClaim(of holder: String) throws -> IdentityClaim? {
    guard let bytes = try Files.readIfPresent("\(root)/\(holder)/claim.json") else { return nil }
    return try IdentityClaim(JSON.parse(bytes))
  }

  /// Creates what is missing of a holder's folder, and returns the directory for its socket.
  private func makeFolder(of holder: String, claim: IdentityClaim) throws -> String {
    let folder = "\(root)/\(holder)"
    let directory = folder + "/socket"
    // The two outer directories keep the host's other accounts out.
    try Files.makeDirectory(root, mode: 0o700)
    try Files.makeDirectory(folder, mode: 0o700)
    try Files.makeDirectory(directory)
    guard chmod(directory, 0o755) == 0 else { throw SystemError("chmod", directory, errno: errno) }
    try Files.replace(folder + "/claim.json", with: claim.json.bytes(), mode: 0o600, durable: false)
    return directory
  }

  private func warn(_ message: String, _ holder: String, _ error: any Error) {
    Logger("identities").warning(message, ["holder": .string(holder), "error": .string("\(error)")])
  }
}
