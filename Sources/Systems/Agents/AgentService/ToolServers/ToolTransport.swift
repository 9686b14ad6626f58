import HTTP
import JSON
import JSONRPC
import Model

/// Carries messages to one MCP server. Every call ends soon after its task is cancelled.
protocol ToolTransport: Actor {
  func open() async throws
  /// - Parameter headers: for transports that have any.
  /// - Throws: `RPCError` if that is the server's answer.
  func request(_ id: Int64, _ method: String, _ parameters: JSON, headers: HTTPHeaders) async throws -> JSON
  func notify(_ method: String, _ parameters: JSON, headers: HTTPHeaders) async throws
  /// Leaves nothing, whatever state it is in.
  func close() async
}

/// The server was gone before it got the request, so that can be repeated.
struct ServerGone: Error, CustomStringConvertible {
  var description: String
}

/// What a server sends, without I/O.
enum ServerMessages {
  static let bytesMax = 8 << 20
  static let tooLarge = APIError(.unavailable, "it has sent a message of more than \(bytesMax >> 20) MiB")

  /// - Returns: none if it is something else. Revision 2025-03-26 has batches.
  static func parse(_ bytes: [UInt8]) -> [RPCMessage] {
    // What a server has printed without a line break precedes its next message.
    guard let start = bytes.prefix(4096).firstIndex(of: UInt8(ascii: "{")),
      let json = (try? JSON.parse(bytes)) ?? (try? JSON.parse(Array(bytes[start...])))
    else { return [] }
    return (json.arrayValue ?? [json]).compactMap { try? RPCMessage(json: $0) }
  }
}

extension RPCMessage {
  /// The number of the request that it answers, and how. Some servers turn the number into a string.
  var outcome: (id: Int64?, result: Result<JSON, RPCError>)? {
    switch self {
    case .result(let id, let result): (id.integerValue ?? id.stringValue.flatMap { Int64($0) }, .success(result))
    case .failure(let id, let error): (id.integerValue ?? id.stringValue.flatMap { Int64($0) }, .failure(error))
    default: nil
    }
  }

  /// Deals with what a server sends of its own accord.
  ///
  /// - Returns: the answer, if it needs one.
  func handle(with log: ToolServerLog) -> RPCMessage? {
    switch self {
    case .request(let id, "ping", _): return .result(id: id, [:])
    case .request(let id, "roots/list", _): return .result(id: id, ["roots": []])
    case .request(let id, let method, _):
      return .failure(id: id, RPCError(.unknownMethod, "agents do not support \(method.prefix(80))"))
    case .notification("notifications/message", let parameters):
      let data = parameters["data"] ?? ""
      log.add(output: data.stringValue.map { Array($0.utf8) } ?? data.bytes())
    case .failure(.null, let error): log.add(output: Array(error.description.utf8), note: "error: ")
    default: break
    }
    return nil
  }
}

/// Reads server-sent events (WHATWG HTML, section 9.2), and what is needed to resume them.
struct ResumableEvents {
  private var lines = LineSplitter(bytesMax: ServerMessages.bytesMax)
  private var data: [UInt8] = []
  private var id: String?
  private(set) var lastID: String?
  private(set) var retry = Duration.seconds(1)

  /// - Returns: the data of the events that the piece completes.
  mutating func add(_ piece: [UInt8]) throws(APIError) -> [[UInt8]] {
    var events: [[UInt8]] = []
    for line in lines.add(piece) {
      guard line.count + data.count <= ServerMessages.bytesMax else { throw ServerMessages.tooLarge }
      let name = line.prefix(6).prefix { $0 != UInt8(ascii: ":") }
      let value = line.dropFirst(name.count + 1).trimmingPrefix([32])
      switch String(decoding: name, as: UTF8.self) {
      case "data": data += (data.isEmpty ? [] : [10]) + value
      case "id": id = String(decoding: value.prefix(1024), as: UTF8.self)
      case "retry":
        retry = UInt16(String(decoding: value.prefix(6), as: UTF8.self)).map { .milliseconds(max($0, 100)) } ?? retry
      case "" where line.isEmpty:
        lastID = id
        if !data.isEmpty { events.append(exchange(&data, with: [])) }
      default: break
      }
    }
    return events
  }

  /// An event that the end of a stream has torn is sent again.
  mutating func restart() { (lines, data, id) = (LineSplitter(bytesMax: ServerMessages.bytesMax), [], lastID) }
}

/// Keeps the work that a server's output makes for the daemon to a quarter of a core.
struct WorkShare {
  private var debt = Duration.zero

  /// - Parameter begin: of the work that has just been done.
  mutating func pause(since begin: ContinuousClock.Instant) async throws {
    debt += ContinuousClock.now - begin
    if debt > .milliseconds(20) { try await Task.sleep(for: min(exchange(&debt, with: .zero) * 3, .seconds(3))) }
  }
}
