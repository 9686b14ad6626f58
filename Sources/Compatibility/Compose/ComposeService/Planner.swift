import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import Gateway
import JSON
import Model

/// Builds a plan: the requests that a command of `aether compose` would send, in order.
struct Planner: Sendable {
  /// The maximum number of resources in a project, since each one costs requests to the API.
  private static let resourceCountMax = 1024

  private var api: CallersAPI
  private var findings = Findings()
  private var orphans: [String] = []
  private var pulls: [String] = []
  private var results: [V1.ApplyResults.Result] = []
  private var steps: [V1.ComposeStep] = []

  init(api: CallersAPI) { self.api = api }

  var plan: V1.ComposePlan {
    let all = Self.described(findings.errors, as: "error") + Self.described(findings.warnings, as: "warning")
    return V1.ComposePlan(
      name: api.name, set: api.set, findings: all, unsetVariables: findings.unsetVariables.keys.sorted(),
      orphans: orphans, pulls: pulls, results: results.map(\.json), steps: steps)
  }

  /// Converts findings to the API's type, sorted by file and line.
  private static func described(_ all: [Findings.Finding], as severity: String) -> [V1.ComposeFinding] {
    all.sorted { ($0.place.file, $0.place.line) < ($1.place.file, $1.place.line) }.map { finding in
      V1.ComposeFinding(
        severity: severity, message: String(finding.message.prefix(2000)), file: finding.place.file.nonEmpty,
        line: finding.place.line > 0 ? Int64(finding.place.line) : nil, field: finding.place.field.nonEmpty)
    }
  }

  /// Plans `up`. If the project has errors, the plan has only findings.
  mutating func up(_ request: PlanRequest, hasIPv6: Bool) async throws {
    guard var translation = try await translate(request, hasIPv6: hasIPv6) else { return }
    let dryRun = try await translation.check(with: api)
    findings = translation.findings
    guard findings.errors.isEmpty else { return }
    let orphaned = try await Orphans(of: translation, api, removes: request.removesOrphans)
    orphans = orphaned.services
    for notice in orphaned.notices { findings.warn(nil, notice) }
    for resources in orphaned.deleted { addStep("delete", resources) }
    if !dryRun.declared.isEmpty { steps.append(V1.ComposeStep(action: "apply", resources: dryRun.declared)) }
    results = dryRun.shared
    let pods = Dictionary(try await api.pods().map { ($0.name, $0) }) { $1 }
    var changed = Set<String>()
    var listed = Set<String>()
    for workload in translation.workloads {
      let service = workload.services[0].name
      let workloadResults = dryRun.workloads[workload.name] ?? []
      results += workloadResults.filter { listed.insert($0.resource.identity).inserted }
      addWaitSteps(for: workload.dependencies, before: service)
      steps.append(V1.ComposeStep(action: "apply", resources: workload.resources, service: service))
      let restarts = workload.dependencies.contains { $0.restarts && changed.contains($0.pod) }
      let change = PodChange(pods[workload.name], results: workloadResults, restarts: restarts)
      switch change {
      case .created, .updated, .scaled: break
      case .replaced(let pod): addStep("restart", [pod.resource.untyped], of: service)
      case .kept(let pod, let processes):
        addStep(restarts ? "restart" : "start", processes.map(\.untyped), of: service, in: pod)
      }
      if change.isChange { changed.insert(workload.name) }
    }
    addWaitSteps(untilStarted: translation.workloads.flatMap { $0.services.map(\.name) })
  }

  /// Loads the project and translates it to resources. Returns `nil` if the findings contain an error.
  private mutating func translate(_ request: PlanRequest, hasIPv6: Bool) async throws -> Translation? {
    let project = try await Gateway.compute { request.project }
    api.name = String(project.name.prefix(Labels.lengthMax))
    var surroundings = request.surroundings
    surroundings.hasIPv6 = hasIPv6
    if project.findings.errors.isEmpty {
      surroundings.images = try await api.images(of: project)
      try await surroundings.load(from: api)
    }
    var translation = try await Gateway.compute { [surroundings] in Translation(project, surroundings) }
    if project.findings.errors.isEmpty {
      planPulls(project.neededImages(besides: surroundings.images), &translation.findings)
    }
    for service in project.services where surroundings.images[project.image(of: service)] != nil {
      guard let build = service.value["build"] else { continue }
      translation.findings.warn(build.place, "the image on the node is used; aether compose up --build builds it again")
    }
    let resourceCount = translation.workloads.reduce(translation.shared.count) { $0 + $1.resources.count }
    if resourceCount > Self.resourceCountMax {
      translation.findings.error(
        nil, "the project has more than \(Self.resourceCountMax) resources; use aether compose up")
    }
    findings = translation.findings
    return findings.errors.isEmpty ? translation : nil
  }

