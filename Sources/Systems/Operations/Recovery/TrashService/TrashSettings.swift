import Gateway
import JSON
import Model

/// The section `trash` of the daemon's configuration.
public struct TrashSettings: ServiceSettings {
  public static let section = "trash"

  /// How long data is kept. Zero turns the trash off.
  var keep = Duration.seconds(7 * 86_400)
  /// The size limit, or `nil` for a fifth of the file system.
  private(set) var sizeBytes: Int64?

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
}
