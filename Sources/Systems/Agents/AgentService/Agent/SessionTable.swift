import AgentsSchema
import Bytes
import Crypto
import DataItems
import Glibc
import Identity
import JSON
import Model
import System

/// A client's announcement that it talks to an agent. The conversation itself is the agent's.
struct Session {
  /// How long a session waits for a client whose connection has broken.
  static let grace = Duration.seconds(60)
  static let activeMax = 1000
  static let closedMax = 100
  static let notActive = APIError(.conflict, "session is not active")

  var id: String
  var createdAt: Timestamp
  var closedAt: Timestamp?
  /// When the session is closed unless a client connects, or `nil` while it has a connection.
  var expiresAt: Timestamp?

  var isActive: Bool { closedAt == nil }

  /// Returns the session in the form of Aura Swarm's session record.
  func record(agent: String, user: String) -> JSON {
    [
      "session_id": .string(id), "agent_id": .string(agent), "user_id": .string(user),
      "status": isActive ? "active" : "closed",
      "created_at": createdAt.platformText, "closed_at": closedAt?.platformText ?? .null,
    ]
  }
}

extension Session {
  /// Decodes the file of a session.
  init(id: String, stored bytes: [UInt8]) throws {
    guard let fields = CBOR.texts(bytes), fields["session_id"] == id,
      let createdAt = fields["created_at"].flatMap(Timestamp.init)
    else { throw APIError(.internal, "the file \(id.printable(80)) is not the record of a session") }
    self.init(id: id, createdAt: createdAt, closedAt: fields["closed_at"].flatMap(Timestamp.init))
  }
}

/// The sessions of an agent. Each is also a file in the folder `sessions`, with its record in CBOR.
final class SessionTable {
  private var sessions: [String: Session] = [:]

  private let context: AgentContext
  private let indexEntries: IndexEntries
  private let tracker: StateTracker

  init(_ context: AgentContext, _ indexEntries: IndexEntries, _ tracker: StateTracker) {
    self.context = context
    self.indexEntries = indexEntries
    self.tracker = tracker
  }

  private var folder: String { context.folder + "/sessions" }

  /// The ids of all sessions, including the closed ones.
  var ids: [String] { Array(sessions.keys) }

  func isActive(_ id: String) -> Bool { sessions[id]?.isActive == true }

  /// Whether the session exists and no client is connected to it.
  func isDisconnected(_ id: String) -> Bool { sessions[id]?.expiresAt != nil }

  /// Loads the sessions that an earlier daemon has left. Their clients get a short time to connect again. A file
  /// that cannot be read is skipped, and stays until the agent is deleted.
  func load() {
    for id in (try? Files.names(in: folder)) ?? [] {
      do {
        var session = try Session(id: id, stored: Files.read("\(folder)/\(id)"))
        session.expiresAt = .now() + Session.grace
        sessions[id] = session
        indexEntries.addSession(id)
      } catch { context.warn("cannot read a session", error) }
    }
    publishExpiry()
  }

  func create() throws -> Session {
    if tracker.isLeaving { throw context.beingDeletedError }
    guard current().values.count(where: \.isActive) < Session.activeMax else {
      throw APIError(.rateLimited, "the agent has \(Session.activeMax) active sessions", retryAfterSeconds: 60)
    }
    let session = Session(id: try newID(), createdAt: .now(), expiresAt: .now() + context.fleet.settings.sessionTimeout)
    try write(session)
    removeOldestClosed()
    sessions[session.id] = session
    indexEntries.addSession(session.id)
    publishExpiry()
    return session
  }

  /// Closes the sessions that have expired, and returns all sessions by id.
  func current() -> [String: Session] {
    let now = Timestamp.now()
    for session in sessions.values where session.isActive {
      if let time = session.expiresAt, time <= now { markClosed(session.id, at: time) }
    }
    return sessions
  }

  func close(_ id: String) {
    markClosed(id, at: .now())
    publishExpiry()
  }

  func closeAll() {
    for id in current().keys { markClosed(id, at: .now()) }
    publishExpiry()
  }

  /// Keeps a session from expiring while a client is connected to it.
  func markConnected(_ id: String) { sessions[id]?.expiresAt = nil }

  /// Gives the client of a session a short time to connect again.
  func markDisconnected(_ id: String) {
    sessions[id]?.expiresAt = .now() + min(Session.grace, context.fleet.settings.sessionTimeout)
  }

  /// Publishes the observed state with the time at which the last session without a connection expires.
  func publishExpiry() {
    let latest = sessions.values.lazy.compactMap { $0.isActive ? $0.expiresAt : nil }.max()
    tracker.apply(.sessionsExpire(at: latest ?? Timestamp(milliseconds: 0)))
    tracker.publish()
  }

  /// Returns a random UUID. In a cluster it begins like the agent's id, by which a gateway finds the node.
  private func newID() throws -> String {
    var bytes = SecureRandom.bytes(16)
    if context.fleet.membership.node != nil {
      let prefix = try Hex.decode(context.id).prefix(AgentDirectory.prefixBytes)
      bytes.replaceSubrange(..<AgentDirectory.prefixBytes, with: prefix)
    }
    // These bits mark a UUID of version 4 (RFC 9562).
    bytes[6] = bytes[6] & 0x0f | 0x40
    bytes[8] = bytes[8] & 0x3f | 0x80
    return UUIDText.encode(bytes)
  }

  private func removeOldestClosed() {
    let newestFirst = sessions.values.filter { !$0.isActive }.sorted { $0.createdAt > $1.createdAt }
    for old in newestFirst.dropFirst(Session.closedMax) {
      unlink("\(folder)/\(old.id)")
      sessions[old.id] = nil
      indexEntries.removeSession(old.id)
    }
  }

  private func markClosed(_ id: String, at time: Timestamp) {
    guard var session = sessions[id], session.isActive else { return }
    session.closedAt = time
    sessions[id] = session
    tracker.apply(.sessionClosed(at: time))
    // If the write fails, the session expires shortly after the next start of the daemon.
    do { try write(session) } catch { context.warn("cannot write a session", error) }
  }

  private func write(_ session: Session) throws {
    guard !tracker.isLeaving else { return }
    try Files.makeDirectories(folder, mode: 0o700)
    let bytes = CBOR.encode(record: session.record(agent: context.id, user: context.userID))
    try Files.replace("\(folder)/\(session.id)", with: bytes, mode: 0o600, durable: false)
  }
}
