import JSON
import Model

/// The steps that made an image, each with the layer that the store has for it. A value without I/O.
///
/// The layers of the store are not those of the configuration: it leaves out those that never show, and may add one.
public struct ImageHistory: Sendable {
  public struct Step: Sendable {
    /// An item of `history` (https://github.com/opencontainers/image-spec/blob/main/config.md).
    fileprivate var entry: JSON
    /// Its name in the store.
    public var layer: String?

    public var createdAt: Timestamp? { Timestamp(entry["created"].text) }
    public var command: String { entry["created_by"].text }
    public var comment: String { entry["comment"].text }
  }

  /// The oldest first.
  public private(set) var steps: [Step] = []
  /// The configuration of the image as it is written.
  public let document: JSON

  /// - Parameter layers: names in the store, topmost first.
  public init(_ configuration: JSON, layers: [String]) {
    document = configuration
    let named = (configuration["rootfs"]?["diff_ids"]).words.map(StoreFolder.digits)
    var entries = configuration["history"].items
    if entries.count(where: { $0["empty_layer"] != true }) != named.count { entries = named.map { _ in [:] } }
    var unused = named[...]
    var stored = Array(layers.reversed())[...]
    for entry in entries {
      // Of a layer that occurs twice, the store has the upper one.
      guard entry["empty_layer"] != true, let name = unused.popFirst(), !unused.contains(name),
        let index = stored.firstIndex(of: name)
      else {
        steps.append(Step(entry: entry.with(["empty_layer": true])))
        continue
      }
      steps += stored[..<index].map(Self.added) + [Step(entry: entry, layer: name)]
      stored = stored[(index + 1)...]
    }
    steps += stored.map(Self.added)
  }

  private static func added(_ layer: String) -> Step {
    Step(entry: ["comment": "directories and hard links, added by Aether"], layer: layer)
  }

  /// The configuration for layers that were packed again. Some tools need one step for each layer.
  ///
  /// - Parameter digests: of their tar archives, the lowest first.
  public func configuration(with digests: [String]) -> JSON {
    document.with([
      "rootfs": ["type": "layers", "diff_ids": .array(digests.map { .string($0) })],
      "history": .array(steps.map(\.entry)),
    ])
  }
}

extension ImageStore {
  /// - Parameter name: as for ``image(_:owner:)``.
  public func history(of name: String, owner: String) throws(ImageError) -> ImageHistory {
    let image = try store.state.withLock(\.catalog).image(name, owner: ExactString(owner))
    return ImageHistory(try store.folder.document(image.configurationDigest), layers: image.layers)
  }

  /// Of the files in a layer.
  public func byteCount(ofLayer name: String) -> Int {
    store.state.withLock { $0.catalog.layer(name)?.byteCount ?? 0 }
  }
}
