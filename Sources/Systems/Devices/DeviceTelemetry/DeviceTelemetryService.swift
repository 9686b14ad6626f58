import ClusterAPI
import DeviceModel
import DevicesSchema
import Gateway
import HTTPServer
import JSON
import Logging
import Model
import Store
import TimeSeries

/// Keeps what devices report as time series, and exports it.
public struct DeviceTelemetryService: Service, DeviceHistory {
  public static var contract: [UInt8] { PackageResources.device_telemetry_yaml }

  private let recorder: Recorder
  private let latest: Latest
  private let broker: MQTTExporter?
  private let work: Task<Void, Never>

  public init(_ settings: TelemetrySettings, _ context: ServiceContext) async throws {
    let dropped = context.metrics.counters(
      "aether_device_records_dropped_total", help: "Records of devices that did not reach a destination.",
      labels: ["destination"])
    let series = SeriesStore(
      path: context.folders.state + "/device-telemetry", bytesMax: settings.retention.bytes,
      seriesBytesMax: settings.retention.seriesBytes)
    let recorder = try await Recorder(series, metrics: context.metrics, dropped: dropped["disk"])
    let latest = Latest()
    let collector = try settings.otlp.map { try OTLPExporter($0, dropped: dropped["otlp"]) }
    let broker = try settings.mqtt.map { try MQTTExporter($0, dropped: dropped["mqtt"]) }
    (self.recorder, self.latest, self.broker) = (recorder, latest, broker)

    recorder.observe { device, record in
      let readings = latest.note(record, of: device)
      collector?.take(record, of: device)
      broker?.take(record, readings: readings, of: device)
    }
    context.service((any DeviceLinks).self)?.observe { device, event in
      let now = Timestamp.now()
      let records =
        switch event {
        case .online(let connection): latest.note(connection, of: device, now: now)
        case .offline: latest.note(nil, of: device, now: now)
        case .received(let message): DeviceRecord(message, now: now).map { [$0] } ?? []
        }
      for record in records { recorder.append(record, to: device) }
    }
    work = Task { [store = context.store, clock = context.clock] in
      await withDiscardingTaskGroup { group in
        group.addTask { await recorder.run() }
        group.addTask { await collector?.run() }
        group.addTask {
          await Self.repeatedly("removing old records") {
            let history = clock.snapshot
            try await series.sweep { _, date in history.age(of: date) >= settings.retention.age }
            try await Task.sleep(for: min(settings.retention.age, .seconds(3600)))
          }
        }
        group.addTask {
          await Self.followDeletions(store, of: series) { device in
            latest.forget(device)
            broker?.forget(device)
            recorder.forget(device)
          }
        }
      }
    }
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    TelemetryRoutes(gateway: gateway, recorder: recorder, latest: latest).all
  }

  public func workloads(_ gateway: Gateway) -> [Workload] {
    [TelemetryRoutes(gateway: gateway, recorder: recorder, latest: latest).workload]
  }

  public func stop(endsWork: Bool) async {
    work.cancel()
    await work.value
    broker?.close()
    await recorder.store.close()
  }

  @discardableResult public func append(_ record: DeviceRecord, to device: ResourceKey) -> Int64 {
    recorder.append(record, to: device)
  }

  public func records(
    of device: ResourceKey, _ series: Set<DeviceRecord.Series>, from: Timestamp?, through: Timestamp?, limit: Int
  ) async throws(APIError) -> [DeviceRecord] {
    try await recorder.records(of: device, series, from: from, through: through, limit: limit)
  }

  public func observe(_ observer: @escaping @Sendable (ResourceKey, DeviceRecord) -> Void) {
    recorder.observe(observer)
  }

  private static func followDeletions(_ store: ResourceStore, of series: SeriesStore, _ forget: (ResourceKey) -> Void)
    async
  {
    await store.follow(ChangeFilter(kind: V1.Device.kind), logger: Logger("devices")) {
      let known = await series.devices
      if !known.isEmpty { known.subtracting(try await store.all(kind: V1.Device.kind).map(\.key)).forEach(forget) }
    } take: { changes in
      for change in changes where change.type == .deleted { forget(change.resource.key) }
    }
  }

  private static func repeatedly(_ what: String, _ work: () async throws -> Void) async {
    while !Task.isCancelled {
      do { try await work() } catch {
        guard !Task.isCancelled else { return }
        Logger("devices").warning("\(what) has failed", ["error": .string("\(error)")])
        try? await Task.sleep(for: .seconds(5))
      }
    }
  }
}

extension DeviceTelemetryService: BackupParticipant {
  public var database: String? { "device-telemetry" }
  public func checkpoint(to folder: String) async throws { try await recorder.store.checkpoint(to: folder) }
}
