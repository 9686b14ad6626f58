import CommonSchema
import ComposeFormat
import ContainersSchema
import DockerSyntax
import JSON
import Linux
import Model
import OperationsSchema

/// Translates a service to a container: its program, permissions and limits.
extension Translation {
  /// The capabilities that the kernel checks in the node's own user namespace.
  private static let capabilitiesOfNode: Set = [
    "ALL", "BPF", "IPC_LOCK", "MKNOD", "PERFMON", "SYSLOG", "SYS_MODULE", "SYS_NICE", "SYS_RAWIO", "SYS_RESOURCE",
    "SYS_TIME",
  ]

  /// Returns the container for a service. It also records findings, and adds the resources that the container needs,
  /// such as the secret for its environment, to `values`.
  mutating func container(_ name: String, _ service: Value) -> Container {
    let imageName = project.image(of: (name, service))
    let image = surroundings.images[imageName]?.configuration
    checkPlatform(service, image)
    var command = service["entrypoint"]?.words
    var arguments = service["command"]?.words ?? []
    if command == [] {
      command = arguments.isEmpty ? image?.command ?? [] : arguments
      arguments = []
    }
    let isReadOnly = service["read_only"]?.flag == true
    let hasTerminal = service["tty"]?.flag == true
    let signal = service["stop_signal"]?.filled?.text.map { PosixSignal(name: $0)?.description ?? $0 }
    let grace = service["stop_grace_period"]?.milliseconds ?? 10_000
    let devices = devices(of: service)
    let isPrivileged = service["privileged"]?.flag == true
    let options = (service["security_opt"]?.words ?? []).map { DockerSyntax.SecurityOption($0) }
    // A privileged container has all capabilities, whatever is added or dropped.
    let granted = isPrivileged ? nil : capabilities(service, image)
    return Container(fields: [
      .name: .string(Names.resource(name)), .image: .string(imageName),
      .pull: service["build"] != nil || service["pull_policy"]?.text == "never" ? "never" : .none,
      .readOnly: isReadOnly ? true : .none, .strictReadOnly: isReadOnly ? true : .none,
      .stdinOpen: service["stdin_open"]?.flag == true && !hasTerminal ? true : .none,
      .command: command.flatMap { JSON.words($0).unlessEmpty }, .args: JSON.words(arguments).unlessEmpty,
      .environment: environment(name, service).unlessEmpty,
      .directory: service["working_dir"]?.filled?.text.map { .string(Paths.resolved($0)) },
      .user: service["user"]?.filled?.json, .supplementaryGroups: groups(service).unlessEmpty,
      .tty: hasTerminal ? true : .none, .capabilities: granted.map { JSON.words($0.own) },
      .setuidCapabilities: granted.flatMap { JSON.words($0.setuid).unlessEmpty },
      .hasInit: service["init"]?.flag == true ? true : .none, .privileged: isPrivileged ? true : .none,
      .noNewPrivileges: options.contains(.noNewPrivileges) ? true : .none,
      .seccomp: seccomp(service), .mounts: mounts(name, service, image).json.unlessEmpty,
      .devices: JSON.array(devices).unlessEmpty, .limits: limits(service).unlessEmpty, .restart: restart(service),
      .stop: Container.Stop(fields: [
        .signal: signal?.json,
        .gracePeriod: .time(milliseconds: grace),
      ]).json,
      // Docker passes clients on to an unhealthy service, whose check may well use its own name.
      .probes: Container.Probes(fields: [
        .readiness: HealthCheck(service, image)?.probe, .holdClients: service.startsFirst ? .none : false,
      ]).json.unlessEmpty,
      .log: log(service).unlessEmpty,
    ])
  }

  private mutating func checkPlatform(_ service: Value, _ image: V1.Image.Configuration?) {
    guard let platform = service["platform"]?.filled, let text = platform.text else { return }
    if !DockerSyntax.isPlatform(text, of: image?.architecture ?? "") {
      findings.error(platform.place, "is not that of the node, and nothing is emulated; remove it")
    }
  }

  /// Returns the container's environment. Values that look confidential go into a secret, which is added to `values`,
  /// so that those who may read the pod do not see them.
  private mutating func environment(_ name: String, _ service: Value) -> JSON {
    let secret = Names.resource(project.pod(of: name) + "-environment")
    var all = JSONObject()
    var confidential = JSONObject()
    for (key, value) in service["environment"]?.members ?? [] {
      guard let text = value.text else { continue }
      guard Self.looksConfidential(key, text), confidential.count < 256 else {
        all.appendUnique(key, .string(text))
        continue
      }
      all.appendUnique(key, Container.EnvironmentValue(secret: secret, key: key).json)
      confidential.appendUnique(key, .string(text))
    }
    if !confidential.isEmpty, let place = service["environment"] {
      let spec = V1.Secret.Spec(fields: [.data: .object(confidential)]).json
      values.append(
        resource(V1.Secret.kind, secret, spec, for: "the environment of \(name)", of: place.bare, service: name))
    }
    return .object(all)
  }

