import Archive
import Glibc
import JSON
import System

/// What the unpacker has found. The layers lie in a temporary folder until the store takes them.
struct LoadedArchive: Codable, Sendable {
  struct Layer: Codable, Sendable {
    var contents: LayerContents
    /// `nil`: it was not written.
    var folder: String?
  }

  struct Image: Codable, Sendable {
    private let names: [String]
    private let digest: String
    private let configuration: [UInt8]
    private let files: [String]

    init(_ image: ImageLayout.Image) {
      names = image.names
      digest = image.digest
      configuration = image.configurationBytes
      files = image.files
    }

    func checked(among layers: [Layer]) throws(ImageError) -> ImageLayout.Image {
      let document = try ImageDocument(configuration, layerCount: files.count)
      guard ImageReference.isDigest(digest), Set(document.layers).isSubset(of: layers.map(\.contents.digest)) else {
        throw wrongAnswer
      }
      return ImageLayout.Image(
        names: names, digest: digest, configurationDigest: JSON.digest(configuration),
        configurationBytes: configuration,
        document: document, files: files)
    }
  }

  static let wrongAnswer = ImageError(.refused, "unpacking returned an invalid result")

  /// Empty unless it was an archive of images.
  var images: [Image] = []
  var layers: [Layer] = []
  /// Of the bytes as they came; `nil` if they were not compressed.
  var compressedDigest: String?

  /// Once the unpacker is gone: makes sure that nothing leads out of its folder, and sets the marks that it could not.
  func complete(in top: String?) throws(ImageError) {
    for layer in layers {
      let contents = layer.contents
      guard contents.digest.isEmpty || ImageReference.isDigest(contents.digest),
        (0..<1 << 48).contains(contents.byteCount),
        (0...Limits.entriesMax).contains(contents.entryCount)
      else { throw Self.wrongAnswer }
      guard let folder = layer.folder else { continue }
      let files = "\(folder)/\(LayerWriter.filesName)"
      guard let top, folder == top || UInt(folder.trimmingPrefix(top + "/")).map({ "\(top)/\($0)" }) == folder,
        [folder, files, "\(folder)/\(LayerWriter.impliedName)"].map(Self.type) == [S_IFDIR, S_IFDIR, S_IFREG],
        [0, S_IFREG].contains(Self.type(of: "\(folder)/\(LayerWriter.linksName)")),
        [0, S_IFREG].contains(Self.type(of: "\(folder)/\(ImageUsers.fileName)"))
      else { throw Self.wrongAnswer }
      try LayerWriter.onDisk { () throws(SystemError) in
        let tree = try FileTree(files)
        for path in contents.unmarkedFolders.compactMap({ TreePath($0) }) { try tree.hideLower(tree.open(path), path) }
      }
    }
  }

  private static func type(of path: String) -> mode_t {
    var status = stat()
    return lstat(path, &status) == 0 ? status.st_mode & S_IFMT : 0
  }
}
