import CLinux
import Glibc
import Hypervisors
import JSON
import System
import Testing

func withDirectory(_ body: (String) throws -> Void) throws {
  let path = "/tmp/aether-hypervisor-\(UInt64.random(in: 0 ... .max))"
  try Files.makeDirectories(path)
  defer { try? Files.removeTree(path) }
  try body(path)
}

/// Serves one connection after the other on a Unix socket while `body` runs.
func withServer(_ name: String, serve: @escaping @Sendable (Channel) throws -> Void, _ body: (Sockets) throws -> Void)
  throws
{
  try withDirectory { directory in
    let listener = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
    defer { close(listener) }
    try #require(clinux_bind(listener, "\(directory)/\(name)") == 0 && listen(listener, 8) == 0)
    let thread = try Thread(name: "stand-in", takesSignals: false) {
      while case let peer = clinux_accept(listener), peer >= 0 { try? serve(Channel(owning: peer)) }
    }
    defer {
      shutdown(listener, Int32(SHUT_RDWR))
      thread.join()
    }
    // The socket is listening already, so there is nothing to wait for.
    try body(Sockets(directory: directory) { false })
  }
}

/// Sends `answer` and the end of the stream, whatever is asked.
func withServer(_ name: String, answer: some Sequence<UInt8>, _ body: (Sockets) throws -> Void) throws {
  let bytes = Array(answer)
  let serve: @Sendable (Channel) throws -> Void = { channel in
    try channel.write(bytes)
    shutdown(channel.descriptor.raw, Int32(SHUT_WR))
    while true { _ = try channel.read(upTo: 4096) }
  }
  try withServer(name, serve: serve, body)
}

/// Like both programs: no reason phrase, and no length with 204.
func response(_ status: Int, _ body: String = "") -> [UInt8] {
  let length = status == 204 ? "" : "Content-Length: \(body.utf8.count)\r\n"
  return Array("HTTP/1.1 \(status) \r\nConnection: keep-alive\r\n\(length)\r\n\(body)".utf8)
}

extension Channel {
  func readText() throws -> String { String(decoding: try readLine(), as: UTF8.self) }

  func readRequest() throws -> (call: String, body: JSON) {
    let words = try readText().split(separator: " ")
    var fields: [Substring: Substring] = [:]
    while case let field = try readText().dropLast().split(separator: ": "), field.count == 2 {
      fields[field[0]] = field[1]
    }
    let length = fields["Content-Length"].flatMap { Int($0) } ?? 0
    guard words.count == 3, words[2] == "HTTP/1.1\r", length == 0 || fields["Content-Type"] == "application/json" else {
      throw MachineError("bad request")
    }
    var body: [UInt8] = []
    while body.count < length { body += try read(upTo: length - body.count) }
    return ("\(words[0]) \(words[1])", body.isEmpty ? .null : try JSON.parse(body))
  }
}

extension Hardware {
  static var large: Hardware {
    var hardware = Hardware(
      memoryBytes: 12 << 30, cpuCount: 2, kernel: "/machine/kernel", tap: "tap0", hardwareAddress: "02:ae:00:00:00:02")
    hardware.initrd = "/machine/initrd"
    hardware.kernelArguments = ["console=ttyS0", "quiet"]
    hardware.disks = [Disk("/machine/root", isReadOnly: true), Disk("/machine/disk", isReadOnly: false)]
    return hardware
  }

  static var foreign: Hardware {
    var hardware = large
    hardware.isForeign = true
    hardware.initrd = nil
    hardware.kernelArguments = ["console=hvc0 root=/dev/vda"]
    return hardware
  }
}
