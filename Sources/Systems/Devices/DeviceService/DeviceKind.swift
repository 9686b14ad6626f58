import Control
import DevicesSchema
import JSON
import Model

enum DeviceKind {

  static let definition: KindDefinition = {
    var definition = KindDefinition.embedded(
      V1.Device.kind, plural: "devices", singular: "device", shortNames: [],
      summary: "A microcontroller or small computer that connects to this node.",
      schema: V1.Device.schema,
      columns: [
        PrinterColumn("NAME", "metadata.name"),
        PrinterColumn("PHASE", "status.phase"),
        PrinterColumn("HEALTHY", "status.healthy"),
        PrinterColumn("BOARD", "status.board"),
        PrinterColumn("FIRMWARE", "status.firmware.version"),
        PrinterColumn("TRANSPORT", "status.transport"),
        PrinterColumn("SEEN", "status.lastSeen", .age),
        PrinterColumn("ADDRESS", "status.address", isWide: true),
        PrinterColumn("PROTOCOL", "status.protocol", .integer, isWide: true),
        PrinterColumn("PROFILE", "status.profile", isWide: true),
        PrinterColumn("AGE", "metadata.createdAt", .age, isWide: true),
        PrinterColumn("MESSAGE", "status.message", isWide: true),
      ],
      validate: { (resource, _) throws(APIError) in
        try checkName(resource.metadata.name, field: "metadata.name")
        _ = try DeviceSpec(resource.spec)
      })
    // As in the names of Aetherium's devices.
    definition.allowsUnderscores = true
    definition.stopFlag = "disabled"
    return definition
  }()

  static func key(_ device: String, of owner: String) -> ResourceKey {
    ResourceKey(owner: owner, kind: V1.Device.kind, name: device)
  }

  static func isName(_ text: String) -> Bool {
    ResourceName.isValid(text, allowsUnderscores: true) && !text.contains("/")
  }

  static func checkName(_ text: String, field: String) throws(APIError) {
    guard !isName(text) else { return }
    throw .invalid(
      field, "is \"\(text.prefix(80))\"", accepted: "1 to 63 of a-z, A-Z, 0-9, _ and -, not starting or ending with -")
  }

  /// The name that is nearest to what a device calls itself; `nil` if nothing of that is left.
  static func name(from wish: some Collection<UInt8>, lengthMax: Int = ResourceName.componentLengthMax) -> String? {
    let parts = wish.prefix(lengthMax).split { !isName(String(decoding: [$0], as: UTF8.self)) && $0 != 0x2D }
    let name = parts.joined(separator: [0x2D]).drop { $0 == 0x2D }.reversed().drop { $0 == 0x2D }.reversed()
    return name.isEmpty ? nil : String(decoding: Array(name), as: UTF8.self)
  }
}

struct DeviceSpec: WorkloadSpec, Equatable {
  /// Enrolment writes them.
  private static let identitySettings = ["name", "token", "key"]

  var profile: String?
  var settings: [String: String] = [:]
  var maintenance: Maintenance?
  /// In milliseconds; 0: unlimited.
  var keyLifetime: Int64
  var isDisabled: Bool

  init(_ json: JSON) throws(APIError) {
    let spec = V1.Device.Spec(json)
    profile = spec[.profile]?.stringValue
    keyLifetime = spec.keyLifetime.inMilliseconds
    isDisabled = spec.disabled
    maintenance = try spec.maintenance.map(Maintenance.init)
    guard keyLifetime == 0 || keyLifetime >= 1000 else {
      throw .invalid("spec.keyLifetime", "is \(keyLifetime) ms", accepted: "0, or 1s and more")
    }
    for (name, value) in spec.settings {
      let field = "spec.settings.\(name.prefix(80))"
      guard (1...32).contains(name.utf8.count),
        name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) })
      else { throw .invalid(field, "is not the name of a setting", accepted: "1 to 32 of a-z, A-Z, 0-9, ., _ and -") }
      guard !Self.identitySettings.contains(name) else {
        throw .invalid(
          field, "is set by enrolment", accepted: "any name but \(Self.identitySettings.joined(separator: ", "))")
      }
      guard !name.hasPrefix("sys."), !name.hasPrefix("secret.") else {
        throw .invalid(
          field, "is kept from the server", accepted: "other names; set secret.* with `aether device shell`")
      }
      guard value.utf8.count <= 255 else {
        throw .invalid(field, "has \(value.utf8.count) bytes", accepted: "up to 255")
      }
      settings[name] = value
    }
  }
}
