import Glibc
import Hypervisors
import System

/// The pages that a clone has written over the memory of its snapshot. They exist only in its hypervisor's process.
///
/// In a file they are runs of offset, length (64 bits each) and bytes.
struct WrittenPages: ~Copyable {
  private static let pageBytes = 4096
  private static let runPagesMax = 256

  private let pid: Int32
  private let process: FileDescriptor
  /// Where the process has mapped the file.
  private let address: Int
  private let byteCount: Int

  /// Waits until the process has mapped the file.
  init(of pid: Int32, over memory: String) throws {
    let status = SparseFile.status(memory)
    // Opened first: it stays with this process even if the number is given to another.
    let process = try FileDescriptor.open("/proc/\(pid)/mem", O_RDWR)
    address = try Self.address(of: status.st_ino, in: pid)
    self.pid = pid
    self.process = process
    byteCount = status.st_size
  }

  private static func address(of inode: ino_t, in pid: Int32) throws -> Int {
    for _ in 0..<30_000 {
      for line in try Files.read("/proc/\(pid)/maps").split(separator: 10)
      where line.suffix(7).elementsEqual("/memory".utf8) {
        let fields = String(decoding: line, as: UTF8.self).split(separator: " ")
        if fields.count > 4, fields[4] == "\(inode)", let start = Int(fields[0].prefix { $0 != "-" }, radix: 16) {
          return start
        }
      }
      usleep(2000)
    }
    throw MachineError("the hypervisor has not mapped the machine's memory")
  }

  func save(to path: String) throws {
    let file = try SparseFile.create(path, bytes: 0, mode: 0o600)
    try each { offset, bytes in
      try [offset, bytes.count].withUnsafeBytes { try file.writeAll($0) }
      try file.writeAll(bytes)
    }
  }

  func restore(from path: String) throws { try Self.apply(path, to: process, at: address, limit: byteCount) }

  /// Writes saved pages into a copy of the snapshot's memory.
  static func merge(_ path: String, into memory: String) throws {
    try apply(path, to: FileDescriptor.open(memory, O_WRONLY), at: 0, limit: SparseFile.status(memory).st_size)
  }

  private static func apply(_ path: String, to target: borrowing FileDescriptor, at base: Int, limit: Int) throws {
    let file = try FileDescriptor.open(path)
    var (head, buffer) = ([0, 0], [UInt8](repeating: 0, count: runPagesMax * pageBytes))
    while case let got = read(file.raw, &head, 16), got != 0 {
      let (offset, count) = (head[0], head[1])
      guard got == 16, (0...buffer.count).contains(count), offset >= 0, offset <= limit - count,
        read(file.raw, &buffer, count) == count
      else { throw MachineError("\(path) is damaged") }
      if pwrite(target.raw, buffer, count, base + offset) != count { throw SystemError("restore", path, errno: errno) }
    }
  }

  private func each(_ take: (_ offset: Int, UnsafeRawBufferPointer) throws -> Void) throws {
    let map = try FileDescriptor.open("/proc/\(pid)/pagemap")
    var entries = [UInt64](repeating: 0, count: Self.runPagesMax)
    var buffer = [UInt8](repeating: 0, count: Self.runPagesMax * Self.pageBytes)
    for start in stride(from: 0, to: byteCount, by: buffer.count) {
      guard
        pread(map.raw, &entries, Self.runPagesMax * 8, (address + start) / Self.pageBytes * 8) == Self.runPagesMax * 8
      else {
        throw SystemError("read", "the hypervisor's page map", errno: errno)
      }
      // proc_pid_pagemap(5): present (bit 63) or swapped (62), and not a page of the file (61).
      for run in entries.split(whereSeparator: { $0 >> 62 == 0 || $0 >> 61 & 1 == 1 }) {
        let (offset, count) = (start + run.startIndex * Self.pageBytes, run.count * Self.pageBytes)
        guard pread(process.raw, &buffer, count, address + offset) == count else {
          throw SystemError("read", "the hypervisor's memory", errno: errno)
        }
        try buffer[..<count].withUnsafeBytes { try take(offset, $0) }
      }
    }
  }
}
