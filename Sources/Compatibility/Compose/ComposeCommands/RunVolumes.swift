import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import NodeClient

/// The anonymous volumes of one `compose run`. They are its own, since the service may be using the service's.
struct RunVolumes {
  /// Those of the service, with these volumes.
  private(set) var mounts: [V1.Cell.Spec.Mount] = []
  private var volumes: [V1.Manifest] = []
  private let application: Application

  init(of workload: Translation.Workload, in application: Application) {
    self.application = application
    let run = UInt64.random(in: 0 ... .max)
    for var mount in workload.spec.containers.first?.mounts ?? [] {
      if mount.volume == Names.anonymousVolume(of: workload.name, mount.target) {
        let name = Names.anonymousVolume(of: workload.name, "\(mount.target) \(run)")
        let metadata = V1.Manifest.Metadata(
          name: name, labels: [Names.projectLabel: application.name], annotations: ["aether/purge": "true"])
        volumes.append(V1.Manifest(kind: V1.Volume.kind, metadata: metadata))
        mount.volume = name
      }
      mounts.append(mount)
    }
  }

  /// Creates them for the time of `run`. If this process is killed, `down -v` deletes them.
  ///
  /// - Parameter keeps: they stay if `run` succeeds, since its container goes on.
  func provide(keeps: Bool, to run: () async throws -> Int32) async throws -> Int32 {
    guard !volumes.isEmpty else { return try await run() }
    let created = try await application.apply(volumes).map(\.resource)
    let status: Result<Int32, any Error>
    do {
      for volume in created { try await NamedVolume(volume.name, application.client).untilReady() }
      status = .success(try await run())
    } catch { status = .failure(error) }
    if keeps, case .success(let code) = status { return code }
    try await application.delete(created)
    return try status.get()
  }
}
