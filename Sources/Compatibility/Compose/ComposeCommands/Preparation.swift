import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import OperationsSchema
import System

/// All that comes before the first service starts: checks, images, folders, networks and volumes.
struct Preparation {
  let project: Project
  let application: Application
  private(set) var translation: Translation
  /// Networks and volumes that are the project's own.
  private var declared: [V1.Manifest] = []

  /// Changes nothing but the images, and those only when no fault has been found.
  init(_ project: Project, _ arguments: ParsedArguments) async throws {
    self.project = project
    var surroundings = Surroundings.local
    translation = Translation(project, surroundings)
    if !translation.findings.errors.isEmpty { try translation.findings.check() }
    application = try await Application(project.name, arguments)
    try await checkWithDaemon()
    if !translation.findings.errors.isEmpty { try translation.findings.check() }
    let images = Images(project: project, client: application.client)
    surroundings.images = try await images.provide(builds: arguments.flag("build"), pull: arguments.value("pull"))
    try await surroundings.learn(from: application)
    translation = Translation(project, surroundings)
    try await checkWithDaemon()
    try translation.findings.check()
  }

  /// Has the daemon validate each resource by itself, so that all faults are found.
  private mutating func checkWithDaemon() async throws {
    declared = []
    for shared in translation.shared {
      let present = try await application.get(shared.resource.kind, shared.resource.metadata.name)
      if shared.isExternal {
        guard present == nil else { continue }
        translation.findings.error(
          shared.place, "is external, but there is no \(shared.resource.identity); \(Self.advice(shared.resource))")
      } else if let present, present.label(Names.projectLabel) != project.name {
        let owner = present.label(Names.projectLabel)
        // Only a name that the file gives is meant to be shared: a-b_c and a_b-c are not.
        if owner.isEmpty || !shared.resource.metadata.name.hasPrefix(Names.resource(project.name) + "-") {
          translation.findings.warn(
            shared.place, "\(present.identity) already exists, and is used as it is; write external: true")
        } else {
          translation.findings.error(
            shared.place, "\(present.identity) belongs to the project \(owner); give another name with -p")
        }
      } else {
        declared.append(shared.resource)
        try await validate([shared.resource]) { _ in shared.place }
      }
    }
    for workload in translation.workloads {
      let service = workload.services[0].value
      for resource in workload.values + [workload.pod] {
        guard let present = try await application.get(resource.kind, resource.metadata.name),
          present.label(Names.projectLabel) != project.name
        else { continue }
        translation.findings.error(
          service.place, "\(present.identity) does not belong to this project; give another name with -p")
      }
      try await validate(workload.values + [workload.pod]) { workload.place(of: $0) }
    }
  }

  private static func advice(_ resource: V1.Manifest) -> String {
    switch resource.kind {
    case V1.Secret.kind: "create it: aether secret create \(resource.metadata.name) value=@FILE"
    case V1.Config.kind: "declare a Config with that name, and the content in data.value"
    case let kind:
      "create it: echo '{kind: \(kind), metadata: {name: \(resource.metadata.name)}, spec: {}}' | aether apply -f -"
    }
  }

  private mutating func validate(_ resources: [V1.Manifest], place: (_ field: String) -> Place) async throws {
    do { _ = try await application.apply(resources, isDryRun: true) } catch let error as APIError
      where [.invalid, .forbidden, .conflict, .failedPrecondition, .tooLarge].contains(error.code)
    {
      // The position in the request means nothing to the author of the file.
      translation.findings.error(place(error.field ?? ""), (error.document?.error ?? error).message)
    }
  }

  func createShared() async throws {
    let server = application.client.context.server
    let isLocal = ["unix://", "://127.", "://localhost", "://[::1]"].contains { server.contains($0) }
    for (path, place) in translation.folders where isLocal {
      do { try Files.makeDirectories(path, mode: 0o755) } catch {
        throw APIError(.invalid, "\(place): \(error); create the folder")
      }
    }
    guard !declared.isEmpty else { return }
    let created = try await application.apply(declared).filter { $0.action == "created" }.map(\.resource)
    for resource in created { Progress.print("\(resource.identity) created") }
    if created.contains(where: { $0.kind == V1.Network.kind && $0.networkSpec.internal != true }) {
      Progress.print(
        "note: services reach each other and public addresses; this host and private networks are blocked "
          + "(x-aether opens those)"
      )
    }
  }
}

extension Surroundings {
  mutating func learn(from application: Application) async throws {
    let context = application.client.context
    isAdministrator = context.isLocalAdministrator || context.isDevelopmentAdministrator
    for pod in try await application.listAll(V1.Pod.kind) {
      ports[pod.name] = Set(pod.podSpec.ports.map(\.hostPort))
    }
  }
}

extension Translation.Workload {
  /// The line of the Compose file that a field of the pod comes from, or else that of the service.
  fileprivate func place(of field: String) -> Place {
    let index =
      field.firstRange(of: "containers[").flatMap { Int(field[$0.upperBound...].prefix(while: \.isNumber)) } ?? 0
    let service = services[min(index, services.count - 1)].value
    let sources = [
      ("mounts", "volumes"), ("ports", "ports"), ("sysctls", "sysctls"), ("devices", "devices"), ("ulimits", "ulimits"),
      ("capabilities", "cap_add"), ("seccomp", "security_opt"), ("probes", "healthcheck"),
      ("environment", "environment"),
      ("signal", "stop_signal"), ("namespaces.network", "network_mode"), ("namespaces.pid", "pid"),
      ("hosts", "extra_hosts"),
      ("network", "networks"), ("image", "image"), ("memory", "mem_limit"), ("hostname", "hostname"),
    ]
    return (sources.first { field.contains("." + $0.0) }.flatMap { service[$0.1] } ?? service).place
  }
}
