import Bytes
import DataItems
import DeviceProtocol
import Flash

/// Settings are texts by name. What the device keeps for itself (`sys.*`, its key) is in another store, which no command
/// reads.
extension Device {
  /// Those that decide whether the server is reached.
  private static var linkSettings: [StaticString] {
    ["server", "protocol", "encoding", "ip", "wifi.ssid", "secret.wifi"]
  }
  private static var fallbackName: [UInt8] { .text("sys.fallback") }

  public func setting(_ name: StaticString) -> [UInt8]? { settings[[UInt8](name)] }

  /// All settings, with a placeholder for the values of `token` and `secret.*`.
  public var shownSettings: [DataItem.Member] {
    settings.all.map {
      let isSecret = $0.name.spells("token") || $0.name.starts(with: [UInt8].text("secret."))
      return DataItem.Member($0.name, isSecret ? "(hidden)" : .text($0.value))
    }
  }

  /// Makes all changes or none; `null` removes a setting. A change from the server after which it is not reached again is
  /// undone.
  public func configure(_ changes: [DataItem.Member]) -> Outcome {
    for change in changes {
      if let problem = Self.problem(with: change) { return .failed(.invalidMessage, reason: problem) }
    }
    let changes = changes.filter { settings[$0.name] != $0.value.text }
    guard !changes.isEmpty else { return .done([:]) }
    // The settings that come with a board's first image are not refused, since its token is among them.
    for change in changes where uplink != nil {
      if let obstacle = obstacle(to: change) {
        return .failed(.invalidState, reason: .text("%: %", change.name, obstacle))
      }
    }
    let changesLink = changes.contains { change in Self.linkSettings.contains { change.name.spells($0) } }
    do throws(StorageError) {
      if changesLink, isServingServer, storage.secrets[Self.fallbackName] == nil {
        var writer = ByteWriter()
        for name in Self.linkSettings { writer.put16(setting(name) ?? []) }
        try storage.secrets.set(Self.fallbackName, writer.bytes)
      }
      try settings.change(changes.map { (name: $0.name, value: $0.value.text) })
    } catch {
      return Outcome(error)
    }
    if changesLink { if isServingServer { beginLinkTrial() } else { endLinkTrial() } }
    settingsChanged(reconnects: changesLink || changes.contains { $0.name.spells("token") && $0.value != .null })
    return .done([:])
  }

  private func obstacle(toRadio wiring: RadioWiring) -> [UInt8]? {
    guard board.traits.hasRadioDriver else {
      return .text("only firmware that is built with the feature radio has this setting")
    }
    for claim in wiring.claims {
      if let other = pinOwners.conflict(with: claim) { return other.refusal }
    }
    return pinOwners.unavailability(ofPin: wiring.selectPin) ?? pinOwners.unavailability(ofPin: wiring.resetPin)
  }

  /// Returns why this device cannot follow a valid setting.
  private func obstacle(to change: DataItem.Member) -> [UInt8]? {
    guard let value = change.value.text else { return nil }
    if change.name.spells("radio"), let wiring = RadioWiring(value) { return obstacle(toRadio: wiring) }
    if change.name.spells("ip") || change.name.spells("ntp"), !board.traits.managesNetwork {
      return .text("only a microcontroller with a network has this setting")
    }
    if change.name.spells("wifi.ssid"), !board.traits.hasWiFi {
      return .text("only firmware that is built with the feature wifi has this setting")
    }
    var claims: [PinClaim] = []
    if change.name.spells("display") { claims = DisplayWiring(value)?.claims ?? [] }
    if change.name.spells("buttons") { claims = ButtonWiring.list(value)?.map { $0.claim } ?? [] }
    for claim in claims {
      // The display and the buttons give up their present pins when the setting takes effect.
      let other = pinOwners.conflict(with: claim) { $0.kind == .display || $0.kind == .button }
      if let other { return other.refusal }
    }
    return nil
  }

  /// Tells the board the settings `ip`, `wifi.ssid` and `secret.wifi`.
  func applyAddress() {
    board.setAddress(setting("ip").flatMap { FixedAddress($0) })
    board.join(WiFiNetwork(ssid: setting("wifi.ssid") ?? [], password: setting("secret.wifi") ?? []))
  }

