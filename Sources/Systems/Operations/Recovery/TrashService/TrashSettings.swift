import Gateway
import JSON
import Model
import System

/// The section `trash` of the daemon's configuration.
public struct TrashSettings: ServiceSettings {
  public static let section = "trash"
  /// The number of entries above which the trash counts as full.
  static let countMax = 10_000
  /// How long data is kept even if the trash is over its limits, because the largest volume is the one that is missed
  /// most.
  private static let grace = Duration.seconds(3600)

  /// How long data is kept. Zero turns the trash off.
  var keep = Duration.seconds(7 * 86_400)
  /// The size limit, or `nil` for a fifth of the file system.
  private var sizeBytes: Int64?

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let value = reader.optional("keep") {
      // A unit is required, because a bare 7 would mean seconds.
      guard value.stringValue?.last?.isLetter == true, let milliseconds = section.quantity("keep", .duration),
        (0...365 * 86_400_000).contains(milliseconds)
      else {
        throw .invalid(
          "trash.keep", "is not a time of up to 365d", accepted: "such as 7d or 12h; 0s turns the trash off")
      }
      keep = .milliseconds(milliseconds)
    }
    if reader.optional("size") != nil {
      // There is a minimum, because a bare 50 would mean bytes.
      guard let bytes = section.quantity("size", .bytes), bytes >= 1024 else {
        throw .invalid("trash.size", "is not a size of 1Ki or more", accepted: "such as 50Gi")
      }
      sizeBytes = bytes
    }
    try reader.refuseUnknown()
  }

  /// Returns why an entry should be erased, or `nil` if it stays.
  ///
  /// - Parameters:
  ///   - age: The time since the deletion.
  ///   - count: The number of entries, counting this one and those that would be erased after it.
  ///   - bytes: The total size of the same entries.
  ///   - space: The space on the entry's file system.
  func reasonToErase(age: Duration, count: Int, bytes: Int64, space: DiskSpace?) -> String? {
    if age >= keep { return "it has expired" }
    if space?.isUnderPressure == true { return "the disk is nearly full" }
    let bytesMax = sizeBytes ?? (space?.totalBytes ?? .max) / 5
    let isTooLarge = count > Self.countMax || bytes > bytesMax
    return isTooLarge && age >= Self.grace ? "the trash is full" : nil
  }
}
