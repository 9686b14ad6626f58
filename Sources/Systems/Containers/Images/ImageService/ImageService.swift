import Gateway
import HTTPServer
import Images
import Logging
import Model
import Secrets
import Synchronization

/// Container images: pulled from registries or loaded from archives, and kept for the cells that use them.
public struct ImageService: Service {
  public static var contract: [UInt8] { PackageResources.images_yaml }

  public let store: ImageStore
  public let allUsersFor: String?
  private let options: PullOptions
  let secrets: (any SecretSource)?
  private let arriving = Arriving()
  let loaded = LoadedFiles()

  /// Images on their way, for cells that wait for them.
  private final class Arriving: Sendable {
    struct Name: Hashable { var owner, image: String }
    let progress = Mutex<[Name: ImageProgress]>([:])
    let origin = Mutex<(any ImageOrigin)?>(nil)
  }

  public init(_ settings: ImageSettings, _ context: ServiceContext) async throws {
    store = try ImageStore.open(context.folders.state + "/images")
    options = settings.options
    allUsersFor = settings.allUsersFor
    secrets = context.service((any SecretSource).self)
  }

  /// Archives of images are larger than any other request.
  public var bodyBytesMax: Int { 64 << 30 }
  public func routes(_ gateway: Gateway) -> [Route] { ImageRoutes(service: self, gateway: gateway).all }
  public func stop(endsWork: Bool) async {}

  /// How registries are reached for an owner, still without credentials.
  func options(for owner: String, isAdministrator: Bool) -> PullOptions {
    var options = options
    options.allowsPlainLoopback = isAdministrator || owner.isExactly(Access.ownAccount)
    return options
  }

  /// Fetches an image from its registry.
  ///
  /// - Parameter credentials: `nil`: those of its owner.
  func pull(
    _ reference: ImageReference, owner: String, isAdministrator: Bool = false,
    credentials: PullOptions.Credentials? = nil, platform: Platform? = nil,
    progress: @escaping @Sendable (ImageProgress) -> Void = { _ in }
  ) async throws(ImageError) -> StoredImage {
    var options = options(for: owner, isAdministrator: isAdministrator)
    options.platform = platform
    options.credentials[reference.registry] =
      if let credentials { credentials } else { try await storedLogin(for: reference.registry, owner: owner) }
    let name = Arriving.Name(owner: owner, image: reference.description)
    defer { arriving.progress.withLock { _ = $0.removeValue(forKey: name) } }
    return try await store.pull(reference, owner: owner, options: options) { [arriving] now in
      arriving.progress.withLock { $0[name] = now }
      progress(now)
    }
  }

  /// Returns the digest of the image that the caller would get by pulling a tag.
  func latestDigest(of reference: ImageReference, for caller: Caller) async throws(ImageError) -> String {
    var options = options(for: caller.user, isAdministrator: caller.isAdministrator)
    options.credentials[reference.registry] = try await storedLogin(for: reference.registry, owner: caller.user)
    return try await store.latestDigest(of: reference, owner: caller.user, options: options)
  }

  private func storedLogin(for registry: String, owner: String) async throws(ImageError) -> PullOptions.Credentials? {
    do throws(APIError) {
      guard let login = try await secrets?.credentials(registry: registry, owner: owner) else { return nil }
      return .init(user: login.username, password: String(decoding: login.password.exposed(), as: UTF8.self))
    } catch { throw ImageError(.unauthorized, error.message) }
  }
}

extension ImageService: ImageKeeper {
  public func setOrigin(_ origin: any ImageOrigin) { arriving.origin.withLock { $0 = origin } }

  public func pull(_ reference: ImageReference, owner: String, credentials: PullOptions.Credentials?)
    async throws(ImageError) -> StoredImage
  {
    try await pull(reference, owner: owner, isAdministrator: true, credentials: credentials)
  }
}

extension ImageService: ImageProvider {
  public func image(_ name: String, owner: String, pull policy: PullPolicy) async throws(ImageError) -> StoredImage {
    let found = try await arriving.origin.withLock { $0 }?.find(name, owner: owner, pull: policy)
    if let image = found?.image { return image }
    switch policy {
    case .never: return try store.image(name, owner: owner)
    case .always:
      return try await pull(ImageReference(name), owner: owner, isAdministrator: false, credentials: found?.credentials)
    case .missing:
      do throws(ImageError) { return try store.image(name, owner: owner) } catch {
        guard error.kind == .notFound else { throw error }
        return try await pull(
          ImageReference(name), owner: owner, isAdministrator: false, credentials: found?.credentials)
      }
    }
  }

  public func progress(of name: String, owner: String) -> String? {
    guard let reference = try? ImageReference(name) else { return nil }
    let key = Arriving.Name(owner: owner, image: reference.description)
    guard let progress = arriving.progress.withLock({ $0[key] }) else { return nil }
    let total = progress.bytesTotal.map { " of \($0 / 1_000_000)" } ?? ""
    return "pulling \(reference.familiar): \(progress.bytes / 1_000_000)\(total) MB"
  }

  public func hold(_ image: StoredImage, by holder: String) throws(ImageError) { try store.hold(image, by: holder) }
  public func snapshot(for holder: String) throws(ImageError) -> String { try store.snapshot(for: holder) }
  public func release(_ holder: String) { store.release(holder) }
  public var holders: Set<String> { store.holders }
}
