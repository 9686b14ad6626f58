import Archive
import System

/// The user and group ids above 65535 that an image names. A cell cannot map all of those, so it is told which.
public enum ImageUsers {
  /// Beside the files of a layer that has such owners: one id in each line.
  static let fileName = "owners"
  /// Of one layer.
  private static let countMax = 1024

  /// - Parameters:
  ///   - layers: the folders that overlayfs stacks.
  ///   - user: `USER` or `USER:GROUP`, each a name or a number.
  public static func of(layers: [String], user: String?) -> Set<UInt32> {
    var words = user?.split(separator: ":") ?? []
    for layer in layers where layer.hasSuffix("/" + LayerWriter.filesName) {
      let path = String(layer.dropLast(LayerWriter.filesName.count)) + fileName
      guard let bytes = try? Files.read(path, limit: countMax * 11 + 1) else { continue }
      words += String(decoding: bytes, as: UTF8.self).split(separator: "\n")
    }
    return Set(words.compactMap { UInt32($0) }.filter(isHigh))
  }

  static func note(_ attributes: FileAttributes, in ids: inout Set<UInt32>) {
    if isHigh(attributes.user), ids.count < countMax { ids.insert(attributes.user) }
    if isHigh(attributes.group), ids.count < countMax { ids.insert(attributes.group) }
  }

  static func bytes(_ ids: Set<UInt32>) -> [UInt8] { ids.sorted().flatMap { "\($0)\n".utf8 } }

  private static func isHigh(_ id: UInt32) -> Bool { id > 65_535 }
}
