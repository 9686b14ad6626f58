import Artifacts
import Bytes
import Crypto
import Images
import JSON
import Logging
import Model
import Synchronization

/// Followers fetch ahead all that the leader has, since one of them may lead next. The leader takes from them what an
/// earlier leader has had, and it has not.
extension Library {
  static let comparing = "library"
  private static let itemsMax = 1_000_000

  /// - Returns: with the times at which the images were made, in milliseconds.
  private func items() async -> [Item: Int64] {
    var items: [Item: Int64] = [:]
    for image in images?.images() ?? [] {
      for name in image.names.isEmpty ? [image.digest] : image.names {
        items[Item(owner: image.owner, name: name, digest: image.digest)] = image.createdAt.milliseconds
      }
    }
    for (service, store) in artifacts { for name in await store.names { items[Item(store: service, name: name)] = 0 } }
    return items
  }

  private static func summary(of items: [Item: Int64]) -> JSON {
    .string(Hex.encode(Digest.sha256(items.keys.map { $0.json.text() }.sorted().joined().utf8)))
  }

  func wasRemoved(_ image: SharedImage) -> Bool {
    let item = Item(owner: image.owner, name: image.json["name"]?.stringValue ?? image.digest, digest: image.digest)
    return seen.withLock { $0.contains(item) }
  }

  private func fetch(_ item: Item, from peer: Peer) async {
    do {
      guard item.store.isEmpty else { return try await fetch(item, owner: "", from: peer) }
      _ = try await fetch(item.name, owner: item.owner, pull: .never, from: peer)
    } catch {
      Logger("cluster").warning(
        "cannot copy from another control plane", ["name": .string(item.name), "error": .init(error)])
    }
  }

  /// On a follower: one comparison with the leader.
  func catchUp() async throws {
    let own = await items()
    let (missing, removed) = try await links.open(Self.comparing, Self.summary(of: own), to: .leader) { stream in
      let frames = Frames(stream)
      guard try await frames.document() == true else { return ([Item](), [Item]()) }
      try await frames.send(list: own.map { ListedItem(item: $0, createdAtMilliseconds: $1).json })
      let missing = try await frames.list(countMax: Self.itemsMax).map(Item.init)
      let removed = try await frames.list(countMax: Self.itemsMax).map(Item.init)
      return (missing, removed)
    }
    for item in removed { await artifacts[item.store]?.remove(named: item.name) }
    // Before names are removed, so that layers which the new images share stay.
    for item in missing { await fetch(item, from: .leader) }
    guard !removed.isEmpty else { return }
    let present = await items()
    for item in removed where item.store.isEmpty && present[item] != nil {
      try await images?.remove(item.name, owner: item.owner)
    }
  }

  /// On the leader: the other side of ``catchUp()``.
  func compare(with peer: Peer, _ summary: JSON, _ frames: Frames) async throws {
    guard case .follower = peer else { throw APIError(.forbidden, "only control planes list images") }
    var own = await items()
    seen.withLock { seen in
      if seen.count > Self.itemsMax { seen = [] }
      seen.formUnion(own.keys)
    }
    let differs = Self.summary(of: own) != summary
    try await frames.send(.bool(differs))
    guard differs else { return }
    let listed = try await frames.list(countMax: Self.itemsMax).map(ListedItem.init)
    for entry in listed where !seen.withLock({ $0.contains(entry.item) }) {
      let item = entry.item
      let rival = item.store.isEmpty ? try? images?.image(item.name, owner: item.owner) : nil
      if rival?.createdAt.milliseconds ?? .min < entry.createdAtMilliseconds { await fetch(item, from: peer) }
    }
    own = await items()
    let theirs = Set(listed.map(\.item))
    try await frames.send(list: own.keys.filter { !theirs.contains($0) }.map(\.json))
    try await frames.send(list: seen.withLock { theirs.intersection($0) }.filter { own[$0] == nil }.map(\.json))
  }

  /// On a worker: removes images whose names have gone to others, once nothing runs from them.
  func removeUnnamed() async throws {
    for image in images?.images() ?? [] where image.names.isEmpty {
      try await images?.remove(image.digest, owner: image.owner)
    }
  }
}
