// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  /// A user name and password, or an identity token
  public struct RegistryLogin: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(username: String? = nil, password: String? = nil, identityToken: String? = nil) {
      object = [:]
      object.add("username", username)
      object.add("password", password)
      object.add("identityToken", identityToken)
    }
    public enum Field: String, CaseIterable, Sendable { case username, password, identityToken }
    public var username: String? { get { object.value("username") } set { object.set("username", newValue) } }
    public var password: String? { get { object.value("password") } set { object.set("password", newValue) } }
    /// An OAuth 2 refresh token for the registry's token server
    public var identityToken: String? { get { object.value("identityToken") } set { object.set("identityToken", newValue) } }
  }
  public struct Image: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, names: [String], digest: String, owner: String, size: Int64, layers: Int64, createdAt: Timestamp, configuration: V1.Image.Configuration) {
      object = [:]
      object.add("name", name)
      object.add("names", names)
      object.add("digest", digest)
      object.add("owner", owner)
      object.add("size", size)
      object.add("layers", layers)
      object.add("createdAt", createdAt)
      object.add("configuration", configuration)
    }
    public enum Field: String, CaseIterable, Sendable { case name, names, digest, owner, size, layers, createdAt, configuration }
    /// The requested name, otherwise the image's first name or digest
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var names: [String] { get { object.value("names", or: nil) } set { object.set("names", newValue) } }
    /// Digest of the manifest
    public var digest: String { get { object.value("digest", or: nil) } set { object.set("digest", newValue) } }
    public var owner: String { get { object.value("owner", or: nil) } set { object.set("owner", newValue) } }
    /// Bytes of the files in all layers
    public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
    public var layers: Int64 { get { object.value("layers", or: nil) } set { object.set("layers", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    /// The image's runtime configuration
    public var configuration: V1.Image.Configuration { get { object.value("configuration", or: nil) } set { object.set("configuration", newValue) } }
    public struct Configuration: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(entrypoint: [String]? = nil, command: [String]? = nil, environment: [String]? = nil, user: String? = nil, directory: String? = nil, ports: [String]? = nil, volumes: [String]? = nil, labels: Members<String>? = nil, architecture: String? = nil, os: String? = nil, healthCheck: V1.Image.Configuration.HealthCheck? = nil) {
        object = [:]
        object.add("entrypoint", entrypoint)
        object.add("command", command)
        object.add("environment", environment)
        object.add("user", user)
        object.add("directory", directory)
        object.add("ports", ports)
        object.add("volumes", volumes)
        object.add("labels", labels)
        object.add("architecture", architecture)
        object.add("os", os)
        object.add("healthCheck", healthCheck)
      }
      public enum Field: String, CaseIterable, Sendable { case entrypoint, command, environment, user, directory, ports, volumes, labels, architecture, os, healthCheck }
      public var entrypoint: [String] { get { object.value("entrypoint", or: nil) } set { object.set("entrypoint", newValue) } }
      public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
      public var environment: [String] { get { object.value("environment", or: nil) } set { object.set("environment", newValue) } }
      public var user: String? { get { object.value("user") } set { object.set("user", newValue) } }
      public var directory: String? { get { object.value("directory") } set { object.set("directory", newValue) } }
      public var ports: [String] { get { object.value("ports", or: nil) } set { object.set("ports", newValue) } }
      public var volumes: [String] { get { object.value("volumes", or: nil) } set { object.set("volumes", newValue) } }
      public var labels: Members<String> { get { object.value("labels", or: nil) } set { object.set("labels", newValue) } }
      public var architecture: String? { get { object.value("architecture") } set { object.set("architecture", newValue) } }
      public var os: String? { get { object.value("os") } set { object.set("os", newValue) } }
      /// `HEALTHCHECK`; 0 stands for Docker's default
      public var healthCheck: V1.Image.Configuration.HealthCheck? { get { object.value("healthCheck") } set { object.set("healthCheck", newValue) } }
      public struct HealthCheck: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(test: [String]? = nil, retries: Int64? = nil, intervalMilliseconds: Int64? = nil, timeoutMilliseconds: Int64? = nil, startPeriodMilliseconds: Int64? = nil, startIntervalMilliseconds: Int64? = nil) {
          object = [:]
          object.add("test", test)
          object.add("retries", retries)
          object.add("intervalMilliseconds", intervalMilliseconds)
          object.add("timeoutMilliseconds", timeoutMilliseconds)
          object.add("startPeriodMilliseconds", startPeriodMilliseconds)
          object.add("startIntervalMilliseconds", startIntervalMilliseconds)
        }
        public enum Field: String, CaseIterable, Sendable { case test, retries, intervalMilliseconds, timeoutMilliseconds, startPeriodMilliseconds, startIntervalMilliseconds }
        /// `NONE`, `CMD` and words, or `CMD-SHELL` and a command
        public var test: [String] { get { object.value("test", or: nil) } set { object.set("test", newValue) } }
        public var retries: Int64? { get { object.value("retries") } set { object.set("retries", newValue) } }
        public var intervalMilliseconds: Int64? { get { object.value("intervalMilliseconds") } set { object.set("intervalMilliseconds", newValue) } }
        public var timeoutMilliseconds: Int64? { get { object.value("timeoutMilliseconds") } set { object.set("timeoutMilliseconds", newValue) } }
        public var startPeriodMilliseconds: Int64? { get { object.value("startPeriodMilliseconds") } set { object.set("startPeriodMilliseconds", newValue) } }
        public var startIntervalMilliseconds: Int64? { get { object.value("startIntervalMilliseconds") } set { object.set("startIntervalMilliseconds", newValue) } }
      }
    }
  }
  public struct ImageHistory: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.ImageStep]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    /// The latest first
    public var items: [V1.ImageStep] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct ImageStep: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(createdAt: Timestamp? = nil, createdBy: String, comment: String, size: Int64) {
      object = [:]
      object.add("createdAt", createdAt)
      object.add("createdBy", createdBy)
      object.add("comment", comment)
      object.add("size", size)
    }
    public enum Field: String, CaseIterable, Sendable { case createdAt, createdBy, comment, size }
    public var createdAt: Timestamp? { get { object.value("createdAt") } set { object.set("createdAt", newValue) } }
    /// The instruction or command
    public var createdBy: String { get { object.value("createdBy", or: nil) } set { object.set("createdBy", newValue) } }
    public var comment: String { get { object.value("comment", or: nil) } set { object.set("comment", newValue) } }
    /// Bytes of the files in its layer
    public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
  }
  /// The last line of POST /v1/image-pushes
  public struct PushedImage: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, digest: String) {
      object = [:]
      object.add("name", name)
      object.add("digest", digest)
    }
    public enum Field: String, CaseIterable, Sendable { case name, digest }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// Digest of the manifest in the registry
    public var digest: String { get { object.value("digest", or: nil) } set { object.set("digest", newValue) } }
  }
  public struct ImageUpdateList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.ImageUpdate]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.ImageUpdate] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct ImageUpdate: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, state: String, running: String, latest: String? = nil, message: String? = nil, workloads: [V1.Reference]) {
      object = [:]
      object.add("name", name)
      object.add("state", state)
      object.add("running", running)
      object.add("latest", latest)
      object.add("message", message)
      object.add("workloads", workloads)
    }
    public enum Field: String, CaseIterable, Sendable { case name, state, running, latest, message, workloads }
    /// The tag, as the workloads write it
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// local: the image was built or imported, so no registry is asked. unknown: the registry has not told.
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// The digest of the image that the workloads run
    public var running: String { get { object.value("running", or: nil) } set { object.set("running", newValue) } }
    /// The digest that a pull of the tag would give, which is that for the node's platform
    public var latest: String? { get { object.value("latest") } set { object.set("latest", newValue) } }
    /// Why the state is unknown
    public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
    public var workloads: [V1.Reference] { get { object.value("workloads", or: nil) } set { object.set("workloads", newValue) } }
  }
  public struct ImagePrune: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(images: Int64, layers: Int64, bytes: Int64, keptByTrash: Int64? = nil) {
      object = [:]
      object.add("images", images)
      object.add("layers", layers)
      object.add("bytes", bytes)
      object.add("keptByTrash", keptByTrash)
    }
    public enum Field: String, CaseIterable, Sendable { case images, layers, bytes, keptByTrash }
    public var images: Int64 { get { object.value("images", or: nil) } set { object.set("images", newValue) } }
    public var layers: Int64 { get { object.value("layers", or: nil) } set { object.set("layers", newValue) } }
    public var bytes: Int64 { get { object.value("bytes", or: nil) } set { object.set("bytes", newValue) } }
    /// Untagged images that stay only because files of containers in the trash need them
    public var keptByTrash: Int64 { get { object.value("keptByTrash", or: 0) } set { object.set("keptByTrash", newValue) } }
  }
  /// A line of POST /v1/image-pulls or /v1/image-pushes
  public struct PullProgress: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(layers: Int64, layersDone: Int64, bytes: Int64, bytesTotal: Int64? = nil) {
      object = [:]
      object.add("layers", layers)
      object.add("layersDone", layersDone)
      object.add("bytes", bytes)
      object.add("bytesTotal", bytesTotal)
    }
    public enum Field: String, CaseIterable, Sendable { case layers, layersDone, bytes, bytesTotal }
    public var layers: Int64 { get { object.value("layers", or: nil) } set { object.set("layers", newValue) } }
    public var layersDone: Int64 { get { object.value("layersDone", or: nil) } set { object.set("layersDone", newValue) } }
    public var bytes: Int64 { get { object.value("bytes", or: nil) } set { object.set("bytes", newValue) } }
    public var bytesTotal: Int64? { get { object.value("bytesTotal") } set { object.set("bytesTotal", newValue) } }
  }
  public struct ListImagesAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.Image]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.Image] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
}
