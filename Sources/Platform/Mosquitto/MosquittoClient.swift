import Async
import CMosquitto
import Glibc
import Linux
import Synchronization
import System

/// A connection to an MQTT broker (3.1.1) on its own thread that is reopened whenever it is lost.
public final class MosquittoClient: @unchecked Sendable {
  // Thread-safe: libmosquitto locks its own state, and the rest is protected by mutexes or atomic.

  public struct Options: Sendable {
    public enum Security: Sendable, Equatable {
      case plain
      /// Verified with the system's certificate authorities and the hostname.
      case tls
      /// Verified with certificate authorities from a file, PEM.
      case tlsTrusting(file: String)
    }

    public var host: String
    public var port: UInt16
    public var security: Security
    /// Empty: the broker chooses.
    public var clientID: String
    public var user: String?
    public var password: String?
    public var keepAlive: Duration
    /// Delay between connection attempts: the first and the maximum one; it doubles after each attempt.
    public var retryDelay: Duration
    public var retryDelayMax: Duration
    /// What the broker publishes, with quality 1, when the connection ends other than by ``MosquittoClient/close()``.
    public var will: Message?

    public init(
      host: String, port: UInt16 = 1883, security: Security = .plain, clientID: String = "", user: String? = nil,
      password: String? = nil, keepAlive: Duration = .seconds(60), retryDelay: Duration = .seconds(1),
      retryDelayMax: Duration = .seconds(30)
    ) {
      self.host = host
      self.port = port
      self.security = security
      self.clientID = clientID
      self.user = user
      self.password = password
      self.keepAlive = keepAlive
      self.retryDelay = retryDelay
      self.retryDelayMax = retryDelayMax
    }
  }

  public struct Message: Codable, Sendable, Equatable {
    public var topic: String
    public var payload: [UInt8]
    /// A retained message, which the broker stores for new subscribers.
    public var isRetained: Bool

    public init(topic: String, payload: [UInt8], isRetained: Bool) {
      self.topic = topic
      self.payload = payload
      self.isRetained = isRetained
    }
  }

  public enum Event: Codable, Sendable {
    case connected
    /// The broker rejects this client or cannot be reached; another attempt follows.
    case failed(String)
    case lost
    case message(Message)
    /// A message has been delivered according to its quality of service.
    case delivered
    /// The broker's answer to ``MosquittoClient/subscribe(_:quality:)``.
    case subscribed(String, isGranted: Bool)
  }

  private static let library = mosquitto_lib_init()
  /// Maximum time of one wait for the socket; other threads can wake it.
  private static let loopMilliseconds: Int32 = 5000
  private static let connectingMilliseconds: Int32 = 500
  /// From the first packet to the broker's CONNACK.
  private static let connectSecondsMax = 30

  private let options: Options
  private let handle: OpaquePointer
  private let onEvent: @Sendable (Event) -> Void
  private let connected = Atomic<Bool>(false)
  private let stopping = Atomic<Bool>(false)
  /// Why the broker rejected this client.
  private let refusal = Mutex<String?>(nil)
  /// The filters of subscriptions that the broker has not answered, by the number of the request.
  private let requested = Mutex<[Int32: String]>([:])
  private let ended: Flag
  private let sleeper: Flag
  /// Is set when another thread has queued a packet.
  private let hasOutput: Flag

  /// Starts to connect.
  ///
  /// - Parameter onEvent: called on the client's thread; must not block.
  public init(_ options: Options, onEvent: @escaping @Sendable (Event) -> Void) throws(MosquittoError) {
    try MosquittoError.check(Self.library)
    ended = try Flag()
    sleeper = try Flag()
    hasOutput = try Flag()
    let id = options.clientID.isEmpty ? nil : options.clientID
    guard let handle = mosquitto_new(id, true, nil) else { throw .outOfMemory }
    self.handle = handle
    self.options = options
    self.onEvent = onEvent
    try configure()
    do throws(SystemError) {
      try Thread.start(name: "mqtt") { self.run() }
    } catch { throw .configuration("\(error)") }
  }

  deinit { mosquitto_destroy(handle) }

  private func configure() throws(MosquittoError) {
    mosquitto_user_data_set(handle, Unmanaged.passUnretained(self).toOpaque())
    try MosquittoError.check(mosquitto_threaded_set(handle, true))
    if let user = options.user {
      try MosquittoError.check(mosquitto_username_pw_set(handle, user, options.password))
    }
    if let will = options.will {
      try MosquittoError.check(
        mosquitto_will_set(handle, will.topic, Int32(will.payload.count), will.payload, 1, will.isRetained))
    }
    switch options.security {
    case .plain: break
    case .tls:
      try useTLS(
        file: getenv("SSL_CERT_FILE").map { String(cString: $0) }.flatMap { Files.exists($0) ? $0 : nil },
        folder: "/etc/ssl/certs")
    case .tlsTrusting(let file): try useTLS(file: file, folder: nil)
    }
    mosquitto_connect_callback_set(handle) { _, client, code in
      MosquittoClient.from(client)?.connectEnded(code)
    }
    mosquitto_message_callback_set(handle) { _, client, message in
      guard let message = message?.pointee, let topic = message.topic else { return }
      let payload = UnsafeRawBufferPointer(start: message.payload, count: Int(max(0, message.payloadlen)))
      MosquittoClient.from(client)?.onEvent(
        .message(
          Message(topic: String(cString: topic), payload: Array(payload), isRetained: message.retain)))
    }
    mosquitto_publish_callback_set(handle) { _, client, _ in MosquittoClient.from(client)?.onEvent(.delivered) }
    mosquitto_subscribe_callback_set(handle) { _, client, number, count, qualities in
      guard let client = MosquittoClient.from(client), count > 0, let quality = qualities?.pointee,
        let filter = client.requested.withLock({ $0.removeValue(forKey: number) })
      else { return }
      client.onEvent(.subscribed(filter, isGranted: quality < 0x80))
    }
  }

