import System
import Dispatch
import Glibc
import JSON
import Logging
import Model
import Store
import Synchronization

/// The sessions, in memory and in the file `sessions.json`, from which they are read after a restart. Several
/// control planes keep them in their store instead.
final class SessionStore: Sendable {
  /// After a crash, the last use of a session is known this exactly.
  private static let savingInterval = Duration.seconds(60)

  let table: Mutex<SessionTable>
  /// The port that the listener without TLS had last: browsers keep drafts and proofs by origin.
  let port = Mutex<UInt16?>(nil)
  private let folder: String
  private let shared: SharedSessions?
  private let savedAt = Mutex(Timestamp.now())
  private let writing = DispatchQueue(label: "aether.console")
  private let logger = Logger("console")

  /// A file that cannot be read only means that everybody signs in again.
  init(folder: String, _ settings: ConsoleSettings, shared: SharedSessions? = nil) {
    (self.folder, self.shared) = (folder, shared)
    table = Mutex(SessionTable(idleTimeout: settings.idleTimeout, lifetime: settings.lifetime))
    do {
      let file = try Self.read(in: folder)
      port.withLock { $0 = file.port }
      for session in file.sessions { table.withLock { $0.restore(session) } }
    } catch {
      guard (error as? SystemError)?.errno != ENOENT else { return }
      logger.warning("all sessions have ended: cannot read their file", ["file": .string(path), "error": .init(error)])
    }
  }

  static func lastPort(in folder: String) -> UInt16? { try? read(in: folder).port }

  private static func read(in folder: String) throws -> SessionFile {
    try SessionFile(JSON.parse(Files.read(path(in: folder), limit: 16 << 20)))
  }

  private static func path(in folder: String) -> String { folder + "/sessions.json" }
  private var path: String { Self.path(in: folder) }

  /// Learns what other control planes have done to these sessions, and tells them of uses.
  func refresh(_ ids: [String]) async throws(StoreError) {
    guard let shared else { return }
    for id in ids {
      let stored = try await shared.session(id)
      table.withLock { $0.take(stored, id: id) }
      guard let stored, let usedAt = table.withLock({ $0.sessions[id]?.usedAt }),
        usedAt - stored.usedAt > min(Self.savingInterval, table.withLock { $0.idleTimeout } / 4)
      else { continue }
      // The next request tries again.
      try? await shared.noteUse(of: id, at: usedAt)
    }
  }

  /// Before a request is admitted: the session may have begun or ended elsewhere a moment ago.
  func refresh(for browser: BrowserRequest) async throws(StoreError) {
    // While the store is down, only reads get this far.
    if shared?.store.shared?.isDown == false { try await shared?.store.catchUp() }
    try await refresh(browser.claims.map(\.0))
  }

  /// Changes sessions and tickets, as all control planes know them.
  @discardableResult func change<Value: Sendable>(_ body: (inout SessionTable) -> Value) async throws(StoreError)
    -> Value
  {
    guard let shared else { return table.withLock { body(&$0) } }
    let (value, changed) = try await shared.change(table.withLock { $0 }, body)
    table.withLock { $0 = changed }
    return value
  }

  /// Notes a use.
  ///
  /// - Returns: `nil` if it has ended.
  func use(_ id: String) -> Session? {
    let now = Timestamp.now()
    guard let session = table.withLock({ $0.use(id, now: now) }) else { return nil }
    let isDue = savedAt.withLock { savedAt in
      guard now - savedAt > Self.savingInterval else { return false }
      savedAt = now
      return true
    }
    if isDue { writing.async { _ = self.write() } }
    return session
  }

  /// - Returns: whether the present state is on disk; if not, the log says why.
  @discardableResult func save() async -> Bool {
    await withCheckedContinuation { continuation in writing.async { continuation.resume(returning: self.write()) } }
  }

  private func write() -> Bool {
    let sessions = shared == nil ? Array(table.withLock { $0.live(now: .now()) }.values) : []
    let port = port.withLock { $0 }
    guard !sessions.isEmpty || port != nil || Files.exists(path) else { return true }
    let file = SessionFile(port: port, sessions: sessions)
    do {
      try Files.makeDirectories(folder, mode: 0o700)
      try Files.replace(path, with: file.json.bytes(), mode: 0o600, durable: true)
      return true
    } catch {
      logger.error("cannot store the sessions", ["error": .init(error)])
      // Better that all sign in again after a restart than that an ended session returns.
      return unlink(path) == 0 || errno == ENOENT
    }
  }
}
