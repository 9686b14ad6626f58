import Async
import HTTP
import HTTPServer
import JSON
import Logging
import Model
import Store
import WebSocket

/// Streams changes over a WebSocket.
///
/// Without `since`, the existing resources come first, each as `created`, then `synced`, then every change. With
/// `since`, every change after that revision comes exactly once. Every event carries the revision to resume from. When
/// the changes since then are no longer kept, the connection ends with an `error` event with the code `COMPACTED`.
struct WatchRoute: Sendable {
  let store: ResourceStore
  let kinds: KindRegistry

  var route: Route { Route(.get, "/v1/watch", watch) }

  @Sendable private func watch(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try context.caller()
    try request.checkQuery(["kinds", "selector", "since"])
    var chosen: Set<String> = []
    for plural in request.query("kinds").first?.split(separator: ",") ?? [] {
      guard let kind = kinds[plural: String(plural)] else {
        throw APIError.invalid(
          "kinds", "has \"\(plural.prefix(80))\"", accepted: kinds.kinds.map(\.plural).joined(separator: ","))
      }
      chosen.insert(kind.kind)
    }
    let wanted = chosen
    let selector = try request.query("selector").first.map { text throws(APIError) in try LabelSelector(text) }
    let since = try request.queryInteger("since", 0...Int64.max)
    let only = wanted.count == 1 ? wanted.first : nil
    let owner = caller.seesAllOwners ? nil : caller.owner(of: only.flatMap { kinds[$0] })
    let filter = ChangeFilter(kind: only, owner: owner, selector: selector)
    let names = wanted.isEmpty ? kinds.kinds.map(\.kind) : kinds.kinds.map(\.kind).filter(wanted.contains)
    // An invalid `since` is reported as a response to the request, not as an event.
    if let since { _ = try store.changes(since: since, filter: filter) }
    return try WebSocketUpgrade.response(to: request) { socket in
      do {
        try await socket.run(whileValid: caller) {
          var position = since ?? 0
          if since == nil { position = try await sendExisting(names, owner, selector, socket) }
          var feed = try store.changes(since: position, filter: filter).makeAsyncIterator()
          while case let batch = try await feed.nextBatch(), !batch.isEmpty {
            let changes = batch.filter { wanted.isEmpty || wanted.contains($0.resource.kind) }
            try await socket.send(eventsOf: changes) { $0.event(kinds.withImpliedStatus($0.resource)) }
          }
        }
      } catch let error as StoreError {
        let event: JSON = ["type": "error", "error": error.apiError.json()["error"] ?? .null]
        try await socket.send(event.text())
        await socket.close(.policyViolation, reason: error.apiError.code.rawValue)
      }
    }
  }

  /// Sends the existing resources.
  ///
  /// - Returns: the revision from which changes continue without a gap.
  private func sendExisting(
    _ names: [String], _ owner: String?, _ selector: LabelSelector?, _ socket: WebSocket
  ) async throws -> Int64 {
    // The revision of the first page: a change during the listing is sent twice rather than missed.
    var revision: Int64?
    for kind in names {
      var next: String?
      repeat {
        let page = try await store.list(
          kind: kind, owner: owner, selector: selector, limit: Int(ResourceLister.pageSizeMax), continue: next)
        revision = revision ?? page.revision
        try await socket.send(eventsOf: page.items) {
          ["type": "created", "revision": .integer($0.metadata.revision), "resource": kinds.withImpliedStatus($0).json]
        }
        next = page.continue
      } while next != nil
    }
    let position = revision ?? store.revision
    try await socket.send((["type": "synced", "revision": .integer(position)] as JSON).text())
    return position
  }
}

extension WebSocket {
  /// Runs `body` until it ends, the peer disconnects, or the caller's token expires or is revoked.
  func run(whileValid caller: Caller, _ body: @escaping @Sendable () async throws -> Void) async throws {
    try await race([
      { try await body() },
      {
        // The only message expected from the peer is its close.
        while try await self.receive() != nil {}
      },
      {
        try await Share.untilCallerIsRefused()
        let hasExpired = caller.expiresAt <= .now()
        await self.close(
          .policyViolation, reason: hasExpired ? "the token has expired" : "the token is no longer valid")
      },
    ])
  }

  /// About as much is encoded ahead of a watcher that does not read.
  private static let groupBytes = 128 << 10

  /// Sends in groups. With a turn for each event, a watcher would fall behind writers, which write many in one turn.
  fileprivate func send<Item>(eventsOf items: [Item], _ event: (Item) -> JSON) async throws {
    var rest = items[...]
    while !rest.isEmpty {
      var group: [WebSocketMessage] = []
      var bytes = 0
      while bytes < Self.groupBytes, let item = rest.popFirst() {
        let text = event(item).text()
        bytes += text.utf8.count
        group.append(.text(text))
      }
      try await send(all: group)
    }
  }
}

extension Change {
  /// The change as a message.
  ///
  /// - Parameter resource: its resource, as clients read it.
  func event(_ resource: Resource) -> JSON {
    let type =
      switch type {
      case .created: "created"
      case .updated: "updated"
      case .deleted: "deleted"
      }
    return ["type": .string(type), "revision": .integer(revision), "resource": resource.json]
  }
}
