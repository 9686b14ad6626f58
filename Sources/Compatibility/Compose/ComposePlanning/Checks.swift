import CommonSchema
import ComposeFormat
import ComposeTranslation
import ContainersSchema
import Model
import OperationsSchema
import System

/// The results of applying a translated project as a dry run.
package struct DryRun: Sendable {
  /// The networks and volumes that belong to the project.
  package var declared: [V1.Manifest] = []
  /// The results for the resources in ``declared``.
  package var shared: [V1.ApplyResults.Result] = []
  /// The results for each pod, by its name: first those of its secrets and configs, then that of the pod itself.
  package var workloads: [String: [V1.ApplyResults.Result]] = [:]
  package var routes = RouteChanges()

  package init() {}
}

extension Translation {
  /// Asks the daemon to validate each resource separately, so that the findings list every error and not only the
  /// first.
  ///
  /// - Parameter hasMoved: Whether the user has said that the project has moved to its present directory.
  package mutating func check(with api: some ProjectAPI, hasMoved: Bool = false) async throws -> DryRun {
    var run = DryRun()
    if !hasMoved { try await checkDirectory(with: api) }
    let renameAdvice = "give the project another name" + project.nameOption
    for shared in shared {
      let present = try await api.get(shared.resource.kind, shared.resource.metadata.name)
      if shared.isExternal {
        guard present == nil else { continue }
        findings.error(
          shared.place,
          "is external, but there is no \(shared.resource.identity); \(Self.creationHint(shared.resource))")
      } else if let present, present.label(Names.projectLabel) != project.name {
        let owner = present.label(Names.projectLabel)
        // Only a name that the file gives is meant to be shared: a-b_c and a_b-c are not.
        if owner.isEmpty || !shared.resource.metadata.name.hasPrefix(Names.resource(project.name) + "-") {
          findings.warn(shared.place, "\(present.identity) already exists, and is used as it is; write external: true")
        } else {
          findings.error(shared.place, "\(present.identity) belongs to the project \(owner); \(renameAdvice)")
        }
      } else {
        run.declared.append(shared.resource)
        let advice = try await advice(for: shared.resource, over: present, api)
        run.shared += try await validate([shared.resource], api, advice: advice) { _ in shared.place }
      }
    }
    for workload in workloads {
      for resource in workload.resources {
        guard let present = try await api.get(resource.kind, resource.metadata.name),
          present.label(Names.projectLabel) != project.name
        else { continue }
        findings.error(
          workload.services[0].value.place, "\(present.identity) does not belong to this project; \(renameAdvice)")
      }
      run.workloads[workload.name] = try await validate(workload.resources, api, place: workload.place)
      if let warning = run.workloads[workload.name]?.last?.warning {
        findings.warn(workload.place(of: "spec.mounts"), warning)
      }
    }
    run.routes = try await checkRoutes(with: api)
    return run
  }

  /// Returns how to proceed if the daemon refuses a network or volume because of what the project has now.
  private func advice(for wanted: V1.Manifest, over present: V1.Resource?, _ api: some ProjectAPI) async throws
    -> String?
  {
    let isNetwork = wanted.kind == V1.Network.kind
    if present?.metadata.deletedAt != nil {
      let restore = isNetwork ? "" : ", and aether trash restore volume/\(wanted.metadata.name) then brings it back"
      return "aether compose down completes the deletion" + restore
    }
    guard isNetwork, try await !api.list(V1.Network.kind).isEmpty else { return nil }
    return "to reuse or change the addresses of the project's networks, run aether compose down first"
  }

  /// Refuses to take over the services or volumes of a project that only has a directory of the same name.
  private mutating func checkDirectory(with api: some ProjectAPI) async throws {
    guard project.isNamedAfterDirectory else { return }
    let ownServices = Set(project.allServices.map(\.name))
    let ownVolumes = Set(
      shared.filter { $0.resource.kind == V1.Volume.kind && !$0.isExternal }.map(\.resource.metadata.name))
    for resource in try await api.list(V1.Pod.self) {
      guard let directory = project.otherDirectory(of: resource.untyped) else { continue }
      let pod = Pod(resource: resource, processes: [])
      let volumes = pod.containers.flatMap(\.mounts).compactMap(\.volume)
      guard !ownServices.isDisjoint(with: pod.services) || !ownVolumes.isDisjoint(with: volumes) else { continue }
      return findings.error(
        nil,
        "the project \(project.name) runs from \(directory); if this is another application, give it its own name with "
          + "-p or name:, and if the project has moved here, use up --moved")
    }
  }

  /// Checks the pods and routes against their schemas, which needs no daemon.
  package mutating func checkFields() {
    for workload in workloads {
      do { _ = try V1.Pod.schema.validated(workload.pod.spec ?? [:], as: V1.Pod.Spec.self) } catch {
        findings.error(workload.place(of: error.field ?? ""), error.message)
      }
    }
    for route in routes {
      do { _ = try V1.Route.schema.validated(route.route.spec ?? [:], as: V1.Route.Spec.self) } catch {
        findings.error(route.place, error.message)
      }
    }
  }

