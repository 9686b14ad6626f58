import ContainersSchema
import Images
import JSON
import Model
import Node
import NodeAPI

/// The part of an update's preparation that runs on each node with a replica.
struct NodePreparation: Sendable {
  struct Image: Sendable {
    var name: String
    /// The digest that the leader has for the name.
    var digest: String?
    var pull: PullPolicy
  }

  var owner: String
  var images: [Image] = []
  /// The ports that must be free.
  var ports: [V1.Cell.Spec.Port] = []
  /// The paths that must exist.
  var paths: [String] = []

  var json: JSON {
    let images: [JSON] = images.map {
      ["name": .string($0.name), "digest": $0.digest.map(JSON.string) ?? .null, "pull": .string($0.pull.rawValue)]
    }
    return ["owner": .string(owner), "images": .array(images), "ports": ports.json, "paths": paths.json]
  }

  /// - Throws: An ``UpdateChecks/Obstacle``.
  func run(images provider: (any ImageProvider)?) async throws {
    for port in ports {
      do { try PublishedPort(spec: port).requireAvailable() } catch {
        throw UpdateChecks.Obstacle(message: "port \(port.hostPort) cannot be published: \(error)")
      }
    }
    if let path = paths.first(where: { HostPath(at: $0) == nil }) {
      throw UpdateChecks.Obstacle(message: "\(path) does not exist on the node")
    }
    for image in images {
      if let digest = image.digest, (try? await provider?.image(digest, owner: owner, pull: .never)) != nil { continue }
      do { _ = try await provider?.image(image.name, owner: owner, pull: image.pull) } catch {
        throw UpdateChecks.Obstacle(message: "image \(image.name): \(error)")
      }
    }
  }
}

extension NodePreparation {
  init(_ json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "")
    owner = try reader.string("owner")
    paths = try reader.stringArray("paths")
    ports = json["ports"].items.map { V1.Cell.Spec.Port($0) }
    images = try json["images"].items.map { item throws(APIError) in
      var reader = try FieldReader(item, path: "images")
      let pull = PullPolicy(rawValue: try reader.string("pull")) ?? .missing
      return Image(name: try reader.string("name"), digest: item["digest"]?.stringValue, pull: pull)
    }
  }
}
