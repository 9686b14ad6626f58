import Arguments
import Client
import Consensus
import Crypto
import JSON
import Model
import Replication
import System

/// The keys of voters and validators, beside the configuration of the command line. No daemon sees them.
package enum Keyring {
  package static let options: [Option] = [
    .value(
      "as", nil, "NAME",
      "Voter or validator to sign as [default: the first with a local key who has not cast a ballot yet]"),
    .value("key", nil, "FILE", "The private key, if it is not in ~/.aether/keys", completion: .files),
  ]

  static var folder: String {
    let path = ContextFile.path
    return (path.lastIndex(of: "/").map { String(path[...$0]) } ?? "") + "keys"
  }

  package static let command = Command(
    "key", "Print the public key of a voter or validator, creating the key if needed",
    discussion: "The private key is ~/.aether/keys/NAME.pem: Ed25519 in PKCS #8.",
    options: [SwarmClient.output], operands: [Operand("NAME", "name of the voter or validator")]
  ) { arguments in
    let name = arguments.operand("NAME") ?? ""
    let hex = try key(of: name).key.hex
    try Output.write(["name": .string(name), "key": .string(hex)], arguments, or: hex + "\n")
    return 0
  }

  package static func key(of name: String) throws -> SigningKey {
    guard ResourceName.isValid(name), !name.contains("/") else {
      throw APIError.invalid("name", "is \"\(name.prefix(80))\"", accepted: "up to 63 of a-z, A-Z, 0-9 and -")
    }
    let path = "\(folder)/\(name).pem"
    if let key = try PrivateKey.load(path) { return try SigningKey(key) }
    let key = try SigningKey()
    try Files.makeDirectories(folder, mode: 0o700)
    try key.privateKey.store(path)
    return key
  }

  typealias Person = (name: String, key: String)

  /// - Parameter spoken: those who have cast a ballot.
  static func choose(among people: [Person], spoken: [String] = [], role: String, _ arguments: ParsedArguments) throws
    -> (
      name: String, key: PrivateKey
    )
  {
    let names = people.map(\.name).joined(separator: ", ")
    let wanted = people.filter { arguments.value("as") ?? $0.name == $0.name }
    guard !wanted.isEmpty else {
      throw APIError(.forbidden, "no such \(role) with a key; these are: \(names.isEmpty ? "none" : names)")
    }
    let keys: [SigningKey]
    if let path = arguments.value("key") {
      guard let key = try PrivateKey.load(path) else { throw APIError(.invalid, "\(path): no such file") }
      keys = [try SigningKey(key)]
    } else {
      keys = ((try? Files.names(in: folder)) ?? []).filter { $0.hasSuffix(".pem") }.compactMap { file in
        do { return try PrivateKey.load("\(folder)/\(file)").map(SigningKey.init) } catch {
          Output.error("\(folder)/\(file): \(error)")
          return nil
        }
      }
    }
    let held = wanted.compactMap { person in
      keys.first { $0.key == Key(hex: person.key) }.map { (name: person.name, key: $0.privateKey) }
    }
    guard let first = held.first else {
      throw APIError(
        .forbidden, "\(arguments.value("key") ?? folder) has no key of \(role) \(arguments.value("as") ?? names)")
    }
    guard let next = held.first(where: { !spoken.contains($0.name) }) ?? (held.count == 1 ? first : nil) else {
      throw UsageError("everyone with a key here has already voted; --as NAME changes a ballot", path: arguments.path)
    }
    return next
  }
}
