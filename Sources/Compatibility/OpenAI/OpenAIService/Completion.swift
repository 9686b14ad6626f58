import AgentService
import Bytes
import Crypto
import Gateway
import HTTPServer
import JSON
import Model
import Net
import Synchronization

/// How one of OpenAI's APIs shows an answer.
protocol AnswerFormat: Sendable {
  func whole(_ answer: Answer) -> JSON
  mutating func begin(_ answer: Answer, _ events: ServerEvents) async throws
  mutating func add(_ text: String, _ events: ServerEvents) async throws
  mutating func end(_ answer: Answer, _ events: ServerEvents) async throws
  mutating func fail(_ answer: Answer, _ error: OpenAIError, _ events: ServerEvents) async throws
}

/// A request whose client has not got the end of its turn, and may send it again.
struct Unanswered {
  static let countMax = 1024
  static let lifetime = Duration.seconds(300)
  static let all = Mutex<[Unanswered]>([])

  var digest: [UInt8]
  /// Of its prompt.
  var key: String
  var since = SuspendingClock.now
}

/// The turn of one request. It is cancelled if its client leaves before the end.
final class Completion: Sendable {
  private enum Phase { case listening, ended, interrupted }

  /// Until then a stream's status can still tell of a failure.
  private static let headDelay = Duration.seconds(5)

  private let request: CompletionRequest
  private let turn: RemoteTurn
  private let attempt: (digest: [UInt8], key: String)
  private let state: Mutex<(answer: Answer, phase: Phase)>

  private var answer: Answer { state.withLock { $0.answer } }

  init(_ request: CompletionRequest, _ http: HTTPRequest, to agent: Agent, on loop: EventLoop)
    async throws
  {
    let digest = Digest.sha256(request.digest + agent.id.utf8)
    let earlier = Unanswered.all.withLock { all in
      all.removeAll { $0.since + Unanswered.lifetime < .now }
      return all.lastIndex { $0.digest == digest }.map { all.remove(at: $0).key }
    }
    // OpenAI's SDKs send no key, but say which attempt this is.
    let isRetry = http.headers["x-stainless-retry-count"].flatMap { Int($0) } ?? 0 > 0
    let given = http.headers["idempotency-key"].map { Hex.encode(Array(Digest.sha256(digest + $0.utf8).prefix(12))) }
    let key = given ?? (isRetry ? earlier : nil) ?? Hex.encode(SecureRandom.bytes(12))
    if request.addressee == .server {
      if given != nil { throw OpenAIError.unsupported("Idempotency-Key", "the agent's server keeps no record") }
      if key == earlier { throw OpenAIError(ending: ["type": "cancelled"]) }
    }
    let prompt = request.prompt(key: key)
    turn = try await RemoteTurn(
      request.addressee == .server ? request.plainPrompt(key: key) : prompt, to: agent, on: loop)
    self.request = request
    attempt = (digest, key)
    state = Mutex((Answer(to: prompt, isAccepted: request.addressee == .server), .listening))
  }

  deinit {
    let phase = state.withLock { $0.phase }
    guard phase != .ended else { return }
    let unanswered = Unanswered(digest: attempt.digest, key: attempt.key)
    Unanswered.all.withLock { $0 = $0.suffix(Unanswered.countMax - 1) + [unanswered] }
    if phase == .listening { turn.cancel() }
  }

  func response(in format: some AnswerFormat) async throws -> HTTPResponse {
    guard request.isStreamed else {
      try await listening { try await self.read { $0.ending != nil } }
      await turn.lease.release()
      return try .json(text: format.whole(answer).bytes())
    }
    try await listening {
      try await self.read(until: \.isAccepted)
      do { try await within(Self.headDelay) { try await self.read { $0.hasBegun || $0.ending != nil } } } catch let
        error
        as APIError where error.code == .requestTimeout
      {}
    }
    return ServerEvents.response { events in
      // The format has the state of the stream, which a failure must not lose.
      let kept = Mutex(format)
      do {
        try await self.listening {
          var format = format
          defer { kept.withLock { $0 = format } }
          try await self.stream(&format, events)
        }
      } catch let error where error is OpenAIError || error is APIError {
        var format = kept.withLock { $0 }
        try await format.fail(self.answer, error as? OpenAIError ?? OpenAIError(APIError(wrapping: error)), events)
      }
    }
  }

  private func stream(_ format: inout some AnswerFormat, _ events: ServerEvents) async throws {
    try await format.begin(answer, events)
    while true {
      let (text, hasEnded) = state.withLock { ($0.answer.takeUnsent(), $0.answer.ending != nil) }
      if !text.isEmpty { try await format.add(text, events) }
      if hasEnded { return try await format.end(answer, events) }
      try take(await turn.next())
    }
  }

  /// When it is the agent that goes away, the turn goes on from the record, and a retry finds it.
  private func listening(_ work: @escaping @Sendable () async throws -> Void) async throws {
    do { try await turn.lease.run(work) } catch let error as APIError {
      state.withLock { if $0.phase == .listening { $0.phase = .interrupted } }
      throw error
    }
  }

  private func read(until isDone: @Sendable (Answer) -> Bool) async throws {
    while !state.withLock({ isDone($0.answer) }) { try take(await turn.next()) }
  }

  private func take(_ event: JSON) throws {
    try state.withLock { state in
      if ["turn_complete", "error", "cancelled"].contains(event["type"].text) { state.phase = .ended }
      if !state.answer.isAccepted, event["type"] != "prompt" { throw request.refusal(event) }
      try state.answer.take(event)
    }
  }
}
