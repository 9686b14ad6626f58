import JSON
import Testing

@testable import Client

@Suite struct DockerLoginTests {
  private func credentials(_ images: String...) async throws -> JSON? {
    let file: JSON = [
      "auths": [
        "https://index.docker.io/v1/access-token": ["username": "other", "password": "token"],
        // "ada:a:b"
        "https://index.docker.io/v1/": ["auth": "YWRhOmE6Yg=="],
        "https://one.example:5000/v2/": ["identitytoken": "token"], "empty.example": [:],
      ]
    ]
    let scratch = try Scratch()
    defer { withExtendedLifetime(scratch) {} }
    try scratch.write("config.json", file.text())
    return await DockerLogins(folder: scratch.path).credentials(for: images)
  }

  @Test(arguments: ["debian:12", "ada/shop", "docker.io/ada/shop", "index.docker.io/ada/shop", "one.example:5000"])
  func findsTheLoginForDockerHub(_ image: String) async throws {
    #expect(try await credentials(image) == ["docker.io": ["username": "ada", "password": "a:b"]])
  }

  @Test func givesOnlyTheLoginsOfTheImages() async throws {
    #expect(try await credentials("one.example:5000/a") == ["one.example:5000": ["identityToken": "token"]])
    #expect(try await credentials("one.example/a", "one.example.org:5000/a", "localhost/a", "empty.example/a") == nil)
  }
}
