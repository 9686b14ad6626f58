import CommonSchema
import Crypto
import JSON
import Model
import Testing

@testable import KubernetesService

@Suite struct TranslationTests {
  @Test func namesAreValidAndDifferForAnyOwnerAndName() {
    let texts = ["web", "Web", "a/b", "a-b", "9", "ü", "", String(repeating: "a/", count: 200), "x@y.example|1"]
    let names = texts.flatMap { owner in texts.map { Names.object($0, owner, $0) } }
    #expect(Set(names).count == names.count)
    #expect(names.allSatisfy { Names.isLabel($0) && $0.first?.isLetter == true })
    #expect(Names.object("a", "ab", "c") != Names.object("a", "a", "bc"))
  }

  @Test func textStaysTextAndThePodIsRestricted() {
    var world = World()
    world.supply("Secret/db", values(["password": "hunter2"]))
    let variables: JSON = ["A": "$(B)$\u{301}", "B": ["secret": "db", "key": "password"]]
    world.run(
      "web", ["command": ["echo", "$$"], "environment": variables, "probes": ["liveness": ["exec": ["$(A)"]]]])
    world.settle()
    let (pod, container) = (world.all(.pod)[0], world.all(.pod)[0].at("spec.containers.0"))
    #expect(container["command"] == ["echo", "$$$$"] && container.at("env.0.value") == "$$(B)$$\u{301}")
    #expect(container.at("livenessProbe.exec.command") == ["$$(A)"])
    #expect(container.at("env.1.valueFrom.secretKeyRef.name") == world.all(.secret)[0].at("metadata.name"))
    #expect(!pod.text().contains("hunter2") && !world["Process/web/main"].text().contains("hunter2"))
    #expect(pod.at("spec.securityContext") == ["runAsNonRoot": true, "seccompProfile": ["type": "RuntimeDefault"]])
    #expect(container.at("securityContext.capabilities") == ["drop": ["ALL"]])
    #expect(container.at("securityContext.runAsUser") == 1000)
  }

  @Test func containersKeepTheirOrderAndDivideTheLimits() {
    let containers: JSONObject = ["a": ["limits": ["memory": "40Mi"]], "b": [:], "c": [:]]
    var (world, old) = (World(), World { $0.minorVersion = 28 })
    world.replica(["limits": ["memory": "100Mi"], "isolation": "machine"], initial: ["first": [:]], containers)
    old.replica(initial: ["first": [:]], containers)
    world.settle()
    old.settle()
    let spec = world.all(.pod)[0].at("spec")
    #expect(spec["initContainers"].items.map { $0.at("restartPolicy") } == [.null, "Always", "Always"])
    let limits = (spec["initContainers"].items + spec["containers"].items).map { $0.at("resources.limits.memory") }
    #expect(limits == [100, 40, 30, 30].map { .string("\($0 << 20)") })
    #expect(spec["runtimeClassName"] == "kata-fc" && spec["terminationGracePeriodSeconds"] == 15)
    #expect(old.all(.pod)[0].at("spec.containers").arrayValue?.count == 3)
  }

  @Test func setuidProgramsWorkInContainersWhereTheStandardAllowsThem() {
    func spec(_ standard: KubernetesSettings.PodSecurity, _ cell: JSON) -> JSON {
      var world = World { $0.settings.podSecurity = standard }
      let process: JSON = [
        "user": 1000, "capabilities": ["NET_BIND_SERVICE"], "setuidCapabilities": ["SETUID", "NET_RAW"],
      ]
      world.run("web", cell: cell, process)
      world.settle()
      return world.all(.pod).first?.at("spec") ?? .null
    }
    let open = spec(.baseline, ["container": true, "init": true])
    #expect(open["shareProcessNamespace"] == true)
    #expect(open.at("containers.0.securityContext.allowPrivilegeEscalation") == true)
    #expect(open.at("containers.0.securityContext.capabilities.add") == ["NET_BIND_SERVICE", "SETUID"])
    let closed = [
      spec(.restricted, ["container": true]), spec(.baseline, [:]),
      spec(.baseline, ["container": true, "noNewPrivileges": true]),
    ]
    for pod in closed {
      #expect(pod.at("containers.0.securityContext.allowPrivilegeEscalation") == false)
      #expect(pod.at("containers.0.securityContext.capabilities.add") == ["NET_BIND_SERVICE"])
    }
  }

  @Test func noNewPrivilegesReplacesThePod() {
    var world = World { $0.settings.podSecurity = .baseline }
    world.run("web", cell: ["container": true])
    world.settle()
    world.run("web", cell: ["container": true, "noNewPrivileges": true])
    world.settle()
    #expect(world.all(.pod)[0].at("metadata.deletionTimestamp") != .null)
  }

  static let refusals: [(cell: JSON, process: JSON, field: String)] = [
    (["root": [:]], [:], "spec.root.image"), (["root": ["image": "sha256:00"]], [:], "spec.root.image"),
    (["devices": [["source": "/dev/kvm"]]], [:], "spec.devices"), (["paused": true], [:], "spec.paused"),
    (["limits": ["processes": 9]], [:], "spec.limits.processes"), (["future": 1], [:], "spec.future"),
    (["namespaces": ["network": false]], [:], "spec.namespaces.network"),
    (["mounts": [["source": "/", "target": "/a"]]], [:], "spec.mounts[0].source"),
    (["network": ["egress": [["to": "example.org"]]]], [:], "spec.network.egress[0].to"),
    (["network": ["name": "a", "address": "10.0.0.2"]], [:], "spec.network.address"),
    ([:], ["user": "www"], "spec.user"), ([:], ["user": "0:0"], "spec.user"), ([:], ["stdin": "a"], "spec.stdin"),
    ([:], ["capabilities": ["CHOWN"]], "spec.capabilities[0]"), ([:], ["seccomp": "unconfined"], "spec.seccomp"),
    ([:], ["restart": ["limit": 1]], "spec.restart.limit"), ([:], ["stop": ["signal": "SIGINT"]], "spec.stop.signal"),
    (["container": true, "privileged": true], [:], "spec.privileged"),
    (["container": true, "noNewPrivileges": false], [:], "spec.noNewPrivileges"),
    (["container": true], ["capabilities": [], "setuidCapabilities": ["NET_ADMIN"]], "spec.setuidCapabilities[0]"),
  ]

