import Async
import Consensus
import Governance
import JSON
import Model
import Replication

/// Reads the replicated state of a swarm and submits operations to it, through the members on this node.
struct ConsensusClient: Sendable {
  /// How long a request waits for a quorum.
  static let timeout = Duration.seconds(15)

  private let swarm: String
  private let members: LocalMembers
  private let changes: Monitor<Int>

  /// - Parameter changes: is incremented when a member starts, stops or executes a batch.
  init(swarm: String, members: LocalMembers, changes: Monitor<Int>) {
    self.swarm = swarm
    self.members = members
    self.changes = changes
  }

  /// The error for a request that finds no running member.
  var noMemberError: APIError { members.noMemberError }

  /// Returns a view of each running member.
  nonisolated(nonsending) func views() async -> [MemberView] { await members.views() }

  /// Returns the member that has executed the most slots.
  nonisolated(nonsending) func newest() async throws -> MemberView {
    guard let view = await views().newest else { throw noMemberError }
    return view
  }

  /// Returns the newest state, for an answer that must say whether it may be stale.
  nonisolated(nonsending) func localState() async throws -> LocalState {
    let views = await views()
    guard let newest = views.newest else { throw noMemberError }
    return LocalState(state: newest.state, isStale: views.mayBeStale)
  }

  /// Returns the member with the given name. Without a name, returns the first that can speak for this node.
  nonisolated(nonsending) func member(_ name: String? = nil) async throws -> MemberView {
    let views = await views()
    guard let name else {
      let voting = views.first(where: \.isOrdering)
      guard let view = voting ?? views.first else { throw noMemberError }
      return view
    }
    guard let view = views.first(where: { $0.name == name }) else {
      throw APIError(.failedPrecondition, "member \(name.prefix(63)) does not run on this node")
    }
    return view
  }

  /// Returns the newest state once it meets the condition, or when the time is up.
  func state(within time: Duration, where isMet: @escaping @Sendable (SwarmState) -> Bool) async throws -> SwarmState {
    if time > .zero {
      try await withTimeout(time) {
        while case let seen = changes.value, !isMet(try await newest().state) {
          try await changes.wait { $0 != seen }
        }
      }
    }
    return try await newest().state
  }

  /// Submits an operation, and returns when it has been decided and the member has executed it.
  @discardableResult
  func submit(_ operation: Governance.Operation, _ fields: JSON, through member: MemberView) async throws -> (
    result: JSON, receipt: Receipt?
  ) {
    let host = await members.currentHost(of: member)
    let payload = operation.payload(fields)
    let (answer, receipt) = try await send(payload, to: host, wantsReceipt: operation == .certify)
    var state = await host.read(\.state)
    if state.height < answer.seq {
      try await withTimeout(.seconds(1)) { [seq = answer.seq] in try await waitUntilExecuted(seq, by: host) }
      state = await host.read(\.state)
    }
    guard answer.outcome.code != .ok else { return (try JSON.parse(answer.outcome.value), receipt) }
    guard answer.outcome.code != .unauthorized else {
      throw APIError(.failedPrecondition, "\(member.name) is not a member of swarm \(swarm) at present")
    }
    // The answer gives no reason. A copy of the state refuses the operation too, and says why.
    _ = try state.perform(payload, by: member.name)
    throw APIError(.conflict, "swarm \(swarm) has changed meanwhile; try again")
  }

  /// Withdraws an initiative of this node. It is not an error if the initiative has been decided meanwhile.
  func withdrawUnlessDecided(_ initiative: Initiative) async throws {
    let fields: JSON = ["initiative": .count(initiative.id), "proposer": .string(initiative.proposer)]
    try await submit(.withdraw, fields, unlessDecided: initiative)
  }

  /// Closes an initiative of this node as superseded. It is not an error if it has been decided meanwhile.
  func supersedeUnlessDecided(_ initiative: Initiative, reason: String) async throws {
    let fields: JSON = ["initiative": .count(initiative.id), "message": .string(reason)]
    try await submit(.supersede, fields, unlessDecided: initiative)
  }

  private func submit(_ operation: Governance.Operation, _ fields: JSON, unlessDecided initiative: Initiative)
    async throws
  {
    let member = try await member(initiative.member)
    do {
      try await submit(operation, fields, through: member)
    } catch let error as APIError where error.code == .failedPrecondition {
      if try await newest().state.initiative(initiative.id).isUndecided { throw error }
    }
  }

  /// Submits an encoded operation to a replica and waits for the answer. A failure is thrown as an ``APIError``.
  private func send(_ payload: [UInt8], to host: MemberHost, wantsReceipt: Bool) async throws -> (Answer, Receipt?) {
    do {
      return try await host.submit(payload, wantsReceipt: wantsReceipt, timeout: Self.timeout)
    } catch {
      if error == .tooLarge { throw APIError(.tooLarge, "the request is too large for a swarm") }
      let outcome = error == .notSent ? "nothing was changed" : "the request may still take effect"
      throw APIError(
        .unavailable, "swarm \(swarm) has no quorum at present, and \(outcome); see aether swarm status \(swarm)")
    }
  }

  private func waitUntilExecuted(_ seq: UInt64, by host: MemberHost) async throws {
    while case let seen = changes.value, await host.read(\.state).height < seq {
      try await changes.wait { $0 != seen }
    }
  }
}
