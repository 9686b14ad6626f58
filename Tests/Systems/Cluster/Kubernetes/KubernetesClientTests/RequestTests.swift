import JSON
import Net
import Testing

@testable import KubernetesClient

@Suite(.serialized, .timeLimit(.minutes(5))) struct RequestTests {
  private let pods = "/k8s/api/v1/namespaces/shop/pods"

  @Test func writesAndTheirErrors() async throws {
    let server = try ScriptedServer([
      answer([:]), failure(409, "AlreadyExists"), failure(409, "Conflict"), failure(404, "NotFound"),
      failure(404, "NotFound"), answer("gateway", code: 502),
    ])
    let client = try server.client()
    try await client.apply(.pod, ["metadata": ["name": "a"]])
    let applied = try server.request()
    #expect(applied["line"].text == "PATCH \(pods)/a?fieldManager=aether&fieldValidation=Strict&force=true")
    #expect(applied["type"] == "application/apply-patch+yaml" && applied["body"]?["kind"] == "Pod")
    #expect(applied["token"] == "Bearer sesame")
    #expect(await #expect(throws: KubernetesError.self) { try await client.create(.pod, [:]) }?.isAlreadyExists == true)
    #expect(
      await #expect(throws: KubernetesError.self) { try await client.delete(.pod, "a", uid: "7") }?.isConflict == true)
    _ = try server.request()
    #expect(try server.request()["body"]?["preconditions"] == ["uid": "7"])
    for name in ["", "..", "a/b"] {
      #expect(await #expect(throws: KubernetesError.self) { try await client.delete(.pod, name) }?.code == 400)
    }
    #expect(try await !client.delete(.pod, "a"))
    #expect(try await client.get(.pod, "a") == nil)
    #expect(await #expect(throws: KubernetesError.self) { try await client.get(.pod, "a") }?.isTransient == true)
    let other = try server.client(name: "other.test")
    #expect(await #expect(throws: KubernetesError.self) { try await other.get(.pod, "a") }?.reason == "Unreachable")
  }

  @Test func repeatsWhenAskedToButNotForEver() async throws {
    let busy = failure(429, "TooManyRequests").with(["retry": "0"])
    let server = try ScriptedServer([busy, busy, answer(pod("a", "1"))] + Array(repeating: busy, count: 6))
    let client = try server.client()
    #expect(try await client.create(.pod, [:]) == pod("a", "1"))
    #expect(await #expect(throws: KubernetesError.self) { try await client.create(.pod, [:]) }?.code == 429)
  }

  @Test func listsInPagesOrElseInOnePiece() async throws {
    let (a, b) = (pod("a", "1"), pod("b", "2"))
    let server = try ScriptedServer([
      page([a], at: "5", next: "x=y"), page([b], at: "5"), page([a], at: "5", next: "x"), failure(410, "Expired"),
      page([b], at: "9"), answer([:]),
    ])
    let client = try server.client()
    #expect(try await client.list(.pod, Selector(labels: "a=b")) == ([a, b], "5"))
    _ = try server.request()
    #expect(try server.request()["line"].text == "GET \(pods)?labelSelector=a%3Db&limit=500&continue=x%3Dy")
    #expect(try await client.list(.pod) == ([b], "9"))
    await #expect(throws: KubernetesError.badAnswer("not a list of pods")) { try await client.list(.pod) }
  }

  @Test func followsRotatedTokensAndPlugins() async throws {
    let (fine, refused) = (answer([:]), failure(401, "Unauthorized"))
    let server = try ScriptedServer([fine, refused, fine, refused, fine, fine, fine, refused, fine, fine])
    func tokens(_ count: Int) throws -> [String] { try (0..<count).map { _ in try server.request()["token"].text } }
    try server.write("token", "old\n")
    var client = try server.client(user: "{tokenFile: token}")
    _ = try await client.serverVersion()
    try server.write("token", "new\n")
    _ = try await client.serverVersion()
    #expect(await #expect(throws: KubernetesError.self) { try await client.serverVersion() }?.code == 401)
    #expect(try tokens(4).last == "Bearer new")

    // Its first token has expired already.
    try server.write(
      "login",
      #"""
      #!/bin/sh
      echo >>"$0.runs"; n=$(wc -l <"$0.runs"); year=2200; [ $n != 1 ] || year=2000
      echo "$KUBERNETES_EXEC_INFO" | sed "s/\"spec\".*/\"status\": {\"token\": \"$1$A$n\", \"expirationTimestamp\": \"$year-01-01T00:00:00Z\"}}/"
      """#, mode: 0o700)
    let exec = "apiVersion: client.authentication.k8s.io/v1, args: [9], env: [{name: A, value: a}]"
    client = try server.client(user: "{exec: {command: ./login, \(exec)}}")
    for _ in 0..<4 { _ = try await client.serverVersion() }
    #expect(try tokens(5) == [1, 2, 2, 2, 3].map { "Bearer 9a\($0)" })
    client = try server.client(user: "{exec: {command: ./missing, installHint: Install it., \(exec)}}")
    let error = await #expect(throws: KubernetesError.self) { try await client.serverVersion() }
    #expect(error?.message.hasSuffix("No such file or directory. Install it.") == true)

    _ = try server.authority.issue("client")
    _ = try await server.client(user: "{client-certificate: client.pem, client-key: client.key}").serverVersion()
    #expect(try server.request()["hasCertificate"] == true)
  }

  @Test func anInformerResumesAndListsAgain() async throws {
    let (a, b, newB, c) = (pod("a", "1"), pod("b", "3"), pod("b", "8", uid: "2"), pod("c", "11"))
    let server = try ScriptedServer([
      page([a], at: "2"), answer(event("ADDED", b), event("BOOKMARK", ["metadata": ["resourceVersion": "5"]])),
      ["hangs": true], answer(event("ERROR", status(410, "Expired"))), page([newB], at: "9"), failure(410, "Gone"),
      page([newB, c], at: "12"),
    ])
    let informer = Informer(try server.client(), .pod, watchSeconds: 1...1, patience: .seconds(2))
    let (events, sink) = AsyncStream.makeStream(of: Informer.Event.self)
    let task = Task { await informer.run { sink.yield($0) } }
    defer { task.cancel() }
    var seen: [Informer.Event] = []
    for await event in events {
      if case .failed = event { continue }
      if event != .resumed { seen.append(event) }
      if event == .changed(c) { break }
    }
    #expect(
      seen == [.changed(a), .synced, .changed(b), .deleted(a), .deleted(b), .changed(newB), .synced, .changed(c)])
    #expect(informer.objects == ["b": newB, "c": c])
    let versions = try (0..<7).map { _ in
      try server.request()["line"].text.split(separator: "&").first { $0.hasPrefix("resourceVersion=") }?.last
    }
    #expect(versions == [nil, "2", "5", "5", nil, "9", nil])
  }

  @Test func aLeaderReleasesItsLease() async throws {
    let own: JSON = ["metadata": ["name": "l", "resourceVersion": "4"], "spec": ["holderIdentity": "me"]]
    let server = try ScriptedServer([failure(404, "NotFound"), answer(own), answer(own), answer([:])])
    await LeaderElection(try server.client(), lease: "l", identity: "me", seconds: 600).run {}
    let bodies = try (0..<4).compactMap { _ in try server.request()["body"] }
    #expect(bodies.map { $0["spec"]?["holderIdentity"] } == [.none, "me", .none, ""])
    #expect(bodies[3].resourceVersion == "4")
  }

  @Test func aLeaderThatCannotRenewStops() async throws {
    let server = try ScriptedServer(
      [failure(404, "NotFound"), answer([:])] + Array(repeating: failure(500, ""), count: 99))
    let election = LeaderElection(try server.client(), lease: "l", identity: "me", seconds: 6)
    let (ends, ended) = AsyncStream.makeStream(of: Bool.self)
    let task = Task { await election.run { ended.yield((try? await Task.sleep(for: .seconds(300))) == nil) } }
    #expect(await ends.first { _ in true } == true)
    task.cancel()
    await task.value
  }
}