  private func useTLS(file: String?, folder: String?) throws(MosquittoError) {
    let code = mosquitto_tls_set(handle, file, folder, nil, nil, nil)
    guard code == MOSQ_ERR_SUCCESS.code else {
      throw .configuration("certificates of \(file ?? folder ?? ""): \(MosquittoError.text(code))")
    }
  }

  private static func from(_ pointer: UnsafeMutableRawPointer?) -> MosquittoClient? {
    // Safe: callbacks run on the client's thread, which holds a reference to the client.
    pointer.map { Unmanaged<MosquittoClient>.fromOpaque($0).takeUnretainedValue() }
  }

  // MARK: Thread

  private func run() {
    var signals = sigset_t()
    sigemptyset(&signals)
    sigaddset(&signals, SIGPIPE)
    pthread_sigmask(SIG_BLOCK, &signals, nil)
    var backoff = Backoff(first: options.retryDelay, last: options.retryDelayMax)
    while !stopping.load(ordering: .acquiring) {
      var code = connect()
      var wasConnected = false
      var reason: String?
      let connectsUntil = SystemClock.monotonic + Int64(Self.connectSecondsMax) * 1_000_000_000
      while code == MOSQ_ERR_SUCCESS.code, reason == nil, !stopping.load(ordering: .acquiring) {
        code = exchangePackets(waitingAtMost: wasConnected ? idleMilliseconds : Self.connectingMilliseconds)
        wasConnected = wasConnected || connected.load(ordering: .relaxed)
        if wasConnected || code != MOSQ_ERR_SUCCESS.code { continue }
        reason = SystemClock.monotonic > connectsUntil ? "no answer" : socketFailure
      }
      reason = reason ?? refusal.withLock { $0.take() }
      if reason == nil, code == MOSQ_ERR_TLS.code { reason = handshakeFailure }
      if reason == nil, code == MOSQ_ERR_ERRNO.code { reason = String(cString: strerror(errno)) }
      connected.store(false, ordering: .releasing)
      if stopping.load(ordering: .acquiring) { break }
      onEvent(wasConnected ? .lost : .failed(reason ?? MosquittoError.text(code)))
      if wasConnected { backoff.reset() }
      sleeper.wait(for: backoff.next())
    }
    _ = exchangePackets(waitingAtMost: 0)
    ended.set()
  }

  /// The longest wait of a connected client, which is short enough to send pings in time.
  private var idleMilliseconds: Int32 {
    let keepAliveSeconds = options.keepAlive.components.seconds
    return keepAliveSeconds == 0
      ? Self.loopMilliseconds : min(Self.loopMilliseconds, Int32(clamping: keepAliveSeconds * 250))
  }

  /// Waits for the socket, reads and writes what it can, and sends a ping if one is due. It replaces `mosquitto_loop`,
  /// which uses `select` and so fails in a process that has more than 1024 files open.
  ///
  /// - Returns: A result code of libmosquitto.
  private func exchangePackets(waitingAtMost milliseconds: Int32) -> Int32 {
    let socket = mosquitto_socket(handle)
    guard socket >= 0 else { return MOSQ_ERR_NO_CONN.code }
    var descriptors = [
      pollfd(fd: socket, events: Int16(mosquitto_want_write(handle) ? POLLIN | POLLOUT : POLLIN), revents: 0),
      pollfd(fd: hasOutput.reader, events: Int16(POLLIN), revents: 0),
    ]
    guard poll(&descriptors, 2, milliseconds) >= 0 || errno == EINTR else { return MOSQ_ERR_ERRNO.code }
    if descriptors[1].revents != 0 { hasOutput.clear() }
    let events = Int32(descriptors[0].revents)
    if events & (POLLIN | POLLERR | POLLHUP) != 0 {
      let code = mosquitto_loop_read(handle, 1)
      guard code == MOSQ_ERR_SUCCESS.code else { return code }
    }
    if events & POLLOUT != 0 {
      let code = mosquitto_loop_write(handle, 1)
      guard code == MOSQ_ERR_SUCCESS.code else { return code }
    }
    return mosquitto_loop_misc(handle)
  }

