import JSON
import Testing

@testable import Model

@Suite struct AccessPolicyTests {
  private static let rules = """
    [
      {"users": ["ci"], "kinds": ["Cell", "Process"], "names": ["ci", "ci/*"], "actions": ["get", "apply", "delete"]},
      {"users": ["ci"], "names": ["ci/*"], "actions": ["logs"]},
      {"roles": ["support"], "owners": ["*"], "actions": ["get", "logs"]},
      {"identities": ["spiffe://aether.local/client/deploy-*"], "owners": ["shop"], "names": ["web/*-blue"]},
      {"users": ["eve"], "owners": ["ada"]}
    ]
    """

  private func read(_ text: String = rules) throws -> AccessPolicy {
    try AccessPolicy(JSON.parse(text).arrayValue ?? [], path: "policy.access")
  }

  private struct Case {
    var who: AccessPolicy.Requester
    var action: AccessAction
    var kind: String?
    var scope: AccessPolicy.Scope
    var owner: String
    var isAllowed: Bool

    init(
      _ who: AccessPolicy.Requester, _ action: AccessAction, _ kind: String?, _ scope: AccessPolicy.Scope,
      of owner: String, _ isAllowed: Bool
    ) {
      (self.who, self.action, self.kind) = (who, action, kind)
      (self.scope, self.owner, self.isAllowed) = (scope, owner, isAllowed)
    }
  }

