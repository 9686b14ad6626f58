import CommonSchema
import ComposeFormat
import ContainersSchema
import JSON
import Model

/// What the services of one pod have in common.
extension Translation {
  private static let fieldsOfPod = [
    "ports", "hostname", "domainname", "extra_hosts", "sysctls", "shm_size", "cpuset", "mem_reservation", "pid", "uts",
    "cgroup", "userns_mode", "scale", "deploy.replicas", "deploy.update_config", "deploy.resources.reservations.memory",
    "dns", "x-aether",
  ]

  /// - Parameter hosts: for each service, the first of its pod.
  mutating func workload(_ members: [Member], hosts: [String: String]) -> Workload {
    let (name, service) = (members[0].name, members[0].service)
    for member in members.dropFirst() {
      for field in Self.fieldsOfPod {
        guard let own = member.service.at(field), own.json.unlessEmpty != nil, own.json != service.at(field)?.json
        else { continue }
        findings.error(own.place, "applies to all services that use the network of \(name); write it there")
      }
      if let ipc = member.service["ipc"], ipc.text == "host" { findings.error(ipc.place, "write it at \(name)") }
    }
    let sysctls = (service["sysctls"]?.members ?? []).map { ($0.name, JSON.string($0.value.text ?? "")) }
    let isAlone = members.count == 1
    let reserved = service.at("deploy.resources.reservations.memory") ?? service["mem_reservation"]
    var spec = V1.Pod.Spec(fields: [
      .replicas: .integer(service.replicas), .rollout: rollout(members),
      .hostname: service["hostname"]?.filled?.json, .domainname: service["domainname"]?.filled?.json,
      .namespaces: namespaces(members).unlessEmpty, .sysctls: JSON.object(JSONObject(sysctls)).unlessEmpty,
      .shmSize: service["shm_size"]?.integer ?? 0 > 0 ? service["shm_size"]?.json : .none,
      .limits: V1.Pod.Spec.Limits(fields: [
        // Quotas count these two.
        .memory: isAlone ? members[0].container.limits[.memory] : .none,
        .cpu: isAlone ? members[0].container.limits[.cpu] : .none,
        .swap: isAlone ? members[0].container.limits[.swap] : .none,
        .cpuWeight: isAlone ? members[0].container.limits[.cpuWeight] : .none,
        .cpus: service["cpuset"]?.filled?.json, .memoryLow: reserved?.integer ?? 0 > 0 ? reserved?.json : .none,
      ]).json.unlessEmpty,
      .ports: ports(name, service).json.unlessEmpty, .network: network(of: members),
      .containers: members.map(\.container).json,
    ]).json
    if let own = service["x-aether"] { spec = spec.overlaid(with: own.json) }
    var pod = resource(V1.Pod.kind, project.pod(of: name), spec, for: "the service \(name)", of: service, service: name)
    var annotations = pod.metadata.annotations
    annotations[Names.servicesAnnotation] = members.map(\.name).joined(separator: " ")
    annotations[Dependency.annotation] = JSON.array(dependencies(members, hosts).map(\.json)).unlessEmpty?.text()
    let digests = members.compactMap { surroundings.images[$0.container.image ?? ""]?.digest.nonEmpty }
    annotations[Names.imagesAnnotation] = digests.nonEmpty?.joined(separator: " ")
    annotations[Names.mountedFoldersAnnotation] = JSON.words(mountedFolders(members)).unlessEmpty?.text()
    pod.metadata.annotations = annotations
    var seen = Set<String>()
    return Workload(
      services: members.map { ($0.name, $0.service) },
      values: members.flatMap(\.values).filter { seen.insert($0.identity).inserted },
      pod: pod)
  }

  /// Returns the targets of the bind mounts whose sources are not known to be files.
  private func mountedFolders(_ members: [Member]) -> [String] {
    members.flatMap(\.container.mounts).compactMap { mount in
      guard let source = mount.source else { return nil }
      return [.file, .program, .largeFile].contains(surroundings.entry(source)) ? nil : mount.target
    }
  }

