import Model
import Mosquitto
import System

extension FieldReader {
  /// Reads `url`, `ca`, `user` and `passwordFile` of an MQTT broker.
  public mutating func broker() throws(APIError) -> MosquittoClient.Options {
    let url = try string("url")
    guard let parts = url.wholeMatch(of: /mqtt(s?):\/\/(?:\[([0-9a-fA-F:.]+)\]|([^:\/@\[\s]+))(?::(\d+))?\/?/),
      case let isSecure = !parts.1.isEmpty, let port = UInt16(parts.4 ?? (isSecure ? "8883" : "1883")), port > 0
    else {
      throw .invalid(path("url"), "is not the address of a broker", accepted: "mqtt://HOST:PORT, mqtts://HOST:PORT")
    }
    var options = MosquittoClient.Options(
      host: String(parts.2 ?? parts.3 ?? ""), port: port, security: isSecure ? .tls : .plain)
    if let file = try optionalString("ca") {
      guard isSecure, file.hasPrefix("/") else {
        throw .invalid(path("ca"), "is \"\(file)\"", accepted: "an absolute path, and only with mqtts://")
      }
      options.security = .tlsTrusting(file: file)
    }
    options.user = try optionalString("user")
    options.password = try fileLines("passwordFile")?.first
    guard options.user != nil || options.password == nil else {
      throw .invalid(path("user"), "is missing", accepted: "the user of the password")
    }
    return options
  }

  /// The lines of the file that a field names, without the empty ones.
  public mutating func fileLines(_ name: String) throws(APIError) -> [String]? {
    guard let file = try optionalString(name) else { return nil }
    do { return try Files.text(file).split(whereSeparator: \.isNewline).map(String.init) } catch {
      throw .invalid(path(name), "cannot be read: \(error)")
    }
  }
}
