import CLinux
import Dispatch
import Glibc
import JSON
import Synchronization

/// Carries messages and their answers in both directions between the daemon and a child.
///
/// A frame consists of its length in 4 bytes, little-endian, and the JSON array `[kind, number, body]`. File
/// descriptors are passed with the first byte of the frame.
public final class Channel: Sendable {
  /// A handle through which the receiver of a message answers it.
  public struct Call: Sendable {
    fileprivate let channel: Channel
    /// The number of the message, or 0 if the sender expects no answer.
    fileprivate let number: Int64

    public func answer(_ value: some Encodable) { if number != 0 { channel.send(.answer, number, value) } }
    public func fail(_ reason: String) { if number != 0 { channel.send(.failure, number, reason) } }

    /// Runs `work` in a new task, and sends its result or its error as the answer.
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

  /// The largest size of a frame, and of all frames that wait to be written. The documents of an image archive are the
  /// largest messages.
  private static let bytesMax = 96 << 20
  private static let closedError = ChildError("the process that does this has ended")

  private let socket: Descriptor
  private let state = Mutex(State())
  private let writer = DispatchQueue(label: "aether.channel")

  public init(_ socket: Descriptor) { self.socket = socket }

  public var isOpen: Bool { state.withLock { $0.isOpen } }

  /// Closes the channel, and fails all calls that are waiting for an answer.
  public func close() {
    shutdown(socket.raw, Int32(SHUT_RDWR))
    let waiters = state.withLock { state in
      state.isOpen = false
      return exchange(&state.waiters, with: [:])
    }
    for waiter in waiters.values { waiter(.failure(Self.closedError)) }
  }

  // MARK: Sending

  /// Sends a message without waiting for an answer. It never blocks, and messages arrive in the order of the calls.
  public func post(_ message: some Encodable) { send(.message, 0, message) }

  /// Returns the number of bytes that a value adds to a message.
  public static func byteCount(of value: some Encodable) -> Int {
    let encoder = MessageEncoder()
    // The error can be ignored here, because sending the value fails in the same way.
    try? encoder.put(value)
    return encoder.json.bytes().count
  }

  /// Blocks until all queued messages have been written to the socket.
  public func flush() { writer.sync {} }

  /// Sends a message, and calls `done` once with the answer or an error. `done` may run on any thread.
  public func ask<Answer: Decodable & Sendable>(
    _ message: some Encodable, within timeout: Duration? = nil,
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
    guard let number else { return done(.failure(Self.closedError)) }
    send(.message, number, message)
    guard let timeout else { return }
    Self.timers.asyncAfter(deadline: .now() + timeout / .seconds(1)) { [weak self] in
      self?.complete(number, .failure(ChildError("the process that does this gives no answer")))
    }
  }

  private static let timers = DispatchQueue(label: "aether.channel-timers")

  /// Sends a message and waits for its answer.
  public func ask<Answer: Decodable & Sendable>(
    _ message: some Encodable & Sendable, for type: Answer.Type = Answer.self, within timeout: Duration? = nil
  ) async throws(ChildError) -> Answer {
    try await withCheckedContinuation { (continuation: CheckedContinuation<Result<Answer, ChildError>, Never>) in
      ask(message, within: timeout) { continuation.resume(returning: $0) }
    }.get()
  }

  /// Sends a message now, and returns a handle on which a thread can wait for the answer later.
  public func begin<Answer: Decodable & Sendable>(
    _ message: some Encodable, for type: Answer.Type, within timeout: Duration? = nil
  ) -> Pending<Answer> {
    let pending = Pending<Answer>()
    ask(message, within: timeout) { (result: Result<Answer, ChildError>) in
      pending.result.withLock { $0 = result }
      pending.done.signal()
    }
    return pending
  }

  /// An answer that may not have arrived yet.
  public final class Pending<Answer: Sendable>: Sendable {
    fileprivate let result = Mutex<Result<Answer, ChildError>>(.failure(closedError))
    fileprivate let done = DispatchSemaphore(value: 0)

    /// Blocks until the answer has arrived. It may be called more than once.
    public func wait() throws(ChildError) -> Answer {
      done.wait()
      done.signal()
      return try result.withLock { $0 }.get()
    }
  }

