import Gateway
import Images

extension ImageService {
  /// Fetches an image from its registry as `aether image pull` would.
  package func pull(_ reference: ImageReference, for caller: Caller) async throws(ImageError) -> StoredImage {
    try await pull(reference, owner: caller.user, isAdministrator: caller.isAdministrator)
  }
}
