import Arguments
import Client
import HTTPClient
import JSON
import Model
import NodeClient

/// Commands for jobs, beyond those that every kind has.
public enum JobCommands {
  public static let all = CommandSet([
    Command("job", "Start jobs, and see how their runs went", subcommands: [run, history, logs])
  ])

  private static let name = Operand("NAME", "such as shop/backup")

  private static func path(_ arguments: ParsedArguments) -> String {
    "/v1/jobs/" + APIClient.segment(arguments.operand("NAME") ?? "")
  }

  private static let run = Command(
    "run", "Start a run now, even if the job is suspended",
    discussion: "With --wait the exit status is 0 if the run or one of its retries completes, and 1 if it fails.",
    options: [
      .flag("wait", "w", "Wait until it has ended, with its retries"),
      .value("timeout", nil, "TIME", "How long to wait; the run continues afterwards", default: "365d"),
    ], operands: [name]
  ) { arguments in
    let (client, name) = (try APIClient(arguments), arguments.operand("NAME") ?? "")
    let deadline = try Waiting.deadline(arguments)
    let job = try await client.call("POST", path(arguments) + "/control", body: ["action": "run"])
    var run = job["status"]?["lastRun"] ?? [:]
    if run["phase"] == "Running" { try Output.write("job \(name): run \(run["number"].whole) started\n") }
    if arguments.flag("wait") {
      try await Waiting.poll(deadline) {
        do {
          let now = try await client.call("GET", path(arguments))
          guard now["metadata"]?["uid"] == job["metadata"]?["uid"],
            let latest = (now["status"]?["runs"]).items.last(where: { $0["first"] == run["first"] })
          else { throw APIError(.notFound, "run \(run["number"].whole) of job \(name) is no longer kept") }
          run = latest
        } catch let error as HTTPClientError {
          // The run outlives the daemon.
          return (false, error.message)
        }
        return (run["phase"] != "Running" && run["retryAt"] == nil, "run \(run["number"].whole) has not ended")
      }
    }
    if run["phase"] == "Completed" { try Output.write("job \(name): run \(run["number"].whole) completed\n") }
    guard run["phase"] == "Failed" else { return 0 }
    let hint = run["startedAt"] == nil ? "" : "; see aether job logs \(name) --run \(run["number"].whole)"
    Output.error("job \(name): run \(run["number"].whole) failed: \(run["message"].text)\(hint)")
    return 1
  }

  private static let history = Command(
    "history", "List the runs that are kept, oldest first",
    options: [.value("output", "o", "FORMAT", "Output format", default: "table", choices: ["table", "json"])],
    operands: [name]
  ) { arguments in
    let runs = (try await APIClient(arguments).call("GET", path(arguments))["status"]?["runs"]).items
    if arguments.value("output") == "json" {
      try Output.write(JSON.object(["items": .array(runs)]).text(.pretty) + "\n")
      return 0
    }
    var table = Table(["RUN", "TRIGGER", "ATTEMPT", "STARTED", "DURATION", "PHASE", "MESSAGE"])
    for run in runs {
      let start = Timestamp(run["startedAt"].text)
      let duration = start.map { Readable.age((Timestamp(run["finishedAt"].text) ?? .now()) - $0) }
      table.add([
        String(run["number"].whole), run["trigger"].text, String(run["attempt"].whole),
        (start?.description ?? run["createdAt"].text).prefix(19) + "Z", duration ?? "", run["phase"].text,
        Readable.line(run["message"].text),
      ])
    }
    if runs.isEmpty { Output.error("no runs yet") } else { try Output.write(table.text) }
    return 0
  }

  private static let logs = Command(
    "logs", "Print the output of the latest run, or of an earlier one",
    options: [.value("run", nil, "NUMBER", "A run of aether job history")] + LogOutput.options, operands: [name]
  ) { arguments in
    try await LogOutput.run(arguments) { client in
      let (name, wanted) = (arguments.operand("NAME") ?? "", arguments.value("run"))
      let runs = (try await client.call("GET", path(arguments))["status"]?["runs"]).items
      guard let run = runs.last(where: { wanted == nil || wanted == String($0["number"].whole) }) else {
        let kept = runs.map { String($0["number"].whole) }.joined(separator: ", ")
        throw APIError(
          .notFound,
          runs.isEmpty ? "job \(name) has not run yet" : "job \(name) has no run \(wanted ?? ""); kept: \(kept)")
      }
      let process = "/v1/processes/" + APIClient.segment(run["process"].text)
      if run["phase"] == "Failed", run["startedAt"] == nil {
        throw APIError(.failedPrecondition, "run \(run["number"].whole) never started: \(run["message"].text)")
      }
      // A run that was just created has no log yet.
      try await Waiting.poll(.now + .seconds(arguments.flag("follow") ? 365 * 86_400 : 5)) {
        let status = try await client.call("GET", process)["status"]
        let isWaiting = ["", "Pending", "Starting"].contains((status?["phase"]).text)
        return (!isWaiting, "run \(run["number"].whole) has not started: \((status?["message"]).text)")
      }
      return process + "/logs?"
    }
  }
}
