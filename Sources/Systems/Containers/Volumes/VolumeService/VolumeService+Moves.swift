import Archive
import ClusterAPI
import ContainersSchema
import Model
import Node
import System

/// The files travel, never the image of a volume with a size: no kernel mounts what another node has written.
extension VolumeService: DataKeeper {
  /// The names say whether an image may still fill the volume.
  private enum Part: String { case filled, unfilled }

  public var staging: String { Self.directory(folders) + "/" + VolumeDriver.stagingName }

  public func checkArrival(of resource: Resource) throws {
    guard Typed<V1.Volume>(resource)?.spec.size != nil, let obstacle = SizedDirectory.obstacle else { return }
    throw APIError(.failedPrecondition, "spec.size cannot be enforced there: \(obstacle)")
  }

  public func halt(_ resources: [Resource]) async throws -> [String: [String: String]] {
    var parts: [String: [String: String]] = [:]
    for resource in resources {
      guard let storage = try await volumes.volume(resource.metadata.uid, resource.key).halt() else { continue }
      parts[resource.metadata.uid] = [(storage.isFilled ? Part.filled : .unfilled).rawValue: storage.data]
    }
    return parts
  }

  public func release(_ uid: String, hasLeft: Bool) { volumes[uid]?.resume() }

  public func receive(_ resource: Resource, _ parts: [ArrivingPart], into folder: String) async throws {
    guard let part = parts.first else { return }
    guard parts.count == 1, let kind = Part(rawValue: part.name) else { throw part.unknown }
    let size = try VolumeSpec(resource.spec).sizeBytes
    let storage = VolumeFolder(path: folder).live
    try await Thread.attempt(name: "aether-volumes") { try storage.create(sizeBytes: size) }
    try await part.unpack(into: storage.data, as: .exact)
    try await Thread.attempt(name: "aether-volumes") {
      if kind == .filled { try storage.markFilled() }
      // Unmounting writes everything to the image.
      try storage.sized.unmount()
    }
  }

  public func adopt(_ resource: Resource, from folder: String) async throws {
    try await volumes.volume(resource.metadata.uid, resource.key).adopt(VolumeFolder(path: folder).live)
  }

  public func discard(_ folder: String) throws {
    try VolumeFolder(path: folder).unmount()
    try Files.removeTree(folder)
  }

}
