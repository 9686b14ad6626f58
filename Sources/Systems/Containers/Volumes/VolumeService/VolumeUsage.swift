import Async
import ContainersSchema
import Control
import JSON
import Model
import System

/// How full volumes are. Those without a size have to be measured, which happens on request and one at a time.
actor VolumeUsage {
  private struct Measure {
    var bytes: Int64?
    /// `nil` while it is measured.
    var validUntil: ContinuousClock.Instant?
  }

  private nonisolated let measures = Monitor<[WorkloadID: Measure]>([:])
  private nonisolated let executor = QueueExecutor("aether.volume-usage")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  /// Waits a quarter of a second for new figures, then gives the last ones.
  nonisolated func statuses(of volumes: [Volume]) async -> [WorkloadID: V1.Volume.Status] {
    let stale = measures.update { measures in
      let stale = volumes.filter { volume in
        volume.state.sizeBytes == nil && (measures[volume.id].map { $0.validUntil.map { $0 < .now } ?? false } ?? true)
      }
      for volume in stale { measures[volume.id, default: Measure()].validUntil = nil }
      return stale
    }
    if let last = stale.last {
      Task { for volume in stale { await measure(volume) } }
      await measures.wait(atMost: .milliseconds(250)) { $0[last.id]?.validUntil != nil }
    }
    var statuses: [WorkloadID: V1.Volume.Status] = [:]
    for volume in volumes {
      if volume.state.sizeBytes != nil, let usage = volume.folder.live.sized.usage {
        statuses[volume.id] = .init(used: usage.usedBytes, free: usage.freeBytes)
      } else if let bytes = measures.value[volume.id]?.bytes {
        statuses[volume.id] = .init(used: bytes)
      }
    }
    return statuses
  }

  private func measure(_ volume: Volume) {
    let start = ContinuousClock.now
    // The status then has no figure.
    let bytes = try? volume.folder.live.measure()
    // However often it is asked for, measuring takes at most a twentieth of the time.
    let validUntil = ContinuousClock.now + max(.seconds(2), (.now - start) * 20)
    measures.update { if $0[volume.id] != nil { $0[volume.id] = Measure(bytes: bytes, validUntil: validUntil) } }
  }

  nonisolated func forget(_ id: WorkloadID) { measures.update { $0[id] = nil } }
}
