import Client
import ComposeFormat
import ComposePlanning
import ComposeSchema
import HTTP
import JSON
import Model

/// A run that the daemon carries out. It goes on whatever happens to this program.
struct ProjectRun: Sendable {
  let application: Application
  fileprivate let id: String
  fileprivate let action: V1.ComposeRequest.Action

  /// Prints the progress of the run until it ends, even across a restart of the daemon. Throws if it has failed.
  ///
  /// - Parameter onPod: Gets the name of each pod that has been brought up to date.
  func follow(onPod: (String) -> Void = { _ in }) async throws {
    let path = "/v1/compose/projects/\(PercentCoding.encode(application.name))/runs/\(id)"
    while true {
      var end: V1.ComposeRunEvent?
      do {
        try await application.client.lines("GET", path) { line in
          application.noteAnswer()
          let event = V1.ComposeRunEvent(line)
          if let message = event.message { Progress.print(Readable.plain(message)) }
          if let warning = event.warning { Progress.warn(Readable.plain(warning)) }
          if let pod = event.pod { onPod(pod) }
          if event.state != nil { end = event }
        }
      } catch let error as APIError where error.code == .notFound {
        // A project that has been removed takes the record of its runs with it.
        guard action == .down else { throw error }
        return
      } catch {
        try application.tolerateOutage(error)
      }
      if let failure = end?.failure {
        throw APIError(APIError.Code(rawValue: failure.code) ?? .internal, Readable.plain(failure.message))
      }
      if end != nil { return }
      try await Task.sleep(for: .milliseconds(500))
    }
  }
}

extension Application {
  /// Has the daemon carry out a request, and returns when it has finished.
  func perform(_ request: V1.ComposeRequest) async throws { try await submit(request).follow() }

  /// Hands a request to the daemon. If that finds errors, it throws, and nothing has changed.
  func submit(_ request: V1.ComposeRequest, printsWarnings: Bool = true) async throws -> ProjectRun {
    let submission = V1.ComposeSubmission(try await callCompose("/v1/compose/runs", request))
    try Findings.check(submission.findings.filter { printsWarnings || $0.severity == "error" })
    return ProjectRun(application: self, id: submission.run ?? "", action: request.action)
  }

  /// Sends a request that only the daemon of this version understands.
  func callCompose(_ path: String, _ request: V1.ComposeRequest) async throws -> JSON {
    do { return try await call("POST", path, body: request.json) } catch let error as APIError
      where [.notFound, .invalid, .methodNotAllowed, .forbidden].contains(error.code)
    {
      let kinds = try await call("GET", "/v1/kinds", body: .none)["items"].items
      guard !kinds.contains(where: { $0["kind"] == .string(V1.Project.kind) }) else { throw error }
      throw APIError(.failedPrecondition, "the daemon is older than this program, and keeps no projects; upgrade it")
    }
  }
}
