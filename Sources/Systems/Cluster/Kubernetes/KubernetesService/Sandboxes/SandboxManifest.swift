import JSON
import Model
import NodeAPI

/// The objects of a sandbox. The policy that refuses all traffic selects its pod, and nothing allows any.
struct SandboxManifest {
  static let part = "sandboxes"
  static let idLabel = "aether/sandbox"
  static let container = "agent"
  static let graceSeconds = 5

  let id: String
  let plan: Sandbox.Plan
  let tenancy: Tenancy
  /// See ``PodManifest/patience``.
  let patience: Int64?

  /// Of its pod, its claim and its secret. One name keeps a second pod from starting while the first exists.
  static func name(_ id: String) -> String { Names.object("agent", id) }

  private var settings: KubernetesSettings { tenancy.settings }

  func metadata(annotations: [String: String] = [:], isOwned: Bool = true) -> JSON {
    tenancy.metadata(
      Self.name(id), part: Self.part, of: plan.resource, labels: [Self.idLabel: id], annotations: annotations,
      isOwned: isOwned)
  }

  var claim: JSON {
    let spec: JSON = [
      "accessModes": ["ReadWriteOnce"], "resources": ["requests": ["storage": .string("\(plan.diskBytes)")]],
    ]
    return [
      "metadata": metadata(isOwned: false),
      "spec": spec.with(["storageClassName": settings.storageClass.map(JSON.string)]),
    ]
  }

  func pod(hasPullSecret: Bool) throws(APIError) -> JSON {
    let own = try Toolbox.image(settings)
    let limits = Limits(millicores: plan.size.millicores, memoryBytes: plan.size.memoryBytes).json
    let context = Hardening.container(user: settings.user, group: settings.user, isReadOnly: true)
    let probe: JSON = ["exec": ["command": [.string(Sandbox.runtime), "probe"]], "timeoutSeconds": 30]
    let variables = plan.environment.sorted { $0.key < $1.key }.map {
      JSON.object(["name": .string($0.key), "value": Names.literal($0.value)])
    }
    let main: JSON = [
      "name": .string(Self.container), "image": .string(plan.image ?? own),
      "imagePullPolicy": "IfNotPresent", "command": [.string(Sandbox.runtime), "init"], "env": .array(variables),
      "securityContext": context,
      "volumeMounts": [
        Toolbox.mount, ["name": "state", "mountPath": .string(plan.state)], ["name": "tmp", "mountPath": "/tmp"],
      ],
      "readinessProbe": probe.with(["initialDelaySeconds": 1, "periodSeconds": 30]),
      // The leader's heartbeats come first; this is for while it is away.
      "livenessProbe": probe.with(["initialDelaySeconds": 300, "periodSeconds": 60, "failureThreshold": 5]),
    ]
    let volumes: JSON = [
      Toolbox.volume, ["name": "state", "persistentVolumeClaim": ["claimName": .string(Self.name(id))]],
      ["name": "tmp", "emptyDir": ["sizeLimit": .string("\(plan.diskBytes)")]],
    ]
    let spec = Hardening.pod(volumeGroup: settings.user).with([
      "initContainers": [try Toolbox.installer(settings).with(["resources": limits])],
      "containers": [main.with(["resources": limits])], "volumes": volumes, "hostname": "sandbox",
      // A runtime that the kubelet restarted would wait for its configuration.
      "restartPolicy": "Never", "terminationGracePeriodSeconds": .integer(Int64(Self.graceSeconds)),
      "runtimeClassName": plan.isMachine ? .string(settings.runtimeClass) : .none,
      "imagePullSecrets": hasPullSecret ? [["name": .string(Self.name(id))]] : .none,
      "tolerations": PodManifest.tolerations(patience: patience),
    ])
    var annotations = [PodManifest.runAnnotation: Names.digest(plan.boot)]
    annotations[PodManifest.patienceAnnotation] = patience.map { "\($0)" }
    annotations["kubectl.kubernetes.io/default-container"] = Self.container
    return ["metadata": metadata(annotations: annotations), "spec": spec]
  }
}

/// Brings the static program `aether-agent` from Aether's image into a pod with any other.
enum Toolbox {
  static let folder = String(Sandbox.runtime.dropLast("/aether-agent".count))
  static let install: JSON = ["/usr/lib/aether/aether-agent", "install", .string(Sandbox.runtime)]
  static let volume: JSON = ["name": "aether", "emptyDir": [:]]
  static let mount: JSON = ["name": "aether", "mountPath": .string(folder), "readOnly": true]

  static func image(_ settings: KubernetesSettings) throws(APIError) -> String {
    guard let image = settings.image else {
      throw APIError(
        .failedPrecondition, "kubernetes.image of the daemon must name Aether's image, which has aether-agent")
    }
    return image
  }

  /// An init container.
  static func installer(_ settings: KubernetesSettings) throws(APIError) -> JSON {
    [
      "name": "aether", "image": .string(try image(settings)), "imagePullPolicy": "IfNotPresent",
      "command": install,
      "securityContext": Hardening.container(user: settings.user, group: settings.user, isReadOnly: true),
      "volumeMounts": [mount.with(["readOnly": .none])],
    ]
  }
}
