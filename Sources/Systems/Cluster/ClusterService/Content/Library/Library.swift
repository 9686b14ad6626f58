import Archive
import Artifacts
import ClusterAPI
import Control
import Crypto
import Gateway
import Images
import JSON
import Model
import Secrets
import Store
import Synchronization
import System
import TarStreams

/// Images and artifacts in a cluster. A node asks the leader for them, and the leader asks its followers.
///
/// Only control planes are ever asked: layers are shared among owners, and what a worker has proves nothing.
final class Library: ImageOrigin {
  static let (images, artifacts) = ("image", "artifact")
  /// After its start a daemon waits this long for its link, before it uses what it has under a name.
  private static let linkGrace = Duration.seconds(5)

  let store: ResourceStore
  let membership: Membership
  let links: any Links
  let images: ImageStore?
  /// By the name of their service.
  let artifacts: [String: ArtifactStore]
  /// On the leader: all that it has had. What it lacks of that was removed, and is not taken from a follower.
  let seen = Mutex<Set<Item>>([])
  private let secrets: (any SecretSource)?
  private let entitlements: Entitlements
  private let startedAt = ContinuousClock.now
  /// The last request for each image or artifact; the next one waits for it.
  private let queues = Mutex<[[String]: Task<Void, Never>]>([:])

  init(_ context: ServiceContext, _ links: any Links, _ moves: LeaderMoves) {
    (store, membership, self.links) = (context.store, context.membership, links)
    (images, secrets) = (context.service((any ImageKeeper).self)?.store, context.service((any SecretSource).self))
    artifacts = context.services.reduce(into: [:]) { $0["\(type(of: $1))"] = ($1 as? any ArtifactKeeper)?.artifacts }
    entitlements = Entitlements(store: store) { await moves.resources(movingTo: $0) }
  }

  /// So that many pods with the same image cause one transfer, and a name never goes back to an earlier image.
  private func inTurn<Value: Sendable>(_ key: [String], _ work: @escaping @Sendable () async throws -> Value)
    async throws -> Value
  {
    let (task, last) = queues.withLock { queues in
      let task = Task { [earlier = queues[key]] in
        await earlier?.value
        return try await work()
      }
      let last = Task { _ = await task.result }
      queues[key] = last
      return (task, last)
    }
    defer { queues.withLock { if $0[key] == last { $0[key] = nil } } }
    return try await task.value
  }

  private func followers() async throws -> [Peer] {
    try await store.all(kind: NodeRecord.kind).map(NodeRecord.init)
      .filter { $0.isConnected && $0.role == .follower }.map { .follower($0.name) }
  }

  // MARK: Images

  typealias Found = (image: StoredImage?, credentials: PullOptions.Credentials?)

  func find(_ name: String, owner: String, pull: PullPolicy) async throws(ImageError) -> Found {
    let own = try? images?.image(name, owner: owner)
    // A digest never stands for something else.
    if let own, name.hasSuffix(own.digest) { return (own, nil) }
    do {
      if membership.isLeader {
        return own == nil && pull != .always ? (try await imageOfFollowers(name, owner: owner), nil) : (nil, nil)
      }
      while true {
        do { return try await fetch(name, owner: owner, pull: pull, from: .leader) } catch let error as APIError
          where error.code == .unavailable
        {
          if .now - startedAt < Self.linkGrace {
            try await Task.sleep(for: .milliseconds(100))
          } else if own != nil || pull == .always {
            return (nil, nil)
          } else {
            // A registry may have anything under the name of an image that was built at the gateway.
            throw APIError(.unavailable, "the control plane cannot be asked for it: \(error.message)")
          }
        }
      }
    } catch { throw error as? ImageError ?? ImageError(.unavailable, APIError(moving: error).message) }
  }

  private func imageOfFollowers(_ name: String, owner: String) async throws -> StoredImage? {
    for follower in try await followers() {
      // One that does not answer must not keep work from its registry.
      if let image = try? await fetch(name, owner: owner, pull: .never, from: follower).image { return image }
    }
    return nil
  }