  private static func looksConfidential(_ name: String, _ value: String) -> Bool {
    guard !value.isEmpty, !value.hasPrefix("sealed:"), Names.isLabel(name), !name.contains("/"), !name.hasPrefix(".")
    else {
      return false
    }
    let upper = name.uppercased()
    let hasLogin = value.firstRange(of: "://").map { value[$0.upperBound...].contains("@") } == true
    if hasLogin || value.lowercased().contains("password=") { return true }
    if upper.hasSuffix("_FILE") { return false }
    return ["PASS", "PWD", "SECRET", "TOKEN", "KEY", "CREDENTIAL", "SALT", "PRIVATE"].contains { upper.contains($0) }
  }

  /// Returns the group IDs of `group_add`, and records an error for each group that is given by name.
  private mutating func groups(_ service: Value) -> JSON {
    .array(
      (service["group_add"]?.items ?? []).compactMap { group in
        let number = group.text.flatMap { Int64($0) }
        if number == nil { findings.error(group.place, "is a name; write the number of the group") }
        return number.map { .integer($0) }
      })
  }

  /// Returns the capabilities of the service's process and those that setuid programs may gain, or `nil` if the service
  /// neither adds nor drops any.
  private mutating func capabilities(_ service: Value, _ image: V1.Image.Configuration?)
    -> (own: [String], setuid: [String])?
  {
    func names(_ field: String) -> Set<String> { DockerSyntax.capabilityNames(service[field]?.words ?? []) }
    let added = names("cap_add")
    let dropped = names("cap_drop")
    let place = service["cap_add"]?.place
    guard !added.isEmpty || !dropped.isEmpty else { return nil }
    if added.contains("ALL") {
      findings.error(place, "ALL is not supported; name the capabilities that the program needs")
    } else if !service.sharesUsers, let name = added.intersection(Self.capabilitiesOfNode).min() {
      findings.warn(place, "\(name) applies only inside the container; for the node, add userns_mode: host")
    }
    if let name = added.intersection(["SYS_ADMIN", "SYS_PTRACE"]).min(), seccomp(service) == .none {
      findings.warn(place, "mount and ptrace stay filtered despite \(name); add security_opt: [seccomp=unconfined]")
    }
    let user = service["user"]?.filled?.text ?? image?.user ?? ""
    return (
      DockerSyntax.capabilities(adding: added, dropping: dropped, user: user),
      DockerSyntax.setuidCapabilities(adding: added, dropping: dropped, user: user)
    )
  }

  /// Returns `unconfined` if `security_opt` turns seccomp off, or else `nil`. Records an error for each unsupported
  /// option.
  private mutating func seccomp(_ service: Value) -> JSON? {
    var result = JSON?.none
    for option in service["security_opt"]?.items ?? [] {
      switch DockerSyntax.SecurityOption(option.text ?? "") {
      case .unconfinedSeccomp: result = "unconfined"
      case .noNewPrivileges, .redundant: break
      case nil: findings.error(option.place, "is not supported; accepted: \(DockerSyntax.SecurityOption.accepted)")
      }
    }
    return result
  }

  /// Returns the container's limits for memory, swap, CPU and processes, and its ulimits.
  private mutating func limits(_ service: Value) -> JSON {
    func positive(_ fields: String...) -> JSON? {
      fields.compactMap { service.at($0)?.json }.first { $0.doubleValue ?? 0 > 0 }
    }
    let memory = positive("deploy.resources.limits.memory", "mem_limit")
    let share = positive("cpu_quota").map {
      Double($0.integerValue ?? 0) / (positive("cpu_period")?.doubleValue ?? 1e5)
    }
    let cores = positive("deploy.resources.limits.cpus", "cpus")?.doubleValue ?? share
    var swap = JSON?.none
    if let total = service["memswap_limit"], let bytes = total.integer, bytes != 0 {
      if memory == .none || bytes > 0 && bytes < memory.whole {
        findings.error(total.place, "is memory and swap together; write a mem_limit that is not above it")
      } else if bytes != memory.whole {
        swap = .integer(bytes < 0 ? 1 << 40 : bytes - memory.whole)
      }
    }
    return Container.Limits(fields: [
      .memory: memory, .swap: swap, .cpu: cores.map { .string("\(Int64(min(max($0 * 1000, 1), 1e9).rounded()))m") },
      .cpuWeight: positive("cpu_shares")?.integerValue.map { .integer(DockerSyntax.cpuWeight(shares: $0)) },
      .processes: positive("deploy.resources.limits.pids", "pids_limit"),
      .ulimits: service["ulimits"]?.json.unlessEmpty,
    ]).json
  }

