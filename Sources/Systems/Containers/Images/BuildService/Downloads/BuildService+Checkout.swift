import Archive
import Async
import Containerfile
import Dialer
import Gateway
import HTTP
import Images
import Model
import Node

/// Checks repositories out for other services, with the confinement that builds use.
extension BuildService {
  private static let checkoutTimeout = Duration.seconds(300)
  private static let checkoutBytesMax = 512 << 20
  private static let checkoutFilesMax = 200_000
  private static let outputBytesMax = 4096

  /// Fetches the latest commit of a branch, without its submodules.
  ///
  /// As for image pulls, only administrators reach this node, and others reach private networks only with TLS.
  ///
  /// - Parameters:
  ///   - ref: `HEAD`, or the full name of a branch.
  ///   - authorization: The value of the `Authorization` header.
  ///   - knownCommit: A commit that the caller does not need again.
  /// - Returns: The files, or `nil` if the branch is still at the known commit.
  package func checkOut(
    _ address: AbsoluteURL, ref: String, authorization: String?, unlessAt knownCommit: String?, for caller: Caller,
    _ gateway: Gateway
  ) async throws -> RepositoryFiles? {
    let cell = try await cells.admit(.none, egress: nil, by: caller, gateway)
    let place = try queue.enter(owner: caller.user)
    defer { place.leave() }
    try await place.untilTurn(isAlone: false) {}
    var checkout = GitCheckout(
      address: address, repository: RemoteSource.Repository(ref: ref, hasSubmodules: false),
      authorization: authorization, proxy: GitProxy(DownloadPolicy(Self.scope(of: caller, at: address)), on: loop))
    checkout.knownCommit = knownCommit
    checkout.requiresTLS = address.isHTTPS
    do {
      let workspace = try Workspace(in: images.store, owner: caller.user)
      let folder = try workspace.makeFolder()
      let result = try await workspace.withinQuota { [checkout] in try await save(checkout, in: folder, cell) }
      return result.commit == knownCommit ? nil : RepositoryFiles(result.files, commit: result.commit, in: workspace)
    } catch { throw APIError(building: error) }
  }

  private static func scope(of caller: Caller, at address: AbsoluteURL) -> Dialer.Scope {
    if caller.isAdministrator { return Dialer.Scope(.node) }
    if address.isHTTPS { return Dialer.Scope(.privateNetwork, beyond: "the role admin") }
    return Dialer.Scope(.internet, beyond: "the role admin, or HTTPS for a private network")
  }

  /// Runs Git within the limits of time and size. If it fails, the error has Git's own reason.
  private func save(_ checkout: GitCheckout, in folder: String, _ cell: CellConfiguration) async throws -> (
    files: LayerFile, commit: String
  ) {
    let output = Monitor<[UInt8]>([])
    let result: (files: LayerFile, commit: String) = try await race {
      do {
        return try await checkout.save(in: folder, cell, cells) { bytes in
          output.update { $0 = ($0 + bytes).suffix(Self.outputBytesMax) }
        }
      } catch let error as APIError where error.code == .failedPrecondition {
        // Other lines may be the server's text, and the server may be one that only the node can reach.
        let reason = output.value.split(separator: UInt8(ascii: "\n")).first { $0.starts(with: "fatal: ".utf8) }
        guard let reason else { throw error }
        let text = String(showing: reason.dropFirst("fatal: ".utf8.count))
        let needsLogin = text.hasPrefix("could not read Username")
        throw APIError(error.code, needsLogin ? "the repository does not exist, or needs another login" : text)
      }
    } against: {
      let deadline = ContinuousClock.now + Self.checkoutTimeout
      while .now < deadline {
        try await Task.sleep(for: .milliseconds(500))
        try await Self.checkSize(of: folder)
      }
      throw APIError(.requestTimeout, "git has not finished within \(Self.checkoutTimeout.components.seconds) s")
    }
    try await Self.checkSize(of: folder)
    return result
  }

  private static func checkSize(of folder: String) async throws {
    try await Cancellation.run { cancellation in
      var folders = [LayerFile(layers: [folder])]
      var bytes = 0
      var count = 0
      while let next = folders.popLast() {
        try cancellation.check()
        // Git may still be renaming and removing files.
        let children = (try? next.children()) ?? []
        folders += children.filter { $0.kind == .folder }
        bytes += children.reduce(0) { $0 + $1.size }
        count += children.count
        guard bytes <= checkoutBytesMax, count <= checkoutFilesMax else {
          throw APIError(
            .tooLarge, "the repository has more than \(checkoutBytesMax >> 20) MiB or \(checkoutFilesMax) files")
        }
      }
    }
  }
}
