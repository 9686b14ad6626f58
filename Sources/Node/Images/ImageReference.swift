/// The name of an image: registry, repository, tag and digest, by the rules of
/// https://github.com/distribution/reference. `debian:12` stands for `docker.io/library/debian:12`.
public struct ImageReference: Sendable, Hashable, CustomStringConvertible {
  /// Host, with a port if it is not the usual one.
  public private(set) var registry: String
  public private(set) var repository: String
  /// `latest` in a name with neither tag nor digest.
  public private(set) var tag: String?
  /// Of the manifest: `sha256:` and 64 digits.
  public private(set) var digest: String?

  /// The registry of names without one.
  public static let standardRegistry = "docker.io"

  public init(_ text: String) throws(ImageError) {
    func invalid(_ reason: String) -> ImageError {
      ImageError(.invalidName, "image name \"\(String(showing: text.utf8))\": \(reason)")
    }
    // Only ASCII characters are valid, so that characters and bytes are the same from here on.
    guard text.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else {
      throw invalid("only letters, digits and . _ - / : @ are accepted")
    }
    if let scheme = text.firstRange(of: "://") { throw invalid("leave out \(text[..<scheme.upperBound])") }
    var name = text[...]
    if let at = name.lastIndex(of: "@") {
      let digest = String(name[name.index(after: at)...])
      guard Self.isDigest(digest) else { throw invalid("after @ comes sha256: and 64 digits from 0 to 9 and a to f") }
      self.digest = digest
      name = name[..<at]
    }
    if let colon = name.lastIndex(of: ":"), !name[colon...].contains("/") {
      let tag = String(name[name.index(after: colon)...])
      guard Self.isTag(tag) else {
        throw invalid("after : comes a tag of up to 128 letters, digits and . _ -, which does not start with . or -")
      }
      self.tag = tag
      name = name[..<colon]
    }
    (registry, repository) = Self.split(name)
    guard !name.isEmpty else { throw invalid("it is empty") }
    guard Self.isHost(registry) else { throw invalid("\(registry) is not a host with an optional port") }
    if repository.contains(where: \.isUppercase) { throw invalid("the repository \(repository) must be in lower case") }
    guard repository.split(separator: "/", omittingEmptySubsequences: false).allSatisfy(Self.isPart) else {
      throw invalid("the parts of a repository are lower-case letters and digits, with . _ or - between them")
    }
    guard registry.utf8.count + repository.utf8.count < 255 else { throw invalid("it is longer than 255 characters") }
    // Docker keeps such names for digests.
    guard registry != Self.standardRegistry || !Self.isHex(name) else { throw invalid("64 digits are not a name") }
    if tag == nil, digest == nil { tag = "latest" }
  }

  /// The whole name.
  public var description: String { "\(registry)/\(repository)" + suffix }

  /// The name as people write it, without what is usual.
  public var familiar: String {
    guard registry == Self.standardRegistry else { return description }
    let official = "library/"
    return (repository.hasPrefix(official) ? String(repository.dropFirst(official.count)) : repository) + suffix
  }

  /// The digest of an image, or a prefix of it, if the text was `sha256:DIGITS`. That only looks like a name with a tag.
  var bareDigest: String? {
    guard registry == Self.standardRegistry, repository == "library/sha256", digest == nil else { return nil }
    return familiar
  }

  private var suffix: String { (tag.map { ":\($0)" } ?? "") + (digest.map { "@\($0)" } ?? "") }

  // MARK: Grammar

  private static func split(_ name: Substring) -> (registry: String, repository: String) {
    let slash = name.firstIndex(of: "/")
    let first = name[..<(slash ?? name.startIndex)]
    let isHost = first.contains { $0 == "." || $0 == ":" || $0.isUppercase } || first == "localhost"
    var (registry, repository) = (standardRegistry, String(name))
    if let slash, isHost { (registry, repository) = (String(first), String(name[name.index(after: slash)...])) }
    if registry == "index.docker.io" { registry = standardRegistry }
    if registry == standardRegistry, !repository.contains("/") { repository = "library/\(repository)" }
    return (registry, repository)
  }

  /// Whether `text` is a SHA-256 as manifests and names write it.
  static func isDigest(_ text: String) -> Bool {
    text.utf8.starts(with: "sha256:".utf8) && isHex(text.dropFirst("sha256:".count))
  }

  private static func isHex(_ text: Substring) -> Bool {
    text.utf8.count == 64 && text.utf8.allSatisfy { isDigit($0) || (0x61...0x66).contains($0) }
  }

  private static func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
  private static func isLetter(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte | 0x20) }

  private static func isTag(_ text: String) -> Bool {
    guard let first = text.utf8.first, text.utf8.count <= 128, first != 0x2E, first != 0x2D else { return false }
    return text.utf8.allSatisfy { isDigit($0) || isLetter($0) || $0 == 0x5F || $0 == 0x2E || $0 == 0x2D }
  }

  /// Letters and digits, and between them one dot, one or two underscores, or any number of hyphens.
  private static func isPart(_ text: Substring) -> Bool {
    var separator: [UInt8] = []
    var isStart = true
    for byte in text.utf8 {
      if isDigit(byte) || (0x61...0x7A).contains(byte) {
        let isHyphens = separator.allSatisfy { $0 == 0x2D }
        guard isHyphens || separator == [0x2E] || separator == [0x5F] || separator == [0x5F, 0x5F] else { return false }
        guard !isStart || separator.isEmpty else { return false }
        (separator, isStart) = ([], false)
      } else {
        separator.append(byte)
      }
    }
    return !isStart && separator.isEmpty
  }

  private static func isHost(_ text: String) -> Bool {
    var host = text[...]
    if let colon = host.lastIndex(of: ":"), !host[colon...].contains("]") {
      let port = host[host.index(after: colon)...]
      guard port.utf8.allSatisfy(isDigit), let number = UInt16(port), number > 0 else { return false }
      host = host[..<colon]
    }
    if host.first == "[", host.last == "]" {
      return host.count > 3 && host.dropFirst().dropLast().allSatisfy { $0.isHexDigit || $0 == ":" }
    }
    return host.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { label in
      label.first != "-" && label.last != "-" && !label.isEmpty
        && label.utf8.allSatisfy { isDigit($0) || isLetter($0) || $0 == 0x2D }
    }
  }
}
