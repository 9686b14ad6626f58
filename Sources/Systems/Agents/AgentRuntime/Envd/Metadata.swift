import CAgent
import Glibc
import HTTP
import System

/// What a client says about a file, kept in its extended attributes.
struct Metadata {
  private static let header = "x-metadata-"
  private static let namespace = "user.e2b."
  private static let keyBytesMax = 246
  private static let bytesMax = 4096

  private(set) var values: [String: String] = [:]

  init(_ headers: HTTPHeaders) throws {
    for (name, value) in headers where name.lowercased().hasPrefix(Self.header) {
      let key = String(name.lowercased().dropFirst(Self.header.count))
      guard 1...Self.keyBytesMax ~= key.utf8.count, value.utf8.allSatisfy({ 32..<127 ~= $0 }) else {
        throw Failure(
          "\(name.prefix(80)) is not valid; accepted: a key of 1 to \(Self.keyBytesMax) bytes, and printable ASCII")
      }
      values[key] = values[key] ?? value
    }
    guard values.reduce(0, { $0 + Self.namespace.count + $1.key.count + $1.value.count }) <= Self.bytesMax else {
      throw Failure("the metadata are larger than \(Self.bytesMax) bytes")
    }
  }

  /// Empty where the file system has no attributes.
  init(of path: String) {
    for name in Self.bytes({ listxattr(path, $0?.assumingMemoryBound(to: CChar.self), $1) }).split(separator: 0)
    where name.starts(with: Self.namespace.utf8) {
      values[name.dropFirst(Self.namespace.count).text] = Self.bytes { getxattr(path, name.text, $0, $1) }.text
    }
  }

  private static func bytes(_ get: (UnsafeMutableRawPointer?, Int) -> Int) -> [UInt8] {
    guard case let size = get(nil, 0), size > 0 else { return [] }
    return [UInt8](unsafeUninitializedCapacity: size) { $1 = max(0, get($0.baseAddress, size)) }
  }

  func replace(at path: String) throws {
    for key in Metadata(of: path).values.keys
    where values[key] == nil && removexattr(path, Self.namespace + key) != 0 {
      throw SystemError("remove the metadata of", path, errno: errno)
    }
    for (key, value) in values where setxattr(path, Self.namespace + key, value, value.utf8.count, 0) != 0 {
      throw SystemError("set the metadata of", path, errno: errno)
    }
  }
}
