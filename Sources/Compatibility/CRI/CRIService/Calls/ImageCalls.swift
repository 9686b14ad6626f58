import Bytes
import GRPC
import Images
import JSON

/// `ImageService`, on the images of one owner.
struct ImageCalls: CRI.ImageServiceService {
  let runtime: PodRuntime

  private var store: ImageStore { runtime.images.store }
  private var owner: String { runtime.traits.owner }

  private func find(_ spec: CRI.ImageSpec?) throws(GRPCError) -> StoredImage? {
    guard let name = spec?.image, !name.isEmpty else { throw .invalid("image", "is missing") }
    do throws(ImageError) { return try store.image(name, owner: owner) } catch {
      guard error.kind == .notFound else { throw GRPCError(error) }
      return nil
    }
  }

  func listImages(_ request: CRI.ListImagesRequest, _ context: GRPCContext) throws -> CRI.ListImagesResponse {
    guard let wanted = request.filter?.image, !wanted.image.isEmpty else {
      return .init(images: store.images(owner: owner).map(\.summary))
    }
    return .init(images: try find(wanted).map { [$0.summary] } ?? [])
  }

  func imageStatus(_ request: CRI.ImageStatusRequest, _ context: GRPCContext) throws -> CRI.ImageStatusResponse {
    guard let image = try find(request.image) else { return .init() }
    let details: JSON = ["layers": .array(image.layers.map { .string($0) })]
    return .init(image: image.summary, info: request.verbose ? ["info": details.text()] : [:])
  }

  func pullImage(_ request: CRI.PullImageRequest, _ context: GRPCContext) async throws -> CRI.PullImageResponse {
    _ = try RuntimeHandler(named: request.image?.runtimeHandler ?? "")
    do {
      let reference = try ImageReference(request.image?.image ?? "")
      let image = try await runtime.images.pull(reference, owner: owner, credentials: try request.auth?.credentials())
      runtime.audit("pull", "Image", reference.description, detail: image.digest)
      return .init(imageRef: image.digest)
    } catch { throw GRPCError(error) }
  }

  /// With all its names.
  func removeImage(_ request: CRI.RemoveImageRequest, _ context: GRPCContext) async throws -> CRI.RemoveImageResponse {
    guard let image = try find(request.image) else { return .init() }
    if let user = await runtime.list(CRI.ContainerFilter()).first(where: { $0.imageId == image.digest }) {
      throw GRPCError(.failedPrecondition, "the image is in use by container \(user.id)")
    }
    do throws(ImageError) { try await store.remove(image.digest, owner: owner) } catch {
      guard error.kind == .notFound else { throw GRPCError(error) }
    }
    runtime.audit("remove", "Image", image.names.first ?? image.digest, detail: image.digest)
    return .init()
  }

  /// Writable layers are on the same file system, which a kubelet sees from equal entries.
  func imageFsInfo(_ request: CRI.ImageFsInfoRequest, _ context: GRPCContext) -> CRI.ImageFsInfoResponse {
    let size = store.size
    let usage = CRI.FilesystemUsage(
      timestamp: PodRuntime.now, fsId: .init(mountpoint: store.path), usedBytes: UInt64(size.bytes).boxed,
      inodesUsed: UInt64(size.files).boxed)
    return .init(imageFilesystems: [usage], containerFilesystems: [usage])
  }
}

extension StoredImage {
  /// `REPOSITORY@DIGEST`: those that it was pulled by, then that of its manifest for each repository.
  var repoDigests: [String] {
    let references = names.compactMap { try? ImageReference($0) }.sorted { $0.digest != nil && $1.digest == nil }
    var seen: Set<String> = []
    return references.map { "\($0.registry)/\($0.repository)@\($0.digest ?? digest)" }.filter {
      seen.insert($0).inserted
    }
  }

  fileprivate var summary: CRI.Image {
    let user = String(configuration.user.prefix { $0 != ":" })
    // A kubelet takes a size of 0 for a fault.
    return CRI.Image(
      id: digest, repoTags: names.filter { !$0.contains("@") }, repoDigests: repoDigests,
      size: UInt64(max(1, byteCount)),
      uid: Int64(user).map { .init(value: $0) }, username: Int64(user) == nil ? user : "", spec: .init(image: digest))
  }
}

extension CRI.AuthConfig {
  /// The kubelet has chosen them for the image's registry.
  fileprivate func credentials() throws(GRPCError) -> PullOptions.Credentials? {
    if !username.isEmpty { return .init(user: username, password: password) }
    if !auth.isEmpty {
      guard let bytes = try? Base64.decode(auth), let colon = bytes.firstIndex(of: UInt8(ascii: ":")) else {
        throw .invalid("auth.auth", "expected USER:PASSWORD in Base64")
      }
      return .init(
        user: String(decoding: bytes[..<colon], as: UTF8.self),
        password: String(decoding: bytes[(colon + 1)...], as: UTF8.self))
    }
    guard identityToken.isEmpty, registryToken.isEmpty else {
      throw .invalid("auth", "tokens are not supported; give one as the password of a user")
    }
    return nil
  }
}
