import JSON
import Model
import Testing

@testable import ConsoleService

@Suite struct ProviderSettingsTests {
  private func settings(_ changes: KeyValuePairs<String, JSON?> = [:]) throws -> ProviderSettings {
    try ProviderSettings((["issuer": "https://a.example", "clientId": "aether"] as JSON).with(changes), path: "oidc")
  }

  @Test(arguments: ["http://a.example", "http://127.0.0.1:1@a.example", "http://localhost.example:80", "a.example"])
  func refusesIssuersWithoutProtection(_ issuer: String) {
    #expect(throws: APIError.self) { try settings(["issuer": .string(issuer)]) }
  }

  @Test func anAddressIsANameOnlyIfVerified() throws {
    let settings = try settings(["userClaim": "email"])
    #expect(try settings.identity(of: ["email": "ada@a.example", "email_verified": true]).user == "ada@a.example")
    #expect(throws: APIError.self) { try settings.identity(of: ["email": "ada@a.example"]) }
    #expect(throws: APIError.self) { try settings.identity(of: ["sub": "ada"]) }
  }

  @Test func withAMapOnlyItsValuesAreRoles() throws {
    let claims: JSONObject = ["sub": "ada", "roles": ["admin", "support"], "https://a.example/role": "ops"]
    #expect(try settings().identity(of: claims).roles == ["admin", "support"])
    #expect(try settings(["roles": ["support": "viewer"]]).identity(of: claims).roles == ["viewer"])
    #expect(try settings(["rolesClaim": "https://a.example/role"]).identity(of: claims).roles == ["ops"])
  }
}
