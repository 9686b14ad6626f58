import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import NodeClient

/// The anonymous volumes of one `compose run`. The run gets its own, since the service may be using the regular ones.
struct RunVolumes {
  /// The mounts of the service, with its anonymous volumes replaced by those of this run.
  private(set) var mounts: [V1.Cell.Spec.Mount] = []
  private var volumes: [V1.Manifest] = []
  private let application: Application

  init(of workload: Translation.Workload, in application: Application) {
    self.application = application
    let runID = UInt64.random(in: 0 ... .max)
    for var mount in workload.spec.containers.first?.mounts ?? [] {
      if mount.volume == Names.anonymousVolume(of: workload.name, mount.target) {
        let name = Names.anonymousVolume(of: workload.name, "\(mount.target) \(runID)")
        let metadata = V1.Manifest.Metadata(
          name: name, labels: [Names.projectLabel: application.name], annotations: ["aether/purge": "true"])
        volumes.append(V1.Manifest(kind: V1.Volume.kind, metadata: metadata))
        mount.volume = name
      }
      mounts.append(mount)
    }
  }

  /// Creates the volumes, calls `body`, and deletes them. If this process is killed first, `down -v` deletes them.
  ///
  /// - Parameter keepsOnSuccess: Whether the volumes stay if `body` does not throw, because the container keeps
  ///   running.
  func withVolumes(keepsOnSuccess: Bool, _ body: () async throws -> Int32) async throws -> Int32 {
    guard !volumes.isEmpty else { return try await body() }
    let created = try await application.apply(volumes).map(\.resource)
    let status: Result<Int32, any Error>
    do {
      for volume in created { try await NamedVolume(volume.name, application.client).untilReady() }
      status = .success(try await body())
    } catch { status = .failure(error) }
    if keepsOnSuccess, case .success(let code) = status { return code }
    try await application.delete(created)
    return try status.get()
  }
}
