import Bytes
import Crypto
import Foundation
import JSON
import Testing

@testable import Identity

@Suite struct UserIssuerTests {
  private static let authority = Result { try CertificateAuthority.make().certificate }

  /// The roles of a token according to an issuer that was reopened, as after a restart.
  private func roles(_ token: String, _ directory: String) async throws -> Set<String> {
    let issuer = try UserIssuer.open(directory, authority: Self.authority.get())
    let principal = try await TokenVerifier([issuer.trusted()]).verify(token)
    return try issuer.roles(of: principal)
  }

  @Test func tokensCountUntilTheyAreRevoked() async throws {
    try await withTemporaryDirectory { directory in
      let issuer = try UserIssuer.open(directory, authority: Self.authority.get())
      try await issuer.change { (list) throws(IdentityError) in try list.add("ada", roles: [], now: .now()) }
      let first = try await issuer.issue(to: "ada", lifetime: .seconds(3600))
      let second = try await issuer.issue(to: "ada", lifetime: .seconds(3600))
      #expect(try await roles(first.token, directory) == [])
      // Changed roles also apply to existing tokens.
      try await issuer.change { (list) throws(IdentityError) in try list.setRoles(["admin"], of: "ada") }
      #expect(try await roles(first.token, directory) == ["admin"])
      let revoked = try await issuer.change { (list) throws(IdentityError) in
        try list.revoke(first.entry.id, of: "ada")
      }
      #expect(revoked == 1)
      await #expect(throws: IdentityError.revoked) { try await roles(first.token, directory) }
      #expect(try await roles(second.token, directory) == ["admin"])
      // The same for the issuer that has been open all the time.
      let principal = try await TokenVerifier([issuer.trusted()]).verify(first.token)
      #expect(throws: IdentityError.revoked) { try issuer.roles(of: principal) }
    }
  }

  @Test func whoeverGetsTheNameLaterDoesNotGetTheTokens() async throws {
    try await withTemporaryDirectory { directory in
      let issuer = try UserIssuer.open(directory, authority: Self.authority.get())
      try await issuer.change { (list) throws(IdentityError) in try list.add("ada", roles: ["admin"], now: .now()) }
      let old = try await issuer.issue(to: "ada", lifetime: .seconds(3600))
      try await issuer.change { (list) throws(IdentityError) in
        try list.remove("ada")
        try list.add("ada", roles: [], now: .now())
      }
      await #expect(throws: IdentityError.revoked) { try await roles(old.token, directory) }
      let new = try await issuer.issue(to: "ada", lifetime: .seconds(3600))
      #expect(try await roles(new.token, directory) == [])
    }
  }

  /// Setting the clock back neither invalidates a new token nor makes a revoked one valid again.
  @Test func clocksMayBeSetBack() async throws {
    try await withTemporaryDirectory { directory in
      let issuer = try UserIssuer.open(directory, authority: Self.authority.get())
      try await issuer.change { (list) throws(IdentityError) in try list.add("ada", roles: [], now: .now()) }
      let ahead = UnixTime.now().adding(.seconds(86_400))
      let token = try await issuer.issue(to: "ada", lifetime: .seconds(60), now: ahead)
      #expect(try await roles(token.token, directory) == [])
      _ = try await issuer.change { (list) throws(IdentityError) in try list.revoke(nil, of: "ada") }
      await #expect(throws: IdentityError.revoked) { try await roles(token.token, directory) }
      let expired = try await issuer.issue(to: "ada", lifetime: .seconds(1), now: UnixTime(1_000_000_000))
      await #expect(throws: IdentityError.self) { try await roles(expired.token, directory) }
    }
  }

  @Test(arguments: [false, true]) func expiredTokensAreForgottenOnlyAfterTimeHasPassed(_ hasPassed: Bool) async throws {
    try await withTemporaryDirectory { directory in
      let month = Duration.seconds(31 * 86_400)
      let retention = ExpiredRetention { _ in hasPassed ? month : .zero }
      let issuer = try UserIssuer.open(directory, authority: Self.authority.get(), retention: retention)
      try await issuer.change { (list) throws(IdentityError) in try list.add("ada", roles: [], now: .now()) }
      _ = try await issuer.issue(to: "ada", lifetime: .seconds(60))
      _ = try await issuer.issue(to: "ada", lifetime: .seconds(60), now: UnixTime.now().adding(month))
      #expect(issuer.user(named: "ada")?.tokens.count == (hasPassed ? 1 : 2))
    }
  }

  @Test func tokensAreNotKeptAndNameTheAuthority() async throws {
    try await withTemporaryDirectory { directory in
      let issuer = try UserIssuer.open(directory, authority: Self.authority.get())
      try await issuer.change { (list) throws(IdentityError) in try list.add("a@b.example", roles: [], now: .now()) }
      let token = try await issuer.issue(to: "a@b.example", lifetime: .seconds(60)).token
      for name in ["users.json", "users.key"] { #expect(try permissions("\(directory)/\(name)") == 0o600) }
      let kept = try String(contentsOfFile: "\(directory)/users.json", encoding: .utf8)
      for part in token.split(separator: ".") { #expect(!kept.contains(part)) }
      let claims = try CompactJWS(token).claims()
      let der = try Base64.decode(try #require(claims["ca"]?.stringValue))
      #expect(der == (try Self.authority.get()).der)
    }
  }

  @Test func refusesNamesAndFilesThatItDoesNotKnow() async throws {
    var list = UserList()
    for name in ["", "-a", "a b", "a/b", "é", String(repeating: "a", count: 65)] {
      #expect(throws: IdentityError.self) { try list.add(name, roles: [], now: .now()) }
    }
    try list.add("a", roles: [], now: .now())
    #expect(throws: IdentityError.userExists("a")) { try list.add("a", roles: [], now: .now()) }
    #expect(throws: IdentityError.noUser("b")) { try list.revoke(nil, of: "b") }
    #expect(throws: IdentityError.noToken("x", user: "a")) { try list.revoke("x", of: "a") }
    #expect(try UserList(list.json) == list)
    for text in ["", "{}", #"{"format": 2, "users": []}"#, #"{"format": 1, "users": [{}]}"#] {
      try await withTemporaryDirectory { directory in
        try text.write(toFile: directory + "/users.json", atomically: false, encoding: .utf8)
        #expect(throws: IdentityError.self, "\(text)") {
          try UserIssuer.open(directory, authority: Self.authority.get())
        }
        // The unreadable file has not been changed.
        #expect(try String(contentsOfFile: directory + "/users.json", encoding: .utf8) == text)
      }
    }
  }
}
