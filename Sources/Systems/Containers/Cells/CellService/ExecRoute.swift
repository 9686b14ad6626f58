import ContainersSchema
import Gateway
import HTTPServer
import JSON
import Linux
import Model
import Node
import NodeAPI

extension CellRoutes {
  /// Runs a command inside a cell.
  @Sendable func exec(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Cell.kind, context)
    try ExecConnection.checkQuery(of: request)
    var command = try ExecConnection.command(of: request)
    let hasInput = try ExecConnection.hasInput(request)
    let resource = try await startedCell(key)
    let cell = resource.metadata.uid
    if resource.metadata.labels["aether/container"] != nil,
      let process = try await process(ofContainer: key, for: try context.caller())
    {
      command.resemble(process)
    }
    return try await ExecConnection.response(to: request) { [node, command] client in
      await ExecConnection.run(command, hasInput: hasInput, in: cell, of: node.host(of: cell), client)
    }
  }

  /// The process of a pod's container, with the values of its variables and the privileges that the caller could grant.
  private func process(ofContainer key: ResourceKey, for caller: Caller) async throws -> ProcessConfiguration? {
    let main = ResourceKey(owner: key.owner, kind: V1.Process.kind, name: key.name + "/main")
    guard let resource = try await gateway.store.find(main) else { return nil }
    var spec = try ProcessSpec(resource.spec)
    // An administrator may have granted them to that program, not to whatever its owner runs.
    func mayGrant(_ right: NodeRight) -> Bool {
      (try? gateway.authorize(NodeRight.Request("spec", right), by: caller)) != nil
    }
    spec.capabilities = spec.capabilities.filter { mayGrant(.capability($0)) }
    spec.setuidCapabilities = spec.setuidCapabilities.filter { mayGrant(.capability($0)) }
    if !mayGrant(.capability("SYS_RESOURCE")) { spec.ulimits.removeAll(where: \.resource.affectsNode) }
    if !mayGrant(.unconfined) { spec.seccomp = .default }
    var process = try driver.configuration("exec", main, spec)
    do { process.secrets = try await driver.supplies.values.variables(spec.secrets, owner: key.owner) } catch {
      throw APIError(.failedPrecondition, error.message)
    }
    return process
  }
}

extension ProcessConfiguration {
  /// Takes the variables, user, directory, limits and privileges of a process, as far as it has none of its own.
  mutating func resemble(_ process: ProcessConfiguration) {
    secrets = process.secrets.filter { environment[$0.key] == nil }
    environment.merge(process.environment) { own, _ in own }
    if inherited.contains(.directory) { directory = process.directory }
    setuidCapabilities = process.setuidCapabilities.union(process.capabilities)
    supplementaryGroups = process.supplementaryGroups
    seccomp = process.seccomp
    resourceLimits = process.resourceLimits
    if userName == nil {
      (user, userName, group, capabilities) = (process.user, process.userName, process.group, process.capabilities)
    } else if !process.inherited.contains(.capabilities), ["0", "root"].contains(userName?.prefix { $0 != ":" }) {
      // Another user would get them as ambient capabilities.
      capabilities = process.capabilities
    }
    inherited.formIntersection(process.inherited)
  }
}
