import Gateway
import Images
import Model
import OperationsSchema
import Secrets

/// Pulls and pushes on behalf of a client. The client's own login is tried first and the owner's secret second, so that
/// a stale `docker login` breaks nothing that works without it.
extension ImageService {
  /// Pulls an image. If the registry refuses both logins, the first error is thrown.
  package func pull(
    _ reference: ImageReference, platform: Platform? = nil, for caller: Caller, logins: GivenLogins,
    progress: @escaping @Sendable (ImageProgress) -> Void = { _ in }
  ) async throws(ImageError) -> StoredImage {
    func pull(with credentials: PullOptions.Credentials?) async throws(ImageError) -> StoredImage {
      try await self.pull(
        reference, owner: caller.user, isAdministrator: caller.isAdministrator, credentials: credentials,
        platform: platform, progress: progress)
    }
    guard let given = logins[reference] else { return try await pull(with: nil) }
    do throws(ImageError) { return try await pull(with: given) } catch let firstError where firstError.isRefusal {
      do throws(ImageError) { return try await pull(with: nil) } catch { throw error.isRefusal ? firstError : error }
    }
  }

  /// Pushes an image, and returns the digest of its manifest in the registry.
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
    do throws(ImageError) { return try await push(with: given) } catch let firstError where firstError.isRefusal {
      guard let stored = try? await secret(toPushTo: destination.registry, caller, gateway) else { throw firstError }
      do throws(ImageError) { return try await push(with: stored) } catch { throw error.isRefusal ? firstError : error }
    }
  }

  /// Returns the owner's stored login for a registry. Every pull of the owner may use it, but to push with it the
  /// caller needs permission to read the secret.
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
  /// Whether the registry has refused the login. Some registries answer 404 to a login without access.
  fileprivate var isRefusal: Bool { kind == .unauthorized || kind == .notFound }
}
