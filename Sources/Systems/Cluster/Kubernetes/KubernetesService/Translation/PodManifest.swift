import ContainersSchema
import JSON
import Model

/// Makes the pod of a workload.
struct PodManifest {
  /// A pod with another value is replaced.
  static let runAnnotation = "aether/run"
  /// How many seconds after its grace period a pod is given up whose node does not answer, or `never`.
  static let patienceAnnotation = "aether/patience"
  /// The objects that stay for as long as the pod does.
  static let usesAnnotation = "aether/uses"

  let workload: Workload
  let tenancy: Tenancy
  let networking: Networking
  let placement: Placement
  /// The claims of its volumes.
  var claims: [ResourceKey: String] = [:]
  var pullSecrets: [String] = []

  private var cell: Part<V1.Cell> { workload.cell }
  private var hasSidecars: Bool { workload.policy == "always" && tenancy.minorVersion >= 29 }
  private var settings: KubernetesSettings { tenancy.settings }

  /// `nil`: it waits for its node, since two that write to one volume would damage it.
  var patience: Int64? {

    let hasVolumes = workload.containers.contains { $0.cell.spec.mounts.contains { $0.volume != nil } }
    return placement.onNodeLoss ?? (hasVolumes ? .wait : .move) == .move ? placement.moveAfter.components.seconds : nil
  }

  func manifest(run: String, uses: [ObjectKey]) throws(Refusal) -> Manifest {
    var labels = networking.labels
    for name in claims.values { labels[Self.label(claim: name)] = "user" }
    var annotations = [Self.runAnnotation: run, Self.usesAnnotation: uses.map(\.description).joined(separator: ",")]
    annotations[Self.patienceAnnotation] = patience.map { "\($0)" } ?? "never"
    annotations["kubectl.kubernetes.io/default-container"] = workload.main.first?.name
    let metadata = tenancy.metadata(
      workload.key.name, part: Manifest.part, of: cell.key, labels: labels, annotations: annotations)
    return Manifest(.pod, metadata: metadata, ["spec": try spec()])
  }

  private func spec() throws(Refusal) -> JSON {
    try checkPolicies()
    var volumes = JSONObject()
    var (initial, main): ([JSON], [JSON]) = ([], [])
    let drain =
      networking.hasClients && tenancy.minorVersion >= 30
      ? workload.containers.last?.process.spec.stop.drainPeriod.wholeSeconds ?? 0 : 0
    for (index, container) in workload.containers.enumerated() {
      let json = try container.manifest(settings).with([
        "resources": try workload.limits(of: container).json, "volumeMounts": .list(mounts(of: container, &volumes)),
      ])
      if container.isInit {
        initial.append(json)
      } else if index + 1 == workload.containers.count {
        // Services go on sending clients for a moment after a pod has been deleted.
        let hook: JSON = ["preStop": ["sleep": ["seconds": .integer(drain)]]]
        main.append(drain > 0 ? json.with(["lifecycle": hook]) : json)
      } else if hasSidecars {
        // As sidecars they start in order, each after the startup probe of the one before, and end in reverse.
        initial.append(json.with(["restartPolicy": "Always"]))
      } else {
        main.append(json)
      }
    }
    let grace = workload.main.reduce(drain) { $0 + $1.process.spec.stop.gracePeriod.wholeSeconds }
    let hostname = (cell.spec.hostname ?? ResourceName.leaf(cell.metadata.name)).lowercased()
    let hasInit = workload.containers.contains { $0.cell.spec.hasInit == true }
    // The pause container is then process 1, and reaps orphans.
    let sharesPids: JSON? = hasInit ? .bool(true) : .none
    return try hardened().with([
      "initContainers": .list(initial), "containers": .array(main), "hostname": .string(hostname),
      "volumes": .list(volumes.members.map { $0.value.with(["name": .string($0.name)]) }),
      "restartPolicy": .string(["always": "Always", "never": "Never"][workload.policy] ?? "OnFailure"),
      // With 0, Kubernetes forgets a pod before its containers have ended.
      "terminationGracePeriodSeconds": .integer(max(1, grace)),
      "runtimeClassName": cell.spec.isolation == .machine ? .string(settings.runtimeClass) : .none,
      "shareProcessNamespace": sharesPids,
      "imagePullSecrets": .list(pullSecrets.map { ["name": .string($0)] }),
      "tolerations": Self.tolerations(patience: patience),
      "affinity": affinity, "dnsConfig": networking.resolver, "hostAliases": .list(networking.hosts),
    ])
  }

