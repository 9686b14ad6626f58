import Control
import Images
import JSON
import Linux
import Model
import Node

extension APIError {
  /// Converts an error of the node to an API error.
  public init(node error: NodeError) {
    let code: APIError.Code =
      switch error {
      case .invalid: .invalid
      case .cellExists, .processExists, .noSuchCell, .noSuchProcess, .notRunning, .stillRunning, .paused:
        .failedPrecondition
      case .unavailable, .failed, .supervisor, .inUse, .unreadable: .unavailable
      }
    self.init(code, error.description)
  }
}

extension ProcessDefaults {
  public init(_ image: ImageConfiguration) {
    self.init()
    entryPoint = image.entrypoint == [""] ? [] : image.entrypoint
    arguments = image.command
    for variable in image.environment {
      let name = variable.prefix { $0 != "=" }
      if name.isEmpty { continue }
      environment[String(name)] = String(variable.dropFirst(name.count + 1))
    }
    directory = image.directory.isEmpty ? nil : (image.directory.hasPrefix("/") ? "" : "/") + image.directory
    directories = (directory.map { [$0] } ?? []) + image.volumes.filter { $0.hasPrefix("/") }
    user = image.user.isEmpty ? nil : image.user
    stopSignal = image.stopSignal.flatMap(PosixSignal.init(name:))
    capabilities = [.container, .netRaw]
  }
}

extension Timestamp {
  /// - Parameter wall: nanoseconds since the Unix epoch.
  public init(wall: WallTime) { self.init(milliseconds: Int64(clamping: wall / 1_000_000)) }

  public var wall: WallTime { WallTime(min(max(0, milliseconds), Int64.max / 1_000_000)) * 1_000_000 }
}

extension WorkloadUsage {
  public init(_ stats: NodeStats) {
    self.init(
      cpuNanoseconds: stats.cpuNanoseconds, memoryBytes: stats.memoryBytes ?? 0,
      taskCount: Int(clamping: stats.tasks ?? 0))
    diskReadBytes = stats.readBytes
    diskWrittenBytes = stats.writtenBytes
    receivedBytes = stats.traffic?.receivedBytes
    sentBytes = stats.traffic?.sentBytes
    loopbackBytes = stats.traffic?.loopbackBytes
    for (name, pressure) in [("cpu", stats.cpuPressure), ("memory", stats.memoryPressure), ("io", stats.ioPressure)] {
      self.pressure[name] = pressure.map { .number($0.someAverage10) }
    }
  }
}
