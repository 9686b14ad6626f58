import DataItems
import DeviceProtocol
import DeviceRuntime

/// Reports the state of Wi-Fi in the log, the health and the metrics of a device, and has the shell command `wifi`.
public final class WiFiPart: DevicePart {
  private let device: Device
  private let module: WiFiModule
  private var loggedProblem: [UInt8]?
  private var loggedAddress: UInt32?

  public init(_ device: Device, module: WiFiModule) {
    self.device = device
    self.module = module
  }

  private var station: Station { module.station }

  public var usage: [StaticString] { ["wifi status|leave", "wifi join SSID [PASSWORD]"] }

  /// A board that is not meant to join a network is healthy without a module.
  public var problems: [[UInt8]] {
    guard station.network != nil, let problem = station.problem else { return [] }
    return [problem]
  }

  public var metrics: [DataItem.Member] {
    guard station.isOnline, let signal = station.signal else { return [] }
    return [DataItem.Member(named: "wifiSignal", .integer(Int64(signal)))]
  }

  /// Returns `false`, because this part handles no operation of the device protocol.
  public func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    false
  }

  /// Logs what has changed.
  public func advance(now: UInt64) -> UInt64? {
    if station.problem != loggedProblem, let problem = station.problem {
      device.log(.warning, source: .text("wifi"), problem)
    }
    if module.address != loggedAddress, let address = module.address {
      device.log(.info, source: .text("wifi"), .text("joined % as %", station.network?.ssid ?? [], address.dotted))
    }
    loggedProblem = station.problem
    loggedAddress = module.address
    return nil
  }

  public func shell(_ words: [[UInt8]], output: inout [UInt8]) -> Int32? {
    guard words[0].spells("wifi") else { return nil }
    if words.count == 2, words[1].spells("status") {
      output += status
      return 0
    }
    if words.count == 2, words[1].spells("leave") { return configure(ssid: .null, password: .null, &output) }
    guard words.count == 3 || words.count == 4, words[1].spells("join") else { return Shell.misused }
    return configure(ssid: .text(words[2]), password: words.count == 4 ? .text(words[3]) : .null, &output)
  }

  /// Changes both settings at once, since a device that is reached over Wi-Fi would be lost after the first.
  private func configure(ssid: DataItem, password: DataItem, _ output: inout [UInt8]) -> Int32 {
    let changes = [DataItem.Member(named: "wifi.ssid", ssid), DataItem.Member(named: "secret.wifi", password)]
    guard case .failed(_, let reason) = device.configure(changes) else { return 0 }
    output += .text("%\n", reason)
    return 1
  }

  private var status: [UInt8] {
    var text = [UInt8].text("network: %\n", station.network?.ssid ?? .text("none"))
    text += .text("state: %\n", station.problem ?? .text(state))
    if let version = station.version {
      text += .text("module: ESP-AT %.%\n", .digits(version.major), .digits(version.minor))
    }
    guard let address = module.address else { return text }
    text += .text("address: %\n", address.dotted)
    if let signal = station.signal { text += .text("signal: % dBm\n", .digits(signal)) }
    return text
  }

  private var state: StaticString {
    if station.isOnline { return "joined" }
    return station.network == nil ? "idle" : "joining"
  }
}
