import Glibc
import Linux
import Net
import Node
import System

/// A connection to a Unix socket in the place of a command: what is written is sent, what is received is its output.
struct SocketSession: CommandSession {
  private let stream: Stream
  private let writer: StreamWriter
  private let loop: EventLoop

  init(_ path: String, loop: EventLoop) throws { try self.init(over: Stream(connectingTo: path), loop: loop) }

  init(over stream: Stream, loop: EventLoop) throws {
    self.stream = stream
    writer = StreamWriter(owning: try stream.descriptor.duplicate().release(), loop: loop)
    self.loop = loop
  }

  func read() async -> ExecSession.Output? {
    repeat {
      if let bytes = stream.available() { return bytes.isEmpty ? nil : .output(bytes) }
    } while (try? await Readiness.wait(stream.descriptor.raw, .readable, loop: loop))?.isEmpty == false
    return nil
  }

  func write(_ bytes: [UInt8]) async throws(NodeError) { try await writer.write(bytes) }
  func closeInput() { shutdown(stream.descriptor.raw, Int32(SHUT_WR)) }
  func resize(_ size: ProcessConfiguration.Terminal) throws(NodeError) { throw .notRunning("terminal") }
  func signal(_ signal: PosixSignal) { kill() }
  func kill() { shutdown(stream.descriptor.raw, Int32(SHUT_RDWR)) }
  func waitForExit() -> ExitReason { .code(0) }
}
