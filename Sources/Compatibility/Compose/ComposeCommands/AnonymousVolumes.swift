import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import Model
import NodeClient
import VolumeCommands

/// The volumes that services have without naming them. Each has a fixed name, by which the next `up` finds it.
enum AnonymousVolumes {
  /// Those of the project that no workload mounts.
  ///
  /// - Parameter pods: these do not count.
  static func unused(_ names: [String], besides pods: [Pod], in application: Application) async throws -> [V1.Resource]
  {
    guard !names.isEmpty else { return [] }
    let volumes = try await application.list(V1.Volume.kind).filter { names.contains($0.name) }
    let users = try await application.users(of: volumes, besides: pods.map(\.resource))
    return volumes.filter { volume in
      if let user = users[volume.identity] { Progress.warn("\(volume.identity) is kept: \(user) uses it") }
      return users[volume.identity] == nil
    }
  }

  /// `up -V`: deletes them with the pods that mount them, so that both are created again. Docker keeps the old volumes,
  /// so their data goes to volumes outside the project first.
  ///
  /// - Parameter services: only theirs; empty: those of all the workloads.
  static func renew(
    of workloads: [Translation.Workload], services: [String], grace: Int64?, in application: Application
  )
    async throws
  {
    let names = workloads.flatMap { workload in
      workload.services.map(\.name).filter { services.isEmpty || services.contains($0) }.flatMap {
        application.anonymousVolumes(of: $0, in: workload.spec)
      }
    }
    let recreated = try await application.pods().filter { pod in workloads.contains { $0.name == pod.name } }
    let volumes = try await unused(names, besides: recreated, in: application)
    var pods: [Pod] = []
    for pod in recreated where try await !application.resources(usedBy: pod).isDisjoint(with: volumes.map(\.identity)) {
      pods.append(pod)
    }
    try await application.stop(pods, grace: grace)
    for volume in volumes { try await keepData(of: volume, in: application) }
    try await application.delete(pods.map(\.resource))
    try await application.delete(volumes)
  }

  private static func keepData(of volume: V1.Resource, in application: Application) async throws {
    let name = Names.resource("\(volume.name)-old-\(String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16))")
    let client = application.client
    func files(_ volume: String) -> Transfer { Transfer(Application.path(V1.Volume.kind, volume) + "/files", client) }
    let copy = NamedVolume(name, client)
    try await copy.create()
    do {
      try await copy.untilReady()
      try await files(volume.name).download { next in
        try await files(name).upload { sink in
          while let piece = try await next() { try await sink(piece) }
        }
      }
    } catch {
      // The first error is the one to tell.
      _ = try? await client.call("DELETE", Application.path(V1.Volume.kind, name) + "?purge=true")
      throw error
    }
    Progress.print("volume \(name) created, with the data of \(volume.name)")
  }
}
