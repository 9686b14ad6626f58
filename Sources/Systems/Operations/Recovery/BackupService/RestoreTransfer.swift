import Archive
import Async
import BackupFormat
import ClusterAPI
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Store
import System
import TarStreams

/// Restores one node's data onto another. The leader downloads it and sends the files, so that no worker ever gets the
/// password of another node's repository.
///
/// The content of the request is one line of JSON with the item and its resource, followed by a tar archive.
struct RestoreTransfer: Sendable {
  /// The one piece of the archive that waits between the thread that writes it and the request that sends it.
  private enum Slot: Sendable {
    case empty
    case piece([UInt8])
    case ended
    /// One of the two sides has failed.
    case broken
  }

  private static let path = "/node/backup-receive"
  private static let headerBytesMax = 8 << 20

  let restores: NodeRestores
  let workFolder: String

  // MARK: On the leader

  /// Downloads an item and has another node put it into its place. Returns that node's result.
  func send(
    _ request: FetchRequest, to node: String, _ gateway: Gateway, _ report: @escaping NodeCall.ProgressHandler
  ) async throws -> JSON {
    guard let relay = gateway.relay else { throw APIError(.failedPrecondition, "this host is not in a cluster") }
    let work = "\(workFolder)/transfer-\(StoreOptions.randomUID())"
    let output = work + "/data"
    try Files.makeDirectories(output, mode: 0o700)
    defer { try? Files.removeTree(work) }
    let resource = try await NodeRestores.leavingRoom(on: work) {
      try await restores.download(request, into: output, report)
    }
    report("sending it to node " + node)
    let header = request.item.added(to: [:]).with(["resource": resource?.json])
    let slot = Monitor(Slot.piece(header.bytes() + [UInt8(ascii: "\n")]))
    async let archiving: Void = Self.archive(output, into: slot, report)
    // The archive's thread must not wait for a request that has ended.
    defer { slot.update { $0 = .broken } }
    let head = HTTPRequestHead(method: .post, path: Self.path, headers: ["content-type": "application/octet-stream"])
    let response = try await relay.ask(node, HTTPRequest(head: head, body: .init { try await Self.take(from: slot) }))
    guard response.status != .notFound else {
      throw APIError(.failedPrecondition, "node \(node) cannot receive the backups of others; upgrade it")
    }
    let result = try await response.readLines { _ in }
    try await archiving
    return result
  }

  private static func archive(_ folder: String, into slot: Monitor<Slot>, _ report: @escaping NodeCall.ProgressHandler)
    async throws
  {
    do {
      try await TarStream.write { output in
        let onSkip: FolderArchive.SkipHandler = { path, _ in report(Restic.warningPrefix + "cannot send \(path)") }
        try FolderArchive.write(folder, selecting: { _, _, _ in true }, onSkip: onSkip, to: output)
      } to: {
        try await put(.piece($0), into: slot)
      }
      try await put(.ended, into: slot)
    } catch {
      slot.update { $0 = .broken }
      throw error
    }
  }

  private static func put(_ content: Slot, into slot: Monitor<Slot>) async throws {
    try await slot.when { slot -> Bool? in
      if case .broken = slot { throw CancellationError() }
      guard case .empty = slot else { return nil }
      slot = content
      return true
    }
  }

  /// Returns the next piece, or `nil` at the end.
  private static func take(from slot: Monitor<Slot>) async throws -> [UInt8]? {
    let content = try await slot.when { slot -> Slot? in
      switch slot {
      case .empty: return nil
      case .piece: return exchange(&slot, with: .empty)
      case .ended: return slot
      case .broken: throw APIError(.unavailable, "the downloaded files could not be read")
      }
    }
    guard case .piece(let bytes) = content else { return nil }
    return bytes
  }

  // MARK: On the receiving node

  var route: Route {
    Route(.post, Self.path) { request, context in
      let caller = try context.caller()
      guard caller.isRelayed, caller.isAdministrator else {
        throw APIError(.forbidden, "only a control plane may ask for this")
      }
      let content = ContentReader(request.body)
      let header = try JSON.parse(await content.line(bytesMax: Self.headerBytesMax))
      let resource = try header["resource"].map { try Resource(json: $0) }
      let result = try await restores.place(RestoreItem(header)) { output in
        try await withTaskCancellationHandler {
          try await TarStream.read(from: content.next) { try Download.unpack($0, into: output) }
        } onCancel: {
          Task { await content.cancel() }
        }
        return resource
      }
      return HTTPResponse(headers: ["content-type": "application/x-ndjson"], body: .bytes(result.bytes() + [0x0A]))
    }
  }
}

/// Reads a request's content as a first line and the pieces after it.
private actor ContentReader {
  private var pieces: HTTPRequestBody.AsyncIterator
  private var afterLine: [UInt8]?
  private var isCancelled = false

  init(_ body: HTTPRequestBody) { pieces = body.makeAsyncIterator() }

  func line(bytesMax: Int) async throws -> [UInt8] {
    var line: [UInt8] = []
    while line.count < bytesMax, let piece = try await next() {
      guard let end = piece.firstIndex(of: UInt8(ascii: "\n")) else {
        line += piece
        continue
      }
      afterLine = Array(piece[(end + 1)...])
      return line + piece[..<end]
    }
    throw APIError(.invalid, "the content does not begin with a line of JSON")
  }

  @Sendable func next() async throws -> [UInt8]? {
    if isCancelled { throw CancellationError() }
    if let piece = afterLine.take() { return piece }
    // This is safe because only one task at a time asks for the next piece.
    nonisolated(unsafe) var iterator = pieces
    let piece = try await iterator.next()
    pieces = iterator
    return piece
  }

  /// Ends the reading, which happens in tasks that the cancellation of the request does not reach.
  func cancel() { isCancelled = true }
}
