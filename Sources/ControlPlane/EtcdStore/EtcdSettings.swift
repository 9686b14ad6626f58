import Etcd
import JSON
import Model

/// The section `store.etcd` of the configuration.
public struct EtcdSettings: Sendable {
  public var client: EtcdConfiguration
  /// Ends with a slash.
  public private(set) var prefix: String
  var retention = Retention()

  public init(_ client: EtcdConfiguration, prefix: String = "/aether/") {
    self.client = client
    self.prefix = prefix.hasSuffix("/") ? prefix : prefix + "/"
  }

  public init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    var client = EtcdConfiguration(endpoints: try reader.stringArray("endpoints"))
    for (name, field) in [("ca", \EtcdConfiguration.ca), ("certificate", \.certificate), ("key", \.key)] {
      client[keyPath: field] = try reader.optionalString(name)
      guard client[keyPath: field]?.hasPrefix("/") != false else {
        throw .invalid(reader.path(name), "is not an absolute path", accepted: "the path of a PEM file")
      }
    }
    client.isInsecure = try reader.optionalBool("insecure") ?? false
    if let seconds = try reader.optionalInteger("timeoutSeconds") {
      guard (1...300).contains(seconds) else {
        throw .invalid(reader.path("timeoutSeconds"), "is \(seconds)", accepted: "1 to 300")
      }
      client.timeout = .seconds(seconds)
    }
    let prefix = try reader.optionalString("prefix") ?? "/aether/"
    guard prefix.wholeMatch(of: /[A-Za-z0-9._\/-]{1,128}/) != nil else {
      throw .invalid(
        reader.path("prefix"), "is \"\(prefix.prefix(80))\"", accepted: "1 to 128 letters, digits and . _ - /")
    }
    try reader.refuseUnknown()
    do { try client.check() } catch { throw APIError(etcd: error, path: path) }
    self.init(client, prefix: prefix)
  }
}

extension APIError {
  init(etcd error: EtcdError, path: String = "store.etcd") {
    if case .invalid(let field, let problem, let accepted) = error {
      self = .invalid("\(path).\(field)", problem, accepted: accepted)
    } else {
      self.init(.unavailable, error.description)
    }
  }
}
