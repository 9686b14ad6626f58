import Governance
import JSON
import Model

/// The tools of a swarm's agents, as their models see them.
enum AgentTool: String, CaseIterable {
  case show, send, feed, discover, propose, validate, vote, report

  /// The role that an agent needs for this tool, or `nil` if every agent has the tool.
  var requiredRole: AgentGroup.Role? {
    switch self {
    case .show, .send: nil
    case .feed, .discover: .scout
    case .propose: .proposer
    case .validate: .validator
    case .vote: .voter
    case .report: .executor
    }
  }

  static func available(to group: AgentGroup) -> [AgentTool] {
    allCases.filter { $0.requiredRole.map(group.has) ?? true }
  }

  /// Throws unless the arguments fit the tool's schema, and have no other fields.
  func validate(_ arguments: JSON) throws {
    let schema = (definition["inputSchema"] ?? [:]).with(["additionalProperties": false])
    try Schema(json: schema).validate(arguments, path: "arguments")
  }

  /// The tool's name, its description and the JSON schema of its arguments.
  var definition: JSON {
    let initiative = Self.parameter("integer", "Its number. Default: the one that you are asked about")
    let choice = Self.parameter("string", "Your verdict").with(["enum": ["approve", "reject", "abstain"]])
    let reason = Self.parameter("string", "One sentence")
    let score = Self.parameter("integer", "0 to 100")
    return switch self {
    case .show:
      define(
        "Read an initiative with its ballots and results; without one, list the open initiatives and the agents.",
        ["initiative": initiative])
    case .send:
      define(
        "Send a signed message to another agent of the swarm.",
        [
          "to": Self.parameter("string", "The name of an agent, or all"),
          "text": Self.parameter("string", "Up to 4 KB"),
        ],
        required: ["to", "text"])
    case .feed:
      define(
        "Read the swarm's feeds, and list the items that are new.",
        [
          "recordFrom": Self.parameter(
            "integer", "Also record those with at least this score, 0 to 100, as discoveries")
        ])
    case .discover:
      define(
        "Record a discovery, which the swarm's proposers are then shown.",
        [
          "url": Self.parameter("string", "Where it is"), "title": Self.parameter("string", "One line"),
          "description": Self.parameter("string", "Why it matters"), "category": Self.parameter("string", "One word"),
          "score": score,
        ], required: ["url", "title"])
    case .propose:
      define(
        "Propose an initiative for a vote.",
        [
          "title": Self.parameter("string", "One line. Default: that of the discovery that you are asked about"),
          "description": Self.parameter("string", "For validators and voters"),
          "amount": Self.parameter("integer", "Its cost"),
          "tasks": Self.parameter("array", "One prompt for each task that an executor is to carry out")
            .with(["items": ["type": "string"]]),
        ])
    case .validate:
      define(
        "Say whether an initiative should go to a vote.",
        ["choice": choice, "reason": reason, "feasibility": score, "impact": score, "initiative": initiative],
        required: ["choice"])
    case .vote:
      define(
        "Vote on an initiative with your stake.", ["choice": choice, "reason": reason, "initiative": initiative],
        required: ["choice"])
    case .report:
      define(
        "Say how your task went.",
        [
          "succeeded": Self.parameter("boolean", "Whether it is done"),
          "message": Self.parameter("string", "The result"),
        ],
        required: ["succeeded"])
    }
  }

  private func define(_ summary: String, _ parameters: JSON, required: JSON = []) -> JSON {
    [
      "name": .string(rawValue), "description": .string(summary),
      "inputSchema": ["type": "object", "properties": parameters, "required": required],
    ]
  }

  private static func parameter(_ type: String, _ summary: String) -> JSON {
    ["type": .string(type), "description": .string(summary)]
  }
}
