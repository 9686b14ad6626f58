import ContainersSchema
import JSON
import Model

/// The limits of one container.
struct Limits: Equatable {
  var millicores: Int64?
  var memoryBytes: Int64?

  /// The container's `resources`, or `nil` if it has no limits. Without `requests`, Kubernetes reserves as much as the
  /// limits allow.
  var json: JSON? {
    let limits = JSON.object([:]).with([
      "cpu": millicores.map { .string("\($0)m") }, "memory": memoryBytes.map { .string("\($0)") },
    ])
    return limits == [:] ? nil : .object(["limits": limits])
  }
}

/// The limits that both cells and processes have.
private protocol CPUAndMemoryLimits {
  var cpu: Int64? { get }
  var memory: Int64? { get }
}

extension V1.Cell.Spec.Limits: CPUAndMemoryLimits {}
extension V1.Process.Spec.Limits: CPUAndMemoryLimits {}

extension Workload {
  /// Returns the CPU and memory limits of a container. Kubernetes limits containers, not pods, so those without a limit
  /// of their own divide what the others leave of the cell's limit.
  func limits(of container: Container) throws(Refusal) -> Limits {
    func share(_ field: String, least: Int64, _ amount: (any CPUAndMemoryLimits) -> Int64?) throws(Refusal) -> Int64? {
      let own = amount(container.process.spec.limits)
      let whole = [cell, container.cell].compactMap { amount($0.spec.limits) }.min()
      guard let whole else { return own }
      guard !container.isInit, main.count > 1 else { return min(own ?? whole, whole) }
      let declared = main.compactMap { amount($0.process.spec.limits) }
      let left = declared.reduce(whole) { max(-1, $0 - $1) }
      let others = Int64(main.count - declared.count)
      guard left >= others * least else {
        throw cell.fields["limits"][field].refusal(
          "is less than its containers need together, and on Kubernetes they cannot share it", "raise it")
      }
      return own ?? left / others
    }
    return Limits(
      millicores: try share("cpu", least: 1, \.cpu), memoryBytes: try share("memory", least: 1 << 20, \.memory))
  }
}

