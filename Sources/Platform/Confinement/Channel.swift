import CLinux
import Dispatch
import Glibc
import JSON
import Synchronization

/// Messages and their answers, both ways between the daemon and a child.
///
/// A frame is its length in 4 bytes, little endian, and the JSON `[kind, number, body]`. Descriptors come with its first byte.
public final class Channel: Sendable {
  /// The way back to the sender of a message.
  public struct Call: Sendable {
    fileprivate let channel: Channel
    /// 0: no answer is expected.
    fileprivate let number: Int64

    public func answer(_ value: some Encodable) { if number != 0 { channel.send(.answer, number, value) } }
    public func fail(_ reason: String) { if number != 0 { channel.send(.failure, number, reason) } }

    /// Answers from a new task.
    @discardableResult
    public func run<Value: Encodable & Sendable>(
      on executor: (any TaskExecutor)? = nil, _ work: @escaping @Sendable () async throws -> Value
    ) -> Task<Void, Never> {
      Task(executorPreference: executor) {
        do { answer(try await work()) } catch { fail("\(error)") }
      }
    }
  }

  private enum Kind: Int64 { case message, answer, failure }
  private typealias Waiter = @Sendable (Result<MessageDecoder, ChildError>) -> Void

  private struct State {
    var waiters: [Int64: Waiter] = [:]
    var lastNumber: Int64 = 0
    var queuedBytes = 0
    var isOpen = true
  }

  /// Of a frame, and of all that wait to be written. The documents of an archive of images are the largest.
  private static let bytesMax = 96 << 20
  private static let ended = ChildError("the process that does this has ended")

  private let socket: Descriptor
  private let state = Mutex(State())
  private let writer = DispatchQueue(label: "aether.channel")

  public init(_ socket: Descriptor) { self.socket = socket }

  public var isOpen: Bool { state.withLock { $0.isOpen } }

  public func close() {
    shutdown(socket.raw, Int32(SHUT_RDWR))
    let waiters = state.withLock { state in
      state.isOpen = false
      return exchange(&state.waiters, with: [:])
    }
    for waiter in waiters.values { waiter(.failure(Self.ended)) }
  }

  // MARK: Sending

  /// Never blocks. Messages arrive in the order of the calls.
  public func post(_ message: some Encodable) { send(.message, 0, message) }

  /// How many bytes a value adds to a message.
  public static func byteCount(of value: some Encodable) -> Int {
    let encoder = MessageEncoder()
    // Sending it fails in the same way.
    try? encoder.put(value)
    return encoder.json.bytes().count
  }

  /// Blocks while the other side is behind.
  public func flush() { writer.sync {} }

  /// Calls `done` once, on any thread.
  public func ask<Answer: Decodable & Sendable>(
    _ message: some Encodable, within limit: Duration? = nil,
    done: @escaping @Sendable (Result<Answer, ChildError>) -> Void
  ) {
    let number = state.withLock { state -> Int64? in
      guard state.isOpen else { return nil }
      state.lastNumber += 1
      state.waiters[state.lastNumber] = { result in
        done(Result { try result.get().decode(Answer.self) }.mapError { ChildError("\($0)") })
      }
      return state.lastNumber
    }
    guard let number else { return done(.failure(Self.ended)) }
    send(.message, number, message)
    guard let limit else { return }
    Self.timers.asyncAfter(deadline: .now() + limit / .seconds(1)) { [weak self] in
      self?.settle(number, .failure(ChildError("the process that does this gives no answer")))
    }
  }

  private static let timers = DispatchQueue(label: "aether.channel-timers")

  public func ask<Answer: Decodable & Sendable>(
    _ message: some Encodable & Sendable, for type: Answer.Type = Answer.self, within limit: Duration? = nil
  ) async throws(ChildError) -> Answer {
    try await withCheckedContinuation { (waiting: CheckedContinuation<Result<Answer, ChildError>, Never>) in
      ask(message, within: limit) { waiting.resume(returning: $0) }
    }.get()
  }

  /// Sends now. The result blocks until the answer is there.
  public func begin<Answer: Decodable & Sendable>(
    _ message: some Encodable, for type: Answer.Type, within limit: Duration? = nil
  ) -> Pending<Answer> {
    let pending = Pending<Answer>()
    ask(message, within: limit) { (result: Result<Answer, ChildError>) in
      pending.result.withLock { $0 = result }
      pending.done.signal()
    }
    return pending
  }