  /// Returns a hint on how to create an external resource that is missing.
  private static func creationHint(_ resource: V1.Manifest) -> String {
    switch resource.kind {
    case V1.Secret.kind: "create it: aether secret create \(resource.metadata.name) value=@FILE"
    case V1.Config.kind: "declare a Config with that name, and the content in data.value"
    case V1.Network.kind: "create it: aether network create \(resource.metadata.name)"
    case let kind:
      "create it: echo '{kind: \(kind), metadata: {name: \(resource.metadata.name)}, spec: {}}' | aether apply -f -"
    }
  }

  /// Returns how a Compose file declares a limit that a quota demands, or `nil` if the error is about something else.
  private static func limitAdvice(for error: APIError) -> String? {
    let cause = error.document?.error ?? error
    guard cause.message.hasPrefix("\(cause.field ?? "") is missing") else { return nil }
    return switch cause.field {
    case "spec.limits.memory": "give the service a mem_limit, such as 256m"
    case "spec.limits.cpu": "give the service cpus, such as 0.5"
    case "spec.size": "give the volume driver_opts: {size: 1g}, for example"
    default: nil
    }
  }

  /// Applies the resources as a dry run. A rejection is added to the findings, and the result is then empty.
  ///
  /// - Parameters:
  ///   - advice: A sentence that is added to a rejection, unless a permission is missing.
  ///   - place: Returns the position in the Compose file that a rejected field comes from.
  private mutating func validate(
    _ resources: [V1.Manifest], _ api: some ProjectAPI, advice: String? = nil, place: (_ field: String) -> Place
  ) async throws -> [V1.ApplyResults.Result] {
    do { return try await api.apply(resources, isDryRun: true) } catch let error as APIError
      where [.invalid, .forbidden, .conflict, .failedPrecondition, .tooLarge].contains(error.code)
    {
      // The position in the request means nothing to the author of the file.
      let message = (error.document?.error ?? error).message
      let advice = error.code == .forbidden ? nil : Self.limitAdvice(for: error) ?? advice
      findings.error(place(error.field ?? ""), advice.map { "\(message); \($0)" } ?? message)
      return []
    }
  }
}

extension Project {
  /// Returns the directory of a pod that may belong to another application, since only the names of their directories
  /// make them one project. It returns `nil` for every other pod.
  package func otherDirectory(of pod: V1.Resource) -> String? {
    let metadata = Metadata(name: pod.name, owner: "", annotations: pod.metadata.annotations.dictionary)
    guard isNamedAfterDirectory, let other = metadata.projectDirectory, other != directory else { return nil }
    return other
  }
}

extension Surroundings {
  package static var hostHasIPv6: Bool { (try? Files.text("/proc/net/if_inet6"))?.isEmpty == false }

  /// Asks the daemon whether the caller is an administrator, which host ports pods publish, and which networks exist.
  package mutating func load(from api: some ProjectAPI) async throws {
    isAdministrator = V1.Caller(try await api.call("GET", "/v1/caller", body: .none)).roles.contains("admin")
    for pod in try await api.listAll(V1.Pod.self) { ports[pod.name] = Set(pod.spec.ports.flatMap(\.hostPorts)) }
    networks = Set(try await api.listAll(V1.Network.kind).map(\.name))
  }
}

extension Translation.Workload {
  /// The secrets and configs, followed by the pod. They are applied in this order.
  package var resources: [V1.Manifest] { values + [pod] }

  /// Returns the line of the Compose file that a field of the pod comes from, or else the line of the service.
  fileprivate func place(of field: String) -> Place {
    let containerIndex =
      field.firstRange(of: "containers[").flatMap { Int(field[$0.upperBound...].prefix(while: \.isNumber)) } ?? 0
    let service = services[min(containerIndex, services.count - 1)].value
    // Each pair is a field of the pod and the Compose key that it is translated from.
    let sources = [
      ("mounts", "volumes"), ("ports", "ports"), ("sysctls", "sysctls"), ("devices", "devices"), ("ulimits", "ulimits"),
      ("capabilities", "cap_add"), ("seccomp", "security_opt"), ("probes", "healthcheck"),
      ("environment", "environment"), ("privileged", "privileged"),
      ("signal", "stop_signal"), ("namespaces.network", "network_mode"), ("namespaces.pid", "pid"),
      ("hosts", "extra_hosts"),
      ("network", "networks"), ("image", "image"), ("memory", "mem_limit"), ("hostname", "hostname"),
    ]
    let fromExtension = service["x-aether"].flatMap { section in
      section.members.first { field.contains("spec." + $0.name) }?.value
    }
    let fromComposeKey = sources.first { field.contains("." + $0.0) }.flatMap { service[$0.1] }
    return (fromExtension ?? fromComposeKey ?? service).place
  }
}
