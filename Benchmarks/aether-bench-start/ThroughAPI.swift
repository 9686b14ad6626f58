import BenchDaemon
import BenchReport
import Glibc
import HTTPClient
import Net
import WebSocket

/// The full path through the API: applies a cell with a process to a separate daemon, while a watcher waits for it to
/// run.
struct ThroughAPI {
  private let daemon: BenchDaemon
  private let user: BenchUser
  private let group: EventLoopGroup
  private let watcher: WebSocket

  /// Starts `aetherd` with its files below `directory`.
  init(_ directory: String) async throws {
    daemon = try await BenchDaemon(directory, settings: "rate: {requestsPerSecond: 100000, burst: 100000}\n")
    // The cells have a root file system of their own, which only administrators may choose.
    user = try await daemon.user("bench", isAdministrator: true)
    group = try EventLoopGroup(count: 1)
    var tls = TLSConfiguration()
    tls.trustRoots = .file(daemon.authority)
    tls.alpn = ["http/1.1"]
    var options = ConnectOptions()
    options.tls = try TLSContext(client: tls)
    watcher = try await WebSocket.connect(
      to: .address(.loopback(port: daemon.port)), host: daemon.address, target: "/v1/watch?kinds=processes",
      headers: ["authorization": "Bearer \(user.token)"], on: group.next(), options: options)
  }

  /// Wall time in milliseconds from each request to the event with phase `Running`.
  func measure(runs: Int, root: String) async throws -> Samples {
    var samples = Samples()
    var events = watcher.makeAsyncIterator()
    for run in 0..<(runs + 3) {
      let name = "bench-\(run)"
      let body =
        #"[{"kind":"Cell","metadata":{"name":"\#(name)"},"spec":{"root":{"path":"\#(root)"},"limits":{"memory":"256Mi","processes":64}}},"#
        + #"{"kind":"Process","metadata":{"name":"\#(name)/sleep"},"spec":{"command":["/bin/sleep"]}}]"#
      let watch = Stopwatch()
      try await user.send("POST", "/v1/apply", body)
      while let message = try await events.next() {
        guard case .text(let text) = message, text.contains(#""Running""#), text.contains("\"\(name)/sleep\"") else {
          continue
        }
        break
      }
      // The first runs warm up caches.
      if run >= 3 { samples.append(watch.seconds * 1000) }
      try await user.send("DELETE", "/v1/cells/\(name)")
      for _ in 0..<200 {
        if try await daemon.client.fetch(user.request("GET", "/v1/cells/\(name)")).status == 404 { break }
        usleep(10_000)
      }
    }
    return samples
  }

  /// Milliseconds for an upload of `count` bytes in one request over HTTPS until they are on disk; and for writing and
  /// syncing them to a file in `directory` without a network.
  func uploads(of count: Int, runs: Int, directory: String) async throws -> (ours: Samples, written: Samples) {
    var ours = Samples()
    var written = Samples()
    var bytes = [UInt8](repeating: 0, count: count)
    for run in 0..<(runs + 1) {
      // Different bytes each time: identical ones would not be stored again.
      for index in stride(from: 0, to: count, by: 64) { bytes[index] = UInt8(truncatingIfNeeded: run &* 31 &+ index) }
      var watch = Stopwatch()
      let path = "\(directory)/upload-\(run)"
      let file = open(path, O_CREAT | O_WRONLY | O_TRUNC, 0o600)
      var done = 0
      while file >= 0, done < count {
        let step = bytes.withUnsafeBytes { write(file, $0.baseAddress.map { $0 + done }, min(count - done, 256 << 10)) }
        if step <= 0 { break }
        done += step
      }
      guard done == count, fsync(file) == 0 else { throw Command.Failure(description: "\(path) cannot be written") }
      close(file)
      unlink(path)
      if run > 0 { written.append(watch.seconds * 1000) }
      watch = Stopwatch()
      var upload = user.request("POST", "/v1/app-artifacts")
      upload.headers = ["authorization": "Bearer \(user.token)", "content-type": "application/octet-stream"]
      upload.body = .bytes(bytes)
      let answer = try await daemon.client.fetch(upload)
      guard answer.isSuccess else { throw Command.Failure(description: answer.text) }
      if run > 0 { ours.append(watch.seconds * 1000) }
    }
    return (ours, written)
  }

  func stop() async {
    await watcher.close()
    daemon.stop()
    group.shutdown()
  }
}
