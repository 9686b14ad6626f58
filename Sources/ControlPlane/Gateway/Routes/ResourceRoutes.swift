import CommonSchema
import Control
import HTTP
import HTTPServer
import JSON
import Model
import Store
import Synchronization
import System

/// Reading and declaring resources. Every key contains the caller's name as owner, so nobody can access the resources
/// of others.
extension Gateway {
  var resourceRoutes: [Route] {
    [
      Route(.get, "/v1/kinds", listKinds),
      Route(.post, "/v1/apply", apply),
      Route(.get, "/v1/{kinds}", list),
      Route(.post, "/v1/{kinds}", create),
      Route(.get, "/v1/{kinds}/{name}", get),
      Route(.put, "/v1/{kinds}/{name}", put),
      Route(.delete, "/v1/{kinds}/{name}", delete),
      Route(.get, "/v1/{kinds}/{name}/events", events),
      Route(.get, "/v1/{kinds}/{name}/relations", relations),
    ]
  }

  static let pageSizeMax: Int64 = 1000
  static let applyCountMax = StoreLimits.transactionWritesMax

  // MARK: Reading

  @Sendable private func listKinds(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    guard request.headers.contains("prefer", token: "return=minimal") else { return .json(kindList(isMinimal: false)) }
    if let text = minimalKinds.withLock({ $0 }) { return HTTPResponse(contentType: "application/json", text) }
    let text = kindList(isMinimal: true).bytes()
    minimalKinds.withLock { $0 = text }
    return HTTPResponse(contentType: "application/json", text)
  }

