import AppsSchema
import Artifacts
import Bytes
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Wiring

/// Uploads of apps: in one request, or in chunks that can resume.
extension AppRoutes {
  var uploadRoutes: [Route] {
    [
      Route(.get, "/v1/app-artifacts", listArtifacts),
      Route(.post, "/v1/app-artifacts", uploadArtifact),
      Route(.post, "/v1/app-uploads", beginUpload),
      Route(.get, "/v1/app-uploads/{id}", uploadStatus),
      Route(.put, "/v1/app-uploads/{id}", continueUpload),
      Route(.delete, "/v1/app-uploads/{id}", abortUpload),
      Route(.post, "/v1/app-uploads/{id}/commit", commitUpload),
    ]
  }

  @Sendable private func listArtifacts(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let items = await artifacts.artifacts(owner: try context.caller().user)
    return .json(["items": .array(items.map(\.json))])
  }

  /// Uploads an artifact in one request; the bytes are written to disk and hashed as they arrive.
  @Sendable private func uploadArtifact(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["sha256"])
    try request.requireAccept("application/json")
    try requireBytes(request)
    let digest = try request.query("sha256").first.map { text throws(APIError) in try Self.digest(text) }
    let artifact = try await take(request, digest: digest, by: try context.caller())
    return .json(artifact.json, status: .created)
  }

  /// Stores the body of a request as an artifact.
  func take(_ request: HTTPRequest, digest: String? = nil, by caller: Caller) async throws -> StoredArtifact {
    do {
      return try await artifacts.store(request.body, owner: caller.user, digest: digest)
    } catch let error as ArtifactError {
      if case .incomplete = error { throw APIError.invalid("body", "is empty", accepted: "the bytes of an app") }
      throw APIError(artifact: error)
    }
  }

  // MARK: Chunked uploads

  @Sendable private func beginUpload(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let owner = try context.caller().user
    var reader = try FieldReader(try await request.document(), path: "")
    let size = try reader.optionalInteger("size") ?? 0
    let digest = try reader.optionalString("sha256").map { text throws(APIError) in try Self.digest(text) }
    try reader.refuseUnknown()
    guard size > 0 else {
      throw APIError.invalid("size", "is \(size)", accepted: "1 to \(artifacts.limits.artifactBytesMax)")
    }
    return .json(
      try await told { try await artifacts.begin(owner: owner, size: Int(size), digest: digest) }.json,
      status: .created)
  }

  @Sendable private func uploadStatus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let owner = try context.caller().user
    let id = context.parameter("id")
    return .json(try await told { try await artifacts.upload(id, owner: owner) }.json)
  }

  @Sendable private func continueUpload(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["offset"])
    try request.requireAccept("application/json")
    try requireBytes(request)
    let owner = try context.caller().user
    let id = context.parameter("id")
    guard let offset = try request.queryInteger("offset", 0...Int64(Int32.max)) else {
      throw APIError.invalid("offset", "is missing", accepted: "the offset of the first byte sent")
    }
    return .json(
      try await told {
        try await artifacts.write(id, owner: owner, offset: Int(offset), stream: request.body)
        return try await artifacts.upload(id, owner: owner)
      }.json)
  }

  @Sendable private func abortUpload(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let owner = try context.caller().user
    let id = context.parameter("id")
    try await told { try await artifacts.abort(id, owner: owner) }
    return .json(["id": .string(id)])
  }

  /// With `install=NAME` the artifact becomes the source of that app, which is created if it does not exist; an empty
  /// name is taken from the manifest.
  @Sendable private func commitUpload(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["install"])
    try request.requireAccept("application/json")
    let caller = try context.caller()
    let id = context.parameter("id")
    let asked = request.query("install").first
    if let name = asked, !name.isEmpty, !ResourceName.isValid(name, allowsUnderscores: true) {
      throw APIError.invalid("install", "is \"\(name.prefix(80))\"", accepted: "the name of an app")
    }
    let artifact = try await told { try await artifacts.commit(id, owner: caller.user) }
    guard let asked else { return .json(artifact.json, status: .created) }
    let app = try await install(artifact, as: asked, by: caller)
    return .json(
      ["artifact": artifact.json, "resource": app.json], status: .created)
  }

  /// Declares an app with an artifact as its source; other fields of an existing resource are kept.
  ///
  /// - Parameter asked: "": the name in its manifest.
  func install(_ artifact: StoredArtifact, as asked: String, by caller: Caller) async throws -> Resource {
    var name = asked
    if name.isEmpty {
      let bytes = try await told { try await artifacts.bytes(of: artifact.digest, owner: caller.user) }
      name = try await AppNaming.name(of: bytes)
      // The first release replaced `_` in names; an app installed under such a name is updated, not duplicated.
      let older = AppNaming.plain(name, allowsUnderscores: false)
      if older != name,
        try await gateway.store.find(ResourceKey(owner: caller.user, kind: V1.App.kind, name: name)) == nil,
        let app = try await gateway.store.find(V1.App.self, V1.App.key(owner: caller.user, name: older)),
        let digest = app.spec.source.artifact?.split(separator: ":").last,
        let installed = try? await artifacts.bytes(of: String(digest), owner: caller.user),
        try await AppNaming.name(of: installed) == name
      {
        name = older
      }
    }
    let key = ResourceKey(owner: caller.user, kind: V1.App.kind, name: name)
    let kind = try gateway.kinds.require(key.kind)
    var app =
      try await gateway.store.find(V1.App.self, key)
      ?? Typed(metadata: Metadata(name: name, owner: caller.user, finalizers: kind.finalizers), spec: .empty)
    app.spec.source = .init(artifact: "sha256:\(artifact.digest)")
    try authorizeDevices(of: app.untyped, by: caller)
    return try await gateway.declare(app.untyped)
  }

  /// A change of a placed app needs the right to its devices, whichever route makes it.
  func authorizeDevices(of app: Resource, by caller: Caller) throws(APIError) {
    for access in DeviceTarget.accesses(of: app) {
      try gateway.authorize(access.action, kind: access.kind, name: access.name, by: caller)
    }
  }

  // MARK: Parsing and errors

  private func requireBytes(_ request: HTTPRequest) throws(APIError) {
    let type = (request.headers["content-type"] ?? "").prefix { $0 != ";" }.filter { $0 != " " }.lowercased()
    guard ["application/octet-stream", "application/wasm", "application/gzip"].contains(type) else {
      throw APIError(
        .unsupportedMediaType, "Content-Type is \"\(type.prefix(80))\"", field: "Content-Type",
        accepted: "application/octet-stream, application/wasm, application/gzip")
    }
  }

  private static func digest(_ text: String) throws(APIError) -> String {
    let digits = text.lowercased()
    guard let bytes = try? Hex.decode(digits), bytes.count == 32 else {
      throw .invalid("sha256", "is \"\(text.prefix(80))\"", accepted: "64 hexadecimal digits")
    }
    return digits
  }

  /// Converts errors of the artifact store to API errors.
  private func told<Value>(_ body: () async throws -> Value) async throws -> Value {
    do { return try await body() } catch let error as ArtifactError { throw APIError(artifact: error) }
  }
}

extension ArtifactUpload {
  fileprivate var json: JSON {
    V1.AppUpload(id: id, received: Int64(received), size: size.map { Int64($0) }, sha256: digest).json
  }
}
