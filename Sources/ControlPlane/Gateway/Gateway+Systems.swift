import CommonSchema
import HTTP
import HTTPServer
import JSON
import Model
import Store
import WebSocket

// This file is the interface of the gateway for systems. Each member forwards to the part that does the work, and
// decides nothing itself.

// MARK: Callers

extension Gateway {
  /// Returns the caller if the connection identifies them, by a client certificate or the account at a Unix socket.
  public func caller(ofConnection request: HTTPRequest, _ context: HTTPContext) async throws(APIError) -> Caller? {
    try await authenticator.caller(ofConnection: request, context)
  }

  /// Returns the caller acting for another owner: they see that owner's resources, and create resources of that owner.
  ///
  /// - Throws: ``APIError`` `forbidden` unless the caller is an administrator or a rule gives access to the owner's
  ///   resources. Each access is authorized separately.
  public func caller(_ caller: Caller, actingFor owner: String) throws(APIError) -> Caller {
    try authorizer.caller(caller, actingFor: owner)
  }

  /// Returns what the caller of a request has presented.
  ///
  /// - Throws: ``APIError`` `forbidden` for callers whom a service has admitted, such as sessions and workloads.
  public func credential(of request: HTTPRequest, _ context: HTTPContext) async throws(APIError) -> Credential {
    try await authenticator.credential(of: request, context)
  }

  /// Returns the tenure of a caller, or `nil` for the account that runs the daemon. Credentials that the caller creates
  /// carry it, so that they end with the caller's access.
  public func tenure(of caller: Caller) -> String? { access.tenure(of: caller) }

  /// Returns the tenures of all users who may have created a credential for a resource of this owner.
  public func tenures(reaching owner: String) -> [String] { authorizer.tenures(reaching: owner) }

  /// Whether the leader, which has the list of users, has passed the request on.
  public func isVouchedFor(_ context: HTTPContext) -> Bool { tracker.isVouchedFor(context) }

  /// Describes a caller for another daemon, with everything that decides the caller's permissions here.
  public func describe(_ caller: Caller) -> JSON { callerCoding.encode(caller) }

  /// Returns the caller that ``describe(_:)`` of a trusted gateway has described.
  public func caller(described json: JSON) throws(APIError) -> Caller { try callerCoding.decode(json) }

  private var callerCoding: CallerCoding {
    CallerCoding(
      authorizer: authorizer, access: access, kinds: kinds, userFolders: userFolders,
      declaredPolicy: configuration.declaredPolicy)
  }
}

// MARK: Authorization

extension Gateway {
  /// Refuses an action that the access rules do not allow the caller.
  ///
  /// - Parameters:
  ///   - kind: a kind such as `Cell`.
  ///   - name: the name of the resource, or `nil` for all resources of the kind.
  /// - Throws: ``APIError`` `forbidden` that names the rules. It does not depend on whether the resource exists.
  public func authorize(_ action: AccessAction, kind: String, name: String?, by caller: Caller) throws(APIError) {
    try authorizer.authorize(action, kind: kind, name: name, by: caller)
  }

  /// Refuses an action on a range of resources that the access rules do not allow the caller.
  ///
  /// - Parameter kind: the kind of the resources, or `nil` for all kinds.
  public func authorize(
    _ action: AccessAction, kind: String?, _ scope: AccessPolicy.Scope, by caller: Caller
  ) throws(APIError) {
    try authorizer.authorize(action, kind: kind, scope, by: caller)
  }

  /// Whether the caller may perform an action. Lists and streams use this to leave out what is not allowed.
  public func allows(_ action: AccessAction, kind: String, name: String, by caller: Caller) -> Bool {
    authorizer.allows(action, kind: kind, name: name, by: caller)
  }

  /// Refuses a resource whose spec needs permissions that the caller lacks. A stored spec may be sent again unchanged.
  public func authorize(
    _ resource: Resource, _ kind: KindDefinition, previous: Resource?, by caller: Caller
  ) throws(APIError) {
    try specAuthorizer.authorize(resource, kind, previous: previous, by: caller)
  }

  /// Refuses a use of the node, such as a host path or a port, that the policy does not allow the caller.
  public func authorize(_ request: NodeRight.Request, by caller: Caller) throws(APIError) {
    try authorizer.authorize(request, by: caller)
  }
}