  /// Asks another node which image a name stands for, and takes the layers that are missing here.
  func fetch(_ name: String, owner: String, pull: PullPolicy, from peer: Peer) async throws -> Found {
    guard let images else { return (nil, nil) }
    let request = ImageRequest(name: name, owner: owner, pull: pull, architecture: Workspace.architecture).json
    return try await inTurn([owner, name]) { [self] in
      try await links.open(Self.images, request, to: peer) { stream in
        let frames = Frames(stream)
        let answer = try ImageAnswer(await frames.document(), owner: owner)
        guard let shared = answer.image, shared.isForThisMachine, peer == .leader || !wasRemoved(shared) else {
          return (nil, answer.login)
        }
        let image = try await images.add(shared) { layer, folder in
          try await frames.send(.string(layer))
          try await TarStream.read(from: frames.pieces()) {
            try Extraction(into: folder, isExact: true, overlayMarks: ["opaque"]).unpack($0)
          }
        }
        return (image, nil)
      }
    }
  }

  /// Describes an image, and then sends each layer that is asked for.
  func serveImage(to peer: Peer, _ json: JSON, _ frames: Frames) async throws {
    let request = try ImageRequest(json)
    let name = request.name
    let owner = request.owner
    let pull = request.pull
    try await entitlements.require(name, field: "image", owner: owner, for: peer)
    var shared = pull == .always ? nil : try? images?.share(name, owner: owner)
    if shared == nil, pull != .always, case .worker = peer, try await imageOfFollowers(name, owner: owner) != nil {
      shared = try images?.share(name, owner: owner)
    }
    var answer = ImageAnswer(image: shared)
    // With an image as well, which may be for another architecture.
    if pull != .never, shared?.json["architecture"]?.stringValue != request.architecture,
      let registry = (try? ImageReference(name))?.registry,
      let login = try await secrets?.credentials(registry: registry, owner: owner)
    {
      let password = String(decoding: login.password.exposed(), as: UTF8.self)
      answer.login = PullOptions.Credentials(user: login.username, password: password)
    }
    try await frames.send(answer.json)
    guard let shared else { return }
    for _ in shared.json["layers"].items {
      // The other side leaves when it has all.
      guard let layer = try? await frames.document().stringValue else { return }
      try await images?.withLayer(layer, of: shared) { try await frames.send(archiveOf: $0) }
    }
  }

  // MARK: Artifacts

  /// Brings an artifact into the store of a service, if any control plane has it.
  func obtain(_ digest: String, owner: String, of service: String) async throws {
    let item = Item(store: service, name: ArtifactStore.name(of: digest, owner: owner))
    guard membership.isLeader else { return try await fetch(item, owner: owner, from: .leader) }
    guard !seen.withLock({ $0.contains(item) }) else { return }
    // The caller reports one that nobody has.
    for follower in try await followers() { try? await fetch(item, owner: owner, from: follower) }
  }

  /// - Parameter owner: needed by workers only.
  func fetch(_ artifact: Item, owner: String = "", from peer: Peer) async throws {
    guard let store = artifacts[artifact.store] else { return }
    let request = Item(store: artifact.store, owner: owner, name: artifact.name, digest: artifact.digest).json
    try await inTurn([artifact.store, artifact.name]) { [links] in
      guard store.path(named: artifact.name) == nil else { return }
      try await links.open(Self.artifacts, request, to: peer) { stream in
        let frames = Frames(stream)
        if try await frames.document() == true { try await store.add(named: artifact.name, frames.pieces()) }
      }
    }
  }

  func serveArtifact(to peer: Peer, _ request: JSON, _ frames: Frames) async throws {
    var item = try Item(request)
    if case .worker = peer {
      let digest = String(item.name.suffix(64))
      try await entitlements.require("sha256:" + digest, field: "artifact", owner: item.owner, for: peer)
      item.name = ArtifactStore.name(of: digest, owner: item.owner)
      try await artifacts[item.store]?.obtain(digest, owner: item.owner)
    }
    let path = artifacts[item.store]?.path(named: item.name)
    try await frames.send(.bool(path != nil))
    guard let path else { return }
    try await frames.send { sink in
      try ArtifactStore.read(path) { piece throws(SystemError) in
        guard piece.withUnsafeBytes(sink) else { throw SystemError("send", path, errno: 0) }
      }
    }
  }
}
