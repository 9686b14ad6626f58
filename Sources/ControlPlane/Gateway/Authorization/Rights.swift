import JSON
import Model

/// What somebody who is not an administrator may do with whose resources. A value without I/O.
///
/// The rules of the configuration and those stored with the user count together. The resources of the user's team are
/// like the user's own. A viewer only reads, whatever rules allow.
struct Rights: Sendable {
  static let viewer = "viewer"

  var requester: AccessPolicy.Requester
  var configured: AccessPolicy
  var stored = AccessPolicy()
  var team: String?
  var isViewer = false

  /// Whether anything is refused to the requester.
  func limits(owner: String) -> Bool { isViewer || hasRules(owner) }

  /// Whether the requester has access to any resource of the owner.
  func reaches(_ owner: String) -> Bool {
    if requester.workloadOwner != nil { return configured.reaches(owner, by: requester) }
    return names(of: owner)[0].isExactly(requester.user) || policies.contains { $0.reaches(owner, by: requester) }
  }

  func allows(_ action: AccessAction, kind: String?, _ scope: AccessPolicy.Scope, owner: String) -> Bool {
    guard !isViewer || action == .get || action == .logs else { return false }
    return !hasRules(owner)
      || deciding(owner).contains { $0.policy.allows(action, kind: kind, scope, owner: $0.owner, by: requester) }
  }

  /// - Throws: ``APIError`` `forbidden` that names the role or the rules, and what they allow.
  func check(_ action: AccessAction, kind: String?, _ scope: AccessPolicy.Scope, owner: String) throws(APIError) {
    guard !allows(action, kind: kind, scope, owner: owner) else { return }
    var reasons: [String] = []
    if isViewer, action != .get, action != .logs {
      reasons = ["the role \(Rights.viewer): get, logs"]
    } else {
      for (policy, name) in deciding(owner) {
        do { try policy.check(action, kind: kind, scope, owner: name, by: requester) } catch {
          if stored.isEmpty, team == nil { throw error }
          if let rules = error.accepted, rules != "nothing", !reasons.contains(rules) { reasons.append(rules) }
        }
      }
    }
    let what = if case .one(let name) = scope { " \"\(name.prefix(80))\"" } else { "" }
    let accepted = reasons.isEmpty ? "nothing" : reasons.joined(separator: "; ")
    throw APIError(
      .forbidden,
      "\(requester.user.prefix(80)) may not \(action.rawValue) \(kind ?? "all kinds")\(what) of \(owner.prefix(80)); "
        + "allowed by \(accepted)", accepted: accepted)
  }

  private var policies: [AccessPolicy] { [configured, stored] }

  /// The names under which rules know an owner: rules without `owners` are about the team as well.
  private func names(of owner: String) -> [String] {
    team?.isExactly(owner) == true ? [requester.user, owner] : [owner]
  }

  private func hasRules(_ owner: String) -> Bool {
    policies.contains { $0.limits(requester, owner: names(of: owner)[0]) }
  }

  private func deciding(_ owner: String) -> [(policy: AccessPolicy, owner: String)] {
    policies.flatMap { policy in names(of: owner).filter { policy.limits(requester, owner: $0) }.map { (policy, $0) } }
  }
}

extension AccessPolicy {
  /// The rules that are stored with a user, which do not say for whom they are.
  init(stored rules: [JSON]) throws(APIError) {
    try self.init(rules.map { $0.with(["users": ["*"]]) }, path: "access")
  }

  /// Whether rules say what the holders of a role may do with their own resources.
  func defines(role: String) -> Bool {
    limits(Requester(user: "", roles: [role]), owner: "") && !limits(Requester(user: ""), owner: "")
  }
}