  /// Adds the images that can be pulled to the plan, and records an error for each of the others.
  private mutating func planPulls(_ images: [NeededImage], _ findings: inout Findings) {
    for image in images {
      let build = image.service.value["build"]?.place
      if image.pulls {
        pulls.append(image.name)
        if let build { findings.warn(build, "\(image.name) is pulled instead; only aether compose up builds images") }
      } else if let build {
        findings.error(
          build, "only aether compose up builds images; run that in the project's directory, or write image: instead")
      } else {
        findings.error(image.service.value["image"]?.place, image.unavailableMessage)
      }
    }
  }

  /// Plans `start` or `restart` for the named services, or for all services if `named` is empty.
  mutating func start(_ named: [String], restarts: Bool) async throws {
    let given = Set(try await api.pods(of: named).map(\.name))
    let all = try await api.pods()
    guard !all.isEmpty else { throw APIError(.notFound, "the project \(api.name) has no services") }
    let chosen = all.reached(from: given, byRestart: restarts)
    var started: [String] = []
    for pod in all where chosen.contains(pod.name) {
      let services = pod.services.filter { named.isEmpty || !given.contains(pod.name) || named.contains($0) }
      addWaitSteps(for: pod.dependencies.filter { chosen.contains($0.pod) }, before: services.first)
      if pod.resource.spec.stopped == true {
        addStep("start", [pod.resource.untyped], of: services.first)
      } else {
        let processes = pod.processes(of: services, toRestart: restarts)
        addStep(restarts ? "restart" : "start", processes.map(\.untyped), of: services.first, in: pod)
      }
      started += services
    }
    addWaitSteps(untilStarted: started)
  }

  /// Plans `stop` for the named services, or for all services if `named` is empty.
  mutating func stop(_ named: [String]) async throws {
    for pod in try await api.pods(of: named).waves.joined() {
      for service in pod.services.reversed() where named.isEmpty || named.contains(service) {
        addStep("stop", pod.active(of: service).map(\.untyped), of: service, in: pod)
      }
    }
  }

  /// Plans `down`. Resources that other workloads use are kept.
  mutating func down(withVolumes: Bool) async throws {
    let pods = try await api.pods()
    for wave in pods.waves { addStep("delete", wave.map(\.resource.untyped)) }
    let declared = try await api.declared(withVolumes: withVolumes)
    let users = try await api.users(of: declared, besides: pods.map(\.resource.untyped))
    for resource in declared {
      if let user = users[resource.identity] { findings.warn(nil, "\(resource.identity) is kept: \(user) uses it") }
    }
    addStep("delete", declared.filter { users[$0.identity] == nil })
  }

  /// Adds a step that applies an action to the targets, unless there are none.
  ///
  /// - Parameter pod: The pod that the targets belong to, if they are processes.
  private mutating func addStep(
    _ action: String, _ targets: [V1.Resource], of service: String? = nil, in pod: Pod? = nil
  ) {
    guard !targets.isEmpty, let time = pod?.controlTime ?? targets.map(\.controlTime).max() else { return }
    steps.append(
      V1.ComposeStep(
        action: action, targets: targets.map { V1.Reference(kind: $0.kind, name: $0.name) },
        seconds: time.components.seconds, service: service))
  }

  /// Adds a step for each dependency, which waits until it meets its condition.
  private mutating func addWaitSteps(for dependencies: [Dependency], before dependent: String?) {
    steps += dependencies.map {
      V1.ComposeStep(
        action: "wait", service: $0.service, condition: $0.condition.rawValue, dependent: dependent,
        optional: $0.isRequired ? nil : true)
    }
  }

  private mutating func addWaitSteps(untilStarted services: [String]) {
    steps += services.map {
      V1.ComposeStep(action: "wait", service: $0, condition: Dependency.Condition.started.rawValue)
    }
  }
}