  private func checkPolicies() throws(Refusal) {
    for container in workload.containers.dropLast() {
      let fields = container.process.fields
      // A pod whose init container has failed is created again, if Kubernetes does not repeat that itself.
      let isMapped = container.isInit && container.policy != "never"
      guard isMapped || container.policy == workload.policy else {
        throw fields["restart"]["policy"].refusal(
          "differs from that of the last container, and Kubernetes has one for a pod", "use \(workload.policy)")
      }
      if !hasSidecars, fields["probes"]["startup"].json != nil {
        throw fields["probes"]["startup"].refusal(
          "cannot delay later containers on Kubernetes", "that needs version 1.29 and restart.policy: always")
      }
    }
  }

  private func hardened() throws(Refusal) -> JSON {
    let groups = workload.containers.first?.process.spec.supplementaryGroups ?? []
    if let other = workload.containers.first(where: { $0.process.spec.supplementaryGroups != groups }) {
      throw other.process.fields["supplementaryGroups"].refusal(
        "differs from that of the first container, and Kubernetes has one list for a pod", "use the same in all")
    }
    let group = claims.isEmpty ? nil : try workload.main.first?.identity(settings).group
    let spec = Hardening.pod(volumeGroup: group, mayBeRoot: settings.podSecurity == .baseline)
    let sysctls = cell.spec.sysctls.map { JSON.object(["name": .string($0.name), "value": $0.value.json]) }
    let context = spec["securityContext"]?.with([
      "supplementalGroups": groups.nonEmpty?.json, "sysctls": .list(sysctls),
    ])
    return spec.with(["securityContext": context])
  }

  private func mounts(of container: Workload.Container, _ volumes: inout JSONObject) -> [JSON] {
    func directory(inMemory: Bool, bytes: Int64?) -> JSON {
      let limit = bytes.map { JSON.string("\($0)") }
      return ["emptyDir": JSON.object(inMemory ? ["medium": "Memory"] : [:]).with(["sizeLimit": limit])]
    }
    var mounts: [JSON] = []
    for mount in container.cell.spec.mounts {
      var (name, volume) = (Names.object("mount", container.name, mount.target), JSON.null)
      var (subPath, isReadOnly) = (mount[.subPath], mount.mode == .readOnly)
      if let source = container.cell.source(of: mount), source.kind == V1.Volume.kind {
        (name, volume) = (Names.object("volume", source.name), ["claimName": .string(claims[source] ?? "")])
        volume = ["persistentVolumeClaim": volume]
      } else if let source = container.cell.source(of: mount) {
        let mode = JSON.integer(Int64(mount.permissions ?? "", radix: 8) ?? 0o444)
        let secret: JSON = ["secretName": .string(ObjectKey(values: source).name), "defaultMode": mode]
        volume = ["secret": secret.with(["items": mount[.key].map { [["key": $0, "path": $0]] }])]
        (subPath, isReadOnly) = (mount[.key], true)
      } else if let shared = mount.emptyDir {
        let declared = cell.spec.emptyDirs.first { $0.name == shared }
        name = Names.object("shared", shared)
        volume = directory(inMemory: declared?.medium == .memory, bytes: declared?.size)
      } else {
        volume = directory(inMemory: true, bytes: mount.tmpfs)
      }
      volumes[name] = volume
      mounts.append(
        JSON.object(["name": .string(name), "readOnly": .bool(isReadOnly)])
          .with(["mountPath": mount[.target], "subPath": subPath]))
    }
    if let bytes = cell.spec.shmSize, !mounts.contains(where: { $0["mountPath"] == "/dev/shm" }) {
      volumes["shm"] = directory(inMemory: true, bytes: bytes)
      mounts.append(["name": "shm", "mountPath": "/dev/shm"])
    }
    return mounts
  }

  /// Kubernetes evicts the pods of a lost node when these end.
  static func tolerations(patience: Int64?) -> JSON {
    .array(
      ["not-ready", "unreachable"].map {
        JSON.object(["key": .string("node.kubernetes.io/" + $0), "operator": "Exists", "effect": "NoExecute"])
          .with(["tolerationSeconds": patience.map(JSON.integer)])
      })
  }

  /// A claim for one node cannot be attached to a second, so its users stay together.
  private var affinity: JSON? {
    guard settings.accessMode == "ReadWriteOnce", !claims.isEmpty else { return nil }
    let terms = claims.values.sorted().map { name -> JSON in
      ["labelSelector": ["matchLabels": [Self.label(claim: name): "user"]], "topologyKey": "kubernetes.io/hostname"]
    }
    // Not required: a pod with two claims could never be the first user of one of them.
    let preferred = terms.map { JSON.object(["weight": 100, "podAffinityTerm": $0]) }
    return ["podAffinity": ["preferredDuringSchedulingIgnoredDuringExecution": .array(preferred)]]
  }

  private static func label(claim: String) -> String { "volume.aether/" + claim }
}
