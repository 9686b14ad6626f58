import CArchive
import Glibc

/// A tar archive that cannot be read or written.
public struct TarError: Error, Sendable, Equatable, CustomStringConvertible {
  public var description: String

  init(_ description: String) { self.description = description }

  /// libarchive's message for its last failure.
  init(of archive: OpaquePointer) {
    description = archive_error_string(archive).map { String(cString: $0) } ?? "libarchive gives no reason"
  }
}

/// Reads a tar archive (POSIX, GNU, star) from bytes that arrive in pieces. Not for use by several threads.
public final class TarReader {
  private let archive: OpaquePointer
  private let next: () -> UnsafeRawBufferPointer?
  private let inflatedBytesMax: Int?
  private var bytesRead: Int64 = 0
  /// Where the contents of the current entry end in the archive.
  private var contentsEnd: Int64 = 0
  private let zeros = UnsafeMutableRawBufferPointer.allocate(byteCount: 512, alignment: 1)

  /// - Parameters:
  ///   - inflatedBytesMax: accepts gzip, bzip2, xz and zstd as well, up to this size.
  ///   - next: gives the next bytes, which stay valid until the following call; `nil` at the end.
  public init(inflatedBytesMax: Int? = nil, _ next: @escaping () -> UnsafeRawBufferPointer?) throws(TarError) {
    guard let archive = archive_read_new() else { throw TarError("out of memory") }
    self.archive = archive
    self.next = next
    self.inflatedBytesMax = inflatedBytesMax
    if inflatedBytesMax != nil {
      archive_read_support_filter_gzip(archive)
      archive_read_support_filter_bzip2(archive)
      archive_read_support_filter_xz(archive)
      archive_read_support_filter_zstd(archive)
    }
    archive_read_support_format_tar(archive)
    archive_read_support_format_empty(archive)
    let context = Unmanaged.passUnretained(self).toOpaque()
    let status = archive_read_open(
      archive, context, nil,
      { _, context, bytes in
        guard let context, let bytes else { return -1 }
        let reader = Unmanaged<TarReader>.fromOpaque(context).takeUnretainedValue()
        let piece = reader.nextPiece()
        bytes.pointee = piece?.baseAddress
        return piece?.count ?? 0
      }, nil)
    guard status == ARCHIVE_OK else { throw TarError(of: archive) }
  }

  deinit {
    archive_read_free(archive)
    zeros.deallocate()
  }

  /// Go's reader accepts an archive that ends with the last byte of a file, so there are images like that, such as
  /// those of `umoci insert`. libarchive needs the rest of the block.
  private func nextPiece() -> UnsafeRawBufferPointer? {
    var piece = next()
    if piece == nil, bytesRead == contentsEnd {
      zeros.initializeMemory(as: UInt8.self, repeating: 0)
      piece = UnsafeRawBufferPointer(rebasing: zeros.prefix(Int(-bytesRead & 511)))
    }
    bytesRead += Int64(piece?.count ?? 0)
    return piece
  }

  /// In a UTF-8 locale libarchive composes characters, so that two names can become one. In the C locale it fails to
  /// convert names of other than ASCII characters, says so in a warning, and gives them as they are in the archive.
  private static let locale = PlainLocale()

  // Safe: a locale object is never changed.
  private struct PlainLocale: @unchecked Sendable {
    let value = newlocale(carchive_character_types, "C", nil)
  }

  /// The next entry; `nil` at the end of the archive.
  public func nextEntry() throws(TarError) -> TarEntry? {
    let locale = uselocale(Self.locale.value)
    defer { uselocale(locale) }
    var entry: OpaquePointer?
    let status = archive_read_next_header(archive, &entry)
    if status == ARCHIVE_EOF { return nil }
    guard let entry, status == ARCHIVE_OK || (status == ARCHIVE_WARN && hasPlainNames) else {
      throw TarError(of: archive)
    }
    contentsEnd = archive_filter_bytes(archive, 0) &+ archive_entry_size(entry)
    if let inflatedBytesMax, contentsEnd < 0 || contentsEnd > inflatedBytesMax {
      throw TarError("it unpacks to more than \(inflatedBytesMax) bytes")
    }
    return try TarEntry(entry)
  }

  /// After the last entry: whether blocks of zeros followed it. An archive that was cut between two entries lacks them.
  public var hasEndMark: Bool { archive_filter_bytes(archive, 0) - archive_read_header_position(archive) >= 512 }

  /// Whether the last warning is only about the conversion of names.
  private var hasPlainNames: Bool {
    archive_error_string(archive).map { String(cString: $0).hasSuffix("to current locale.") } ?? false
  }

  /// The next part of the entry's contents, and its offset in the file, behind which there may be a hole. The bytes stay
  /// valid until the next call.
  public func nextBlock() throws(TarError) -> (bytes: UnsafeRawBufferPointer, offset: Int64)? {
    var address: UnsafeRawPointer?
    var (count, offset) = (0, la_int64_t(0))
    switch archive_read_data_block(archive, &address, &count, &offset) {
    case ARCHIVE_OK: return (UnsafeRawBufferPointer(start: address, count: count), offset)
    case ARCHIVE_EOF: return nil
    default: throw TarError(of: archive)
    }
  }
}