  public final class Pending<Answer: Sendable>: Sendable {
    fileprivate let result = Mutex<Result<Answer, ChildError>>(.failure(ended))
    fileprivate let done = DispatchSemaphore(value: 0)

    public func wait() throws(ChildError) -> Answer {
      done.wait()
      done.signal()
      return try result.withLock { $0 }.get()
    }
  }

  private func send(_ kind: Kind, _ number: Int64, _ value: some Encodable) {
    let encoder = MessageEncoder()
    guard (try? encoder.put(value)) != nil else { return close() }
    var frame: [UInt8] = [0, 0, 0, 0]
    JSON.array([.integer(kind.rawValue), .integer(number), encoder.json]).write(to: &frame)
    for index in 0..<4 { frame[index] = UInt8(truncatingIfNeeded: (frame.count - 4) >> (8 * index)) }
    let descriptors = encoder.attached.descriptors
    let fits = state.withLock { state in
      let passed = descriptors.map(\.raw)
      let sent =
        state.queuedBytes > 0 ? 0 : max(0, clinux_send(socket.raw, frame, frame.count, passed, Int32(passed.count)))
      guard sent < frame.count, state.isOpen else { return true }
      state.queuedBytes += frame.count - sent
      writer.async { [self, rest = frame[sent...]] in
        // The reader finds out why a write has failed, after what was still on its way.
        if !rest.withUnsafeBytes({ socket.write($0, with: sent == 0 ? descriptors : []) }) {
          shutdown(socket.raw, Int32(SHUT_RDWR))
        }
        self.state.withLock { $0.queuedBytes -= rest.count }
      }
      return state.queuedBytes <= Self.bytesMax
    }
    if !fits { close() }
  }

  // MARK: Receiving

  /// Blocks until the channel is closed. No answer arrives while `handle` runs.
  public func serve<Message: Decodable>(_ handle: (Message, Call) -> Void) {
    defer { close() }
    while let (kind, number, body) = nextFrame() {
      switch kind {
      case .answer: settle(number, .success(body))
      case .failure: settle(number, .failure(ChildError(String((body.json.stringValue ?? "").prefix(2000)))))
      case .message:
        let call = Call(channel: self, number: number)
        // It may be of another version.
        do { handle(try body.decode(Message.self), call) } catch { call.fail("\(error)") }
      }
    }
  }

  private func settle(_ number: Int64, _ result: Result<MessageDecoder, ChildError>) {
    state.withLock { $0.waiters.removeValue(forKey: number) }?(result)
  }

  private func nextFrame() -> (Kind, Int64, MessageDecoder)? {
    var head = [UInt8](repeating: 0, count: 4)
    var passed = [Int32](repeating: -1, count: 16)
    var passedCount = Int32(passed.count)
    socket.wait(for: POLLIN)
    let received = clinux_receive(socket.raw, &head, head.count, &passed, &passedCount)
    let descriptors = passed.prefix(Int(passedCount)).map(Descriptor.init(owning:))
    guard received > 0, fill(&head, from: received) else { return nil }
    let length = head.reversed().reduce(0) { $0 << 8 | Int($1) }
    guard length <= Self.bytesMax else { return nil }
    var bytes = [UInt8](repeating: 0, count: length)
    guard fill(&bytes, from: 0), let parts = try? JSON.parse(bytes, limits: JSONLimits(sizeMax: length)).arrayValue,
      parts.count == 3, let kind = parts[0].integerValue.flatMap(Kind.init), let number = parts[1].integerValue
    else { return nil }
    return (kind, number, MessageDecoder(json: parts[2], descriptors: descriptors))
  }

  private func fill(_ bytes: inout [UInt8], from start: Int) -> Bool {
    bytes.withUnsafeMutableBytes { buffer in
      var done = start
      while done < buffer.count, let count = socket.read(into: .init(rebasing: buffer[done...])) { done += count }
      return done == buffer.count
    }
  }
}

/// An answer whose error keeps its type.
public enum Outcome<Value: Codable & Sendable, Failure: Error & Codable>: Codable, Sendable {
  case success(Value)
  case failure(Failure)

  /// Other errors are thrown on.
  public init(of work: () async throws -> Value) async throws {
    do { self = .success(try await work()) } catch let error as Failure { self = .failure(error) }
  }

  public func get() throws(Failure) -> Value {
    switch self {
    case .success(let value): return value
    case .failure(let error): throw error
    }
  }
}
