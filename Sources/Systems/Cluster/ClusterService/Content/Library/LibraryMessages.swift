import Images
import JSON
import Model

extension Library {
  /// Asks another node which image a name stands for.
  struct ImageRequest: Sendable {
    var name: String
    var owner: String
    var pull: PullPolicy
    /// The architecture of the node that asks.
    var architecture: String

    var json: JSON {
      [
        "name": .string(name), "owner": .string(owner), "pull": .string(pull.rawValue),
        "architecture": .string(architecture),
      ]
    }
  }

  /// The answer to an ``ImageRequest``.
  struct ImageAnswer: Sendable {
    var image: SharedImage?
    /// The login with which the node that asked can pull the image from its registry.
    var login: PullOptions.Credentials?

    var json: JSON {
      JSON.null.with([
        "image": image?.json, "login": login.map { ["user": .string($0.user), "password": .string($0.password)] },
      ])
    }
  }

  /// A name of an image with its digest, or an artifact.
  struct Item: Sendable, Hashable {
    /// The service that has the artifact; empty for an image.
    var store = ""
    var owner = ""
    var name: String
    var digest = ""

    var json: JSON {
      ["store": .string(store), "owner": .string(owner), "name": .string(name), "digest": .string(digest)]
    }
  }

  /// An item as a follower lists it for the leader.
  struct ListedItem: Sendable {
    var item: Item
    /// The time at which the image was made, or 0 for an artifact.
    var createdAtMilliseconds: Int64

    var json: JSON { item.json.with(["at": .integer(createdAtMilliseconds)]) }
  }
}

extension Library.ImageRequest {
  init(_ json: JSON) throws(APIError) {
    guard let name = json["name"]?.stringValue, let owner = json["owner"]?.stringValue,
      let pull = json["pull"]?.stringValue, let architecture = json["architecture"]?.stringValue
    else { throw .malformed("a request for an image") }
    // A policy that only a newer version knows is treated as the default.
    self.init(name: name, owner: owner, pull: PullPolicy(rawValue: pull) ?? .missing, architecture: architecture)
  }
}

extension Library.ImageAnswer {
  init(_ json: JSON, owner: String) throws(APIError) {
    guard json.objectValue != nil else { throw .malformed("the description of an image") }
    self.init(image: json["image"].map { SharedImage(owner: owner, $0) })
    guard let login = json["login"] else { return }
    guard let user = login["user"]?.stringValue, let password = login["password"]?.stringValue else {
      throw .malformed("the login for a registry")
    }
    self.login = PullOptions.Credentials(user: user, password: password)
  }
}

extension Library.Item {
  init(_ json: JSON) throws(APIError) {
    guard let store = json["store"]?.stringValue, let owner = json["owner"]?.stringValue,
      let name = json["name"]?.stringValue, let digest = json["digest"]?.stringValue
    else { throw .malformed("the name of an image or artifact") }
    self.init(store: store, owner: owner, name: name, digest: digest)
  }
}

extension Library.ListedItem {
  init(_ json: JSON) throws(APIError) {
    guard let createdAt = json["at"]?.integerValue else { throw .malformed("a list of images and artifacts") }
    self.init(item: try Library.Item(json), createdAtMilliseconds: createdAt)
  }
}
