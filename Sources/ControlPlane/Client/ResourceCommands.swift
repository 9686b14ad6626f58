import Arguments
import CommonSchema
import Glibc
import JSON
import Model

/// Commands that read and declare resources.
public enum ResourceCommands {
  /// The kinds whose deletion completes only when nothing uses the resource any longer.
  private static let kindsKeptWhileInUse = ["Volume", "Network"]

  /// - Parameter readers: readers for the file formats of the systems.
  public static func all(_ readers: [any ManifestReader]) -> [Command] {
    [GetCommand.command, describe, ApplyCommands.apply(readers), ApplyCommands.diff(readers), delete(readers)]
      + [
        wait(readers), explain, EditCommand.command, PSCommand.command, TopCommand.top, QuotaCommand.quota,
        WatchCommand.watch,
      ] + ContextCommands.all + [
        UserCommands.user, PKICommands.pki,
      ]
  }

  static let fileOption = Option.value(
    "file", "f", "FILE", "YAML or JSON file, directory of such files, or - for standard input", isRepeatable: true,
    completion: .files)
  public static let selectorOption = Option.value(
    "selector", "l", "LABELS", "Only resources with labels such as tier=web,env!=test,cache,!old")

  public static let describe = Command(
    "describe", "Show a resource in detail, with its conditions and events", aliases: ["inspect"],
    discussion: """
      examples:
        aether describe shop
        aether describe volume/data
        aether describe process hello/web
      """,
    options: [.json],
    operands: ResourceTarget.operands(.one, .optional)
  ) { arguments in
    let client = try APIClient(arguments)
    let target = try await ResourceTarget.one(arguments, client)
    guard arguments.wantsJSON else {
      try Output.write(try await Description.text(of: target.kind, target.name, client))
      return 0
    }
    let resource = try await client.call("GET", target.path)
    let events = V1.EventList(try await client.call("GET", target.path + "/events")).items
    try Output.write(resource.with(["events": events.json]).text(.pretty) + "\n")
    return 0
  }

