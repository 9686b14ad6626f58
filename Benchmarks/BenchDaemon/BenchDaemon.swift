import BenchReport
import Glibc
import HTTP
import HTTPClient
import JSON

/// A separate `aetherd` from the folder of the benchmark's own program, and a client of it.
public final class BenchDaemon {
  public private(set) var process: RunningCommand
  public let client: HTTPClient
  public let address: String
  public let port: UInt16
  /// The certificate of its authority.
  public let authority: String
  /// The folder of the built programs.
  public let programs: String
  /// The command line program as its administrator.
  public let aether: [String]
  private let arguments: [String]

  /// - Parameters:
  ///   - directory: gets its files, in a folder `daemon`.
  ///   - settings: its configuration file.
  public init(_ directory: String, settings: String = "") async throws {
    var path = [CChar](repeating: 0, count: 4096)
    let length = max(0, readlink("/proc/self/exe", &path, path.count - 1))
    let program = String(decoding: path[..<length].map { UInt8(bitPattern: $0) }, as: UTF8.self)
    programs = String(program[..<(program.lastIndex(of: "/") ?? program.startIndex)])
    let root = directory + "/daemon"
    aether = [programs + "/aether", "--server", "unix://\(root)/run/aetherd.sock"]
    port = UInt16.random(in: 20_000..<32_000)
    address = "127.0.0.1:\(port)"
    authority = root + "/pki/bundle.pem"
    var arguments = [
      "\(programs)/aetherd", "run", "--root", root, "--dev-issuer", "--on-exit", "stop", "--listen", address,
    ]
    if !settings.isEmpty {
      let file = directory + "/aetherd.yaml"
      guard let stream = fopen(file, "w"), fputs(settings, stream) >= 0, fclose(stream) == 0 else {
        throw Command.Failure(description: "\(file) cannot be written")
      }
      arguments += ["--config", file]
    }
    self.arguments = arguments
    process = try Command(arguments).start()
    for _ in 0..<400 where access(authority, R_OK) != 0 { usleep(50_000) }
    client = try HTTPClient(
      options: HTTPClient.Options(tls: HTTPClient.TLS(authority: .file(authority)), totalTimeout: .seconds(120)))
    try await ready()
  }

  private func ready() async throws {
    for _ in 0..<6000 {
      if (try? await client.fetch(HTTPClient.Request("GET", "https://\(address)/readyz")))?.isSuccess == true {
        return
      }
      usleep(10_000)
    }
    throw Command.Failure(description: "aetherd on \(address) does not answer")
  }

  /// Ends it in the ordinary way, and starts it again with the same state.
  ///
  /// - Returns: seconds until it had ended, and until it answered again.
  public func restart() async throws -> (stop: Double, start: Double) {
    var watch = Stopwatch()
    process.stop()
    let stop = watch.seconds
    watch = Stopwatch()
    process = try Command(arguments).start()
    try await ready()
    return (stop, watch.seconds)
  }

  public func stop() {
    client.close()
    process.stop()
  }

  public func user(_ name: String, isAdministrator: Bool = false) async throws -> BenchUser {
    let answer = try await client.fetch(
      HTTPClient.Request(
        "POST", "https://\(address)/v1/dev/token", headers: ["content-type": "application/json"],
        body: .bytes(JSON.object(["user": .string(name), "roles": isAdministrator ? ["admin"] : []]).bytes())))
    guard let token = try JSON.parse(answer.text)["token"]?.stringValue else {
      throw Command.Failure(description: "aetherd on \(address) returned no token: \(answer.text)")
    }
    return BenchUser(client: client, address: address, token: token)
  }
}

/// Sends requests with a user's token.
public struct BenchUser: Sendable {
  let client: HTTPClient
  let address: String
  public let token: String

  public func request(_ method: String, _ path: String, _ body: String? = nil) -> HTTPClient.Request {
    HTTPClient.Request(
      method, "https://\(address)\(path)",
      headers: ["authorization": "Bearer \(token)", "content-type": "application/json"],
      body: body.map { .bytes(Array($0.utf8)) } ?? .none)
  }

  /// - Throws: unless the request succeeds.
  @discardableResult
  public func send(_ method: String, _ path: String, _ body: String? = nil) async throws -> String {
    let answer = try await client.fetch(request(method, path, body))
    guard answer.isSuccess else { throw Command.Failure(description: "\(method) \(path): \(answer.text)") }
    return answer.text
  }
}
