import Archive
import Glibc
import JSON
import System

/// The result of an unpacker. The layers stay in a temporary folder until the store takes them.
struct LoadedArchive: Codable, Sendable {
  struct Layer: Codable, Sendable {
    var contents: LayerContents
    /// The folder that the layer was unpacked to, or `nil` if it was not written.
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

    /// Validates the image, which comes from the untrusted unpacker, against the layers that were found.
    func checked(among layers: [Layer]) throws(ImageError) -> ImageLayout.Image {
      let document = try ImageDocument(configuration, layerCount: files.count)
      guard ImageReference.isDigest(digest), Set(document.layers).isSubset(of: layers.map(\.contents.digest)) else {
        throw invalidResult
      }
      return ImageLayout.Image(
        names: names, digest: digest, configurationDigest: JSON.digest(configuration),
        configurationBytes: configuration,
        document: document, files: files)
    }
  }

  static let invalidResult = ImageError(.refused, "unpacking returned an invalid result")

  /// The images in the archive. It is empty for other archives, such as a single layer.
  var images: [Image] = []
  var layers: [Layer] = []
  /// The digest of the compressed bytes, or `nil` if the archive was not compressed.
  var compressedDigest: String?

  /// Checks that no layer leads out of the folder `top`, and marks the opaque folders that the unpacker could not mark.
  /// The unpacker must have exited.
  func validateAndFinish(in top: String?) throws(ImageError) {
    for layer in layers {
      let contents = layer.contents
      guard contents.digest.isEmpty || ImageReference.isDigest(contents.digest),
        (0..<1 << 48).contains(contents.byteCount),
        (0...Limits.entriesMax).contains(contents.entryCount)
      else { throw Self.invalidResult }
      guard let folder = layer.folder else { continue }
      let files = "\(folder)/\(LayerWriter.filesName)"
      guard let top, folder == top || UInt(folder.trimmingPrefix(top + "/")).map({ "\(top)/\($0)" }) == folder,
        [folder, files, "\(folder)/\(LayerWriter.impliedName)"].map(Self.type) == [S_IFDIR, S_IFDIR, S_IFREG],
        [0, S_IFREG].contains(Self.type(of: "\(folder)/\(LayerWriter.linksName)")),
        [0, S_IFREG].contains(Self.type(of: "\(folder)/\(ImageUsers.fileName)"))
      else { throw Self.invalidResult }
      try LayerWriter.onDisk { () throws(SystemError) in
        let tree = try FileTree(files)
        for path in contents.unmarkedFolders.compactMap({ TreePath($0) }) { try tree.hideLower(tree.open(path), path) }
      }
    }
  }

  /// Returns the file type of a path without following a link, or 0 if it does not exist.
  private static func type(of path: String) -> mode_t {
    var status = stat()
    return lstat(path, &status) == 0 ? status.st_mode & S_IFMT : 0
  }
}
