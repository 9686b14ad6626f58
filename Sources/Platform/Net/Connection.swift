import CNet
import Glibc

/// A byte stream over TCP or a Unix socket, with or without TLS. Confined to one loop: all methods must be called
/// there, and its handler is called there.
public final class Connection: EventSource, @unchecked Sendable {
  // Sendable: confined to its loop, which every public method checks; only `loop` may be read elsewhere. The properties
  // used for every read and write have no dynamic exclusivity checks: no access to them spans a call of other code.

  enum State: UInt8 {
    case connecting
    case handshaking
    case open
    /// Everything was sent and the handler was released; waits for the peer to close its side.
    case lingering
    case closed
  }

  struct Flags: OptionSet {
    var rawValue: UInt16
    static let readPaused = Flags(rawValue: 1)
    static let inputEnded = Flags(rawValue: 2)
    static let waitsForWritable = Flags(rawValue: 4)
    static let unwritable = Flags(rawValue: 8)
    static let closing = Flags(rawValue: 16)
    static let outputEnding = Flags(rawValue: 32)
    static let outputEnded = Flags(rawValue: 64)
    static let dirty = Flags(rawValue: 128)
    static let registered = Flags(rawValue: 256)
    /// Removed from epoll while reading is paused, because the peer has hung up.
    static let muted = Flags(rawValue: 512)
    /// A flush is in progress: data written meanwhile is sent by it and needs no other.
    static let flushing = Flags(rawValue: 1024)
    /// After a failed write, what the peer sent before it closed is still read: it may be its reason.
    static let readsAfterFailedWrite = Flags(rawValue: 2048)
  }

  public let loop: EventLoop
  /// The address of the peer; for an accepted Unix connection usually without a path.
  public let remoteAddress: SocketAddress
  @exclusivity(unchecked) public internal(set) var descriptor: Int32
  @exclusivity(unchecked) var state: State
  @exclusivity(unchecked) var flags: Flags = []
  @exclusivity(unchecked) var interest: DescriptorEvents = []
  var output = OutputQueue()
  @exclusivity(unchecked) var laterOutput: [OutputSegment] = []
  @exclusivity(unchecked) var handler: (any ConnectionHandler)?
  /// The SSL object of a TLS connection; freed with the connection.
  @exclusivity(unchecked) var session: OpaquePointer?
  /// The peer expected by a TLS client, until it has been verified.
  var expectedPeer: TLSPeerName?
  var options: OptionsBox
  var timer: TimerToken?
  @exclusivity(unchecked) var lastActivity: MonotonicInstant
  /// Notified once when the descriptor is closed.
  var owner: (any ConnectionOwner)?

  /// Shared by all connections of a listener, to save memory.
  final class OptionsBox: Sendable {
    let value: ConnectionOptions
    init(_ value: ConnectionOptions) { self.value = value }
  }

  init(
    loop: EventLoop, descriptor: Int32, state: State, remoteAddress: SocketAddress, options: OptionsBox
  ) {
    self.loop = loop
    self.descriptor = descriptor
    self.state = state
    self.remoteAddress = remoteAddress
    self.options = options
    idleTimeout = options.value.idleTimeout
    lastActivity = loop.now
  }

  // MARK: State

  /// False after the handler's `closed` was called.
  public var isOpen: Bool { state == .open && handler != nil }
  /// False while more than the high-water mark is waiting to be sent.
  public var isWritable: Bool { !flags.contains(.unwritable) && state == .open && !flags.contains(.closing) }
  /// Bytes in memory that are waiting to be sent, without files.
  public var pendingOutputBytes: Int {
    laterOutput.reduce(output.count) { sum, segment in
      if case .bytes(let queue) = segment { sum + queue.count } else { sum }
    }
  }
  /// The local address; makes a system call.
  public var localAddress: SocketAddress? { state == .closed ? nil : SocketAddress.local(of: descriptor) }
  /// Whether reading is paused by `pauseReading`.
  public var isReadingPaused: Bool { flags.contains(.readPaused) }

