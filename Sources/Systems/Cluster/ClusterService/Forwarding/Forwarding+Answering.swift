import Async
import Gateway
import Glibc
import HTTP
import HTTPServer
import Logging
import Model
import Net
import Store
import Synchronization
import Tunnels

/// Answers relayed requests, on the node that has the workload and on the leader for its followers.
extension Forwarding {
  /// The time between two checks that a caller is still admitted. The gateway checks the callers of long responses
  /// equally often.
  private static let admissionInterval = Duration.seconds(2)

  /// Answers the one request that has opened `stream`, and ends the stream's output.
  func answer(_ request: RelayedRequest, of peer: Peer, on stream: any Tunnel) async throws {
    try requireControlPlane(peer)
    let loop = try serving().group.next()
    let content = request.asksForUpgrade ? .empty : HTTPRequestBody { try await stream.read() }
    // Handlers expect to run on the loop of their connection.
    try await withTaskExecutorPreference(loop) {
      if try await answer(request, content, of: peer, on: stream, loop) { await stream.endOutput() }
    }
  }

  /// Answers a series of short requests on one stream, each of which is a line. The next request is sent only after the
  /// answer, so the end of a line is always the end of a read.
  func answerEach(of peer: Peer, on stream: any Tunnel) async throws {
    try requireControlPlane(peer)
    let loop = try serving().group.next()
    try await withTaskExecutorPreference(loop) {
      var line: [UInt8] = []
      while let piece = try await stream.read() {
        line += piece
        guard line.count <= RelayedRequest.lineBytesMax else { throw APIError(.tooLarge, "the request is above 2 MiB") }
        guard line.last == 10 else { continue }
        let short = try ShortRequest(line: exchange(&line, with: []))
        let content = Self.readableOnce(short.content)
        // Ending a request cancels its task.
        async let isOpen = answer(short.request, content, of: peer, on: stream, loop)
        guard try await isOpen else { return }
      }
    }
  }

  /// Returns a request body that yields `bytes` only once. As with content from a client, a handler that has read a
  /// part goes on with the rest.
  private static func readableOnce(_ bytes: [UInt8]) -> HTTPRequestBody {
    let unread = Mutex<[UInt8]?>(bytes.isEmpty ? nil : bytes)
    return HTTPRequestBody { unread.withLock { $0.take() } }
  }

  /// Handles a request, and writes the response or the error to the stream. Meanwhile it keeps checking that an
  /// identified caller is still admitted.
  ///
  /// - Returns: Whether the answer was short, so that the stream is still open.
  private func answer(
    _ request: RelayedRequest, _ content: HTTPRequestBody, of peer: Peer, on stream: any Tunnel, _ loop: EventLoop
  ) async throws -> Bool {
    let isAdmitted: Check = { [links] in
      let question = AdmissionRequest(ticket: request.ticket).json
      // Without the link, the request ends anyway.
      return (try? await links.open(Self.admissionPurpose, question, to: peer) { try await $0.read() }) != [0]
    }
    let session = RelayedSession()
    let checks = request.identified.map { _ in
      Task {
        repeat { try await Task.sleep(for: Self.admissionInterval) } while await isAdmitted()
        session.hasEnded.store(true, ordering: .relaxed)
      }
    }
    defer { checks?.cancel() }
    let response: HTTPResponse
    do { response = try await respond(to: request, content, loop, session, isAdmitted) } catch {
      if APIError(wrapping: error).code == .internal, !(error is HTTPFailure), !Task.isCancelled {
        Logger("cluster").error("relayed request failed", ["path": .string(request.head.path), "error": "\(error)"])
      }
      try await stream.write(RelayedHead.line(for: error))
      return true
    }
    return try await write(response, to: stream, loop)
  }

  /// Returns the response of this daemon's routes. A request that is not authorized yet passes the whole gateway.
  private func respond(
    to relayed: RelayedRequest, _ content: HTTPRequestBody, _ loop: EventLoop, _ session: RelayedSession,
    _ isAdmitted: @escaping Check
  ) async throws -> HTTPResponse {
    let serving = try serving()
    if let resource = relayed.resource { try await untilStored(resource) }
    let request = HTTPRequest(head: relayed.head, body: content)
    let client = HTTPPeer(loop: loop, address: relayed.address, isSecure: relayed.isSecure)
    if let caller = try relayed.authorized.map(serving.gateway.caller(described:)) {
      return try await serving.relayed.respond(to: request, from: client, as: caller, isAdmitted: isAdmitted)
    }
    let (handler, parameters) = serving.router.match(request.head)
    var context = HTTPContext(peer: client, parameters: parameters)
    context[RelayMark.self] = true
    if let caller = relayed.identified?.caller {
      context[Admission.self] = .session { () throws(APIError) in
        guard session.hasEnded.load(ordering: .relaxed) else { return caller }
        throw APIError(.unauthenticated, "the certificate or session is no longer valid")
      }
    }
    return try await handler(request, context)
  }

  /// Waits until this node hosts the given version of a resource, and throws after a timeout. Resources and requests
  /// come on different streams, so a request can arrive first.
  private func untilStored(_ wanted: ResourceVersion) async throws {
    @Sendable func isStored() async throws -> Bool {
      guard let found = try await store.find(wanted.key), found.metadata.uid == wanted.uid else { return false }
      return found.metadata.generation >= wanted.generation && membership.hosts(found)
    }
    if try await isStored() { return }
    let filter = ChangeFilter(kind: wanted.key.kind, owner: wanted.key.owner, name: wanted.key.name)
    guard try await withTimeout(Self.patience, { try await self.store.wait(on: filter, until: isStored) }) != nil else {
      throw APIError(
        .unavailable,
        "\(wanted.key.kind.lowercased()) \(wanted.key.name) has not arrived on node \(membership.node ?? "")",
        retryAfterSeconds: 1)
    }
  }

  /// Writes a response to the stream, and returns whether the stream is still open for another request.
  private func write(_ response: HTTPResponse, to stream: any Tunnel, _ loop: EventLoop) async throws -> Bool {
    let head = RelayedHead(response)
    let line = head.line
    switch response.body {
    case .none: try await stream.write(line)
    case .bytes(let bytes): try await stream.write(line + bytes)
    case .stream(_, let produce):
      try await stream.write(line)
      try await produce(HTTPBodyWriter { if !$0.isEmpty { try await stream.write($0) } })
    case .file(let file, let offset, let length):
      try await stream.write(line)
      for start in stride(from: offset, to: offset + length, by: 64 << 10) {
        var piece = [UInt8](repeating: 0, count: Int(min(64 << 10, offset + length - start)))
        guard pread(file.descriptor, &piece, piece.count, off_t(start)) == piece.count else {
          throw APIError(.internal, "the file was truncated while it was sent")
        }
        try await stream.write(piece)
      }
    case .upgrade(let makeHandler):
      try await stream.write(line)
      let near = ByteStream(on: loop)
      _ = try await loop.run {
        try Connection.pair(on: loop, options: TCPStream.options, near: near.handler(of:), far: makeHandler)
      }
      await near.carry(over: stream, isClient: false)
      return false
    }
    if !head.isShort { await stream.endOutput() }
    return head.isShort
  }
}

/// A flag that is set when the caller of a relayed request is no longer admitted.
private final class RelayedSession: Sendable { let hasEnded = Atomic(false) }
