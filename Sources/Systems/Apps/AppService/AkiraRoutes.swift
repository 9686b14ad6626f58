import AppFormat
import AppsSchema
import Artifacts
import Compression
import Gateway
import HTTP
import HTTPServer
import JSON
import Model

/// The routes of AkiraOS devices, so that its tools work with this host. They map to the resources and routes of `/v1`:
/// same tokens, same owners, same checks. Functions that only a device has, such as power control and a shell, are
/// answered for this host (`AkiraDevice.swift`).
extension AppRoutes {
  var akiraRoutes: [Route] {
    [
      Route(.get, "/api/v1/apps", deviceApps),
      Route(.delete, "/api/v1/apps", deviceUninstall),
      Route(.post, "/api/v1/apps/start") { [self] in try await deviceControl(.start, $0, $1) },
      Route(.post, "/api/v1/apps/stop") { [self] in try await deviceControl(.stop, $0, $1) },
      Route(.get, "/api/v1/logs", deviceLogs),
      Route(.post, "/api/apps/install", deviceInstall),
      // Routes of earlier versions.
      Route(.get, "/api/logs", deviceLogs),
      Route(.get, "/api/apps/list", olderApps),
      Route(.post, "/api/apps/start") { [self] in try await deviceControl(.start, $0, $1) },
      Route(.post, "/api/apps/stop") { [self] in try await deviceControl(.stop, $0, $1) },
      Route(.post, "/api/apps/uninstall", deviceUninstall),
    ] + akiraDeviceRoutes
  }

  /// Limit for the lines of all apps in one answer.
  private static let logLinesMax = 200

  // MARK: Apps

  @Sendable private func deviceApps(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let items = await apps.list(owner: try context.caller().user).map { app -> JSON in
      [
        "id": .integer(Int64(app.number)), "name": .string(app.name.text), "version": .string(app.version),
        "state": .string(app.state.phase.word.lowercased()), "size": .integer(Int64(app.moduleBytes)),
        "crashes": .integer(Int64(app.crashCount)),
      ]
    }
    return .json(.array(items))
  }

  @Sendable private func olderApps(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let items = await apps.list(owner: try context.caller().user).map { app -> JSON in
      ["name": .string(app.name.text), "state": .string(app.state.phase.word.lowercased())]
    }
    return .json(["apps": .array(items)])
  }

  private func named(_ request: HTTPRequest, _ context: HTTPContext) throws -> ResourceKey? {
    try request.checkQuery(["name"])
    guard let name = request.query("name").first, !name.isEmpty else { return nil }
    guard ResourceName.isValid(name, allowsUnderscores: true) else {
      throw APIError.invalid("name", "is \"\(name.prefix(80))\"", accepted: ResourceName.accepted)
    }
    return ResourceKey(owner: try context.caller().user, kind: V1.App.kind, name: name)
  }

  private var missingName: HTTPResponse { .json(["error": "missing ?name"], status: .badRequest) }

  private func deviceControl(
    _ action: AppAction, _ request: HTTPRequest, _ context: HTTPContext
  ) async throws -> HTTPResponse {
    guard let key = try named(request, context) else { return missingName }
    try await gateway.requireApproval(toAccess: key, by: context.caller())
    _ = try await perform(action, on: try await gateway.store.get(key))
    return .json(["status": "ok", "name": .string(key.name)])
  }

  @Sendable private func deviceUninstall(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    guard let key = try named(request, context) else { return missingName }
    _ = try await gateway.store.get(key)
    try await gateway.delete(key, by: context.caller())
    return .json(["status": "ok", "name": .string(key.name)])
  }

  /// The body is a module or a package. Without `?name=` the name comes from the manifest.
  @Sendable private func deviceInstall(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try context.caller()
    let asked = try named(request, context)?.name
    let artifact = try await take(request, by: caller)
    let app = try await install(artifact, as: asked ?? "", by: caller)
    return .json(["status": "ok", "name": .string(app.metadata.name), "size": .integer(Int64(artifact.size))])
  }

  @Sendable private func deviceLogs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let page = try await gateway.store.list(kind: V1.App.kind, owner: try context.caller().user, limit: 100)
    var wanted = AppLogRequest()
    wanted.tail = AppRoutes.logLinesMax
    var lines: [(time: Timestamp, text: String)] = []
    for app in page.items {
      guard let parts = try? await apps.logs(of: app, wanted) else { continue }
      for await part in parts { lines += part.map { ($0.time, "[\(app.metadata.name)] \($0.text)") } }
    }
    lines.sort { $0.time < $1.time }
    return .json(["logs": .array(lines.suffix(AppRoutes.logLinesMax).map { .string($0.text) })])
  }
}

/// Names for apps that were uploaded without one.
enum AppNaming {
  @concurrent
  static func name(of bytes: [UInt8]) async throws(APIError) -> String {
    do throws(AppFormatError) {
      let manifest: AppManifest?
      if Gzip.isGzip(bytes) {
        manifest = try AppManifest(json: try AppPackage(bytes, unpackedBytesMax: AppPackage.largeBytesMax).manifest)
      } else {
        manifest = try AppManifest.embedded(in: bytes, try ModuleOutline(bytes))
      }
      let name = plain(manifest?.name ?? "")
      return name.isEmpty ? "app_" + digits(Compression.crc32(Array(bytes.prefix(256)))) : name
    } catch {
      throw APIError(.invalid, error.description, field: "body")
    }
  }

  private static func digits(_ number: UInt32) -> String {
    let text = String(number, radix: 16)
    return String(repeating: "0", count: 8 - text.count) + text
  }

  /// The part of a name that is valid as a resource name.
  static func plain(_ name: String, allowsUnderscores: Bool = true) -> String {
    let words = name.utf8.split { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"):
        false
      case UInt8(ascii: "_"): !allowsUnderscores
      default: true
      }
    }
    return words.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "-")
  }
}
