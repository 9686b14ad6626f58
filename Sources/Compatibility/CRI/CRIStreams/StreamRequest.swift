import Node

/// What the client of a streaming URL is connected to. Nothing starts before it connects.
public enum StreamRequest: Sendable {
  /// The streams that the client has asked for.
  public struct Channels: Sendable {
    public var stdin, stdout, stderr, tty: Bool

    public init(stdin: Bool, stdout: Bool, stderr: Bool, tty: Bool) {
      (self.stdin, self.stdout, self.stderr, self.tty) = (stdin, stdout, stderr, tty)
    }
  }

  /// Runs a command, which is killed when the client is gone.
  case exec(Channels, start: @Sendable () async throws -> any CommandSession)
  /// Joins a container's process. `kill` of the session only detaches from it.
  case attach(Channels, start: @Sendable () async throws -> any CommandSession)
  /// - Parameter openSocket: a non-blocking TCP socket of that address family in the pod's network, not connected.
  case portForward(ports: [UInt16], openSocket: @Sendable (_ family: Int32) async throws -> Int32)
}
