import GRPC

/// Changes the members of a cluster, and maintains the member in use.
///
/// These calls are sent once, since most of them are not safe to repeat.
extension EtcdClient {
  private static let administrationTimeout = Duration.seconds(5)
  private static let defragmentationTimeout = Duration.seconds(300)

  /// Returns the members as the member in use knows them. It needs no quorum.
  public func listMembers() async throws(EtcdError) -> [EtcdV3.Member] {
    try await callOnce { try await EtcdV3.ClusterClient($0).memberList(.init(), options: $1) }.members
  }

  /// Adds a member that receives all data but does not vote. etcd accepts one such member at a time.
  public func addLearner(peerURL: String) async throws(EtcdError) {
    let request = EtcdV3.MemberAddRequest(peerUrls: [peerURL], isLearner: true)
    _ = try await callOnce { try await EtcdV3.ClusterClient($0).memberAdd(request, options: $1) }
  }

  /// Lets a learner vote. etcd refuses that until the learner has caught up.
  public func promoteMember(_ id: UInt64) async throws(EtcdError) {
    _ = try await callOnce { try await EtcdV3.ClusterClient($0).memberPromote(.init(id: id), options: $1) }
  }

  public func removeMember(_ id: UInt64) async throws(EtcdError) {
    _ = try await callOnce { try await EtcdV3.ClusterClient($0).memberRemove(.init(id: id), options: $1) }
  }

  public func updateMember(_ id: UInt64, peerURL: String) async throws(EtcdError) {
    let request = EtcdV3.MemberUpdateRequest(id: id, peerUrls: [peerURL])
    _ = try await callOnce { try await EtcdV3.ClusterClient($0).memberUpdate(request, options: $1) }
  }

  /// Returns the free pages of the member's database to the file system. The member answers nothing meanwhile.
  public func defragment() async throws(EtcdError) {
    _ = try await callOnce(timeout: Self.defragmentationTimeout) {
      try await EtcdV3.MaintenanceClient($0).defragment(.init(), options: $1)
    }
  }

  /// Ends the alarm that a member has raised when it reached its quota.
  public func disarmSpaceAlarm(of id: UInt64) async throws(EtcdError) {
    let request = EtcdV3.AlarmRequest(action: .deactivate, memberId: id, alarm: .nospace)
    _ = try await callOnce { try await EtcdV3.MaintenanceClient($0).alarm(request, options: $1) }
  }

  /// Reads a key from the member in use, without a quorum. The value may be outdated.
  public func getWithoutQuorum(_ key: [UInt8]) async throws(EtcdError) -> EtcdV3.KeyValue? {
    let request = EtcdV3.RangeRequest(key: key, serializable: true)
    return try await callOnce { try await EtcdV3.KVClient($0).range(request, options: $1) }.kvs.first
  }

  private func callOnce<Response: Sendable>(
    timeout: Duration = EtcdClient.administrationTimeout,
    _ body: @Sendable (GRPCClient, GRPCCallOptions) async throws -> Response
  ) async throws(EtcdError) -> Response {
    let link = try link()
    do {
      return try await body(link.client, GRPCCallOptions(timeout: timeout))
    } catch {
      throw meaning(of: error)
    }
  }
}
