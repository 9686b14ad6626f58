import Arguments
import CommonSchema
import Glibc
import JSON
import Model
import YAML

/// `aether apply` and `aether diff`.
enum ApplyCommands {
  private static let options: [Option] =
    [ResourceCommands.fileOption] + Variables.options + [
      .value("set", nil, "NAME", "Add the resources to this named set, which --prune uses later"),
      .flag("prune", nil, "Delete resources of the --set that are no longer in the files"),
      .flag(
        "with-data", nil, "With --prune: also delete resources that hold data, such as volumes, machines and agents"),
    ]
  // The shell expands -f *.yaml to -f FILE and further operands.
  private static let operands = [Operand("FILE", "additional files", .any, completion: .files)]

  static func apply(_ readers: [any ManifestReader]) -> Command {
    Command(
      "apply", "Create or update resources from files",
      discussion: """
        All resources are validated first, then written in one transaction.
        examples:
          aether apply -f shop.yaml --var TAG=1.4 --wait
          aether apply -f shop/ --set shop --prune
        """,
      options: options + [
        .flag("dry-run", nil, "Validate without writing"),
        .flag("wait", nil, "Wait until the resources are ready; fail as soon as one fails"),
        .value("timeout", nil, "TIME", "Timeout for --wait", default: "5m"), OutputForm.option,
      ], operands: operands
    ) { arguments in
      let (isDryRun, waits) = (arguments.flag("dry-run"), arguments.flag("wait"))
      guard waits || !arguments.isGiven("timeout") else {
        throw UsageError("--timeout needs --wait", path: arguments.path)
      }
      guard !waits || !isDryRun else { throw UsageError("use either --dry-run or --wait", path: arguments.path) }
      _ = try Waiting.deadline(arguments)
      let (answer, client) = try await send(arguments, readers, isDryRun: isDryRun)
      try print(answer, OutputForm(arguments), isDryRun: isDryRun)
      for approval in answer.approvals { Output.error("\(approval) would have to approve this") }
      var failure: APIError?
      for member in answer.pruned where member.action == "kept" {
        let error = APIError(envelope: member.json)
        Output.error("\(member.label) is not pruned: \(error?.message ?? member.notice ?? "")")
        failure = failure ?? error
      }
      if waits { try await wait(for: answer, client, try Waiting.deadline(arguments)) }
      return failure?.code.exitStatus ?? 0
    }
  }

  static func diff(_ readers: [any ManifestReader]) -> Command {
    Command(
      "diff", "Show what an apply would create, change, restart and prune",
      discussion: "Exits with status 0 if nothing would change, 1 if something would, and more than 1 on errors.",
      options: options + [
        .value("output", "o", "FORMAT", "Output format", default: "text", choices: ["text", "json"])
      ],
      operands: operands
    ) { arguments in
      do {
        let answer = try await send(arguments, readers, isDryRun: true).answer
        guard answer.results.allSatisfy({ $0.planned != nil }) else {
          throw APIError(.unimplemented, "the daemon is too old for diff")
        }
        try Output.write(
          arguments.value("output") == "json" ? answer.json.text(.pretty) + "\n" : Difference.text(of: answer))
        return Difference.exists(in: answer) ? 1 : 0
      } catch let error as UsageError {
        throw error
      } catch OutputFailure.readerGone {
        return OutputFailure.readerGoneStatus
      } catch {
        // A script must never take a failure for a difference.
        let known = error as? APIError
        Output.error(known?.message ?? "\(error)")
        return known.flatMap { $0.code.exitStatus > 1 ? $0.code.exitStatus : nil } ?? 9
      }
    }
  }

