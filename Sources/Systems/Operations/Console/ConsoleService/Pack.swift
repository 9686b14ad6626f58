import Compression
import HTTP
import HTTPServer
import JSON
import Synchronization

/// A bundle of compressed static files, as scripts/building/pack-console writes it, and the HTTP responses that serve
/// them.
final class Pack: Sendable {
  private static let pieceBytes = 64 << 10

  private let read: @Sendable (Range<Int>) -> [UInt8]
  /// The pack's first line, which gives each file's hash, size and the position of each encoding.
  private let index: JSON
  private let indexBytes: Int
  /// The files that have been decompressed for clients that accept no compression. The cache is bounded by the pack's
  /// contents.
  private let unpacked = Mutex<[String: [UInt8]]>([:])

  private init(firstLine: [UInt8], read: @escaping @Sendable (Range<Int>) -> [UInt8]) {
    self.read = read
    index = (try? JSON.parse(firstLine)) ?? [:]
    indexBytes = firstLine.count + 1
  }

  convenience init(_ bytes: [UInt8]) {
    self.init(firstLine: Array(bytes.prefix { $0 != UInt8(ascii: "\n") })) { Array(bytes[$0]) }
  }

  /// - Parameter embedded: Returns the bytes that are embedded in the executable, and sets their count.
  convenience init(embedded: @escaping @Sendable (UnsafeMutablePointer<Int>) -> UnsafePointer<UInt8>) {
    @Sendable func bytes() -> UnsafeBufferPointer<UInt8> {
      var size = 0
      let start = embedded(&size)
      return UnsafeBufferPointer(start: start, count: size)
    }
    self.init(firstLine: Array(bytes().prefix { $0 != UInt8(ascii: "\n") })) { Array(bytes()[$0]) }
  }

  func contains(_ path: String) -> Bool { index[path] != nil }

  /// Returns the response for a file in the best encoding that the client accepts, or `nil` if there is no such file.
  func file(_ path: String, _ request: HTTPRequestHead) -> HTTPResponse? {
    guard let entry = index[path] else { return nil }
    let coding = ["br", "gzip"].first { entry[$0] != nil && Pack.accepts($0, request) }
    let tag = "\"\(entry["hash"].text)-\(coding ?? "identity")\""
    var headers: HTTPHeaders = ["etag": tag, "vary": "accept-encoding"]
    if request.headers.contains("if-none-match", token: tag) {
      return HTTPResponse(status: .notModified, headers: headers)
    }
    headers.set("content-type", ContentType.of(path))
    if let coding {
      headers.set("content-encoding", coding)
      return HTTPResponse(headers: headers, body: Pack.body(of: byteRange(entry[coding]), read))
    }
    let cached = unpacked.withLock { $0[path] }
    guard
      let content = cached
        ?? (try? Compression.unpack(read(byteRange(entry["gzip"])), from: .gzip, size: Int(entry["size"].whole)))
    else { return nil }
    unpacked.withLock { $0[path] = content }
    return HTTPResponse(headers: headers, body: Pack.body(of: content.indices) { Array(content[$0]) })
  }

  /// Converts an `[offset, length]` pair from the index to a range in the pack.
  private func byteRange(_ offsetAndLength: JSON?) -> Range<Int> {
    let start = indexBytes + Int(offsetAndLength.items.first.whole)
    return start..<start + Int(offsetAndLength.items.last.whole)
  }

  /// Returns a body that is streamed in pieces, so that a client that does not read holds little memory.
  private static func body(of range: Range<Int>, _ read: @escaping @Sendable (Range<Int>) -> [UInt8])
    -> HTTPResponse.Body
  {
    .stream(length: range.count) { writer in
      for start in stride(from: range.lowerBound, to: range.upperBound, by: pieceBytes) {
        try await writer.write(read(start..<min(start + pieceBytes, range.upperBound)))
      }
    }
  }

  /// Returns whether the request accepts a content coding. A weight of 0 refuses it (RFC 9110 section 12.5.3).
  private static func accepts(_ coding: String, _ request: HTTPRequestHead) -> Bool {
    request.headers.values(of: "accept-encoding").flatMap { $0.split(separator: ",") }.contains { offer in
      let parts = offer.lowercased().split { $0 == ";" || $0 == " " || $0 == "\t" }
      return parts.first == coding[...] && !parts.contains { $0.hasPrefix("q=") && Double($0.dropFirst(2)) == 0 }
    }
  }
}
