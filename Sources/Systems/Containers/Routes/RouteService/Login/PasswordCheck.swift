import Async
import Bytes
import Crypto
import HTTP
import Synchronization
import System

/// A name and password of HTTP basic authentication (RFC 7617).
struct PasswordAttempt: Sendable {
  /// That of `htpasswd`. The time of some hashes grows with the length.
  private static let passwordBytesMax = 255

  let user: String
  let password: [UInt8]
  /// Its address.
  let client: String

  init?(_ headers: HTTPHeaders, from client: String) {
    guard let words = headers["authorization"]?.split(separator: " "), words.count == 2,
      words[0].lowercased() == "basic",
      let bytes = try? Base64.decode(words[1].utf8), !bytes.contains(0),
      let colon = bytes.firstIndex(of: UInt8(ascii: ":")),
      let user = String(validating: bytes[..<colon], as: UTF8.self), bytes.count - colon - 1 <= Self.passwordBytesMax
    else { return nil }
    self.user = user
    password = Array(bytes[(colon + 1)...])
    self.client = client
  }
}

/// Checks passwords against one version of a file, on other threads than those of requests.
///
/// The clients of a route take turns, and so do the routes: whoever guesses passwords delays others by one hash at a time.
final class PasswordCheck: Sendable {
  enum Verdict { case right, wrong, tooMany }

  private struct State {
    /// Fingerprints of attempts that were right.
    var known: Set<[UInt8]> = []
    var clients: [String: (turns: Turns, count: Int)] = [:]
    var waitingCount = 0
  }

  private static let knownMax = 4096
  /// As many as a connection of HTTP/2 has streams.
  private static let waitingPerClientMax = 128
  private static let waitingMax = 1024
  private static let threads = Turns(max(1, ProxyProcess.threadCount / 2))

  private let file: PasswordFile
  private let key = Secret.random(32)
  private let turns = Turns(1)
  private let state = Mutex(State())

  init(_ file: PasswordFile) { self.file = file }

  /// With the client's address, or anybody could try passwords at the speed of this lookup.
  private func fingerprint(of attempt: PasswordAttempt) -> [UInt8] {
    hmacSHA256(Array("\(attempt.client) \(attempt.user):".utf8) + attempt.password, key: key)
  }

  /// Whether it was right before. Quick.
  func knows(_ attempt: PasswordAttempt) -> Bool {
    let fingerprint = fingerprint(of: attempt)
    return state.withLock { $0.known.contains(fingerprint) }
  }

  /// A cancelled task gives up when it is its turn.
  func verify(_ attempt: PasswordAttempt) async -> Verdict {
    guard let own = join(attempt.client) else { return .tooMany }
    defer { leave(attempt.client) }
    await own.enter()
    defer { own.leave() }
    // A browser sends many requests at once.
    if knows(attempt) { return .right }
    if Task.isCancelled { return .wrong }
    await turns.enter()
    defer { turns.leave() }
    if Task.isCancelled { return .wrong }
    await Self.threads.enter()
    defer { Self.threads.leave() }
    // An unknown name takes as long as a known one.
    let hash = file.hashes[attempt.user]
    guard let compared = (hash ?? file.hashes.values.first).flatMap(PasswordHash.init),
      await Thread.run(name: "password", { compared.matches(attempt.password) }), hash != nil
    else { return .wrong }
    let fingerprint = fingerprint(of: attempt)
    state.withLock { state in
      if state.known.count >= Self.knownMax { state.known.removeFirst() }
      state.known.insert(fingerprint)
    }
    return .right
  }

  private func join(_ client: String) -> Turns? {
    state.withLock { state in
      let queue = state.clients[client] ?? (Turns(1), 0)
      guard queue.count < Self.waitingPerClientMax, state.waitingCount < Self.waitingMax else { return nil }
      state.clients[client] = (queue.turns, queue.count + 1)
      state.waitingCount += 1
      return queue.turns
    }
  }

  private func leave(_ client: String) {
    state.withLock { state in
      state.waitingCount -= 1
      state.clients[client]?.count -= 1
      if state.clients[client]?.count == 0 { state.clients[client] = nil }
    }
  }
}
