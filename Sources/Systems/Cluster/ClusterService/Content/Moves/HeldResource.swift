import Control
import JSON
import Model

/// A resource that a node keeps from running because of a move.
struct HeldResource: Sendable {
  var key: ResourceKey
  var uid: String
  /// Its data has come, and waits for the resource. Otherwise it is halted here, until it has left.
  var isArriving: Bool
  var keepsData: Bool
  var target: String

  var hold: Hold { Hold(removesWork: !keepsData, message: "it is moving to node \(target)") }
}

extension HeldResource {
  init(_ resource: Resource, isArriving: Bool, keepsData: Bool, target: String) {
    self.init(
      key: resource.key, uid: resource.metadata.uid, isArriving: isArriving, keepsData: keepsData, target: target)
  }

  init(_ json: JSON) {
    self.init(
      key: ResourceKey(owner: json["owner"].text, kind: json["kind"].text, name: json["name"].text),
      uid: json["uid"].text,
      isArriving: json["arriving"] == true, keepsData: json["data"] == true, target: json["target"].text)
  }

  var json: JSON {
    [
      "owner": .string(key.owner), "kind": .string(key.kind), "name": .string(key.name), "uid": .string(uid),
      "arriving": .bool(isArriving), "data": .bool(keepsData), "target": .string(target),
    ]
  }
}