  /// Writes as much of a frame as the socket accepts now, and queues the rest. Closes the channel if the value cannot
  /// be encoded or the queue is over its limit.
  private func send(_ kind: Kind, _ number: Int64, _ value: some Encodable) {
    let encoder = MessageEncoder()
    guard (try? encoder.put(value)) != nil else { return close() }
    var frame: [UInt8] = [0, 0, 0, 0]
    JSON.array([.integer(kind.rawValue), .integer(number), encoder.json]).write(to: &frame)
    for index in 0..<4 { frame[index] = UInt8(truncatingIfNeeded: (frame.count - 4) >> (8 * index)) }
    let descriptors = encoder.attachments.descriptors
    let isWithinLimit = state.withLock { state in
      let rawDescriptors = descriptors.map(\.raw)
      let sent =
        state.queuedBytes > 0
        ? 0 : max(0, clinux_send(socket.raw, frame, frame.count, rawDescriptors, Int32(rawDescriptors.count)))
      guard sent < frame.count, state.isOpen else { return true }
      state.queuedBytes += frame.count - sent
      writer.async { [self, rest = frame[sent...]] in
        // After a failed write, the reader first receives what is still in transit, and then sees the end.
        if !rest.withUnsafeBytes({ socket.write($0, with: sent == 0 ? descriptors : []) }) {
          shutdown(socket.raw, Int32(SHUT_RDWR))
        }
        self.state.withLock { $0.queuedBytes -= rest.count }
      }
      return state.queuedBytes <= Self.bytesMax
    }
    if !isWithinLimit { close() }
  }

  // MARK: Receiving

  /// Receives messages and answers, and blocks until the channel is closed. No answer arrives while `handle` runs.
  public func serve<Message: Decodable>(_ handle: (Message, Call) -> Void) {
    defer { close() }
    while let (kind, number, body) = nextFrame() {
      switch kind {
      case .answer: complete(number, .success(body))
      case .failure: complete(number, .failure(ChildError(String((body.json.stringValue ?? "").prefix(2000)))))
      case .message:
        let call = Call(channel: self, number: number)
        // A message that cannot be decoded only fails its call, because the peer may be of another version.
        do { handle(try body.decode(Message.self), call) } catch { call.fail("\(error)") }
      }
    }
  }

  /// Passes the result to the waiter of a message, unless that has already got one.
  private func complete(_ number: Int64, _ result: Result<MessageDecoder, ChildError>) {
    state.withLock { $0.waiters.removeValue(forKey: number) }?(result)
  }

  /// Blocks until a frame has arrived. Returns `nil` at the end of the stream, or if the frame is not valid.
  private func nextFrame() -> (Kind, Int64, MessageDecoder)? {
    var header = [UInt8](repeating: 0, count: 4)
    var rawDescriptors = [Int32](repeating: -1, count: 16)
    var descriptorCount = Int32(rawDescriptors.count)
    socket.wait(for: POLLIN)
    let received = clinux_receive(socket.raw, &header, header.count, &rawDescriptors, &descriptorCount)
    let descriptors = rawDescriptors.prefix(Int(descriptorCount)).map(Descriptor.init(owning:))
    guard received > 0, fill(&header, from: received) else { return nil }
    let length = header.reversed().reduce(0) { $0 << 8 | Int($1) }
    guard length <= Self.bytesMax else { return nil }
    var bytes = [UInt8](repeating: 0, count: length)
    guard fill(&bytes, from: 0), let parts = try? JSON.parse(bytes, limits: JSONLimits(sizeMax: length)).arrayValue,
      parts.count == 3, let kind = parts[0].integerValue.flatMap(Kind.init), let number = parts[1].integerValue
    else { return nil }
    return (kind, number, MessageDecoder(json: parts[2], descriptors: descriptors))
  }

  /// Reads until `bytes` is full. Returns `false` if the stream ends first.
  private func fill(_ bytes: inout [UInt8], from start: Int) -> Bool {
    bytes.withUnsafeMutableBytes { buffer in
      var done = start
      while done < buffer.count, let count = socket.read(into: .init(rebasing: buffer[done...])) { done += count }
      return done == buffer.count
    }
  }
}

/// A result that can be sent as an answer, so that its error keeps its type.
public enum Outcome<Value: Codable & Sendable, Failure: Error & Codable>: Codable, Sendable {
  case success(Value)
  case failure(Failure)

  /// Captures the result of `work`. Errors of other types than `Failure` are rethrown.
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
