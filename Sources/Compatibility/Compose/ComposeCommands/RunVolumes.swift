import ComposeTranslation
import ContainersSchema
import JSON
import Model
import NodeClient

/// The anonymous volumes of one `compose run`. They are its own, since the service may be using the service's.
struct RunVolumes {
  /// Those of the service, with these volumes.
  private(set) var mounts: [JSON] = []
  private var volumes: [JSON] = []
  private let application: Application

  init(of workload: Translation.Workload, in application: Application) {
    self.application = application
    let run = UInt64.random(in: 0 ... .max)
    for mount in ((workload.pod["spec"]?["containers"]).items.first?["mounts"]).items {
      let target = mount["target"].text
      guard mount["volume"].text == Names.anonymousVolume(of: workload.name, target) else {
        mounts.append(mount)
        continue
      }
      let name = JSON.string(Names.anonymousVolume(of: workload.name, "\(target) \(run)"))
      let labels = JSON.object([Names.projectLabel: .string(application.name)])
      mounts.append(mount.with(["volume": name]))
      volumes.append([
        "kind": .string(V1.Volume.kind),
        "metadata": ["name": name, "labels": labels, "annotations": ["aether/purge": "true"]],
      ])
    }
  }

  /// Creates them for the time of `run`. If this process is killed, `down -v` deletes them.
  func provide(to run: () async throws -> Int32) async throws -> Int32 {
    guard !volumes.isEmpty else { return try await run() }
    let created = try await application.apply(volumes).compactMap { $0["resource"] }
    let status: Result<Int32, any Error>
    do {
      for volume in created { try await NamedVolume(volume.name, application.client).untilReady() }
      status = .success(try await run())
    } catch { status = .failure(error) }
    try await application.delete(created)
    return try status.get()
  }
}
