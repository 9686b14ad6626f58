import CLinux
import Glibc
import Hypervisors
import System

/// New disks. The node never reads a file system that a guest has written.
enum Disks {
  static let formatter = ["/usr/sbin/mke2fs", "/sbin/mke2fs"].first(where: Files.exists)
  /// Checksums cost an emulated processor much time. A sparse file reads as zeros, so nothing needs to be cleared.
  static let formatArguments = [
    formatter ?? "mke2fs", "-qF", "-t", "ext4", "-b", "4096", "-m", "0", "-O",
    "^metadata_csum,uninit_bg,^resize_inode,sparse_super2", "-E",
    "lazy_itable_init=1,lazy_journal_init=1,nodiscard,num_backup_sb=0",
  ]

  static func makeEmpty(_ path: String, bytes: Int64) throws {
    let file = try SparseFile.create(path, bytes: bytes, mode: 0o666)
    let words = (formatArguments + [path]).map { strdup($0) } + [nil]
    defer { for word in words { free(word) } }
    var output: Int32 = -1
    let status = clinux_run_in(-1, formatArguments[0], words, file.raw, &output)
    if status < 0 { throw SystemError("start", "mke2fs", errno: -status) }
    let text = String(decoding: try FileDescriptor(owning: output).readAll(limit: 1000), as: UTF8.self)
    if status != 0 { throw MachineError("the disk cannot be formatted: \(text)") }
  }

  /// An empty qcow2 file of up to 4 TiB (QEMU's docs/interop/qcow2). Starting qemu-img would take as long as a clone.
  ///
  /// - Parameter base: the name of the file below it, in the same folder.
  static func makeOverlay(_ path: String, on base: String, isRaw: Bool, bytes: Int64) throws {
    func big(_ numbers: Int64..., size: Int) -> [UInt8] {
      numbers.flatMap { number in (0..<size).reversed().map { UInt8(truncatingIfNeeded: number >> ($0 * 8)) } }
    }
    let (cluster, nameOffset, format): (Int64, Int64, String) = (65_536, 512, isRaw ? "raw" : "qcow2")
    // Four clusters: header, refcount table, refcount block, L1 table with an entry for each 512 MiB.
    let header = [
      big(0x5146_49fb, 3, size: 4), big(nameOffset, size: 8), big(Int64(base.utf8.count), 16, size: 4),
      big(bytes, size: 8),
      big(0, (bytes + (1 << 29) - 1) >> 29, size: 4), big(3 * cluster, cluster, size: 8), big(1, 0, size: 4),
      big(0, 0, 0, 0, size: 8), big(4, 104, size: 4),
      // The extension with the format of the base.
      big(0xe279_2aca, Int64(format.utf8.count), size: 4), Array(format.utf8),
    ]
    let file = try SparseFile.create(path, bytes: 4 * cluster, mode: 0o666)
    for (offset, part) in [
      (0, Array(header.joined())), (nameOffset, Array(base.utf8)), (cluster, big(2 * cluster, size: 8)),
      (2 * cluster, big(1, 1, 1, 1, size: 2)),
    ] {
      lseek(file.raw, Int(offset), SEEK_SET)
      try file.writeAll(part)
    }
  }
}
