import CLinux
import Glibc
import Linux
import System

/// A directory that the containers of a pod share. It is mounted in the pod's root, from where they get it.
public struct EmptyDir: Sendable, Equatable {
  public enum Medium: Sendable, Equatable {
    /// It lasts until the pod is removed, also across a reboot. nil: no limit.
    case disk(bytes: UInt64?)
    case memory(bytes: UInt64)
  }

  public var name: String
  public var medium: Medium

  public init(name: String, medium: Medium) { (self.name, self.medium) = (name, medium) }

  static func mountPoint(_ name: String) -> String { "/emptyDirs/\(name)" }

  /// - Parameter cell: the directory with the stored state of a pod.
  fileprivate static func folder(of cell: String) -> String { cell + "/emptyDirs" }

  /// Creates what it needs on the node, unless an earlier cell of the pod has left that.
  fileprivate func make(in folder: String) throws -> MountStep {
    let (path, target) = ("\(folder)/\(name)", EmptyDir.mountPoint(name))
    switch medium {
    // Not sticky: containers with different users replace each other's files.
    case .memory(let bytes): return MountStep(memory: bytes, at: target, mode: "777")
    case .disk(let bytes):
      // Containers can make set-user-id programs, which no account of this machine may reach.
      try Files.makeDirectories(folder, mode: 0o700)
      if let bytes {
        if let reason = SizedDirectory.obstacle {
          throw NodeError.unavailable(feature: "emptyDirs.size on disk", reason: reason + "; medium: memory does not")
        }
        try Self.sized(path).mount(bytes: Int64(clamping: bytes))
      }
      let source = bytes == nil ? path : Self.sized(path).path + "/files"
      if try Files.makeDirectory(source), chmod(source, 0o777) != 0 { throw SystemError("chmod", source, errno: errno) }
      return MountStep(AI_MOUNT_BIND, [.noSetUser, .noDevices, .create, .owners], source: source, target: target)
    }
  }

  /// No name has a dot.
  private static func sized(_ path: String) -> SizedDirectory {
    SizedDirectory(image: path + ".image", path: path + ".mount")
  }

  /// Unmounts those of a pod that has ended. If that fails they stay, and take nothing but space.
  nonisolated(nonsending) static func release(of cell: String, removes: Bool) async {
    let folder = folder(of: cell)
    guard let names = try? Files.names(in: folder) else { return }
    await Thread.run(name: "empty-dirs") {
      for name in names where name.hasSuffix(".image") {
        let directory = sized("\(folder)/\(name.dropLast(".image".count))")
        try? removes ? directory.remove() : directory.unmount()
      }
      if removes { try? Files.removeTree(folder) }
    }
  }
}

extension Cell {
  func makeEmptyDirs() async throws(NodeError) -> [MountStep] {
    let (all, folder) = (configuration.emptyDirs, EmptyDir.folder(of: context.directories.cell(id)))
    guard !all.isEmpty else { return [] }
    do { try Files.makeDirectory(context.directories.cell(id)) } catch { throw NodeError(error, step: "emptyDirs") }
    return try await Thread.run(name: "empty-dirs") {
      Result { try all.map { try $0.make(in: folder) } }.mapError { NodeError($0, step: "emptyDirs") }
    }.get()
  }
}

extension CellConfiguration {
  private static func validate(emptyDir name: String, field: String) throws(NodeError) {
    guard ai_id_is_valid(name) == 1, !name.contains(".") else {
      throw .invalid(field: field, message: "expected A-Z a-z 0-9 _ -")
    }
  }

  func validateEmptyDirs() throws(NodeError) {
    if !emptyDirs.isEmpty, root != .empty { throw .invalid(field: "emptyDirs", message: "only a pod has them") }
    for directory in emptyDirs { try Self.validate(emptyDir: directory.name, field: "emptyDirs.name") }
    for case .emptyDir(let name, _, _) in mounts {
      try Self.validate(emptyDir: name, field: "mounts.emptyDir")
      guard hasPodMounts else {
        throw .invalid(field: "mounts.emptyDir", message: "only a container of a pod has them")
      }
    }
  }
}
