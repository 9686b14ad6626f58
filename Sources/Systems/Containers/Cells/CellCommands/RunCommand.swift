import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model
import NodeClient
import WebSocket

/// `aether run`: an image, a cell and a process in one line.
package enum RunCommand {
  static let command = Command(
    "run", "Run an image or a host program in a new cell",
    discussion: """
      examples:
        aether run --rm -it debian:12 bash
        aether run --rm -- python3 -c 'print(1)'
        aether run nginx.tar -p 8080:80
        aether run -d --name db -v ./data:/var/lib/postgresql/data -e POSTGRES_PASSWORD=x postgres:16
      IMAGE is a name such as debian:12, or a local archive or directory. The command starts after --, or
      at the first word after IMAGE that is not one of these options. The options from --mount to
      --health-retries must come before IMAGE.
      Without IMAGE, the cell sees the files of the daemon's host, read-only.
      Without --rm, the cell and its files are kept until `aether delete cell NAME`. Ports are published
      on 127.0.0.1 unless you give an address. Outbound traffic is blocked without --egress.
      """,
    options: Attachment.options + RunOptions.all,
    operands: [Operand("IMAGE", "such as debian:12 or nginx.tar", .optional, completion: .files)], runsCommand: true
  ) { arguments in
    if arguments.operand("IMAGE") == nil {
      guard !arguments.rest.isEmpty else { throw UsageError("IMAGE or -- COMMAND is missing", path: arguments.path) }
      if let option = ["pull", "publish-all", "entrypoint", "platform", "init", "privileged"].first(
        where: arguments.isGiven)
      {
        throw UsageError("--\(option) needs IMAGE", path: arguments.path)
      }
    }
    let client = try APIClient(arguments)
    var options = try RunOptions(
      arguments, isAdministrator: client.context.isLocalAdministrator || client.context.isDevelopmentAdministrator)
    try await options.fetchImage(client, isWaitedFor: arguments.flag("detach"))
    try await options.createVolumes(client)
    do { return try await run(options, arguments, client) } catch let error as APIError {
      throw error.movingFields(option(for:))
    }
  }

  /// Returns the option that sets a limit, since the user has written no manifest. Other fields keep their paths.
  private static func option(for field: String) -> String {
    if field.hasSuffix(".limits.memory") { return "--memory" }
    if field.hasSuffix(".limits.cpu") { return "--cpu" }
    return field
  }

  private static func run(_ options: RunOptions, _ arguments: ParsedArguments, _ client: APIClient) async throws
    -> Int32
  {
    if arguments.flag("detach") {
      try await declare(options.metadata, options.cell, options.process, client)
      try Output.write(options.name + "\n")
      return 0
    }
    let attachment = try await Attachment("/v1/runs", hasInput: options.hasInput, arguments, client)
    let request = options.metadata.json.with(["cell": options.cell.json, "process": options.process.json])
    try await attachment.socket.send(request.text())
    if let status = try await attachment.receive() { return status }
    return try await attachment.run(forwardsSignals: true)
  }

  /// Creates a cell and its main process, and waits until the process has started. If it cannot start, the cell is
  /// deleted again.
  package static func declare(
    _ metadata: V1.Manifest.Metadata, _ cellSpec: V1.Cell.Spec, _ processSpec: V1.Process.Spec, _ client: APIClient
  ) async throws {
    let cell = metadata.name
    let process = metadata.name + "/main"
    func manifest(_ kind: String, _ name: String, _ spec: JSON) -> JSON {
      V1.Manifest(kind: kind, metadata: metadata.with([.name: .string(name)]), spec: spec).json
    }
    // Until the process has started the cell must stay, so that a failure can be read.
    let spec = cellSpec.without(.autoRemove)
    let path = "/v1/cells/" + APIClient.segment(cell)
    let both = JSON.array([
      manifest(V1.Cell.kind, cell, cellSpec.json), manifest(V1.Process.kind, process, processSpec.json),
    ])
    // If this fails, the requests below say why.
    if let plan = try? await client.call("POST", "/v1/apply?dryRun=true", body: both), plan["approvals"] != nil {
      // Voters get one change. Applying it must not replace a cell of that name.
      _ = try await client.call("POST", "/v1/cells?dryRun=true", body: manifest(V1.Cell.kind, cell, cellSpec.json))
      _ = try await client.call("POST", "/v1/apply", body: both)
      // The swarm is overridden.
      Output.error("declared without a vote; aether describe cell \(cell) shows whether it has started")
      return
    }
    do {
      _ = try await client.call("POST", "/v1/cells", body: manifest(V1.Cell.kind, cell, spec.json))
    } catch var error as APIError where error.code == .approvalPending {
      error.message += "; that is only the empty cell, so withdraw it, and declare both with aether apply"
      throw error
    }
    do {
      var notice: String?
      try await wait(for: V1.Cell.self, path, client) { cell in
        guard cell.status.readyAt != nil else { return false }
        notice = cell.untyped.commonStatus.notice
        return true
      }
      if let notice { Output.error(notice) }
      _ = try await client.call(
        "POST", "/v1/processes", body: manifest(V1.Process.kind, process, processSpec.json))
      try await wait(for: V1.Process.self, "/v1/processes/" + APIClient.segment(process), client) {
        $0.status.startedAt != nil
      }
      if spec != cellSpec {
        _ = try await client.call("PUT", path, body: manifest(V1.Cell.kind, cell, cellSpec.json))
      }
    } catch let error as APIError where error.code == .approvalPending {
      // The cell stays for the process that is voted on.
      throw error
    } catch {
      // The first error is the one to tell.
      _ = try? await client.call("DELETE", path)
      try? await Waiting.poll(.now + .seconds(10)) { (try await client.call("GET", path).isNull, "") }
      throw error
    }
  }

  /// Waits until a resource has started, or throws with the reason why it will not.
  private static func wait<Kind>(
    for kind: Kind.Type, _ path: String, _ client: APIClient, hasStarted: (Fetched<Kind>) -> Bool
  ) async throws {
    try await Waiting.poll(.now + .seconds(300)) {
      let resource = Fetched<Kind>(answer: try await client.resource(path))
      let status = resource.untyped.commonStatus
      let message = status.message ?? "it has not started"
      // In a cluster it is also pending, without a reason, on the way to its node.
      if !hasStarted(resource), status.observedGeneration != nil || status.reason != nil,
        ["Failed", "BackOff", "Pending"].contains(status.phase)
      {
        throw APIError(.failedPrecondition, message)
      }
      return (hasStarted(resource), message)
    }
  }
}