  /// After this time without received or sent data, the handler's `idleTimedOut` is called; nil: never.
  public var idleTimeout: Duration? {
    didSet { if state == .open, !flags.contains(.closing) { startIdleTimer() } }
  }

  /// Switches the stream to another protocol, as after an HTTP upgrade. `connected` is not called on the new handler.
  public func replaceHandler(_ next: any ConnectionHandler) {
    loop.preconditionInEventLoop()
    if state != .closed && state != .lingering { handler = next }
  }

  // MARK: Reading

  /// Stops calls of `received`; the peer is slowed down when the kernel's buffers are full.
  public func pauseReading() {
    loop.preconditionInEventLoop()
    flags.insert(.readPaused)
    updateInterest()
  }

  public func resumeReading() {
    loop.preconditionInEventLoop()
    guard flags.remove(.readPaused) != nil else { return }
    lastActivity = loop.now
    updateInterest()
    readAgainIfPending()
  }

  /// After a failed write, what the peer sent before it closed is still received: it may be its reason.
  public func keepReadingAfterFailedWrite() {
    loop.preconditionInEventLoop()
    flags.insert(.readsAfterFailedWrite)
  }

  // MARK: Writing

  /// Queues a copy of `bytes`; all output of one turn of the loop is sent together at its end. Returns `isWritable`:
  /// after `false`, a writer should wait for `writabilityChanged`.
  @discardableResult
  public func write(_ bytes: UnsafeRawBufferPointer) -> Bool {
    loop.preconditionInEventLoop()
    guard acceptsOutput, bytes.count > 0 else { return isWritable }
    if laterOutput.isEmpty {
      output.append(bytes, pool: &loop.outputPool)
    } else {
      appendToLaterOutput(bytes)
    }
    outputGrew()
    return isWritable
  }

  @discardableResult
  public func write(_ bytes: [UInt8]) -> Bool {
    bytes.withUnsafeBytes { write($0) }
  }

