import CommonSchema
import ComposeFormat
import JSON
import Model

/// How the names of a project become those of resources.
public enum Names {
  public static let projectLabel = "compose/project"
  public static let serviceLabel = "compose/service"
  /// The label on the cell of a `run`. Its value is the name of the service.
  public static let runLabel = "compose/run"
  /// The digests of a pod's images, by which `up` sees that one was built or pulled again.
  public static let imagesAnnotation = "compose/images"
  /// The targets of a pod's bind mounts whose sources are not files, as a JSON array. By it, `up` sees that a directory
  /// has been replaced with a file.
  public static let mountedFoldersAnnotation = "compose/mounted-folders"
  /// The services of a pod, in the order of its containers.
  public static let servicesAnnotation = "compose/services"
  /// The services that a route is for, separated by spaces.
  public static let routedServicesAnnotation = "compose/routed-services"
  /// While a pod's latest revision is the one that this annotation names, a changed secret or config begins no new one.
  public static let heldRevisionAnnotation = "compose/held-revision"
  /// `UID/REVISION/SECONDS`: the grace period of the replicas that the update after that revision replaces.
  public static let replacementGraceAnnotation = "compose/replacement-grace"

  /// `_` and `.` become `-`; a name that is too long ends in a hash of all of it.
  public static func resource(_ name: String) -> String {
    var text = name.map { $0.isASCII && ($0.isLetter || $0.isNumber) ? $0 : "-" }.drop { $0 == "-" }
    while text.last == "-" { text.removeLast() }
    guard text.isEmpty || text.count > ResourceName.componentLengthMax else { return String(text) }
    return (text.isEmpty ? "x" : String(text.prefix(54))) + "-" + String(hash(name), radix: 16)
  }

  /// Returns the name of the secret with the users of a route's login.
  public static func users(ofRoute route: String) -> String { resource(route + "-users") }

  /// - Parameter use: where the pod mounts it.
  public static func anonymousVolume(of pod: String, _ use: String) -> String {
    resource("\(pod)-\(String(hash(use), radix: 16))")
  }

  /// By the form of its name, since the image that asked for it may be gone.
  public static func isAnonymous(_ volume: String, of pod: String) -> Bool {
    guard let dash = volume.lastIndex(of: "-") else { return false }
    let hash = volume[dash...].dropFirst()
    return hash.count > 5 && UInt32(hash, radix: 16) != nil && [pod[...], pod.prefix(54)].contains(volume[..<dash])
  }

  /// FNV-1a, which is the same in every run.
  package static func hash(_ text: String) -> UInt32 {
    text.utf8.reduce(0x811C_9DC5) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
  }

  static func isLabel(_ text: String) -> Bool {
    text.utf8.count <= Labels.lengthMax
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_./".contains($0)) }
  }
}

extension Project {
  public func pod(of service: String) -> String { Names.resource("\(name)-\(service)") }

  public func image(of service: Value.Member) -> String {
    service.value["image"]?.filled?.text ?? Names.resource("\(name)-\(service.name)").lowercased()
  }
}

/// What must have become of a service before another starts. A pod has them as an annotation, so that `start` and
/// `down` need no file.
public struct Dependency: Sendable, Equatable {
  public enum Condition: String, Sendable, CaseIterable {
    case started = "service_started"
    case healthy = "service_healthy"
    case completed = "service_completed_successfully"
  }

  static let annotation = "compose/depends-on"

  public var service: String
  public var pod: String
  public var condition: Condition
  public var isRequired = true
  /// The dependent service restarts when this one is changed or restarted.
  public var restarts = false

  public init(service: String, pod: String, condition: Condition) {
    (self.service, self.pod, self.condition) = (service, pod, condition)
  }

  var json: JSON {
    [
      "service": .string(service), "pod": .string(pod), "condition": .string(condition.rawValue),
      "required": .bool(isRequired), "restart": .bool(restarts),
    ]
  }

  public static func list(in annotations: V1.Labels) -> [Dependency] {
    // Somebody may have edited the annotation; the pod then has no dependencies.
    (try? JSON.parse(annotations[annotation] ?? "")).items.map { json in
      var dependency = Dependency(
        service: json["service"].text, pod: json["pod"].text,
        condition: Condition(rawValue: json["condition"].text) ?? .started)
      (dependency.isRequired, dependency.restarts) = (json["required"] != false, json["restart"] == true)
      return dependency
    }
  }
}
