import CArchive
import Glibc

/// Writes a tar archive (POSIX pax where it is needed, otherwise ustar). Not for use by several threads.
public final class TarWriter {
  /// An object of its own, since libarchive still calls it while the writer is deinitialised.
  private final class Output {
    var take: (UnsafeRawBufferPointer) -> Bool

    init(_ take: @escaping (UnsafeRawBufferPointer) -> Bool) { self.take = take }
  }

  private let archive: OpaquePointer
  private let output: Output
  /// For the contents of files.
  let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 256 << 10, alignment: 4096)

  /// - Parameter output: takes the next bytes; false ends the archive with an error.
  public init(_ output: @escaping (UnsafeRawBufferPointer) -> Bool) throws(TarError) {
    guard let archive = archive_write_new() else { throw TarError("out of memory") }
    self.archive = archive
    self.output = Output(output)
    archive_write_set_format_pax(archive)
    archive_write_set_bytes_per_block(archive, 256 << 10)
    archive_write_set_bytes_in_last_block(archive, 512)
    let context = Unmanaged.passUnretained(self.output).toOpaque()
    let status = archive_write_open(
      archive, context, nil,
      { _, context, bytes, count in
        guard let context else { return -1 }
        let output = Unmanaged<Output>.fromOpaque(context).takeUnretainedValue()
        return output.take(UnsafeRawBufferPointer(start: bytes, count: count)) ? count : -1
      }, nil)
    guard status == ARCHIVE_OK else { throw TarError(of: archive) }
  }

  deinit {
    // An archive that was given up must not get an end. It is still closed, since only that frees libarchive's block.
    output.take = { _ in false }
    archive_write_fail(archive)
    archive_write_close(archive)
    archive_write_free(archive)
    buffer.deallocate()
  }

  /// Starts an entry; its contents follow with ``write(_:)``.
  ///
  /// - Parameter parts: of a file with holes, those that have contents.
  public func add(_ entry: TarEntry, parts: [Range<Int64>] = []) throws(TarError) {
    guard let header = archive_entry_new() else { throw TarError("out of memory") }
    defer { archive_entry_free(header) }
    archive_entry_copy_pathname(header, text(entry.name))
    archive_entry_set_size(header, entry.size)
    switch entry.kind {
    case .file: archive_entry_set_filetype(header, S_IFREG)
    case .folder: archive_entry_set_filetype(header, S_IFDIR)
    case .fifo: archive_entry_set_filetype(header, S_IFIFO)
    case .symbolicLink(let target):
      archive_entry_set_filetype(header, S_IFLNK)
      archive_entry_copy_symlink(header, text(target))
    case .hardLink(let target):
      archive_entry_set_filetype(header, S_IFREG)
      archive_entry_copy_hardlink(header, text(target))
    case .device(let type, let major, let minor):
      archive_entry_set_filetype(header, type == "block" ? S_IFBLK : S_IFCHR)
      archive_entry_set_rdevmajor(header, dev_t(major))
      archive_entry_set_rdevminor(header, dev_t(minor))
    }
    let attributes = entry.attributes
    archive_entry_set_perm(header, attributes.mode)
    archive_entry_set_uid(header, Int64(attributes.user))
    archive_entry_set_gid(header, Int64(attributes.group))
    archive_entry_set_mtime(header, time_t(attributes.seconds), Int(attributes.nanoseconds))
    for attribute in attributes.extended {
      archive_entry_xattr_add_entry(header, attribute.name, attribute.value, attribute.value.count)
    }
    for part in parts { archive_entry_sparse_add_entry(header, part.lowerBound, Int64(part.count)) }
    // A warning is about the conversion of a name, which is then written as it is.
    guard archive_write_header(archive, header) >= ARCHIVE_WARN else { throw TarError(of: archive) }
  }

  /// Appends to the contents of the entry. Holes are written, too, as zeros.
  public func write(_ bytes: UnsafeRawBufferPointer) throws(TarError) {
    var rest = bytes
    while !rest.isEmpty {
      let count = archive_write_data(archive, rest.baseAddress, rest.count)
      guard count >= 0 else { throw TarError(of: archive) }
      // The file grew since it was added.
      if count == 0 { return }
      rest = UnsafeRawBufferPointer(rebasing: rest[count...])
    }
  }

  /// Writes the end of the archive.
  public func finish() throws(TarError) {
    guard archive_write_close(archive) == ARCHIVE_OK else { throw TarError(of: archive) }
  }

  private func text(_ bytes: [UInt8]) -> [CChar] { bytes.map { CChar(bitPattern: $0) } + [0] }
}
