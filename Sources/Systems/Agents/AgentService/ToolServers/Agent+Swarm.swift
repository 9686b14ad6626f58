import AgentsSchema
import HTTP
import JSON
import Model
import SwarmTools

/// The tools of the swarm that has made an agent, and calls that wait for the vote of one.
extension Agent {
  /// Its tools are named like those of an MCP server.
  static let swarmServer = "swarm"
  private static let passesMax = 16

  private func swarms() throws -> any SwarmTools {
    guard let swarms = try fleet.gateway().gateway.service((any SwarmTools).self) else {
      throw APIError(.unavailable, "the agent's node runs no swarms")
    }
    return swarms
  }

  func swarmTools(of swarm: String) async throws -> [ServedTool] {
    try await swarms().tools(of: resource, in: swarm).compactMap {
      ServedTool($0, ownName: $0["name"].text, server: Self.swarmServer)
    }
  }

  /// - Returns: `nil` if the call is for an MCP server, and may go on.
  func answerForSwarm(_ name: String, _ arguments: JSON, of server: ToolServer?) async throws -> JSON? {
    let tools = spec.fields.tools ?? .empty
    let prefix = Self.swarmServer + ToolServerSpec.separator
    do {
      let names = try await names(ofTool: name, of: server)
      if let swarm = names.lazy.compactMap(tools.approver).first {
        if let id = try await swarms().openVote(on: name, arguments, of: resource, in: swarm) {
          let notice = "this call waits for a vote: aether swarm show \(swarm) \(id)"
          return ["pending": true, "notice": .string(notice)]
        }
        note("swarm \(swarm) has approved a call of \(name.printable(80))", isRefused: false)
        if ToolApproval.ofNode.contains(name) { passes = (passes + [(name, arguments)]).suffix(Self.passesMax) }
      }
      if ToolApproval.builtIn.contains(name) { return .some([:]) }
      guard let swarm = tools.swarm, name.hasPrefix(prefix) else { return .none }
      let text = try await swarms().call(String(name.dropFirst(prefix.count)), arguments, by: resource, in: swarm)
      return ["text": .string(ToolResult.shortened(text))]
    } catch  where !Task.isCancelled {
      return ["text": .string(error.reason), "isError": true]
    }
  }

  /// Those by which a rule can mean it.
  ///
  /// - Throws: if a rule for its server matches no tool, since it may be meant for this one.
  private func names(ofTool name: String, of server: ToolServer?) async throws -> [String] {
    guard let tools = spec.fields.tools, tools.approval != nil else { return [name] }
    let all: [ServedTool]
    if let server {
      all = try await server.list().list.tools
    } else if let swarm = tools.swarm, name.hasPrefix(Self.swarmServer + ToolServerSpec.separator) {
      all = try await swarmTools(of: swarm)
    } else {
      return [name]
    }
    let serverName = server?.spec.name ?? Self.swarmServer
    if let problem = tools.unmatchedRule(of: serverName, all) { throw APIError(.failedPrecondition, problem) }
    return all.first { $0.name == name }?.names(in: serverName) ?? [name]
  }

  /// Programs in the sandbox can send the requests of `automaton.call` and `app.call` too, so the node checks that
  /// this very one was approved.
  func takePass(for head: HTTPRequestHead, content: [UInt8]) throws {
    let tool = head.path.hasPrefix("/v1/apps/") ? "app.call" : "automaton.call"
    guard let swarm = spec.fields.tools?.approver(of: tool) else { return }
    let body = content.isEmpty ? [:] : try JSON.parse(content)
    let index = passes.firstIndex { name, arguments in
      let approved =
        tool == "app.call"
        ? arguments.with(["name": .none]) : arguments["inputs"].flatMap { $0.isNull ? .none : $0 } ?? [:]
      return name == tool && head.path.split(separator: "/")[2] == PercentCoding.encode(arguments["name"].text)
        && approved == body
    }
    guard let index else { throw APIError(.forbidden, "swarm \(swarm) has not approved this call of \(tool)") }
    passes.remove(at: index)
  }
}

/// `spec.tools.approval`
enum ToolApproval {
  static let ofNode = ["automaton.call", "app.call"]
  static let builtIn = V1.Agent.Spec.Tools.EnabledItem.allCases.map(\.rawValue) + ofNode

  /// A name that is misspelt would guard nothing.
  static func check(_ spec: V1.Agent.Spec) throws(APIError) {
    guard let tools = spec.tools else { return }
    for (field, isSet) in [("approval", tools.approval != nil), ("swarm", tools.swarm != nil)]
    where isSet && spec.speaks != nil {
      throw .invalid("spec.tools.\(field)", "has no effect with spec.speaks, whose program brings its own tools")
    }
    if tools.swarm != nil, let index = tools.servers.firstIndex(where: { $0.name == Agent.swarmServer }) {
      throw .invalid("spec.tools.servers[\(index)].name", "is that of the swarm's tools", accepted: "another name")
    }
    let prefixes = (tools.servers.map(\.name) + (tools.swarm == nil ? [] : [Agent.swarmServer])).map {
      $0 + ToolServerSpec.separator
    }
    for (index, pattern) in (tools.approval?.tools ?? []).enumerated()
    where !(builtIn + prefixes).contains(where: pattern.covers) && !prefixes.contains(where: pattern.hasPrefix) {
      throw .invalid(
        "spec.tools.approval.tools[\(index)]", "matches no tool",
        accepted: (builtIn + prefixes.map { $0 + "TOOL" }).joined(separator: ", "))
    }
    try requireGuardedCommands(tools)
  }

  /// A command can do all that the other tools in the sandbox do.
  private static func requireGuardedCommands(_ tools: V1.Agent.Spec.Tools) throws(APIError) {
    let enabled = (tools.has(.enabled) ? tools.enabled : V1.Agent.Spec.Tools.EnabledItem.allCases).map(\.rawValue)
    guard enabled.contains("cmd.run"), tools.approver(of: "cmd.run") == nil,
      let guarded = enabled.first(where: { tools.approver(of: $0) != nil })
    else { return }
    throw .invalid(
      "spec.tools.approval.tools", "guards \(guarded), but cmd.run can do the same without a vote",
      accepted: "cmd.run in this list too, or spec.tools.enabled without it")
  }
}

extension ServedTool {
  fileprivate func names(in server: String) -> [String] { [name, server + ToolServerSpec.separator + ownName] }
}

extension V1.Agent.Spec.Tools {
  /// What is wrong if a rule for that server matches none of its tools.
  func unmatchedRule(of server: String, _ tools: [ServedTool]) -> String? {
    let names = tools.flatMap { $0.names(in: server) }
    let rule = approval?.tools.first {
      $0.hasPrefix(server + ToolServerSpec.separator) && !names.contains(where: $0.covers)
    }
    return rule.map {
      "\($0.printable(80)) in spec.tools.approval matches no tool of \(server), so none of them can be called"
    }
  }

  /// The swarm that must approve a call of that tool.
  fileprivate func approver(of tool: String) -> String? {
    approval.flatMap { $0.tools.contains { $0.covers(tool: tool) } ? $0.swarm : nil }
  }
}

extension String {
  /// As an item of `spec.tools.approval.tools`.
  func covers(tool: String) -> Bool { hasSuffix("*") ? tool.hasPrefix(dropLast()) : tool == self }
}