// MARK: Approvals

/// The methods named `requireApproval` return if no approval is needed or it has been given. Otherwise the ``Approver``
/// is asked, and they throw `approvalPending`.
extension Gateway {
  /// The approver that has agreed to what the current task does.
  @TaskLocal public static var approvedBy: ResourceKey?
  /// The annotation with the uid of the approver that has made a resource, and that deletes it along with itself.
  public static let madeByApprover = ApprovalGate.madeByApprover

  /// Whether anything of this owner can need approval.
  public func hasApprovals(_ owner: String) -> Bool { approvals.hasApprovals(owner) }

  /// Requires approval to run commands in a resource or to control it.
  public func requireApproval(toAccess key: ResourceKey, by caller: Caller) async throws {
    try await approvals.requireApproval(toAccess: key, by: caller)
  }

  /// Returns the approvers that must agree to a command in a resource, such as `swarm/ops`.
  public func approvers(toAccess key: ResourceKey) async throws -> [String] {
    try await approvals.approvers(toAccess: key)
  }

  /// Requires approval to delete a resource. It also refuses to delete an approver that is still in use.
  public func requireApproval(toDelete key: ResourceKey, purges: Bool = false, by caller: Caller?) async throws {
    try await approvals.requireApproval(toDelete: key, purges: purges, by: caller)
  }

  /// Requires approval to erase the data of a deleted resource, which cannot be undone, unlike its deletion.
  public func requireApproval(toErase deleted: Resource, by caller: Caller) async throws {
    try await approvals.requireApproval(toErase: deleted, by: caller)
  }

  /// Requires approval to pass guarded secrets as variables to a command that is not stored.
  public func requireApproval(toSupply command: Resource, by caller: Caller) async throws {
    try await approvals.requireApproval(toSupply: command, by: caller)
  }

  /// Refuses a resource that uses a guarded secret or volume. This is for resources that exist only while their client
  /// is connected, and so cannot wait for a vote.
  public func refuseGuardedSecrets(in resource: Resource) async throws {
    try await approvals.refuseGuardedSecrets(in: resource)
  }

  /// Refuses a resource that would need more than one approver, since none of them could let it pass alone.
  public func requireOneApprover(for resource: Resource) async throws {
    try await approvals.requireOneApprover(for: resource)
  }

  /// Returns the other secrets and configs that these resources use, and that can change without that approval.
  public func values(usedBy resources: [Resource], notGuardedBy approval: String) async throws -> [ResourceKey] {
    try await approvals.values(usedBy: resources, notGuardedBy: approval)
  }
}

// MARK: Reading resources

extension Gateway {
  /// The annotation that marks a resource which another resource has made.
  public static let madeBy = Metadata.madeBy

  /// Returns the key of the caller's resource that the path parameter `name` identifies.
  public func key(kind: String, _ context: HTTPContext) throws(APIError) -> ResourceKey {
    try kinds.key(kind: kind, in: context)
  }

  /// Returns the keys of the resources inside one, at every depth, except those that are being deleted.
  public func keys(inside outer: ResourceKey) async throws -> [ResourceKey] {
    try await store.keys(inside: outer, among: kinds)
  }

  /// Responds with the recent events of a resource.
  public func events(of key: ResourceKey, _ request: HTTPRequest) async throws -> HTTPResponse {
    try await resourceReadRoutes.events(of: key, request)
  }

  /// Returns the fields in which two specs differ.
  public static func changes(from old: JSON, to new: JSON) -> [V1.ApplyResults.Result.Change] {
    FieldChange.between(old, new, at: "spec").map { .init($0.json) }
  }

  /// Returns what writing a resource would change. A caller who may not read the stored one learns only which fields.
  public func changes(to resource: Resource, by caller: Caller) async throws -> [V1.ApplyResults.Result.Change] {
    try await preview.changes(to: resource, by: caller)
  }
}

// MARK: Writing resources

extension Gateway {
  /// Validates the documents of one request, and writes nothing.
  ///
  /// - Returns: the resources to store, parents first, and for each the index of its document.
  public func checked(
    _ documents: [JSON], into set: ResourceSet? = nil, by caller: Caller
  ) async throws -> (resources: [Resource], order: [Int]) {
    try await batchAdmission.admit(documents, into: set, by: caller)
  }

