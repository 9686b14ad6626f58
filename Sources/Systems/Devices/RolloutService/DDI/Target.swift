import Bytes
import Crypto
import DataItems
import DeviceModel
import DevicesSchema
import JSON
import Model

/// A firmware as DDI describes it.
struct Offer: Sendable, Equatable {
  /// The status of the resource, with `artifact`, `name` and `fileName`.
  let json: JSON

  init(json: JSON) { self.json = json }

  init?(firmware: Typed<V1.Firmware>) {
    let name = JSON.string(ResourceName.leaf(firmware.metadata.name))
    json = firmware.status.only(.version, .sha256, .format, .size, .sha1, .md5).json.with([
      "artifact": .string(FirmwareKind.digest(of: firmware)), "name": name,
      "fileName": firmware.spec[.fileName] ?? name,
    ])
  }

  var release: Release { Release(json) }
  var fileName: String { json["fileName"].text }
}

/// A device that polls hawkBit's device API.
struct Target: Sendable, Equatable {
  struct Action: Sendable, Equatable {
    var id: Int64
    var offer: Offer
    var isCancelled = false

    var json: JSON { ["id": .integer(id), "offer": offer.json, "cancelled": .bool(isCancelled)] }
  }

  let key: ResourceKey
  let uid: String
  /// Of the last action. Clients read it as a 32-bit number, and skip one that they have seen before.
  var lastID = Int64.random(in: 1...1_000_000_000)
  var action: Action?
  var installed: Action?
  /// The offer whose installation has failed last, and why.
  var rejected: Offer?
  var reason = ""
  /// The number of actions that have ended, each of which stands for a reset.
  var instance: Int64 = 0
  var attributes: [String: String] = [:]
  var wantsAttributes = true

  mutating func assign(_ offer: Offer) {
    guard action?.offer != offer || action?.isCancelled == true else { return }
    lastID += 1
    (action, rejected, reason) = (Action(id: lastID, offer: offer), nil, "")
  }

  mutating func close() {
    action = nil
    instance += 1
  }

  var json: JSON {
    [
      "owner": .string(key.owner), "name": .string(key.name), "lastID": .integer(lastID),
      "action": action?.json ?? .null, "installed": installed?.json ?? .null, "rejected": rejected?.json ?? .null,
      "reason": .string(reason), "instance": .integer(instance), "attributes": JSON(attributes),
      "wantsAttributes": .bool(wantsAttributes),
    ]
  }

  /// What `describe` would give.
  var description: DataItem {
    func image(_ offer: Offer?) -> [DataItem.Member] {
      guard let release = offer?.release else { return [] }
      return [
        .init([UInt8]("version"), DataItem(text: release.version)),
        .init([UInt8]("sha256"), DataItem(text: release.identity)),
      ]
    }
    var firmware = image(installed?.offer)
    firmware.append(.init([UInt8]("state"), action != nil ? "receiving" : rejected != nil ? "rolledBack" : "confirmed"))
    if rejected != nil {
      firmware += [.init([UInt8]("rejected"), .map(image(rejected))), .init([UInt8]("reason"), DataItem(text: reason))]
    }
    let attributes = attributes.sorted(by: <).map { DataItem.Member(Array($0.utf8), DataItem(text: $1)) }
    return ["firmware": .map(firmware), "attributes": .map(attributes)]
  }
}

extension Target {
  init(uid: String, json: JSON) {
    func action(_ json: JSON?) -> Action? {
      guard let json, let offer = json["offer"] else { return nil }
      return Action(id: json["id"].whole, offer: Offer(json: offer), isCancelled: json["cancelled"] == true)
    }
    self.init(
      key: .device(json["name"].text, of: json["owner"].text), uid: uid, lastID: json["lastID"].whole,
      action: action(json["action"]), installed: action(json["installed"]),
      rejected: json["rejected"]?.objectValue.map { Offer(json: .object($0)) }, reason: json["reason"].text,
      instance: json["instance"].whole, attributes: json["attributes"].texts,
      wantsAttributes: json["wantsAttributes"] == true)
  }
}

/// What a token allows. Only its SHA-256 is kept.
struct Grant: Sendable {
  var digest: String
  var owner: String
  /// `nil`: a gateway.
  var device: (name: String, uid: String)?
  /// For the devices that a gateway creates.
  var labels: [String: String] = [:]
  var createdAt = Timestamp.now()
  /// Of the user who made the token of a gateway. That of a device is the device's own.
  var tenure: String?

  static func digest(of token: some StringProtocol) -> String { Hex.encode(Digest.sha256(Array(token.utf8))) }

  var id: String { String(digest.prefix(12)) }

  var json: JSON {
    JSON.object(["id": .string(id), "createdAt": .string(createdAt.description)]).with([
      "device": device.map { .string($0.name) }, "labels": labels.isEmpty ? .none : JSON(labels),
    ])
  }
}

extension JSON {
  init(_ texts: [String: String]) { self = .object(JSONObject(texts.sorted(by: <).map { ($0, .string($1)) })) }
}

extension JSON? {
  var texts: [String: String] {
    (self?.objectValue?.members ?? []).reduce(into: [:]) { $0[$1.name] = $1.value.stringValue }
  }
}
