import DeviceModel
import Gateway
import JSON
import Model

/// The section `deviceTelemetry` of the configuration.
public struct TelemetrySettings: ServiceSettings {
  public static let section = "deviceTelemetry"

  private(set) var retention = Retention()
  private(set) var otlp: OTLPExporter.Settings?
  private(set) var mqtt: MQTTExporter.Settings?

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let age = try reader.amount("maxAge", .duration, 1000...365 * 86_400_000, "1s to 365d") {
      retention.age = .milliseconds(age)
    }
    retention.bytes = try reader.amount("maxSize", .bytes, 1 << 20...1 << 40, "1Mi to 1Ti") ?? retention.bytes
    retention.deviceBytes =
      try reader.amount("maxDeviceSize", .bytes, 64 << 10...256 << 20, "64Ki to 256Mi") ?? retention.deviceBytes
    if let value = try reader.optionalObject("otlp") { otlp = try Self.collector(value) }
    if let value = try reader.optionalObject("mqtt") { mqtt = try Self.broker(value) }
    try reader.refuseUnknown()
  }

  private static func collector(_ value: JSON) throws(APIError) -> OTLPExporter.Settings {
    var reader = try FieldReader(value, path: section + ".otlp")
    let url = try reader.string("url")
    guard url.hasPrefix("http://") || url.hasPrefix("https://"), !url.contains("?") else {
      throw .invalid(reader.path("url"), "is not the address of a collector", accepted: "such as http://HOST:4318")
    }
    var settings = OTLPExporter.Settings(url: url.hasSuffix("/") ? String(url.dropLast()) : url)
    settings.authority = try reader.optionalString("ca")
    for line in try reader.fileLines("headersFile") ?? [] {
      let parts = line.split(separator: ":", maxSplits: 1)
      guard parts.count == 2 else {
        throw .invalid(reader.path("headersFile"), "has a line that is not a header", accepted: "NAME: VALUE")
      }
      settings.headers.add(String(parts[0]), String(parts[1].drop { $0 == " " }))
    }
    if let interval = try reader.amount("interval", .duration, 100...3_600_000, "100ms to 1h") {
      settings.interval = .milliseconds(interval)
    }
    try reader.refuseUnknown()
    return settings
  }

  private static func broker(_ value: JSON) throws(APIError) -> MQTTExporter.Settings {
    var reader = try FieldReader(value, path: section + ".mqtt")
    var settings = MQTTExporter.Settings(client: try reader.broker())
    settings.prefix = try reader.topic("prefix") ?? settings.prefix
    let discovery = try reader.topic("discoveryPrefix")
    if try reader.optionalBool("homeAssistant") ?? (discovery != nil) {
      settings.discovery = discovery ?? "homeassistant"
    }
    try reader.refuseUnknown()
    return settings
  }
}

extension FieldReader {
  fileprivate mutating func amount(
    _ name: String, _ unit: Quantity.Unit, _ range: ClosedRange<Int64>, _ accepted: String
  ) throws(APIError) -> Int? {
    guard let value = optional(name) else { return nil }
    guard let amount = Quantity.parse(value, unit), range.contains(amount) else {
      throw .invalid(path(name), "is \(value.text())", accepted: accepted)
    }
    return Int(amount)
  }

  fileprivate mutating func topic(_ name: String) throws(APIError) -> String? {
    guard let topic = try optionalString(name) else { return nil }
    guard !topic.isEmpty, !topic.hasSuffix("/"), !topic.contains(where: "+#$\0".contains) else {
      throw .invalid(path(name), "is \"\(topic)\"", accepted: "the first levels of a topic, without wildcards")
    }
    return topic
  }
}
