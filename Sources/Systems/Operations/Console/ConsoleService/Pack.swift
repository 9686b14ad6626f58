import Compression
import HTTP
import HTTPServer
import JSON
import Synchronization

/// A bundle of compressed static files, as scripts/building/pack-console writes it, and the HTTP responses that serve
/// them.
final class Pack: Sendable {
  /// The description of one file in the pack's first line.
  private struct Entry {
    let hash: String
    /// The size of the file before compression, in bytes.
    let size: Int
    /// The positions of the compressed forms in the pack. Brotli is left out for files that hardly shrink.
    let gzip: Range<Int>
    let brotli: Range<Int>?

    /// - Parameter contents: The part of the pack after its first line.
    init?(_ json: JSON, contents: Range<Int>) {
      guard let hash = json["hash"]?.stringValue, let size = json["size"]?.integerValue, size >= 0,
        let gzip = Self.range(json["gzip"], in: contents)
      else { return nil }
      self.hash = hash
      self.size = Int(size)
      self.gzip = gzip
      brotli = Self.range(json["br"], in: contents)
    }

    /// Converts an `[offset, length]` pair to a range in the pack. Returns `nil` unless it lies within `contents`.
    private static func range(_ json: JSON?, in contents: Range<Int>) -> Range<Int>? {
      guard let pair = json?.arrayValue, pair.count == 2, let offset = pair[0].integerValue,
        let length = pair[1].integerValue, offset >= 0, length >= 0, length <= Int64(contents.count) - offset
      else { return nil }
      let start = contents.lowerBound + Int(offset)
      return start..<start + Int(length)
    }
  }

  private static let pieceBytes = 64 << 10

  private let read: @Sendable (Range<Int>) -> [UInt8]
  /// The files by path. An entry that cannot be decoded is left out.
  private let index: [String: Entry]
  /// The files that have been decompressed for clients that accept no compression. The cache is bounded by the pack's
  /// contents.
  private let unpacked = Mutex<[String: [UInt8]]>([:])

  private init(firstLine: [UInt8], byteCount: Int, read: @escaping @Sendable (Range<Int>) -> [UInt8]) {
    self.read = read
    let contents = min(firstLine.count + 1, byteCount)..<byteCount
    let members = (try? JSON.parse(firstLine))?.objectValue?.members ?? []
    index = members.reduce(into: [:]) { $0[$1.name] = Entry($1.value, contents: contents) }
  }

  convenience init(_ bytes: [UInt8]) {
    let firstLine = Array(bytes.prefix { $0 != UInt8(ascii: "\n") })
    self.init(firstLine: firstLine, byteCount: bytes.count) { Array(bytes[$0]) }
  }

  /// - Parameter embedded: Returns the bytes that are embedded in the executable, and sets their count.
  convenience init(embedded: @escaping @Sendable (UnsafeMutablePointer<Int>) -> UnsafePointer<UInt8>) {
    @Sendable func bytes() -> UnsafeBufferPointer<UInt8> {
      var size = 0
      let start = embedded(&size)
      return UnsafeBufferPointer(start: start, count: size)
    }
    let firstLine = Array(bytes().prefix { $0 != UInt8(ascii: "\n") })
    self.init(firstLine: firstLine, byteCount: bytes().count) { Array(bytes()[$0]) }
  }

  func contains(_ path: String) -> Bool { index[path] != nil }

  /// Returns the response for a file in the best encoding that the client accepts, or `nil` if there is no such file.
  func file(_ path: String, _ request: HTTPRequestHead) -> HTTPResponse? {
    guard let entry = index[path] else { return nil }
    var form: (coding: String, range: Range<Int>)?
    if let brotli = entry.brotli, Pack.accepts("br", request) {
      form = ("br", brotli)
    } else if Pack.accepts("gzip", request) {
      form = ("gzip", entry.gzip)
    }
    let tag = "\"\(entry.hash)-\(form?.coding ?? "identity")\""
    var headers: HTTPHeaders = ["etag": tag, "vary": "accept-encoding"]
    if request.headers.contains("if-none-match", token: tag) {
      return HTTPResponse(status: .notModified, headers: headers)
    }
    headers.set("content-type", ContentType.of(path))
    if let form {
      headers.set("content-encoding", form.coding)
      return HTTPResponse(headers: headers, body: Pack.body(of: form.range, read))
    }
    let cached = unpacked.withLock { $0[path] }
    guard let content = cached ?? (try? Compression.unpack(read(entry.gzip), from: .gzip, size: entry.size)) else {
      return nil
    }
    unpacked.withLock { $0[path] = content }
    return HTTPResponse(headers: headers, body: Pack.body(of: content.indices) { Array(content[$0]) })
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
