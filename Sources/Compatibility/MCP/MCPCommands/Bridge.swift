import Client
import Glibc
import HTTPClient
import JSON
import JSONRPC
import Model
import Synchronization
import System

/// Carries messages between the standard streams and the daemon, each request in an HTTP request of its own. The daemon
/// keeps no session, so there is nothing to restore after its restart.
actor Bridge {
  /// What the daemon takes in one request.
  private static let messageBytesMax = 4 << 20
  private static let openRequestsMax = 256
  private static let output = Mutex(())

  private let endpoint: Endpoint
  /// What `initialize` has agreed on.
  private var revision: String?
  private var open: [Int: (id: JSON?, isEndless: Bool, task: Task<Void, Never>)] = [:]
  private var requestCount = 0

  init(_ endpoint: Endpoint) { self.endpoint = endpoint }

  /// Returns when the input has ended and its requests are answered.
  func run() async throws {
    try Thread.start(name: "mcp-client") { Bridge.exitWithClient() }
    var input = InputLines(bytesMax: Bridge.messageBytesMax)
    while let lines = await input.next() { for line in lines { await take(line) } }
    for request in open.values where request.isEndless { request.task.cancel() }
    for request in open.values { await request.task.value }
  }

  private func take(_ line: [UInt8]) async {
    guard line.count <= Bridge.messageBytesMax else {
      return await fail(.null, .invalidRequest, "the message is longer than 4 MiB")
    }
    let message: JSON
    do { message = try JSON.parse(line) } catch {
      return await fail(.null, .parse, "the message is not JSON: \(error)")
    }
    // What is not a valid message is for the daemon to refuse.
    switch try? RPCMessage(json: message) {
    case .notification("notifications/cancelled", let parameters):
      // Closing the response cancels a request in every revision.
      for request in open.values where request.id == parameters["requestId"] ?? .null { request.task.cancel() }
    // The daemon asks nothing, and has no use for other notifications.
    case .notification, .result, .failure: break
    case .request, nil:
      guard open.count < Bridge.openRequestsMax else {
        return await fail(message["id"] ?? .null, .internal, "\(open.count) requests are open already")
      }
      requestCount += 1
      let task = Task { [requestCount] in
        await forward(message)
        open[requestCount] = nil
      }
      open[requestCount] = (message["id"], message["method"] == "subscriptions/listen", task)
    }
  }

  private func forward(_ message: JSON) async {
    let id = RPCMessage.id(of: message)
    let isAnswered = Atomic(false)
    var problem = "the daemon has ended the response"
    do {
      try await endpoint.post(message, revision: revision) { @Sendable reply in
        guard reply["method"] == .none, reply.objectValue != nil else { return await Bridge.write(reply) }
        isAnswered.store(true, ordering: .relaxed)
        if message["method"] == "initialize" { await self.agree(on: reply["result"]?["protocolVersion"]?.stringValue) }
        // The gateway refuses a request before it has read the id.
        await Bridge.write(reply.with(["id": id]))
      }
      if message.arrayValue != nil { return }
    } catch let error as APIError { problem = error.message } catch {
      problem = "the connection to the daemon is lost, and the request may have taken effect: \(error)"
    }
    guard !isAnswered.load(ordering: .relaxed), !Task.isCancelled else { return }
    Output.error(problem)
    for id in message.arrayValue?.compactMap({ $0["id"] }) ?? [id] { await fail(id, .internal, problem) }
  }

  private func agree(on revision: String?) { self.revision = revision }

  private func fail(_ id: JSON, _ code: RPCError.Code, _ message: String) async {
    await Bridge.write(RPCMessage.failure(id: id, RPCError(code, message)).json)
  }

  /// On a thread of its own, so that a client that does not read can still write.
  private static func write(_ message: JSON) async {
    await Thread.run(name: "mcp-output") {
      output.withLock { _ in
        do { try Output.write(message.bytes() + [10]) } catch { exitProcess(OutputFailure.readerGoneStatus) }
      }
    }
  }

  /// Nobody would read the answers, and the end of the process cancels the requests. A pipe reports that as an error,
  /// and the socket of a client on Node.js as a hang-up.
  private static func exitWithClient() {
    var output = pollfd(fd: STDOUT_FILENO, events: 0, revents: 0)
    while poll(&output, 1, -1) < 0, errno == EINTR {}
    if output.revents & Int16(POLLERR | POLLHUP) != 0 { exitProcess(OutputFailure.readerGoneStatus) }
  }
}
