import Deadlines
import Foundation
import PythonPeer
import Testing

/// A TCP port of loopback that nobody uses, below those that the system gives to clients.
func freePort() -> UInt16 {
  while true {
    let port = UInt16.random(in: 20_000..<32_000)
    let socket = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    defer { close(socket) }
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
    let isFree = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
    if isFree { return port }
  }
}

/// Docker's registry, with its files in a temporary folder.
final class RegistryServer: @unchecked Sendable {
  // Unchecked: one test uses it, on one thread at a time.
  let host: String
  private let scratch = Scratch()
  private let process = Process()
  private var returnedCount = 0

  /// - Parameters:
  ///   - auth: the section `auth` of its configuration, as JSON.
  ///   - tls: the section `http.tls`.
  init(auth: String? = nil, tls: String? = nil) throws {
    let port = freePort()
    host = "127.0.0.1:\(port)"
    let configuration = """
      {"version": 0.1, "log": {"level": "error"}, "storage": {"filesystem": {"rootdirectory": "\(scratch("data"))"}},
       "http": {"addr": "\(host)"\(tls.map { ", \"tls\": \($0)" } ?? "")}\(auth.map { ", \"auth\": \($0)" } ?? "")}
      """
    let file = try scratch.write("config.yml", Array(configuration.utf8))
    _ = try scratch.write("log", [])
    process.executableURL = URL(fileURLWithPath: "/usr/bin/docker-registry")
    process.arguments = ["serve", file]
    process.standardOutput = FileHandle(forWritingAtPath: scratch("log"))
    process.standardError = FileHandle.nullDevice
    try process.run()
    let deadline = TestDeadline()
    while !deadline.hasPassed {
      if (try? shell("exec 3<>/dev/tcp/127.0.0.1/\(port)")) != nil { return }
      usleep(20_000)
    }
    throw ToolFailure(description: "docker-registry does not start")
  }

  deinit {
    process.terminate()
    process.waitUntilExit()
  }

  /// The requests since the last call: method, path and status.
  ///
  /// - Parameter blobs: how many different blobs to wait for, since a large one is logged after the client has it.
  func requests(blobs: Int = 0) throws -> [String] {
    var new: [String] = []
    let deadline = TestDeadline()
    while !deadline.hasPassed {
      new = Array(try allRequests().dropFirst(returnedCount))
      if Set(new).count(where: { $0.contains("blobs") }) >= blobs { break }
      usleep(20_000)
    }
    returnedCount += new.count
    return new
  }

  private func allRequests() throws -> [String] {
    let log = try String(contentsOfFile: scratch("log"), encoding: .utf8)
    return log.split(separator: "\n").filter { $0.contains("HTTP/1.1\"") }.map { line in
      let words = line.split(separator: "\"", omittingEmptySubsequences: false)
      return words[1].replacing(" HTTP/1.1", with: "") + " " + (words[2].split(separator: " ").first ?? "")
    }
  }
}

/// A server of the test that answers as it is told, for what a good registry never does.
final class ScriptedServer: Sendable {
  let host: String
  private let peer: PythonPeer

  /// One answer; a path with several gives them in turn, and the last one for ever.
  struct Answer: Encodable {
    var path: String
    var status = 200
    var headers: [String: String] = [:]
    var body = Data()
    /// Closes the connection after so many bytes of the body.
    var cut: Int?
  }

  /// - Parameter answers: also for queries after the path. Others get 404.
  init(port: UInt16 = freePort(), _ answers: [Answer]) throws {
    host = "127.0.0.1:\(port)"
    let json = String(decoding: try JSONEncoder().encode(answers), as: UTF8.self)
    peer = try PythonPeer(Self.program, ["\(port)"])
    try peer.write(json + "\n")
    _ = try peer.readLine()
  }

  deinit { peer.stop() }

  /// The next request: method, path, the headers `Authorization` and `Range`, or `-`.
  func request() throws -> String { try peer.readLine() }

  private static let program = """
    import base64, http.server, json, sys
    answers = {}
    for a in json.loads(sys.stdin.readline()): answers.setdefault(a['path'], []).append(a)
    class Handler(http.server.BaseHTTPRequestHandler):
      protocol_version = 'HTTP/1.1'
      def do_GET(self):
        print(self.command, self.path, self.headers.get('Authorization', '-').replace(' ', '_'), self.headers.get('Range', '-'), flush=True)
        path = self.path.split('?')[0]
        known = answers.get(path)
        a = {'status': 404, 'headers': {}, 'body': ''} if not known else known.pop(0) if len(known) > 1 else known[0]
        body = base64.b64decode(a['body'])
        start = 0
        part = self.headers.get('Range')
        if part and a['status'] == 200 and 'no-ranges' not in a['headers']: start = int(part[len('bytes='):].split('-')[0])
        self.send_response(206 if start else a['status'])
        if start: self.send_header('Content-Range', 'bytes %d-%d/%d' % (start, len(body) - 1, len(body)))
        for name, value in a['headers'].items(): self.send_header(name, value)
        self.send_header('Content-Length', str(len(body) - start))
        self.end_headers()
        end = a.get('cut')
        if end is not None: self.close_connection = True
        if self.command == 'GET': self.wfile.write(body[start:end])
      do_HEAD = do_GET
      def log_message(self, *words): pass
    server = http.server.ThreadingHTTPServer(('127.0.0.1', int(sys.argv[1])), Handler)
    print('ready', flush=True)
    server.serve_forever()
    """
}
