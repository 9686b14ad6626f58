import Gateway
import Images
import Model
import OperationsSchema
import Secrets

/// Pulls and pushes that a client asks for. Its own login comes first, and then the owner's secret, so that a forgotten
/// `docker login` breaks nothing that works without it.
extension ImageService {
  package func pull(
    _ reference: ImageReference, for caller: Caller, logins: GivenLogins,
    progress: @escaping @Sendable (ImageProgress) -> Void = { _ in }
  ) async throws(ImageError) -> StoredImage {
    func pull(with credentials: PullOptions.Credentials?) async throws(ImageError) -> StoredImage {
      try await self.pull(
        reference, owner: caller.user, isAdministrator: caller.isAdministrator, credentials: credentials,
        progress: progress)
    }
    guard let given = logins[reference] else { return try await pull(with: nil) }
    do throws(ImageError) { return try await pull(with: given) } catch let first where first.isRefusal {
      do throws(ImageError) { return try await pull(with: nil) } catch { throw error.isRefusal ? first : error }
    }
  }

  /// - Returns: the digest of the manifest in the registry.
  package func push(
    _ image: StoredImage, to destination: ImageReference, for caller: Caller, logins: GivenLogins, _ gateway: Gateway,
    pack: @escaping ImageStore.Packer, progress: @escaping @Sendable (ImageProgress) -> Void
  ) async throws -> String {
    func push(with credentials: PullOptions.Credentials?) async throws(ImageError) -> String {
      var options = options(for: caller.user, isAdministrator: caller.isAdministrator)
      options.credentials[destination.registry] = credentials
      return try await store.push(image, to: destination, options: options, pack: pack, progress: progress)
    }
    guard let given = logins[destination] else {
      return try await push(with: try await secret(toPushTo: destination.registry, caller, gateway))
    }
    do throws(ImageError) { return try await push(with: given) } catch let first where first.isRefusal {
      guard let stored = try? await secret(toPushTo: destination.registry, caller, gateway) else { throw first }
      do throws(ImageError) { return try await push(with: stored) } catch { throw error.isRefusal ? first : error }
    }
  }

  /// Every pull of an owner uses the owner's secret. To write with it, callers must be allowed to use that secret
  /// themselves.
  private func secret(
    toPushTo registry: String, _ caller: Caller, _ gateway: Gateway
  ) async throws -> PullOptions.Credentials? {
    guard let login = try await secrets?.credentials(registry: registry, owner: caller.user) else { return nil }
    try gateway.authorize(.get, kind: V1.Secret.kind, name: login.name, by: caller)
    try await gateway.requireApproval(
      toAccess: ResourceKey(owner: caller.user, kind: V1.Secret.kind, name: login.name), by: caller)
    return .init(user: login.username, password: String(decoding: login.password.exposed(), as: UTF8.self))
  }
}

extension ImageError {
  /// Some registries answer 404 to a login without access.
  fileprivate var isRefusal: Bool { kind == .unauthorized || kind == .notFound }
}
