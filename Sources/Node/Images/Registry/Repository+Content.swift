import HTTPClient
import JSON

extension Repository {
  private static let manifestHeaders: HTTPClient.Headers = ["Accept": Manifest.mediaTypes.joined(separator: ", ")]

  /// Returns the current digest of a tag without fetching the manifest, or `nil` if the registry does not tell.
  func digest(of tag: String) async throws(ImageError) -> String? {
    do throws(ImageError) {
      return try await retrying { () throws(Fault) in
        try await send("HEAD", address("manifests/\(tag)"), headers: Self.manifestHeaders)
          .response.headers["Docker-Content-Digest"]
      }
    } catch {
      // Only the response to GET has the reason.
      guard error.kind == .unauthorized else { throw error }
      return nil
    }
  }

  /// Fetches a manifest, and returns it with its digest.
  ///
  /// - Parameter reference: A tag, or a digest that the manifest is verified against.
  func manifest(_ reference: String) async throws(ImageError) -> (bytes: [UInt8], digest: String) {
    let bytes = try await read(
      "manifests/\(reference)", "manifest", sizeMax: Limits.manifestBytesMax, headers: Self.manifestHeaders)
    let digest = JSON.digest(bytes)
    if ImageReference.isDigest(reference), digest != reference {
      throw ImageError(.refused, "the registry returned the manifest \(digest) instead of \(reference)")
    }
    return (bytes, digest)
  }

  /// Fetches a small blob, such as an image's configuration, and verifies its digest.
  func document(_ descriptor: Descriptor) async throws(ImageError) -> [UInt8] {
    let bytes = try await read("blobs/\(descriptor.digest)", "configuration", sizeMax: Limits.configurationBytesMax)
    guard JSON.digest(bytes) == descriptor.digest else {
      throw ImageError(.refused, "the registry returned content that does not match \(descriptor.digest)")
    }
    return bytes
  }

  /// Fetches a path of the repository into memory, with retries.
  ///
  /// - Parameter part: What is fetched, for error messages.
  private func read(
    _ target: String, _ part: String, sizeMax: Int, headers: HTTPClient.Headers = [:]
  ) async throws(ImageError) -> [UInt8] {
    try await retrying { () throws(Fault) in
      let response = try await send("GET", address(target), headers: headers).response
      do throws(HTTPClientError) { return try await response.body.collect(sizeMax: sizeMax) } catch {
        guard error.kind == .responseTooLarge else { throw Fault(error).about(part) }
        throw Fault(ImageError(.refused, "the \(part) is longer than \(sizeMax) bytes"))
      }
    }
  }

  /// Downloads a blob piece by piece, and resumes after a broken connection.
  ///
  /// - Parameter receive: Receives each piece, but no more bytes in total than the manifest states.
  func download(
    _ descriptor: Descriptor, _ receive: (ArraySlice<UInt8>) async throws(ImageError) -> Void
  ) async throws(ImageError) {
    var received = 0
    try await retrying(position: { received }) { () throws(Fault) in
      var headers = HTTPClient.Headers()
      if received > 0 { headers.add("Range", "bytes=\(received)-") }
      let response = try await send("GET", address("blobs/\(descriptor.digest)"), headers: headers).response
      // A server without ranges starts from the beginning.
      var repeated = response.status == 206 ? 0 : received
      var failure: HTTPClientError?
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
          throw Fault(
            ImageError(
              .refused, "the registry returned more than the \(descriptor.size) bytes that the manifest states"))
        }
        do throws(ImageError) { try await receive(new) } catch { throw Fault(error) }
      }
      if received == descriptor.size { return }
      throw Fault(
        failure
          ?? HTTPClientError(.connectionLost, "the connection ended after \(received) of \(descriptor.size) bytes"))
    }
  }
}
