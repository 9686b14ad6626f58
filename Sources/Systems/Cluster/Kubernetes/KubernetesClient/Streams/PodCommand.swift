import JSON
import Synchronization
import Tunnels
import WebSocket

/// A command in a container. As a `Tunnel` it is the command's input and output. Releasing it closes the connection.
public final class PodCommand: Tunnel {
  public enum Output: Sendable, Equatable {
    case output([UInt8])
    case errors([UInt8])
    /// The last one.
    case exited(Int32)
  }

  static let protocols = [Channels.v5, Channels.v4]

  private let channels: Channels
  private let hasExited = Atomic(false)

  init(_ socket: WebSocket) { channels = Channels(socket) }

  /// Servers before Kubernetes 1.30 cannot tell a command that its input has ended.
  public var canEndInput: Bool { channels.socket.subprotocol == Channels.v5 }

  /// - Returns: `nil` after `exited`.
  /// - Throws: `KubernetesError` if the command could not start, or the connection ends before its exit code.
  public func next() async throws -> Output? {
    if hasExited.load(ordering: .relaxed) { return nil }
    while let (channel, bytes) = try await channels.receive() {
      switch channel {
      case 1: return .output(bytes)
      case 2: return .errors(bytes)
      case 3:
        hasExited.store(true, ordering: .relaxed)
        return .exited(try Self.exitCode(in: bytes))
      default: continue
      }
    }
    throw KubernetesError(reason: "Unreachable", "the connection ended before the command")
  }

  static func exitCode(in bytes: [UInt8]) throws(KubernetesError) -> Int32 {
    guard let status = try? JSON.parse(bytes) else {
      throw .badAnswer(String(decoding: bytes.prefix(300), as: UTF8.self))
    }
    if status["status"].text == "Success" { return 0 }
    let cause = (status["details"]?["causes"]).items.first { $0["reason"].text == "ExitCode" }
    guard let code = Int32((cause?["message"]).text) else { throw KubernetesError(status: status) }
    return code
  }

  public func resize(columns: UInt16, rows: UInt16) async throws {
    let size: JSON = ["Width": .integer(Int64(columns)), "Height": .integer(Int64(rows))]
    try await channels.send(size.bytes(), on: 4)
  }

  public func close() { channels.close() }

  /// Standard output only.
  public func read() async throws -> [UInt8]? {
    while let next = try await next() { if case .output(let bytes) = next { return bytes } }
    return nil
  }

  public func write(_ bytes: [UInt8]) async throws { try await channels.send(bytes, on: 0) }

  /// Ends the command's input if `canEndInput`. If that fails, the peer is gone, which `next` reports.
  public func endOutput() async { if canEndInput { try? await channels.send([0], on: 255) } }

  public func requirePresence() async throws { try await channels.requirePresence() }
}
