import Bytes
import CAgent
import JSON
import System

/// Images for the model. Entries of the record name them in `images`, and each is kept once, beside the record.
struct Images {
  /// Anthropic takes 5 MB of Base64.
  static let bytesMax = 3_750_000
  /// As much text as costs what a large image does.
  static let equivalentBytes = 4500
  static let accepted = "PNG, JPEG, GIF or WebP"
  private static let countMax = 16
  private static let requestBytesMax = 12 << 20

  private let folder: String

  init(of agent: Agent) { folder = agent.directory + "/db/images" }

  static func mediaType(of bytes: [UInt8]) -> String? {
    if bytes.starts(with: [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a]) { return "image/png" }
    if bytes.starts(with: [0xff, 0xd8, 0xff]) { return "image/jpeg" }
    if bytes.starts(with: "GIF87a".utf8) || bytes.starts(with: "GIF89a".utf8) { return "image/gif" }
    return bytes.starts(with: "RIFF".utf8) && bytes.dropFirst(8).starts(with: "WEBP".utf8) ? "image/webp" : nil
  }

  /// - Returns: an item of `images`.
  func keep(_ bytes: [UInt8]) throws -> JSON {
    guard let type = Self.mediaType(of: bytes) else { throw Failure("it is not an image; accepted: \(Self.accepted)") }
    guard bytes.count <= Self.bytesMax else {
      throw Failure("the image has \(bytes.count) bytes; accepted: up to \(Self.bytesMax). Scale it down")
    }
    var digest = [UInt8](repeating: 0, count: 32)
    cagent_sha256(bytes, bytes.count, &digest)
    let name = Hex.encode(digest)
    try Files.makeDirectories(folder, mode: 0o755)
    if !Files.exists("\(folder)/\(name)") { try Files.replace("\(folder)/\(name)", with: bytes, durable: true) }
    return ["sha256": .string(name), "type": .string(type)]
  }

  /// Gives the newest images their `data`, in Base64, and tells the model of the others.
  func loaded(into entries: [JSON], without refused: [String]) -> [JSON] {
    var (count, room) = (0, Self.requestBytesMax)
    return entries.reversed().map { entry in
      var (entry, shown) = (entry, [JSON]())
      for image in entry["images"].items {
        let name = image["sha256"].text
        let isWanted = !refused.contains(name) && count < Self.countMax
        guard isWanted else {
          entry = Self.noting(
            refused.contains(name) ? "the model's server has refused it" : "for lack of room", in: entry)
          continue
        }
        let bytes = try? Files.read("\(folder)/\(name)", limit: Self.bytesMax + 1)
        guard let bytes, bytes.count <= room else {
          entry = Self.noting(bytes == nil ? "its file cannot be read" : "for lack of room", in: entry)
          continue
        }
        count += 1
        room -= bytes.count
        shown.append(image.with(["data": .string(Base64.encode(bytes))]))
      }
      return entry["images"] == nil ? entry : entry.with(["images": shown.isEmpty ? .none : .array(shown)])
    }.reversed()
  }

  static func noting(_ reason: String, in entry: JSON) -> JSON {
    let field = entry["type"] == "prompt" ? "prompt" : "result"
    return entry.with([field: .string(entry[field].text + "\n[an image is left out: \(reason)]")])
  }

  /// Of an image that has been loaded.
  static func url(of image: JSON) -> JSON { .string("data:\(image["type"].text);base64,\(image["data"].text)") }
}
