import Gateway
import Glibc
import HTTP
import HTTPServer
import Logging
import Model
import Node

/// A request for files of a workload as a tar archive, or to unpack one there. The daemon only passes the archive on:
/// ``FileCopy`` reads and writes it inside.
public struct CopyRequest: Sendable {
  /// What must be started in the workload.
  public let process: ProcessConfiguration
  private let request: HTTPRequest

  public init(_ request: HTTPRequest) throws {
    let copy: FileCopy
    if request.method == .put {
      try request.checkQuery(["path", "user", "name", "keepOwners"])
      let name = request.query("name").first
      if let name, ["", ".", ".."].contains(name) || name.utf8.contains(UInt8(ascii: "/")) || name.utf8.contains(0) {
        throw APIError.invalid("name", "is not the name of a file")
      }
      copy = .write(try Self.path(request), name: name, keepsOwners: try request.queryFlag("keepOwners"))
    } else {
      try request.checkQuery(["path", "user", "followLink"])
      try request.requireAccept("application/x-tar")
      copy = .read(try Self.path(request), followsLink: try request.queryFlag("followLink"))
    }
    self.request = request
    process = copy.process(user: request.query("user").first)
  }

  /// - Parameters:
  ///   - session: of ``process``.
  ///   - held: kept for as long as the copying lasts.
  public func response(_ session: any CommandSession, holding held: (any Sendable)? = nil) async throws -> HTTPResponse
  {
    let run = CopyRun(session, holding: held)
    return try await request.method == .put ? write(run) : read(run)
  }

  private func read(_ run: CopyRun) async throws -> HTTPResponse {
    // A failure before the first byte has a status of its own.
    let first = try await run.next()
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      if let first { try await writer.write(first) }
      do { while let piece = try await run.next() { try await writer.write(piece) } } catch let error as APIError {
        Logger("cells").warning("copying files ended early", ["error": .init(error)])
        throw error
      }
    }
    return HTTPResponse(headers: ["content-type": "application/x-tar"], body: body)
  }

  private func write(_ run: CopyRun) async throws -> HTTPResponse {
    pieces: for try await piece in request.body {
      // Content of a request within this process comes in one piece, which may be too long for one message.
      for start in stride(from: 0, to: piece.count, by: 64 << 10) {
        guard await run.write(Array(piece[start...].prefix(64 << 10))) else { break pieces }
      }
    }
    await run.session.closeInput()
    while try await run.next() != nil {}
    return HTTPResponse(status: .noContent)
  }

  private static func path(_ request: HTTPRequest) throws(APIError) -> String {
    guard let path = request.query("path").first, (1..<4096).contains(path.utf8.count), !path.utf8.contains(0) else {
      throw .invalid("path", "is missing or not valid", accepted: "a path in the cell of up to 4095 bytes")
    }
    return path
  }
}

/// The program of a ``FileCopy``, which is killed when nobody reads it any more.
private actor CopyRun {
  nonisolated let session: any CommandSession
  private let held: (any Sendable)?
  private var message: [UInt8] = []
  private var hasEnded = false

  init(_ session: any CommandSession, holding held: (any Sendable)?) {
    self.session = session
    self.held = held
  }

  deinit { if !hasEnded { Self.abandon(session) } }

  /// At the end of its input it removes the file that is incomplete; but the cell may have stopped it.
  private static func abandon(_ session: any CommandSession) {
    Task {
      await session.closeInput()
      try await Task.sleep(for: .seconds(2))
      // Fails when it has ended.
      try await session.kill()
    }
  }

  private func whileWanted<Value: Sendable>(_ wait: () async -> Value) async -> Value {
    await withTaskCancellationHandler(operation: wait) { [session] in Self.abandon(session) }
  }

  /// - Returns: false if it has ended; ``next()`` says why.
  func write(_ bytes: [UInt8]) async -> Bool { await whileWanted { (try? await session.write(bytes)) != nil } }

  /// The next output; `nil` after its success.
  func next() async throws(APIError) -> [UInt8]? {
    while let piece = await whileWanted({ await session.read() }) {
      switch piece {
      case .output(let bytes): return bytes
      case .errors(let bytes): message = Array((message + bytes).suffix(1000))
      }
    }
    let exit = await whileWanted { await session.waitForExit() }
    hasEnded = true
    guard case .code(let number) = exit else { throw APIError(.unavailable, "copying in the cell ended: \(exit)") }
    let code: APIError.Code
    switch Int32(number) {
    case 0: return nil
    case ENOENT: code = .notFound
    case EINVAL: code = .invalid
    case ENOSPC, EDQUOT: code = .tooLarge
    default: code = .failedPrecondition
    }
    throw APIError(code, "in the cell: \(String(decoding: message, as: UTF8.self))")
  }
}
