@preconcurrency import Dispatch
import Async
import Clocks
import Model
import System
import Bytes
import Crypto
import Glibc
import JSON
import Synchronization

/// Bytes stored under their SHA-256.
public struct StoredArtifact: Sendable, Equatable {
  /// 64 lower-case hexadecimal digits.
  public var digest: String
  public var size: Int

  public init(digest: String, size: Int) {
    self.digest = digest
    self.size = size
  }

  public var json: JSON { ["artifact": .string("sha256:\(digest)"), "size": .integer(Int64(size))] }
}

/// An upload in progress. It survives a restart of the daemon.
public struct ArtifactUpload: Sendable, Equatable {
  /// 32 hexadecimal digits, not guessable.
  public var id: String
  /// Of all bytes; `nil`: not known in advance.
  public var size: Int?
  /// Of all bytes, 64 lower-case hexadecimal digits; `nil`: not verified.
  public var digest: String?
  /// Bytes received so far.
  public var received: Int
}

/// Files by owner and SHA-256, and uploads that become such files. Owners cannot see each other's files.
///
/// Bytes are written to disk and hashed as they arrive. All work happens on the store's own queue, which may block on
/// the disk. When an owner exceeds the limit, the least recently used artifacts are deleted.
public actor ArtifactStore {
  public struct Limits: Sendable {
    public var artifactBytesMax = 64 << 20
    /// Limit for one owner.
    public var ownerBytesMax = 512 << 20
    /// Limit for one owner.
    public var uploadsMax = 16
    /// `false`: at that limit an upload is refused instead.
    public var evicts = true
    /// Uploads that were idle this long are deleted, by a timer.
    public var idleSeconds: Int64 = 600

    public init() {}
  }

  public nonisolated let limits: Limits
  /// In a cluster: brings an artifact that this store lacks.
  public nonisolated let source = Mutex<(@Sendable (_ digest: String, _ owner: String) async throws -> Void)?>(nil)
  let root: String
  private let clock: ObservedClock
  private var uploads: [Key: OpenUpload] = [:]
  /// Fires when the next upload may have been idle for too long; `nil`: there is none.
  private var idleTimer: Task<Void, Never>?
  private nonisolated let executor = QueueExecutor("aether.artifacts")

  public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  private struct Key: Hashable {
    /// The owner's folder.
    var folder: String
    var id: String
  }

  /// - Parameter root: a folder for the store alone, created if missing.
  public init(root: String, limits: Limits = Limits(), clock: ObservedClock = ObservedClock()) throws(ArtifactError) {
    self.clock = clock
    self.root = root
    self.limits = limits
    do throws(SystemError) { try Files.makeDirectories(root, mode: 0o700) } catch { throw .storage(error) }
    // Uploads of an earlier daemon may have expired.
    Task { [weak self] in await self?.watchUploads() }
  }

  /// Owner names come from tokens, so that folders are named by a digest of them.
  static func folderName(_ owner: String) -> String { Hex.encode(Digest.sha256(owner.utf8).prefix(16)) }
  private nonisolated func folder(_ owner: String) -> String { "\(root)/\(Self.folderName(owner))" }
  private func uploadPath(_ key: Key) -> String { "\(key.folder)/uploads/\(key.id)" }
  private nonisolated func artifactPath(_ owner: String, _ digest: String) -> String { "\(folder(owner))/\(digest)" }

  public static func isDigest(_ text: String) -> Bool { isHex(text, 64) }

  static func isHex(_ text: String, _ count: Int) -> Bool {
    text.utf8.count == count && text.utf8.allSatisfy { (0x30...0x39).contains($0) || (0x61...0x66).contains($0) }
  }

  // MARK: Reading

  /// The bytes of an artifact.
  public func bytes(of digest: String, owner: String) throws(ArtifactError) -> [UInt8] {
    guard Self.isDigest(digest) else { throw .noArtifact(digest) }
    let path = artifactPath(owner, digest)
    guard Files.exists(path) else { throw .noArtifact(digest) }
    // Marks it as used, so that it is evicted last.
    _ = utimes(path, nil)
    do throws(SystemError) {
      let bytes = try Files.read(path, limit: limits.artifactBytesMax)
      guard Hex.encode(Digest.sha256(bytes)) == digest else {
        unlink(path)
        throw SystemError("read", path, errno: EIO)
      }
      return bytes
    } catch {
      throw .storage(error)
    }
  }

  /// The file of an artifact, for those too large to be read at once; `nil` if there is none.
  public nonisolated func path(of digest: String, owner: String) -> String? {
    Self.isDigest(digest) && Files.exists(artifactPath(owner, digest)) ? artifactPath(owner, digest) : nil
  }

  public func artifacts(owner: String) -> [StoredArtifact] {
    stored(owner).map { StoredArtifact(digest: $0.digest, size: $0.size) }.sorted { $0.digest < $1.digest }
  }

  // MARK: Uploading

  /// Starts an upload.
  ///
  /// - Parameters:
  ///   - size: of all bytes; `nil` if not known in advance.
  ///   - digest: SHA-256 of all bytes, verified at the end.
  public func begin(owner: String, size: Int? = nil, digest: String? = nil) throws(ArtifactError) -> ArtifactUpload {
    _ = expire(in: folder(owner))
    if let size, size > limits.artifactBytesMax { throw .tooLarge(bytes: size, bytesMax: limits.artifactBytesMax) }
    let key = Key(folder: folder(owner), id: Hex.encode(SecureRandom.bytes(16)))
    let announced = ArtifactUpload(id: key.id, size: size, digest: digest, received: 0)
    do throws(SystemError) {
      let folder = "\(key.folder)/uploads"
      try Files.makeDirectories(folder, mode: 0o700)
      guard try Files.names(in: folder).count < 2 * limits.uploadsMax else {
        throw SystemError("begin", folder, errno: EMFILE)
      }
      try Files.replace("\(uploadPath(key)).json", with: announced.json.bytes(), mode: 0o600, durable: false)
      uploads[key] = try OpenUpload(path: uploadPath(key), announced)
    } catch {
      throw error.call == "begin" ? .tooManyUploads(max: limits.uploadsMax) : .storage(error)
    }
    if idleTimer == nil { watchUploads() }
    return announced
  }

  public func upload(_ id: String, owner: String) throws(ArtifactError) -> ArtifactUpload {
    try open(Key(folder: folder(owner), id: id)).upload
  }

  /// Appends bytes. Bytes that were already received are skipped, so that a client can resend them.
  ///
  /// - Returns: the total number of bytes received.
  @discardableResult
  public func write(_ id: String, owner: String, offset: Int, _ bytes: [UInt8]) throws(ArtifactError) -> Int {
    let upload = try open(Key(folder: folder(owner), id: id))
    let received = upload.upload.received
    guard offset >= 0, offset <= received else { throw .wrongOffset(received: received) }
    let fresh = bytes.dropFirst(received - offset)
    let (end, overflow) = received.addingReportingOverflow(fresh.count)
    if let size = upload.upload.size, end > size { throw .pastEnd(size: size) }
    guard !overflow, end <= limits.artifactBytesMax else {
      throw .tooLarge(bytes: overflow ? .max : end, bytesMax: limits.artifactBytesMax)
    }
    do throws(SystemError) { try upload.append(fresh) } catch { throw .storage(error) }
    return end
  }

  /// Turns a complete upload into an artifact; an incomplete one stays, so that it can continue.
  public func commit(_ id: String, owner: String) throws(ArtifactError) -> StoredArtifact {
    let key = Key(folder: folder(owner), id: id)
    let open = try open(key)
    let upload = open.upload
    if let size = upload.size, upload.received != size { throw .incomplete(received: upload.received, size: size) }
    guard upload.received > 0 else { throw .incomplete(received: 0, size: 1) }
    let (artifact, isNew): (StoredArtifact, Bool)
    do throws(SystemError) {
      let digest = try open.finish()
      uploads[key] = nil
      if let announced = upload.digest, announced != digest {
        remove(key)
        throw SystemError("compare", digest, errno: EINVAL)
      }
      artifact = StoredArtifact(digest: digest, size: upload.received)
      let path = artifactPath(owner, digest)
      isNew = !Files.exists(path)
      guard rename(uploadPath(key), path) == 0 else { throw SystemError("rename", path, errno: errno) }
      try Files.sync(directory: String(path[..<(path.lastIndex(of: "/") ?? path.endIndex)]))
      unlink("\(uploadPath(key)).json")
    } catch {
      throw error.call == "compare" ? .digestMismatch(error.subject) : .storage(error)
    }
    if limits.evicts {
      evict(in: folder(owner), keeping: artifact.digest)
    } else if isNew, stored(owner).reduce(0, { $0 + $1.size }) > limits.ownerBytesMax {
      remove(artifact.digest, owner: owner)
      throw .full(bytesMax: limits.ownerBytesMax)
    }
    return artifact
  }

  public func abort(_ id: String, owner: String) throws(ArtifactError) {
    let key = Key(folder: folder(owner), id: id)
    _ = try open(key)
    uploads[key] = nil
    remove(key)
  }

  private func remove(_ key: Key) {
    unlink(uploadPath(key))
    unlink("\(uploadPath(key)).json")
  }

  /// An upload that is open, or one that an earlier daemon left on disk.
  private func open(_ key: Key) throws(ArtifactError) -> OpenUpload {
    if let known = uploads[key] { return known }
    guard Self.isHex(key.id, 32),
      let announced = try? Files.read("\(uploadPath(key)).json", limit: 4096),
      let json = try? JSON.parse(announced), var upload = ArtifactUpload(json: json, id: key.id)
    else { throw .noUpload(key.id) }
    do throws(SystemError) {
      let open = try OpenUpload(path: uploadPath(key), upload)
      upload = open.upload
      uploads[key] = open
      return open
    } catch {
      throw .storage(error)
    }
  }

  // MARK: Removing

  public func remove(_ digest: String, owner: String) {
    if let path = path(of: digest, owner: owner) { unlink(path) }
  }

  /// Removes the artifacts of all owners that were last used more than `seconds` ago, except those that are named.
  public func removeUnused(for seconds: Int64, except used: [(owner: String, digest: String)]) {
    let kept = Set(used.map { artifactPath($0.owner, $0.digest) })
    for folder in ((try? Files.names(in: root)) ?? []).map({ "\(root)/\($0)" }) {
      for artifact in stored(in: folder) where !kept.contains("\(folder)/\(artifact.digest)") {
        let idleTime = clock.age(of: Timestamp(milliseconds: artifact.usedAt))
        if idleTime > .seconds(seconds) { unlink("\(folder)/\(artifact.digest)") }
      }
    }
  }

  // MARK: Limits

  private func stored(_ owner: String) -> [(digest: String, size: Int, usedAt: Int64)] { stored(in: folder(owner)) }

  private func stored(in folder: String) -> [(digest: String, size: Int, usedAt: Int64)] {
    ((try? Files.names(in: folder)) ?? []).filter(Self.isDigest).compactMap { name in
      var status = stat()
      guard stat("\(folder)/\(name)", &status) == 0 else { return nil }
      return (name, Int(status.st_size), Self.modificationDate(status).milliseconds)
    }
  }

  private static func modificationDate(_ status: stat) -> Timestamp {
    Timestamp(milliseconds: Int64(status.st_mtim.tv_sec) * 1000 + Int64(status.st_mtim.tv_nsec) / 1_000_000)
  }

  func evict(in folder: String, keeping digest: String) {
    let all = stored(in: folder)
    var total = all.reduce(0) { $0 + $1.size }
    for artifact in all.sorted(by: { $0.usedAt < $1.usedAt }) where artifact.digest != digest {
      guard total > limits.ownerBytesMax else { return }
      unlink("\(folder)/\(artifact.digest)")
      total -= artifact.size
    }
  }

  /// Deletes an owner's idle uploads.
  ///
  /// - Returns: the time until the next one may expire; `nil`: there is none.
  private func expire(in folder: String) -> Duration? {
    guard let names = try? Files.names(in: "\(folder)/uploads") else { return nil }
    var next: Duration?
    for id in Set(names.map { String($0.prefix { $0 != "." }) }) {
      let key = Key(folder: folder, id: id)
      var status = stat()
      if stat(uploadPath(key), &status) == 0 {
        let left = .seconds(limits.idleSeconds) - clock.age(of: Self.modificationDate(status))
        if left > .zero {
          next = min(next ?? left, left)
          continue
        }
      }
      uploads[key] = nil
      remove(key)
    }
    return next
  }

  /// Deletes the idle uploads of all owners, and sets a timer for the next one that may expire.
  private func watchUploads() {
    idleTimer = nil
    var next: Duration?
    for name in (try? Files.names(in: root)) ?? [] {
      if let left = expire(in: "\(root)/\(name)") { next = min(next ?? left, left) }
    }
    guard let next else { return }
    let wait = max(.seconds(1), next)
    idleTimer = Task { [weak self] in
      do { try await Task.sleep(long: wait) } catch { return }
      await self?.watchUploads()
    }
  }

  deinit { idleTimer?.cancel() }
}

