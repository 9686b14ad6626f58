import JSON
import Model

/// The fields of the section `cluster` that matter with several control planes.
struct PlaneSettings: Sendable {
  /// How long a leader that has died keeps its place.
  var lease = Duration.seconds(5)
  /// `nil`: the file in the state, which the first control plane creates.
  var keyFile: String?

  mutating func read(_ reader: inout FieldReader) throws(APIError) {
    if let json = reader.optional("lease") {
      guard let milliseconds = Quantity.parse(json, .duration), (2000...300_000).contains(milliseconds),
        milliseconds.isMultiple(of: 1000)
      else {
        throw .invalid(reader.path("lease"), "is \(json.text().prefix(80))", accepted: "whole seconds from 2s to 5m")
      }
      lease = .milliseconds(milliseconds)
    }
    keyFile = try reader.optionalString("keyFile")
    if let keyFile, !keyFile.hasPrefix("/") {
      throw .invalid(reader.path("keyFile"), "is \"\(keyFile.prefix(80))\"", accepted: "an absolute path")
    }
  }
}
