import JSON
import Model
import Net
import PythonPeer
import System
import TestAuthority
import Testing

@testable import KubernetesClient

private func second(_ number: Int) -> MonotonicInstant { MonotonicInstant(nanoseconds: 0) + .seconds(number) }

private let kubeconfig = """
  current-context: a
  contexts: [{name: a, context: {cluster: a, user: a}}, {name: b, context: {cluster: b, user: b, namespace: shop}}]
  clusters: [{name: a, cluster: {server: "https://[::1]:6443/x", certificate-authority-data: Y2E=}}]
  users: [{name: a, user: {exec: {apiVersion: client.authentication.k8s.io/v1, command: bin/login, args: [a]}}}]
  """

private func configuration(_ text: String, context: String? = nil) throws -> ClusterConfiguration {
  var files = Kubeconfig()
  try files.add(text, folder: "/first")
  try files.add(
    """
    current-context: b
    clusters: [{name: a, cluster: {server: lost.test}}, {name: b, cluster: {server: b.test, certificate-authority: ca}}]
    users: [{name: b, user: {token: t, as: ada, exec: {command: unused}}}]
    """, folder: "/second")
  return try files.configuration(of: context)
}

@Suite struct CoreTests {
  @Test func mergesKubeconfigs() throws {
    let (a, b) = (try configuration(kubeconfig), try configuration(kubeconfig, context: "b"))
    #expect(a.server.origin + a.server.prefix == "https://[::1]:6443/x" && a.namespace == "default")
    #expect(a.authority == .text("ca") && a.plugin?.words == ["/first/bin/login", "a"])
    #expect(b.server.origin == "https://b.test:443" && b.namespace == "shop" && b.authority == .file("/second/ca"))
    #expect(b.token == .text("t") && b.plugin == nil && b.impersonation.map(\.1) == ["ada"])
  }

  @Test(arguments: [
    ("current-context: a", "current-context: c", "no context \"c\"; there are: a, b"),
    ("Y2E=", "Y2E=, insecure-skip-tls-verify: true", "insecure-skip-tls-verify is not supported"),
    ("Y2E=", "Y2E=, proxy-url: x", "proxy-url is not supported"), ("Y2E=", "Y*", "not valid Base64"),
    ("https://[::1]", "http://api.test", "only for loopback"), ("[::1]", "ada:secret@api.test", "expected https://"),
    ("exec:", "auth-provider:", "exec plugin"), ("args: [a]", "interactiveMode: Always", "terminal"),
    ("exec:", "client-key: k, exec:", "together"), ("io/v1", "io/v1alpha1", "apiVersion"),
  ])
  func refuses(_ old: String, _ new: String, _ message: String) {
    let error = #expect(throws: KubernetesError.self) { try configuration(kubeconfig.replacing(old, with: new)) }
    #expect(error?.message.contains(message) == true && error?.message.contains("secret@") == false)
  }

  @Test func readsTheServiceAccount() throws {
    let folder = try TestAuthority()
    let variables = ["KUBERNETES_SERVICE_HOST": "fd00::1", "KUBERNETES_SERVICE_PORT": "443"]
    func read() throws -> ClusterConfiguration {
      try .inCluster(environment: { variables[$0] }, folder: folder.directory)
    }
    #expect(#expect(throws: KubernetesError.self) { try read() }?.message.contains("automount") == true)
    for name in ["token", "namespace"] { try Files.replace(folder.path(name), with: Array("shop\n".utf8)) }
    let found = try read()
    #expect(found.server.origin == "https://[fd00::1]:443" && found.namespace == "shop")
    #expect(found.token == .file(folder.path("token")))
  }

  @Test func aLeaseIsTakenOnlyAfterItHasNotChangedForItsDuration() {
    func lease(_ time: String, holder: String = "other") -> JSON {
      ["spec": ["holderIdentity": .string(holder), "leaseDurationSeconds": 20, "renewTime": .string(time)]]
    }
    var claim = LeaseClaim(name: "l", identity: "me", seconds: 5)
    func next(_ lease: JSON?, at time: Int) -> JSON? {
      claim.next(after: lease, at: second(time), wall: Timestamp(milliseconds: 1500))?["spec"]
    }
    #expect(next(lease("1970"), at: 0) == nil && next(lease("1971"), at: 19) == nil)
    #expect(next(lease("1971"), at: 38) == nil && next(nil, at: 38) == nil)
    let taken = next(lease("1971"), at: 39)
    #expect(taken?["leaseTransitions"] == 1 && taken?["renewTime"] == "1970-01-01T00:00:01.500000Z")
    #expect(next(lease("1972", holder: ""), at: 40)?["holderIdentity"] == "me")
  }

