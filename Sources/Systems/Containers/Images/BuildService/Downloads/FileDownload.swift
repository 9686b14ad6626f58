import Archive
import Bytes
import Crypto
import Dialer
import Glibc
import HTTP
import HTTPClient
import Images
import Model
import System

/// Downloads the file at an HTTP or HTTPS URL.
struct FileDownload: Sendable {
  private static let redirectsMax = 10

  let address: AbsoluteURL
  /// The value of the `Authorization` header. It is sent only to the origin of `address`.
  let authorization: String?
  /// Whether a checksum will verify the contents, in which case a redirect may lead from HTTPS to HTTP.
  let isVerified: Bool
  let bytesMax: Int
  let policy: DownloadPolicy

  /// Creates the file with mode 600. Its modification time is that of `Last-Modified`, or else the start of 1970.
  ///
  /// - Returns: The digest of the file.
  func save(as path: String) async throws -> String {
    let client = try HTTPClient()
    defer { client.close() }
    let response = try await response(client)
    let tooLarge = APIError(.tooLarge, "it is larger than \(bytesMax >> 30) GiB")
    guard response.headers["Content-Length"].flatMap({ Int($0) }) ?? 0 <= bytesMax else { throw tooLarge }
    let file = try HashedFile(path)
    var count = 0
    for try await piece in response.body {
      count += piece.count
      guard count <= bytesMax else { throw tooLarge }
      try await file.write(piece)
    }
    return try await file.finish(seconds: response.headers["Last-Modified"].flatMap(HTTPDate.parse) ?? 0)
  }

  /// Returns the successful response. Redirects are followed here and not by libcurl, since each target must pass the
  /// policy.
  private func response(_ client: HTTPClient) async throws -> HTTPClient.Response {
    var current = address
    for _ in 0...Self.redirectsMax {
      let response = try await client.send(try await request(current))
      if response.isSuccess { return response }
      guard [301, 302, 303, 307, 308].contains(response.status), let location = response.headers["Location"] else {
        throw APIError(.failedPrecondition, "\(current.authority) answers with status \(response.status)")
      }
      guard let next = AbsoluteURL(requestURL: location, relativeTo: current) else {
        throw APIError(
          .failedPrecondition, "\(current.authority) redirects to something other than an HTTP or HTTPS URL")
      }
      guard next.isHTTPS || !current.isHTTPS || isVerified else {
        throw APIError(.failedPrecondition, "\(current.authority) redirects from HTTPS to HTTP, which needs --checksum")
      }
      current = next
    }
    throw APIError(.failedPrecondition, "there are more than \(Self.redirectsMax) redirects")
  }

  private func request(_ target: AbsoluteURL) async throws(APIError) -> HTTPClient.Request {
    guard let (host, port) = Dialer.split(target.authority, standard: target.isHTTPS ? 443 : 80) else {
      throw APIError(.invalid, "\(String(showing: target.authority.utf8)) is not a host with an optional port")
    }
    // With HTTP/2, libcurl would buffer in memory whatever a slow disk has not written yet.
    var options = HTTPClient.Options(
      tls: HTTPClient.TLS(authority: Dialer.shared.authorities.map(HTTPClient.PEM.file)), version: .http1,
      minimumRate: HTTPClient.Rate(bytesPerSecond: 1, over: .seconds(60)))
    try await policy.route(to: host, port: port).lead(&options, to: host, port: port)
    var headers = HTTPClient.Headers()
    if let authorization, target.hasSameOrigin(as: address) { headers.add("Authorization", authorization) }
    return HTTPClient.Request("GET", target.encoded, headers: headers, options: options)
  }
}

extension AbsoluteURL {
  /// The URL with spaces, control characters and non-ASCII characters percent-encoded.
  var encoded: String { PercentCoding.encodeAllButVisibleASCII(description) }
}

/// Writes a file and computes its SHA-256 digest. It runs on a queue of its own, which may block on the disk.
private actor HashedFile {
  private let path: String
  private let file: FileDescriptor
  private var digest: Digest? = Digest()
  private nonisolated let executor = QueueExecutor("aether.download")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ path: String) throws(SystemError) {
    file = try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
    self.path = path
  }

  func write(_ bytes: [UInt8]) throws(SystemError) {
    try file.writeAll(bytes)
    digest?.update(bytes)
  }

  /// Sets the file's times to `seconds` since 1970, and returns its digest.
  func finish(seconds: Int) throws(SystemError) -> String {
    let time = timespec(tv_sec: max(0, seconds), tv_nsec: 0)
    guard futimens(file.raw, [time, time]) == 0 else { throw SystemError("set the time of", path, errno: errno) }
    return "sha256:" + Hex.encode(digest.take()?.finish() ?? [])
  }
}