  @Test func rulesDecide() throws {
    let ada = AccessPolicy.Requester(user: "ada")
    let ci = AccessPolicy.Requester(user: "ci")
    let eve = AccessPolicy.Requester(user: "eve")
    let helper = AccessPolicy.Requester(user: "bob", roles: ["support"])
    let deploy = AccessPolicy.Requester(user: "deploy-7", spiffeID: "spiffe://aether.local/client/deploy-7")
    let liar = AccessPolicy.Requester(user: "deploy-7", spiffeID: "spiffe://aether.local.evil/client/deploy-7")
    let cases: [Case] = [
      // Nobody limits ada; others are none of her business.
      Case(ada, .exec, "Cell", .one("x"), of: "ada", true), Case(ada, .get, nil, .every, of: "ada", true),
      Case(ada, .get, "Cell", .one("x"), of: "eve", false),
      // The rules for ci together.
      Case(ci, .apply, "Process", .one("ci/web"), of: "ci", true), Case(ci, .get, "Cell", .one("ci"), of: "ci", true),
      Case(ci, .get, "Cell", .one("cinema"), of: "ci", false), Case(ci, .apply, "App", .one("ci/web"), of: "ci", false),
      Case(ci, .logs, "App", .one("ci/web"), of: "ci", true), Case(ci, .logs, "App", .one("ci"), of: "ci", false),
      Case(ci, .exec, "Cell", .one("ci"), of: "ci", false), Case(ci, .get, "Cell", .every, of: "ci", false),
      Case(ci, .get, "Cell", .some, of: "ci", true), Case(ci, .get, "App", .some, of: "ci", false),
      Case(ci, .get, nil, .some, of: "ci", false), Case(ci, .logs, nil, .some, of: "ci", true),
      Case(ci, .get, "Cell", .one("ci"), of: "ada", false),
      // Rules with owners add access, and take nothing away.
      Case(helper, .logs, "Process", .one("a/b"), of: "ada", true), Case(helper, .get, nil, .every, of: "ada", true),
      Case(helper, .exec, "Cell", .one("a"), of: "ada", false), Case(helper, .exec, "Cell", .one("a"), of: "bob", true),
      Case(eve, .delete, "Cell", .one("a"), of: "ada", true), Case(eve, .delete, "Cell", .one("a"), of: "shop", false),
      // A SPIFFE ID.
      Case(deploy, .apply, "Process", .one("web/a-blue"), of: "shop", true),
      Case(deploy, .apply, "Process", .one("web/a-green"), of: "shop", false),
      Case(liar, .apply, "Process", .one("web/a-blue"), of: "shop", false),
      Case(AccessPolicy.Requester(user: "deploy-7"), .apply, "Process", .one("web/a-blue"), of: "shop", false),
    ]
    let policy = try read()
    for (index, row) in cases.enumerated() {
      #expect(
        policy.allows(row.action, kind: row.kind, row.scope, owner: row.owner, by: row.who) == row.isAllowed,
        "case \(index): \(row)")
    }
    #expect(policy.limits(ci, owner: "ci") && !policy.limits(helper, owner: "bob") && policy.limits(ada, owner: "x"))
    #expect(policy.reaches("shop", by: deploy) && !policy.reaches("ada", by: deploy) && !policy.reaches("ci", by: ci))
  }

  @Test func withoutRulesPeopleHaveTheirOwn() {
    let policy = AccessPolicy()
    let ada = AccessPolicy.Requester(user: "ada")
    for action in AccessAction.allCases {
      #expect(policy.allows(action, kind: nil, .every, owner: "ada", by: ada))
      #expect(!policy.allows(action, kind: "Cell", .one("x"), owner: "eve", by: ada))
      // Names that only look alike are different users.
      #expect(
        !policy.allows(action, kind: "Cell", .one("x"), owner: "e\u{301}", by: AccessPolicy.Requester(user: "é")))
    }
  }

  @Test func refusalsNameTheRules() throws {
    let ci = AccessPolicy.Requester(user: "ci")
    let error = #expect(throws: APIError.self) {
      try read().check(.exec, kind: "Cell", .one("ci"), owner: "ci", by: ci)
    }
    #expect(error?.code == .forbidden)
    #expect(
      error?.message
        == "ci may not exec Cell \"ci\"; the daemon's configuration allows: policy.access[0]: get, apply, delete of Cell, "
        + "Process named ci, ci/*; policy.access[1]: logs of all kinds named ci/*")
    let foreign = #expect(throws: APIError.self) {
      try read().check(.get, kind: "Cell", .one("x"), owner: "ada", by: ci)
    }
    #expect(foreign?.message.hasSuffix("of ada; the daemon's configuration allows: nothing") == true)
  }

  @Test(arguments: [
    ("a*", "a", true), ("a*", "ab/c", true), ("a*", "ba", false), ("*a", "ba", true), ("*a", "ab", false),
    ("a*b*c", "abc", true), ("a*b*c", "a/b/b/c", true), ("a*b*c", "acb", false), ("a*a", "a", false),
    ("a*a", "aa", true), ("*ab*ab", "ab", false), ("*ab*ab", "abab", true), ("a", "a", true), ("a", "A", false),
    ("", "", true), ("", "a", false), ("**", "", true),
  ])
  func patterns(_ pattern: String, _ text: String, _ isMatch: Bool) {
    #expect(TextPattern(pattern).matches(text) == isMatch)
  }

  @Test func mistakesAreNamed() throws {
    for (text, field) in [
      ("[{}]", "policy.access[0]"), (#"[{"users": []}]"#, "policy.access[0]"),
      (#"[{"users": ["a"], "action": ["get"]}]"#, "policy.access[0].action"),
      (#"[{"users": ["a"]}, {"users": ["a"], "actions": ["read"]}]"#, "policy.access[1].actions[0]"),
      (#"[{"roles": ["ops", "admin"]}]"#, "policy.access[0].roles[1]"),
      (#"[{"identities": ["spiffe://a*/client/x"]}]"#, "policy.access[0].identities[0]"),
      (#"[{"identities": ["spiffe://a"]}]"#, "policy.access[0].identities[0]"),
      (#"[{"identities": ["ada"]}]"#, "policy.access[0].identities[0]"),
      (#"[{"users": ["a"], "kinds": ["cells", "cats"]}]"#, "policy.access[0].kinds[1]"), ("[7]", "policy.access[0]"),
    ] {
      let error = #expect(throws: APIError.self) {
        var policy = try read(text)
        try policy.resolveKinds(KindRegistry([try Self.cell]))
      }
      #expect(error?.field == field, "\(text): \(String(describing: error))")
    }
    var policy = try read(#"[{"users": ["a"], "kinds": ["cells", "c"]}]"#)
    try policy.resolveKinds(KindRegistry([try Self.cell]))
    #expect(policy.rules[0].kinds == ["Cell", "Cell"])
  }

  private static var cell: KindDefinition {
    get throws {
      KindDefinition(
        kind: "Cell", plural: "cells", singular: "cell", shortNames: ["c"], summary: "",
        schema: SpecSchema(#"{"type":"object"}"#),
        columns: [], validate: { _, _ in })
    }
  }
}
