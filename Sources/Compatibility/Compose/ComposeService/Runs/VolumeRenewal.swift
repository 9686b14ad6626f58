import Async
import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import HTTP
import HTTPServer
import Model

/// Implements `up -V`: deletes anonymous volumes and the pods that mount them, so that both are created again. Docker
/// keeps the old volumes, so their data is first copied to volumes outside the project.
struct VolumeRenewal: Sendable {
  /// The one piece of an archive that waits between its download and its upload.
  private enum Slot: Sendable {
    case empty
    case piece([UInt8])
    case ended
    case failed
  }

  let api: CallersAPI

  /// - Parameter services: The services whose volumes are renewed. An empty list means all services of the workloads.
  func renew(_ workloads: [Translation.Workload], services: [String], grace: Int64?) async throws {
    let names = workloads.flatMap { workload in
      workload.services.map(\.name).filter { services.isEmpty || services.contains($0) }.flatMap {
        api.anonymousVolumes(of: $0, in: workload.spec)
      }
    }
    let recreated = try await api.pods().filter { pod in workloads.contains { $0.name == pod.name } }
    let volumes = try await api.unusedVolumes(names, besides: recreated)
    var pods: [Pod] = []
    for pod in recreated where try await !api.resources(usedBy: pod).isDisjoint(with: volumes.map(\.identity)) {
      pods.append(pod)
    }
    try await api.stop(pods, grace: grace)
    for volume in volumes { try await saveCopy(of: volume) }
    try await api.delete(pods.map(\.resource.untyped))
    try await api.delete(volumes)
  }

  /// Copies the files of a volume to a new volume outside the project.
  private func saveCopy(of volume: V1.Resource) async throws {
    let name = Names.resource("\(volume.name)-old-\(String(UInt32.random(in: 0x1000_0000 ... .max), radix: 16))")
    _ = try await api.call("POST", "/v1/volumes", body: V1.Manifest(V1.Volume.kind, name, V1.Volume.Spec()).json)
    do {
      try await api.poll(.now + .seconds(300)) {
        let copy = try await api.get(V1.Volume.kind, name)
        let state = "volume \(name): \(copy?.message ?? "it has been deleted")"
        guard let copy, !["Failed", "Terminating"].contains(copy.phase) else {
          throw APIError(.failedPrecondition, state)
        }
        return (["Ready", "Degraded"].contains(copy.phase), state)
      }
      try await copyFiles(from: volume.name, to: name)
    } catch {
      // A failure of the cleanup is ignored, so that the original error is reported.
      _ = try? await shieldedFromCancellation {
        try await api.call("DELETE", CallersAPI.path(V1.Volume.kind, name) + "?purge=true", body: .none)
      }
      throw error
    }
    api.report("volume \(name) created, with the data of \(volume.name)")
  }

  private func copyFiles(from source: String, to target: String) async throws {
    let slot = Monitor(Slot.empty)
    let archive = try await api.open(
      .get, CallersAPI.path(V1.Volume.kind, source) + "/files", accept: "application/x-tar")
    async let downloading: Void = Self.download(archive, into: slot)
    // The upload's reader must not wait for a download that has been cancelled.
    defer { slot.update { $0 = .failed } }
    let body = HTTPRequestBody {
      let content = try await slot.when { slot -> Slot? in
        switch slot {
        case .empty: return nil
        case .piece: return exchange(&slot, with: .empty)
        case .ended: return slot
        case .failed: throw APIError(.unavailable, "the files of volume \(source) could not be read")
        }
      }
      guard case .piece(let bytes) = content else { return nil }
      return bytes
    }
    try await api.upload(body, to: CallersAPI.path(V1.Volume.kind, target) + "/files", type: "application/x-tar")
    try await downloading
  }

  private static func download(_ response: HTTPResponse, into slot: Monitor<Slot>) async throws {
    @Sendable func put(_ content: Slot) async throws {
      try await slot.when { slot -> Bool? in
        if case .failed = slot { throw CancellationError() }
        guard case .empty = slot else { return nil }
        slot = content
        return true
      }
    }
    do {
      try await response.read { try await put(.piece($0)) }
      try await put(.ended)
    } catch {
      slot.update { $0 = .failed }
      throw error
    }
  }
}
