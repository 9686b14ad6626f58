import Archive
import JSON

/// The images of an archive or folder, as its documents describe them: an OCI image layout
/// (https://github.com/opencontainers/image-spec/blob/main/image-layout.md), what `docker save` writes, or both in one.
struct ImageLayout {
  struct Image: Sendable {
    /// As the documents write them; a word without `:` and `/` is a tag.
    var names: [String]
    /// Of the manifest. `docker save` writes none: then that of the configuration, which Docker calls the image's ID.
    var digest: String
    var configurationDigest: String
    var configurationBytes: [UInt8]
    var document: ImageDocument
    /// Names of the files with the layers, the lowest first.
    var files: [String]
  }

  private(set) var images: [Image] = []
  private let read: (String) throws(ImageError) -> [UInt8]?

  /// - Parameter read: gives the contents of a small file; `nil` if there is none.
  static func images(_ read: @escaping (String) throws(ImageError) -> [UInt8]?) throws(ImageError) -> [Image] {
    var layout = ImageLayout(read: read)
    let (index, list) = (try read("index.json"), try read("manifest.json"))
    guard index != nil || list != nil else {
      throw ImageError(.unsupported, "it has neither an index.json nor a manifest.json, as archives of images do")
    }
    if let index { try layout.addOCI(index) }
    if let list { try layout.addDocker(list) }
    guard !layout.images.isEmpty else { throw ImageError(.refused, "it contains no image") }
    return layout.images
  }

  private init(read: @escaping (String) throws(ImageError) -> [UInt8]?) { self.read = read }

  // MARK: OCI

  private mutating func addOCI(_ index: [UInt8]) throws(ImageError) {
    guard case .index(let entries) = try Manifest(index) else {
      throw ImageError(.refused, "index.json: it lists no manifests")
    }
    func name(_ entry: Descriptor) -> String? {
      entry.annotations["io.containerd.image.name"] ?? entry.annotations["org.opencontainers.image.ref.name"]
    }
    var seen: Set<String?> = []
    var failure: ImageError?
    for named in entries where seen.insert(name(named)).inserted {
      do throws(ImageError) {
        // An image may have one entry for each platform.
        let entry = try Manifest.choose(entries.filter { name($0) == name(named) })
        images.append(try image(entry, names: [name(named)].compactMap(\.self)))
      } catch {
        // For other platforms only; another image may fit.
        guard error.kind == .unsupported else { throw error }
        failure = error
      }
    }
    if images.isEmpty, let failure { throw failure }
  }

  private func image(_ entry: Descriptor, names: [String]) throws(ImageError) -> Image {
    var entry = entry
    var manifest = try Manifest(try blob(entry.digest))
    var search = IndexSearch()
    while case .index(let entries) = manifest {
      entry = try search.next(after: entries)
      manifest = try Manifest(try blob(entry.digest))
    }
    guard case .image(let configuration, let layers) = manifest else { preconditionFailure("it is an index") }
    let bytes = try blob(configuration.digest)
    return Image(
      names: names, digest: entry.digest, configurationDigest: configuration.digest, configurationBytes: bytes,
      document: try ImageDocument(bytes, layerCount: layers.count), files: layers.map { Self.path(of: $0.digest) })
  }

  private static func path(of digest: String) -> String { "blobs/sha256/\(StoreFolder.digits(digest))" }

  private func blob(_ digest: String) throws(ImageError) -> [UInt8] {
    let path = Self.path(of: digest)
    guard let bytes = try read(path) else { throw ImageError(.refused, "the file \(path) is missing") }
    guard JSON.digest(bytes) == digest else { throw ImageError(.refused, "the digest of \(path) does not match") }
    return bytes
  }

  // MARK: docker save

  private mutating func addDocker(_ list: [UInt8]) throws(ImageError) {
    let json = try JSON.document(list, "manifest.json", sizeMax: Limits.manifestBytesMax)
    guard let entries = json.arrayValue else {
      throw ImageError(.refused, "manifest.json must be an array, not \(json.typeName)")
    }
    for entry in entries {
      let names = (entry["RepoTags"]?.arrayValue ?? []).compactMap(\.stringValue).map {
        $0.contains(":") ? $0 : $0 + ":latest"
      }
      guard let path = entry["Config"]?.stringValue, let files = entry["Layers"]?.arrayValue?.compactMap(\.stringValue)
      else { throw ImageError(.refused, "manifest.json: an image lacks Config or Layers") }
      guard let bytes = try read(path) else {
        throw ImageError(.refused, "the file \(String(showing: path.utf8)) is missing")
      }
      let digest = JSON.digest(bytes)
      if let index = images.firstIndex(where: { $0.configurationDigest == digest }) {
        // The same image in both forms. These names are whole.
        if !names.isEmpty { images[index].names = names }
        continue
      }
      images.append(
        Image(
          names: names, digest: digest, configurationDigest: digest, configurationBytes: bytes,
          document: try ImageDocument(bytes, layerCount: files.count), files: files))
    }
  }

  // MARK: Names

  /// The name of an image that comes from a file or folder without names: `nginx` for `/tmp/nginx.tar.gz`.
  static func name(fromFile path: String) -> ImageReference? {
    var name = path.split(separator: "/").last.map(String.init) ?? ""
    for ending in [".gz", ".tgz", ".zst", ".tar", ".oci"] where name.hasSuffix(ending) { name.removeLast(ending.count) }
    if let reference = try? ImageReference(name) { return reference }
    let parts = name.lowercased().split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    return try? ImageReference(parts.joined(separator: "-"))
  }

  /// - Parameter file: where the image comes from.
  static func references(_ names: [String], file: ImageReference?) -> [ImageReference] {
    names.compactMap { name in
      if name.contains(where: { ":/@".contains($0) }) { return try? ImageReference(name) }
      return file.flatMap { try? ImageReference("\($0.registry)/\($0.repository):\(name)") }
    }
  }
}
