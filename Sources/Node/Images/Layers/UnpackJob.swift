import Archive
import Confinement
import Glibc
import Linux
import System

extension Role {
  /// Unpacks one archive into the only folder that it has. Its capabilities give the files their owners and modes.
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

/// The work of one unpacker, and its side of it.
struct UnpackJob: Codable, Sendable {
  typealias Answer = Outcome<LoadedArchive, ImageError>

  enum Kind: Codable, Equatable {
    case layer
    /// A layer whose digest nobody needs.
    case context
    /// Images, or a root file system.
    case archive
    /// May be compressed in more ways than a layer, or no archive at all.
    case file(size: Int)
  }

  /// What the unpacker asks the daemon.
  enum Question: Codable {
    case isKnown(layer: String)
    case reserve(bytes: UInt32)
  }

  let kind: Kind
  let input: Confinement.Descriptor
  /// `nil`: only the digests are needed.
  let folder: String?
  let isMetered: Bool

  fileprivate func run(_ daemon: Channel) throws(ImageError) -> LoadedArchive {
    let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: BytePipe.bufferSize, alignment: 4096)
    defer { buffer.deallocate() }
    let next = { input.read(into: buffer).map { UnsafeRawBufferPointer(rebasing: buffer[..<$0]) } }
    let place = LayerPlace(folder: folder ?? "", isStacked: kind == .layer) { bytes throws(ImageError) in
      guard isMetered else { return }
      let asked = daemon.begin(Question.reserve(bytes: UInt32(clamping: bytes)), for: Outcome<Bool, ImageError>.self)
      _ = try ((try? asked.wait()) ?? .failure(.cancelled)).get()
    }
    if case .file(let size) = kind {
      let archive = try? TarReader(inflatedBytesMax: max(Limits.inflationFloor, size * Limits.inflationMax), next)
      guard let archive, let first = try? archive.nextEntry() else { return LoadedArchive() }
      return only(try LayerWriter.unpack(archive, first: [first], into: place))
    }
    let stream = try DecodingStream("image-layer", isHashed: kind == .layer) {
      content throws(ImageError) -> LoadedArchive in
      if folder == nil { return only(LayerContents(digest: content.finish())) }
      if kind == .context { content.stopHashing() }
      guard kind == .archive else { return only(try LayerWriter.unpack(content, into: place)) }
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

  private func only(_ contents: LayerContents) -> LoadedArchive {
    LoadedArchive(layers: [.init(contents: contents, folder: folder)])
  }
}
