import CLinux
import System

/// The links and linker settings that a root needs, besides mounts, so that programs find the libraries of a device's
/// driver.
public struct DriverFiles: Sendable, Equatable {
  /// The target of each symbolic link, by the link's path.
  public var links: [String: String] = [:]
  /// Further directories for the cache of the dynamic linker. If it is `nil`, the cache is not updated.
  public var libraryDirectories: [String]?
  /// The major version of NVIDIA's driver. If an image has CUDA's compatibility libraries for a later one, they are used.
  public var cudaDriverVersion: UInt32?
  /// The paths of `ldconfig`, in order of preference. On Ubuntu the first is the program, and the second is a script.
  public var ldconfig = ["/sbin/ldconfig.real", "/sbin/ldconfig"]

  public init() {}

  /// Returns the mount steps for a root. A root that is a directory of the node gets only the links in /dev: it must
  /// not be changed, and the node's own root has these files anyway.
  func steps(for root: RootFileSystem) -> [MountStep] {
    let wanted = links.filter { root.isImage || $0.key.hasPrefix("/dev/") }.sorted { $0.key < $1.key }
    let steps = wanted.map { MountStep(AI_MOUNT_LINK, source: $0.value, target: $0.key) }
    guard root.isImage, let libraryDirectories else { return steps }
    let options = (["\(cudaDriverVersion ?? 0)"] + libraryDirectories).joined(separator: ":")
    let program = ldconfig.first(where: Files.exists) ?? ldconfig.last ?? ""
    return steps + [MountStep(AI_MOUNT_LIBRARIES, source: program, options: options)]
  }
}
