import Archive
import Bytes
import Crypto
import JSON

/// What a manifest says of a part of an image.
struct Descriptor: Sendable, Equatable {
  var mediaType: String
  /// `sha256:` and 64 digits.
  var digest: String
  var size: Int
  /// For manifests in an index.
  var platform: Platform?
  var annotations: [String: String] = [:]

  init(_ json: JSON, _ path: String) throws(ImageError) {
    func fault(_ name: String, _ wanted: String) -> ImageError {
      ImageError(.refused, "manifest: \(path).\(name) must be \(wanted)")
    }
    guard let digest = json["digest"]?.stringValue, ImageReference.isDigest(digest) else {
      throw fault("digest", "sha256: and 64 digits; other digests are not supported")
    }
    guard let size = json["size"]?.integerValue, (0...1 << 40).contains(size) else {
      throw fault("size", "a number of bytes, up to 1 TiB")
    }
    self.digest = digest
    self.size = Int(size)
    mediaType = json["mediaType"]?.stringValue ?? ""
    if let platform = json["platform"] {
      self.platform = Platform(
        os: platform["os"]?.stringValue ?? "", architecture: platform["architecture"]?.stringValue ?? "",
        variant: platform["variant"]?.stringValue ?? "")
    }
    for member in json["annotations"]?.objectValue?.members ?? [] {
      annotations[member.name] = member.value.stringValue
    }
  }

  /// Build tools put proofs of origin beside the images, in the form of images.
  var isAttestation: Bool {
    annotations["vnd.docker.reference.type"] != nil || platform?.os == "unknown"
  }

  /// An index in an index, whose platforms are known only once it is read.
  var isNestedIndex: Bool { platform == nil && Manifest.indexTypes.contains(mediaType) }
}

/// An image of one platform, or a list of such images
/// (https://github.com/opencontainers/image-spec/blob/main/manifest.md). Docker's forms of both have the same members.
enum Manifest: Sendable, Equatable {
  case image(configuration: Descriptor, layers: [Descriptor])
  case index([Descriptor])

  static let imageType = "application/vnd.oci.image.manifest.v1+json"
  fileprivate static let indexTypes = [
    "application/vnd.oci.image.index.v1+json", "application/vnd.docker.distribution.manifest.list.v2+json",
  ]
  /// The types that a registry is asked for.
  static let mediaTypes = indexTypes + [imageType, "application/vnd.docker.distribution.manifest.v2+json"]

  init(_ bytes: [UInt8]) throws(ImageError) {
    let json = try JSON.document(bytes, "manifest", sizeMax: Limits.manifestBytesMax)
    if json["schemaVersion"]?.integerValue == 1 || json["fsLayers"] != nil {
      throw ImageError(
        .unsupported,
        "the manifest has Docker's schema 1, which was deprecated in 2017 since its digests do not cover the "
          + "image; push the image again with a current tool")
    }
    let (manifests, layers) = (json["manifests"]?.arrayValue, json["layers"]?.arrayValue)
    // CVE-2021-41190: which of both is read must not depend on the tool.
    if manifests != nil, layers != nil { throw ImageError(.refused, "manifest: it has both manifests and layers") }
    if let manifests {
      self = .index(try Self.descriptors(manifests, "manifests"))
    } else if let layers, let configuration = json["config"] {
      guard layers.count <= Limits.layersMax else {
        throw ImageError(.refused, "manifest: \(layers.count) layers; the limit is \(Limits.layersMax)")
      }
      self = .image(
        configuration: try Descriptor(configuration, "config"), layers: try Self.descriptors(layers, "layers"))
    } else {
      throw ImageError(.refused, "manifest: it has neither config and layers nor manifests")
    }
  }

  private static func descriptors(_ list: [JSON], _ name: String) throws(ImageError) -> [Descriptor] {
    var descriptors: [Descriptor] = []
    for (index, json) in list.enumerated() { descriptors.append(try Descriptor(json, "\(name)[\(index)]")) }
    return descriptors
  }

  /// The image for a platform.
  ///
  /// - Parameter entries: of an index.
  static func choose(_ entries: [Descriptor], for platform: Platform = .current) throws(ImageError) -> Descriptor {
    let images = entries.filter { !$0.isAttestation }
    // An index of one image often does not name the platform.
    if images.count == 1, images[0].platform == nil { return images[0] }
    let fitting = images.filter { $0.platform?.os == platform.os && $0.platform?.architecture == platform.architecture }
    if !platform.variant.isEmpty, let image = fitting.first(where: { $0.platform?.variant == platform.variant }) {
      return image
    }
    // A variant may need instructions that this processor lacks.
    let common = ["", "v1", "v8"]
    if let image = fitting.first(where: { common.contains($0.platform?.variant ?? "") }) ?? fitting.first {
      return image
    }
    let present = images.compactMap(\.platform).map { String(showing: $0.description.utf8) }
    throw ImageError(
      .unsupported,
      "there is no image for \(platform)" + (present.isEmpty ? "" : ", only for \(present.joined(separator: ", "))"))
  }
}

/// Finds the image for a platform in an index, and in the indexes that it lists. A value without I/O.
struct IndexSearch {
  private var waiting: [Descriptor] = []
  /// For other platforms.
  private var passed: [Descriptor] = []
  private var indexCount = 0

  /// The manifest to read next.
  ///
  /// - Parameter entries: of the index that was read last.
  mutating func next(after entries: [Descriptor], for platform: Platform = .current) throws(ImageError) -> Descriptor {
    indexCount += 1
    guard indexCount <= Limits.indexesMax else {
      throw ImageError(.refused, "manifest: there is no image in the first \(Limits.indexesMax) indexes")
    }
    let images = entries.filter { !$0.isNestedIndex }
    waiting += entries.filter(\.isNestedIndex).reversed()
    if let image = try? Manifest.choose(images, for: platform) { return image }
    passed += images
    if let index = waiting.popLast() { return index }
    return try Manifest.choose(passed, for: platform)
  }
}

/// The configuration of an image, and the digests of its uncompressed layers, the lowest first.
struct ImageDocument: Sendable, Equatable {
  var configuration: ImageConfiguration
  var layers: [String]
}

extension ImageDocument {
  init(_ bytes: [UInt8], layerCount: Int) throws(ImageError) {
    let json = try JSON.document(bytes, "configuration", sizeMax: Limits.configurationBytesMax)
    configuration = try ImageConfiguration(image: json)
    layers = json["rootfs"]?["diff_ids"]?.arrayValue?.compactMap(\.stringValue) ?? []
    guard layers.count == layerCount, layers.allSatisfy(ImageReference.isDigest) else {
      throw ImageError(
        .unsupported,
        "configuration: rootfs.diff_ids must have a SHA-256 for each of the \(layerCount) layers; this may be "
          + "something other than a container image")
    }
  }
}

extension JSON {
  /// Parses a document of an image.
  static func document(_ bytes: [UInt8], _ name: String, sizeMax: Int) throws(ImageError) -> JSON {
    do throws(JSONError) {
      return try JSON.parse(bytes, limits: JSONLimits(sizeMax: sizeMax))
    } catch {
      throw ImageError(.refused, "\(name): \(error)")
    }
  }

  static func digest(_ bytes: [UInt8]) -> String { "sha256:" + Hex.encode(Digest.sha256(bytes)) }
}
