import Gateway
import JSON
import Model
import System

/// The section `trash` of the daemon's configuration.
public struct TrashSettings: ServiceSettings {
  public static let section = "trash"
  static let countMax = 10_000
  /// For this long, data stays even if it is over the size: the largest volume is the one that is missed most.
  private static let grace = Duration.seconds(3600)

  var keep = Duration.seconds(7 * 86_400)
  /// `nil`: a fifth of the file system.
  private var sizeBytes: Int64?

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let value = reader.optional("keep") {
      // A bare 7 would be seconds.
      guard value.stringValue?.last?.isLetter == true, let milliseconds = section.quantity("keep", .duration),
        (0...365 * 86_400_000).contains(milliseconds)
      else {
        throw .invalid(
          "trash.keep", "is not a time of up to 365d", accepted: "such as 7d or 12h; 0s turns the trash off")
      }
      keep = .milliseconds(milliseconds)
    }
    if reader.optional("size") != nil {
      // A bare 50 would be bytes.
      guard let bytes = section.quantity("size", .bytes), bytes >= 1024 else {
        throw .invalid("trash.size", "is not a size of 1Ki or more", accepted: "such as 50Gi")
      }
      sizeBytes = bytes
    }
    try reader.refuseUnknown()
  }

  /// Why an entry is to be erased; `nil`: it stays.
  ///
  /// - Parameters:
  ///   - count: of this entry and those that would go later; likewise `bytes`.
  ///   - space: of its file system.
  func verdict(age: Duration, count: Int, bytes: Int64, space: DiskSpace?) -> String? {
    if age >= keep { return "it has expired" }
    if space?.isUnderPressure == true { return "the disk is nearly full" }
    let isTooLarge = count > Self.countMax || bytes > sizeBytes ?? (space?.totalBytes ?? .max) / 5
    return isTooLarge && age >= Self.grace ? "the trash is full" : nil
  }
}
