import DeviceModel
import JSON
import Model
import Synchronization

/// Whether each device is online, and its latest readings, since the start of the daemon.
final class Latest: Sendable {
  struct Device: Sendable {
    var isOnline = false
    var problems: [String] = []
    var readings: [ReadingName: JSON] = [:]
  }

  private let devices = Mutex<[ResourceKey: Device]>([:])

  func all(of owner: String) -> [(name: String, device: Device)] {
    devices.withLock { $0 }.filter { $0.key.owner.isExactly(owner) }.map { ($0.key.name, $0.value) }
      .sorted { $0.0 < $1.0 }
  }

  /// - Parameter connection: `nil`: it is away.
  /// - Returns: the events that say what has changed.
  func note(_ connection: DeviceConnection?, of key: ResourceKey, now: Timestamp) -> [DeviceRecord] {
    func event(_ type: JSON, _ message: String) -> DeviceRecord {
      DeviceRecord(.events, at: now, ["type": type, "message": .string(message)])
    }
    return devices.withLock { devices in
      guard let connection else {
        guard devices[key]?.isOnline == true else { return [] }
        devices[key]?.isOnline = false
        return [event("offline", "the connection has ended")]
      }
      var device = devices[key] ?? Device()
      var events: [DeviceRecord] = []
      if !device.isOnline { events.append(event("online", "over \(connection.transport) from \(connection.address)")) }
      if device.problems != connection.problems {
        let problems = connection.problems.joined(separator: "; ")
        events.append(problems.isEmpty ? event("healthy", "has no more problems") : event("unhealthy", problems))
      }
      (device.isOnline, device.problems) = (true, connection.problems)
      devices[key] = device
      return events
    }
  }

  /// - Returns: the readings of the record for whose names there is room.
  func note(_ record: DeviceRecord, of key: ResourceKey) -> [(name: ReadingName, value: JSON)] {
    if record.isRemoval {
      devices.withLock { devices in
        guard let kept = devices[key]?.readings.filter({ $0.key.automaton != record.source }) else { return }
        devices[key]?.readings = kept
      }
    }
    let readings = record.readings
    guard !readings.isEmpty else { return [] }
    return devices.withLock { devices in
      readings.filter { name, value in
        guard let known = devices[key]?.readings.count else { return false }
        guard known < 2 * DeviceRecord.figuresMax || devices[key]?.readings[name] != nil else { return false }
        devices[key]?.readings[name] = value.level == nil ? .null : value
        return true
      }
    }
  }

  func forget(_ key: ResourceKey) { devices.withLock { $0[key] = nil } }
}
