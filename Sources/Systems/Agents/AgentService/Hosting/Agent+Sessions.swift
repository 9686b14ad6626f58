import AgentsSchema
import Bytes
import Crypto
import DataItems
import Glibc
import Identity
import JSON
import Model
import Synchronization
import System

/// A client's announcement that it talks to an agent. The conversation itself is the agent's.
struct Session {
  /// For a client whose connection has broken to come back.
  static let grace = Duration.seconds(60)
  static let activeMax = 1000
  static let closedMax = 100
  static let notActive = APIError(.conflict, "session is not active")

  var id: String
  var createdAt: Timestamp
  var closedAt: Timestamp?
  /// `nil` while it has a connection.
  var expiresAt: Timestamp?

  var isActive: Bool { closedAt == nil }

  /// Aura Swarm's record.
  func record(agent: String, user: String) -> JSON {
    [
      "session_id": .string(id), "agent_id": .string(agent), "user_id": .string(user),
      "status": isActive ? "active" : "closed",
      "created_at": createdAt.platformText, "closed_at": closedAt?.platformText ?? .null,
    ]
  }
}

/// Each session is a file with its record in CBOR.
extension Agent {
  private var sessionFolder: String { folder + "/sessions" }

  func loadSessions() {
    for id in (try? Files.names(in: sessionFolder)) ?? [] {
      guard let texts = (try? Files.read("\(sessionFolder)/\(id)")).flatMap(CBOR.texts), texts["session_id"] == id,
        let createdAt = texts["created_at"].flatMap(Timestamp.init)
      else {
        unlink("\(sessionFolder)/\(id)")
        continue
      }
      sessions[id] = Session(
        id: id, createdAt: createdAt, closedAt: texts["closed_at"].flatMap(Timestamp.init),
        expiresAt: .now() + Session.grace)
      fleet.index.withLock { $0.bySession[id] = self }
    }
    noteSessions()
  }

  private func write(_ session: Session) throws {
    guard !isLeaving else { return }
    try Files.makeDirectories(sessionFolder, mode: 0o700)
    try Files.replace(
      "\(sessionFolder)/\(session.id)", with: CBOR.encode(record: session.record(agent: id, user: userID)), mode: 0o600,
      durable: false)
  }

  func createSession() throws -> Session {
    if isLeaving { throw gone }
    guard currentSessions().values.count(where: \.isActive) < Session.activeMax else {
      throw APIError(.rateLimited, "the agent has \(Session.activeMax) active sessions", retryAfterSeconds: 60)
    }
    var bytes = SecureRandom.bytes(16)
    // By this a gateway finds its node.
    if fleet.membership.node != nil {
      bytes.replaceSubrange(..<AgentDirectory.prefixBytes, with: try Hex.decode(id).prefix(AgentDirectory.prefixBytes))
    }
    // Version 4.
    (bytes[6], bytes[8]) = (bytes[6] & 0x0f | 0x40, bytes[8] & 0x3f | 0x80)
    let session = Session(
      id: UUIDText.encode(bytes), createdAt: .now(), expiresAt: .now() + fleet.settings.sessionTimeout)
    try write(session)
    for old in sessions.values.filter({ !$0.isActive }).sorted(by: { $0.createdAt > $1.createdAt }).dropFirst(
      Session.closedMax)
    {
      unlink("\(sessionFolder)/\(old.id)")
      sessions[old.id] = nil
      fleet.index.withLock { $0.bySession[old.id] = nil }
    }
    sessions[session.id] = session
    fleet.index.withLock { $0.bySession[session.id] = self }
    noteSessions()
    return session
  }

  /// Those that have expired are closed when somebody looks.
  func currentSessions() -> [String: Session] {
    let now = Timestamp.now()
    for session in sessions.values where session.isActive {
      if let time = session.expiresAt, time <= now { close(session.id, at: time) }
    }
    return sessions
  }

  /// - Parameter unlessConnected: for a client that leaves while another one uses the session.
  func closeSession(_ id: String, unlessConnected: Bool = false) {
    guard !unlessConnected || sessions[id]?.expiresAt != nil else { return }
    endStreams(.closed, for: .session(id))
    close(id, at: .now())
    noteSessions()
  }

  func closeSessions(_ end: StreamEnd) {
    endStreams(end)
    for id in currentSessions().keys { close(id, at: .now()) }
    noteSessions()
  }

  private func close(_ id: String, at time: Timestamp) {
    guard var session = sessions[id], session.isActive else { return }
    session.closedAt = time
    (sessions[id], facts.activeAt, facts.isLeft) = (session, max(facts.activeAt, time), true)
    // It would expire after the next start of the daemon.
    do { try write(session) } catch { warn("cannot write a session", error) }
  }

  func noteSessions() {
    facts.sessionsUntil =
      sessions.values.lazy.compactMap { $0.isActive ? $0.expiresAt : nil }.max() ?? Timestamp(milliseconds: 0)
    changed()
  }
}
