import HTTPClient
import Model

extension KubernetesClient {
  /// The output of a container in pieces, which need not end at lines. Releasing it closes the connection.
  /// - Parameters:
  ///   - since: the server rounds it down to seconds.
  ///   - timestamps: each line starts with its time in RFC 3339 and a space.
  ///   - previous: of the container's run before this one.
  public func logs(
    pod: String, container: String? = nil, follow: Bool = false, tailLines: Int? = nil, since: Timestamp? = nil,
    timestamps: Bool = false, previous: Bool = false
  ) async throws(KubernetesError) -> HTTPClient.ResponseBody {
    let query: Query = [
      ("container", container), ("follow", flag(follow)), ("tailLines", tailLines.map { "\($0)" }),
      ("sinceTime", since?.description), ("timestamps", flag(timestamps)), ("previous", flag(previous)),
    ]
    return try await transport.send("GET", path(pod, "log"), query, within: follow ? nil : .seconds(600))
  }

  /// Starts a command in a container. With a terminal, errors are part of the output.
  public func exec(
    pod: String, container: String? = nil, command: [String], hasInput: Bool = false, hasTerminal: Bool = false
  ) async throws(KubernetesError) -> PodCommand {
    let query = streams(container, hasInput, hasTerminal) + command.map { ("command", $0) }
    return PodCommand(try await transport.openSocket(path(pod, "exec"), query, protocols: PodCommand.protocols))
  }

  /// Joins the streams of a container's main process.
  public func attach(
    pod: String, container: String? = nil, hasInput: Bool = false, hasTerminal: Bool = false
  ) async throws(KubernetesError) -> PodCommand {
    let query = streams(container, hasInput, hasTerminal)
    return PodCommand(try await transport.openSocket(path(pod, "attach"), query, protocols: PodCommand.protocols))
  }

  /// One connection to a port on the pod's loopback address. If nothing listens there, the first `read` says so.
  public func portForward(pod: String, port: UInt16) async throws(KubernetesError) -> PodPort {
    PodPort(try await transport.openSocket(path(pod, "portforward"), [("ports", "\(port)")], protocols: [Channels.v4]))
  }

  private func streams(_ container: String?, _ hasInput: Bool, _ hasTerminal: Bool) -> Query {
    [
      ("container", container), ("stdin", flag(hasInput)), ("stdout", "true"), ("stderr", flag(!hasTerminal)),
      ("tty", flag(hasTerminal)),
    ]
  }

  private func path(_ pod: String, _ subresource: String) throws(KubernetesError) -> String {
    try ResourceType.pod.path(of: pod, in: namespace, subresource: subresource)
  }

  private func flag(_ isSet: Bool) -> String? { isSet ? "true" : nil }
}
