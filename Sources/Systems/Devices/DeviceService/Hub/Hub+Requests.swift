import DataItems
import DeviceModel
import DeviceProtocol
import Model
import Net

/// What services ask of devices.
extension Hub {
  private static let inboxesMax = 64
  /// In milliseconds.
  private static let version1Patience: UInt64 = 5000
  private static let version2Patience: UInt64 = 30_000

  func connection(of device: Entry) throws(APIError) -> DeviceConnection {
    guard device.peer?.isAnnounced == true, let connection = device.observation.connection else {
      throw Self.away(device.key)
    }
    return connection
  }

  func peer(of key: ResourceKey) throws(APIError) -> Peer {
    guard let peer = known(key)?.peer, peer.isAnnounced else { throw Self.away(key) }
    return peer
  }

  private static func away(_ key: ResourceKey) -> APIError {
    APIError(.failedPrecondition, "device \(key.name) is not online")
  }

  private static func refusal(_ code: FailureCode, _ reason: [UInt8], by peer: Peer, as own: APIError.Code? = nil)
    -> APIError
  {
    let text = reason.isEmpty ? "error \(code.rawValue)" : String(decoding: reason.prefix(1024), as: UTF8.self)
    return APIError(
      own ?? (code == .timeout ? .unavailable : .failedPrecondition), "\(peer.name): \(text)",
      cause: .refused(reason: text))
  }

  /// - Returns: the id of the message.
  func send(_ message: Message, to peer: Peer) throws(APIError) -> UInt32 {
    guard peer.isOpen else { throw APIError(.unavailable, "\(peer.name) has disconnected") }
    peer.lastID &+= 1
    let id = peer.lastID
    do throws(MessageError) {
      switch peer.speech {
      case .version1(_, let target, _): peer.link.send(try Version1.encode(Envelope(id: id, target: target, message)))
      case .version2:
        perform(try peer.session?.send(Envelope(id: id, message), now: now) ?? [], of: peer, on: peer.link)
      case .coap: throw .needsVersion2
      }
    } catch .queueFull {
      throw APIError(.unavailable, "too much data is queued for \(peer.name)", retryAfterSeconds: 1)
    } catch .needsVersion2 {
      throw APIError(.failedPrecondition, "\(peer.name) does not speak version 2 of the protocol")
    } catch {
      throw APIError(.tooLarge, "the message is too large for \(peer.name)")
    }
    return id
  }

  // MARK: Waiting for answers

  private func openInbox(_ peer: Peer) throws(APIError) -> Inbox {
    guard peer.inboxes.count < Self.inboxesMax else {
      throw APIError(.unavailable, "too much data is queued for \(peer.name)", retryAfterSeconds: 1)
    }
    let inbox = Inbox()
    peer.inboxes.append(inbox)
    return inbox
  }

  private func close(_ inbox: Inbox, of peer: Peer) {
    peer.inboxes = peer.inboxes.filter { $0 !== inbox }
  }

  /// - Returns: `nil` at the deadline.
  private func next(in inbox: Inbox, of peer: Peer, until deadline: UInt64) async throws(APIError) -> Message? {
    if inbox.messages.isEmpty, !inbox.isClosed, now < deadline {
      inbox.isWoken = false
      let timer = loop.schedule(at: MonotonicInstant(nanoseconds: deadline * 1_000_000)) { inbox.wake() }
      await wait(at: inbox)
      loop.cancel(timer)
    }
    guard !Task.isCancelled else { throw Self.cancelled }
    guard inbox.messages.isEmpty else { return inbox.messages.removeFirst() }
    guard !inbox.isClosed else { throw APIError(.unavailable, "\(peer.name) has disconnected without an answer") }
    return nil
  }

  private func silent(_ peer: Peer) -> APIError { APIError(.unavailable, "\(peer.name) does not answer") }

  // MARK: Both versions

  func exchange(_ message: Message, with key: ResourceKey) async throws(APIError) -> Message {
    let peer = try peer(of: key)
    let inbox = try openInbox(peer)
    defer { close(inbox, of: peer) }
    let id = try send(message, to: peer)
    let deadline = now + (peer.session == nil ? Self.version1Patience : Self.version2Patience)
    while now < deadline, let answer = try await next(in: inbox, of: peer, until: deadline) {
      switch (message, answer) {
      case (_, .nak(id, let code, let reason)), (_, .error(let code, let reason, _, id)):
        throw Self.refusal(code, reason, by: peer, as: .failedPrecondition)
      case (.statusRequest(let run), .status(let status)) where run == status.run || run == 0 || peer.session == nil:
        return answer
      case (.statusRequest, _): break
      case (.ping(_, let sent), .pong(_, _, let sequence)) where sent == sequence: return answer
      case (.load(let chunk), .loadAck(let run, _, _, _)) where chunk.run == run: return answer
      case (_, .ack(id, _)): return answer
      default: break
      }
    }
    throw silent(peer)
  }

