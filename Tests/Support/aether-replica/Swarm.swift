import Consensus
import Crypto
import Glibc
import JSON
import Replication

func setting(_ name: String) -> Int? { getenv(name).flatMap { Int(String(cString: $0)) } }

/// Not `print`: flushing would wait for the lock of standard input.
func emit(_ line: JSON) {
  let bytes = Array((line.text() + "\n").utf8)
  if write(STDOUT_FILENO, bytes, bytes.count) != bytes.count { exit(1) }
}

/// What all processes of one swarm agree on. Keys follow from names, so they need no files.
struct Swarm: Sendable {
  let verifier = Verifier()
  let cluster: Cluster
  let contacts: [Contact]
  let genesis: Configuration
  let admitted: Set<ID>
  var parameters = Parameters()

  init(addresses: [String]) throws {
    let cluster = verifier.cluster(ID(1, 1))
    self.cluster = cluster
    contacts = try addresses.enumerated().map {
      Contact(id: ID(UInt64($0), 1), key: try Self.key("member \($0)").key, address: $1)
    }
    genesis = Configuration(epoch: 0, members: contacts.map { Member(id: $0.id, key: $0.key, weight: 1) })
    let clients = try (0..<(setting("CLIENTS") ?? 16)).map { try Self.key("client \($0)").key }
    admitted = Set((clients + contacts.map(\.key)).map(cluster.client))
    if let interval = setting("CHECKPOINT_INTERVAL") { parameters.checkpointInterval = UInt64(interval) }
  }

  static func key(_ name: String) throws -> SigningKey {
    try SigningKey(PrivateKey(ed25519Seed: Secret(Digest.sha256(name.utf8))))
  }
}