  /// - Parameter keepsUsed: Whether a volume or network that is in use is left alone, unless `--no-wait` is given.
  ///   Otherwise it is deleted when its last user goes, which cannot be taken back.
  public static func delete(_ readers: [any ManifestReader], keepsUsed: Bool = false) -> Command {
    Command(
      "delete", "Delete resources and the resources inside them", aliases: ["rm"],
      discussion: """
        examples:
          aether delete -f Examples/hello.yaml
          aether delete cell hello
          aether delete processes -l tier=test
        Data moves to the trash, except that of agents; see `aether trash`.
        """,
      options: [
        fileOption, selectorOption, .flag("all", nil, "All resources of that kind"),
        .flag("ignore-missing", nil, "Succeed if the resource does not exist"),
        .flag("with-data", nil, "With -f: also delete the volumes that the files declare"),
        .flag("purge", nil, "Erase data at once, instead of moving it to the trash"),
        .flag("dry-run", nil, "Only print what would be deleted"),
        .flag("no-wait", nil, "Do not wait until the resources are gone"),
        .value("timeout", nil, "TIME", "How long to wait", default: "60s"),
      ] + Variables.options,
      operands: [
        Operand("KIND", "such as cell; or KIND/NAME", .optional, completion: .dynamic("kinds")),
        Operand("NAME", "resources to delete; or each as KIND/NAME", .any, completion: .dynamic("names")),
      ]
    ) { arguments in
      let deadline = try Waiting.deadline(arguments)
      try checkSelection(arguments)
      let client = try APIClient(arguments)
      // Resources inside others are deleted first.
      var targets = try await declared(arguments, readers, client).sorted { $0.name.utf8.count > $1.name.utf8.count }
      if targets.isEmpty {
        let kind = arguments.operand("KIND") ?? ""
        if arguments.flag("all") || arguments.isGiven("selector") {
          guard !kind.isEmpty, arguments.allOperands("NAME").isEmpty else {
            throw UsageError("--all and --selector are for a KIND without NAME", path: arguments.path)
          }
          let kind = try await client.kind(kind)
          targets = try await client.list(kind, selector: arguments.value("selector")).items.map {
            (kind, $0.metadata.name)
          }
        } else {
          targets = try await ResourceTarget.all([kind] + arguments.allOperands("NAME"), needsKind: true, client).map {
            ($0.kind, $0.name)
          }
          guard !targets.isEmpty else {
            throw UsageError("nothing to delete: give KIND and NAME, or -f FILE", path: arguments.path)
          }
        }
      } else if !arguments.flag("with-data") {
        for (kind, name) in targets where kind.holdsData {
          try Output.write("\(kind.singular) \(name) kept: it holds data, which --with-data deletes\n")
        }
        targets.removeAll { $0.kind.holdsData }
      }
      let wantedCount = targets.count
      if keepsUsed, !arguments.flag("no-wait") { targets = try await withoutUsed(targets, client) }
      var waiting: [(kind: KindDescription, name: String, uid: String, users: String?)] = []
      // Missing resources do not prevent deleting the others.
      var missing: APIError?
      // Any other error stops the command, which still reports what it has deleted.
      var failure: (error: any Error, left: Int)?
      for (index, (kind, name)) in targets.enumerated() {
        do {
          guard !arguments.flag("dry-run") else {
            _ = try await client.call("GET", kind.path(name))
            try Output.write("\(kind.singular) \(name) would be deleted, with all its data\n")
            continue
          }
          let answer = try await client.call("DELETE", kind.path(name) + (arguments.flag("purge") ? "?purge=true" : ""))
          let deleted = V1.Resource(answer)
          if let users = deleted.commonStatus.stillUsedBy {
            Output.error("warning: \(kind.singular) \(name) is still used by \(users)")
          }
          waiting.append((kind, name, deleted.metadata.uid, deleted.commonStatus.stillUsedBy))
        } catch let error as APIError where error.code == .notFound {
          if arguments.flag("ignore-missing") { continue }
          if let missing { Output.error(missing.message) }
          missing = error
          continue
        } catch {
          failure = (error, index)
          break
        }
        if arguments.flag("no-wait") { try Output.write("\(kind.singular) \(name) deleting\n") }
      }
      if arguments.flag("no-wait") { waiting = [] }
      if let failure {
        for (kind, name, _, _) in waiting { try Output.write("\(kind.singular) \(name) deleting\n") }
        if !waiting.isEmpty || failure.left > 0 {
          for (kind, name) in targets[failure.left...] { Output.error("\(kind.singular) \(name) was not deleted") }
        }
        throw failure.error
      }
      for (kind, name, uid, users) in waiting {
        if let users, kindsKeptWhileInUse.contains(kind.kind) {
          let timeout = arguments.value("timeout") ?? ""
          Output.error("waiting up to \(timeout) until \(kind.singular) \(name) is no longer used by \(users)")
        }
        try await Waiting.untilGone(kind, name, uid: uid, client, deadline)
        try Output.write("\(kind.singular) \(name) deleted\n")
      }
      if let missing { throw missing }
      guard targets.count == wantedCount else {
        throw APIError(.failedPrecondition, "delete the users first, or add --no-wait to delete it when they are gone")
      }
      return 0
    }
  }

  /// Returns the targets without the volumes and networks that are in use, and prints an error for each of those.
  private static func withoutUsed(_ targets: [(kind: KindDescription, name: String)], _ client: APIClient) async throws
    -> [(kind: KindDescription, name: String)]
  {
    var unused: [(kind: KindDescription, name: String)] = []
    for (kind, name) in targets {
      if kindsKeptWhileInUse.contains(kind.kind), let user = try await client.remainingUser(of: kind, name) {
        Output.error("\(kind.singular) \(name) was not deleted: it is used by \(user)")
      } else {
        unused.append((kind, name))
      }
    }
    return unused
  }

  /// An unset shell variable must not widen a deletion.
  private static func checkSelection(_ arguments: ParsedArguments) throws {
    if let selector = arguments.value("selector"), try LabelSelector(selector).terms.isEmpty {
      throw UsageError("--selector is empty; accepted: labels such as tier=web, or --all", path: arguments.path)
    }
    if arguments.isGiven("file"), arguments.isGiven("selector") {
      throw UsageError("use either -f or --selector", path: arguments.path)
    }
    if arguments.allOperands("NAME").contains("") { throw UsageError("NAME is empty", path: arguments.path) }
  }

