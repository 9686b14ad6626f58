import Bytes
import Control
import Crypto
import Logging
import Model
import NodeAPI
import Store
import System

/// Tells the control loop which values of secrets and configs have changed, without the values. The digests are keyed,
/// since statuses show what is derived from them.
struct ValueChanges: Sendable {
  private let store: ResourceStore
  private let key: Crypto.Secret

  /// - Parameter path: of the key, which is made if it is missing.
  init(_ store: ResourceStore, key path: String) throws {
    self.store = store
    if !Files.exists(path) {
      try Files.replace(path, with: Crypto.Secret.random(32).exposed(), mode: 0o600, durable: true)
    }
    key = Crypto.Secret(try Files.read(path))
  }

  /// Returns the digests of the present values of a secret or config, or `nil` if it cannot be read.
  func digests(of resource: ResourceKey, _ kind: ValueReference.Kind, _ supply: ValueSupply) async -> ValueDigests? {
    guard let values = try? await supply.values(kind, resource.name, owner: resource.owner) else { return nil }
    var digests: ValueDigests = [:]
    for (name, value) in values {
      let place = Array("\(resource)\0\(name)\0".utf8)
      digests[name] = Hex.encode(hmacSHA256(place + value.exposed(), key: key).prefix(16))
    }
    return digests
  }

  /// Reports all that exist, then each change, until the task is cancelled.
  func follow(_ kind: ValueReference.Kind, _ supply: ValueSupply, _ report: (NodeReport) -> Void) async {
    var known: Set<ResourceKey> = []
    func take(_ resource: ResourceKey, exists: Bool) async {
      if exists { known.insert(resource) } else { known.remove(resource) }
      guard exists else { return report(.values(resource, nil)) }
      report(.values(resource, await digests(of: resource, kind, supply)))
    }
    await store.follow(ChangeFilter(kind: kind.name), logger: Logger("cells")) {
      var all: Set<ResourceKey> = []
      var next: String?
      // In small pages: together their values may take a gigabyte for each owner.
      repeat {
        let page = try await store.list(kind: kind.name, limit: 100, continue: next)
        all.formUnion(page.items.map(\.key))
        next = page.continue
      } while next != nil
      for resource in known.union(all) { await take(resource, exists: all.contains(resource)) }
    } take: { changes in
      for change in changes { await take(change.resource.key, exists: change.type != .deleted) }
    }
  }
}
