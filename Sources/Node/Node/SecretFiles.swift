import Async
import CLinux
import Glibc
import System

/// Files that exist only in the memory of a cell.
public struct SecretFiles: Sendable {
  /// Who may use a single file.
  public struct Access: Sendable, Equatable {
    public var permissions: UInt32
    public var user: UInt32
    public var group: UInt32

    public init(permissions: UInt32, user: UInt32, group: UInt32) {
      (self.permissions, self.user, self.group) = (permissions, user, group)
    }
  }

  public let target: String
  /// `target` is the only one of ``files`` itself; `nil`: it is their directory.
  public let single: Access?
  public let files: [(key: String, value: [UInt8])]

  /// - Parameter files: contents by name.
  public init(target: String, files: [String: [UInt8]], single: Access? = nil) {
    self.target = target
    self.single = single
    self.files = files.sorted { $0.key < $1.key }
  }

  /// The contents in the order of ``steps``.
  var bytes: [UInt8] { files.flatMap(\.value) }

  /// A file system in memory with the files, which is then made read-only.
  var steps: [MountStep] {
    if let single {
      let options = "\(bytes.count) \(single.permissions) \(single.user) \(single.group)"
      return [MountStep(AI_MOUNT_SECRET_FILE, [.readOnly, .create], target: target, options: options)]
    }
    let memory = MountStep(
      AI_MOUNT_FILE_SYSTEM, [.noSetUser, .noDevices, .noExecute, .create, .keep], source: "tmpfs", target: target,
      options: "mode=755")
    return [memory]
      + files.map { MountStep(AI_MOUNT_SECRET, .create, target: "\(target)/\($0)", options: "\($1.count)") }
      + [MountStep(AI_MOUNT_READ_ONLY, target: target)]
  }
}

extension Cell {
  /// Replaces the files that the cell was created with, each at once; a single one in place, since it is mounted.
  func replaceFiles(_ all: [SecretFiles]) async throws(NodeError) {
    guard supervisorVersion >= 4 else {
      throw .unavailable(feature: "changing mounted files", reason: "an earlier version has created the cell")
    }
    await changingFiles.enter()
    defer { changingFiles.leave() }
    for (index, mount) in all.enumerated() {
      let answer = try await request(AI_FILES) { $0.field(AI_TAG_NUMBER, numbers: UInt32(index)) }
      defer { answer.closeDescriptors() }
      guard let directory = answer.descriptor(AI_FD_FILES) else { throw .supervisor("did not return a directory") }
      // Nothing in the cell can write to this directory: it is covered by a read-only mount.
      let path = "/proc/self/fd/\(directory)"
      var owner = stat()
      fstat(directory, &owner)
      do throws(SystemError) {
        if let single = mount.single {
          guard (try? Files.read(path + "/value")) != mount.bytes else { continue }
          // A daemon without root owns the file, and needs the permission.
          chmod(path + "/value", single.permissions | 0o200)
          defer { chmod(path + "/value", single.permissions) }
          try FileDescriptor.open(path + "/value", O_WRONLY | O_TRUNC).writeAll(mount.bytes)
          continue
        }
        for (name, bytes) in mount.files where (try? Files.read("\(path)/\(name)")) != bytes {
          // No value has a name that begins with two dots.
          try Files.replace(path + "/..new", with: bytes, mode: 0o644, durable: false)
          guard chown(path + "/..new", owner.st_uid, owner.st_gid) == 0,
            rename(path + "/..new", "\(path)/\(name)") == 0
          else { throw SystemError("replace", "\(mount.target)/\(name)", errno: errno) }
        }
        for name in Set(try Files.names(in: path)).subtracting(mount.files.map(\.key)) { unlink("\(path)/\(name)") }
      } catch { throw NodeError(error, step: "replace files") }
    }
  }
}
