import Crypto
import Model
import OperationsSchema
import Secrets
import Store

extension SecretService: SecretSource {
  public func secret(_ name: String, owner: String) async throws(APIError) -> [String: Secret] {
    guard !name.hasPrefix(SecretSpec.reservedPrefix) else {
      throw APIError(
        .failedPrecondition, "secret \"\(name)\" holds the files of a project, and only the daemon reads it")
    }
    let resource: Resource
    do { resource = try await store.get(ResourceKey(owner: owner, kind: V1.Secret.kind, name: name)) } catch {
      throw error.apiError
    }
    return try await values(of: resource)
  }

  public func config(_ name: String, owner: String) async throws(APIError) -> [String: Secret] {
    let key = ResourceKey(owner: owner, kind: V1.Config.kind, name: name)
    let resource: Resource
    do { resource = try await store.get(key) } catch { throw error.apiError }
    return try SecretSpec.plain(resource.spec, of: key)
  }

  public func credentials(
    registry: String, owner: String
  ) async throws(APIError) -> (name: String, username: String, password: Secret)? {
    var next: String?
    repeat {
      let page: ResourcePage
      do { page = try await store.list(kind: V1.Secret.kind, owner: owner, limit: 100, continue: next) } catch {
        throw error.apiError
      }
      if let resource = page.items.first(where: { SecretSpec.isFor(registry, $0.spec) }) {
        let values = try await values(of: resource)
        guard let username = values["username"], let password = values["password"] else { return nil }
        return (resource.metadata.name, String(decoding: username.exposed(), as: UTF8.self), password)
      }
      next = page.continue
    } while next != nil
    return nil
  }

  private func values(of resource: Resource) async throws(APIError) -> [String: Secret] {
    if let values = try? SecretSpec.opened(resource.spec, of: resource.key, by: keys) { return values }
    // The leader may just have sealed it with a new key.
    try await files.synchronize()
    do { return try SecretSpec.opened(resource.spec, of: resource.key, by: keys) } catch {
      throw APIError(.failedPrecondition, "secret \"\(resource.metadata.name)\" cannot be read: \(error.message)")
    }
  }
}
