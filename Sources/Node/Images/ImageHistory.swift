import JSON
import Model

/// The steps that built an image, each with the layer that the store has for it. It does no I/O.
///
/// The store's layers differ from those in the image's configuration: the store leaves out layers that are never
/// visible, and may add one.
public struct ImageHistory: Sendable {
  public struct Step: Sendable {
    /// An item of `history` (https://github.com/opencontainers/image-spec/blob/main/config.md).
    fileprivate var entry: JSON
    /// The name of the step's layer in the store, if it has one.
    public var layer: String?

    public var createdAt: Timestamp? { Timestamp(entry["created"].text) }
    public var command: String { entry["created_by"].text }
    public var comment: String { entry["comment"].text }
  }

  /// The steps, oldest first.
  public private(set) var steps: [Step] = []
  /// The original configuration of the image.
  public let document: JSON

  /// Matches the steps in an image's configuration with the layers in the store.
  ///
  /// - Parameter layers: The names of the image's layers in the store, topmost first.
  public init(_ configuration: JSON, layers: [String]) {
    document = configuration
    let configuredLayers = (configuration["rootfs"]?["diff_ids"]).words.map(StoreFolder.digits)
    var entries = configuration["history"].items
    if entries.count(where: { $0["empty_layer"] != true }) != configuredLayers.count {
      entries = configuredLayers.map { _ in [:] }
    }
    var remaining = configuredLayers[...]
    var stored = Array(layers.reversed())[...]
    for entry in entries {
      // If a layer occurs twice, the store keeps only the upper one.
      guard entry["empty_layer"] != true, let name = remaining.popFirst(), !remaining.contains(name),
        let index = stored.firstIndex(of: name)
      else {
        steps.append(Step(entry: entry.with(["empty_layer": true])))
        continue
      }
      steps += stored[..<index].map(Self.addedStep) + [Step(entry: entry, layer: name)]
      stored = stored[(index + 1)...]
    }
    steps += stored.map(Self.addedStep)
  }

  private static func addedStep(_ layer: String) -> Step {
    Step(entry: ["comment": "directories and hard links, added by Aether"], layer: layer)
  }

  /// Returns the configuration for layers that were packed again. Its history is rewritten too, since some tools need
  /// exactly one step for each layer.
  ///
  /// - Parameter digests: The digests of the layers' tar archives, lowest first.
  public func configuration(with digests: [String]) -> JSON {
    document.with([
      "rootfs": ["type": "layers", "diff_ids": .array(digests.map { .string($0) })],
      "history": .array(steps.map(\.entry)),
    ])
  }
}

extension ImageStore {
  /// Returns the history of an image, which is named as for ``image(_:owner:)``.
  public func history(of name: String, owner: String) throws(ImageError) -> ImageHistory {
    let image = try store.state.withLock(\.catalog).image(name, owner: ExactString(owner))
    return ImageHistory(try store.folder.document(image.configurationDigest), layers: image.layers)
  }

  /// Returns the total size of the files in a layer.
  public func byteCount(ofLayer name: String) -> Int {
    store.state.withLock { $0.catalog.layer(name)?.byteCount ?? 0 }
  }
}
