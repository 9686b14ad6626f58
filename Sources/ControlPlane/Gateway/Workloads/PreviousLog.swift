import HTTP
import HTTPServer
import Model

/// The parameter `previous` of the log routes.
public enum PreviousLog {
  /// True while ``Workload/parts`` is asked for the parts that have a previous log. Those need not exist any more.
  @TaskLocal public static var isWanted = false
}

extension HTTPRequest {
  /// The same request for the log as it is now, without `previous` and `follow`.
  public var forCurrentLog: HTTPRequest { without(["previous", "follow"]) }

  /// Checks the parameters of a log that has one stream for all runs.
  public func checkSingleLogQuery(further: Set<String>) throws {
    try checkQuery(further.union(["follow", "tail", "since", "timestamps", "stream", "previous"]))
    guard try !queryFlag("previous") else { throw APIError.noPreviousLog }
    if let stream = query("stream").first, stream != "stdout", stream != "all" {
      throw APIError.invalid(
        "stream", "is \"\(stream.prefix(80))\", but this log has one stream", accepted: "stdout, all")
    }
  }
}
