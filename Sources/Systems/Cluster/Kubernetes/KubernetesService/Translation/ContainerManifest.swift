import JSON
import Model

/// The limits of one container.
struct Limits: Equatable {
  var millicores: Int64?
  var memoryBytes: Int64?

  /// Without `requests`, Kubernetes reserves as much as the limits allow.
  var json: JSON? {
    let limits = JSON.object([:]).with([
      "cpu": millicores.map { .string("\($0)m") }, "memory": memoryBytes.map { .string("\($0)") },
    ])
    return limits == [:] ? nil : .object(["limits": limits])
  }
}

extension Workload {
  /// Kubernetes limits containers, not pods: those without a limit of their own divide what the others leave.
  func limits(of container: Container) throws(Refusal) -> Limits {
    func share(_ field: String, _ unit: Quantity.Unit, least: Int64) throws(Refusal) -> Int64? {
      let own = container.process.spec["limits"]?.quantity(field, unit)
      let whole = [cell, container.cell].compactMap { $0.spec["limits"]?.quantity(field, unit) }.min()
      guard let whole else { return own }
      guard !container.isInit, main.count > 1 else { return min(own ?? whole, whole) }
      let declared = main.compactMap { $0.process.spec["limits"]?.quantity(field, unit) }
      let (left, others) = (declared.reduce(whole) { max(-1, $0 - $1) }, Int64(main.count - declared.count))
      guard left >= others * least else {
        throw cell.fields["limits"][field].refusal(
          "is less than its containers need together, and on Kubernetes they cannot share it", "raise it")
      }
      return own ?? left / others
    }
    return Limits(
      millicores: try share("cpu", .cpu, least: 1), memoryBytes: try share("memory", .bytes, least: 1 << 20))
  }
}

extension Workload.Container {
  /// `nil`: as the image says.
  func identity(_ settings: KubernetesSettings) throws(Refusal) -> (user: Int64?, group: Int64?) {
    let (field, isRestricted) = (process.fields["user"], settings.podSecurity == .restricted)
    let ids =
      field.json?.stringValue?.split(separator: ":").map { Int64($0) } ?? field.json.map { [$0.integerValue] } ?? []
    guard ids.allSatisfy({ (0...Int64(Int32.max)).contains($0 ?? -1) }) else {
      throw field.refusal("is not a number, which Kubernetes needs", "use one such as 1000, or 1000:1000")
    }
    let user = ids.first ?? (isRestricted ? settings.user : nil)
    if user == 0, isRestricted {
      throw field.refusal("is root, which kubernetes.podSecurity: restricted forbids", "use another, such as 1000")
    }
    return (user, ids.dropFirst().first ?? process.spec["group"]?.integerValue ?? user)
  }

  /// An item of `containers`, without its limits and mounts.
  func manifest(_ settings: KubernetesSettings) throws(Refusal) -> JSON {
    let (spec, root) = (process.spec, cell.spec["root"])
    let (user, group) = try identity(settings)
    let pull = ["always": "Always", "never": "Never"][(root?["pull"]).text] ?? "IfNotPresent"
    let variables = spec["environment"].fields.sorted { $0.name < $1.name }.map { variable -> JSON in
      guard let source = process.source(of: variable.value) else {
        return ["name": .string(variable.name), "value": Names.literal(variable.value.stringValue ?? "")]
      }
      let reference: JSON = ["name": .string(ObjectKey(values: source).name), "key": variable.value["key"] ?? ""]
      return ["name": .string(variable.name), "valueFrom": ["secretKeyRef": reference]]
    }
    let context = Hardening.container(
      user: user, group: group, isReadOnly: root?["mode"] == "readOnly", capabilities: try capabilities(settings))
    let (hasTerminal, hasInput) = (spec["tty"] == true, process.metadata.annotations[Self.inputAnnotation] != nil)
    func flag(_ isSet: Bool) -> JSON? { isSet ? .bool(true) : .none }
    return JSON.object(["name": .string(name), "imagePullPolicy": .string(pull), "securityContext": context]).with([
      "image": root?["image"], "command": .list(spec["command"].words.map(Names.literal)),
      "args": .list(spec["args"].words.map(Names.literal)), "workingDir": spec["directory"], "env": .list(variables),
      "tty": flag(hasTerminal), "stdin": flag(hasTerminal || hasInput), "stdinOnce": flag(hasInput),
      "startupProbe": probe("startup"), "readinessProbe": probe("readiness"), "livenessProbe": probe("liveness"),
    ])
  }

  /// Marks the process of a run whose client has input for it.
  static let inputAnnotation = "aether/input"

  private func capabilities(_ settings: KubernetesSettings) throws(Refusal) -> [String] {
    let allowed = settings.podSecurity == .restricted ? ["NET_BIND_SERVICE"] : Hardening.baselineCapabilities
    guard process.spec["capabilities"] != nil else {
      // Entry points of images expect them, to prepare files and become another user.
      return settings.podSecurity == .baseline ? allowed : []
    }
    return try process.fields["capabilities"].items.map { field throws(Refusal) in
      let name = LinuxCapability.plain(field.json.text)
      guard allowed.contains(name) else {
        throw field.refusal(
          "is forbidden by kubernetes.podSecurity: \(settings.podSecurity)", "use " + allowed.joined(separator: ", "))
      }
      return name
    }
  }

  private func probe(_ role: String) -> JSON? {
    guard let probe = process.spec["probes"]?[role] else { return nil }
    var (period, failures) = (probe.seconds("interval", or: 5), probe["failures"]?.integerValue)
    // As on our own nodes, a start is noticed soon, and it is the time that counts.
    if role == "startup" { (period, failures) = (1, period * (failures ?? 60)) }
    let port = probe["port"] ?? 0
    return JSON.object([
      "periodSeconds": .integer(period), "timeoutSeconds": .integer(probe.seconds("timeout", or: 2)),
      "failureThreshold": .integer(failures ?? 3),
    ]).with([
      "httpGet": probe["http"].map { ["path": $0, "port": port] }, "tcpSocket": probe["tcp"].map { ["port": $0] },
      "grpc": probe["grpc"].map { ["service": $0, "port": port] },
      "exec": probe["exec"].map { _ in ["command": .array(probe["exec"].words.map(Names.literal))] },
    ])
  }
}

extension JSON {
  /// A duration, rounded up.
  func seconds(_ name: String, or absent: Int64) -> Int64 {
    quantity(name, .duration).map { ($0 + 999) / 1000 } ?? absent
  }
}
