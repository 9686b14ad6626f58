import Gateway
import HTTPClient
import Images
import JSON
import Model

/// The section `images` of the configuration: how registries are reached, and which user ids images get.
public struct ImageSettings: ServiceSettings {
  public static let section = "images"

  /// Without credentials, which owners declare as secrets.
  private(set) var options = PullOptions()
  private(set) var allUsersFor: String?

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let file = try reader.optionalString("ca") {
      guard file.hasPrefix("/") else { throw .invalid("images.ca", "is \"\(file)\"", accepted: "an absolute path") }
      options.authority = .file(file)
    }
    if let proxy = try reader.optionalString("proxy") {
      guard ["http://", "https://"].contains(where: proxy.hasPrefix) else {
        throw .invalid("images.proxy", "is \"\(proxy)\"", accepted: "http://HOST:PORT")
      }
      options.proxy = proxy
    }
    allUsersFor = try reader.optionalString("allUsersFor")
    if allUsersFor == "" { throw .invalid("images.allUsersFor", "is empty", accepted: "the name of a user") }
    for member in try reader.optionalObject("registries")?.objectValue?.members ?? [] {
      try read(registry: member.name, member.value, path: "images.registries.\(member.name)")
    }
    try reader.refuseUnknown()
  }

  private mutating func read(registry name: String, _ value: JSON, path: String) throws(APIError) {
    guard let registry = try? ImageReference("\(name)/a").registry, registry == name else {
      throw .invalid(path, "is not a registry", accepted: "HOST or HOST:PORT, such as docker.io or localhost:5000")
    }
    var reader = try FieldReader(value, path: path)
    let mirrors = reader.optional("mirrors") == nil ? [] : try reader.stringArray("mirrors")
    for mirror in mirrors where (try? ImageReference("\(mirror)/a")) == nil || mirror.contains("://") {
      throw .invalid("\(path).mirrors", "has \"\(mirror)\"", accepted: "HOST[:PORT][/PATH]")
    }
    options.registries.insert(name)
    if !mirrors.isEmpty { options.mirrors[name] = mirrors }
    if try reader.optionalBool("plainHTTP") == true { options.plainHTTP.insert(name) }
    try reader.refuseUnknown()
  }
}
