import HTTP
import HTTPServer
import Model

/// Passes the query parameter `previous` of the log routes on to the services.
public enum PreviousLog {
  /// Whether ``Workload/parts`` is being asked for the parts that have a previous log, which need not exist any more.
  @TaskLocal public static var isWanted = false
}

extension HTTPRequest {
  /// This request without `previous` and `follow`, so that it asks for the current contents of the log.
  public var forCurrentLog: HTTPRequest { without(["previous", "follow"]) }

  /// Validates the query of a request for a log that has a single stream for all runs.
  ///
  /// - Parameter further: the parameters that the route accepts besides the common ones.
  public func checkSingleLogQuery(further: Set<String>) throws {
    try checkQuery(further.union(["follow", "tail", "since", "timestamps", "stream", "previous"]))
    guard try !queryFlag("previous") else { throw APIError.noPreviousLog }
    if let stream = query("stream").first, stream != "stdout", stream != "all" {
      throw APIError.invalid(
        "stream", "is \"\(stream.prefix(80))\", but this log has one stream", accepted: "stdout, all")
    }
  }
}
