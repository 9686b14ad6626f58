import JSON
import Model

/// One entry of the time series of a device.
public struct DeviceRecord: Sendable, Equatable {
  public enum Series: String, Sendable, CaseIterable {
    /// `fields`: numbers by name.
    case metrics
    /// `fields`: `level`, `message`.
    case logs
    /// `fields`: `type`, and for `transition`: `from`, `to`, `transition`; for `input`, `output` and `variable`: `name`,
    /// `value`; for others: `message`.
    case events
    /// `fields`: `state`, `variables`.
    case snapshots
  }

  /// Rises with each record of the node, also across restarts; set when it is appended.
  public var cursor: Int64 = 0
  public var series: Series
  public var at: Timestamp
  /// The automaton or app; empty for the device itself.
  public var source: String
  public var fields: JSONObject

  public init(_ series: Series, at: Timestamp, source: String = "", _ fields: JSONObject) {
    self.series = series
    self.at = at
    self.source = source
    self.fields = fields
  }
}

/// What devices have reported, within bounds of size and age.
public protocol DeviceHistory: Sendable {
  /// Does not block.
  ///
  /// - Returns: the record's cursor.
  @discardableResult func append(_ record: DeviceRecord, to device: ResourceKey) -> Int64
  /// - Returns: the newest `limit` records in that period, oldest first.
  func records(
    of device: ResourceKey, _ series: Set<DeviceRecord.Series>, from: Timestamp?, through: Timestamp?, limit: Int
  ) async throws(APIError) -> [DeviceRecord]
  /// - Parameter observer: called for each new record; must not block.
  func observe(_ observer: @escaping @Sendable (ResourceKey, DeviceRecord) -> Void)
}
