import AgentsSchema
import Model

/// Validates `spec.tools.approval`, whose rules name the tools that need the vote of a swarm.
enum ToolApproval {
  static let automatonCall = "automaton.call"
  static let appCall = "app.call"
  /// The built-in tools whose requests go to the node, which can therefore enforce their approval.
  static let nodeTools = [automatonCall, appCall]
  static let builtInTools = V1.Agent.Spec.Tools.EnabledItem.allCases.map(\.rawValue) + nodeTools

  /// Throws if the specification has a rule that would guard nothing, such as a misspelt one, or a swarm that it
  /// cannot use.
  static func check(_ spec: V1.Agent.Spec) throws(APIError) {
    guard let tools = spec.tools else { return }
    for (field, isSet) in [("approval", tools.approval != nil), ("swarm", tools.swarm != nil)]
    where isSet && spec.speaks != nil {
      throw .invalid("spec.tools.\(field)", "has no effect with spec.speaks, whose program brings its own tools")
    }
    if tools.swarm != nil, let index = tools.servers.firstIndex(where: { $0.name == SwarmCalls.serverName }) {
      throw .invalid("spec.tools.servers[\(index)].name", "is that of the swarm's tools", accepted: "another name")
    }
    let serverPrefixes = tools.serverNames.map { $0 + ToolServerSpec.separator }
    for (index, rule) in (tools.approval?.tools ?? []).enumerated() {
      let coversToolOrServer = (builtInTools + serverPrefixes).contains(where: rule.covers)
      let isForToolOfServer = serverPrefixes.contains(where: rule.hasPrefix)
      guard coversToolOrServer || isForToolOfServer else {
        throw .invalid(
          "spec.tools.approval.tools[\(index)]", "matches no tool",
          accepted: (builtInTools + serverPrefixes.map { $0 + "TOOL" }).joined(separator: ", "))
      }
    }
    try requireGuardedCommands(tools)
  }

  /// Throws if a tool in the sandbox needs approval but `cmd.run` does not, since a command can do what any of them
  /// does.
  private static func requireGuardedCommands(_ tools: V1.Agent.Spec.Tools) throws(APIError) {
    let enabled = (tools.has(.enabled) ? tools.enabled : V1.Agent.Spec.Tools.EnabledItem.allCases).map(\.rawValue)
    guard enabled.contains("cmd.run"), tools.approvingSwarm(of: "cmd.run") == nil,
      let guarded = enabled.first(where: { tools.approvingSwarm(of: $0) != nil })
    else { return }
    throw .invalid(
      "spec.tools.approval.tools", "guards \(guarded), but cmd.run can do the same without a vote",
      accepted: "cmd.run in this list too, or spec.tools.enabled without it")
  }
}

extension ServedTool {
  /// Returns the names that a rule may use for the tool: the one that the model sees, and the server's own spelling.
  func ruleNames(server: String) -> [String] { [name, server + ToolServerSpec.separator + ownName] }
}

extension V1.Agent.Spec.Tools {
  /// The names of the MCP servers, followed by the one that stands for the agent's swarm if it has one.
  var serverNames: [String] { servers.map(\.name) + (swarm == nil ? [] : [SwarmCalls.serverName]) }

  /// Returns an error message if an approval rule for a server matches none of its tools.
  func unmatchedRuleMessage(server: String, tools: [ServedTool]) -> String? {
    let names = tools.flatMap { $0.ruleNames(server: server) }
    let unmatched = approval?.tools.first { rule in
      rule.hasPrefix(server + ToolServerSpec.separator) && !names.contains(where: rule.covers)
    }
    return unmatched.map {
      "\($0.printable(80)) in spec.tools.approval matches no tool of \(server), so none of them can be called"
    }
  }

  /// Returns the swarm that must approve a call of a tool, or `nil` if it needs no approval.
  func approvingSwarm(of tool: String) -> String? {
    guard let approval, approval.tools.contains(where: { $0.covers(tool: tool) }) else { return nil }
    return approval.swarm
  }
}

extension String {
  /// Returns whether this item of `spec.tools.approval.tools` applies to a tool. A final `*` matches any rest of a
  /// name.
  func covers(tool: String) -> Bool { hasSuffix("*") ? tool.hasPrefix(dropLast()) : tool == self }
}
