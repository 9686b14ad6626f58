import ClusterAPI
import ClusterSchema
import Etcd
import EtcdStore
import Gateway
import JSON
import Logging
import Model
import Store
import System

/// Keeps the members of a managed etcd the same as the control planes. Only the leader changes them.
struct EtcdMembers: Sendable {
  /// How long a join waits for an earlier one to finish.
  private static let roomTime = Duration.seconds(10)
  /// How long a join tries to add its member. etcd refuses that until its members have been connected for 5 seconds.
  private static let addTime = Duration.seconds(30)
  private static let retryDelay = Duration.milliseconds(250)

  private let context: ServiceContext
  private let etcd: EtcdStore
  private let logger = Logger("cluster")

  /// Returns `nil` unless this daemon runs an etcd member itself.
  init?(_ context: ServiceContext) {
    guard let etcd = context.store.etcd, Files.exists(EtcdRecord.path(in: context.folders.state)) else { return nil }
    self.context = context
    self.etcd = etcd
  }

  // MARK: Joining

  /// Throws unless etcd can take a control plane as a new member. It changes nothing.
  func requireRoom(for name: String, at address: String, version: String) async throws {
    let leaderVersion = try await etcd.client.status().version
    guard !Self.series(of: version).lexicographicallyPrecedes(Self.series(of: leaderVersion)) else {
      throw APIError(
        .failedPrecondition,
        "this host has etcd \(version.prefix(40)), which cannot join the leader's \(leaderVersion); upgrade it first")
    }
    let deadline = ContinuousClock.now + Self.roomTime
    while let obstacle = try await obstacle(toAdding: name, at: address) {
      guard ContinuousClock.now < deadline else { throw APIError(.failedPrecondition, obstacle) }
      try await Task.sleep(for: Self.retryDelay)
    }
  }

  /// Returns the major and the minor number of a version.
  private static func series(of version: String) -> [Int] {
    version.split(separator: ".").prefix(2).map { Int($0) ?? 0 }
  }

  private func obstacle(toAdding name: String, at address: String) async throws -> String? {
    let peerURL = EtcdRecord.peerURL(of: address)
    let members = try await etcd.client.listMembers()
    // A member has no name until it has started.
    if let other = members.first(where: { $0.peerUrls.contains(peerURL) && !$0.name.isEmpty && $0.name != name }) {
      return "the control plane \(other.name) has the address \(address); first `aether node remove \(other.name)`"
    }
    let planes = try await ControlPlanes.all(in: context.store)
    guard let absent = planes.first(where: { $0.metadata.name != name && !$0.status.connected })?.metadata.name else {
      return nil
    }
    return "etcd adds a member only while all others run, and the control plane \(absent) is not connected; "
      + "start it, or `aether node remove \(absent)`"
  }

  /// Returns the peer URLs of the voting members by their names, except that of one control plane.
  func voters(except name: String) async throws -> [String: String] {
    var peerURLs: [String: String] = [:]
    for member in try await etcd.client.listMembers() where !member.isLearner && member.name != name {
      peerURLs[member.name] = member.peerUrls.first
    }
    return peerURLs
  }

  /// Returns the address of this daemon's Node API on the host at which the other members reach its own.
  func ownNodeAddress() throws(APIError) -> String? {
    guard let record = try EtcdRecord.read(in: context.folders.state), !record.hasLostAddress,
      let member = NodeNames.hostAndPort(record.address)
    else { return nil }
    return EtcdRecord.address(host: member.host, port: member.port - 1)
  }

  /// Adds a control plane as a learner, unless that has been done before.
  ///
  /// - Returns: The peer URLs of all members by their names, which the new member needs for its first start.
  func add(_ name: String, at address: String) async throws -> [String: String] {
    let peerURL = EtcdRecord.peerURL(of: address)
    let deadline = ContinuousClock.now + Self.addTime
    while true {
      let members = try await etcd.client.listMembers()
      if members.contains(where: { $0.peerUrls.contains(peerURL) }) {
        var peerURLs: [String: String] = [:]
        for member in members {
          peerURLs[member.peerUrls.contains(peerURL) ? name : member.name] = member.peerUrls.first
        }
        return peerURLs
      }
      do throws(EtcdError) {
        try await etcd.client.addLearner(peerURL: peerURL)
      } catch {
        guard ContinuousClock.now < deadline else {
          throw APIError(
            .failedPrecondition, "cannot add a member: \(error); join again, or `aether node remove \(name)`")
        }
      }
      try await Task.sleep(for: Self.retryDelay)
    }
  }