  func load(_ whole: LoadChunk, on key: ResourceKey, progress: @Sendable (Int) -> Void) async throws(APIError)
    -> [String]
  {
    let uid = try peer(of: key).device?.uid ?? ""
    try await acquireUnlessCancelled(.transfer(uid))
    defer { release(.transfer(uid)) }
    let peer = try peer(of: key)
    let inbox = try openInbox(peer)
    defer { close(inbox, of: peer) }
    // Aetherium's sizes. A datagram is to fit one packet, and a device of unknown type may have small buffers.
    var size = [.serial, .udp, .mqtt].contains(peer.link.transport) ? 1024 : 16384
    if case .version1(_, _, 0) = peer.speech { size = 1024 }
    if case .version1(_, _, 6) = peer.speech, peer.link.transport == .serial { size = 64 }
    var sender = LoadSender(whole, chunkSize: size)
    var effects = sender.start(now: now)
    while true {
      for effect in effects {
        switch effect {
        case .send(let chunk): sender.sent(as: try send(.load(chunk), to: peer))
        case .progress(let sent): progress(sent)
        case .loaded(let warnings): return warnings.map { String(decoding: $0, as: UTF8.self) }
        case .failed(let code, let reason): throw Self.refusal(code, reason, by: peer)
        }
      }
      let answer = try await next(in: inbox, of: peer, until: sender.deadline ?? now)
      effects = (answer.map { sender.receive($0, now: now) } ?? []) + sender.advance(now: now)
    }
  }

  // MARK: Version 2

  func call(_ operation: DeviceOperation, _ arguments: DataItem, on key: ResourceKey) async throws(APIError) -> DataItem
  {
    try await call(operation, arguments, on: try peer(of: key))
  }

  /// - Parameter number: that of an earlier attempt, which the device does not carry out again.
  func call(_ operation: DeviceOperation, _ arguments: DataItem, number: UInt64? = nil, on peer: Peer)
    async throws(APIError) -> DataItem
  {
    let inbox = try openInbox(peer)
    defer { close(inbox, of: peer) }
    let (number, deadline) = (number ?? newCommandNumber(), now + Self.version2Patience)
    var sendAt = now
    while now < deadline {
      if now >= sendAt {
        _ = try send(.request(command: number, operation, arguments), to: peer)
        sendAt = deadline
      }
      guard case .response(number, let outcome) = try await next(in: inbox, of: peer, until: sendAt) else { continue }
      switch outcome {
      case .done(let result): return result
      case .failed(let code, let reason):
        throw Self.refusal(code, reason, by: peer, as: .failedPrecondition)
      case .busy(let retryAfter): sendAt = min(deadline, now + UInt64(max(20, retryAfter)))
      }
    }
    throw silent(peer)
  }

  /// Exact as a number of JSON, too.
  func newCommandNumber() -> UInt64 { .random(in: 1..<1 << 52) }

  func transfer(
    _ bytes: [UInt8], _ arguments: DataItem, sha256: [UInt8], to key: ResourceKey, progress: @Sendable (Int) -> Void
  ) async throws(APIError) -> DataItem {
    guard let device = try peer(of: key).device else { throw Self.away(key) }
    try await acquireUnlessCancelled(.transfer(device.uid))
    device.isTransferring = true
    defer {
      device.isTransferring = false
      release(.transfer(device.uid))
    }
    let peer = try peer(of: key)
    let inbox = try openInbox(peer)
    defer { close(inbox, of: peer) }
    var sender = TransferSender(bytes, arguments, sha256: sha256, firstCommand: newCommandNumber())
    var effects = sender.start(now: now)
    while true {
      for effect in effects {
        switch effect {
        case .send(let request): _ = try send(request, to: peer)
        case .progress(let sent): progress(sent)
        case .done(let result): return result
        case .failed(let code, let reason): throw Self.refusal(code, reason, by: peer)
        }
      }
      let answer = try await next(in: inbox, of: peer, until: sender.deadline ?? now)
      effects = (answer.map { sender.receive($0, now: now) } ?? []) + sender.advance(now: now)
    }
  }

  /// The connection, with what the device says of itself now.
  func describe(_ key: ResourceKey) async throws(APIError) -> DeviceConnection {
    let peer = try peer(of: key)
    let description = peer.session == nil ? .null : try await call(.describe, [:], on: peer)
    var connection = try connection(of: try await entry(key))
    connection.description = description
    return connection
  }

  func setTime(of peer: Peer) async throws(APIError) {
    _ = try await call(.setTime, ["time": .integer(Timestamp.now().milliseconds)], on: peer)
  }
}