  /// Returns the resource in the form in which the service of its kind stores it.
  public func admitted(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    try await resourceAdmission.admitByService(resource, previous: previous)
  }

  /// Writes already validated resources of one owner in one transaction, unless that needs approval.
  @discardableResult
  public func commit(_ writes: [Write], by caller: Caller?) async throws -> [WriteOutcome] {
    try await writer.commit(writes, by: caller)
  }

  /// Creates a resource with the checks of `POST /v1/{kinds}`.
  ///
  /// - Throws: ``StoreError`` `alreadyExists`.
  public func create(_ resource: Resource, by caller: Caller) async throws -> Resource {
    try await writer.create(resource, by: caller)
  }

  /// Replaces `previous` with the checks of `PUT /v1/{kinds}/{name}`.
  ///
  /// - Throws: ``StoreError`` `conflict` if `previous` has been written since it was read.
  public func replace(_ previous: Resource, with resource: Resource, by caller: Caller) async throws -> Resource {
    try await writer.replace(previous, with: resource, by: caller)
  }

  /// Edits a stored resource with the checks of `PUT`. It starts again if the resource is written in between, as when
  /// its status changes.
  public func change(_ key: ResourceKey, by caller: Caller, _ edit: (inout Resource) -> Void) async throws -> Resource {
    try await writer.change(key, by: caller, edit)
  }

  /// Writes a resource without authorizing it, because that was done before or a service has made the resource.
  ///
  /// - Parameter isControl: whether the write starts or stops the workload, for which approval was required before.
  public func declare(_ resource: Resource, expected: Int64? = nil, isControl: Bool = false) async throws -> Resource {
    try await writer.declare(resource, expected: expected, isControl: isControl)
  }

  /// Declares a resource whose data a node already has under its uid, with the checks of a creation.
  ///
  /// - Parameter node: the node that has the data, or `nil` outside a cluster.
  public func redeclare(_ earlier: Resource, as name: String, on node: String?, by caller: Caller) async throws
    -> Resource
  {
    try await restorer.redeclare(earlier, as: name, on: node, by: caller)
  }

  /// Deletes a resource and all resources inside it, unless that needs approval. The caller must have been authorized.
  ///
  /// - Throws: ``StoreError`` `notFound`.
  @discardableResult
  public func delete(_ key: ResourceKey, expected: Int64? = nil, purges: Bool = false, by caller: Caller) async throws
    -> WriteOutcome
  {
    try await deleter.delete(key, expected: expected, purges: purges, by: caller)
  }

  /// Sets or removes `spec.stopped`, and tries again if the resource is written in between.
  public func setStopped(_ isStopped: Bool, _ resource: Resource) async throws -> Resource {
    try await WorkloadStopper(store: store, writer: writer).setStopped(isStopped, resource)
  }

  /// Removes `spec.stopped` and waits until the node has started the workload, for routes that answer with its state.
  public func startStopped(_ resource: Resource) async throws {
    try await WorkloadStopper(store: store, writer: writer).start(resource)
  }

  /// Refuses to start something new in a workload that needs permissions on the node which its owner has lost since.
  public func requireOwnersRights(toRun key: ResourceKey) async throws {
    guard !access.isAdministered(key.owner) else { return }
    try await specAuthorizer.requireFormerRights(toEnter: key, by: access.caller(owning: key.owner))
  }

  /// Logs a warning for each removed user whose workloads are still active.
  public func warnAboutRemovedUsers() async { await userWorkloads.warnAboutRemovedUsers() }

  /// Gives a ``PathLimit`` to the resources of users that an earlier version has stored without one.
  public func limitStoredPaths() async {
    let migration = PathLimitMigration(
      store: store, kinds: kinds, membership: membership, access: access, userFolders: userFolders,
      pathLimiter: pathLimiter)
    await migration.run()
  }
}

// MARK: Quotas

extension Gateway {
  /// Returns the limits of an owner. Those that an administrator has set replace those of the configuration.
  public func limits(of owner: String) -> QuotaAmounts { quotas.limits(of: owner) }

