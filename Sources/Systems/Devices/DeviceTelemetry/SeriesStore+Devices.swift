import DeviceModel
import DevicesSchema
import Model
import TimeSeries

/// How much of the devices' history is kept.
struct Retention: Sendable {
  var age: Duration = .seconds(7 * 86_400)
  /// The size limit for all devices together, before compression.
  var bytes = 1 << 30
  /// The size limit for one device.
  var deviceBytes = 16 << 20

  /// The size limit for one series. Each has its own share, so that a flood of log lines does not push out events.
  var seriesBytes: Int { deviceBytes / DeviceRecord.Series.allCases.count }
}

/// Selects records of one device.
struct RecordQuery: Sendable {
  var series: Set<DeviceRecord.Series>
  /// The earliest cursor to return.
  var cursor: Int64 = 0
  var from: Timestamp?
  var through: Timestamp?
  var limit = Int.max
}

/// Stores the records of devices. A device has one series for each ``DeviceRecord/Series``, keyed by the first letter
/// of its name.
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

  /// Returns the newest matching records, up to the query's limit, in the order of their arrival.
  func records(of device: ResourceKey, _ query: RecordQuery) throws -> [DeviceRecord] {
    var matches: [DeviceRecord] = []
    for series in query.series {
      let found = try records(
        of: Self.key(device, series), cursor: query.cursor, from: query.from, through: query.through, limit: query.limit
      )
      matches += found.map { stored in
        var record = DeviceRecord(series, at: stored.at, source: stored.source, stored.fields)
        record.cursor = stored.cursor
        return record
      }
    }
    return matches.sorted { $0.cursor < $1.cursor }.suffix(query.limit)
  }

  func remove(device: ResourceKey) throws {
    for series in DeviceRecord.Series.allCases { try remove(Self.key(device, series)) }
  }

  private static func key(_ device: ResourceKey, _ series: DeviceRecord.Series) -> SeriesKey {
    SeriesKey(owner: device.owner, name: device.name, letter: series.rawValue.utf8.first ?? 0)
  }
}