  @Test func anInformerBacksOffAndDistrustsSilence() throws {
    var core = InformerCore()
    _ = core.listed([pod("a", "1")], version: "2")
    for _ in 0..<100 { core.failed(KubernetesError(reason: "Unreachable", "")) }
    #expect(core.delay == .seconds(30) && core.version == "2")
    for _ in 0..<6 { core.ended(after: .seconds(60)) }
    #expect(core.delay == .zero && core.version == nil)
    #expect(
      core.listed([pod("a", "1", uid: "2")], version: "1") == [
        .deleted(pod("a", "1")), .changed(pod("a", "1", uid: "2")), .synced,
      ])
    core.ended(after: .zero)
    #expect(core.delay > .zero)
    core.failed(KubernetesError(status: ["code": 504, "details": ["causes": [["reason": "ResourceVersionTooLarge"]]]]))
    #expect(core.version == nil)
  }

  /// Whatever is lost between two lists, the events add up to what the server has.
  @Test func eventsAddUpToTheServersState() throws {
    var random = SeededNumbers.forTest("KubernetesClient eventsAddUpToTheServersState")
    var (core, server, told, isWatching) = (InformerCore(), [String: JSON](), [String: JSON](), false)
    for step in 0..<1000 {
      let name = "p\(Int.random(in: 0..<5, using: &random))"
      let (old, deletes) = (server[name], Bool.random(using: &random))
      let new = pod(name, "\(step)", uid: old?.objectUID ?? "\(step)")
      server[name] = old != nil && deletes ? .none : .some(new)
      let line = event(old == nil ? "ADDED" : deletes ? "DELETED" : "MODIFIED", new).bytes()
      var events = isWatching ? try core.received(line) : []
      if Int.random(in: 0..<8, using: &random) == 0 {
        isWatching.toggle()
        if isWatching { events = core.listed(Array(server.values), version: "\(step)") }
      }
      for event in events {
        if case .deleted(let object) = event {
          #expect(told.removeValue(forKey: object.objectName)?.objectUID == object.objectUID)
        }
        if case .changed(let object) = event {
          #expect(
            told.updateValue(object, forKey: object.objectName)?.objectUID ?? object.objectUID == object.objectUID)
        }
      }
      if isWatching { #expect(told == server && core.objects == server) }
    }
  }

  @Test func damagedInputIsReadOrRefused() throws {
    var random = SeededNumbers.forTest("KubernetesClient damagedInputIsReadOrRefused")
    let plugin = try #require(configuration(kubeconfig).plugin)
    let credential: JSON = [
      "kind": "ExecCredential", "apiVersion": .string(plugin.apiVersion),
      "status": ["token": "sesame", "expirationTimestamp": "2030-01-01T00:00:00+01:00"],
    ]
    let exit = status(500, "").with(["details": ["causes": [["reason": "ExitCode", "message": "7"]]]]).bytes()
    #expect(try PodCommand.exitCode(in: exit) == 7 && plugin.read(credential.bytes()).credentials.token == "sesame")
    for _ in 0..<500 {
      let text = String(decoding: random.damage(Array(kubeconfig.utf8)), as: UTF8.self)
      if let found = try? configuration(text) {
        #expect(!found.server.host.isEmpty && !found.server.origin.contains(" "))
      }
      do { _ = try plugin.read(random.damage(credential.bytes())) } catch { #expect(!error.message.contains("sesame")) }
      _ = try? PodCommand.exitCode(in: random.damage(exit))
      #expect(KubernetesError(code: 500, body: random.damage(exit)).isTransient)
      var core = InformerCore()
      _ = core.listed([], version: "1")
      let events = try? core.received(random.damage(event("ADDED", pod("a", "2")).bytes()))
      #expect(events == nil ? core.version == nil : core.objects.count == 1)
    }
  }
}