  /// Whether a quota is set for any owner.
  public func limitsAnybody(_ quota: Quota) -> Bool { quotas.limitsAnybody(quota) }

  /// Returns the quota that writes of an owner's resources must respect.
  public func storeQuota(of owner: String) -> StoreQuota { quotas.storeQuota(of: owner) }

  /// Returns the error for an owner who would use `amount` of a quota. It says where that quota is set.
  public func refusal(of quota: Quota, owner: String, amount: Int64, limit: Int64) -> APIError {
    .quotaExceeded(quota, owner: owner, amount: amount, limit: limit, isOwn: quotas.isOverridden(quota, for: owner))
  }

  /// Returns the message for an error of the store. If a quota is exceeded, it says where that quota is set.
  public func message(for error: StoreError) -> String {
    guard case .quotaExceeded(let quota, let owner, let amount, let limit) = error else {
      return error.apiError.message
    }
    return refusal(of: quota, owner: owner, amount: amount, limit: limit).message
  }

  /// Returns the number of bytes that are left of an owner's disk quota, or `nil` if there is no such quota.
  public func diskRoom(for owner: String) async throws -> Int64? { try await quotas.diskRoom(for: owner) }

  /// Throws if the owner's disk quota is used up.
  public func requireDiskRoom(for owner: String) async throws { try await quotas.requireDiskRoom(for: owner) }

  /// Makes the checks of quotas that the store does not make, for a new resource with data that no request declares.
  public func requireRoom(for resource: Resource) async throws { try await quotas.requireRoom(for: resource) }
}

// MARK: Running requests

extension Gateway {
  /// Runs a call of another protocol, such as gRPC, with everything that requests of the REST API get: identification
  /// of the caller, rate limit, the owner's quota, metrics, and the audit entry. Administrators have no rate limit
  /// here, since the clients of other systems do not expect one.
  ///
  /// What the call does with resources is for `body` to authorize: ``authorize(_:kind:name:by:)``.
  ///
  /// - Parameters:
  ///   - name: such as `/aurae.cells.v0.CellService/Allocate`, for the audit log.
  ///   - authorization: the metadata `authorization`; a token takes precedence over the peer's certificate.
  ///   - owner: the metadata `aether-owner`, percent-encoded.
  ///   - ownerForAdministrators: for whom they act without `owner`; `nil`: for themselves.
  ///   - admission: that of the request whose connection carries the call.
  ///   - isStream: whether it may take long: it then ends when the caller is no longer authenticated.
  /// - Throws: ``APIError``, whose code gives the status (`grpcStatus`).
  public func call<Value: Sendable>(
    _ name: String, from peer: HTTPPeer, authorization: String? = nil, owner: String? = nil,
    ownerForAdministrators: String? = nil, admission: Admission? = nil, isStream: Bool = false,
    _ body: @escaping @Sendable (Caller) async throws -> Value
  ) async throws(APIError) -> Value {
    try await ProtocolCalls(observer: observer, authenticator: authenticator, tracker: tracker).call(
      name, from: peer, authorization: authorization, owner: owner, ownerForAdministrators: ownerForAdministrators,
      admission: admission, isStream: isStream, body)
  }

  /// Runs `body` until it ends, the peer disconnects, or the caller's token expires or is revoked.
  public func withExpiry(
    of caller: Caller, _ socket: WebSocket, _ body: @escaping @Sendable () async throws -> Void
  ) async throws {
    try await socket.run(whileValid: caller, body)
  }

  /// Waits in the body of a WebSocket until the caller's token expires or is revoked. It returns shortly before the
  /// gateway closes the connection, so that the body can tell its peer why.
  public static func untilCallerIsRefused() async throws { try await Share.untilCallerIsRefused() }

  /// A function that tells whether the caller of the current handler would still be admitted. The request counts
  /// towards its owner's quota as long as the function is kept.
  public static var admission: @Sendable () async -> Bool {
    { [share = Share.current] in await share?.request.mayContinue() ?? true }
  }

  /// Runs a computation of a handler in the owner's turn and outside the event loop. This is for computations that can
  /// be long although the request is small.
  public static func compute<Value: Sendable>(_ body: @Sendable () throws -> Value) async throws -> Value {
    try await Share.work(on: .max) { try body() }
  }
}
