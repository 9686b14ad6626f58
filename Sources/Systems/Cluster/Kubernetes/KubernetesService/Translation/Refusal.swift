import ContainersSchema
import JSON
import Model

/// A field that has no counterpart on Kubernetes.
struct Refusal: Error {
  let message: String

  /// - Parameter advice: what to do instead.
  init(
    _ resource: ResourceKey, _ field: String, _ problem: String = "cannot be applied on Kubernetes", _ advice: String
  ) {
    message = "\(field) of \(resource.kind.lowercased()) \(resource.name) \(problem); \(advice)"
  }

  init(_ resource: ResourceKey, _ field: String, advice: String = "remove it, or choose another node") {
    self.init(resource, field, "cannot be applied on Kubernetes", advice)
  }
}

/// Lists what is translated, so that a field that a later version adds is refused rather than ignored.
struct Fields {
  let resource: ResourceKey
  let json: JSON?
  let path: String

  init(_ resource: ResourceKey, _ json: JSON?, path: String = "spec") {
    (self.resource, self.json, self.path) = (resource, json, path)
  }

  subscript(name: String) -> Fields { Fields(resource, json?[name], path: "\(path).\(name)") }

  var items: [Fields] { json.items.enumerated().map { Fields(resource, $1, path: "\(path)[\($0)]") } }

  /// - Parameter only: fields that are accepted with one value, which asks for nothing.
  func allow(_ names: String..., only: JSONObject = [:]) throws(Refusal) {
    for field in json.fields where !names.contains(field.name) && only[field.name] != field.value {
      guard field.value != [], field.value != [:] else { continue }
      throw Refusal(resource, "\(path).\(field.name)")
    }
  }

  func refusal(_ problem: String, _ advice: String) -> Refusal { Refusal(resource, path, problem, advice) }
}

extension ResourceView {
  var fields: Fields { Fields(untyped.key, untyped.spec) }
}

extension Part<V1.Cell> {
  /// Refuses what no cell can have on Kubernetes.
  func checkCell() throws(Refusal) {
    try fields.allow(
      "limits", "namespaces", "root", "mounts", "hostname", "sysctls", "replica", "pod", "initContainers", "containers",
      "emptyDirs", "shmSize", "autoRemove", "ports", "network", "isolation", "container", "init", "noNewPrivileges",
      "strictReadOnly",
      only: ["paused": false, "stopped": false, "daemon": false, "identity": false, "privileged": false])
    try fields["limits"].allow("cpu", "memory")
    // A pod has the node's users, but is not root there unless the administrator allows it.
    try fields["namespaces"].allow(
      "user", only: ["mount": true, "pid": true, "network": true, "ipc": true, "uts": true, "cgroup": true])
    for port in fields["ports"].items {
      try port.allow(
        "port", "hostPort", "hostAddress", "protocol", "direct", only: ["clientAddress": "hidden", "loopback": false])
    }
    for mount in fields["mounts"].items {
      if V1.Cell.Spec.Mount(mount.json).source != nil {
        throw mount["source"].refusal("is a path of a node, which pods cannot mount", "use a volume or a config")
      }
      if V1.Cell.Spec.Mount(mount.json).has(.tmpfs) {
        try mount.allow("tmpfs", "target", only: ["user": 0, "group": 0, "noexec": false])
      }
      try mount.allow(
        "target", "mode", "volume", "subPath", "secret", "config", "key", "permissions", "emptyDir", "tmpfs",
        only: ["copy": false, "user": 0, "group": 0, "noexec": false])
    }
    if let name = spec.hostname, !Names.isLabel(name.lowercased()) {
      throw fields["hostname"].refusal("is not a host name for Kubernetes", "use up to 63 of a-z, 0-9 and -")
    }
    guard !isPod else { return }
    let image = fields["root"]["image"]
    guard let name = image.json?.stringValue else {
      throw image.refusal("is missing, and Kubernetes runs only images", "name one, or choose another node")
    }
    if name.hasPrefix("sha256:") || (name.count >= 12 && name.allSatisfy(\.isHexDigit)) {
      throw image.refusal("names an image in the store of a daemon", "copy it to a registry, and use its name there")
    }
  }
}

extension Part<V1.Process> {
  func checkProcess() throws(Refusal) {
    try fields.allow(
      "command", "args", "environment", "directory", "user", "group", "supplementaryGroups", "tty", "limits",
      "capabilities", "setuidCapabilities", "restart", "stop", "stopped", "probes", "onChange", "stdinOpen",
      only: ["seccomp": "default", "keepDescendants": false])
    if spec.onChange == .reload {
      throw fields["onChange"].refusal("is reload, but Kubernetes sends no signals", "use restart or ignore")
    }
    try fields["limits"].allow("cpu", "memory", only: ["coreSize": 0])
    try fields["restart"].allow("policy")
    try fields["stop"].allow("gracePeriod", "drainPeriod", "signal")
    if SignalName.number(spec.stop.signal) != SignalName.number("SIGTERM") {
      throw Refusal(key, "spec.stop.signal")
    }
  }
}
