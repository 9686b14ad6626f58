import Apps
import Model
import Wiring

extension AppService: AppMessages {
  public func messages(
    of app: Resource, topic: String, buffered: Int
  ) async throws(APIError) -> AsyncStream<[UInt8]> {
    let bus = try bus(of: app)
    let (stream, messages) = AsyncStream.makeStream(of: [UInt8].self, bufferingPolicy: .bufferingNewest(buffered))
    guard let end = bus.subscribe(topic, from: app.metadata.name, { messages.yield($0) })
    else { throw APIError(.failedPrecondition, "apps cannot publish on the topic \(topic)") }
    messages.onTermination = { _ in end() }
    return stream
  }

  public func deliver(_ message: [UInt8], topic: String, to app: Resource) async throws(APIError) {
    try check(message)
    guard try await bus(of: app).publish(topic, message, to: app.metadata.name) else {
      throw APIError(
        .failedPrecondition, "app \(app.metadata.name) has not subscribed to \(topic), or its queue is full")
    }
  }

  public func send(command: [UInt8], timeout: Duration, to app: Resource) async throws(APIError) -> [UInt8] {
    try check(command)
    return try await installed.send(command, timeout: timeout, to: app)
  }

  private func check(_ message: [UInt8]) throws(APIError) {
    guard (1...MessageBus.messageBytesMax).contains(message.count) else {
      throw .invalid("the message", "has \(message.count) bytes", accepted: "1 to \(MessageBus.messageBytesMax)")
    }
  }

  private func bus(of app: Resource) throws(APIError) -> ConfinedApps {
    try app.requireOnNode()
    guard let runtime = installed.runtimes[app.metadata.owner] else {
      throw APIError(notInstalled: app)
    }
    return runtime
  }
}
