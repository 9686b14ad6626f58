import JSON
import Model
import System

/// The file `origin.json` in the folder of a cell's sandbox, which says what the sandbox was made from.
struct CellOrigin: Equatable {
  var owner: String
  /// The digest of the image, or `nil` if the cell runs on the node's root.
  var imageDigest: String?
  var diskBytes: Int64

  var json: JSON {
    JSON.null.with(["owner": .string(owner), "image": imageDigest.map(JSON.string), "disk": .integer(diskBytes)])
  }

  func write(in folder: String) throws {
    try Files.replace(folder + "/origin.json", with: json.bytes(), durable: true)
  }
}

extension CellOrigin {
  /// Returns `nil` if a field is missing or has another type.
  init?(_ json: JSON) {
    guard let owner = json["owner"]?.stringValue, let diskBytes = json["disk"]?.integerValue else { return nil }
    let imageDigest = json["image"]?.stringValue
    guard imageDigest != nil || json["image"] == nil else { return nil }
    self.init(owner: owner, imageDigest: imageDigest, diskBytes: diskBytes)
  }

  init(in folder: String) throws {
    let path = folder + "/origin.json"
    guard let origin = CellOrigin(try JSON.parse(Files.read(path))) else {
      throw APIError(.failedPrecondition, "\(path) does not describe a sandbox")
    }
    self = origin
  }
}
