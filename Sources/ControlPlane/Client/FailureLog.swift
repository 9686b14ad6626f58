import Async
import CommonSchema
import ContainersSchema
import Glibc
import HTTPClient
import JSON
import Model

/// Prints the last lines of a failed workload's log, which usually say why it failed.
enum FailureLog {
  private static let lineCount = 10
  private static let lineLengthMax = 400
  private static let processesMax = 4
  private static let bytesMax = 4 << 20
  private static let timeout = Duration.seconds(10)

  /// Prints the lines to standard error. Nothing is printed if there is no log or it cannot be read.
  static func print(of resource: V1.Resource, _ kind: KindDescription, _ client: APIClient) async {
    let path = kind.path(resource.metadata.name) + "/logs?tail=\(lineCount)"
    var entries: [V1.LogEntry] = []
    if Readiness.rollback(of: resource) != nil {
      entries = await fetchEntries(path + "&previous=true", of: resource, client)
    }
    if entries.isEmpty { entries = await fetchEntries(path, of: resource, client) }
    let byProcess = Dictionary(grouping: entries, by: \.process).sorted { $0.key ?? "" < $1.key ?? "" }
    for (process, entries) in byProcess.prefix(processesMax) {
      let title = Readable.plain(process ?? "\(kind.singular) \(resource.metadata.name)")
      let lines = entries.suffix(lineCount).map {
        "  | " + Readable.plain(String($0.line.prefix(lineLengthMax))) + "\n"
      }
      try? Output.write("last lines of the log of \(title):\n" + lines.joined(), to: STDERR_FILENO)
    }
  }

  /// Returns the entries of the log at an API path, or none if the request fails. For a pod or deployment, it returns
  /// only those of the latest revision.
  private static func fetchEntries(_ path: String, of resource: V1.Resource, _ client: APIClient) async -> [V1.LogEntry]
  {
    let bytes = try? await withTimeout(timeout) {
      try await client.open("GET", path, headers: ["accept": "application/x-ndjson"]).body.collect(sizeMax: bytesMax)
    }
    let entries = (bytes ?? []).split(separator: 0x0A).compactMap { try? V1.LogEntry(JSON.parse(Array($0))) }
    // Only the latest revision has failed, so the logs of earlier ones are left out.
    let history = Fetched<V1.Deployment>(resource)?.status.history ?? Fetched<V1.Pod>(resource)?.status.history
    guard let revision = history?.last?.revision else { return entries }
    return entries.filter { $0.process?.hasPrefix("\(resource.metadata.name)/v\(revision)-") == true }
  }
}
