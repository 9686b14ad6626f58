import Net

/// The far end of a forwarded connection: a WebSocket, or one of several streams in a connection.
public protocol Tunnel: Sendable {
  /// `nil` when the peer has closed its side.
  func read() async throws -> [UInt8]?
  /// Returns when there is room for more.
  func write(_ bytes: [UInt8]) async throws
  func endOutput() async
  /// Fails when the peer is gone, also while nothing is read.
  func requirePresence() async throws
}

/// The near end, which is closed when the copying ends.
public protocol ClosingTunnel: Tunnel {
  /// Closes after what has been written.
  func close()
  func abort()
}

extension ByteStream: ClosingTunnel {
  /// Reading tells that.
  public nonisolated func requirePresence() {}
}

extension ClosingTunnel {
  /// Copies both ways until both have ended or one side is gone, and closes this connection.
  ///
  /// - Parameter tunnel: cancelling a read of it must harm nothing.
  /// - Returns: false if this connection broke before the end of its input.
  @discardableResult
  public func relay(through tunnel: some Tunnel) async -> Bool {
    defer { close() }
    return await withTaskGroup(of: Void.self) { group in
      group.addTask {
        // While this connection is not read by its peer, nothing is taken from the tunnel, not even its end.
        while (try? await Task.sleep(for: .seconds(2))) != nil {
          do { try await tunnel.requirePresence() } catch { return abort() }
          // Its end shows in what is read from it.
          try? await requirePresence()
        }
      }
      defer { group.cancelAll() }
      async let incoming: Void = take(from: tunnel)
      guard case .ended = await tunnel.copy(from: self) else { return false }
      await incoming
      return true
    }
  }

  /// Copies both ways until both sides have ended, or one fails; then closes both.
  public func splice(with other: some ClosingTunnel) async {
    async let back: Void = take(from: other)
    await other.take(from: self)
    await back
    close()
    other.close()
  }

  /// Copies both ways between this connection and a stream to another node. The end of either closes the other, after
  /// what it has sent.
  ///
  /// - Parameter isClient: this connection leads to the client, whose last bytes no longer matter when it is gone.
  public func carry(over stream: some Tunnel, isClient: Bool) async {
    await withTaskGroup(of: Void.self) { group in
      group.addTask {
        // A failure of either side ends this direction, and the other one learns of it by itself.
        _ = await stream.pump(from: self)
        await stream.endOutput()
      }
      if await pump(from: stream) == .targetFailed, isClient { group.cancelAll() }
      close()
    }
  }

  /// A server may answer and close without reading everything; its answer is still delivered.
  private func take(from source: some Tunnel) async {
    if case .sourceFailed = await copy(from: source) { close() }
  }
}

private enum CopyEnd { case ended, sourceFailed, targetFailed }

extension Tunnel {
  /// Passes on the end, too.
  fileprivate func copy(from source: some Tunnel) async -> CopyEnd {
    let end = await pump(from: source)
    if end == .ended { await endOutput() }
    return end
  }

  fileprivate func pump(from source: some Tunnel) async -> CopyEnd {
    do {
      while let piece = try await source.read() {
        do { try await write(piece) } catch { return .targetFailed }
      }
    } catch { return .sourceFailed }
    return .ended
  }
}
