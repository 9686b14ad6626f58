import JSON
import Model

/// Some of the people whom a provider knows: those who match any entry.
struct Audience: Sendable {
  private let domains: [String]
  private let users: [String]
  let groups: [String]

  init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    domains = try reader.stringArray("domains").map { $0.trimmingPrefix("@").lowercased() }
    users = try reader.stringArray("users")
    // Entra writes the ids of groups in lower case.
    groups = try reader.stringArray("groups").map { group in
      group.count == 36 && group.allSatisfy { $0.isHexDigit || $0 == "-" } ? group.lowercased() : group
    }
    try reader.refuseUnknown()
    if let wrong = domains.first(where: { $0.isEmpty || !$0.allSatisfy { $0.isASCII && !"*@/, ".contains($0) } }) {
      throw .invalid(path + ".domains", "has \"\(wrong.prefix(80))\"", accepted: "whole domains, such as example.com")
    }
    if let wrong = users.first(where: { $0.contains("*") }) {
      throw .invalid(path + ".users", "has \"\(wrong.prefix(80))\"", accepted: "whole names; for a domain, use domains")
    }
    guard domains + users + groups != [] else {
      throw .invalid(path, "names nobody", accepted: "domains, users or groups")
    }
  }

  func includes(_ user: String, _ claims: JSONObject, groups theirs: [String]) -> Bool {
    // Lowering the case turns some other letters into ASCII.
    let address = claims.verifiedAddress.flatMap { $0.allSatisfy(\.isASCII) ? $0.lowercased() : nil }
    // Anybody can keep a private account of Google with an address that was once theirs. Only `hd` says whose the account is.
    let isGoogle = claims["iss"].text.trimmingPrefix("https://") == ProviderSettings.google
    let own = address?.split(separator: "@").dropFirst().last.map(String.init)
    let domain = isGoogle && own != "gmail.com" ? claims["hd"]?.stringValue : own
    let isHeld = !isGoogle || domain != nil
    let users = users.filter { isHeld || !$0.contains("@") }
    return domain.map(domains.contains) == true || users.contains { $0.isExactly(user) || $0.lowercased() == address }
      || theirs.contains { group in groups.contains { $0.isExactly(group) || ("/" + $0).isExactly(group) } }
  }
}

extension JSONObject {
  /// Of the claims of an ID token. Entra has `xms_edov` in place of the standard claim, and some send text.
  var verifiedAddress: String? {
    let yes: [JSON] = [true, "true", "1"]
    return (self["email_verified"] ?? self["xms_edov"]).map(yes.contains) == true ? self["email"]?.stringValue : nil
  }

  /// A name such as https://example.com/roles is a claim; realm_access.roles is a path. `nil`: there is no such claim.
  func values(ofClaim name: String) -> [String]? {
    let claim = self[name] ?? name.split(separator: ".").reduce(JSON?.some(.object(self))) { $0?[String($1)] }
    return claim.map { $0.stringValue.map { [$0] } ?? claim.words }
  }
}
