/// Images for other systems of the daemon, which find it among its services.
public protocol ImageProvider: Sendable {
  /// Finds an image of an owner, and fetches it from its registry as the policy says.
  func image(_ name: String, owner: String, pull: PullPolicy) async throws(ImageError) -> StoredImage
  /// How much of an image that is on its way has arrived, such as `pulling debian:12: 12 of 48 MB`.
  func progress(of name: String, owner: String) -> String?

  /// Keeps the layers of an image until ``release(_:)``, also after a restart of the daemon.
  func hold(_ image: StoredImage, by holder: String) throws(ImageError)
  /// A folder for what a holder writes over its image, until ``release(_:)``.
  func snapshot(for holder: String) throws(ImageError) -> String
  func release(_ holder: String)
  var holders: Set<String> { get }
  /// The owner whose cells the configuration gives nearly all user ids.
  var allUsersFor: String? { get }
}

/// When an image is fetched from its registry.
public enum PullPolicy: String, Sendable, CaseIterable {
  /// Unless the machine has it.
  case missing
  /// Each time; an unchanged one costs a small request.
  case always
  case never
}
