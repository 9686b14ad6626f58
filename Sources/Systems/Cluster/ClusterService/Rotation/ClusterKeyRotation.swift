import Bytes
import Crypto
import Gateway
import JSON
import Model
import Store
import System

/// Replaces the cluster key. The leader sends it to the other control planes directly, so that it is never in etcd.
struct ClusterKeyRotation: Sendable {
  private static let purpose = "cluster-keys"
  private static let keyBytes = 32

  let settings: PlaneSettings
  let context: ServiceContext
  let links: any Links
  let files: FileExchange

  private var path: String { "\(context.folders.state)/\(Joining.clusterKey)" }

  /// Registers a follower's handler for the leader's keys.
  func answer() {
    links.handle(Self.purpose) { peer, request, stream in
      guard peer == .leader else { throw APIError(.forbidden, "only the leader can replace the cluster key") }
      guard let keys = [String](strings: request["keys"]), !keys.isEmpty,
        keys.allSatisfy({ (try? Base64.decode($0))?.count == Self.keyBytes })
      else { throw APIError.malformed("the list of keys") }
      // The cache must not hold files that only a discarded key opens.
      try await context.store.catchUp()
      try await save(keys)
      try await Frames(stream).send(JSON.object([:]))
    }
  }

  /// Gives all control planes a new key, seals the shared files with it, and discards the old keys.
  ///
  /// The last key of a list seals, and all of them open. After each step, every control plane can open what any other
  /// one seals, so an interrupted rotation does no harm and can be started again.
  func run() async throws {
    guard let text = try ProtectedFile.read(path) else { throw APIError(.internal, "\(path) is missing") }
    let lines = String(decoding: text.exposed(), as: UTF8.self).split(whereSeparator: \.isNewline)
    let old = lines.map { String($0).filter { !$0.isWhitespace } }.filter { !$0.isEmpty && !$0.hasPrefix("#") }
    let new = Base64.encode(Secret.random(Self.keyBytes).exposed())
    try await distribute([new] + old)
    try await distribute(old + [new])
    try await files.reseal()
    try await distribute([new])
  }

  private func distribute(_ keys: [String]) async throws {
    let request: JSON = ["keys": JSON(words: keys)]
    for plane in try await ControlPlanes.all(in: context.store) where plane.metadata.name != context.membership.node {
      _ = try await links.open(Self.purpose, request, to: .follower(plane.metadata.name)) { stream in
        try await Frames(stream).document()
      }
    }
    try await save(keys)
  }

  private func save(_ keys: [String]) async throws {
    guard settings.keyFile == nil else {
      throw APIError(
        .failedPrecondition,
        "the control plane \(context.membership.node ?? "") has cluster.keyFile, which Aether does not change")
    }
    try await files.replaceKeys(with: Secret((keys.joined(separator: "\n") + "\n").utf8), at: path)
  }
}