  public static func wait(_ readers: [any ManifestReader]) -> Command {
    Command(
      "wait", "Wait until resources are running, ready, or in another state",
      discussion: """
        By default, it waits until a workload is running, a job has completed or is scheduled, and any other resource is
        ready. With -f or --for ready, it waits until the latest spec is in effect, which also holds for a workload that
        has completed or was stopped. A permanent failure or a rollback ends the wait at once.
        examples:
          aether wait shop
          aether wait -f shop.yaml
          aether wait process hello/once --for phase=Completed
          aether wait cell/hello --for deleted
        """,
      options: [
        .value("for", nil, "WHAT", "phase=PHASE, ready, condition=TYPE or deleted"),
        .value("timeout", nil, "TIME", "How long to wait", default: "60s"), fileOption,
      ] + Variables.options, operands: ResourceTarget.operands(.optional, .any)
    ) { arguments in
      let deadline = try Waiting.deadline(arguments)
      let goal = arguments.value("for") ?? (arguments.isGiven("file") ? "ready" : nil)
      let parts = goal?.split(separator: "=", maxSplits: 1).map(String.init) ?? []
      guard
        [nil, "ready", "deleted", "delete"].contains(goal)
          || (parts.count == 2 && ["phase", "condition"].contains(parts[0]))
      else {
        throw UsageError(
          "--for is \"\(goal ?? "")\"; accepted: ready, phase=PHASE, condition=TYPE, deleted", path: arguments.path)
      }
      let client = try APIClient(arguments)
      var targets = try await declared(arguments, readers, client)
      if targets.isEmpty {
        let words = ResourceTarget.words(arguments)
        do { targets = try await ResourceTarget.all(words, client).map { ($0.kind, $0.name) } } catch let error
          as APIError
          where error.code == .notFound && words.count == 1 && ["deleted", "delete"].contains(goal)
        {
          return 0
        }
      }
      guard !targets.isEmpty else {
        throw UsageError("NAME is missing: KIND and NAME, or -f FILE", path: arguments.path)
      }
      guard goal != "ready" else {
        // Scripts read nothing from a wait that succeeds.
        let showsProgress = isatty(STDERR_FILENO) == 1
        try await Waiting.untilReady(targets.map { Waiting.Target($0.kind, $0.name) }, client, deadline) { line in
          if showsProgress { try Output.write(line + "\n", to: STDERR_FILENO) }
        }
        return 0
      }
      for (kind, name) in targets {
        if goal == nil {
          try await Waiting.untilUp(kind, name, client, deadline)
        } else if parts.count < 2 {
          try await Waiting.untilGone(kind, name, uid: nil, client, deadline)
        } else if parts[0] == "phase" {
          try await Waiting.until(kind, name, phase: parts[1], client, deadline)
        } else {
          try await Waiting.until(kind, name, condition: parts[1], client, deadline)
        }
      }
      return 0
    }
  }

  public static let explain = Command(
    "explain", "Print the fields of a kind with their descriptions and defaults", options: [.json],
    operands: [Operand("KIND", "such as cell, or process.restart for one field", completion: .dynamic("kinds"))]
  ) { arguments in
    let client = try APIClient(arguments)
    let parts = (arguments.operand("KIND") ?? "").split(separator: ".", maxSplits: 1).map(String.init)
    let kind = try KindDescription.find(parts.first ?? "", among: await client.kinds(withSchemas: true))
    try Output.write(
      Explanation.schema(of: kind, field: parts.count > 1 ? parts[1] : ""), arguments,
      or: parts.count > 1 ? Explanation.text(of: kind, field: parts[1]) : Explanation.text(of: kind))
    return 0
  }

  /// The resources in the files of `-f`; none without that option.
  private static func declared(
    _ arguments: ParsedArguments, _ readers: [any ManifestReader], _ client: APIClient
  ) async throws -> [(kind: KindDescription, name: String)] {
    guard arguments.isGiven("file") else {
      guard !arguments.isGiven("var"), !arguments.isGiven("env-file") else {
        throw UsageError("--var and --env-file are for -f FILE", path: arguments.path)
      }
      return []
    }
    guard arguments.operand("KIND") == nil, arguments.operand("NAME") == nil else {
      throw UsageError("use either -f or KIND and NAME", path: arguments.path)
    }
    let manifests = try Manifest.load(
      arguments.all("file"), readers, readsSources: false, variables: try Variables(arguments))
    let kinds = try await client.kinds()
    return try manifests.map { try $0.target(among: kinds) }
  }
}