  @Test(arguments: refusals) func whatCannotBeMappedIsNamed(cell: JSON, process: JSON, field: String) {
    var world = World()
    world.run("web", cell: cell, process)
    world.settle()
    #expect(world["Process/web/main"]["phase"] == "Failed" && world.pods.isEmpty)
    #expect(world["Process/web/main"]["message"].text.hasPrefix(field + " of "))
  }

  @Test func ownersShareNoNetworkAndNoService() {
    var world = World()
    let cell: JSON = ["network": ["name": "back", "egress": "all"], "ports": [["port": 80, "hostPort": 8080]]]
    for owner in ["ada", "bob"] { world.run("web", cell: cell, owner: owner) }
    world.settle()
    #expect(world.all(.service).count == 4 && world.all(.policy).count == 3)
    func selected(_ selector: JSON) -> Int {
      world.all(.pod).count { pod in
        Optional(selector).fields.allSatisfy { pod.at("metadata.labels")[$0.name] == $0.value }
      }
    }
    for policy in world.all(.policy).dropFirst() {
      #expect(selected(policy.at("spec.podSelector.matchLabels")) == 1)
      #expect(selected(policy.at("spec.ingress.1.from.0.podSelector.matchLabels")) == 1)
      let closed = policy.at("spec.egress.1.to.0.ipBlock.except").arrayValue ?? []
      #expect(closed.contains("169.254.0.0/16") && closed.contains("10.0.0.0/8"))
    }
    #expect(selected(world.all(.policy)[0].at("spec.podSelector.matchLabels")) == 2)
  }

  @Test func thePolicyOfANetworkChangesWithoutANewPod() {
    var world = World()
    world.run("db", cell: ["network": ["name": "back"]])
    world.settle()
    let uid = world.all(.pod)[0].at("metadata.uid")
    let rule: JSON = ["from": ["names": ["web"]], "to": ["names": ["db"]], "ports": ["5432-5433"], "protocol": "tcp"]
    world.supply("Network/back", .network(["policy": ["default": "deny", "rules": [rule, ["to": ["names": ["x"]]]]]]))
    world.settle()
    #expect(world.all(.pod)[0].at("metadata.uid") == uid && world.all(.policy).count == 2)
    let ingress = world.all(.policy)[1].at("spec.ingress")
    #expect(ingress.arrayValue?.count == 1)
    #expect(ingress.at("0.ports") == [["protocol": "TCP", "port": 5432, "endPort": 5433]])
    world.supply("Network/back", .network(["policy": ["rules": [["action": "deny"]]]]))
    world.settle()
    #expect(world["Cell/db"]["message"].text.hasPrefix("spec.policy.rules[0].action of network back"))
    #expect(world.all(.pod)[0].at("metadata.deletionTimestamp") != .null)
  }

  @Test func credentialsBecomeAPullSecretOfTheirOwner() {
    var world = World()
    world.supply("Registry/ghcr.io", .credentials(username: "ada", password: Secret("word".utf8)))
    for owner in ["ada", "bob"] { world.run(owner, cell: ["root": ["image": "ghcr.io/a/b"]], owner: owner) }
    world.settle()
    let name = world.all(.secret)[0].at("metadata.name")
    #expect(world.all(.pod).map { $0.at("spec.imagePullSecrets") } == [[["name": name]], .null])
  }

  @Test func capacityAndUsageAreReadInTheUnitsOfKubernetes() {
    let nodes: [JSON] = [["cpu": "3900m", "memory": "16Gi"], ["cpu": "4", "memory": "1e9"]]
    let quotas: [JSON] = [
      ["spec": ["hard": ["limits.cpu": "2", "requests.cpu": "3"]]], ["spec": ["hard": ["cpu": "1"], "scopes": ["A"]]],
    ]
    #expect(NodeOffer.capacity([], nodes: nodes).millicores == 7900)
    #expect(NodeOffer.capacity(quotas, nodes: nodes).millicores == 2000)
    #expect(NodeOffer.capacity(quotas, nodes: nodes).memoryBytes == 16 << 30 + 1_000_000_000)
    let containers = ["a", "b"].map {
      JSON.object(["name": .string($0), "usage": ["cpu": "2500000n", "memory": "2Ki"]])
    }
    let places: [ResourceKey: V1.KubernetesPlace] = [
      World.key("Cell/p"): .init(["pod": "p"]), World.key("Cell/p/a"): .init(["pod": "p", "container": "a"]),
    ]
    let usage = PodUsage.usage([["metadata": ["name": "p"], "containers": .array(containers)]], of: places)
    #expect(usage.sorted { $0.key < $1.key }.map(\.usage.memoryBytes) == [4096, 2048])
  }

  @Test func badSettingsAreNamed() {
    for (field, value): (String, JSON) in [
      ("namespace", "A"), ("user", 0), ("podSecurity", "no"), ("context", "a"), ("x", 1),
    ] {
      var settings = KubernetesSettings()
      let error = #expect(throws: APIError.self) { try settings.read(.object([field: value])) }
      #expect(error?.field == "kubernetes.\(field)")
    }
  }
}
