import Bytes
import JSON
import Testing

@testable import ConsoleService

/// With the claims that Google, Entra and Keycloak document.
struct AudienceTests {
  private func roles(_ settings: JSON, _ claims: JSON, access: JSON = [:]) throws -> Set<String>? {
    let provider = try ProviderSettings(
      settings.with(["issuer": "https://login.example", "clientId": "aether"]), path: "oidc")
    return try? provider.identity(of: claims.objectValue!, access: access.objectValue!).roles
  }

  @Test func google() throws {
    let settings: JSON = ["allow": ["domains": ["Example.com"]], "admins": ["users": ["ada@example.com"]]]
    let claims: JSON = ["iss": "accounts.google.com", "sub": "1", "email": "bob@example.com", "email_verified": "true"]
    #expect(try roles(settings, claims) == nil)
    #expect(try roles(settings, claims.with(["hd": "example.com"])) == [])
    #expect(try roles(settings, claims.with(["email": "Ada@example.com", "hd": "example.com"])) == ["admin"])
    #expect(try roles(settings, claims.with(["email": "ada@example.com"])) == nil)
    #expect(
      try roles(settings, claims.with(["email": "ada@example.com", "email_verified": false, "hd": "other.example"]))
        == nil)
  }

  @Test func entra() throws {
    let settings: JSON = ["userClaim": "email", "allow": ["domains": ["work.example"], "groups": ["7f3a"]]]
    let claims: JSON = ["sub": "1", "email": "ada@work.example", "xms_edov": true]
    #expect(try roles(settings, claims) == [])
    #expect(try roles(settings, claims.with(["xms_edov": .none])) == nil)
    for address in [
      "ada@not-work.example", "ada@work.example@other.example", "work.example", "ada@wor\u{212A}.example",
    ] {
      #expect(try roles(settings, claims.with(["email": .string(address)])) == nil)
    }
    #expect(try roles(settings, claims.with(["email": "eve@other.example", "groups": ["7f3a"]])) == [])
  }

  @Test func keycloak() throws {
    let settings: JSON = [
      "rolesClaim": "realm_access.roles", "roles": ["ops": "admin"], "allow": ["groups": ["staff"]],
    ]
    let claims: JSON = ["iss": "a", "sub": "1", "groups": ["/staff"]]
    let access: JSON = ["iss": "a", "sub": "1", "azp": "aether", "realm_access": ["roles": ["ops", "offline_access"]]]
    #expect(try roles(settings, claims, access: access) == ["admin"])
    #expect(try roles(settings, claims, access: access.with(["sub": "2"])) == [])
    #expect(try roles(settings, claims.with(["groups": ["/guests/staff"]]), access: access) == nil)
  }

  @Test func tooManyGroupsRefuseOnlyThoseWhoNeedOne() throws {
    let id = "7F3A0000-0000-4000-8000-00000000000A"
    let settings: JSON = ["allow": ["users": ["ada"], "groups": [.string(id)]]]
    let overage: JSON = ["_claim_names": ["groups": "src1"]]
    #expect(try roles(settings, overage.with(["sub": "ada"])) == [])
    #expect(try roles(settings, overage.with(["sub": "bob"])) == nil)
    #expect(try roles(settings, ["sub": "bob", "groups": [.string(id.lowercased())]]) == [])
  }

  @Test func anAccessTokenOfAnySizeAndAlgorithmHasItsRoles() {
    let claims: JSON = ["roles": ["viewer"], "groups": .array((0..<4000).map { .string("group-\($0)") })]
    let token = [Array(#"{"alg":"PS512"}"#.utf8), claims.bytes(), [0]].map { Base64.encode($0, .url) }
    #expect(Provider.claims(ofAccessToken: token.joined(separator: "."))["roles"] == ["viewer"])
    #expect(Provider.claims(ofAccessToken: "ya29.opaque").isEmpty)
  }

  @Test func sessionsRestOnTheRoles() throws {
    let settings: JSON = ["issuer": "https://login.example", "clientId": "aether"]
    let mapped = try ProviderSettings(settings.with(["roles": ["ops": "admin"]]), path: "oidc")
    #expect(try mapped.basis != ProviderSettings(settings.with(["roles": ["ops": "viewer"]]), path: "oidc").basis)
  }

  @Test(arguments: [
    JSON.null, [:], ["domains": []], ["domains": ["*.example.com"]], ["domain": ["example.com"]],
    ["users": ["*@example.com"]],
  ])
  func aListThatNamesNobodyIsRefused(allow: JSON) {
    #expect(throws: (any Error).self) { try roles(["allow": allow], [:]) }
  }
}
