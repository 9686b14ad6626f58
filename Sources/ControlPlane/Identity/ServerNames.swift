import Crypto
import Glibc

/// The names in the daemon's certificate, which clients compare with the address that they connect to.
public enum ServerNames {
  /// - Returns: `nil` if the text is neither a hostname nor an address.
  public static func name(_ text: String) -> SubjectAltName? {
    if let address = try? SubjectAltName.ip(address: text) { return address }
    let labels = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
    func isDigit(_ byte: UInt8) -> Bool { (0x30...0x39).contains(byte) }
    let isHost =
      text.utf8.count <= 253
      && labels.allSatisfy { label in
        (1...63).contains(label.count) && label.first != 0x2D && label.last != 0x2D
          && label.allSatisfy { isDigit($0) || (0x61...0x7A).contains($0 | 0x20) || $0 == 0x2D }
      }
    // A name whose last label is a number is a mistyped address.
    return isHost && labels.last?.allSatisfy(isDigit) == false ? .dns(text) : nil
  }

  /// The machine's name and addresses, for a daemon that listens on all of them.
  public static func ofMachine() -> [SubjectAltName] {
    var host = [CChar](repeating: 0, count: 256)
    var names: [SubjectAltName] = []
    if gethostname(&host, host.count - 1) == 0,
      let name = name(String(decoding: host.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self))
    {
      names.append(name)
    }
    var first: UnsafeMutablePointer<ifaddrs>?
    guard getifaddrs(&first) == 0 else { return names }
    defer { freeifaddrs(first) }
    var next = first
    while let interface = next {
      next = interface.pointee.ifa_next
      guard let address = interface.pointee.ifa_addr else { continue }
      switch Int32(address.pointee.sa_family) {
      case AF_INET:
        let raw = address.withMemoryRebound(to: sockaddr_in.self, capacity: 1) { $0.pointee.sin_addr }
        names.append(.ip(withUnsafeBytes(of: raw) { Array($0) }))
      case AF_INET6:
        let raw = address.withMemoryRebound(to: sockaddr_in6.self, capacity: 1) { $0.pointee.sin6_addr }
        let bytes = withUnsafeBytes(of: raw) { Array($0) }
        // Link-local addresses are valid only on their own link.
        if bytes[0] != 0xFE || bytes[1] & 0xC0 != 0x80 { names.append(.ip(bytes)) }
      default: continue
      }
    }
    // Limits the certificate's size on machines with thousands of container networks.
    return Array(names.prefix(64))
  }
}
