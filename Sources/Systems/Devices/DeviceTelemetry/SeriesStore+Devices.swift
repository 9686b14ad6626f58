import DeviceModel
import DevicesSchema
import Model
import TimeSeries

/// How much of the past is kept.
struct Retention: Sendable {
  var age: Duration = .seconds(7 * 86_400)
  /// For all devices together, before compression.
  var bytes = 1 << 30
  /// For one device.
  var deviceBytes = 16 << 20

  /// Each series has its own share, so that a flood of log lines costs nobody their events.
  var seriesBytes: Int { deviceBytes / DeviceRecord.Series.allCases.count }
}

struct RecordQuery: Sendable {
  var series: Set<DeviceRecord.Series>
  /// Only records with this cursor or a later one.
  var cursor: Int64 = 0
  var from: Timestamp?
  var through: Timestamp?
  var limit = Int.max
}

/// The records of devices. A device has a series for each ``DeviceRecord/Series``, under the first letter of that.
extension SeriesStore {
  /// The devices that have records.
  var devices: Set<ResourceKey> {
    Set(series.map { ResourceKey(owner: $0.owner, kind: V1.Device.kind, name: $0.name) })
  }

  func write(ofDevices entries: [(device: ResourceKey, record: DeviceRecord)]) throws {
    try write(
      entries.map { device, record in
        let stored = SeriesRecord(cursor: record.cursor, at: record.at, source: record.source, fields: record.fields)
        return (Self.key(device, record.series), stored)
      })
  }

  /// The newest records that fit, in the order of their arrival.
  func records(of device: ResourceKey, _ query: RecordQuery) throws -> [DeviceRecord] {
    var all: [DeviceRecord] = []
    for series in query.series {
      let found = try records(
        of: Self.key(device, series), cursor: query.cursor, from: query.from, through: query.through, limit: query.limit
      )
      all += found.map { stored in
        var record = DeviceRecord(series, at: stored.at, source: stored.source, stored.fields)
        record.cursor = stored.cursor
        return record
      }
    }
    return all.sorted { $0.cursor < $1.cursor }.suffix(query.limit)
  }

  func remove(device: ResourceKey) throws {
    for series in DeviceRecord.Series.allCases { try remove(Self.key(device, series)) }
  }

  private static func key(_ device: ResourceKey, _ series: DeviceRecord.Series) -> SeriesKey {
    SeriesKey(owner: device.owner, name: device.name, letter: series.rawValue.utf8.first ?? 0)
  }
}
