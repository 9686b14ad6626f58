import AgentsSchema
import AppsSchema
import ContainersSchema
import Images
import JSON
import MachinesSchema
import Model
import Store
import Synchronization

/// Decides which images and artifacts a worker gets: those that an owner's work on it names.
final class Entitlements: Sendable {
  private static let kinds = [V1.Cell.kind, V1.App.kind, V1.Agent.kind, V1.Machine.kind]
  private static let witnessesMax = 10_000

  private let store: ResourceStore
  private let arriving: @Sendable (_ node: String) async -> [Resource]
  /// By node, owner and name: the resource that has last justified a request, so that the next one needs no listing.
  private let witnesses = Mutex<[[ExactString]: ResourceKey]>([:])

  /// - Parameter arriving: what is being moved to a node.
  init(store: ResourceStore, arriving: @escaping @Sendable (_ node: String) async -> [Resource]) {
    (self.store, self.arriving) = (store, arriving)
  }

  /// - Parameter field: the name of the fields in specifications that have such names.
  func require(_ name: String, field: String, owner: String, for peer: Peer) async throws {
    guard case .worker(let node) = peer else { return }
    func justifies(_ resource: Resource) -> Bool {
      guard resource.metadata.owner.isExactly(owner) else { return false }
      // A replica asks for the digest that its tag had when the revision began.
      if field == "image", resource.metadata.annotations["aether/image"]?.hasSuffix("@" + name) == true { return true }
      return Self.values(of: field, in: resource.spec).contains {
        Self.allows(name, $0, ofAgent: resource.kind == V1.Agent.kind)
      }
    }
    let key = [node, owner, name].map(ExactString.init)
    if let known = witnesses.withLock({ $0[key] }), let resource = try await store.find(known),
      resource.metadata.node == node, justifies(resource)
    {
      return
    }
    // Before the listing, in which it appears when its move ends.
    if await arriving(node).contains(where: justifies) { return }
    let selector = try LabelSelector("\(Metadata.nodeLabel)=\(node)")
    var makers: Set<ResourceKey> = []
    for kind in Self.kinds where !owner.isEmpty {
      var next: String?
      repeat {
        let page = try await store.list(kind: kind, owner: owner, selector: selector, limit: 200, continue: next)
        if let witness = page.items.first(where: justifies) {
          return witnesses.withLock { witnesses in
            if witnesses.count >= Self.witnessesMax { witnesses = [:] }
            witnesses[key] = witness.key
          }
        }
        makers.formUnion(page.items.compactMap(store.kinds.maker))
        next = page.continue
      } while next != nil
    }
    // A node fetches the images of an update before the replicas on it are replaced.
    for key in makers where field == "image" {
      guard let maker = try await store.find(key) else { continue }
      if justifies(maker) || maker.metadata.pinnedImages.values.contains(name) { return }
    }
    throw APIError(.forbidden, "no workload of its owner on node \(node) references the \(field) \(name.prefix(300))")
  }

  /// An agent keeps the image that it was made from, when its tag has gone to another one.
  private static func allows(_ name: String, _ named: String, ofAgent: Bool) -> Bool {
    if name == named { return true }
    guard ofAgent, let asked = try? ImageReference(name), let own = try? ImageReference(named) else { return false }
    return asked.digest != nil && asked.tag == nil
      && (asked.registry, asked.repository) == (own.registry, own.repository)
  }

  private static func values(of field: String, in json: JSON) -> [String] {
    (json.arrayValue ?? []).flatMap { values(of: field, in: $0) }
      + (json.objectValue?.members ?? []).flatMap { member in
        member.name == field ? [member.value.stringValue ?? ""] : values(of: field, in: member.value)
      }
  }
}
