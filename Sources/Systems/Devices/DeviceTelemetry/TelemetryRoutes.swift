import DeviceModel
import DevicesSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Telemetry

struct TelemetryRoutes: Sendable {
  let gateway: Gateway
  let recorder: Recorder
  let latest: Latest

  private static let limits: ClosedRange<Int64> = 1...100_000

  var workload: Workload {
    var workload = Workload(V1.Device.kind, logs: .own(logs))
    workload.answers[.restart] = .service
    // Workloads run on it.
    workload.describe = nil
    workload.alternatives[.exec] = "run a command on a device with aether device shell"
    return workload
  }

  var all: [Route] {
    [
      Route(.get, "/v1/devices/{name}/metrics", metrics),
      Route(.get, "/v1/devices/{name}/timeline", timeline), Route(.get, "/v1/device-metrics", prometheus),
    ]
  }

  private func device(_ context: HTTPContext) async throws -> ResourceKey {
    try await gateway.store.get(try gateway.key(kind: V1.Device.kind, context)).key
  }

  @Sendable private func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkSingleLogQuery(further: ["from"])
    try request.requireAccept("text/plain", "application/x-ndjson")
    let isJSON = !request.accepts("text/plain")
    let (follows, hasTimes) = (try request.queryFlag("follow"), try request.queryFlag("timestamps"))
    let wanted = RecordQuery(
      series: [.logs], cursor: try request.queryInteger("from", 0...Int64.max) ?? 0,
      from: try request.queryTime("since"))
    let tail = Int(try request.queryInteger("tail", 0...1_000_000) ?? 1_000_000)
    let device = try await device(context)
    var headers = HTTPHeaders()
    headers.add("content-type", isJSON ? "application/x-ndjson" : "text/plain; charset=utf-8")
    let body = HTTPResponse.Body.stream(length: nil) { writer in
      var query = wanted
      func send(last count: Int) async throws {
        // Even without a line to send, the newest one says where to go on.
        query.limit = max(1, count)
        let lines = try await recorder.records(of: device, query)
        query.cursor = lines.last.map { $0.cursor + 1 } ?? query.cursor
        try await writer.write(lines.suffix(count).flatMap { $0.line(isJSON: isJSON, hasTime: hasTimes) })
      }
      let changes = follows ? recorder.changes(of: device) : AsyncStream { $0.finish() }
      try await send(last: tail)
      for await _ in changes { try await send(last: .max) }
      try Task.checkCancellation()
    }
    return HTTPResponse(status: .ok, headers: headers, body: body)
  }

  private func records(
    _ series: Set<DeviceRecord.Series>, _ request: HTTPRequest, _ context: HTTPContext
  ) async throws -> [DeviceRecord] {
    try request.checkQuery(["since", "until", "limit"])
    try request.requireAccept("application/json")
    let query = RecordQuery(
      series: series, from: try request.queryTime("since"), through: try request.queryTime("until"),
      limit: Int(try request.queryInteger("limit", Self.limits) ?? 1000))
    return try await recorder.records(of: try await device(context), query)
  }

  @Sendable private func timeline(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    .json(["items": .array(try await records([.events, .snapshots], request, context).map(\.json))])
  }

  @Sendable private func metrics(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var series: [ReadingName: [(at: Timestamp, level: Double)]] = [:]
    // Asked for separately, so that the limit leaves room for both.
    for record in try await records([.metrics], request, context) + records([.events], request, context) {
      for (name, value) in record.readings {
        if let level = value.level { series[name, default: []].append((record.at, level)) }
      }
    }
    let items = series.sorted { ($0.key.automaton ?? "", $0.key.name) < ($1.key.automaton ?? "", $1.key.name) }
      .map { name, points in
        let pairs: [JSON] = points.sorted { $0.at < $1.at }.map { [.integer($0.at.milliseconds), .number($0.level)] }
        return JSON.object(["name": .string(name.name), "points": .array(pairs)])
          .with(["automaton": name.automaton.map { .string($0) }])
      }
    return .json(["items": .array(items)])
  }

  /// Apart from `/metrics`, which everybody may read, and which would grow with the fleet.
  @Sendable private func prometheus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let devices = latest.all(of: try context.caller().user)
    let registry = MetricsRegistry()
    registry.observe("aether_device_up", help: "1 while the device is online.", labels: ["device"], isBounded: true) {
      devices.map { .init($0.device.isOnline ? 1 : 0, labels: [$0.name]) }
    }
    for (name, help, labels) in [
      ("metric", "The latest value of a metric that the device has reported.", ["device", "name"]),
      ("output", "The latest value of an output of an automaton on the device.", ["device", "automaton", "name"]),
    ] {
      registry.observe("aether_device_\(name)", help: help, labels: labels, isBounded: true) {
        devices.filter(\.device.isOnline).flatMap { name, device in
          device.readings.compactMap { reading, value -> MetricsRegistry.Observation? in
            let values = [name, reading.automaton, reading.name].compactMap { $0 }
            return values.count == labels.count ? value.level.map { .init($0, labels: values) } : nil
          }
        }
      }
    }
    var headers = HTTPHeaders()
    headers.add("content-type", MetricText.contentType)
    return HTTPResponse(status: .ok, headers: headers, body: .bytes(registry.text()))
  }
}

extension HTTPRequest {
}

extension DeviceRecord {
  fileprivate func line(isJSON: Bool, hasTime: Bool) -> [UInt8] {
    let text = (source.isEmpty ? "" : source + ": ") + fields["message"].text
    guard isJSON else { return Array(((hasTime ? "\(at) " : "") + text + "\n").utf8) }
    let entry: JSON = [
      "number": .integer(cursor), "time": .string(at.description), "level": fields["level"] ?? "info",
      "source": .string(source), "line": .string(text),
    ]
    return entry.bytes() + [0x0A]
  }
}
