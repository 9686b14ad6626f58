import JSON
import Model

/// A set of an identity provider's users, given by domains, names and groups. A user who matches any entry belongs to
/// it.
struct Audience: Sendable {
  private let domains: [String]
  private let users: [String]
  let groups: [String]

  init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    domains = try reader.stringArray("domains").map { $0.trimmingPrefix("@").lowercased() }
    users = try reader.stringArray("users")
    // Entra writes the ids of groups, which are UUIDs, in lower case.
    groups = try reader.stringArray("groups").map { group in
      group.count == 36 && group.allSatisfy { $0.isHexDigit || $0 == "-" } ? group.lowercased() : group
    }
    try reader.refuseUnknown()
    if let invalid = domains.first(where: { $0.isEmpty || !$0.allSatisfy { $0.isASCII && !"*@/, ".contains($0) } }) {
      throw .invalid(path + ".domains", "has \"\(invalid.prefix(80))\"", accepted: "whole domains, such as example.com")
    }
    if let invalid = users.first(where: { $0.contains("*") }) {
      throw .invalid(
        path + ".users", "has \"\(invalid.prefix(80))\"", accepted: "whole names; for a domain, use domains")
    }
    guard domains + users + groups != [] else {
      throw .invalid(path, "names nobody", accepted: "domains, users or groups")
    }
  }

  /// Returns whether a user belongs to the audience, given the claims of their ID token and their groups.
  func includes(_ user: String, _ claims: JSONObject, groups userGroups: [String]) -> Bool {
    // Only ASCII addresses count, because lowercasing turns some other letters into ASCII.
    let address = claims.verifiedAddress.flatMap { $0.allSatisfy(\.isASCII) ? $0.lowercased() : nil }
    // Anybody can keep a personal Google account with an address that was once theirs. Only the `hd` claim says which
    // organization manages an account.
    let isGoogle = claims["iss"].text.trimmingPrefix("https://") == ProviderSettings.google
    let addressDomain = address?.split(separator: "@").dropFirst().last.map(String.init)
    let domain = isGoogle && addressDomain != "gmail.com" ? claims["hd"]?.stringValue : addressDomain
    let isAddressTrusted = !isGoogle || domain != nil
    let users = users.filter { isAddressTrusted || !$0.contains("@") }
    if domain.map(domains.contains) == true { return true }
    if users.contains(where: { $0.isExactly(user) || $0.lowercased() == address }) { return true }
    return userGroups.contains { group in groups.contains { $0.isExactly(group) || ("/" + $0).isExactly(group) } }
  }
}

extension JSONObject {
  /// The email address in the claims of an ID token, if it is verified. Entra sends `xms_edov` instead of the standard
  /// claim, and some providers send a string.
  var verifiedAddress: String? {
    let trueValues: [JSON] = [true, "true", "1"]
    return (self["email_verified"] ?? self["xms_edov"]).map(trueValues.contains) == true
      ? self["email"]?.stringValue : nil
  }

  /// Returns the strings in a claim, or `nil` if there is no such claim. `name` is tried as a claim
  /// (`https://example.com/roles`) and then as a path (`realm_access.roles`).
  func values(ofClaim name: String) -> [String]? {
    let claim = self[name] ?? name.split(separator: ".").reduce(JSON?.some(.object(self))) { $0?[String($1)] }
    return claim.map { $0.stringValue.map { [$0] } ?? claim.words }
  }
}
