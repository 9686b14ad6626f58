/// Reads the files that a file refers to; paths are relative to the folder of that file.
public struct FileAccess: Sendable {
  public enum Content: Sendable, Equatable {
    case bytes([UInt8])
    case missing
    /// Why it cannot be read.
    case failed(String)
  }

  /// Maximum file size in bytes.
  public static let sizeMax = 16 << 20

  public var read: @Sendable (_ path: String) -> Content

  public init(_ read: @escaping @Sendable (_ path: String) -> Content) { self.read = read }

  /// No files.
  public static let none = FileAccess { _ in .missing }

  /// Files in memory, by path.
  public static func memory(_ files: [String: [UInt8]]) -> FileAccess {
    FileAccess { path in files[normal(path)].map(Content.bytes) ?? .missing }
  }

  /// The same files, with paths relative to a subfolder.
  public func below(_ folder: String) -> FileAccess {
    guard !folder.isEmpty, folder != "." else { return self }
    let read = read
    return FileAccess { path in read(path.hasPrefix("/") ? path : folder + "/" + path) }
  }

  /// The folder of a path; empty for a bare file name.
  public static func folder(of path: String) -> String {
    guard let slash = path.utf8.lastIndex(of: UInt8(ascii: "/")) else { return "" }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  /// Resolves `.` and `..`.
  public static func normal(_ path: String) -> String {
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part == "..", let last = parts.last, last != ".." {
        parts.removeLast()
      } else {
        parts.append(part)
      }
    }
    return (path.hasPrefix("/") ? "/" : "") + parts.joined(separator: "/")
  }
}
