import CLinux
import CMachines
import Glibc
import Hypervisors
import System

/// The guest's end of a channel: a virtio-serial port, or a vsock listener where the hypervisor has no such ports.
struct Port: Sendable {
  private let raw: Int32
  private let watch: Int32
  private let isSerial = !Files.exists("/sys/module/vsock")

  init(_ channel: GuestChannel) throws {
    raw = isSerial ? try Port.openSerial(channel) : cmachines_listen_vsock(channel.rawValue)
    watch = raw < 0 ? raw : cmachines_watch_changes(raw)
    if watch < 0 { throw SystemError("open channel", "\(channel)", errno: -watch) }
  }

  /// The driver creates ports a moment after it is loaded.
  private static func openSerial(_ channel: GuestChannel) throws -> Int32 {
    for _ in 0..<3000 {
      if let name = try Files.names(in: "/dev").first(where: {
        $0.hasPrefix("vport") && $0.hasSuffix("p\(channel.rawValue)")
      }) {
        return try FileDescriptor.open("/dev/" + name, O_RDWR | O_NONBLOCK).release()
      }
      usleep(10_000)
    }
    return -ENODEV
  }

  /// The node's newest connection; `nil` after waiting for a change without one.
  func accept(milliseconds: Int32) -> Stream? {
    var newest: Stream?
    if isSerial {
      var polled = pollfd(fd: raw, events: 0, revents: 0)
      if poll(&polled, 1, 0) == 0 { newest = Stream(owning: clinux_duplicate(raw, 3)) }
    } else {
      while case let socket = clinux_accept(raw), socket >= 0 { newest = Stream(owning: socket) }
    }
    if newest == nil { cmachines_await_change(watch, milliseconds) }
    return newest
  }
}

/// Blocking calls on a descriptor that does not block. They give up when it, or `other`, is closed by its peer.
final class Stream: Sendable {
  let descriptor: FileDescriptor

  init(owning raw: Int32) { descriptor = FileDescriptor(owning: raw) }

  convenience init(connectingTo path: String) throws(SystemError) {
    self.init(owning: socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0))
    let status = clinux_connect(descriptor.raw, path)
    if status < 0 { throw SystemError("connect", path, errno: -status) }
  }

  /// What is there; empty at the end, `nil` if there is nothing yet.
  func available() -> [UInt8]? {
    var isEarly = false
    let bytes = [UInt8](unsafeUninitializedCapacity: 32_768) { buffer, count in
      let got = Glibc.read(descriptor.raw, buffer.baseAddress, buffer.count)
      isEarly = got < 0 && errno == EAGAIN
      count = max(0, got)
    }
    return isEarly ? nil : bytes
  }

  func read(while other: Stream? = nil) -> [UInt8]? {
    repeat {
      if let bytes = available() { return bytes.isEmpty ? nil : bytes }
    } while wait(for: POLLIN, other)
    return nil
  }

  func write(_ bytes: [UInt8], while other: Stream? = nil) -> Bool {
    var rest = bytes[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.write(descriptor.raw, $0.baseAddress, $0.count) }
      if count < 0, errno != EAGAIN || !wait(for: POLLOUT, other) { return false }
      rest = rest.dropFirst(max(0, count))
    }
    return true
  }

  private func wait(for event: Int32, _ other: Stream?) -> Bool {
    var polled = [
      pollfd(fd: descriptor.raw, events: Int16(event), revents: 0),
      pollfd(fd: other?.descriptor.raw ?? -1, events: 0, revents: 0),
    ]
    return poll(&polled, 2, -1) < 0 || (polled[0].revents & Int16(event) != 0 && polled[1].revents == 0)
  }
}

/// Carries one connection between the channel for calls and the guest's gRPC server.
struct Relay {
  static let server = "/run/guest/calls.sock"

  private let local: Stream
  private let thread: Thread

  init(_ port: Port, token: String) throws {
    let local = try Stream(connectingTo: Relay.server)
    self.local = local
    thread = try Thread(name: "relay", stackBytes: 256 << 10, takesSignals: false) {
      guard let node = Relay.meet(port, Array("\n\(token)\n".utf8), local),
        let back = try? Thread(
          name: "relay", stackBytes: 256 << 10, takesSignals: false,
          {
            while let bytes = local.read(), node.write(bytes, while: local) {}
          })
      else { return }
      while let bytes = node.read(while: local), local.write(bytes) {}
      shutdown(local.descriptor.raw, Int32(SHUT_RDWR))
      back.join()
    }
  }

  /// Skips what is left of earlier connections.
  private static func meet(_ port: Port, _ mark: [UInt8], _ local: Stream) -> Stream? {
    var closed = pollfd(fd: local.descriptor.raw, events: 0, revents: 0)
    while poll(&closed, 1, 0) == 0 {
      guard let node = port.accept(milliseconds: 100) else { continue }
      var last: [UInt8] = []
      while let bytes = node.read(while: local) {
        last = (last + bytes).suffix(mark.count)
        if last == mark { return node.write(mark, while: local) ? node : nil }
      }
    }
    return nil
  }

  func end() {
    shutdown(local.descriptor.raw, Int32(SHUT_RDWR))
    thread.join()
  }
}
