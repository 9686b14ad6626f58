import Archive
import Confinement
import Glibc
import Linux
import System

extension Role {
  /// The confined process that unpacks one archive into the only folder that it can write. It needs its capabilities to
  /// give the files their owners and modes.
  public static let unpacker = Role(
    "unpack", calls: [.files, .specialFiles], capabilities: [.chown, .dacOverride, .fowner, .fsetid, .setfcap],
    prepare: { _ = try? TarReader { nil } },
    serve: { daemon in
      var worker: Thread?
      daemon.serve { (job: UnpackJob, call) in
        do {
          worker = try Thread(name: "unpack") {
            do throws(ImageError) { call.answer(UnpackJob.Answer.success(try job.run(daemon))) } catch {
              call.answer(UnpackJob.Answer.failure(error))
            }
            shutdown(job.input.raw, Int32(SHUT_RDWR))
          }
        } catch { call.fail("\(error)") }
      }
      worker?.join()
    })
}

/// The request that the daemon sends to an unpacker, and the code that runs it in the unpacker's process.
struct UnpackJob: Codable, Sendable {
  typealias Answer = Outcome<LoadedArchive, ImageError>

  enum Kind: Codable, Equatable {
    case layer
    /// A build context, which is unpacked like a layer but not hashed.
    case context
    /// An archive of images, or of a root file system.
    case archive
    /// A file that may be compressed in more formats than a layer, or may not be an archive at all.
    case file(size: Int)
  }

  /// A request from the unpacker to the daemon.
  enum Question: Codable {
    case isKnown(layer: String)
    case reserve(bytes: UInt32)
  }

  let kind: Kind
  let input: Confinement.Descriptor
  /// The folder to unpack into, or `nil` if only the digests are needed.
  let folder: String?
  /// Whether the unpacker must reserve space under the owner's quota before it writes.
  let isMetered: Bool

  /// Reads the archive from ``input`` and unpacks it. It blocks.
  fileprivate func run(_ daemon: Channel) throws(ImageError) -> LoadedArchive {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: BytePipe.bufferSize, alignment: 4096)
    defer { buffer.deallocate() }
    let next = { input.read(into: buffer).map { UnsafeRawBufferPointer(rebasing: buffer[..<$0]) } }
    let place = LayerPlace(folder: folder ?? "", isStacked: kind == .layer) { bytes throws(ImageError) in
      guard isMetered else { return }
      let reservation = daemon.begin(
        Question.reserve(bytes: UInt32(clamping: bytes)), for: Outcome<Bool, ImageError>.self)
      _ = try ((try? reservation.wait()) ?? .failure(.cancelled)).get()
    }
    if case .file(let size) = kind {
      let archive = try? TarReader(inflatedBytesMax: max(Limits.inflationFloor, size * Limits.inflationMax), next)
      guard let archive, let first = try? archive.nextEntry() else { return LoadedArchive() }
      return singleLayerResult(try LayerWriter.unpack(archive, first: [first], into: place))
    }
    let stream = try DecodingStream("image-layer", isHashed: kind == .layer) {
      content throws(ImageError) -> LoadedArchive in
      if folder == nil { return singleLayerResult(LayerContents(digest: content.finish())) }
      if kind == .context { content.stopHashing() }
      guard kind == .archive else { return singleLayerResult(try LayerWriter.unpack(content, into: place)) }
      return try ArchiveLoader.load(content, into: place) {
        (try? daemon.begin(Question.isKnown(layer: $0), for: Bool.self).wait()) == true
      }
    }
    defer { stream.cancel() }
    while let bytes = next() { try stream.write(bytes) }
    var (loaded, digest) = try stream.finish()
    loaded.compressedDigest = digest.take()
    return loaded
  }

  private func singleLayerResult(_ contents: LayerContents) -> LoadedArchive {
    LoadedArchive(layers: [.init(contents: contents, folder: folder)])
  }
}
