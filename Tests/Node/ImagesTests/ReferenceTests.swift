import Testing

@testable import Images

@Suite struct ReferenceTests {
  @Test(arguments: [
    ("debian", "docker.io/library/debian:latest", "debian:latest"),
    ("debian:12", "docker.io/library/debian:12", "debian:12"),
    ("docker.io/debian:12", "docker.io/library/debian:12", "debian:12"),
    ("index.docker.io/library/debian", "docker.io/library/debian:latest", "debian:latest"),
    ("anna/app:v1", "docker.io/anna/app:v1", "anna/app:v1"),
    ("localhost/app", "localhost/app:latest", "localhost/app:latest"),
    ("localhost:5000/a/b", "localhost:5000/a/b:latest", "localhost:5000/a/b:latest"),
    ("[::1]:5000/a", "[::1]:5000/a:latest", "[::1]:5000/a:latest"),
    ("ghcr.io/a/b__c/d-----e.f", "ghcr.io/a/b__c/d-----e.f:latest", "ghcr.io/a/b__c/d-----e.f:latest"),
    ("Host/app", "Host/app:latest", "Host/app:latest"),
    ("a:b.C_d-1", "docker.io/library/a:b.C_d-1", "a:b.C_d-1"),
  ])
  func readsNames(_ text: String, _ whole: String, _ familiar: String) throws {
    let reference = try ImageReference(text)
    #expect(reference.description == whole)
    #expect(reference.familiar == familiar)
    #expect(try ImageReference(whole) == reference)
    #expect(try ImageReference(familiar) == reference)
  }

  @Test func readsDigests() throws {
    let digest = "sha256:" + String(repeating: "0a", count: 32)
    let reference = try ImageReference("localhost:5000/a/b@\(digest)")
    #expect((reference.tag, reference.digest) == (nil, digest))
    #expect(reference.description == "localhost:5000/a/b@\(digest)")
    #expect(try ImageReference("a:1@\(digest)").description == "docker.io/library/a:1@\(digest)")
  }

  @Test(arguments: [
    ("", "empty"), ("Debian", "lower case"), ("a//b", "parts"), ("a/", "parts"), ("/a", "parts"), ("a..b", "parts"),
    ("a___b", "parts"), ("-a", "parts"), ("a-", "parts"), ("a:", "tag"), ("a:.b", "tag"), ("a:b:c", "parts"),
    ("a@sha256:12", "after @"), ("a@md5:" + String(repeating: "0", count: 32), "after @"),
    ("https://a.b/c", "leave out"),
    ("a b", "only letters"), ("dé", "only letters"), ("a\u{1B}[2J", "only letters"), ("host:99999/a", "host"),
    ("host:+80/a", "host"), ("a_b.c/d", "host"), (String(repeating: "a", count: 300), "255"),
    (String(repeating: "ab", count: 32), "64 digits"),
  ])
  func refuses(_ text: String, _ reason: String) {
    let error = #expect(throws: ImageError.self) { try ImageReference(text) }
    #expect(error?.kind == .invalidName)
    #expect(error?.message.contains(reason) == true, "\(error?.message ?? "")")
    #expect(error?.message.contains("\u{1B}") == false)
  }

  @Test(arguments: [
    ("/tmp/nginx.tar", "nginx:latest"), ("nginx.tar.gz", "nginx:latest"), ("My App (2).tgz", "my-app-2:latest"),
    ("debian:12.tar", "debian:12"), ("/srv/rootfs/", "rootfs:latest"),
  ])
  func takesNamesOfFiles(_ path: String, _ name: String) {
    #expect(ImageLayout.name(fromFile: path)?.familiar == name)
  }
}