  /// Promotes each learner once it has caught up. It runs on the leader until the task is cancelled.
  func promoteLearners() async {
    guard await context.membership.leadership() else { return }
    repeat {
      // Errors are expected while a learner catches up, and the store reports an etcd that does not answer.
      let members = (try? await etcd.client.listMembers()) ?? []
      for learner in members where learner.isLearner && !learner.name.isEmpty {
        guard (try? await etcd.client.promoteMember(learner.id)) != nil else { continue }
        logger.info("a control plane has become a voting member of etcd", ["node": .string(learner.name)])
        if let warning = Self.warning(voterCount: members.count) { logger.warning("\(warning)") }
      }
    } while (try? await Task.sleep(for: .seconds(1))) != nil
  }

  // MARK: Removing

  /// Throws if the members that remain after a removal would have no quorum.
  func requireQuorum(without name: String) async throws {
    let voters = try await etcd.client.listMembers().filter { !$0.isLearner }.map(\.name)
    guard voters.contains(name) else { return }
    let connected = try await ControlPlanes.all(in: context.store).filter { $0.status.connected }.map(\.metadata.name)
    let remaining = voters.filter { $0 != name }
    let absent = remaining.filter { !connected.contains($0) }
    guard absent.count * 2 >= remaining.count else { return }
    throw APIError(
      .failedPrecondition,
      "etcd would have no quorum without \(name); first start or remove \(absent.sorted().joined(separator: ", "))")
  }

  /// Removes the member of a control plane that has been removed, if it has one.
  func remove(_ name: String) async throws {
    let members = try await etcd.client.listMembers()
    let planes = try await ControlPlanes.all(in: context.store)
    // A learner that has never started has no name. It is this one's unless another control plane lacks a member.
    let isAnotherJoining = planes.contains { plane in !members.contains { $0.name == plane.metadata.name } }
    for member in members where member.name == name || (member.name.isEmpty && !isAnotherJoining) {
      try await etcd.client.removeMember(member.id)
      logger.info("removed the etcd member of a control plane", ["node": .string(name)])
    }
  }

  /// Removes the other control planes after a recovery or a restore, before this daemon acts as the leader.
  func removeLostPlanes() async throws {
    let state = context.folders.state
    guard let record = try EtcdRecord.read(in: state), record.hasLostPlanes, record.phase == .member else { return }
    for plane in try await ControlPlanes.all(in: context.store) where plane.metadata.name != record.name {
      try await Removal(context: context, etcd: etcd).record(plane)
      try await context.store.delete(plane.key, uid: plane.metadata.uid)
      logger.warning("removed a lost control plane", ["node": .string(plane.metadata.name)])
    }
    // etcd 3.4 can keep a learner through a recovery.
    for member in try await etcd.client.listMembers() where member.isLearner {
      try await etcd.client.removeMember(member.id)
    }
    try await Thread.attempt(name: "cluster") { try EtcdRecord.update(in: state) { $0.hasLostPlanes = false } }
  }

  // MARK: Status

  /// Returns the field `etcd` of `GET /v1/cluster`. It has no members while this one does not answer.
  func status() async -> JSON {
    let members = ((try? await etcd.client.listMembers()) ?? []).sorted { $0.name < $1.name }
    let items = members.map { member -> JSON in
      let address = EtcdRecord.address(inPeerURL: member.peerUrls.first ?? "")
      return ["name": .string(member.name), "address": .string(address), "learner": .bool(member.isLearner)]
    }
    let status: JSON = ["members": .array(items), "quorum": .bool(!etcd.isDown)]
    let warning = addressWarning ?? Self.warning(voterCount: members.count(where: { !$0.isLearner }))
    let failure = etcd.isDown ? ManagedEtcd.failure : nil
    return status.with(["warning": warning.map(JSON.string), "failure": failure.map(JSON.string)])
  }

  private var addressWarning: String? {
    guard let record = try? EtcdRecord.read(in: context.folders.state), record.hasLostAddress else { return nil }
    return "this host no longer has the address of its etcd member, \(record.address); "
      + "run `aether node init --address HOST`"
  }

  private static func warning(voterCount: Int) -> String? {
    voterCount == 2 ? "etcd has two members and stops if either is lost; add a third control plane" : nil
  }
}
