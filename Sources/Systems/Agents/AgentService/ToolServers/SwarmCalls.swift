import AgentsSchema
import HTTP
import JSON
import Model
import SwarmTools

/// Connects an agent's tool calls to swarms. It calls the tools of the swarm that has created the agent, and holds back
/// the calls that `spec.tools.approval` puts to a vote.
final class SwarmCalls {
  /// A call of an automaton or an app that a swarm has approved.
  private struct ApprovedCall {
    let tool: String
    let arguments: JSON

    /// The body of the request that the runtime sends for this call.
    var expectedBody: JSON {
      if tool == ToolApproval.appCall { return arguments.with(["name": .none]) }
      guard let inputs = arguments["inputs"], !inputs.isNull else { return [:] }
      return inputs
    }
  }

  /// The swarm's tools are named as if they came from an MCP server of this name.
  static let serverName = "swarm"
  private static let toolPrefix = serverName + ToolServerSpec.separator
  private static let approvedCallsMax = 16

  /// The approved calls that have yet to be made, oldest first.
  private var approvedCalls: [ApprovedCall] = []

  private let context: AgentContext
  private let declaration: Declaration

  init(_ context: AgentContext, _ declaration: Declaration) {
    self.context = context
    self.declaration = declaration
  }

  /// Returns the tools that a swarm offers to the agent.
  func tools(of swarm: String, isolation: isolated (any Actor)? = #isolation) async throws -> [ServedTool] {
    try await swarms().tools(of: declaration.resource.untyped, in: swarm).compactMap {
      ServedTool($0, ownName: $0["name"].text, server: Self.serverName)
    }
  }

  /// Puts a call to a vote if it needs approval, and makes the call if the tool is the swarm's.
  ///
  /// - Parameter server: The MCP server that the tool's name refers to, if there is one.
  /// - Returns: The answer for the runtime, or `nil` if the call may go on to an MCP server.
  func intercept(_ name: String, _ arguments: JSON, server: ToolServer?, isolation: isolated (any Actor)? = #isolation)
    async throws -> JSON?
  {
    let tools = declaration.spec.fields.tools ?? .empty
    do {
      let names = try await ruleNames(ofTool: name, server: server)
      if let swarm = names.lazy.compactMap(tools.approvingSwarm).first {
        if let vote = try await swarms().openVote(on: name, arguments, of: declaration.resource.untyped, in: swarm) {
          let notice = "this call waits for a vote: aether swarm show \(swarm) \(vote)"
          return ["pending": true, "notice": .string(notice)]
        }
        context.logCall("swarm \(swarm) has approved a call of \(name.printable(80))", isRefused: false)
        if ToolApproval.nodeTools.contains(name) {
          approvedCalls.append(ApprovedCall(tool: name, arguments: arguments))
          approvedCalls = approvedCalls.suffix(Self.approvedCallsMax)
        }
      }
      // An empty answer lets the runtime run one of its own tools.
      if ToolApproval.builtInTools.contains(name) { return .some([:]) }
      guard let swarm = tools.swarm, name.hasPrefix(Self.toolPrefix) else { return .none }
      let ownName = String(name.dropFirst(Self.toolPrefix.count))
      let text = try await swarms().call(ownName, arguments, by: declaration.resource.untyped, in: swarm)
      return ["text": .string(ToolResult.shortened(text))]
    } catch  where !Task.isCancelled {
      return ["text": .string(error.reason), "isError": true]
    }
  }

  /// Uses up the approval of a request to an automaton or an app, and throws if it needs one but has none.
  ///
  /// Any program in the sandbox can send such a request, so the node checks that exactly this one was approved.
  func consumeApproval(for head: HTTPRequestHead, content: [UInt8]) throws {
    let tool = head.path.hasPrefix("/v1/apps/") ? ToolApproval.appCall : ToolApproval.automatonCall
    guard let swarm = declaration.spec.fields.tools?.approvingSwarm(of: tool) else { return }
    let body = content.isEmpty ? [:] : try JSON.parse(content)
    // The caller has checked that the path is /v1/COLLECTION/NAME/ACTION.
    let encodedName = head.path.split(separator: "/")[2]
    let index = approvedCalls.firstIndex { call in
      call.tool == tool && encodedName == PercentCoding.encode(call.arguments["name"].text) && call.expectedBody == body
    }
    guard let index else { throw APIError(.forbidden, "swarm \(swarm) has not approved this call of \(tool)") }
    approvedCalls.remove(at: index)
  }

  private func swarms() throws -> any SwarmTools {
    guard let swarms = try context.fleet.gateway().gateway.service((any SwarmTools).self) else {
      throw APIError(.unavailable, "the agent's node runs no swarms")
    }
    return swarms
  }

  /// Returns the names by which an approval rule can refer to a tool.
  ///
  /// - Throws: If a rule for the tool's server matches none of its tools, since that rule may be meant for this one.
  private func ruleNames(ofTool name: String, server: ToolServer?, isolation: isolated (any Actor)? = #isolation)
    async throws -> [String]
  {
    guard let settings = declaration.spec.fields.tools, settings.approval != nil else { return [name] }
    let offered: [ServedTool]
    if let server {
      offered = try await server.list().list.tools
    } else if let swarm = settings.swarm, name.hasPrefix(Self.toolPrefix) {
      offered = try await tools(of: swarm)
    } else {
      return [name]
    }
    let serverName = server?.spec.name ?? Self.serverName
    if let problem = settings.unmatchedRuleMessage(server: serverName, tools: offered) {
      throw APIError(.failedPrecondition, problem)
    }
    return offered.first { $0.name == name }?.ruleNames(server: serverName) ?? [name]
  }
}
