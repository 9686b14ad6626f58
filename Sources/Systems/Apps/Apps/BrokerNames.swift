import System
import JSON
import Synchronization

/// Ownership of names at the node's MQTT broker. Outside devices identify an app by its name and a light by its id
/// alone, so that equal names of two owners must not collide: a name belongs to the first owner who uses it,
/// permanently, since the broker retains messages for it. Other owners' topics with that name get a separate prefix.
public final class BrokerNames: Sendable {
  /// Limit for the names of one kind that one owner can hold; further names get the separate prefix.
  static let ownedMax = 1024

  enum Kind: String, Codable, CaseIterable { case app = "apps", light = "lights" }

  private let file: String?
  /// In a child: asks the daemon whether a name that is new here belongs to its owner.
  let source = Mutex<(@Sendable (String, Kind) -> Bool?)?>(nil)
  private let owners: Mutex<[Kind: [String: String]]>

  /// - Parameter file: where the names are stored; `nil`: in memory only.
  public init(file: String? = nil) throws {
    self.file = file
    var owners: [Kind: [String: String]] = [:]
    // The file is replaced atomically; an unreadable one contains nothing useful.
    if let file, Files.exists(file),
      let json = try? JSON.parse(
        try Files.read(file, limit: 64 << 20), limits: JSONLimits(depthMax: 4, sizeMax: 64 << 20))
    {
      for kind in Kind.allCases {
        for member in json[kind.rawValue]?.objectValue?.members ?? [] {
          owners[kind, default: [:]][member.name] = member.value.stringValue
        }
      }
    }
    self.owners = Mutex(owners)
  }

  /// Whether a name belongs to an owner; a free name is assigned to the owner.
  func take(_ name: String, _ kind: Kind, for owner: String) throws(NativeError) -> Bool {
    try owners.withLock { (owners) throws(NativeError) in
      if let known = owners[kind]?[name] { return known.utf8.elementsEqual(owner.utf8) }
      if let source = source.withLock({ $0 }) {
        guard let isOwn = source(name, kind) else { throw .inputOutput }
        if isOwn || kind == .app { owners[kind, default: [:]][name] = isOwn ? owner : "" }
        return isOwn
      }
      let own = (owners[kind] ?? [:]).values.count { $0.utf8.elementsEqual(owner.utf8) }
      guard own < BrokerNames.ownedMax else { return false }
      var next = owners
      next[kind, default: [:]][name] = owner
      do throws(SystemError) { try write(next) } catch { throw .inputOutput }
      owners = next
      return true
    }
  }

  private func write(_ owners: [Kind: [String: String]]) throws(SystemError) {
    guard let file else { return }
    let names = Kind.allCases.map { kind in
      let members = (owners[kind] ?? [:]).sorted { $0.key < $1.key }.map { ($0.key, JSON.string($0.value)) }
      return (kind.rawValue, JSON.object(JSONObject(members)))
    }
    try Files.replace(file, with: JSON.object(JSONObject(names)).bytes(), mode: 0o600, durable: true)
  }

  /// An owner as part of topics and client ids: letters, digits and `-`; other bytes become `_` and two hexadecimal
  /// digits.
  static func word(_ owner: String) -> String {
    var word = ""
    for byte in owner.utf8 {
      switch byte {
      case 0x30...0x39, 0x41...0x5A, 0x61...0x7A, 0x2D: word.unicodeScalars.append(Unicode.Scalar(byte))
      default: word += "_" + (byte < 16 ? "0" : "") + String(byte, radix: 16)
      }
    }
    return word
  }
}

/// The broker's topic or filter for a topic or filter of an app.
struct BrokerAddress: Sendable, Hashable {
  var filter: TopicFilter
  /// Length of the prefix that is hidden from the app.
  var hidden = 0
}
