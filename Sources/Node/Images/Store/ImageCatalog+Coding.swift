import JSON
import Model
import Records

/// The catalog as a file. Configurations, which can be large, have files of their own.
extension ImageCatalog {
  private static let recordKind = "aether-images"
  /// What `CheckedDocument` reads again, enough for some thousand images.
  private static let sizeMax = 16 << 20
  /// No limit of its own.
  private static let countMax = sizeMax

  func encode() throws(ImageError) -> [UInt8] {
    let images = imageEntries.values.flatMap { $0.values.map(\.bytes) }
    let layers = layerEntries.values.map(\.bytes)
    var body: [UInt8] = []
    // Growing it takes longer than hashing and writing it.
    body.reserveCapacity((images + layers).reduce(stepEntry.bytes.count + 64) { $0 + $1.count + 2 })
    let separator = Array(",\n".utf8)
    func append(_ start: String, _ entries: [[UInt8]]) {
      body += start.utf8
      for (index, entry) in entries.enumerated() {
        if index > 0 { body += separator }
        body += entry
      }
    }
    append("{\"images\":[\n", images)
    append("],\"layers\":[\n", layers)
    append("],\"steps\":", [stepEntry.bytes])
    body += "}\n".utf8
    let bytes = CheckedDocument.encode(Self.recordKind, body: body)
    guard bytes.count < Self.sizeMax else {
      throw ImageError(.storage, "there are too many images for the index; remove some")
    }
    return bytes
  }

  /// - Parameters:
  ///   - layersPresent: names of the layers on the disk; others are forgotten, with the images that need them.
  ///   - configuration: finds a configuration by its digest.
  /// - Returns: also the names of lost images.
  static func decode(
    _ bytes: [UInt8], layersPresent: Set<String>, configuration: (String) -> ImageConfiguration?
  ) throws(RecordError) -> (catalog: ImageCatalog, lost: [String]) {
    let record = try CheckedDocument.decode(recordKind, bytes)
    var (catalog, lost) = (ImageCatalog(), [String]())
    for layer in try record.readers("layers", countMax: countMax) {
      let name = try layer.text("name")
      guard layersPresent.contains(name) else { continue }
      catalog.add(
        Layer(
          byteCount: try layer.int("byteCount"), entryCount: try layer.int("entryCount"),
          hidesLower: try layer.bool("hidesLower")), as: name)
    }
    catalog.steps = try StepCache(record, catalog.layer)
    for image in try record.readers("images", countMax: countMax) {
      var names: [String: String] = [:]
      for name in try image.readers("names", countMax: countMax) {
        names[try name.text("name")] = try name.text("digest")
      }
      let (digest, layers) = (try image.text("digest"), try image.texts("layers", countMax: countMax))
      let configurationDigest = try image.text("configuration")
      guard let configuration = configuration(configurationDigest), layers.allSatisfy({ catalog.layer($0) != nil })
      else {
        lost.append(names.keys.min() ?? digest)
        continue
      }
      catalog.add(
        Image(
          digest: digest, names: names, configurationDigest: configurationDigest, configuration: configuration,
          layers: layers, createdAt: Timestamp(milliseconds: try image.integer("createdAt"))),
        owner: ExactString(try image.text("owner")))
    }
    return (catalog, lost)
  }
}

extension ImageCatalog.Image {
  func json(owner: ExactString) -> JSON {
    [
      "owner": .string(owner.text), "digest": .string(digest), "configuration": .string(configurationDigest),
      "createdAt": .integer(createdAt.milliseconds), "layers": .array(layers.map { .string($0) }),
      "names": .array(names.map { ["name": .string($0.key), "digest": .string($0.value)] }),
    ]
  }
}

extension ImageCatalog.Layer {
  func json(name: String) -> JSON {
    [
      "name": .string(name), "byteCount": .integer(Int64(byteCount)), "entryCount": .integer(Int64(entryCount)),
      "hidesLower": .bool(hidesLower),
    ]
  }
}
