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

  init(_ json: JSON) throws(APIError) {
    guard let owner = json["owner"]?.stringValue, let kind = json["kind"]?.stringValue,
      let name = json["name"]?.stringValue, let uid = json["uid"]?.stringValue,
      let isArriving = json["arriving"]?.boolValue, let keepsData = json["data"]?.boolValue,
      let target = json["target"]?.stringValue
    else { throw APIError(.invalid, "the record of a resource that is being moved is incomplete") }
    let key = ResourceKey(owner: owner, kind: kind, name: name)
    self.init(key: key, uid: uid, isArriving: isArriving, keepsData: keepsData, target: target)
  }

  var json: JSON {
    [
      "owner": .string(key.owner), "kind": .string(key.kind), "name": .string(key.name), "uid": .string(uid),
      "arriving": .bool(isArriving), "data": .bool(keepsData), "target": .string(target),
    ]
  }
}