  private static func send(
    _ arguments: ParsedArguments, _ readers: [any ManifestReader], isDryRun: Bool
  ) async throws -> (answer: V1.ApplyResults, client: APIClient) {
    guard arguments.isGiven("file") else { throw UsageError("-f FILE is missing", path: arguments.path) }
    var query = isDryRun ? ["dryRun=true"] : []
    if let set = arguments.value("set") {
      guard ResourceName.isValid(set), !set.contains("/") else {
        throw UsageError(
          "--set takes the name of a set: 1 to 63 of a-z, A-Z, 0-9 and -; variables are given with --var",
          path: arguments.path)
      }
      query += ["set=\(set)"] + (arguments.flag("prune") ? ["prune=true"] : [])
    } else if arguments.flag("prune") {
      throw UsageError(
        "--prune needs --set NAME: it deletes only what was applied with that name", path: arguments.path)
    }
    if arguments.flag("with-data") {
      guard arguments.flag("prune") else { throw UsageError("--with-data needs --prune", path: arguments.path) }
      query.append("withData=true")
    }
    var manifests = try Manifest.load(
      arguments.all("file") + arguments.allOperands("FILE"), readers, variables: try Variables(arguments))
    let client = try APIClient(arguments)
    for manifest in manifests {
      guard let reason = manifest.reasonToSkip else { continue }
      Output.error("\(V1.Reference(kind: manifest.kind, name: manifest.name).label) is skipped: \(reason)")
    }
    manifests.removeAll { $0.reasonToSkip != nil }
    if manifests.isEmpty {
      guard !arguments.flag("prune") else { throw APIError(.invalid, "all resources are skipped; nothing is pruned") }
      return (V1.ApplyResults(results: []), client)
    }
    if manifests.contains(where: \.hasVariables) {
      let kinds = try await client.kinds(withSchemas: true)
      for index in manifests.indices { manifests[index].convertVariables(among: kinds) }
    }
    for index in manifests.indices { try await manifests[index].origin?.upload(&manifests[index], client) }
    let answer: JSON
    do {
      let path = "/v1/apply" + (query.isEmpty ? "" : "?" + query.joined(separator: "&"))
      answer = try await client.call("POST", path, body: .array(manifests.map(\.withoutStatus)))
    } catch let error as APIError {
      throw Manifest.located(error, in: manifests)
    }
    for warning in manifests.flatMap({ manifest in readers.flatMap { $0.warnings(of: manifest) } }) {
      try Output.write(warning + "\n", to: STDERR_FILENO)
    }
    for result in V1.ApplyResults(answer).results {
      if let warning = result.warning { Output.error("warning: \(result.label): \(warning)") }
    }
    return (V1.ApplyResults(answer), client)
  }

  private static func print(_ answer: V1.ApplyResults, _ form: OutputForm, isDryRun: Bool) throws {
    switch form {
    case .json: try Output.write(answer.json.text(.pretty) + "\n")
    case .yaml: try Output.write(YAML.text(documents: answer.results.map(\.resource.json)))
    case .name: try Output.write(answer.results.map { $0.label + "\n" }.joined())
    case .table, .wide:
      for result in answer.results {
        let notice = result.notice.map { ": \($0)" } ?? ""
        try Output.write("\(result.label) \(isDryRun ? "valid" : result.action)\(notice)\n")
      }
      for member in answer.pruned where member.action == "pruned" {
        let notice = member.notice.map { ": " + $0 } ?? ""
        try Output.write("\(member.label) \(isDryRun ? "would be pruned" : "pruned")\(notice)\n")
      }
    }
  }

  /// For what was pruned, what was applied, and what restarts with that.
  private static func wait(for answer: V1.ApplyResults, _ client: APIClient, _ deadline: ContinuousClock.Instant)
    async throws
  {
    let kinds = try await client.kinds()
    func kind(_ name: String) throws -> KindDescription { try KindDescription.find(name, among: kinds) }
    let results = answer.results
    let pruned = answer.pruned.filter { $0.action == "pruned" }
    for member in pruned {
      try await Waiting.untilGone(try kind(member.kind), member.name, uid: member.uid ?? "", client, deadline)
    }
    var targets = try results.map(\.resource).map { Waiting.Target(try kind($0.kind), $0.metadata.name, applied: $0) }
    var known = Set(results.map(\.label))
    for other in results.flatMap({ $0.restarts + $0.usedBy }) where known.insert(other.label).inserted {
      targets.append(Waiting.Target(try kind(other.kind), other.name))
    }
    // A pruned cell frees its ports, and a changed secret restarts what uses it.
    let isIndirect = !pruned.isEmpty || results.contains { !$0.usedBy.isEmpty }
    try await Waiting.untilReady(
      targets, isIndirect: isIndirect, client, deadline,
      failed: { await FailureLog.print(of: $1, $0, client) },
      report: { try Output.write($0 + "\n", to: STDERR_FILENO) })
  }
}
