import Control
import Crypto
import Model
import Secrets
import Store
import System

/// Carries the shared files from the leader's disk to the store, and from there to the disks of the other control planes.
///
/// The store decides: what a leader has written but not published was never acknowledged, and is undone at its next start.
actor FileExchange {
  /// Has the uid of the head whose files this state has.
  private static let marker = "cluster/shared"
  /// Where the files go that a daemon had before it joined.
  private static let replaced = "cluster/replaced"
  private static let attemptsMax = 10

  private let sealed: SealedFiles
  private let membership: Membership
  private let state: String
  private let restart: @Sendable (_ why: String) -> Void
  private let executor = QueueExecutor("aether.shared-files")
  /// The last exchange in line.
  private var last: Task<Void, Never>?
  private var installed: (revision: Int64, index: SealedFiles.Index)?
  private var published: [String: StateFiles.Stamp]?
  /// Files that have been written, but not read again by their systems.
  private var unread: Set<String> = []

  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
  private var disk: StateFiles { StateFiles(state: state, paths: membership.files.groups.flatMap(\.paths)) }

  /// The first control plane of a store gives it its files; every other one takes them.
  init(
    _ store: ResourceStore, _ membership: Membership, state: String, keyFile: String, isKeyGiven: Bool,
    restart: @escaping @Sendable (_ why: String) -> Void
  ) async throws {
    let remedy =
      "join with a token of `aether node token --control-plane`, or copy the key of another control plane there"
    if try await SealedFiles.head(in: store) != nil || isKeyGiven, !Files.exists(keyFile) {
      throw APIError(.failedPrecondition, "the cluster key \(keyFile) does not exist; \(remedy)")
    }
    try Files.makeDirectories(state + "/cluster", mode: 0o700)
    sealed = SealedFiles(store: store, keys: try SecretKeys(path: keyFile))
    (self.membership, self.state, self.restart) = (membership, state, restart)
    if try await SealedFiles.head(in: store) == nil {
      do { try await publish(replacing: nil) } catch StoreError.alreadyExists { try await store.catchUp() }
    }
    guard let head = try await SealedFiles.head(in: store), sealed.opens(head) else {
      throw APIError(.failedPrecondition, "\(keyFile) is not the key of the cluster in this etcd; \(remedy)")
    }
    try await synchronize()
  }

  /// For a daemon that has left etcd. Should it return there, its files will be newer than those in the store.
  static func retire(_ store: ResourceStore, state: String) async throws {
    guard Files.exists("\(state)/\(marker)") else { return }
    try await SealedFiles.remove(from: store)
    try Files.removeTree("\(state)/\(marker)")
  }

  func synchronize() async throws(APIError) {
    do {
      if try await isInStep() { return }
      let task = Task { [last] in
        await last?.value
        guard try await !isInStep() else { return }
        guard membership.isLeader else { return try await install() }
        try await sealed.store.catchUp()
        try await publish(replacing: try await SealedFiles.head(in: sealed.store))
      }
      last = Task { _ = await task.result }
      try await task.value
    } catch {
      throw APIError(.unavailable, "cannot share users and keys with the other control planes: \(error)")
    }
  }

  /// Runs `body` between two reads of the files, so that its changes are published together.
  func changeTogether(_ body: @Sendable () throws -> Void) rethrows { try body() }

  /// Replaces the file with the cluster key, and uses its keys from now on.
  func replaceKeys(with content: Secret, at path: String) throws {
    try ProtectedFile.write(content, to: path)
    try sealed.keys.reload()
  }

  /// Publishes all files again, sealed with the newest key.
  func reseal() async throws {
    let task = Task { [last] in
      await last?.value
      published = nil
      try await sealed.store.catchUp()
      try await publish(replacing: try await SealedFiles.head(in: sealed.store), resealsMissing: true)
    }
    last = Task { _ = await task.result }
    try await task.value
  }

  private func isInStep() async throws -> Bool {
    if membership.isLeader { return try published == disk.stamps() }
    return try await SealedFiles.head(in: sealed.store)?.metadata.revision == installed?.revision
  }

  // MARK: From the disk to the store

  /// - Parameter resealsMissing: Whether the files that only the store has are sealed again, too.
  private func publish(replacing head: Resource?, resealsMissing: Bool = false) async throws {
    let disk = disk
    var before = SealedFiles.Index()
    if let head { before = try await sealed.index(of: head) }
    // Only files in folders come and go. A key that is missing here is not taken from all others.
    var kept = before.filter { !disk.isInFolder($0.key) }
    var keptPieces = SealedFiles.Pieces()
    for (path, file) in kept where resealsMissing {
      let content = try await sealed.content(file.pieces)
      kept[path] = SealedFiles.File(mode: file.mode, pieces: try sealed.cut(content, into: &keptPieces))
    }
    for _ in 0..<Self.attemptsMax {
      var index = kept
      var pieces = keptPieces
      let stamps = try disk.stamps()
      for (path, stamp) in stamps {
        if published?[path] == stamp, let file = before[path] {
          index[path] = file
        } else if let content = try disk.read(path) {
          index[path] = SealedFiles.File(mode: stamp.mode, pieces: try sealed.cut(content, into: &pieces))
        }
      }
      // Files that belong together, such as a key and its certificate, must be those of one moment.
      guard try disk.stamps() == stamps else { continue }
      if index != before { try await sealed.write(index, pieces, replacing: head) }
      published = stamps
      return
    }
    throw StoreError.unavailable("the files keep changing")
  }

  // MARK: From the store to the disk

  private func install() async throws {
    for attempt in 1...Self.attemptsMax {
      guard let head = try await SealedFiles.head(in: sealed.store) else { throw StoreError.corrupted("they are gone") }
      do { return try await install(head) } catch StoreError.notFound where attempt < Self.attemptsMax { continue }
    }
  }

  private func install(_ head: Resource) async throws {
    let (disk, index) = (disk, try await sealed.index(of: head))
    var changed: [String: (content: Secret, mode: UInt32)] = [:]
    for (path, file) in index where installed?.index[path] != file {
      let content = try await sealed.content(file.pieces)
      if try disk.read(path) != content { changed[path] = (content, file.mode) }
    }
    // What is read only at the start would be created again by the restart.
    let kept = membership.files.groups.filter { $0.reload == nil }.flatMap(\.paths)
    let surplus = try disk.stamps().keys.filter { index[$0] == nil && !kept.contains($0) }
    unread.formUnion(Array(changed.keys) + surplus)

    let uid = Secret(head.metadata.uid.utf8)
    let isJoining = try disk.read(Self.marker) != uid
    // In this order a certificate is never there without its key, wherever the daemon is killed.
    for path in ((isJoining ? Array(changed.keys) : []) + surplus).sorted(by: >) {
      if isJoining, let content = try disk.read(path), try disk.read("\(Self.replaced)/\(path)") == nil {
        try disk.write(content, to: "\(Self.replaced)/\(path)", mode: 0o600)
      }
      try disk.remove(path)
    }
    for (path, file) in changed.sorted(by: { $0.key < $1.key }) {
      try disk.write(file.content, to: path, mode: file.mode)
    }
    if isJoining { try disk.write(uid, to: Self.marker, mode: 0o600) }

    let groups = membership.files.groups.filter {
      $0.paths.contains { path in unread.contains { $0.isAtOrBelow(path) } }
    }
    if groups.contains(where: { $0.reload == nil }) { restart("to use the keys of the cluster") }
    for group in groups { try await group.reload?() }
    (installed, unread) = ((head.metadata.revision, index), [])
  }
}
