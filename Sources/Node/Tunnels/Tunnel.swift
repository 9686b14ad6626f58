import Net

/// The far end of a forwarded connection: a WebSocket, or one of several streams in a connection.
public protocol Tunnel: Sendable {
  /// Returns the next bytes, or `nil` when the peer has closed its side.
  func read() async throws -> [UInt8]?
  /// Sends bytes, and returns when there is room for more.
  func write(_ bytes: [UInt8]) async throws
  /// Closes the sending side.
  func endOutput() async
  /// Throws if the peer is gone. This detects a lost peer even while nothing is being read.
  func requirePresence() async throws
}

/// The near end of a forwarded connection, which is closed when the copying ends.
public protocol ClosingTunnel: Tunnel {
  /// Closes the connection after the pending output has been sent.
  func close()
  /// Closes the connection at once.
  func abort()
}

extension ByteStream: ClosingTunnel {
  /// Does nothing, because a read reports a lost peer.
  public nonisolated func requirePresence() {}
}

extension ClosingTunnel {
  /// Copies both ways until both have ended or one side is gone, and closes this connection.
  ///
  /// - Parameter tunnel: The far end. It must be safe to cancel a read from it.
  /// - Returns: `false` if this connection broke before the end of its input.
  @discardableResult
  public func relay(through tunnel: some Tunnel) async -> Bool {
    defer { close() }
    return await withTaskGroup(of: Void.self) { group in
      group.addTask {
        // While this connection's peer does not read, nothing is read from the tunnel, so its end would go unnoticed
        // without this check.
        while (try? await Task.sleep(for: .seconds(2))) != nil {
          do { try await tunnel.requirePresence() } catch { return abort() }
          // A failure of this connection is ignored here, because reading from it reports that.
          try? await requirePresence()
        }
      }
      defer { group.cancelAll() }
      async let incoming: Void = copyOrClose(from: tunnel)
      guard case .ended = await tunnel.copy(from: self) else { return false }
      await incoming
      return true
    }
  }

  /// Copies both ways until both sides have ended, or one fails; then closes both.
  public func splice(with other: some ClosingTunnel) async {
    async let incoming: Void = copyOrClose(from: other)
    await other.copyOrClose(from: self)
    await incoming
    close()
    other.close()
  }

  /// Copies both ways between this connection and a stream to another node. When either ends, the other is closed after
  /// the remaining data has been delivered.
  ///
  /// - Parameter isClient: Whether this connection leads to the client, whose last bytes no longer matter once it is
  ///   gone.
  public func carry(over stream: some Tunnel, isClient: Bool) async {
    await withTaskGroup(of: Void.self) { group in
      group.addTask {
        // A failure of either side ends this direction. The other direction notices the failure by itself.
        _ = await stream.pump(from: self)
        await stream.endOutput()
      }
      if await pump(from: stream) == .targetFailed, isClient { group.cancelAll() }
      close()
    }
  }

  /// Copies from `source`, and closes this connection if the source fails. A failed write does not close it, since a
  /// server may respond and close without reading everything, and its response must still be delivered.
  private func copyOrClose(from source: some Tunnel) async {
    if case .sourceFailed = await copy(from: source) { close() }
  }
}

private enum CopyResult { case ended, sourceFailed, targetFailed }

extension Tunnel {
  /// Copies from `source` until it ends, and then closes the sending side.
  fileprivate func copy(from source: some Tunnel) async -> CopyResult {
    let end = await pump(from: source)
    if end == .ended { await endOutput() }
    return end
  }

  /// Copies from `source` until it ends or either side fails.
  fileprivate func pump(from source: some Tunnel) async -> CopyResult {
    do {
      while let piece = try await source.read() {
        do { try await write(piece) } catch { return .targetFailed }
      }
    } catch { return .sourceFailed }
    return .ended
  }
}
