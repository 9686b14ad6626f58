import JSON
import Model
import Records

/// The catalog as JSON. Configurations, which can be large, have files of their own.
extension ImageCatalog {
  /// The maximum length of a list that is decoded. The catalog sets no limit of its own.
  private static let countMax = Int.max

  /// Encodes the full catalog.
  ///
  /// - Parameter generation: The generation of the base, or `nil` if no file of changes belongs to it.
  func encode(generation: Int?, revision: Int) -> [UInt8] {
    let images = imageEntries.values.flatMap { $0.values.map(\.bytes) }
    return Self.body(generation, revision, images, layerEntries.values.map(\.bytes), last: "steps", stepEntry.bytes)
  }

  /// Encodes the images and layers that differ from the base. Cached build steps are not included.
  func encodeChanges(generation: Int, revision: Int) -> [UInt8] {
    let images = changes.images.compactMap { imageEntries[$0.owner]?[$0.digest]?.bytes }
    let keys = JSON.array(changes.images.map { ["owner": .string($0.owner.text), "digest": .string($0.digest)] })
    return Self.body(
      generation, revision, images, changes.layers.compactMap { layerEntries[$0]?.bytes }, last: "replaced",
      keys.bytes())
  }

  /// Joins encoded images and layers into a JSON object, whose last member is `name` with the encoded value `last`.
  private static func body(
    _ generation: Int?, _ revision: Int, _ images: [[UInt8]], _ layers: [[UInt8]], last name: String, _ last: [UInt8]
  ) -> [UInt8] {
    var body: [UInt8] = []
    // Growing it takes longer than hashing and writing it.
    body.reserveCapacity((images + layers).reduce(last.count + 128) { $0 + $1.count + 2 })
    let separator = Array(",\n".utf8)
    func append(_ start: String, _ entries: [[UInt8]]) {
      body += start.utf8
      for (index, entry) in entries.enumerated() {
        if index > 0 { body += separator }
        body += entry
      }
    }
    append("{" + (generation.map { "\"generation\":\($0)," } ?? "") + "\"revision\":\(revision),\"images\":[\n", images)
    append("],\"layers\":[\n", layers)
    append("],\"\(name)\":", [last])
    body += "}\n".utf8
    return body
  }

  /// Decodes a catalog and applies its changes.
  ///
  /// - Parameters:
  ///   - changes: The changes since `record` was written.
  ///   - layersPresent: The names of the layers on the disk. Others are dropped, with the images that need them.
  ///   - configuration: Returns the configuration with a digest.
  /// - Returns: The catalog, and the names of the images that were dropped for lack of a layer or configuration.
  static func decode(
    _ record: RecordReader, changes: RecordReader?, layersPresent: Set<String>,
    configuration: (String) -> ImageConfiguration?
  ) throws(RecordError) -> (catalog: ImageCatalog, lost: [String]) {
    func key(_ entry: RecordReader) throws(RecordError) -> Key {
      Key(owner: ExactString(try entry.text("owner")), digest: try entry.text("digest"))
    }
    func changed(_ list: String) throws(RecordError) -> [RecordReader] {
      try changes?.readers(list, countMax: countMax) ?? []
    }
    let replaced = Set(try changed("replaced").map(key))
    var images = try changed("images")
    for image in try record.readers("images", countMax: countMax) where !replaced.contains(try key(image)) {
      images.append(image)
    }
    var catalog = ImageCatalog()
    var lost: [String] = []
    for layer in try record.readers("layers", countMax: countMax) + changed("layers") {
      let name = try layer.text("name")
      guard layersPresent.contains(name) else { continue }
      catalog.add(
        Layer(
          byteCount: try layer.int("byteCount"), entryCount: try layer.int("entryCount"),
          hidesLower: try layer.bool("hidesLower")), as: name)
    }
    catalog.steps = try StepCache(record, catalog.layer)
    for image in images {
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
