import Client
import Crypto
import DeviceRuntime
import Flash
import Glibc
import Model
import System

/// A board in QEMU, whose flash is a file.
struct EmulatedBoard: Sendable {
  /// How QEMU's user network names the loopback interface of this machine.
  static let hostAddress = "10.0.2.2"
  private static let program = "qemu-system-arm"
  /// The size and the address of the PSRAM that stands in for flash.
  private static let (fileSize, flashAddress) = (16 << 20, "0x21000000")

  let name: String
  let folder: String
  /// The daemon's socket for serial lines, as options of a QEMU character device.
  var serialSocket: String?
  /// `ADDRESS:PORT` on loopback.
  var management: String?
  /// The address of this host that leads to its port 8080.
  var http: String?

  var flashPath: String { "\(folder)/flash.bin" }

  static func requireEmulator() throws(APIError) {
    let folders = (getenv("PATH").map { String(cString: $0) } ?? "").split(separator: ":")
    guard folders.contains(where: { access("\($0)/\(program)", X_OK) == 0 }) else {
      throw APIError(.unavailable, "the program \(program) is not installed (package qemu-system-arm)")
    }
  }

  /// Keeps other emulators away from the flash until this program ends.
  func claim() throws {
    try Files.makeDirectories(folder, mode: 0o700)
    let lock = try FileDescriptor.directory(folder)
    guard flock(lock.raw, LOCK_EX | LOCK_NB) == 0 else {
      throw APIError(.conflict, "\(name) is already running; choose other names with --name")
    }
    _ = lock.release()
  }

  /// Writes the file. The seed is renewed each time, so that copies of a file do not repeat each other's random numbers.
  ///
  /// - Parameter settings: `nil` removes one.
  func provision(_ flash: FlashContent, settings: [String: String?]) throws {
    try FlashStorage(flash, flash.layout.storage).settings.change(
      settings.map { (name: Array($0.key.utf8), value: $0.value.map { Array($0.utf8) }) })
    try StoredSeed(flash, flash.layout).add(SecureRandom.bytes(32))
    try Files.replace(flashPath, with: flash.bytes, mode: 0o600, durable: true)
    guard truncate(flashPath, Self.fileSize) == 0 else { throw SystemError("extend", flashPath, errno: errno) }
  }

  /// Blocks while the board runs. A QEMU that is killed is a power cut, and a lockup of the processor, at which QEMU
  /// aborts, a reset: the board starts again.
  ///
  /// - Returns: what QEMU has said, if it ends by itself.
  func run(started: (_ pid: pid_t, _ console: String) -> Void) throws -> String {
    while true {
      let (pid, output) = try startQEMU()
      defer { fclose(output) }
      var (said, line) = ("", [CChar](repeating: 0, count: 1024))
      while fgets(&line, Int32(line.count), output) != nil || errno == EINTR && feof(output) == 0 {
        let text = String(decoding: line.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
        if let console = text.split(separator: " ").first(where: { $0.hasPrefix("/dev/pts/") }) {
          started(pid, String(console))
        } else {
          said = String((said + text).prefix(1000))
        }
      }
      var status: Int32 = 0
      while waitpid(pid, &status, 0) < 0, errno == EINTR {}
      let isLockedUp = said.contains("Lockup")
      if isLockedUp { sleep(1) }
      guard status & 0x7F == SIGKILL || isLockedUp else { return said.split(separator: "\n").joined(separator: "; ") }
    }
  }

  /// Commas separate the options of QEMU.
  static func escaped(_ value: String) -> String {
    value.split(separator: ",", omittingEmptySubsequences: false).joined(separator: ",,")
  }

  private var arguments: [String] {
    [
      Self.program, "-name", name, "-display", "none", "-monitor", "none", "-machine",
      "mps2-an386,memory-backend=flash",
      "-object", "memory-backend-file,id=flash,size=\(Self.fileSize),share=on,mem-path=\(Self.escaped(flashPath))",
      "-global", "armv7m.init-nsvtor=\(Self.flashAddress)",
      "-nic",
      "user,model=lan9118,ipv6=off" + (management.map { ",hostfwd=udp:\($0)-:1337" } ?? "")
        + (http.map { ",hostfwd=tcp:\($0)-:8080" } ?? ""),
      "-serial", "pty", "-chardev", serialSocket.map { "socket,id=link,reconnect=1,\($0)" } ?? "null,id=link",
      "-serial", "chardev:link",
    ]
  }

  /// The kernel kills QEMU when the calling thread ends, however this program does.
  private func startQEMU() throws(SystemError) -> (pid: pid_t, output: UnsafeMutablePointer<FILE>) {
    var ends: [Int32] = [0, 0]
    guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &ends) == 0,
      let output = fdopen(ends[0], "r")
    else { throw SystemError("socketpair", errno: errno) }
    defer { close(ends[1]) }
    do {
      let words = ["setpriv", "--pdeathsig", "KILL"] + arguments
      return (try spawn(words, streams: [ends[1], ends[1], ends[1]], hasOwnGroup: true), output)
    } catch {
      fclose(output)
      throw error
    }
  }
}
