import CLinux
import System

/// What a root needs besides mounts, so that programs find the libraries of a device's driver.
public struct DriverFiles: Sendable, Equatable {
  /// What each symbolic link contains, by its path.
  public var links: [String: String] = [:]
  /// For the cache of the dynamic linker, in addition to the usual ones; nil: the cache stays as it is.
  public var libraryDirectories: [String]?
  /// The major version of NVIDIA's driver. If an image has CUDA's compatibility libraries for a later one, they are used.
  public var cudaDriverVersion: UInt32?
  /// On Ubuntu the first is the program, and the second a script.
  public var ldconfig = ["/sbin/ldconfig.real", "/sbin/ldconfig"]

  public init() {}

  /// A directory of the node is not changed; the node's own root has these files anyway.
  func steps(for root: RootFileSystem) -> [MountStep] {
    let wanted = links.filter { root.isImage || $0.key.hasPrefix("/dev/") }.sorted { $0.key < $1.key }
    let steps = wanted.map { MountStep(AI_MOUNT_LINK, source: $0.value, target: $0.key) }
    guard root.isImage, let libraryDirectories else { return steps }
    let options = (["\(cudaDriverVersion ?? 0)"] + libraryDirectories).joined(separator: ":")
    let program = ldconfig.first(where: Files.exists) ?? ldconfig.last ?? ""
    return steps + [MountStep(AI_MOUNT_LIBRARIES, source: program, options: options)]
  }
}
