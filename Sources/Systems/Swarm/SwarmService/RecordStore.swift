import Governance
import Model
import Net
import SwarmSchema
import Synchronization
import System

/// Keeps a swarm's ``SwarmRecord`` in memory and on the disk, and reserves the ports of its members.
///
/// Any thread may read the record. Changes block until they are on the disk, and must be made on the swarm's queue.
final class RecordStore: Sendable {
  let folder: SwarmFolder
  private let mayFound: Bool
  private let resource: SwarmResource
  private let queue: QueueExecutor
  private let rounds: Rounds
  private let problems: Problems
  private let record = Mutex<SwarmRecord?>(nil)

  /// - Parameter mayFound: whether the swarm may be founded if its folder is missing.
  init(
    folder: SwarmFolder, mayFound: Bool, resource: SwarmResource, queue: QueueExecutor, rounds: Rounds,
    problems: Problems
  ) {
    self.folder = folder
    self.mayFound = mayFound
    self.resource = resource
    self.queue = queue
    self.rounds = rounds
    self.problems = problems
    folder.reservePorts(spec: resource.current.spec.json)
  }

  /// The record, or `nil` until the swarm has been founded, joined or read from the disk.
  var current: SwarmRecord? { record.withLock { $0 } }

  /// The members that belong to this node, whether they run or not.
  var members: [SwarmRecord.Member] { current?.members ?? [] }
  var memberNames: [String] { members.map(\.name) }

  /// Reads the record from the disk, or founds the swarm if it is new. A failure is reported as a problem.
  func loadIfNeeded() {
    guard current == nil else { return }
    problems.attempt(.files) { replace(with: try folder.read() ?? found()) }
  }

  /// Creates the record and the files of the member that a token invites.
  func join(_ token: JoinToken, listen: SocketAddress) throws {
    replace(with: try folder.join(token, listen: listen))
  }

  /// Changes the record. After a failure, which is reported as a problem, the record is unchanged.
  ///
  /// - Returns: whether the change is on the disk.
  @discardableResult
  func update(_ edit: (inout SwarmRecord) throws -> Void) -> Bool {
    guard var changed = current else { return false }
    rounds.requestFollowUp()
    return problems.attempt(.files) {
      try edit(&changed)
      try folder.write(changed)
      replace(with: changed)
    }
  }

  /// Keeps what `aetherd doctor` needs to warn of a swarm of an earlier version.
  ///
  /// - Parameter version: the version in a member's state, which is lower than the record's while the member catches up.
  func noteVersion(_ version: Int) {
    guard let record = current, record.version < SwarmState.latestVersion else { return }
    let title = "swarm \(resource.key.name) of \(resource.key.owner)"
    guard version > record.version || title != record.title else { return }
    update { changed in
      if version > changed.version { changed.upgradedVersion = version }
      changed.title = title
    }
  }

  func releasePorts() { folder.reservePorts(of: nil, spec: resource.current.spec.json) }

  /// Founds the swarm. Returns `nil` for a swarm that this node has yet to join.
  private func found() throws -> SwarmRecord? {
    guard !resource.wasFounded, mayFound else {
      throw APIError(
        .failedPrecondition, "\(folder.path) is missing; put it back, or delete the swarm and found or join a new one")
    }
    let spec = resource.current.spec.json
    guard V1.Swarm.Spec(spec).joined == nil else { return nil }
    return try folder.found(spec, owner: resource.key.owner)
  }

  /// Replaces the record in memory, and reserves the ports of its members unless the swarm has been stopped.
  private func replace(with new: SwarmRecord?) {
    queue.assertIsolated()
    record.withLock { $0 = new }
    if !rounds.isStopped { folder.reservePorts(of: new, spec: resource.current.spec.json) }
  }
}
