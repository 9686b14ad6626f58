import Bytes
import Crypto
import HTTPClient
import JSON

extension Repository {
  private static let manifestHeaders: HTTPClient.Headers = {
    var headers = HTTPClient.Headers()
    headers.add("Accept", Manifest.mediaTypes.joined(separator: ", "))
    return headers
  }()

  /// What a connection must bring so that tries are counted anew after it: each try of a large layer may break.
  private static let progressMin = 1 << 20

  /// The digest that a tag has now, without the manifest; `nil` if the registry does not tell.
  func digest(of tag: String) async throws(ImageError) -> String? {
    try await send("manifests/\(tag)", method: "HEAD", headers: Self.manifestHeaders).headers["Docker-Content-Digest"]
  }

  /// - Parameter reference: a tag or a digest, which is verified.
  func manifest(_ reference: String) async throws(ImageError) -> (bytes: [UInt8], digest: String) {
    let response = try await send("manifests/\(reference)", headers: Self.manifestHeaders)
    let bytes = try await collect(response, "manifest", sizeMax: Limits.manifestBytesMax)
    let digest = JSON.digest(bytes)
    if ImageReference.isDigest(reference), digest != reference {
      throw ImageError(.refused, "the registry returned the manifest \(digest) instead of \(reference)")
    }
    return (bytes, digest)
  }

  /// A small part of an image, verified.
  func document(_ descriptor: Descriptor) async throws(ImageError) -> [UInt8] {
    let response = try await send("blobs/\(descriptor.digest)")
    let bytes = try await collect(response, "configuration", sizeMax: Limits.configurationBytesMax)
    guard JSON.digest(bytes) == descriptor.digest else {
      throw ImageError(.refused, "the registry returned content that does not match \(descriptor.digest)")
    }
    return bytes
  }

  private func collect(
    _ response: HTTPClient.Response, _ part: String, sizeMax: Int
  ) async throws(ImageError) -> [UInt8] {
    do throws(HTTPClientError) {
      return try await response.body.collect(sizeMax: sizeMax)
    } catch {
      if error.kind == .responseTooLarge { throw ImageError(.refused, "the \(part) is longer than \(sizeMax) bytes") }
      throw ImageError(error).about(part)
    }
  }

  /// Downloads a part of an image piece by piece. After a broken connection it goes on where it was.
  ///
  /// - Parameter receive: is not called for more than the size that the manifest states.
  func download(
    _ descriptor: Descriptor, _ receive: (ArraySlice<UInt8>) async throws(ImageError) -> Void
  ) async throws(ImageError) {
    var received = 0
    var tries = 0
    while true {
      let start = received
      var headers = HTTPClient.Headers()
      if received > 0 { headers.add("Range", "bytes=\(received)-") }
      let response = try await send("blobs/\(descriptor.digest)", headers: headers)
      // A server without ranges starts from the beginning.
      var repeated = response.status == 206 ? 0 : received
      var failure = HTTPClientError(
        .connectionLost, "the connection ended after \(received) of \(descriptor.size) bytes")
      var pieces = response.body.makeAsyncIterator()
      while true {
        let piece: [UInt8]?
        do throws(HTTPClientError) { piece = try await pieces.next() } catch {
          failure = error
          break
        }
        guard let piece else { break }
        let new = piece.dropFirst(repeated)
        repeated -= piece.count - new.count
        if new.isEmpty { continue }
        received += new.count
        guard received <= descriptor.size else {
          throw ImageError(
            .refused, "the registry returned more than the \(descriptor.size) bytes that the manifest states")
        }
        try await receive(new)
      }
      if received == descriptor.size { return }
      tries = received - start > Self.progressMin ? 1 : tries + 1
      guard failure.kind != .cancelled, tries < Self.triesMax else { throw ImageError(failure) }
      try await pause(tries)
    }
  }
}