  /// Returns the container's restart policy, from `deploy.restart_policy` or else from `restart`.
  private mutating func restart(_ service: Value) -> JSON {
    if let policy = service.at("deploy.restart_policy") {
      let delay = policy["delay"]?.milliseconds.flatMap { $0 > 0 ? JSON.time(milliseconds: $0) : .none }
      return Container.Restart(fields: [
        .policy: ["none": "never", "no": "never", "on-failure": "onFailure"][policy["condition"]?.text ?? ""]
          ?? "always",
        .limit: policy["max_attempts"]?.integer == 0 ? .none : policy["max_attempts"]?.json, .backoffMin: delay,
        .backoffMax: delay, .resetAfter: policy["window"]?.milliseconds.map(JSON.time),
      ]).json
    }
    let text = service["restart"]?.text ?? ""
    switch text {
    case "", "no", "false", "none": return Container.Restart(policy: .never).json
    case "always", "unless-stopped": return Container.Restart(policy: .always).json
    case "on-failure", "on-failure:0": return Container.Restart(policy: .onFailure).json
    default:
      if text.hasPrefix("on-failure:"), let limit = Int64(text.dropFirst(11)) {
        return Container.Restart(policy: .onFailure, limit: limit).json
      }
      findings.error(
        service["restart"]?.place, "is \"\(text.prefix(80))\"; write no, always, unless-stopped or on-failure")
      return [:]
    }
  }

  /// Returns the container's log rotation settings, from `logging`.
  private mutating func log(_ service: Value) -> JSON {
    if let driver = service.at("logging.driver")?.filled, !["json-file", "local"].contains(driver.text) {
      if ["none", "journald"].contains(driver.text) {
        findings.warn(driver.place, "has no effect: the output is kept for aether compose logs")
      } else {
        findings.error(
          driver.place, "is not supported; remove logging, and let a shipper read aether logs -f --all -o json")
      }
      return [:]
    }
    var log = Container.Log.empty
    for (name, option) in service.at("logging.options")?.members ?? [] {
      let text = option.text ?? ""
      if name == "max-size", let bytes = Amounts.bytes(text), bytes > 0 {
        log[.maxSize] = .integer(bytes)
      } else if name == "max-file", let count = Int64(text) {
        log.maxFiles = min(count, 100)
      } else {
        findings.warn(option.place, "has no effect: logs know max-size, such as 10m, and max-file")
      }
    }
    return log.json
  }
}

/// The health check of a service, completed by that of its image.
struct HealthCheck {
  var command: [String]
  /// The times of the check, in milliseconds.
  var interval, timeout, startPeriod, startInterval: Int64
  var retries: Int64

  /// Returns `nil` if there is no health check, or if it is disabled.
  init?(_ service: Value, _ image: V1.Image.Configuration?) {
    let own = service["healthcheck"]
    let inherited = image?.healthCheck
    let test = own?["test"].flatMap { $0.words.isEmpty ? nil : $0.words } ?? inherited?.test ?? []
    guard own?["disable"]?.flag != true, test.count > 1, test[0] != "NONE" else { return nil }
    command = test[0] == "CMD" ? Array(test.dropFirst()) : ["/bin/sh", "-c"] + test.dropFirst()
    func firstPositive(_ values: Int64?...) -> Int64 { values.compactMap { $0 }.first { $0 > 0 } ?? 0 }
    func time(_ field: String, _ ofImage: Int64?, or usual: Int64 = 30_000) -> Int64 {
      min(max(firstPositive(own?[field]?.milliseconds, ofImage, usual), 100), 3_600_000)
    }
    interval = time("interval", inherited?.intervalMilliseconds)
    timeout = time("timeout", inherited?.timeoutMilliseconds)
    startPeriod = min(
      firstPositive(own?["start_period"]?.milliseconds, inherited?.startPeriodMilliseconds), 86_400_000)
    startInterval = time("start_interval", inherited?.startIntervalMilliseconds, or: 5000)
    retries = min(firstPositive(own?["retries"]?.integer, inherited?.retries, 3), 1000)
  }

  /// The check as a readiness probe.
  var probe: JSON {
    Container.Probes.Readiness(fields: [
      .exec: .words(command), .interval: .time(milliseconds: interval), .timeout: .time(milliseconds: timeout),
      .failures: .integer(retries), .startPeriod: .time(milliseconds: startPeriod),
      .startInterval: startPeriod > 0 ? .time(milliseconds: startInterval) : .none,
    ]).json
  }

  /// The milliseconds without a success after which Docker would have called the service unhealthy.
  var patience: Int64 {
    (startPeriod > 0 ? startPeriod + startInterval : 0) + (retries + 1) * interval + min(timeout, retries * interval)
  }
}

extension Value {
  /// Whether an update of the service starts the new container before it stops the old one.
  var startsFirst: Bool { at("deploy.update_config.order")?.text == "start-first" }

  /// Whether the service runs in the node's user namespace. It does so if it shares any namespace with the node, since
  /// capabilities there count only in the node's user namespace.
  var sharesUsers: Bool { ["userns_mode", "network_mode", "pid", "ipc"].contains { self[$0]?.text == "host" } }
}
