import Archive
import System

/// The user and group IDs above 65535 that an image uses. A cell cannot map all such IDs, so it needs to know which.
public enum ImageUsers {
  /// The file that lists a layer's high IDs, one on each line. It lies beside the layer's files.
  static let fileName = "owners"
  /// The maximum number of IDs that are recorded for one layer.
  private static let countMax = 1024

  /// Returns the high IDs that own files in the layers, or that `user` names.
  ///
  /// - Parameters:
  ///   - layers: The folders that overlayfs stacks.
  ///   - user: `USER` or `USER:GROUP`, each a name or a number.
  public static func ids(inLayers layers: [String], user: String?) -> Set<UInt32> {
    var candidates = user?.split(separator: ":") ?? []
    for layer in layers where layer.hasSuffix("/" + LayerWriter.filesName) {
      let path = String(layer.dropLast(LayerWriter.filesName.count)) + fileName
      // Each line has up to ten digits and a line feed.
      guard let bytes = try? Files.read(path, limit: countMax * 11 + 1) else { continue }
      candidates += String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    }
    return Set(candidates.compactMap { UInt32($0) }.filter(isHigh))
  }

  /// Adds the owner and the group of a file to `ids`, if they are high.
  static func note(_ attributes: FileAttributes, in ids: inout Set<UInt32>) {
    if isHigh(attributes.user), ids.count < countMax { ids.insert(attributes.user) }
    if isHigh(attributes.group), ids.count < countMax { ids.insert(attributes.group) }
  }

  /// Returns the contents of the file ``fileName``.
  static func bytes(_ ids: Set<UInt32>) -> [UInt8] { ids.sorted().flatMap { "\($0)\n".utf8 } }

  private static func isHigh(_ id: UInt32) -> Bool { id > 65_535 }
}
