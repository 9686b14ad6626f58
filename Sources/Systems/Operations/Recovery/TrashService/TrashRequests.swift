import JSON
import Model

/// A request to a node for the items in its trash.
struct ListRequest: Equatable {
  /// The owner whose items are wanted, or `nil` for all owners.
  let owner: String?
  /// The only item that is wanted, or `nil` for all.
  let id: String?

  var json: JSON { ["owner": owner.map(JSON.string) ?? .null, "id": id.map(JSON.string) ?? .null] }
}

extension ListRequest {
  init(_ json: JSON) throws(APIError) {
    // Only an explicit null asks for the items of all owners.
    guard let owner = json["owner"], owner.isNull || owner.stringValue != nil else {
      throw APIError(.invalid, "the request does not say whose trash to list")
    }
    self.init(owner: owner.stringValue, id: json["id"]?.stringValue)
  }
}

/// A request to a node about one item in its trash.
struct ItemRequest {
  let id: String
  /// The name under which an image is restored, if that is not its own.
  var name: String?

  var json: JSON { JSON.object(["id": .string(id)]).with(["name": name?.json]) }
}

extension ItemRequest {
  init(_ json: JSON) throws(APIError) {
    guard let id = json["id"]?.stringValue else { throw APIError(.invalid, "the request names no item of the trash") }
    self.init(id: id, name: json["name"]?.stringValue)
  }
}
