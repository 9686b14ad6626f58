import Bytes
import Containerfile
import ImageService
import Images
import JSON
import Model
import Node
import NodeAPI

/// The first line of `POST /v1/image-builds`.
struct BuildRequest: Sendable {
  static let bytesMax = 4 << 20

  var file: Containerfile
  /// For messages.
  var fileName: String
  var names: [ImageReference] = []
  var arguments: BuildArguments
  var labels: [String: String]
  var secrets: [String: [UInt8]] = [:]
  /// The stage to build.
  var target: Int
  var usesCache: Bool
  var pulls: Bool
  var logins: GivenLogins
  /// For steps that do not choose.
  var network: RunStep.Network
  /// `nil`: as the node can.
  var egress: JSON?

  init(_ bytes: [UInt8]) throws(APIError) {
    guard let json = try? JSON.parse(bytes) else {
      throw .invalid("body", "does not start with a line of JSON", accepted: "the options, a line feed, a tar archive")
    }
    var reader = try FieldReader(json, path: "")
    fileName = String(showing: (try reader.optionalString("file") ?? "Containerfile").utf8)
    let (text, given) = (try reader.string("containerfile"), try reader.stringMap("arguments"))
    do throws(ContainerfileError) {
      file = try Containerfile(text)
      arguments = try BuildArguments(file, given: given, architecture: Workspace.architecture)
    } catch { throw APIError(.invalid, error.description(in: fileName)) }
    for tag in try reader.stringArray("tags") {
      do throws(ImageError) { names.append(try ImageReference(tag)) } catch { throw APIError(.invalid, error.message) }
      guard names.last?.digest == nil, names.count <= 64 else {
        throw .invalid("tags", "has \"\(tag)\"", accepted: "up to 64 names without a digest")
      }
    }
    labels = try reader.stringMap("labels")
    for (id, text) in try reader.stringMap("secrets") {
      guard let value = try? Base64.decode(text) else { throw .invalid("secrets.\(id)", "is not valid Base64") }
      secrets[id] = value
    }
    target = file.stages.count - 1
    if let name = try reader.optionalString("target") {
      guard let index = file.stage(named: name) else {
        let names = file.stages.compactMap(\.name)
        throw .invalid(
          "target", "is \"\(name.prefix(80))\", which is not a stage of \(fileName)",
          accepted: names.isEmpty ? nil : names.joined(separator: ", "))
      }
      target = index
    }
    usesCache = try reader.optionalBool("cache") ?? true
    pulls = try reader.optionalBool("pull") ?? false
    logins = try GivenLogins(&reader)
    let mode = try reader.optionalString("network") ?? "default"
    guard let network = RunStep.Network(rawValue: mode) else {
      throw .invalid("network", "is \"\(mode.prefix(80))\"", accepted: "default, none, host")
    }
    self.network = network
    egress = reader.optional("egress")
    if let egress {
      guard network == .standard else { throw .invalid("egress", "cannot be combined with network: \(mode)") }
      _ = try CellNetworkSpec(.init(object: ["egress": egress]), path: "build")
    }
    try reader.refuseUnknown()
  }
}
