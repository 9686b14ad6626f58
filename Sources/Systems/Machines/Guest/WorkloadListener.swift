import CLinux
import Glibc
import Net
import Node
import Synchronization
import System

/// The socket of the SPIFFE Workload API in a guest. The node takes its connections and answers them.
enum WorkloadListener {
  /// The directory that the guest's cells mount.
  static let directory = "/run/workload-api"
  static let path = directory + "/" + WorkloadSocket.fileName

  private static let listener = Mutex<Stream?>(nil)

  /// Creates the directory, which exists whether or not the guest has an identity.
  static func makeDirectory() throws {
    try Files.makeDirectory(directory)
    guard chmod(directory, 0o755) == 0 else { throw SystemError("chmod", directory, errno: errno) }
  }

  /// Starts listening, unless the guest does so already.
  static func open() throws {
    try makeDirectory()
    try listener.withLock { listener in
      guard listener == nil else { return }
      listener = Stream(owning: try Listener.unixSocket(at: path, mode: 0o666))
    }
  }

  static func close() {
    listener.withLock { $0 = nil }
    unlink(path)
  }

  /// Waits for the next client.
  static func accept(on loop: EventLoop) async throws -> Stream {
    while true {
      try Task.checkCancellation()
      guard let current = listener.withLock({ $0 }) else {
        throw NodeError.unavailable(feature: "the Workload API", reason: "the machine has no identity")
      }
      let client = clinux_accept(current.descriptor.raw)
      if client >= 0 { return Stream(owning: client) }
      guard client == -EAGAIN else { throw SystemError("accept", path, errno: -client) }
      _ = try await Readiness.wait(current.descriptor.raw, .readable, loop: loop)
    }
  }
}
