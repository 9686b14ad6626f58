import Glibc
import System

/// A socket of this network namespace that takes connections or datagrams, as /proc/net shows it.
public struct ListeningSocket: Sendable {
  /// 4 or 16 bytes; all zero for every address.
  public var address: [UInt8]
  public var port: UInt16
  private var inode: Substring

  public static func all(isUDP: Bool) -> [ListeningSocket] {
    let (name, state) = isUDP ? ("udp", "07") : ("tcp", "0A")
    return [name, name + "6"].flatMap { table -> [ListeningSocket] in
      let bytes = (try? Files.read("/proc/net/\(table)", limit: 256 << 20)) ?? []
      return String(decoding: bytes, as: UTF8.self).split(separator: "\n").compactMap { line in
        let columns = line.split(separator: " ")
        guard columns.count > 9, columns[3] == state else { return nil }
        return ListeningSocket(local: columns[1], inode: columns[9])
      }
    }
  }

  /// - Parameter local: `ADDRESS:PORT` in hexadecimal; the address in words of 32 bits in this machine's byte order.
  private init?(local: Substring, inode: Substring) {
    let parts = local.split(separator: ":")
    guard parts.count == 2, let port = UInt16(parts[1], radix: 16) else { return nil }
    let words = stride(from: 0, to: parts[0].count, by: 8).compactMap {
      UInt32(parts[0].dropFirst($0).prefix(8), radix: 16)
    }
    address = words.withUnsafeBytes { Array($0) }
    self.port = port
    self.inode = inode
  }

  /// A process that has it open; `nil` if the caller may see none.
  public var holder: (pid: Int32, name: String)? {
    let wanted = Array("socket:[\(inode)]".utf8)
    var target = [UInt8](repeating: 0, count: 64)
    for pid in ((try? Files.names(in: "/proc")) ?? []).compactMap({ Int32($0) }).sorted() {
      for descriptor in (try? Files.names(in: "/proc/\(pid)/fd")) ?? [] {
        let count = readlink("/proc/\(pid)/fd/\(descriptor)", &target, 64)
        guard target.prefix(max(0, count)).elementsEqual(wanted) else { continue }
        return (pid, (try? Files.text("/proc/\(pid)/comm")) ?? "")
      }
    }
    return nil
  }
}