  private func healthCheck(_ name: String, _ service: Value) -> HealthCheck? {
    HealthCheck(service, surroundings.images[project.image(of: (name, service))]?.configuration)
  }

  private mutating func dependencies(_ members: [Member], _ hosts: [String: String]) -> [Dependency] {
    members.flatMap { $0.service["depends_on"]?.members ?? [] }.compactMap { name, entry in
      guard let host = hosts[name], let other = project.service(name) else { return nil }
      let condition = Dependency.Condition(rawValue: entry["condition"]?.text ?? "") ?? .started
      if condition == .healthy, surroundings.images[project.image(of: (name, other))] != nil,
        healthCheck(name, other) == nil
      {
        findings.error(entry.place, "\(name) has no health check; give it one, or write condition: service_started")
      }
      guard host != members[0].name else {
        if condition != .started {
          findings.warn(entry.place, "waits only until \(name) has started, since both share a network")
        }
        return nil
      }
      var dependency = Dependency(service: name, pod: project.pod(of: host), condition: condition)
      (dependency.isRequired, dependency.restarts) = (entry["required"]?.flag != false, entry["restart"]?.flag == true)
      return dependency
    }
  }

  /// `timeout` is also how long `up` waits for health.
  private mutating func rollout(_ members: [Member]) -> JSON {
    let update = members[0].service.at("deploy.update_config")
    let startsFirst = members[0].service.startsFirst
    let parallelism = update?["parallelism"]?.integer ?? 1
    if !startsFirst, parallelism != 1 {
      findings.warn(
        update?["parallelism"]?.place, "has no effect without order: start-first; replicas change one by one")
    }
    let minReady = max(
      update?["delay"]?.milliseconds ?? 0, update?["monitor"]?.milliseconds ?? (startsFirst ? 1000 : 0))
    let patience = members.compactMap { healthCheck($0.name, $0.service)?.patience }.max() ?? 120_000
    return V1.Pod.Spec.Rollout(fields: [
      .surge: .integer(!startsFirst ? 0 : parallelism > 0 ? min(parallelism, 100) : 100),
      .minReady: .time(milliseconds: minReady), .timeout: .time(milliseconds: minReady + patience),
      .onFailure: update?["failure_action"]?.text == "rollback" ? "rollback" : "wait",
    ]).json
  }

  private mutating func namespaces(_ members: [Member]) -> JSON {
    let service = members[0].service
    var shared = V1.Pod.Spec.Namespaces.empty
    if service["network_mode"]?.text == "host" { shared.network = false }
    let fields: KeyValuePairs<String, V1.Pod.Spec.Namespaces.Field> = [
      "pid": .pid, "ipc": .ipc, "uts": .uts, "cgroup": .cgroup, "userns_mode": .user,
    ]
    for (field, namespace) in fields {
      if service[field]?.text == "host" { shared[namespace] = false }
      for member in members {
        guard let given = member.service[field]?.filled, !["host", "private", "shareable"].contains(given.text) else {
          continue
        }
        // The containers of a pod share their IPC anyway.
        if field == "ipc", members.contains(where: { given.text == "service:\($0.name)" }) { continue }
        let more = field == "ipc" ? ", or the same service in network_mode" : ""
        findings.error(given.place, "is not supported; write host\(more), or remove it")
      }
    }
    if service.sharesUsers { shared.user = false }
    return shared.json
  }
}

extension Value {
  var replicas: Int64 { (at("deploy.replicas") ?? self["scale"])?.integer ?? 1 }
}

extension JSON {
  /// With the members of `other` at every depth; null removes one.
  fileprivate func overlaid(with other: JSON) -> JSON {
    guard var object = objectValue, let changes = other.objectValue else { return other }
    for member in changes.members {
      object[member.name] =
        member.value.isNull ? .none : object[member.name]?.overlaid(with: member.value) ?? member.value
    }
    return .object(object)
  }
}
