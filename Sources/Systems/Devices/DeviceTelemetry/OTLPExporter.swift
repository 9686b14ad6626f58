import DeviceModel
import Dialer
import HTTPClient
import JSON
import Logging
import Model
import Synchronization
import Telemetry

/// Sends records to an OpenTelemetry collector: OTLP/HTTP with JSON. Readings become gauges, log lines and other events
/// log records.
final class OTLPExporter: Sendable {
  struct Settings: Sendable {
    var url: String
    var headers: HTTPClient.Headers = [:]
    var authority: String?
    var interval: Duration = .seconds(5)
  }

  private typealias Entry = (device: ResourceKey, record: DeviceRecord)

  private static let queuedMax = 100_000
  private static let batchMax = 2000
  private static let attemptsMax = 8
  /// OTLP 1.x, "Retryable Response Codes".
  private static let retried = [429, 502, 503, 504]
  private static let severities = ["trace": 1, "debug": 5, "info": 9, "warning": 13, "error": 17]

  private let settings: Settings
  private let client: HTTPClient
  private let queue = Mutex<[Entry]>([])
  private let dropped: Counter

  init(_ settings: Settings, dropped: Counter) throws {
    self.settings = settings
    self.dropped = dropped
    client = try HTTPClient(
      options: .init(tls: .init(authority: settings.authority.map { .file($0) }), totalTimeout: .seconds(10)))
  }

  func take(_ record: DeviceRecord, of device: ResourceKey) {
    guard record.series != .snapshots else { return }
    queue.withLock { if $0.count < Self.queuedMax { $0.append((device, record)) } else { dropped.increment() } }
  }

  /// Exports until it is cancelled.
  func run() async {
    defer { client.close() }
    while (try? await Task.sleep(for: settings.interval)) != nil {
      let entries = queue.withLock { queue in
        defer { queue = [] }
        return queue
      }
      for start in stride(from: 0, to: entries.count, by: Self.batchMax) where !Task.isCancelled {
        let batch = entries[start...].prefix(Self.batchMax)
        await send("metrics", "Metrics", batch, "metrics", Self.gauges)
        await send("logs", "Logs", batch, "logRecords", Self.logRecords)
      }
    }
  }

  private func send(
    _ path: String, _ signal: String, _ batch: ArraySlice<Entry>, _ member: String,
    _ convert: ([DeviceRecord]) -> [JSON]
  ) async {
    var count = 0
    let resources = Dictionary(grouping: batch, by: \.device).compactMap { device, entries -> JSON? in
      let items = convert(entries.map(\.record))
      guard !items.isEmpty else { return nil }
      count += items.count
      let attributes = Self.attributes([
        ("service.name", .string(device.name)), ("service.namespace", .string(device.owner)),
        ("device.id", .string(device.name)),
      ])
      return [
        "resource": ["attributes": attributes],
        "scope\(signal)": [["scope": ["name": "aether"], member: .array(items)]],
      ]
    }
    guard count > 0, let problem = await post(path, ["resource\(signal)": .array(resources)]) else { return }
    dropped.increment(by: UInt64(count))
    Logger("devices").warning("OTLP \(path) are lost", ["count": .integer(Int64(count)), "error": .string(problem)])
  }

  /// - Returns: why it was given up.
  private func post(_ path: String, _ body: JSON) async -> String? {
    var headers = settings.headers
    headers.add("content-type", "application/json")
    let request = HTTPClient.Request("POST", "\(settings.url)/v1/\(path)", headers: headers, body: .bytes(body.bytes()))
    var problem = ""
    for attempt in 0..<Self.attemptsMax {
      var seconds = 1 << attempt
      do {
        let response = try await client.fetch(client.outbound(request), bodyMax: 1 << 20)
        if response.isSuccess { return nil }
        problem = "the collector responded with status \(response.status)"
        guard Self.retried.contains(response.status) else { break }
        seconds = response.headers["retry-after"].flatMap { Int($0) } ?? seconds
      } catch { problem = error.message }
      guard (try? await Task.sleep(for: .seconds(min(max(seconds, 1), 60)))) != nil else { break }
    }
    return problem
  }

  private static func gauges(_ records: [DeviceRecord]) -> [JSON] {
    var points: [String: [JSON]] = [:]
    for record in records {
      for (name, value) in record.readings {
        guard let level = value.level else { continue }
        let labels = name.automaton.map { [("automaton", JSON.string($0)), ("name", .string(name.name))] }
        points[labels == nil ? "aether.device.metric" : "aether.device.output", default: []].append([
          "timeUnixNano": time(record), "asDouble": .number(level),
          "attributes": attributes(labels ?? [("name", .string(name.name))]),
        ])
      }
    }
    return points.map { ["name": .string($0.key), "gauge": ["dataPoints": .array($0.value)]] }
  }

  private static func logRecords(_ records: [DeviceRecord]) -> [JSON] {
    records.filter { $0.series != .metrics }.map { record in
      let level = record.fields["level"]?.stringValue ?? "info"
      let rest = record.fields.members.filter { !["level", "message"].contains($0.name) }.map { ($0.name, $0.value) }
      return [
        "timeUnixNano": time(record), "severityText": .string(level),
        "severityNumber": .integer(Int64(severities[level] ?? 0)),
        "body": value(record.fields["message"] ?? record.fields["type"] ?? ""),
        "attributes": attributes(rest + (record.source.isEmpty ? [] : [("source", .string(record.source))])),
      ]
    }
  }

  private static func time(_ record: DeviceRecord) -> JSON { .string("\(max(1, record.at.milliseconds))000000") }

  private static func attributes(_ pairs: [(String, JSON)]) -> JSON {
    .array(pairs.map { ["key": .string($0.0), "value": value($0.1)] })
  }

  private static func value(_ value: JSON) -> JSON {
    switch value {
    case .bool: ["boolValue": value]
    case .integer(let number): ["intValue": .string(String(number))]
    case .number: ["doubleValue": value]
    case .string: ["stringValue": value]
    default: ["stringValue": .string(value.text())]
    }
  }
}
