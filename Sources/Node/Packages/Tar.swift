/// An archive that is damaged, or has names that are not allowed.
public struct ArchiveError: Error, Sendable, Equatable, CustomStringConvertible {
  public var reason: String
  /// From the start of the archive.
  public var offset: Int

  package init(reason: String, offset: Int) {
    self.reason = reason
    self.offset = offset
  }

  public var description: String { "\(reason) at offset \(offset)" }
}

/// Regular files in an archive of POSIX.1-1988 ("ustar"), and the variants that GNU tar and Python write for short
/// names.
package enum Tar {
  package struct Member: Equatable {
    package var name: String
    package var contents: [UInt8]

    package init(name: String, contents: [UInt8]) {
      self.name = name
      self.contents = contents
    }
  }

  package static let blockSize = 512

  /// The header of a member.
  package struct Header: Equatable {
    package var name: String
    package var size: Int
    package var kind: UInt8

    package var isFile: Bool { kind == 0 || kind == UInt8(ascii: "0") }
    /// A folder or an extended header, which is skipped.
    var isLeftOut: Bool { [UInt8(ascii: "5"), UInt8(ascii: "x"), UInt8(ascii: "g")].contains(kind) }

    /// - Parameters:
    ///   - block: of ``Tar/blockSize`` bytes.
    ///   - offset: of the block, for errors.
    ///   - allowsFolders: names may contain folders, but cannot leave the target folder.
    /// - Returns: `nil` for a zero block, which ends an archive.
    package init?(_ block: ArraySlice<UInt8>, at offset: Int, allowsFolders: Bool = false) throws(ArchiveError) {
      if block.allSatisfy({ $0 == 0 }) { return nil }
      let header = block
      guard let sum = Tar.octal(header, 148, 8), sum == Tar.checksum(header) else {
        throw ArchiveError(reason: "the header's checksum does not match", offset: offset)
      }
      guard let size = Tar.octal(header, 124, 12) else {
        throw ArchiveError(reason: "the size exceeds the archive", offset: offset)
      }
      kind = header[header.startIndex + 156]
      self.size = size
      name = ""
      guard isFile else { return }
      name = try Tar.name(header, offset, allowsFolders: allowsFolders)
    }
  }

  /// Padding after contents of this size, so that the next header starts at a block boundary.
  package static func padding(after size: Int) -> Int { (blockSize - size % blockSize) % blockSize }

  /// Members in order; folders and extended headers are skipped, links and devices are refused.
  package static func read(_ bytes: [UInt8]) throws(ArchiveError) -> [Member] {
    var members: [Member] = []
    var offset = 0
    while offset + blockSize <= bytes.count {
      guard let header = try Header(bytes[offset..<offset + blockSize], at: offset) else { return members }
      guard header.size <= bytes.count - offset - blockSize else {
        throw ArchiveError(reason: "the size exceeds the archive", offset: offset)
      }
      let contents = offset + blockSize..<offset + blockSize + header.size
      guard header.isFile || header.isLeftOut else {
        throw ArchiveError(reason: "unsupported member type \(header.kind)", offset: offset)
      }
      if header.isFile {
        if members.contains(where: { $0.name == header.name }) {
          throw ArchiveError(reason: "\(header.name) occurs twice", offset: offset)
        }
        members.append(Member(name: header.name, contents: Array(bytes[contents])))
      }
      offset = contents.upperBound + padding(after: header.size)
    }
    throw ArchiveError(reason: "the end marker is missing", offset: min(offset, bytes.count))
  }

  package static func write(_ members: [Member]) -> [UInt8] {
    var result: [UInt8] = []
    for member in members {
      result += header(member.name, size: member.contents.count) + member.contents
      result += [UInt8](repeating: 0, count: padding(after: member.contents.count))
    }
    return result + [UInt8](repeating: 0, count: 2 * blockSize)
  }

  /// - Parameter name: of at most 100 bytes.
  package static func header(_ name: String, size: Int) -> [UInt8] {
    var header = [UInt8](repeating: 0, count: blockSize)
    func put(_ text: String, at offset: Int) {
      header.replaceSubrange(offset..<offset + text.utf8.count, with: text.utf8)
    }
    put(name, at: 0)
    put("0000644", at: 100)
    put("0000000", at: 108)
    put("0000000", at: 116)
    put(octal(size, 11), at: 124)
    put(octal(0, 11), at: 136)
    put("0", at: 156)
    put("ustar", at: 257)
    put("00", at: 263)
    put(octal(checksum(header[...]), 6), at: 148)
    header[155] = UInt8(ascii: " ")
    return header
  }

  /// A name as AkiraOS's tools write it, without a leading `./`.
  private static func name(
    _ header: ArraySlice<UInt8>, _ offset: Int, allowsFolders: Bool
  ) throws(ArchiveError) -> String {
    let start = header.startIndex
    var bytes = header[start..<start + 100].prefix { $0 != 0 }
    if bytes.starts(with: [0x2E, 0x2F]) { bytes = bytes.dropFirst(2) }
    let slash = UInt8(ascii: "/")
    let parts = bytes.split(separator: slash, omittingEmptySubsequences: false)
    guard header[start + 345] == 0 || !header[start + 257..<start + 262].elementsEqual("ustar".utf8),
      bytes.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "\\") }),
      allowsFolders || parts.count == 1, parts.allSatisfy({ !$0.isEmpty && $0.first != 0x2E })
    else { throw ArchiveError(reason: "the name is not allowed", offset: offset) }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// The header's checksum, with its own field counted as spaces.
  private static func checksum(_ header: ArraySlice<UInt8>) -> Int {
    header.enumerated().reduce(0) { $0 + ((148..<156).contains($1.offset) ? 0x20 : Int($1.element)) }
  }

  private static func octal(_ header: ArraySlice<UInt8>, _ at: Int, _ length: Int) -> Int? {
    let start = header.startIndex + at
    let digits = header[start..<start + length].drop { $0 == 0x20 }.prefix { $0 != 0 && $0 != 0x20 }
    guard !digits.isEmpty, digits.allSatisfy({ (0x30...0x37).contains($0) }) else { return nil }
    return digits.reduce(0) { $0 << 3 | Int($1 - 0x30) }
  }

  private static func octal(_ number: Int, _ length: Int) -> String {
    let digits = String(number, radix: 8)
    return String(repeating: "0", count: max(0, length - digits.utf8.count)) + digits
  }
}
