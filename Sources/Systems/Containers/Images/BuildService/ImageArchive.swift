import Archive
import Bytes
import Crypto
import Dispatch
import HTTPServer
import Images
import JSON
import Synchronization

/// Images as one archive that is both an OCI image layout and what `docker save` writes.
///
/// The store keeps files, not archives. So layers are packed anew, once for their digests and once to send them, and
/// those that came from elsewhere get other digests than they had.
struct ImageArchive: Sendable {
  private typealias Layer = (folder: String, digits: String, size: Int)

  private let workspace: Workspace
  /// The layers of all images, each of them once.
  private var layers: [Layer] = []
  private var documents: [(name: String, bytes: [UInt8])] = []
  /// The entries of `index.json` and of `manifest.json`.
  private var ociEntries: [JSON] = []
  private var dockerEntries: [JSON] = []

  init(_ names: [String], in workspace: Workspace) async throws {
    self.workspace = workspace
    var images: [(image: StoredImage, tags: [String])] = []
    for name in names {
      let image = try workspace.images.image(name, owner: workspace.owner)
      let asked = try? ImageReference(name)
      let tags = asked.flatMap { image.names.contains($0.description) ? [$0.description] : nil } ?? image.names
      let index = images.firstIndex { $0.image.digest == image.digest } ?? images.count
      if index == images.count { images.append((image, [])) }
      for tag in tags where !tag.contains("@") && !images[index].tags.contains(tag) { images[index].tags.append(tag) }
    }
    for (image, tags) in images { try await add(image, tags: tags) }
    // With a single entry in the index, tools read the archive without being told a name.
    if names.count == 1 { ociEntries = Array(ociEntries.prefix(1)) }
    let index: JSON = ["schemaVersion": 2, "manifests": .array(ociEntries)]
    documents += [
      ("index.json", index.bytes()), ("manifest.json", JSON.array(dockerEntries).bytes()),
      ("oci-layout", Array(#"{"imageLayoutVersion":"1.0.0"}"#.utf8)),
    ]
  }

  private mutating func add(_ image: StoredImage, tags: [String]) async throws {
    let (configuration, names) = try workspace.keep(image)
    var ownLayers: [Layer] = []
    for folder in names.reversed().map(workspace.files) {
      if !layers.contains(where: { $0.folder == folder }) {
        let (digits, size) = try await Cancellation.run { cancellation in
          try LayerArchive.measure(cancellation) { try Self.pack(folder, $0) }
        }
        layers.append((folder, digits, size))
      }
      ownLayers += layers.filter { $0.folder == folder }
    }
    describe(ImageHistory(configuration, layers: names), ownLayers, tags: tags)
  }

  static func pack(_ folder: String, _ archive: LayerArchive) throws {
    try LayerChanges.write(LayerFile(layers: [folder]), over: nil, to: archive)
  }

  private static func path(_ digits: String) -> String { "blobs/sha256/\(digits)" }

  /// - Parameter layers: The layers of the image, the lowest first.
  private mutating func describe(_ history: ImageHistory, _ layers: [Layer], tags: [String]) {
    func descriptor(_ type: String, _ digits: String, _ size: Int) -> JSON {
      [
        "mediaType": .string("application/vnd.oci.image.\(type)"), "digest": .string("sha256:\(digits)"),
        "size": .integer(Int64(size)),
      ]
    }
    func blob(_ type: String, _ json: JSON) -> (path: String, descriptor: JSON) {
      let bytes = json.bytes(.canonical)
      let digits = Hex.encode(Digest.sha256(bytes))
      if !documents.contains(where: { $0.name == Self.path(digits) }) { documents.append((Self.path(digits), bytes)) }
      return (Self.path(digits), descriptor(type, digits, bytes.count))
    }
    let config = blob("config.v1+json", history.configuration(with: layers.map { "sha256:\($0.digits)" }))
    let manifest = blob(
      "manifest.v1+json",
      [
        "schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": config.descriptor,
        "layers": .array(layers.map { descriptor("layer.v1.tar", $0.digits, $0.size) }),
      ])
    if tags.isEmpty { ociEntries.append(manifest.descriptor) }
    for tag in tags {
      let names: JSON = ["io.containerd.image.name": .string(tag), "org.opencontainers.image.ref.name": .string(tag)]
      ociEntries.append(manifest.descriptor.with(["annotations": names]))
    }
    let docker: JSON = [
      "Config": .string(config.path), "RepoTags": .array(tags.map { .string($0) }),
      "Layers": .array(layers.map { .string(Self.path($0.digits)) }),
    ]
    dockerEntries.append(docker)
  }

  func write(to body: HTTPBodyWriter) async throws {
    try await Cancellation.run { cancellation in
      let writer = try TarWriter { Self.send(Array($0), to: body) }
      func begin(_ name: String, _ kind: TarEntry.Kind, size: Int = 0) throws {
        let attributes = FileAttributes(mode: kind == .file ? 0o644 : 0o755)
        try writer.add(TarEntry(name: Array(name.utf8), kind: kind, size: Int64(size), attributes: attributes))
      }
      for folder in ["blobs", "blobs/sha256"] { try begin(folder, .folder) }
      var written: Set<String> = []
      for layer in layers where written.insert(layer.digits).inserted {
        try begin(Self.path(layer.digits), .file, size: layer.size)
        try LayerArchive.write(to: { (try? writer.write($0)) != nil }, cancellation) { try Self.pack(layer.folder, $0) }
      }
      for (name, bytes) in documents {
        try begin(name, .file, size: bytes.count)
        try bytes.withUnsafeBytes { try writer.write($0) }
      }
      try writer.finish()
    }
  }

  /// Blocks until the client has room; false when it has left.
  private static func send(_ bytes: [UInt8], to body: HTTPBodyWriter) -> Bool {
    final class Outcome: Sendable {
      let isSent = Atomic(false)
      let done = DispatchSemaphore(value: 0)
    }
    let outcome = Outcome()
    Task {
      let isSent = (try? await body.write(bytes)) != nil
      outcome.isSent.store(isSent, ordering: .releasing)
      outcome.done.signal()
    }
    outcome.done.wait()
    return outcome.isSent.load(ordering: .acquiring)
  }
}
