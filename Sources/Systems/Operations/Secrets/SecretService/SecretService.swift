import Control
import Gateway
import HTTPServer
import JSON
import Logging
import Model
import OperationsSchema
import Secrets
import Store

/// Secrets, sealed before they are stored, and configurations. Other systems read both through ``SecretSource``.
public struct SecretService: Service, SecretKeeper {
  public static let kinds = [SecretKind.definition, ConfigKind.definition].map(ControlledKind.stored)
  public static var contract: [UInt8] { PackageResources.secrets_yaml }

  public let keys: SecretKeys
  let store: ResourceStore
  let files: SharedFiles
  private let logger = Logger("secrets")

  public init(_ settings: SecretSettings, _ context: ServiceContext) async throws {
    let path = context.folders.state + "/secrets.key"
    keys = try SecretKeys(path: path)
    (store, files) = (context.store, context.membership.files)
    files.share("secrets.key") { [keys] in try keys.reload() }
    if context.membership.isLeader, keys.isNew, try await !store.list(kind: V1.Secret.kind, limit: 1).items.isEmpty {
      logger.warning(
        "the stored secrets need the keys of an earlier file: add its lines to this one and restart the daemon",
        ["file": .string(path)])
    }
  }

  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    guard resource.kind == V1.Secret.kind else { return resource }
    var resource = resource
    resource.spec = try SecretSpec.sealed(resource.spec, of: resource.key, by: keys)
    return resource
  }

  public func routes(_ gateway: Gateway) -> [Route] { SecretRoutes(service: self).all }
  public func stop(endsWork: Bool) async {}

  // MARK: Keys

  /// Creates a new key, and seals every stored secret with it.
  ///
  /// - Returns: the number of secrets, and of those that no key opens.
  func rotate() async throws -> (sealed: Int, unreadable: Int) {
    try await keys.rotate(keeping: files.synchronize)
    var sealed = 0
    var unreadable = 0
    var next: String?
    repeat {
      let page = try await store.list(kind: V1.Secret.kind, limit: 100, continue: next)
      for resource in page.items {
        if try await sealAgain(resource) { sealed += 1 } else { unreadable += 1 }
      }
      next = page.continue
    } while next != nil
    return (sealed, unreadable)
  }

  /// - Returns: whether the secret could be opened.
  private func sealAgain(_ resource: Resource) async throws -> Bool {
    let sealed: Resource
    do { sealed = try await admit(resource, previous: resource) } catch {
      logger.warning("a secret cannot be opened", ["resource": .init(resource.key), "error": .init(error)])
      return false
    }
    do { try await store.update(sealed, expected: resource.metadata.revision) } catch {
      switch error {
      // Deleted or declared again in the meantime, and then sealed with the new key.
      case .notFound, .replaced, .conflict: break
      default: throw error
      }
    }
    return true
  }
}

/// The section `secrets` of the configuration, which has no settings.
public struct SecretSettings: ServiceSettings {
  public static let section = "secrets"
  public static let hasFields = false

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) { throw .invalid(Self.section, "has no settings") }
}
