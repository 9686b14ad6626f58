import System
import Bytes
import Crypto
import GRPC
import Glibc
import GuestProtocol
import Hypervisors
import Net
import Synchronization

/// The node's end of the channels to a guest (guest.proto). Calls block.
final class GuestControl: Sendable {
  private let driver: any Hypervisor
  private let sockets: Sockets
  /// Kept between orders: a new connection takes an emulated guest milliseconds.
  private let channel = Mutex<Channel?>(nil)

  init(_ driver: any Hypervisor, _ sockets: Sockets) {
    self.driver = driver
    self.sockets = sockets
  }

  /// - Parameter action: `nil`: only waits for the guest.
  /// - Returns: the order's token.
  @discardableResult
  func order(_ action: Wire.Order.Action?, within time: Duration = Channel.patience) throws -> String {
    let (token, deadline) = (Hex.encode(SecureRandom.bytes(16)), ContinuousClock.now + time)
    let failure = try channel.withLock { kept in
      let channel = try kept.take().flatMap { $0.isOpen ? $0 : nil } ?? connect(.control, by: deadline)
      channel.deadline = deadline
      var order = Wire.Order(token: token, action: action)
      if case .resume(var presence) = action {
        presence.time = SystemClock.wall
        order.action = .resume(presence)
      }
      let answer = try exchange(Base64.encode(order.serialized()), token, channel)
      kept = channel
      return answer
    }
    guard failure.isEmpty else { throw MachineError("the guest says: \(failure)") }
    return token
  }

  func client(on loop: EventLoop) -> GRPCClient {
    var configuration = GRPCClientConfiguration()
    configuration.limits.receivedMessageBytes = InGuest.messageBytesMax
    // A paused guest answers no pings.
    configuration.keepaliveInterval = nil
    configuration.connect.timeout = Channel.patience
    configuration.backoffMax = .seconds(1)
    configuration.connect.openSocket = { () async throws(NetError) in
      do { return try await Thread.attempt(name: "machine") { try self.connectCalls() } } catch {
        throw .connectTimeout
      }
    }
    return GRPCClient(.address(.unix("guest")), on: loop, configuration: configuration)
  }

  private func connectCalls() throws -> Int32 {
    let token = try order(.connect(.init()))
    let calls = try connect(.calls, by: .now + Channel.patience)
    _ = try exchange(token, token, calls)
    return try calls.descriptor.duplicate().release()
  }

  private func connect(_ which: GuestChannel, by deadline: ContinuousClock.Instant) throws -> sending Channel {
    while true {
      do { return try driver.connect(which, sockets) } catch  where sockets.isAlive() && .now < deadline {
        usleep(10_000)
      }
    }
  }

  /// - Returns: the rest of the line that begins with the token.
  private func exchange(_ line: String, _ token: String, _ channel: Channel) throws -> String {
    try channel.write(Array("\n\(line)\n".utf8))
    while true {
      let answer = try channel.readLine()
      if answer.starts(with: token.utf8) { return answer.dropFirst(token.count).printable(500) }
    }
  }
}