  private func kindList(isMinimal: Bool) -> JSON {
    let verbs = Dictionary(uniqueKeysWithValues: workloads.map { ($0.kind, $0.verbs.map(\.rawValue)) })
    let items = kinds.kinds.map { kind in
      let json = kind.json.with(["verbs": (verbs[kind.kind] ?? []).json])
      return isMinimal ? json.with(["schema": [:]]) : json
    }
    return ["items": .array(items)]
  }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let kind = try kind(context)
    try request.checkQuery(["selector", "limit", "continue"])
    try request.requireAccept("application/json")
    let selector = try request.query("selector").first.map { text throws(APIError) in try LabelSelector(text) }
    let limit = try request.queryInteger("limit", 1...Gateway.pageSizeMax) ?? 500
    let caller = try context.caller()
    let owner = caller.seesAllOwners ? nil : caller.owner(of: kind)
    let page = try await store.list(
      kind: kind.kind, owner: owner, selector: selector, limit: Int(limit), continue: request.query("continue").first)
    return try .json(
      text: try await Share.work(on: page.byteCount) { [self] in
        let items = await controller.withLiveStatus(page.items).map { V1.Resource(shown($0).json) }
        return V1.ResourceList(items: items, revision: page.revision, continue: page.continue).json.bytes()
      })
  }

  @Sendable private func get(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try key(context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let resource = try await find(key)
    var answer = shown(await controller.withLiveStatus([resource])[0])
    if isValue(key.kind), resource.metadata.approval == nil, hasApprovals(key.owner) {
      var secrets = GuardedSecrets(self, owner: key.owner)
      if let needed = try await secrets.guards(around: key).first {
        let cause = needed.reason == nil ? "policy.approvals says so" : "protected work uses it"
        answer.status = answer.status.with(["notice": .string("\(needed.approval) protects it, since \(cause)")])
      }
    }
    return .resource(answer)
  }

  @Sendable private func events(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try await events(of: try key(context), request)
  }

  /// Recent events of a resource.
  public func events(of key: ResourceKey, _ request: HTTPRequest) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    _ = try await find(key)
    let events = await controller.events(of: key).map { record -> JSON in
      [
        "time": .string(record.at.description), "warning": .bool(record.isWarning), "reason": .string(record.reason),
        "message": .string(record.message),
      ]
    }
    return .json(["items": .array(events)])
  }

  // MARK: Declaring

  @Sendable private func create(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let kind = try kind(context)
    try request.checkQuery(["dryRun"])
    try request.requireAccept("application/json")
    let isDryRun = try request.queryFlag("dryRun")
    let caller = try context.caller()
    let resource = try await request.withDocument { [self] document in
      let resource = try declared(document, by: caller)
      try require(resource, isOf: kind)
      if try await present(resource.key) != nil { throw StoreError.alreadyExists(resource.key) }
      return try await checked(resource, kind, previous: nil, among: [:], by: caller)
    }
    if isDryRun { return .resource(resource) }
    let outcome = try await commit([.create(resource)], by: caller)
    return .resource(outcome[0].resource ?? resource, status: .created)
  }

  @Sendable private func put(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let kind = try kind(context)
    let key = try key(context)
    try request.checkQuery(["dryRun"])
    try request.requireAccept("application/json")
    let isDryRun = try request.queryFlag("dryRun")
    let expected = try request.expectedRevision()
    let caller = try context.caller()
    let (resource, isNew) = try await request.withDocument { [self] document in
      let resource = try declared(document, by: caller)
      try require(resource, isOf: kind)
      guard resource.metadata.name == key.name else {
        throw APIError.invalid("metadata.name", "is \"\(resource.metadata.name.prefix(80))\"", accepted: key.name)
      }
      let previous = try await present(key)
      if expected != nil, previous == nil { throw StoreError.notFound(key) }
      let isNew = try request.requireNoMatch(previous)
      return (try await checked(resource, kind, previous: previous, among: [:], by: caller), isNew)
    }
    if isDryRun { return .resource(resource) }
    let write = isNew ? Write.create(resource) : .apply(resource, expected: expected == 0 ? nil : expected)
    do {
      let outcome = try await commit([write], by: caller)
      try await supersedeChanges(after: outcome, by: caller)
      return .resource(outcome[0].resource ?? resource, status: outcome[0].action == .created ? .created : .ok)
    } catch {
      if isNew, error as? StoreError == .alreadyExists(key) { throw HTTPFailure.exists(key) }
      throw error
    }
  }

  /// Validates the documents of one request.
  ///
  /// - Returns: what is to be stored, parents first, and the index of the document of each.
  public func checked(
    _ documents: [JSON], into set: ResourceSet? = nil, by caller: Caller
  ) async throws -> (resources: [Resource], order: [Int]) {
    guard (1...Gateway.applyCountMax).contains(documents.count) else {
      throw APIError.invalid("body", "has \(documents.count) resources", accepted: "1 to \(Gateway.applyCountMax)")
    }
    // Parents are written first, whatever their order in the request.
    func isInside(_ index: Int) -> Bool {
      (try? kinds.require(V1.Manifest(documents[index]).kind))?.parentKind != nil
    }
    let depths = documents.map { V1.Manifest($0).metadata.name.utf8.count { $0 == UInt8(ascii: "/") } }
    let outer = documents.indices.filter { !isInside($0) }.sorted { (depths[$0], $0) < (depths[$1], $1) }
    let order = outer + documents.indices.filter(isInside)
    var resources: [Resource] = []
    var together: [ResourceKey: Resource] = [:]
    // Collected before validation, since resources of the same request may refer to each other in any order.
    for index in order {
      try told(of: index, documents.count) {
        let resource = try declared(documents[index], by: caller)
        guard together.updateValue(resource, forKey: resource.key) == nil else {
          throw APIError.invalid("metadata.name", "is \"\(resource.metadata.name)\" twice in one request")
        }
        resources.append(resource)
      }
    }
    var stored: [Resource?] = []
    for resource in resources { stored.append(try await present(resource.key)) }
    let new = Dictionary(grouping: zip(resources, stored).filter { $1 == nil }.map(\.0), by: \.kind)
    // Each is also counted alone when it is admitted.
    for (kind, resources) in new where resources.count > 1 { try await service(of: kind)?.requireRoom(for: resources) }
    for (place, index) in order.enumerated() {
      let resource = resources[place]
      let previous = stored[place]
      do {
        resources[place] = try await checked(
          try set?.joined(by: resource, previous: previous) ?? resource, try kinds.require(resource.kind),
          previous: previous, among: together, by: caller)
      } catch let error as APIError { throw documents.count == 1 ? error : error.inDocument(index) }
      guard let previous, let keeper = service(of: resource.kind) else { continue }
      if try await keeper.hasNewImages(resources[place], previous: previous) {
        resources[place].metadata.imageUpdates += 1
      }
    }
    return (resources, order)
  }

  /// Adds the index of the document to errors.
  private func told(of index: Int, _ count: Int, _ body: () throws -> Void) throws {
    do { try body() } catch let error as APIError { throw count == 1 ? error : error.inDocument(index) }
  }

  /// Validates a declared resource.
  ///
  /// - Parameters:
  ///   - previous: the stored resource.
  ///   - together: the other resources of the same request.
  /// - Returns: what is to be stored.
  func checked(
    _ resource: Resource, _ kind: KindDefinition, previous: Resource?, among together: [ResourceKey: Resource],
    by caller: Caller
  ) async throws -> Resource {
    var resource = ResourceSet.keepingMembership(resource, previous: previous)
    resource.metadata.node = previous?.metadata.node
    resource.metadata.annotations[Gateway.madeBy] = previous?.metadata.annotations[Gateway.madeBy]
    // Clients must not set these two fields: they would place a replica on a cordoned node.
    resource.metadata.onlyNode = previous?.metadata.onlyNode
    resource.metadata.homeNode = previous?.metadata.homeNode
    resource.metadata.imageUpdates = previous?.metadata.imageUpdates ?? 0
    try kind.check(resource, previous: previous)
    try requireDeclaredLimits(resource, kind)
    if previous == nil, kind.hasData(resource) { try await requireDiskRoom(for: resource.metadata.owner) }
    try await checkApproval(of: resource, kind, previous: previous, by: caller)
    try await requireParent(of: resource, kind, among: together)
    try await requirePeers(of: resource, kind, among: together)
    try authorize(resource, kind, previous: previous, by: caller)
    if kind.parentKind != nil, let parent = kind.container(of: resource.key), previous?.spec != resource.spec {
      try await requireFormerRights(toEnter: parent, by: caller)
    }
    var whole = try await admitted(inheritingApproval(resource, previous: previous), previous: previous)
    // What it inherits needs the same rights as what it declares.
    if whole.spec != resource.spec { try authorize(whole, kind, previous: previous, by: caller) }
    whole.metadata.pathLimit = pathLimit(of: whole, kind, previous: previous, by: caller)
    return whole
  }

  /// The resource in the form in which the service of its kind stores it.
  public func admitted(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    guard let service = service(of: resource.kind) else { return resource }
    if previous == nil { try await service.requireRoom(for: [resource]) }
    return try await service.admit(resource, previous: previous)
  }

  private func service(of kind: String) -> (any Service)? {
    services.first { type(of: $0).kinds.contains { $0.definition.kind == kind } }
  }

  @Sendable private func delete(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try key(context)
    try request.checkQuery(["purge"])
    try request.requireAccept("application/json")
    let purges = try request.queryFlag("purge")
    let expected = try request.expectedRevision()
    // Read before anything inside it is deleted.
    let present = try await find(key)
    if let expected, expected != 0, expected != present.metadata.revision {
      throw StoreError.conflict(key, expected: expected, current: present.metadata.revision)
    }
    do {
      let caller = try context.caller()
      let outcome = try await delete(key, expected: expected, purges: purges, by: caller)
      var deleted = outcome.resource ?? present
      if let users = try await remainingUsers(ofDeleted: key, for: caller) {
        deleted.status = deleted.status.with(["stillUsedBy": .string(users)])
      }
      return .resource(deleted, status: outcome.action == .removed ? .ok : .accepted)
    } catch StoreError.notFound(let missing) where missing == key && !purges && hasApprovals(key.owner) {
      // The deletion that voters have just approved has come first.
      return .resource(present, status: .ok)
    }
  }

  /// Deletes a resource and all resources inside it.
  ///
  /// - Throws: ``StoreError`` `notFound`.
  @discardableResult
  public func delete(_ key: ResourceKey, expected: Int64? = nil, purges: Bool = false, by caller: Caller) async throws
    -> WriteOutcome
  {
    let kind = try kinds.require(key.kind)
    try await requireApproval(toDelete: key, purges: purges, by: caller)
    while true {
      do {
        return try await delete(key, kind, expected: expected, purges: purges)
      } catch StoreError.notFound(let missing) where missing != key {
        // The resource has been removed in the meantime.
        continue
      }
    }
  }

  private func delete(_ key: ResourceKey, _ kind: KindDefinition, expected: Int64?, purges: Bool) async throws
    -> WriteOutcome
  {
    var alike: [ResourceKey] = []
    // What another resource has made only has a name below this one.
    var spared: Set<String> = []
    for inner in kind.parentKind == nil ? try await store.keys(of: kind.kind, inside: key) : [] {
      if try await present(inner)?.metadata.annotations[Gateway.madeBy] == nil {
        alike.append(inner)
      } else {
        spared.insert(inner.name)
      }
    }
    let insideMax = StoreLimits.batchWritesMax - (purges ? 2 : 1)
    while alike.count > insideMax {
      _ = try await store.transaction(alike.suffix(insideMax).map { .delete($0) })
      alike.removeLast(insideMax)
    }
    var inside: [ResourceKey] = []
    for inner in kinds.kinds where inner.parentKind == kind.kind {
      inside += try await store.keys(of: inner.kind, inside: key)
    }
    inside.removeAll { ResourceName.parent($0.name).map(spared.contains) ?? false }
    // The control loop deletes the resources that exceed the limit, since their parent is being deleted.
    var writes: [Write] = (alike.reversed() + inside).prefix(insideMax).map { .delete($0) }
    let expected = expected == 0 ? nil : expected
    if purges, var marked = try await present(key), kind.hasData(marked) {
      marked.metadata.skipsTrash = true
      // The control loop sees the two writes one after the other, so the mark comes first. A full store may accept it only
      // after the deletion; but then the trash keeps nothing anyway.
      let marksLast = !marked.metadata.finalizers.isEmpty && DiskSpace(at: store.path)?.isFull == true
      writes +=
        marksLast
        ? [.delete(key, expected: expected), .update(marked)] : [.update(marked, expected: expected), .delete(key)]
    } else {
      writes.append(.delete(key, expected: expected))
    }
    let outcome = try await store.transaction(writes).last
    guard let outcome, outcome.resource != nil else { throw StoreError.notFound(key) }
    return outcome
  }

  /// Creates a resource for the caller of another protocol, with the same checks as `POST /v1/{kinds}`.
  ///
  /// - Throws: ``StoreError`` `alreadyExists`.
  public func create(_ resource: Resource, by caller: Caller) async throws -> Resource {
    let kind = try kinds.require(resource.kind)
    try authorize(.apply, kind: kind.kind, name: resource.metadata.name, by: caller)
    if try await present(resource.key) != nil { throw StoreError.alreadyExists(resource.key) }
    var resource = resource
    resource.metadata.finalizers = kind.finalizers
    resource = try await checked(resource, kind, previous: nil, among: [:], by: caller)
    let outcome = try await commit([.create(resource)], by: caller)
    return outcome[0].resource ?? resource
  }

  /// Replaces `previous` in the same way, with the checks of `PUT /v1/{kinds}/{name}`.
  ///
  /// - Throws: ``StoreError`` `conflict` if that has been written since.
  public func replace(_ previous: Resource, with resource: Resource, by caller: Caller) async throws -> Resource {
    try authorize(.apply, kind: resource.kind, name: resource.metadata.name, by: caller)
    let resource = try await checked(
      resource, try kinds.require(resource.kind), previous: previous, among: [:], by: caller)
    let outcome = try await commit([.update(resource, expected: previous.metadata.revision)], by: caller)
    return outcome[0].resource ?? resource
  }

  // MARK: Shared steps

  /// Writes a resource of the caller that was validated before or is created by the service.
  ///
  /// - Parameter isControl: it starts or stops the work, for which approval was required before.
  public func declare(_ resource: Resource, expected: Int64? = nil, isControl: Bool = false) async throws -> Resource {
    let kind = try kinds.require(resource.kind)
    try kind.check(resource, previous: nil)
    let resource = try await admitted(resource, previous: try await present(resource.key))
    let writes = [Write.apply(resource, expected: expected)]
    let outcome =
      isControl
      ? try await store.transaction(writes, within: storeQuota(of: resource.metadata.owner))
      : try await commit(writes, by: nil)
    return outcome.first?.resource ?? resource
  }

  func kind(_ context: HTTPContext) throws(APIError) -> KindDefinition {
    let plural = context.parameter("kinds")
    guard let kind = kinds.kinds.first(where: { $0.plural == plural }) else {
      throw APIError(
        .notFound,
        "unknown kind \"\(plural.prefix(80))\"; accepted: \(kinds.kinds.map(\.plural).joined(separator: ", "))")
    }
    return kind
  }

  func key(_ context: HTTPContext) throws(APIError) -> ResourceKey {
    let kind = try kind(context)
    return try key(kind: kind.kind, context)
  }

  public func key(kind: String, _ context: HTTPContext) throws(APIError) -> ResourceKey {
    let name = context.parameter("name")
    // Whether the kind allows underscores does not matter for reading.
    guard ResourceName.isValid(name, allowsUnderscores: true) else {
      throw .invalid("name", "is \"\(name.prefix(80))\"", accepted: ResourceName.accepted)
    }
    return ResourceKey(owner: try context.caller().owner(of: kinds[kind]), kind: kind, name: name)
  }

  /// - Throws: ``StoreError`` `notFound`.
  public func find(_ key: ResourceKey) async throws -> Resource { try await store.get(key) }

  public func present(_ key: ResourceKey) async throws -> Resource? {
    do { return try await store.get(key) } catch StoreError.notFound { return nil }
  }

  /// A resource as clients read it. Nothing reports a status for kinds that are only stored: what is declared is in
  /// effect. Only approvers report whether they can decide.
  func shown(_ resource: Resource) -> Resource {
    guard let kind = kinds[resource.kind], kind.isOnlyStored, !kind.approves || resource.phase == nil else {
      return resource
    }
    var resource = resource
    resource.status =
      kind.approves
      ? ["phase": "Pending"] : ["phase": "Ready", "observedGeneration": .integer(resource.metadata.generation)]
    return resource
  }

  /// Converts a client's document to a new resource of the caller. Fields that only the service sets are ignored, so
  /// that a resource can be read, changed and sent back; another owner is rejected.
  private func declared(_ json: JSON, by caller: Caller) throws(APIError) -> Resource {
    // The general error would quote it, and it may be a secret.
    if let spec = V1.Manifest(json).spec, !spec.isNull, spec.objectValue == nil {
      throw .invalid("spec", "is \(spec.typeName)", accepted: "object")
    }
    if json.objectValue != nil, json["kind"] == nil {
      throw .invalid("kind", "is missing", accepted: kinds.kinds.map(\.kind).joined(separator: ", "))
    }
    let sent = try Resource(json: json)
    let owner = caller.owner(of: kinds[sent.kind])
    guard sent.metadata.owner.isEmpty || sent.metadata.owner.isExactly(owner) else {
      throw .invalid(
        "metadata.owner", "is \"\(sent.metadata.owner.prefix(80))\"", accepted: "\(owner), or no owner")
    }
    let kind = try kinds.require(sent.kind)
    if kind.fixedOwner != nil { try caller.requireAdministrator() }
    return Resource(
      kind: sent.kind,
      metadata: Metadata(
        name: sent.metadata.name, owner: owner, labels: sent.metadata.labels,
        annotations: sent.metadata.annotations, finalizers: kind.finalizers),
      spec: try kind.resolvingAliases(in: sent.spec))
  }

  private func require(_ resource: Resource, isOf kind: KindDefinition) throws(APIError) {
    guard resource.kind == kind.kind else {
      throw .invalid("kind", "is \"\(resource.kind.prefix(80))\"", accepted: kind.kind)
    }
  }

  private func requireParent(
    of resource: Resource, _ kind: KindDefinition, among together: [ResourceKey: Resource]
  ) async throws {
    guard kind.parentKind != nil, let key = kind.container(of: resource.key) else { return }
    let found = if let declared = together[key] { Optional(declared) } else { try await present(key) }
    guard let parent = found else {
      throw APIError(
        .failedPrecondition, "\(key.kind) \"\(key.name)\" does not exist; declare it first or in the same request",
        field: "metadata.name")
    }
    if parent.isDeleting { throw StoreError.deleting(key) }
    try kind.validateInParent?(resource.spec, parent.spec)
  }

  /// Validates the rules between resources of a kind, over all resources that this one refers to directly or
  /// indirectly. Resources of the same request replace the stored ones.
  private func requirePeers(of resource: Resource, _ kind: KindDefinition, among together: [ResourceKey: Resource])
    async throws
  {
    guard let rule = kind.peers else { return }
    var names = rule.references(resource)
    guard !names.isEmpty else { return }
    var peers: [ResourceKey: Resource] = [:]
    while let name = names.popLast() {
      let key = ResourceKey(owner: resource.metadata.owner, kind: kind.kind, name: name)
      guard key != resource.key, peers[key] == nil else { continue }
      var peer = together[key]
      if peer == nil { peer = try await present(key) }
      guard let peer, !peer.isDeleting else { continue }
      peers[key] = peer
      names += rule.references(peer)
    }
    try rule.check(resource, peers.values.sorted { $0.key < $1.key })
  }
}
