import Artifacts
import Bytes
import Checksums
import DevicesSchema
import FirmwareFiles
import JSON
import Model
import System
import Update

/// Reads the files of firmware, and keeps the images and deltas that were sent last.
actor Images {
  private struct Key: Hashable {
    var owner: ExactString
    var artifact: String
    var base: String?
  }

  private static let cacheBytesMax = 64 << 20
  private static let cacheCountMax = 64

  private let artifacts: ArtifactStore
  /// The newest last. Without bytes: the delta would save too little.
  private var cache: [(key: Key, bytes: [UInt8]?)] = []
  /// Reading and comparing files blocks.
  private nonisolated let executor = QueueExecutor("aether.firmware")

  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ artifacts: ArtifactStore) { self.artifacts = artifacts }

  /// - Returns: the file, or the delta from `base`; `nil` if that is not worth it.
  func bytes(_ release: Release, from base: Release?, owner: String) throws(APIError) -> [UInt8]? {
    let key = Key(owner: ExactString(owner), artifact: release.artifact, base: base?.artifact)
    if let index = cache.firstIndex(where: { $0.key == key }) {
      cache.append(cache.remove(at: index))
      return cache.last?.bytes
    }
    var bytes: [UInt8]? = try read(release.artifact, owner)
    if let base, let whole = bytes {
      let delta = try? FirmwareFile(whole).delta(from: FirmwareFile(read(base.artifact, owner))).bytes
      bytes = delta.flatMap { $0.count < whole.count * 3 / 4 ? $0 : nil }
    }
    cache.append((key, bytes))
    while cache.count > Self.cacheCountMax
      || cache.dropLast().reduce(0, { $0 + ($1.bytes?.count ?? 0) }) > Self.cacheBytesMax
    {
      cache.removeFirst()
    }
    return bytes
  }

  private func read(_ artifact: String, _ owner: String) throws(APIError) -> [UInt8] {
    guard let path = artifacts.path(of: artifact, owner: owner),
      let bytes = try? Files.read(path, limit: FirmwareFile.bytesMax)
    else { throw APIError(.unavailable, "the server cannot read the file of the firmware") }
    return bytes
  }

  /// On a thread of its own, since the file may have gigabytes.
  nonisolated func status(of firmware: Typed<V1.Firmware>) async -> JSON {
    let path = artifacts.path(of: FirmwareKind.digest(of: firmware), owner: firmware.metadata.owner)
    return await Thread.run(name: "firmware") {
      do {
        guard let path else { throw ArtifactError.noArtifact(FirmwareKind.digest(of: firmware)) }
        return firmware.untyped.status(
          "Ready", "Read", "", isReady: true, try Images.describe(path, firmware), at: .now())
      } catch {
        return firmware.untyped.status("Failed", "BadFile", "\(error)", at: .now())
      }
    }
  }

  private static func describe(_ path: String, _ firmware: Typed<V1.Firmware>) throws -> JSON {
    let (sha1, md5) = (Checksum(.sha1), Checksum(.md5))
    var (size, start) = (0, [UInt8]())
    try ArtifactStore.read(path) { piece in
      if size == 0 { start = Array(piece.prefix(4)) }
      size += piece.count
      sha1?.update(piece)
      md5?.update(piece)
    }
    let digest = FirmwareKind.digest(of: firmware)
    var release = Release(
      artifact: digest, identity: digest,
      version: firmware.spec.version ?? ResourceName.leaf(firmware.metadata.name), isImage: false)
    if start == DeltaHeader.magic {
      throw FirmwareFileError("it is a delta; the server makes those itself, from the whole images")
    }
    // A damaged image must not pass as some file.
    if FirmwareBundle.begins(start) || start.reversed().reduce(0, { $0 << 8 | UInt32($1) }) == FirmwareImage.magic {
      guard size <= FirmwareFile.bytesMax else {
        throw FirmwareFileError("an image has at most \(FirmwareFile.bytesMax) bytes")
      }
      let file = try FirmwareFile(Files.read(path, limit: FirmwareFile.bytesMax))
      if let stated = firmware.spec.version, stated != file.version.description {
        throw FirmwareFileError("its version is \(file.version), not \(stated)")
      }
      release = Release(
        artifact: digest, identity: Hex.encode(file.digest), version: file.version.description,
        securityCounter: Int64(file.securityCounter), board: file.board)
    }
    return release.json.with([
      "artifact": .none, "size": .integer(Int64(size)), "sha1": sha1.map { .string(Hex.encode($0.finish())) },
      "md5": md5.map { .string(Hex.encode($0.finish())) },
    ])
  }
}
