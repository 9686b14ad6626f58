import AgentsSchema
import Arguments
import Client
import Model

/// Implements `aether agent spending`.
enum SpendingCommand {
  static let spending = Command(
    "spending", "Show a month's tokens and cost by model, including those of deleted agents",
    discussion: """
      CACHED is part of TOKENS-IN. ESTIMATED is the part of all tokens that providers have not reported.
      COST needs agents.prices in the daemon's configuration.
      """,
    options: [
      .value("month", nil, "YYYY-MM", "Calendar month in UTC [default: the current one]"), OwnerScope.option, .json,
    ]
  ) { arguments in
    let scope = try OwnerScope(arguments)
    let query = arguments.value("month").map { "?month=" + APIClient.segment($0) } ?? ""
    let list = V1.SpendingList(try await scope.reader.call("GET", "/v1/spending" + query))
    var table = Table(scope.cells(owner: "OWNER", ["MODEL", "TOKENS-IN", "CACHED", "TOKENS-OUT", "ESTIMATED", "COST"]))
    for item in list.items {
      let counts = [item.inputTokens, item.cacheReadTokens, item.outputTokens, item.estimatedTokens].map { "\($0)" }
      let cost = Quota.costText(Int64((min(max(item.cost, 0), 1e12) * Double(Quota.costScale)).rounded()))
      table.add(scope.cells(owner: item.owner, [Readable.whole(item.model)] + counts + [cost]))
    }
    try Output.write(list.json, arguments, or: table.text)
    if !arguments.wantsJSON { await scope.noteOtherOwners(have: "tokens and costs", at: "/v1/spending" + query) }
    return 0
  }
}
