import Archive
import Bytes
import Containerfile
import HTTP
import Images
import JSON
import Model
import Node

/// Runs the instructions `COPY` and `ADD`.
extension Build {
  /// A remote source that has been downloaded.
  private struct FetchedSource: Sendable {
    /// The folder in the workspace that holds the download.
    var folder: String
    var file: LayerFile
    /// The digest of a file, or the commit of a repository.
    var version: String
  }

  /// Returns the step's layer. A remote source with a pinned version is downloaded only if the layer is not cached.
  func copy(_ step: CopyStep, on stage: Stage) async throws -> BuiltLayer {
    let (local, fingerprint) = try await sources(of: step)
    var key = [step.description, .string(fingerprint)]
    var fetched: [Int: FetchedSource] = [:]
    for (index, source) in step.remoteSources.enumerated() {
      if source.pinnedVersion == nil { fetched[index] = try await fetch(source) }
      key.append(.string(source.pinnedVersion ?? fetched[index]?.version ?? ""))
    }
    let layer = try await layer(.array(key), on: stage) {
      var sources = local
      for (index, source) in step.remoteSources.enumerated() {
        let remote = if let downloaded = fetched[index] { downloaded } else { try await fetch(source) }
        fetched[index] = remote
        sources.add(remote.file, of: source)
      }
      return try await Cancellation.run { [sources, workspace, root = root(of: stage)] cancellation in
        var plan = try CopyPlan(over: root, owner: step.owner, mode: step.mode, cancellation)
        try plan.add(step, sources, workspace)
        return try workspace.unpack(write: plan.write)
      }
    }
    for remote in fetched.values { await workspace.remove(remote.folder) }
    return layer
  }

  /// Downloads a source and verifies its checksum. An error names the source.
  private func fetch(_ source: RemoteSource) async throws -> FetchedSource {
    do {
      let fetched = try await download(source)
      guard fetched.version.hasPrefix(source.checksum ?? "") else {
        throw APIError(.failedPrecondition, "its checksum is \(fetched.version), not \(source.checksum ?? "")")
      }
      return fetched
    } catch {
      var failure = APIError(building: error)
      failure.message = "\(String(showing: source.redactedURL.utf8)): \(failure.message)"
      throw failure
    }
  }

  private func download(_ source: RemoteSource) async throws -> FetchedSource {
    guard let address = AbsoluteURL(requestURL: source.url) else { throw APIError(.invalid, "the URL has no host") }
    let policy = try DownloadPolicy(request)
    // A download reaches what a step of the build would, so it needs the same permissions.
    let cell = try await service.cells.admit(request.network, egress: request.egress, by: caller, gateway)
    let authorization = try authorization(for: source, at: address)
    let folder = try workspace.makeFolder()
    try await say("fetching \(String(showing: source.redactedURL.utf8))")
    if let repository = source.repository {
      let checkout = GitCheckout(
        address: address, repository: repository, authorization: authorization,
        proxy: GitProxy(policy, on: service.loop))
      let (files, commit) = try await workspace.withinQuota { [cells = service.cells, report] in
        try await checkout.save(in: folder, cell, cells) { try await report(["output": .string(Base64.encode($0))]) }
      }
      return FetchedSource(folder: folder, file: files, version: commit)
    }
    let download = FileDownload(
      address: address, authorization: authorization, isVerified: source.checksum != nil,
      bytesMax: service.images.bodyBytesMax, policy: policy)
    let digest = try await workspace.withinQuota { try await download.save(as: folder + "/file") }
    guard let file = try LayerFile(layers: [folder]).child("file".utf8) else {
      throw APIError(.internal, "the download is gone")
    }
    return FetchedSource(folder: folder, file: file, version: digest)
  }

  /// Returns the `Authorization` header for a source, from the login in its URL or from the secrets that Docker reads
  /// for it (https://docs.docker.com/build/building/secrets/).
  private func authorization(for source: RemoteSource, at address: AbsoluteURL) throws(APIError) -> String? {
    func secret(_ id: String) throws(APIError) -> String? {
      guard var value = request.secrets[id] else { return nil }
      // A secret that comes from a file usually ends with a line break.
      while value.last == UInt8(ascii: "\n") || value.last == UInt8(ascii: "\r") { value.removeLast() }
      guard value.allSatisfy({ (0x20...0x7E).contains($0) }) else {
        throw APIError(.invalid, "the secret \(id) is not one line of ASCII")
      }
      return value.isEmpty ? nil : String(decoding: value, as: UTF8.self)
    }
    if let login = source.login { return "Basic " + Base64.encode(login) }
    let hosts = [address.authority, String(address.authority.prefix { $0 != ":" })]
    if source.repository == nil {
      for host in hosts {
        if let header = try secret("HTTP_AUTH_HEADER_" + host) { return header }
        if let token = try secret("HTTP_AUTH_TOKEN_" + host) { return "Bearer " + token }
      }
      return nil
    }
    for suffix in hosts.map({ "." + $0 }) + [""] {
      if let header = try secret("GIT_AUTH_HEADER" + suffix) { return header }
      if let token = try secret("GIT_AUTH_TOKEN" + suffix) {
        return "Basic " + Base64.encode("x-access-token:\(token)".utf8)
      }
    }
    return nil
  }
}