/// An upload and its open file. Used only on the store's queue.
private final class OpenUpload {
  private let file: FileDescriptor
  private let path: String
  /// `nil` for an upload that an earlier daemon started: it is hashed at the end.
  private var digest: HashBox?
  private(set) var upload: ArtifactUpload

  init(path: String, _ announced: ArtifactUpload) throws(SystemError) {
    self.path = path
    upload = announced
    file = try FileDescriptor.open(path, O_WRONLY | O_CREAT | O_APPEND, mode: 0o600)
    let length = lseek(file.raw, 0, SEEK_END)
    guard length >= 0 else { throw SystemError("lseek", path, errno: errno) }
    upload.received = Int(length)
    digest = length == 0 ? HashBox() : nil
  }

  func append(_ bytes: ArraySlice<UInt8>) throws(SystemError) {
    do throws(SystemError) {
      try file.writeAll(bytes)
    } catch {
      // Removes a partial write: the file must have exactly the reported length.
      _ = ftruncate(file.raw, off_t(upload.received))
      throw SystemError(error.call, path, errno: error.errno)
    }
    digest?.update(bytes)
    upload.received += bytes.count
  }

  /// Syncs the file and returns the SHA-256 of all bytes.
  func finish() throws(SystemError) -> String {
    guard fdatasync(file.raw) == 0 else { throw SystemError("fdatasync", path, errno: errno) }
    if let digest { return Hex.encode(digest.finish()) }
    let whole = HashBox()
    try ArtifactStore.read(path) { whole.update($0) }
    return Hex.encode(whole.finish())
  }
}

/// Holds a digest for use in a class.
private final class HashBox {
  private var digest: Digest? = Digest()

  func update(_ bytes: ArraySlice<UInt8>) { digest?.update(bytes) }

  func finish() -> [UInt8] {
    guard let digest = digest.take() else { return [] }
    return digest.finish()
  }
}

extension ArtifactUpload {
  /// The metadata stored next to the bytes.
  var json: JSON {
    var object: JSONObject = ["id": .string(id)]
    if let size { object["size"] = .integer(Int64(size)) }
    if let digest { object["sha256"] = .string(digest) }
    return .object(object)
  }

  init?(json: JSON, id: String) {
    guard json["id"]?.stringValue == id else { return nil }
    self.init(
      id: id, size: json["size"]?.integerValue.map { Int($0) }, digest: json["sha256"]?.stringValue, received: 0)
  }
}
