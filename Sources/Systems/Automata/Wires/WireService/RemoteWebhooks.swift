import AutomataSchema
import Control
import Crypto
import JSON
import Logging
import Model
import Store
import Synchronization
import WireFormats

/// The webhooks on the other nodes of a cluster, whose tokens a control plane checks before it relays a request.
final class RemoteWebhooks: Sendable {
  private let surroundings: Surroundings
  /// The name of the secret, by the name of the wire and its owner.
  private let secrets = Mutex<[String: [ExactString: String]]>([:])

  init(_ surroundings: Surroundings) { self.surroundings = surroundings }

  /// Those who have a wire of that name with this token.
  func owners(ofWire name: String, withToken offered: Crypto.Secret) async -> [String] {
    var owners: [String] = []
    let candidates: [ExactString: String] = secrets.withLock { $0[name] ?? [:] }
    for (owner, secret) in candidates {
      // A wire whose secret cannot be read takes no token.
      guard let values = try? await surroundings.secrets.secret(secret, owner: owner.text),
        let token = Webhook.token(in: values), token.count >= Webhook.tokenBytesMin, token == offered
      else { continue }
      owners.append(owner.text)
    }
    return owners
  }

  /// Until the task is cancelled.
  func follow(_ membership: Membership) async {
    let (store, kind) = (surroundings.store, WireKind.definition.kind)
    func take(_ wire: Resource, exists: Bool, into secrets: inout [String: [ExactString: String]]) {
      let hasWebhook = Typed<V1.Wire>(wire)?.spec.from.webhook != nil
      let isRemote = exists && !wire.isDeleting && hasWebhook && !membership.hosts(wire)
      var owners = secrets[wire.metadata.name] ?? [:]
      owners[ExactString(wire.metadata.owner)] = isRemote ? (try? WireSpec(wire.spec))?.secret : nil
      secrets[wire.metadata.name] = owners.isEmpty ? nil : owners
    }
    await store.follow(ChangeFilter(kind: kind), logger: Logger("wires")) {
      let all = try await store.all(kind: kind)
      secrets.withLock { secrets in
        secrets = [:]
        for wire in all { take(wire, exists: true, into: &secrets) }
      }
    } take: { changes in
      for change in changes { secrets.withLock { take(change.resource, exists: change.type != .deleted, into: &$0) } }
    }
  }
}
