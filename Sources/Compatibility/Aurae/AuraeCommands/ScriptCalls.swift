import Bytes
import Client
import GRPC
import JSON
import Model
import Net
import Protobuf

/// Makes the calls of a script, so that the script needs no access to keys and sockets.
///
/// The other side is `Embedded/calls.ts`. Each request is a line of JSON with an `id` and an `operation`, and gets one
/// reply with that `id` and a `value` or an `error`; a `ping` gets none. Messages are in protobuf's wire format,
/// as Base64.
actor ScriptCalls {
  /// An opaque message. `Empty` keeps all fields as unknown fields, so they pass through unchanged.
  private typealias Message = WellKnown.Empty

  private static let requestBytesMax = 16 << 20
  private static let clientsMax = 1024
  private static let streamsMax = 1024

  private let loop: EventLoop
  /// The connected clients. A script's handle is an index into this array.
  private var clients: [(configuration: ClientConfiguration, client: GRPCClient)] = []
  private var defaultClient: Task<Int, any Error>?
  /// The open server streams, by the `id` of the request that opened them.
  private var streams: [Int64: GRPCReplies<Message>] = [:]

  init(on loop: EventLoop) { self.loop = loop }

  /// Answers requests until the script has exited, and then cancels the calls that are still open.
  func serve(_ channel: ByteStream) async {
    let (replies, outbox) = AsyncStream.makeStream(of: JSON.self)
    await withDiscardingTaskGroup { group in
      group.addTask {
        for await reply in replies {
          // A write fails only when the script has exited, which the reader notices too.
          do { try await channel.write(reply.bytes() + [UInt8(ascii: "\n")]) } catch { return }
        }
      }
      do {
        while let line = try await Self.readLine(from: channel) {
          let request = try JSON.parse(line)
          if request["operation"] == "ping" { continue }
          group.addTask { outbox.yield(await self.reply(to: request)) }
        }
      } catch is NetError {
        // The script has exited without reading a reply.
      } catch {
        Output.error("cannot read the script's call: \((error as? APIError)?.message ?? "\(error)")")
      }
      channel.abort()
      group.cancelAll()
    }
    for entry in clients { await entry.client.close() }
  }

  /// Reads the next line. Returns `nil` when the script has closed the channel.
  private static func readLine(from channel: ByteStream) async throws -> [UInt8]? {
    var line: [UInt8] = []
    while let bytes = try await channel.read() {
      if let end = bytes.firstIndex(of: UInt8(ascii: "\n")) {
        await channel.unread(Array(bytes[(end + 1)...]))
        return line + bytes[..<end]
      }
      line += bytes
      guard line.count <= requestBytesMax else {
        throw APIError.invalid("the request", "is too large", accepted: "up to \(requestBytesMax) bytes as Base64")
      }
    }
    return nil
  }

  /// Performs a request, and returns the reply with its value or its error.
  private func reply(to request: JSON) async -> JSON {
    let id = request["id"] ?? .null
    do { return ["id": id, "value": try await perform(request)] } catch let error as GRPCError {
      return ["id": id, "error": .string(error.message), "code": .integer(Int64(error.code.rawValue))]
    } catch {
      return ["id": id, "error": .string((error as? APIError)?.message ?? "\(error)")]
    }
  }

  /// Runs the operation that a request names, and returns the `value` of the reply.
  private func perform(_ request: JSON) async throws -> JSON {
    switch request["operation"].text {
    case "connect": return .integer(Int64(try await connect(request["options"] ?? [:])))
    case "call":
      let response: Message = try await client(request["client"]).unary(request["path"].text, message(of: request))
      return .string(Base64.encode(response.serialized()))
    case "open": return .integer(try await open(request))
    case "next": return try await next(request["stream"].whole)
    case "cancel":
      streams.removeValue(forKey: request["stream"].whole)?.cancel()
      return .null
    default: throw APIError.invalid("operation", "is unknown", accepted: "connect, call, open, next, cancel")
    }
  }

  /// Decodes the protobuf message that a request carries.
  private func message(of request: JSON) throws -> Message {
    try Message(serialized: Base64.decode(request["message"].text))
  }

  // MARK: Clients

  /// Connects to a server and returns the client's handle. As in Aurae, an unreachable server is an error here, not at
  /// the first call.
  private func connect(_ options: JSON) async throws -> Int {
    let configuration = try ClientConfiguration(options: options)
    let client = try configuration.client(on: loop)
    do {
      let _: Message = try await client.unary("/grpc.health.v1.Health/Check", Message())
    } catch {
      await client.close()
      throw GRPCError(error.code, "cannot connect to \(configuration.address): \(error.message)")
    }
    // Scripts cannot close a client, so equal ones share a handle.
    if let existing = clients.firstIndex(where: { $0.configuration == configuration }) {
      clients[existing].client = client
      return existing
    }
    guard clients.count < Self.clientsMax else {
      throw APIError.invalid("createClient", "has too many configurations", accepted: "up to \(Self.clientsMax)")
    }
    clients.append((configuration, client))
    return clients.count - 1
  }

  /// Returns the client for a handle. Without a handle, it returns the default client, which connects on first use.
  private func client(_ handle: JSON?) async throws -> GRPCClient {
    guard let handle, !handle.isNull else {
      let connecting = defaultClient ?? Task { try await connect([:]) }
      defaultClient = connecting
      do {
        let index = try await connecting.value
        return clients[index].client
      } catch {
        defaultClient = nil
        throw error
      }
    }
    guard let index = handle.integerValue.map(Int.init), clients.indices.contains(index) else {
      throw APIError.invalid(
        "client", "is \(handle.text().prefix(80))", accepted: "the result of `await createClient()`, or none")
    }
    return clients[index].client
  }

  // MARK: Streams

  /// Opens a server stream and returns its ID. It waits until the server has accepted the call, so that the script
  /// misses no event that it causes afterwards.
  private func open(_ request: JSON) async throws -> Int64 {
    let client = try await client(request["client"])
    guard streams.count < Self.streamsMax else {
      throw APIError.invalid("the script", "has too many open streams", accepted: "up to \(Self.streamsMax)")
    }
    let id = request["id"].whole
    let replies: GRPCReplies<Message> = try await client.serverStreaming(request["path"].text, message(of: request))
    streams[id] = replies
    do { _ = try await replies.initialMetadata } catch {
      streams[id] = nil
      throw error
    }
    return id
  }

  /// Returns the next response of a stream in Base64, or `null` at the end of the stream.
  private func next(_ id: Int64) async throws -> JSON {
    guard let response = try await streams[id]?.next() else { return .null }
    return .string(Base64.encode(response.serialized()))
  }
}
