import JSON
import Model
import Node

/// Identifies a Compose project.
struct ProjectKey: Sendable, Hashable {
  /// Selects the resources of all projects.
  static let anyProject = LabelSelector(terms: [.exists(ProjectName.projectLabel)])

  let owner: ExactString
  let name: String

  /// Selects the resources of this project among those of its owner.
  var selector: LabelSelector { LabelSelector(terms: [.equals(ProjectName.projectLabel, name)]) }

  /// Returns `nil` if the resource belongs to no project.
  init?(of resource: Resource) {
    guard let name = resource.metadata.labels[ProjectName.projectLabel] else { return nil }
    owner = ExactString(resource.metadata.owner)
    self.name = name
  }

  init(json: JSON) throws(APIError) {
    guard let owner = json["owner"]?.stringValue, let name = json["project"]?.stringValue else {
      throw APIError(.invalid, "the request names no project")
    }
    self.owner = ExactString(owner)
    self.name = name
  }

  var json: JSON { ["owner": .string(owner.text), "project": .string(name)] }
}

/// An item of `depends_on`, as Compose writes it into the annotation of a pod.
struct PodDependency: Sendable, Equatable {
  enum Condition: String, Sendable {
    case started = "service_started"
    case healthy = "service_healthy"
    case completed = "service_completed_successfully"
  }

  /// The annotation of a pod that lists its dependencies. In a cluster its replicas have a copy, since workers do not
  /// store pods.
  static let annotation = "compose/depends-on"

  var service: String
  var pod: String
  var condition: Condition
  var isRequired = true

  /// Returns the dependencies of a pod or replica. An annotation that somebody has damaged counts as empty.
  static func list(of resource: Resource) -> [PodDependency] {
    guard let text = resource.metadata.annotations[annotation] else { return [] }
    return (try? JSON.parse(text)).items.map(PodDependency.init(json:))
  }

  var json: JSON {
    [
      "service": .string(service), "pod": .string(pod), "condition": .string(condition.rawValue),
      "required": .bool(isRequired),
    ]
  }
}

extension PodDependency {
  init(json: JSON) {
    self.init(
      service: json["service"].text, pod: json["pod"].text,
      condition: Condition(rawValue: json["condition"].text) ?? .started, isRequired: json["required"] != false)
  }
}

/// The dependencies among the pods of a project, without cycles.
struct DependencyGraph: Sendable {
  private var dependencies: [String: [PodDependency]]

  /// Compose refuses a cycle within a file, but several files can form one. The pods in and behind a cycle do not wait
  /// for each other.
  init(_ dependencies: [String: [PodDependency]]) {
    var open: [String: Set<String>] = [:]
    var dependents: [String: [String]] = [:]
    for (pod, list) in dependencies {
      let known = Set(list.map(\.pod).filter { dependencies[$0] != nil })
      open[pod] = known
      for other in known { dependents[other, default: []].append(pod) }
    }
    var free = open.filter(\.value.isEmpty).map(\.key)
    while let pod = free.popLast() {
      open[pod] = nil
      for dependent in dependents[pod] ?? [] {
        open[dependent]?.remove(pod)
        if open[dependent]?.isEmpty == true { free.append(dependent) }
      }
    }
    self.dependencies = dependencies
    for pod in open.keys { self.dependencies[pod]?.removeAll { open[$0.pod] != nil } }
  }

  /// Returns the dependencies of a pod. A dependency for which `isSkipped` holds is replaced by its own dependencies,
  /// so that an application still follows its database if the migration between them does not run.
  func dependencies(of pod: String, skipping isSkipped: (PodDependency) -> Bool) -> [PodDependency] {
    var found: [PodDependency] = []
    var visited: Set<String> = []
    var pending = Array((dependencies[pod] ?? []).reversed())
    while let dependency = pending.popLast() {
      guard isSkipped(dependency) else {
        found.append(dependency)
        continue
      }
      guard visited.insert(dependency.pod).inserted else { continue }
      for var inherited in (dependencies[dependency.pod] ?? []).reversed() {
        inherited.isRequired = inherited.isRequired && dependency.isRequired
        pending.append(inherited)
      }
    }
    return found
  }
}
