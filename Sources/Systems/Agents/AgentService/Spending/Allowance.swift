import Egress
import JSON
import Model

/// What the leader knows about an owner, and another node needs to admit the owner's requests to models.
struct Allowance: Equatable, Sendable {
  var account: Ledger.Account
  var tokensMax: Int64
  /// The limit in the unit of the quota `cost`.
  var costMax: Int64
  /// What the owner has spent on the other nodes in that month.
  var elsewhere = Spending()
  /// Whether the owner is a user who has been removed.
  var isRemoved = false
  /// Whether a user of that name has been removed, even if a team of the same name goes on.
  var isRemovedUser = false

  /// Throws if the owner may not begin another request.
  ///
  /// - Parameter spent: What the owner has spent on all nodes.
  func requireRoom(after spent: Spending) throws(APIError) {
    let owner = account.owner
    if isRemoved { throw APIError(.forbidden, "user \(owner) was removed") }
    for (quota, used, limit) in [(Quota.tokens, spent.tokens.total, tokensMax), (.cost, spent.quotaCost, costMax)]
    where used >= limit {
      throw APIError(
        .forbidden,
        "the quota \(quota.name) of \(owner) is used up for \(account.month): \(quota.text(used)) of "
          + "\(quota.text(limit)); an administrator can raise it with: aether user quota \(owner) \(quota.name)=AMOUNT")
    }
  }

  var json: JSON {
    [
      "owner": .string(account.owner.text), "month": .string(account.month.description),
      "tokensMax": .integer(tokensMax), "costMax": .integer(costMax), "elsewhere": elsewhere.json,
      "isRemoved": .bool(isRemoved), "isRemovedUser": .bool(isRemovedUser),
    ]
  }
}

extension Allowance {
  init?(json: JSON) {
    guard let owner = json["owner"]?.stringValue, let month = Month(json["month"].text),
      let tokensMax = json["tokensMax"]?.integerValue, let costMax = json["costMax"]?.integerValue
    else { return nil }
    self.init(
      account: Ledger.Account(owner: ExactString(owner), month: month), tokensMax: tokensMax, costMax: costMax,
      elsewhere: Spending(json: json["elsewhere"] ?? [:]), isRemoved: json["isRemoved"] == true,
      isRemovedUser: json["isRemovedUser"] == true)
  }
}
