import NodeClient
import Arguments
import Client
import JSON
import Model
import WebSocket

/// `aether run`: an image, a cell and a process in one line.
enum RunCommand {
  static let command = Command(
    "run", "Run an image, or a command of this machine, in a new cell",
    discussion: """
      examples:
        aether run --rm -it debian:12 bash
        aether run --rm -- python3 -c 'print(1)'
        aether run nginx.tar -p 8080:80
        aether run -d --name db -v ./data:/var/lib/postgresql/data -e POSTGRES_PASSWORD=x postgres:16
      IMAGE is a name such as debian:12, or an archive or folder on this machine. The command begins after -- or with the
      first word after IMAGE that is not one of these options.
      Without IMAGE the cell has the files of the daemon's machine, read-only.
      Without --rm the cell and its files stay until `aether delete cell NAME`. Ports are published on 127.0.0.1 unless an
      address is given. There is no access to other networks without --egress.
      """,
    options: Attachment.options + RunOptions.all,
    operands: [Operand("IMAGE", "such as debian:12 or nginx.tar", .optional, completion: .files)], runsCommand: true
  ) { arguments in
    if arguments.operand("IMAGE") == nil {
      guard !arguments.rest.isEmpty else { throw UsageError("IMAGE or -- COMMAND is missing", path: arguments.path) }
      if let option = ["pull", "publish-all", "entrypoint"].first(where: arguments.isGiven) {
        throw UsageError("--\(option) needs IMAGE", path: arguments.path)
      }
    }
    let client = try APIClient(arguments)
    var options = try RunOptions(
      arguments, isAdministrator: client.context.isLocalAdministrator || client.context.isDevelopmentAdministrator)
    try await options.fetchImage(client, isWaitedFor: arguments.flag("detach"))
    try await options.createVolumes(client)
    if arguments.flag("detach") {
      try await declare(options, client)
      try Output.write(options.name + "\n")
      return 0
    }
    let attachment = try await Attachment("/v1/runs", hasInput: options.hasInput, arguments, client)
    let request: JSON = [
      "name": .string(options.name), "cell": .object(options.cell), "process": .object(options.process),
    ]
    try await attachment.socket.send(request.text())
    if let status = try await attachment.receive() { return status }
    return try await attachment.run(forwardsSignals: true)
  }

  /// Returns when the process has been started. If it cannot be, nothing is left.
  private static func declare(_ options: RunOptions, _ client: APIClient) async throws {
    let (cell, process) = (options.name, options.name + "/main")
    func resource(_ kind: String, _ name: String, _ spec: JSONObject) -> JSON {
      ["kind": .string(kind), "metadata": ["name": .string(name)], "spec": .object(spec)]
    }
    // Until the process has started the cell must stay, so that a failure can be read.
    var spec = options.cell
    spec["autoRemove"] = nil
    let path = "/v1/cells/" + APIClient.segment(cell)
    _ = try await client.call("POST", "/v1/cells", body: resource("Cell", cell, spec))
    do {
      try await wait(path, for: "readyAt", client)
      _ = try await client.call("POST", "/v1/processes", body: resource("Process", process, options.process))
      try await wait("/v1/processes/" + APIClient.segment(process), for: "startedAt", client)
      if spec != options.cell { _ = try await client.call("PUT", path, body: resource("Cell", cell, options.cell)) }
    } catch {
      // The first error is the one to tell.
      _ = try? await client.call("DELETE", path)
      try? await Waiting.poll(.now + .seconds(10)) { (try await client.call("GET", path).isNull, "") }
      throw error
    }
  }

  /// Waits until the status of a resource has a field, or says why it will not.
  private static func wait(_ path: String, for field: String, _ client: APIClient) async throws {
    try await Waiting.poll(.now + .seconds(300)) {
      let status = try await client.call("GET", path)["status"] ?? [:]
      let message = status["message"]?.stringValue ?? "it has not started"
      // In a cluster it is also pending, without a reason, on the way to its node.
      if status[field] == nil, status["observedGeneration"] ?? status["reason"] != nil,
        ["Failed", "BackOff", "Pending"].contains(status["phase"]?.stringValue)
      {
        throw APIError(.failedPrecondition, message)
      }
      return (status[field] != nil, message)
    }
  }
}
