/// An address with `http` or `https`, as far as redirects need it (RFC 3986, section 5.2).
package struct WebAddress: Sendable, Hashable, CustomStringConvertible {
  package var scheme: String
  /// Host, with a port unless it is the usual one.
  package var host: String
  /// Path and query, from the slash on.
  var target: String

  init(scheme: String, host: String, target: String) {
    self.scheme = scheme
    self.host = host
    self.target = target
  }

  /// - Parameter base: where a text without a scheme or host starts.
  /// - Returns: `nil` for other schemes, and for addresses with a user or without a host.
  package init?(_ text: String, from base: WebAddress? = nil) {
    let text = text.prefix { $0 != "#" }
    let colon = text.firstRange(of: "://")
    if let colon, text[..<colon.lowerBound].allSatisfy({ $0.isLetter }) {
      self.init(text[..<colon.lowerBound].lowercased(), authority: text[colon.upperBound...])
    } else if text.hasPrefix("//") {
      guard let base else { return nil }
      self.init(base.scheme, authority: text.dropFirst(2))
    } else {
      guard let base else { return nil }
      self = base
      if text.hasPrefix("/") {
        target = String(text)
      } else {
        let path = base.target.prefix { $0 != "?" }
        let folder = path.lastIndex(of: "/").map { path[...$0] } ?? ""
        target = String((text.hasPrefix("?") ? path : folder) + text)
      }
    }
  }

  private init?(_ scheme: String, authority: Substring) {
    let end = authority.firstIndex { $0 == "/" || $0 == "?" } ?? authority.endIndex
    var host = authority[..<end].lowercased()
    guard scheme == "http" || scheme == "https", !host.isEmpty, !host.contains("@") else { return nil }
    let usualPort = scheme == "http" ? ":80" : ":443"
    if host.hasSuffix(usualPort) { host.removeLast(usualPort.count) }
    let target = authority[end...]
    self.init(scheme: scheme, host: host, target: target.hasPrefix("/") ? String(target) : "/" + target)
  }

  package var isEncrypted: Bool { scheme == "https" }
  package var description: String { "\(scheme)://\(host)\(target)" }

  package func hasSameOrigin(as other: WebAddress) -> Bool { scheme == other.scheme && host == other.host }

  /// Whether a host, with or without a port, is this machine by its name alone.
  static func isLoopback(_ host: String) -> Bool {
    if host == "[::1]" || host.hasPrefix("[::1]:") { return true }
    let name = host.split(separator: ":", maxSplits: 1).first ?? ""
    let numbers = name.split(separator: ".", omittingEmptySubsequences: false).map { UInt8($0) }
    return name == "localhost" || (numbers.count == 4 && numbers[0] == 127 && !numbers.contains(nil))
  }
}
