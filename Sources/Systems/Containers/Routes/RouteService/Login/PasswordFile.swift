import Model
import OperationsSchema
import Secrets
import Store

/// The users of an htpasswd file.
struct PasswordFile: Codable, Equatable, Sendable {
  /// Why a file is invalid. The message quotes nothing from the file, because it appears in the status of a route.
  struct Problem: Error, Equatable {
    var message: String
  }

  private static let usersMax = 1000
  private static let nameBytesMax = 255

  /// The password hashes by user name. Each is a valid ``PasswordHash``.
  private(set) var hashes: [String: String] = [:]

  /// The file in htpasswd format, with sorted lines.
  var text: String { hashes.map { "\($0.key):\($0.value)\n" }.sorted().joined() }

  init(_ content: [UInt8]) throws(Problem) {
    let space = UInt8(ascii: " ")
    let delete: UInt8 = 0x7F
    for (index, bytes) in content.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated() {
      var line = bytes.drop { $0 <= space }
      while let last = line.last, last <= space { line.removeLast() }
      if line.isEmpty || line.first == UInt8(ascii: "#") { continue }
      // A third field is a comment.
      let fields = line.split(separator: UInt8(ascii: ":"), maxSplits: 2, omittingEmptySubsequences: false)
      guard fields.count > 1, (1...Self.nameBytesMax).contains(fields[0].count),
        fields[0].allSatisfy({ $0 >= space && $0 != delete }),
        let name = String(validating: fields[0], as: UTF8.self)
      else { throw Problem(message: "line \(index + 1) is not NAME:HASH") }
      let hash = String(decoding: fields[1], as: UTF8.self)
      guard PasswordHash(hash) != nil else {
        throw Problem(message: "line \(index + 1) has no valid hash; accepted: \(PasswordHash.accepted)")
      }
      guard hashes.updateValue(hash, forKey: name) == nil else {
        throw Problem(message: "line \(index + 1) repeats the name of an earlier line")
      }
      guard hashes.count <= Self.usersMax else { throw Problem(message: "there are more than \(Self.usersMax) users") }
    }
    guard !hashes.isEmpty else { throw Problem(message: "there are no users") }
  }
}

/// The users that the daemon has read from a route's secret. Unlike a certificate, an earlier file does not stay in use
/// when the new one is invalid, because it may contain a user whom the owner meant to remove.
struct RouteUsers: Sendable {
  private(set) var file: PasswordFile?
  private(set) var problem: String?
  /// The revision of the secret that was read.
  private(set) var revision: Int64?

  /// Returns the users in the secret `name`. The secret is decrypted again only if its revision has changed.
  func refreshed(from name: String, of owner: String, _ store: ResourceStore, _ secrets: (any SecretSource)?)
    async throws(StoreError) -> RouteUsers
  {
    let key = ResourceKey(owner: owner, kind: V1.Secret.kind, name: name)
    guard let secrets, let secret = try await store.find(key), !secret.isDeleting else {
      return RouteUsers(problem: "the secret \(name) does not exist")
    }
    guard secret.metadata.revision != revision else { return self }
    var users = RouteUsers(revision: secret.metadata.revision)
    let content: [UInt8]?
    do { content = try await secrets.secret(name, owner: owner)["users"]?.exposed() } catch {
      return RouteUsers(problem: error.message)
    }
    guard let content else {
      users.problem = "the secret \(name) needs the value users, in the format of htpasswd"
      return users
    }
    do { users.file = try PasswordFile(content) } catch {
      users.problem = "users in the secret \(name): \(error.message)"
    }
    return users
  }
}
