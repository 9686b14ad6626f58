import AppDevices
import Artifacts
import Gateway
import Glibc
import HTTP
import HTTPServer
import JSON
import Model
import Telemetry

/// AkiraOS's routes about the device itself, answered for this host. What the host does not have is `null`, and what it
/// does not do is 501 with the reason; no value is invented. Updates of the host have routes of their own.
extension AppRoutes {
  var akiraDeviceRoutes: [Route] {
    [
      Route(.get, "/api/v1/info", deviceInfo),
      Route(.get, "/api/v1/status", deviceStatus),
      Route(.get, "/api/v1/telemetry", deviceTelemetry),
      Route(.get, "/api/v1/settings", deviceSettings),
      Route(.put, "/api/v1/settings", changeDeviceSettings),
      Route(.post, "/api/v1/settings", changeDeviceSettings),
      Route(.post, "/api/v1/power", devicePower),
      // Routes of earlier versions.
      Route(.get, "/api/status", olderStatus),
      Route(.get, "/api/system", deviceInfo),
      Route(.get, "/api/cmd", refused(Self.noShell)),
      Route(.post, "/api/reboot", refused(Self.noPower)),
    ]
  }

  private static let noShell = "this host has no shell behind its API; GET /v1/cells/NAME/exec runs commands in cells"
  private static let noPower = "this API does not control the host's power; its administrator does"

  private func refused(_ reason: String) -> HTTPHandler {
    .immediate { _, _ in throw APIError(.unimplemented, reason) }
  }

  // MARK: Reading

  @Sendable private func deviceInfo(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var name = utsname()
    uname(&name)
    return .json([
      "name": .string(Self.text(of: name.nodename)), "fw_version": .string("\(AppServiceSettings.hostVersion)"),
      "chip": .string(Self.text(of: name.machine)),
    ])
  }

  private static func text<Field>(of field: Field) -> String {
    withUnsafeBytes(of: field) { bytes in String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self) }
  }

  private func host() throws(APIError) -> HostUsage {
    guard let host = HostUsage.current() else { throw APIError(.unavailable, "this host has no /proc to read") }
    return host
  }

  @Sendable private func deviceStatus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let limits = artifacts.limits
    let used = await artifacts.artifacts(owner: try context.caller().user).reduce(0) { $0 + $1.size }
    return .json([
      "storage_free": .integer(Int64(max(0, limits.ownerBytesMax - used))),
      "storage_total": .integer(Int64(limits.ownerBytesMax)), "uptime_s": .integer(try host().uptimeSeconds),
    ])
  }

  @Sendable private func olderStatus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let host = try host()
    // The host name that the client used: without the port, and without the brackets of an IPv6 address.
    let name = request.head.authority
    let address = name.hasPrefix("[") ? name.dropFirst().prefix { $0 != "]" } : name.prefix { $0 != ":" }
    return .json([
      "ip": .string(String(address)),
      "uptime": .integer(host.uptimeSeconds), "mem": .integer(host.memoryAvailableBytes),
    ])
  }

  /// AkiraOS's four battery fields, filled from the machine's battery, and further metrics of the host.
  @Sendable private func deviceTelemetry(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let host = try host()
    let battery = try? apps.battery.status()
    func figure(_ read: (Battery.Status) -> JSON) -> JSON { battery.map(read) ?? .null }
    let hottest: Double? = host.temperatures.map(\.celsius).max()
    let temperatures: [JSON] = host.temperatures.map { ["sensor": .string($0.sensor), "celsius": .number($0.celsius)] }
    let figures: JSON = [
      "battery_pct": figure { .integer(Int64($0.percent)) }, "battery_mv": figure { .integer(Int64($0.millivolts)) },
      "current_ma": figure { .integer(Int64($0.milliamperes)) }, "charging": figure { .bool($0.isCharging) },
      "load": host.load.json, "memory_total": .integer(host.memoryTotalBytes),
      "memory_available": .integer(host.memoryAvailableBytes), "uptime_s": .integer(host.uptimeSeconds),
      "temperature_c": hottest?.json ?? .null, "temperatures": .array(temperatures),
    ]
    return .json(figures)
  }

  // MARK: Settings

  /// AkiraOS's display and sleep settings, which do not apply to a host, by name.
  private static let numberSettings = [
    "display_brightness", "display_timeout_s", "power_dispoff_s", "power_sleep_s",
  ]
  private static let timeoutSetting = "display_timeout_en"
  private static let developmentSetting = "devmode_enabled"

  @Sendable private func deviceSettings(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var settings: JSONObject = [:]
    for name in Self.numberSettings + [Self.timeoutSetting] { settings[name] = .null }
    settings[Self.developmentSetting] = .bool(apps.allowsUnsigned)
    return .json(.object(settings))
  }

  /// Accepts settings that match the current state, such as those just read; everything else is refused with the
  /// reason.
  @Sendable private func changeDeviceSettings(
    _ request: HTTPRequest, _ context: HTTPContext
  ) async throws -> HTTPResponse {
    try request.checkQuery([])
    var reader = try FieldReader(try await request.document(), path: "")
    var absent: [String] = []
    for name in Self.numberSettings {
      guard let number = try reader.optionalInteger(name) else { continue }
      guard (0...86_400).contains(number) else {
        throw APIError.invalid(name, "is \(number)", accepted: "0 to 86400")
      }
      absent.append(name)
    }
    if try reader.optionalBool(Self.timeoutSetting) != nil { absent.append(Self.timeoutSetting) }
    let isDevelopment = try reader.optionalBool(Self.developmentSetting)
    try reader.refuseUnknown()
    if let name = absent.first {
      throw APIError(
        .unimplemented, "\(name): this host has no display to dim and does not sleep automatically", field: name,
        accepted: "null")
    }
    if let isDevelopment, isDevelopment != apps.allowsUnsigned {
      throw APIError(
        .forbidden,
        "\(Self.developmentSetting) can only be changed by the operator: apps.allowUnsigned in the daemon's configuration",
        field: Self.developmentSetting, accepted: "\(apps.allowsUnsigned)")
    }
    return .json(["status": "ok", "updated": 0])
  }

  // MARK: Power

  @Sendable private func devicePower(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    var reader = try FieldReader(try await request.document(), path: "")
    let action = try reader.string("action")
    try reader.refuseUnknown()
    guard ["reboot", "sleep", "poweroff"].contains(action) else {
      throw APIError.invalid("action", "is \"\(action.prefix(80))\"", accepted: "reboot, sleep, poweroff")
    }
    throw APIError(.unimplemented, Self.noPower, field: "action")
  }
}