  /// Why a setting cannot be made.
  public static func problem(with change: DataItem.Member) -> [UInt8]? {
    let name = change.name
    guard !name.isEmpty, name.count <= 64, name.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "=") }) else {
      return .text("the name of a setting must be 1 to 64 characters of ASCII, without spaces and =")
    }
    guard !name.spells("key"), !name.starts(with: [UInt8].text("sys.")) else {
      return .text("% is not a setting: the device keeps it for itself", name)
    }
    guard change.value != .null else { return nil }
    guard let value = change.value.text, value.count <= 512 else {
      return .text("% must be a text of at most 512 bytes, or null", name)
    }
    var accepted: StaticString?
    if name.spells("server"), ServerAddress(value) == nil { accepted = ServerAddress.accepted }
    if name.spells("protocol"), !value.spells("1"), !value.spells("2") { accepted = "1 or 2" }
    if name.spells("encoding"), Uplink.encoding(named: value) == nil { accepted = "binary, cbor, msgpack or json" }
    if name.spells("token"), Credentials.credential(ofToken: value) == nil { accepted = "a token for enrolment" }
    if name.spells("log.level"), LogSeverity(name: value) == nil { accepted = "trace, debug, info, warning or error" }
    if name.spells("smp.udp"), !value.spells("on"), !value.spells("off") { accepted = "on or off" }
    if name.spells("mqtt"), ServerAddress(value)?.scheme != .mqtt { accepted = "mqtt://HOST:PORT" }
    if name.spells("ip"), FixedAddress(value) == nil { accepted = FixedAddress.accepted }
    if name.spells("ntp"), TimeClient.address(value) == nil { accepted = TimeClient.accepted }
    if name.spells("wifi.ssid"), !WiFiNetwork.isValid(ssid: value) { accepted = WiFiNetwork.acceptedSSID }
    if name.spells("secret.wifi"), !WiFiNetwork.isValid(password: value) { accepted = WiFiNetwork.acceptedPassword }
    if name.spells("secret.http"), value.count < 16 || value.contains(where: { $0 <= 0x20 || $0 > 0x7E }) {
      accepted = "a token of at least 16 characters of ASCII, without spaces"
    }
    if name.spells("bluetooth.baud"), !(9600...4_000_000).contains(value.decimal ?? 0) { accepted = "9600 to 4000000" }
    if name.spells("bluetooth.capabilities"), value.decimal == nil {
      accepted = "a sum of capabilities in decimal, such as 32768 for hid"
    }
    if name.spells("sensors"), SensorChip.list(value) == nil { accepted = SensorChip.accepted }
    if name.spells("buttons"), ButtonWiring.list(value) == nil { accepted = ButtonWiring.accepted }
    if name.spells("display"), DisplayWiring(value) == nil { accepted = DisplayWiring.accepted }
    if name.spells("radio"), RadioWiring(value) == nil { accepted = RadioWiring.accepted }
    let durations: [StaticString] = ["metrics.interval", "server.trial", "ota.confirm", "ota.deadline"]
    if durations.contains(where: { name.spells($0) }), milliseconds(value) == nil {
      accepted = "a duration from 100ms to 24h, such as 30s"
    }
    return accepted.map { .text("% must be %", name, .text($0)) }
  }

  /// A number without a unit is seconds.
  public static func milliseconds(_ text: [UInt8]) -> UInt64? {
    let digits = Array(text.prefix { $0 &- 48 < 10 })
    let unit = Array(text[digits.count...])
    let units: [(name: StaticString, factor: UInt64)] = [
      ("", 1000), ("ms", 1), ("s", 1000), ("m", 60_000), ("h", 3_600_000),
    ]
    guard digits.count <= 9, let number = digits.decimal, let known = units.first(where: { unit.spells($0.name) })
    else { return nil }
    let total = number * known.factor
    return total >= 100 && total <= 86_400_000 ? total : nil
  }

  // MARK: Trial of another server

  func beginLinkTrial() {
    guard storage.secrets[Self.fallbackName] != nil else { return }
    linkTrialEnd = now + (setting("server.trial").flatMap { Self.milliseconds($0) } ?? 120_000)
  }

  func endLinkTrial() {
    linkTrialEnd = nil
    _ = keep(Self.fallbackName, nil)
  }

  func undoLinkTrial() {
    var reader = ByteReader(storage.secrets[Self.fallbackName] ?? [])
    var changes: [(name: [UInt8], value: [UInt8]?)] = []
    for name in Self.linkSettings {
      if let value = try? reader.bytes16() { changes.append(([UInt8](name), value.isEmpty ? nil : value)) }
    }
    guard (try? settings.change(changes)) != nil else { return beginLinkTrial() }
    endLinkTrial()
    event("settingsUndone", .text("no session followed the change of server, protocol, encoding, ip or Wi-Fi network"))
    settingsChanged(reconnects: true)
  }

  // MARK: What the device keeps for itself

  public func kept(_ name: [UInt8]) -> [UInt8]? { storage.secrets[name] }

  /// - Returns: whether it is in flash.
  public func keep(_ name: [UInt8], _ value: [UInt8]?) -> Bool {
    storage.secrets[name] == value || (try? storage.secrets.set(name, value)) != nil
  }

  /// - Returns: `nil` if there is no such file.
  func readFile(_ name: [UInt8]) throws(StorageError) -> [UInt8]? {
    files.size(of: name) == nil ? nil : try files.read(name)
  }

  func writeFile(_ name: [UInt8], _ bytes: [UInt8]) -> Outcome {
    do throws(StorageError) { try files.write(name, bytes) } catch { return Outcome(error) }
    return .done([:])
  }

  func removeFile(_ name: [UInt8]) -> Outcome {
    do throws(StorageError) { try files.delete(name) } catch { return Outcome(error) }
    return .done([:])
  }
}

extension Outcome {
  public init(_ error: StorageError) {
    self = .refused(error == .noSpace ? .noSpace : error == .notFound ? .notFound : .unknown, error.reason)
  }
}

extension LogSeverity {
  private static var names: [StaticString] { ["trace", "debug", "info", "warning", "error"] }

  var name: StaticString { Self.names[Int(rawValue)] }

  init?(name: [UInt8]) {
    guard let index = Self.names.firstIndex(where: { name.spells($0) }) else { return nil }
    self.init(rawValue: UInt8(index))
  }
}
