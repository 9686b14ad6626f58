import HTTP
import HTTPClient
import JSON

extension Repository {
  /// Throws if the login may not push, so that this is found out before any layer is packed.
  func requirePushAccess() async throws(ImageError) {
    let upload = try await retrying { () throws(Fault) in try await beginUpload() }
    // A registry that cannot cancel uploads lets them expire.
    _ = try? await send("DELETE", upload)
  }

  /// Starts an upload, and returns the URL to send the blob to.
  private func beginUpload() async throws(Fault) -> AbsoluteURL {
    let (response, source) = try await send("POST", address("blobs/uploads/"))
    _ = try? await response.body.collect(sizeMax: 64 << 10)
    return try location(in: response, from: source)
  }

  private func has(blob digest: String) async throws(Fault) -> Bool {
    do throws(Fault) {
      _ = try await send("HEAD", address("blobs/\(digest)"))
      return true
    } catch {
      // A login may be allowed to write but not to read. Other permanent faults recur in the upload, which reports
      // their reason.
      guard !error.isBrief, !error.isOutage, error.error.kind != .cancelled else { throw error }
      return false
    }
  }

  /// Uploads a blob unless the registry has it. It uses a single request, since not all registries accept chunks, and
  /// starts again after a broken connection.
  ///
  /// - Parameter position: Returns the most bytes that any attempt has sent.
  func upload(
    blob digest: String, _ body: HTTPClient.RequestBody, position: () -> Int = { 0 }
  ) async throws(ImageError) {
    try await retrying(position: position) { () throws(Fault) in
      if try await has(blob: digest) { return }
      var upload = try await beginUpload()
      upload.appendToQuery("digest=" + PercentCoding.encode(digest))
      _ = try await send("PUT", upload, headers: ["Content-Type": "application/octet-stream"], body: body)
    }
  }

  /// Uploads a manifest under a tag. The registry must already have the blobs that it refers to.
  func upload(manifest bytes: [UInt8], tag: String) async throws(ImageError) {
    try await retrying { () throws(Fault) in
      _ = try await send(
        "PUT", address("manifests/\(tag)"), headers: ["Content-Type": Manifest.imageType], body: .bytes(bytes))
    }
  }
}