extension Workload.Container {
  /// Returns the ids of the user and group that the container runs as. `nil` leaves the choice to the image.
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
    return (user, ids.dropFirst().first ?? process.spec.group ?? user)
  }

  /// Returns the container's item of the pod's `containers`, without its limits and mounts.
  func manifest(_ settings: KubernetesSettings) throws(Refusal) -> JSON {
    let (spec, root) = (process.spec, cell.spec.root)
    let (user, group) = try identity(settings)
    let pull = root.pull == .always ? "Always" : root.pull == .never ? "Never" : "IfNotPresent"
    let variables = process.variables.map { name, text, use -> JSON in
      guard let source = process.source(of: use) else {
        return ["name": .string(name), "value": Names.literal(text ?? "")]
      }
      let reference: JSON = ["name": .string(ObjectKey(values: source).name), "key": .string(use.key ?? "")]
      return ["name": .string(name), "valueFrom": ["secretKeyRef": reference]]
    }
    let allowsSetuid = try allowsSetuid(settings)
    let context = Hardening.container(
      user: user, group: group, isReadOnly: root.mode == .readOnly,
      capabilities: try capabilities(settings, allowsSetuid: allowsSetuid), allowsSetuid: allowsSetuid)
    let (hasTerminal, hasInput) = (spec.tty, process.metadata.annotations[Self.inputAnnotation] != nil)
    func flag(_ isSet: Bool) -> JSON? { isSet ? .bool(true) : .none }
    return JSON.object(["name": .string(name), "imagePullPolicy": .string(pull), "securityContext": context]).with([
      "image": root[.image], "command": .list(spec.command.map(Names.literal)),
      "args": .list(spec.args.map(Names.literal)), "workingDir": spec[.directory], "env": .list(variables),
      "tty": flag(hasTerminal), "stdin": flag(hasTerminal || hasInput || spec.stdinOpen == true),
      "stdinOnce": flag(hasInput),
      "startupProbe": probe(.startup), "readinessProbe": probe(.readiness), "livenessProbe": probe(.liveness),
    ])
  }

  /// Marks the process of a run whose client has input for it.
  static let inputAnnotation = "aether/input"

  /// Returns whether setuid programs may gain privileges in the container. Where the process could be root anyway, such
  /// a program gives it nothing more.
  private func allowsSetuid(_ settings: KubernetesSettings) throws(Refusal) -> Bool {
    let spec = cell.spec
    guard spec.container == true else { return false }
    if settings.podSecurity == .baseline { return spec.noNewPrivileges != true && spec.namespaces.user }
    if spec.noNewPrivileges == false {
      throw cell.fields["noNewPrivileges"].refusal(
        "is false, but kubernetes.podSecurity: restricted forbids setuid programs", "remove it, or choose another node")
    }
    return false
  }

  /// Returns the capabilities that root has in the container. Kubernetes gives them to another user only through setuid
  /// programs and file capabilities.
  private func capabilities(_ settings: KubernetesSettings, allowsSetuid: Bool) throws(Refusal) -> [String] {
    let allowed = settings.podSecurity == .restricted ? ["NET_BIND_SERVICE"] : Hardening.baselineCapabilities
    func names(_ list: String, accepted: [String]) throws(Refusal) -> [String] {
      try process.fields[list].items.map { field throws(Refusal) in
        let name = LinuxCapability.plain(field.json.text)
        guard accepted.contains(name) else {
          throw field.refusal(
            "is forbidden by kubernetes.podSecurity: \(settings.podSecurity)", "use " + allowed.joined(separator: ", "))
        }
        return name
      }
    }
    // `--cap-add` lists root's default set there, of which a pod gets what the standard allows, as it does without a list.
    let setuid = try names("setuidCapabilities", accepted: Hardening.baselineCapabilities + ["NET_RAW"])
    guard process.spec.has(.capabilities) else {
      // Entry points of images expect them, to prepare files and become another user.
      return settings.podSecurity == .baseline ? allowed : []
    }
    let own = try names("capabilities", accepted: allowed)
    return own + allowed.filter { allowsSetuid && setuid.contains($0) && !own.contains($0) }
  }

  /// Translates one of the process's probes for Kubernetes. Returns `nil` if the process has none in that role.
  private func probe(_ role: V1.Process.Spec.Probes.Field) -> JSON? {
    guard let json = process.spec.probes?[role] else { return nil }
    let probe = V1.Process.Spec.Probes.Readiness(json)
    var (period, failures) = (probe.interval.wholeSeconds, probe.failures)
    // As on our own nodes, a start is noticed soon, and it is the time that counts.
    if role == .startup { (period, failures) = (1, period * V1.Process.Spec.Probes.Startup(json).failures) }
    let port = probe[.port] ?? 0
    let delay = probe.startPeriod.map { $0 > .zero ? probe.startInterval ?? .seconds(5) : probe.interval }
    return JSON.object([
      "periodSeconds": .integer(period), "timeoutSeconds": .integer(probe.timeout.wholeSeconds),
      "failureThreshold": .integer(failures),
    ]).with([
      "httpGet": probe[.http].map { ["path": $0, "port": port] }, "tcpSocket": probe[.tcp].map { ["port": $0] },
      "grpc": probe[.grpc].map { ["service": $0, "port": port] },
      "initialDelaySeconds": delay.map { .integer($0.wholeSeconds) },
      "exec": probe.exec.nonEmpty.map { ["command": .array($0.map(Names.literal))] },
    ])
  }
}

extension Duration {
  /// The duration in seconds, rounded up.
  var wholeSeconds: Int64 { (self + .milliseconds(999)).components.seconds }
}
