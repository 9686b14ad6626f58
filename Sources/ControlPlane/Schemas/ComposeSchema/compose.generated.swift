// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct ComposeRequest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(action: String, name: String? = nil, files: [V1.ComposeRequest.File]? = nil, variables: Members<String>? = nil, profiles: [String]? = nil, removeOrphans: Bool? = nil, services: [String]? = nil, volumes: Bool? = nil) {
      object = [:]
      object.add("action", action)
      object.add("name", name)
      object.add("files", files)
      object.add("variables", variables)
      object.add("profiles", profiles)
      object.add("removeOrphans", removeOrphans)
      object.add("services", services)
      object.add("volumes", volumes)
    }
    public enum Field: String, CaseIterable, Sendable { case action, name, files, variables, profiles, removeOrphans, services, volumes }
    public var action: String { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
    /// The project. With up, it defaults to the name in the file.
    public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
    /// With up: compose.yaml, and the files that it refers to, such as .env or compose.override.yaml
    public var files: [V1.ComposeRequest.File] { get { object.value("files", or: nil) } set { object.set("files", newValue) } }
    /// With up: they override those in .env, as a shell's do
    public var variables: Members<String> { get { object.value("variables", or: nil) } set { object.set("variables", newValue) } }
    /// With up: the active profiles
    public var profiles: [String] { get { object.value("profiles", or: nil) } set { object.set("profiles", newValue) } }
    /// With up: delete the services that are no longer in the file
    public var removeOrphans: Bool? { get { object.value("removeOrphans") } set { object.set("removeOrphans", newValue) } }
    /// With start, stop and restart: only these. Default: all.
    public var services: [String] { get { object.value("services", or: nil) } set { object.set("services", newValue) } }
    /// With down: also delete the volumes, with their data
    public var volumes: Bool? { get { object.value("volumes") } set { object.set("volumes", newValue) } }
    public struct File: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(path: String, text: String? = nil, base64: String? = nil) {
        object = [:]
        object.add("path", path)
        object.add("text", text)
        object.add("base64", base64)
      }
      public enum Field: String, CaseIterable, Sendable { case path, text, base64 }
      /// Relative to the project's directory
      public var path: String { get { object.value("path", or: nil) } set { object.set("path", newValue) } }
      public var text: String? { get { object.value("text") } set { object.set("text", newValue) } }
      /// Instead of text, for binary content
      public var base64: String? { get { object.value("base64") } set { object.set("base64", newValue) } }
    }
  }
  public struct ComposePlan: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, set: String, findings: [V1.ComposeFinding], unsetVariables: [String], orphans: [String], pulls: [String], results: [JSON], steps: [V1.ComposeStep]) {
      object = [:]
      object.add("name", name)
      object.add("set", set)
      object.add("findings", findings)
      object.add("unsetVariables", unsetVariables)
      object.add("orphans", orphans)
      object.add("pulls", pulls)
      object.add("results", results)
      object.add("steps", steps)
    }
    public enum Field: String, CaseIterable, Sendable { case name, set, findings, unsetVariables, orphans, pulls, results, steps }
    /// The project
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// The parameter `set` for /v1/apply
    public var set: String { get { object.value("set", or: nil) } set { object.set("set", newValue) } }
    public var findings: [V1.ComposeFinding] { get { object.value("findings", or: nil) } set { object.set("findings", newValue) } }
    /// Variables that the file uses and that have no value
    public var unsetVariables: [String] { get { object.value("unsetVariables", or: nil) } set { object.set("unsetVariables", newValue) } }
    /// Services that exist but are no longer in the file
    public var orphans: [String] { get { object.value("orphans", or: nil) } set { object.set("orphans", newValue) } }
    /// Images to pull first. Their volumes and health checks can change the plan.
    public var pulls: [String] { get { object.value("pulls", or: nil) } set { object.set("pulls", newValue) } }
    /// The results of a dry run of /v1/apply, for all resources
    public var results: [JSON] { get { object.value("results", or: nil) } set { object.set("results", newValue) } }
    public var steps: [V1.ComposeStep] { get { object.value("steps", or: nil) } set { object.set("steps", newValue) } }
  }
  public struct ComposeFinding: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(severity: String, message: String, file: String? = nil, line: Int64? = nil, field: String? = nil) {
      object = [:]
      object.add("severity", severity)
      object.add("message", message)
      object.add("file", file)
      object.add("line", line)
      object.add("field", field)
    }
    public enum Field: String, CaseIterable, Sendable { case severity, message, file, line, field }
    public var severity: String { get { object.value("severity", or: nil) } set { object.set("severity", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    public var file: String? { get { object.value("file") } set { object.set("file", newValue) } }
    public var line: Int64? { get { object.value("line") } set { object.set("line", newValue) } }
    /// Such as services.web.ports[0]
    public var field: String? { get { object.value("field") } set { object.set("field", newValue) } }
  }
  public struct ComposeStep: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(action: String, resources: [V1.Manifest]? = nil, targets: [V1.Reference]? = nil, seconds: Int64? = nil, service: String? = nil, condition: String? = nil, dependent: String? = nil, optional: Bool? = nil) {
      object = [:]
      object.add("action", action)
      object.add("resources", resources)
      object.add("targets", targets)
      object.add("seconds", seconds)
      object.add("service", service)
      object.add("condition", condition)
      object.add("dependent", dependent)
      object.add("optional", optional)
    }
    public enum Field: String, CaseIterable, Sendable { case action, resources, targets, seconds, service, condition, dependent, optional }
    /// start, stop and restart are actions of the route `control`. The next step follows once this one has taken effect.
    public var action: String { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
    /// With apply. Secrets are in plain text.
    public var resources: [V1.Manifest] { get { object.value("resources", or: nil) } set { object.set("resources", newValue) } }
    /// With delete, start, stop and restart
    public var targets: [V1.Reference] { get { object.value("targets", or: nil) } set { object.set("targets", newValue) } }
    /// With targets: how long they may take
    public var seconds: Int64? { get { object.value("seconds") } set { object.set("seconds", newValue) } }
    /// The service that the step is about; with wait, the one to wait for
    public var service: String? { get { object.value("service") } set { object.set("service", newValue) } }
    /// With wait
    public var condition: String? { get { object.value("condition") } set { object.set("condition", newValue) } }
    /// With wait: the service that starts afterwards
    public var dependent: String? { get { object.value("dependent") } set { object.set("dependent", newValue) } }
    /// With wait: go on even if it fails
    public var optional: Bool? { get { object.value("optional") } set { object.set("optional", newValue) } }
  }
  public struct ComposeProgress: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(state: String, message: String, stage: String) {
      object = [:]
      object.add("state", state)
      object.add("message", message)
      object.add("stage", stage)
    }
    public enum Field: String, CaseIterable, Sendable { case state, message, stage }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// After a failure, it ends with the last lines of the service's log
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    public var stage: String { get { object.value("stage", or: nil) } set { object.set("stage", newValue) } }
  }
}