  @discardableResult
  public func write(_ text: StaticString) -> Bool {
    write(UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  /// Lets `body` write up to `size` bytes directly into the output buffer; it returns the number written. `body` must
  /// not use this connection.
  @discardableResult
  public func write(upTo size: Int, _ body: (UnsafeMutableRawBufferPointer) -> Int) -> Bool {
    loop.preconditionInEventLoop()
    guard acceptsOutput, size > 0 else { return isWritable }
    if laterOutput.isEmpty {
      let target = output.reserve(size, pool: &loop.outputPool)
      let written = body(UnsafeMutableRawBufferPointer(start: target, count: size))
      output.commit(written, at: target, pool: &loop.outputPool)
    } else {
      withUnsafeTemporaryAllocation(byteCount: size, alignment: 16) { buffer in
        let written = body(buffer)
        if written > 0 { appendToLaterOutput(UnsafeRawBufferPointer(rebasing: buffer[..<written])) }
      }
    }
    outputGrew()
    return isWritable
  }

  /// Queues `length` bytes of a file starting at `offset`; on plain sockets the kernel sends them without a copy.
  public func sendFile(_ file: OpenFile, offset: Int64, length: Int64) {
    loop.preconditionInEventLoop()
    guard acceptsOutput, length > 0 else { return }
    laterOutput.append(.file(file, offset: offset, remaining: length))
    setNeedsFlush()
  }

  /// Requests that `fillOutput` is called and the output sent at the end of this turn.
  public func setNeedsFlush() {
    loop.preconditionInEventLoop()
    guard state == .open, flags.isDisjoint(with: [.dirty, .flushing]) else { return }
    flags.insert(.dirty)
    loop.markDirty(self)
  }

  private var acceptsOutput: Bool {
    state == .open && flags.isDisjoint(with: [.closing, .outputEnding, .outputEnded])
  }

  private func appendToLaterOutput(_ bytes: UnsafeRawBufferPointer) {
    if case .bytes(var queue)? = laterOutput.last {
      laterOutput.removeLast()
      queue.append(bytes, pool: &loop.outputPool)
      laterOutput.append(.bytes(queue))
    } else {
      var queue = OutputQueue()
      queue.append(bytes, pool: &loop.outputPool)
      laterOutput.append(.bytes(queue))
    }
  }

  private func outputGrew() {
    setNeedsFlush()
    let waiting = pendingOutputBytes
    guard waiting > options.value.highWaterBytes else { return }
    if waiting > options.value.outputBytesMax {
      abort(.outputOverflow)
    } else if flags.insert(.unwritable).inserted {
      handler?.writabilityChanged(false, on: self)
    }
  }

  // MARK: Close

  /// Closes after all queued output has been sent; input is ignored from now on. Limited by `closeTimeout`.
  public func close() {
    loop.preconditionInEventLoop()
    guard state == .open else {
      if state != .lingering { abort(.closed) }
      return
    }
    guard !flags.contains(.closing) else { return }
    flags.insert(.closing)
    flags.remove(.readPaused)
    startTimer(options.value.closeTimeout) { $0.abort(.closeTimeout) }
    updateInterest()
    setNeedsFlush()
  }

  /// Closes our side of the stream after all queued output has been sent; the peer may continue to send.
  public func endOutput() {
    loop.preconditionInEventLoop()
    guard acceptsOutput else { return }
    flags.insert(.outputEnding)
    setNeedsFlush()
  }

  /// Closes immediately and drops unsent output.
  public func abort(_ reason: CloseReason = .aborted) {
    loop.preconditionInEventLoop()
    guard state != .closed else { return }
    if reason != .closed && state != .lingering && reason != .loopShutDown {
      // A reset tells the peer that the stream is incomplete, while a plain close would look like a regular end.
      var hard = linger(l_onoff: 1, l_linger: 0)
      setsockopt(descriptor, SOL_SOCKET, SO_LINGER, &hard, socklen_t(MemoryLayout<linger>.size))
    }
    tearDown(reason)
  }

  override func ready(_ events: DescriptorEvents) { handleReadiness(events) }

  override func loopWillShutDown() { abort(.loopShutDown) }

  /// Closes the descriptor and notifies the handler, once.
  func tearDown(_ reason: CloseReason) {
    guard state != .closed else { return }
    state = .closed
    cancelTimer()
    freeSession()
    if flags.remove(.registered) != nil { loop.remove(descriptor) }
    Glibc.close(descriptor)
    descriptor = -1
    output.removeAll(pool: &loop.outputPool)
    for case .bytes(var queue) in laterOutput { queue.removeAll(pool: &loop.outputPool) }
    laterOutput = []
    dropHandler(reason)
    let owner = owner
    self.owner = nil
    owner?.connectionEnded(self)
  }

  func dropHandler(_ reason: CloseReason) {
    let last = handler
    handler = nil
    last?.closed(reason, on: self)
  }

  // MARK: The only timer of a connection: for connecting, idling, closing, then lingering

  func startTimer(_ delay: Duration, _ body: @escaping (Connection) -> Void) {
    cancelTimer()
    // A strong reference, since a weak one would make every later retain and release of the connection slower;
    // `tearDown`, which ends every connection, cancels the timer.
    timer = loop.schedule(after: delay) {
      self.timer = nil
      body(self)
    }
  }

  func cancelTimer() {
    if let timer { loop.cancel(timer) }
    timer = nil
  }

  func startIdleTimer() {
    cancelTimer()
    guard let idleTimeout else { return }
    lastActivity = loop.now
    startTimer(idleTimeout) { $0.idleTimerFired() }
  }

  /// Activity only records the time; when the timer fires, it is restarted for the remaining time.
  private func idleTimerFired() {
    guard state == .open, !flags.contains(.closing), let idleTimeout else { return }
    let quiet = loop.now - lastActivity
    if quiet < idleTimeout {
      startTimer(idleTimeout - quiet) { $0.idleTimerFired() }
      return
    }
    startIdleTimer()
    handler?.idleTimedOut(on: self)
  }
}

/// Keeps track of the number of connections.
protocol ConnectionOwner: AnyObject, Sendable {
  func connectionEnded(_ connection: Connection)
}
