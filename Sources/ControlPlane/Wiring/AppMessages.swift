import Model

/// The topics and commands of the node's apps, for other systems. Callers check access rules.
public protocol AppMessages: Sendable {
  /// What an app publishes on a topic from now on. Of more than `buffered` unread messages the oldest are dropped.
  func messages(of app: Resource, topic: String, buffered: Int) async throws(APIError) -> AsyncStream<[UInt8]>
  /// Delivers a message to this app alone.
  ///
  /// - Throws: `failedPrecondition` unless the app has subscribed and has room for it.
  func deliver(_ message: [UInt8], topic: String, to app: Resource) async throws(APIError)
  /// - Returns: the app's answer.
  func send(command: [UInt8], timeout: Duration, to app: Resource) async throws(APIError) -> [UInt8]
}
