import Archive
import Client
import Compression
import Glibc
import HTTPClient
import Model
import Synchronization
import System

/// Tar archives on their way to or from the daemon, with the progress on a terminal.
package final class Transfer: Sendable {
  package typealias Sink = @Sendable ([UInt8]) async throws -> Void

  private static let pieceBytes = 256 << 10
  private let client: APIClient
  private let path: String
  private let progress = Mutex((bytes: Int64(0), shownAt: ContinuousClock.now))
  private let failure = Mutex<(any Error)?>(nil)

  /// - Parameter path: of the route, with the query.
  package init(_ path: String, _ client: APIClient) { (self.path, self.client) = (path, client) }

  deinit { show("") }

  private func count(_ piece: [UInt8]) {
    progress.withLock {
      $0.bytes += Int64(piece.count)
      guard .now - $0.shownAt > .milliseconds(200) else { return }
      $0.shownAt = .now
      show("\(Readable.bytes($0.bytes)) copied")
    }
  }

  private func show(_ text: String) {
    // Only a decoration.
    if isatty(STDERR_FILENO) == 1 { try? Output.write(Array("\r\(text)\u{1B}[K".utf8), to: STDERR_FILENO) }
  }

  /// - Parameter consume: gets a function that gives the next bytes, or `nil` at the end.
  package func download(_ consume: (@escaping @Sendable () async throws -> [UInt8]?) async throws -> Void) async throws
  {
    let body = try await client.open("GET", path, headers: ["accept": "application/x-tar"]).body
    try await consume { [self] in
      var pieces = body.makeAsyncIterator()
      do {
        guard let piece = try await pieces.next() else { return nil }
        count(piece)
        return piece
      } catch {
        throw APIError(.unavailable, "the archive is incomplete (\(error)); the daemon's log may say why")
      }
    }
  }

  package func upload(_ produce: @escaping @Sendable (@escaping Sink) async throws -> Void) async throws {
    let body = HTTPClient.RequestBody.stream(length: nil) { [self] writer in
      do {
        try await produce { piece in
          try await writer.write(piece)
          self.count(piece)
        }
      } catch {
        // The client would report it as a fault of the connection.
        if !(error is HTTPClientError) { failure.withLock { $0 = error } }
        throw error
      }
    }
    do {
      _ = try await client.open("PUT", path, headers: ["content-type": "application/x-tar"], content: body)
    } catch { throw failure.withLock { $0 } ?? error }
  }

  /// Sends an archive, which may be compressed with gzip or zstd.
  ///
  /// - Parameter file: `-`: standard input.
  func upload(file: String) async throws {
    let input = file == "-" ? STDIN_FILENO : try FileDescriptor.open(file).release()
    defer { close(input) }
    try await upload { sink in
      var piece = try await Self.read(input, file)
      let decompressor = Decompressor(Decompressor.Format(signature: piece))
      while !piece.isEmpty {
        var rest = piece[...]
        while let plain = try Self.decompress(&rest, decompressor, file) { try await sink(plain) }
        piece = try await Self.read(input, file)
      }
      guard decompressor.isComplete else { throw APIError(.invalid, "\(file) ends early") }
    }
  }

  /// A whole piece, except at the end.
  private static func read(_ input: Int32, _ file: String) async throws -> [UInt8] {
    try await Thread.run(name: "aether-read") {
      Result { try FileDescriptor(owning: dup(input)).readAll(limit: pieceBytes) }
    }.mapError { APIError(.invalid, "\(file): \($0)") }.get()
  }

  /// - Returns: `nil` when `input` gives nothing more.
  private static func decompress(
    _ input: inout ArraySlice<UInt8>, _ decompressor: Decompressor, _ file: String
  ) throws(APIError) -> [UInt8]? {
    let before = decompressor.offset
    do {
      let output = try [UInt8](unsafeUninitializedCapacity: pieceBytes) { buffer, count in
        count = try input.withUnsafeBytes { bytes in
          var bytes = bytes
          return try decompressor.decompress(&bytes, into: UnsafeMutableRawBufferPointer(buffer))
        }
      }
      input = input.dropFirst(decompressor.offset - before)
      return output.isEmpty ? nil : output
    } catch { throw APIError(.invalid, "\(file) is damaged: \(error)") }
  }

  /// Writes the archive as it is, or compressed with zstd.
  func download(to output: Int32, compresses: Bool = false) async throws {
    guard isatty(output) == 0 else { throw APIError(.invalid, "an archive is not written to a terminal; redirect it") }
    try await download { next in
      let compressor = compresses ? ZstdCompressor() : nil
      while let piece = try await next() { try Output.write(compressor?.compress(piece) ?? piece, to: output) }
      if let compressor { try Output.write(compressor.compress([], isLast: true), to: output) }
    }
  }

  /// Reports faults of this machine's files and of archives as the user's.
  static func explaining(_ work: () async throws -> Void) async throws {
    do { try await work() } catch let error where error is SystemError || error is TarError {
      throw APIError(.invalid, "\(error)")
    }
  }
}
