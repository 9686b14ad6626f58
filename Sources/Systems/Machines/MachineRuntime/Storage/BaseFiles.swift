import Crypto
import Bytes
import Glibc
import Hypervisors
import Linux
import Node
import System

/// Read-only files that many machines link to: those of the guest, and disks with the layers of images.
actor BaseFiles {
  /// A file that no machine has used for this long is deleted.
  private static let keptSeconds = 86_400

  private let directory: String
  private let node: NodeRuntime
  private var making: [String: Task<Void, any Error>] = [:]

  init(directory: String, node: NodeRuntime) throws {
    self.directory = directory
    self.node = node
    try Files.makeDirectories(directory, mode: 0o700)
    for name in try Files.names(in: directory) where name.hasSuffix(".new") { unlink("\(directory)/\(name)") }
  }

  /// Copies, so that an upgrade of the package changes nothing for machines that run or sleep.
  func linkGuest(from guest: String, into folder: Folder) async throws {
    let id = try Files.text(guest + "/id")
    for name in Folder.guestFiles {
      try await link("\(id)-\(name)", to: folder[name]) { path in
        try await Thread.attempt(name: "machine") {
          try SparseFile.copy(Files.resolved("\(guest)/\(name)"), to: path, mode: 0o444)
        }
      }
    }
  }

  /// Those of every version of the guest.
  nonisolated var guestFiles: [String] {
    ((try? Files.names(in: directory)) ?? []).filter { !$0.hasPrefix("image-") }.map { "\(directory)/\($0)" }
  }

  /// The disk has the layers as folders 0, 1, …, which the guest stacks.
  func linkImage(layers: [String], into folder: Folder) async throws {
    let name = "image-" + Hex.encode(Digest.sha256(layers.joined(separator: "\n").utf8))
    try await link(name, to: folder[Folder.image]) { try await self.format($0, layers, cell: name) }
  }

  private func link(_ name: String, to target: String, make: @escaping @Sendable (String) async throws -> Void)
    async throws
  {
    let path = "\(directory)/\(name)"
    if making[name] == nil, !Files.exists(path) {
      making[name] = Task {
        defer {
          making[name] = nil
          unlink(path + ".new")
        }
        try await make(path + ".new")
        try await Thread.attempt(name: "machine") { try SparseFile.sync(path + ".new") }
        if rename(path + ".new", path) != 0 { throw SystemError("rename", path, errno: errno) }
      }
    }
    try await making[name]?.value
    try SparseFile.link(path, to: target)
  }

  /// In a cell, where the layers can be seen side by side.
  private func format(_ path: String, _ layers: [String], cell id: String) async throws {
    let (count, bytes) = try await Thread.attempt(name: "machine") { try Self.measure(layers) }
    try SparseFile.create(path, bytes: (bytes + bytes / 8 + (64 << 20)) & ~4095, mode: 0o444)
    var cell = CellConfiguration(id: id)
    cell.role = .machineWork
    cell.namespaces.remove(.user)
    // Only with CAP_SYS_ADMIN are the attributes visible that mark opaque folders.
    cell.capabilities = [.dacOverride, .sysAdmin]
    cell.provided =
      layers.enumerated().map { .bind(source: $1, target: "/run/layers/\($0)") } + [
        .bind(source: path, target: "/run/disk", readOnly: false)
      ]
    var process = ProcessConfiguration(
      id: "format",
      arguments: Disks.formatArguments + [
        "-O", "^has_journal", "-N", "\(count + count / 8 + 1024)", "-d", "/run/layers", "/run/disk",
      ])
    process.capabilities = cell.capabilities
    _ = try await node.createCell(cell)
    let result = await Task { try await node.exec(cell: id, process).collect() }.result
    try await node.removeCell(id)
    let (_, errors, exit) = try result.get()
    guard exit.isSuccess else { throw MachineError("the image cannot be written to a disk: \(errors.printable(500))") }
  }

  /// Room for each file's last block, its inode and a block of attributes.
  private static func measure(_ layers: [String]) throws -> (count: Int, bytes: Int64) {
    var (waiting, count, bytes) = (layers, 0, Int64(0))
    while let path = waiting.popLast() {
      // Names need not be UTF-8; such a file counts as what the margin covers.
      let status = SparseFile.status(path)
      count += 1
      bytes += Int64(status.st_size) + 9000
      if status.st_mode & S_IFMT == S_IFDIR { waiting += try Files.names(in: path).map { "\(path)/\($0)" } }
    }
    return (count, bytes)
  }

  /// Making or removing a link sets the time of the last change.
  func collect() throws {
    for path in try Files.names(in: directory).map({ "\(directory)/\($0)" }) {
      let status = SparseFile.status(path)
      if status.st_nlink == 1, time(nil) - status.st_ctim.tv_sec > Self.keptSeconds { unlink(path) }
    }
  }
}