  /// Starts to connect. libmosquitto's TLS handshake hangs if it starts before the socket is connected, so this waits
  /// for the connection if TLS is used.
  private func connect() -> Int32 {
    let keepAlive = Int32(options.keepAlive.components.seconds)
    return options.security == .plain
      ? mosquitto_connect_async(handle, options.host, Int32(options.port), keepAlive)
      : mosquitto_connect(handle, options.host, Int32(options.port), keepAlive)
  }

  /// Names the usual causes of a failed TLS handshake, because libmosquitto's result code does not tell them apart.
  private var handshakeFailure: String {
    let authority = options.security == .tls ? "a CA that this host trusts, unless you give its CA" : "the given CA"
    return "the TLS handshake failed; the port must use TLS, and the broker's certificate must name \(options.host), "
      + "be valid now, and be signed by \(authority)"
  }

  /// The error of a socket that cannot connect.
  private var socketFailure: String? {
    var descriptor = pollfd(fd: mosquitto_socket(handle), events: Int16(POLLOUT), revents: 0)
    guard descriptor.fd >= 0, poll(&descriptor, 1, 0) > 0, Int32(descriptor.revents) & (POLLERR | POLLHUP) != 0 else {
      return nil
    }
    var code: Int32 = 0
    var size = socklen_t(MemoryLayout<Int32>.size)
    getsockopt(descriptor.fd, SOL_SOCKET, SO_ERROR, &code, &size)
    return String(cString: strerror(code == 0 ? ECONNREFUSED : code))
  }

  private func connectEnded(_ code: Int32) {
    guard code == 0 else { return refusal.withLock { $0 = String(cString: mosquitto_connack_string(code)) } }
    requested.withLock { $0 = [:] }
    connected.store(true, ordering: .releasing)
    onEvent(.connected)
  }

  // MARK: Callable from any thread

  public var isConnected: Bool { connected.load(ordering: .acquiring) }

  public func publish(
    _ payload: [UInt8], to topic: String, quality: Int, isRetained: Bool
  ) throws(MosquittoError) {
    guard isConnected else { throw .notConnected }
    try MosquittoError.check(
      mosquitto_publish(handle, nil, topic, Int32(payload.count), payload, Int32(quality), isRetained))
    hasOutput.set()
  }

  /// Throws if `publish` would refuse the topic.
  public static func check(topic: String) throws(MosquittoError) {
    try MosquittoError.check(mosquitto_validate_utf8(topic, Int32(clamping: topic.utf8.count)))
    try MosquittoError.check(mosquitto_pub_topic_check(topic))
  }

  /// Applies only to this connection: subscribe again after every ``Event/connected``.
  public func subscribe(_ filter: String, quality: Int = 1) throws(MosquittoError) {
    guard isConnected else { throw .notConnected }
    let code = requested.withLock { requested in
      var number: Int32 = 0
      let code = mosquitto_subscribe(handle, &number, filter, Int32(quality))
      if code == MOSQ_ERR_SUCCESS.code { requested[number] = filter }
      return code
    }
    try MosquittoError.check(code)
    hasOutput.set()
  }

  public func unsubscribe(_ filter: String) throws(MosquittoError) {
    guard isConnected else { throw .notConnected }
    try MosquittoError.check(mosquitto_unsubscribe(handle, nil, filter))
    hasOutput.set()
  }

  /// Closes the connection and waits for its thread, unless that hangs while connecting. Must not be called from
  /// `onEvent`.
  public func close() { close(triggersWill: false) }

  /// - Parameter triggersWill: Whether to leave without telling the broker, which then publishes the will.
  public func close(triggersWill: Bool) {
    guard !stopping.exchange(true, ordering: .acquiringAndReleasing) else { return }
    if !triggersWill { mosquitto_disconnect(handle) }
    hasOutput.set()
    sleeper.set()
    ended.wait(for: .seconds(2))
  }
}

/// Can be set, cleared and waited for.
private final class Flag: Sendable {
  /// Is readable while the flag is set.
  let reader: Int32
  private let writer: Int32

  init() throws(MosquittoError) {
    do throws(SystemError) {
      (reader, writer) = try FileDescriptor.Pipe().split()
    } catch { throw .configuration("\(error)") }
    for descriptor in [reader, writer] { _ = fcntl(descriptor, F_SETFL, O_NONBLOCK) }
  }

  deinit {
    Glibc.close(reader)
    Glibc.close(writer)
  }

  func set() {
    var byte: UInt8 = 1
    _ = write(writer, &byte, 1)
  }

  func clear() {
    var bytes = [UInt8](repeating: 0, count: 1024)
    while read(reader, &bytes, 1024) == 1024 {}
  }

  /// - Parameter duration: `nil`: no timeout.
  func wait(for duration: Duration?) {
    let milliseconds =
      duration.map { Int32(clamping: $0.components.seconds * 1000 + $0.components.attoseconds / 1_000_000_000_000_000) }
      ?? -1
    var descriptor = pollfd(fd: reader, events: Int16(POLLIN), revents: 0)
    while poll(&descriptor, 1, milliseconds) < 0, errno == EINTR {}
  }
}
