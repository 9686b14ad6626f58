import Etcd
import Logging
import Model

/// Keeps the member's configuration current and its database small. The store compacts etcd's history itself.
extension ManagedEtcd {
  private static let maintenanceInterval = Duration.seconds(10)
  /// The database is defragmented when at least this much, and at least half of it, is free.
  private static let freeBytesMin: Int64 = 64 << 20
  private static let defragmentationIntervalMin = Duration.seconds(3600)

  /// Runs until the task is cancelled.
  func maintain() async {
    var nextDefragmentation = ContinuousClock.now
    var isSettled = false
    repeat {
      do {
        isSettled = try await applyConfiguration()
      } catch {
        report(error)
      }
      do {
        if try await reclaimSpace(mayDefragment: nextDefragmentation <= .now) {
          nextDefragmentation = .now + Self.defragmentationIntervalMin
        }
      } catch {
        report(error)
      }
      // This fails only on a full disk, which is reported elsewhere.
      try? folder.trimLog()
    } while (try? await Task.sleep(for: isSettled ? Self.maintenanceInterval : .seconds(1))) != nil
  }

  private func report(_ error: any Error) {
    // The store reports an etcd that does not answer.
    if case EtcdError.unavailable = error { return }
    if !Task.isCancelled { logger.warning("cannot maintain etcd", ["error": .init(error)]) }
  }

  /// Restarts the member if its program, its address or the trusted CAs have changed, and tells the others its address.
  ///
  /// - Returns: Whether nothing is left to do.
  private func applyConfiguration() async throws -> Bool {
    guard let running = process else { return false }
    if try running.configuration != EtcdProcess.wantedConfiguration(of: record, in: folder) {
      // Without a quorum, there are no turns, and nothing that a restart could interrupt.
      let needsTurn = await client.hasQuorum(within: .seconds(5))
      // During the restart, the others open new connections for their messages. One to the old address would time out
      // after this member is back. They would then count it as disconnected, and refuse to add any member.
      if needsTurn { try await announceAddress() }
      let turn = needsTurn ? try await takeTurn() : nil
      if needsTurn, turn == nil { return false }
      logger.info("restarting etcd with its new configuration")
      do {
        try await restart(as: record.phase)
      } catch {
        await turn?.resign()
        throw error
      }
      await turn?.resign()
    }
    if record.phase == .joining {
      guard await answers(within: .seconds(1)) else { return false }
      try save { record in
        if record.phase == .joining { record.phase = .member }
        record.initialMembers = [:]
      }
    }
    try await announceAddress()
    return true
  }

  /// Tells the other members this one's address, if it has changed.
  private func announceAddress() async throws {
    let name = record.name
    let peerURL = record.peerURL
    if let own = try await client.listMembers().first(where: { $0.name == name }), own.peerUrls != [peerURL] {
      try await client.updateMember(own.id, peerURL: peerURL)
    }
  }

  /// Defragments the database if that is worth it, and lets a full etcd accept writes again once it has room.
  ///
  /// - Returns: Whether the database was defragmented.
  private func reclaimSpace(mayDefragment: Bool) async throws -> Bool {
    let status = try await client.status()
    let freeBytes = status.dbSize - status.dbSizeInUse
    guard !status.errors.contains(where: { $0.contains("NOSPACE") }) else {
      // A full etcd grants no lease for a turn, and accepts no writes that a pause could delay.
      let hasFreePages = freeBytes >= Self.freeBytesMin
      if hasFreePages { try await client.defragment() }
      if try await client.status().dbSize < EtcdProcess.quotaBytes / 10 * 9, let id = status.header?.memberId {
        try await client.disarmSpaceAlarm(of: id)
      }
      return hasFreePages
    }
    guard mayDefragment, freeBytes >= max(Self.freeBytesMin, status.dbSize / 2), let turn = try await takeTurn() else {
      return false
    }
    do {
      try await client.defragment()
    } catch {
      await turn.resign()
      throw error
    }
    await turn.resign()
    logger.info("defragmented etcd", ["freedBytes": .integer(freeBytes)])
    return true
  }

  /// Takes the lock that lets one member at a time pause. Returns `nil` while another member has it.
  private func takeTurn() async throws(EtcdError) -> EtcdLeadership? {
    let lock = EtcdElection(client, key: "/aether/maintenance", ttl: .seconds(30))
    return try await lock.attempt(Array(record.name.utf8))
  }
}
