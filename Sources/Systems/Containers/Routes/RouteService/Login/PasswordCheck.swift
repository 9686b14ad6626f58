import Async
import Bytes
import Crypto
import HTTP
import Synchronization
import System

/// A name and password of HTTP basic authentication (RFC 7617).
struct PasswordAttempt: Sendable {
  /// The same limit as in `htpasswd`. Some hashes take longer the longer the password is.
  private static let passwordBytesMax = 255

  let user: String
  let password: [UInt8]
  /// The client's IP address.
  let client: String

  /// Parses the `Authorization` header. Returns `nil` if it holds no valid basic credentials.
  init?(_ headers: HTTPHeaders, from client: String) {
    guard let fields = headers["authorization"]?.split(separator: " "), fields.count == 2,
      fields[0].lowercased() == "basic"
    else { return nil }
    guard let bytes = try? Base64.decode(fields[1].utf8), !bytes.contains(0),
      let colon = bytes.firstIndex(of: UInt8(ascii: ":")),
      let user = String(validating: bytes[..<colon], as: UTF8.self)
    else { return nil }
    guard bytes.count - colon - 1 <= Self.passwordBytesMax else { return nil }
    self.user = user
    password = Array(bytes[(colon + 1)...])
    self.client = client
  }
}

/// Checks passwords against one version of a password file, off the threads that serve requests.
///
/// The clients of a route take turns, and so do the routes: whoever guesses passwords delays others by one hash at a
/// time.
final class PasswordCheck: Sendable {
  enum Verdict { case right, wrong, tooMany }

  private struct State {
    /// The fingerprints of the attempts that had the correct password.
    var verified: Set<[UInt8]> = []
    /// Each client's queue and the number of attempts in it, by address.
    var clients: [String: (turns: AsyncSemaphore, count: Int)] = [:]
    var waitingCount = 0
  }

  private static let verifiedMax = 4096
  /// This equals the number of streams that an HTTP/2 connection may have.
  private static let waitingPerClientMax = 128
  private static let waitingMax = 1024
  /// Limits how many hashes are computed at once, across all routes.
  private static let threads = AsyncSemaphore(max(1, ProxyProcess.threadCount / 2))

  private let file: PasswordFile
  private let key = Secret.random(32)
  /// Lets this route compute one hash at a time.
  private let turns = AsyncSemaphore(1)
  private let state = Mutex(State())

  init(_ file: PasswordFile) { self.file = file }

  /// Returns the cache key of an attempt. It includes the client's address, because otherwise anybody could guess
  /// passwords at the speed of a cache lookup.
  private func fingerprint(of attempt: PasswordAttempt) -> [UInt8] {
    hmacSHA256(Array("\(attempt.client) \(attempt.user):".utf8) + attempt.password, key: key)
  }

  /// Returns whether the same attempt has succeeded before. It computes no password hash, so it is fast.
  func hasVerified(_ attempt: PasswordAttempt) -> Bool {
    let fingerprint = fingerprint(of: attempt)
    return state.withLock { $0.verified.contains(fingerprint) }
  }

  /// Verifies the password. If the task is cancelled, the attempt counts as wrong once its turn comes.
  func verify(_ attempt: PasswordAttempt) async -> Verdict {
    guard let clientQueue = join(attempt.client) else { return .tooMany }
    defer { leave(attempt.client) }
    await clientQueue.enter()
    defer { clientQueue.leave() }
    // A browser sends many requests at once.
    if hasVerified(attempt) { return .right }
    if Task.isCancelled { return .wrong }
    await turns.enter()
    defer { turns.leave() }
    if Task.isCancelled { return .wrong }
    await Self.threads.enter()
    defer { Self.threads.leave() }
    // An unknown user is checked against another user's hash, so that the time does not reveal which names exist.
    let hash = file.hashes[attempt.user]
    guard let compared = (hash ?? file.hashes.values.first).flatMap(PasswordHash.init) else { return .wrong }
    let matches = await Thread.run(name: "password", { compared.matches(attempt.password) })
    guard matches, hash != nil else { return .wrong }
    let fingerprint = fingerprint(of: attempt)
    state.withLock { state in
      if state.verified.count >= Self.verifiedMax { state.verified.removeFirst() }
      state.verified.insert(fingerprint)
    }
    return .right
  }

  /// Counts a waiting attempt and returns its client's queue, or `nil` if too many attempts are waiting.
  private func join(_ client: String) -> AsyncSemaphore? {
    state.withLock { state in
      let queue = state.clients[client] ?? (AsyncSemaphore(1), 0)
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
