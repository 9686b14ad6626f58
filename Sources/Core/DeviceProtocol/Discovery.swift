import DataItems

/// How a device finds a server by a datagram. Nothing here is authenticated: the handshake that follows is.
public enum Discovery {
  /// Padded to 512 bytes, since no answer is longer than its question.
  ///
  /// - Parameter nonce: random; the answer repeats it.
  public static func search(nonce: UInt64) -> [UInt8] {
    SessionFrame(.search, connection: nonce, body: [UInt8](repeating: 0, count: 512 - SessionFrame.overhead)).bytes
  }

  /// - Parameter servers: `{udp: URL, websocket: URL, …}`.
  /// - Returns: `nil` unless the frame is a search that is at least as long as the answer.
  public static func answer(to frame: SessionFrame, servers: DataItem) -> [UInt8]? {
    guard frame.kind == .search, case let body = CBOR.encode(servers), body.count <= frame.body.count else {
      return nil
    }
    return SessionFrame(.found, connection: frame.connection, body: body).bytes
  }

  /// - Returns: `nil` unless the frame answers the search with that nonce.
  public static func servers(in frame: SessionFrame, nonce: UInt64) -> DataItem? {
    frame.kind == .found && frame.connection == nonce ? try? CBOR.decode(frame.body) : nil
  }
}
