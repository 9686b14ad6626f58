import CConsoleSite
import Compression
import HTTP
import HTTPServer
import JSON
import Model
import Synchronization

/// The console's files: those in the program, or those of a folder.
final class Site: Sendable {
  static let prefix = "/console/"
  private static let pieceBytes = 64 << 10
  private static let headers: HTTPHeaders = [
    "content-security-policy":
      "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'; img-src 'self' blob: data:; object-src 'none'; "
      + "frame-src 'none'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
    "x-content-type-options": "nosniff", "referrer-policy": "same-origin",
    "cross-origin-opener-policy": "same-origin", "cross-origin-resource-policy": "same-origin",
  ]

  private let folder: String?
  /// The first line of the pack: see scripts/pack-console.
  private let index: JSON
  private let indexBytes: Int
  /// For clients that accept no compression; at most the whole site.
  private let unpacked = Mutex<[String: [UInt8]]>([:])

  init(folder: String?) {
    self.folder = folder
    let line = Site.pack.prefix { $0 != 0x0A }
    (index, indexBytes) = ((try? JSON.parse(Array(line))) ?? [:], line.count + 1)
  }

  private static var pack: UnsafeBufferPointer<UInt8> {
    var size = 0
    let start = console_site(&size)
    return UnsafeBufferPointer(start: start, count: size)
  }

  /// - Returns: `nil` for a request that is not about the site.
  func response(to request: HTTPRequestHead) -> HTTPResponse? {
    guard request.method == .get || request.method == .head else { return nil }
    if request.path == "/" || request.path == "/console" {
      return HTTPResponse(status: .found, headers: ["location": Site.prefix], body: .bytes([]))
    }
    guard request.path.hasPrefix(Site.prefix) else { return nil }
    let rest = PercentCoding.decode(request.path.dropFirst(Site.prefix.count))
    var response: HTTPResponse
    if folder == nil, index["index.html"] == nil {
      response = .text(
        "This aetherd was built without its console. Run `make build`, and start it again.\n", status: .notFound)
    } else if let path = rest.map({ $0.isEmpty ? "index.html" : $0 }), let found = file(path, request) {
      response = found
      // The names of assets contain a hash of their content.
      response.headers.set(
        "cache-control", path.hasPrefix("assets/") ? "public, max-age=31536000, immutable" : "no-cache")
    } else {
      response = APIError(.notFound, "the console has no such file").response
    }
    for (name, value) in Site.headers { response.headers.set(name, value) }
    return response
  }

  private func file(_ path: String, _ request: HTTPRequestHead) -> HTTPResponse? {
    if let folder { return try? StaticFiles(root: folder).response(to: request, path: path) }
    guard let entry = index[path] else { return nil }
    let coding = ["br", "gzip"].first { entry[$0] != nil && Site.accepts($0, request) }
    let tag = "\"\(entry["hash"].text)-\(coding ?? "identity")\""
    var headers: HTTPHeaders = ["etag": tag, "vary": "accept-encoding"]
    if request.headers.contains("if-none-match", token: tag) {
      return HTTPResponse(status: .notModified, headers: headers)
    }
    headers.set("content-type", ContentType.of(path))
    if let coding {
      headers.set("content-encoding", coding)
      let place = place(entry[coding])
      return HTTPResponse(headers: headers, body: Site.body(of: place) { Array(Site.pack[$0]) })
    }
    let known = unpacked.withLock { $0[path] }
    guard
      let content = known
        ?? (try? Compression.unpack(Array(Site.pack[place(entry["gzip"])]), from: .gzip, size: Int(entry["size"].whole)))
    else { return nil }
    unpacked.withLock { $0[path] = content }
    return HTTPResponse(headers: headers, body: Site.body(of: content.indices) { Array(content[$0]) })
  }

  private func place(_ offsetAndLength: JSON?) -> Range<Int> {
    let start = indexBytes + Int(offsetAndLength.items.first.whole)
    return start..<start + Int(offsetAndLength.items.last.whole)
  }

  /// In pieces, so that a client that does not read holds little memory.
  private static func body(of range: Range<Int>, _ read: @escaping @Sendable (Range<Int>) -> [UInt8])
    -> HTTPResponse.Body
  {
    .stream(length: range.count) { writer in
      for start in stride(from: range.lowerBound, to: range.upperBound, by: pieceBytes) {
        try await writer.write(read(start..<min(start + pieceBytes, range.upperBound)))
      }
    }
  }

  /// RFC 9110 section 12.5.3: a weight of 0 means no.
  private static func accepts(_ coding: String, _ request: HTTPRequestHead) -> Bool {
    request.headers.values(of: "accept-encoding").flatMap { $0.split(separator: ",") }.contains { offer in
      let parts = offer.lowercased().split { $0 == ";" || $0 == " " || $0 == "\t" }
      return parts.first == coding[...] && !parts.contains { $0.hasPrefix("q=") && Double($0.dropFirst(2)) == 0 }
    }
  }
}
