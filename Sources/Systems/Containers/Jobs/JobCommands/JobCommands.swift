import Arguments
import Client
import CommonSchema
import ContainersSchema
import HTTPClient
import JSON
import Model
import NodeClient

/// Commands for jobs, beyond those that every kind has.
public enum JobCommands {
  public static let all = CommandSet([
    Command(
      "job", "Run jobs, and show their history and logs", subcommands: [run, history, logs] + KindCommands.all("jobs"))
  ])

  /// How long a run may take to start before `--wait` says what it is waiting for.
  private static let silentWaitMax = Duration.seconds(2)

  private static let name = Operand("NAME", "such as shop/backup", completion: .dynamic("kind:jobs"))

  private static func path(_ arguments: ParsedArguments) -> String {
    "/v1/jobs/" + APIClient.segment(arguments.operand("NAME") ?? "")
  }

  private static let run = Command(
    "run", "Start a run now, even if the job is suspended",
    discussion: "With --wait, exits with status 0 if the run or one of its retries completes, and 1 if it fails.",
    options: [
      .flag("wait", "w", "Wait until the run has finished, including retries"),
      .value("timeout", nil, "TIME", "How long to wait; the run continues afterwards", default: "365d"), .json,
    ], operands: [name]
  ) { arguments in
    let client = try APIClient(arguments)
    let name = arguments.operand("NAME") ?? ""
    let deadline = try Waiting.deadline(arguments)
    let job = Fetched<V1.Job>(
      answer: try await client.call("POST", path(arguments) + "/control", body: ["action": "run"]))
    var run = job.status.lastRun ?? .empty
    if run.phase == .running, !arguments.wantsJSON { try Output.write("job \(name): run \(run.number) started\n") }
    if arguments.flag("wait") {
      let noticeTime = ContinuousClock.now + silentWaitMax
      var hasNamedObstacle = false
      try await Waiting.poll(deadline) {
        do {
          let now = Fetched<V1.Job>(answer: try await client.resource(path(arguments)))
          guard now.metadata.uid == job.metadata.uid,
            let latest = now.status.runs.last(where: { $0.first == run.first })
          else { throw APIError(.notFound, "run \(run.number) of job \(name) is no longer kept") }
          run = latest
          let isHeldUp = run.phase == .running && run.startedAt == nil && noticeTime < .now
          if isHeldUp, !hasNamedObstacle, let obstacle = now.status.message, !obstacle.isEmpty {
            Output.error("job \(name): run \(run.number) is waiting: \(Readable.line(obstacle))")
            hasNamedObstacle = true
          }
        } catch let error as HTTPClientError {
          // The run outlives the daemon.
          return (false, error.message)
        }
        return (run.phase != .running && run.retryAt == nil, "run \(run.number) has not ended")
      }
    }
    try Output.write(
      run.json, arguments, or: run.phase == .completed ? "job \(name): run \(run.number) completed\n" : "")
    guard run.phase == .failed else { return 0 }
    let hint = run.startedAt == nil ? "" : "; see aether job logs \(name) --run \(run.number)"
    Output.error("job \(name): run \(run.number) failed: \(run.message ?? "")\(hint)")
    return 1
  }

  private static let history = Command(
    "history", "List the retained runs, oldest first",
    options: [.json],
    operands: [name]
  ) { arguments in
    let runs = Fetched<V1.Job>(answer: try await APIClient(arguments).resource(path(arguments))).status.runs
    var table = Table(["RUN", "TRIGGER", "ATTEMPT", "STARTED", "DURATION", "PHASE", "MESSAGE"])
    for run in runs {
      let duration = run.startedAt.map { Readable.age((run.finishedAt ?? .now()) - $0) }
      table.add([
        "\(run.number)", "\(run.trigger)", "\(run.attempt)",
        (run.startedAt ?? run.createdAt).description.prefix(19) + "Z",
        duration ?? "", "\(run.phase)", Readable.line(run.message ?? ""),
      ])
    }
    if runs.isEmpty, !arguments.wantsJSON { Output.error("no runs yet") }
    try Output.write(["items": runs.json], arguments, or: runs.isEmpty ? "" : table.text)
    return 0
  }

  private static let logs = Command(
    "logs", "Print the logs of the latest run, or of an earlier one",
    options: [.value("run", nil, "NUMBER", "Run number from `aether job history`")] + LogOutput.workloadOptions,
    operands: [name]
  ) { arguments in
    try await LogOutput.run(arguments) { client in
      let name = arguments.operand("NAME") ?? ""
      let wanted = arguments.value("run")
      let runs = Fetched<V1.Job>(answer: try await client.resource(path(arguments))).status.runs
      guard let run = runs.last(where: { wanted == nil || wanted == String($0.number) }) else {
        let kept = runs.map { String($0.number) }.joined(separator: ", ")
        throw APIError(
          .notFound,
          runs.isEmpty ? "job \(name) has not run yet" : "job \(name) has no run \(wanted ?? ""); kept: \(kept)")
      }
      let process = "/v1/processes/" + APIClient.segment(run.process)
      if run.phase == .failed, run.startedAt == nil {
        throw APIError(.failedPrecondition, "run \(run.number) never started: \(run.message ?? "")")
      }
      // A run that was just created has no log yet.
      try await Waiting.poll(.now + .seconds(arguments.flag("follow") ? 365 * 86_400 : 5)) {
        let status: V1.ResourceStatus
        do { status = try await client.resource(process).commonStatus } catch let error as APIError
          where error.code == .notFound && ResourceName.parent(run.process) != ResourceName.parent(name)
        {
          throw APIError(.notFound, "the log of run \(run.number) was deleted with the replica that it ran in")
        }
        let isWaiting = ["", "Pending", "Starting"].contains(status.phase ?? "")
        return (!isWaiting, "run \(run.number) has not started: \(status.message ?? "")")
      }
      return process + "/logs?"
    }
  }
}
