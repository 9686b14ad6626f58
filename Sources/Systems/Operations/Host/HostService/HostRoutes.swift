import DevicesSchema
import Gateway
import HTTP
import HTTPServer
import HostUpdate
import JSON
import Model
import OperationsSchema

/// Routes for host updates. Everyone can read the state; changes are for administrators.
struct HostRoutes: Sendable {
  let gateway: Gateway
  let update: HostUpdate

  var all: [Route] {
    [
      Route(.get, "/v1/host/update", status),
      Route(.post, "/v1/host/update", begin),
      Route(.post, "/v1/host/update/confirm", confirm),
      Route(.post, "/v1/host/update/rollback", rollback),
      // The same routes as on AkiraOS devices.
      Route(.get, "/api/v1/ota/status", firmwareStatus),
      Route(.post, "/api/v1/ota/upload", noFirmware),
      Route(.post, "/api/v1/ota/confirm", confirmFirmware),
      Route(.get, "/api/ota/status", firmwareStatus),
      Route(.post, "/api/ota/confirm", confirmFirmware),
      Route(.post, "/upload", noFirmware),
    ]
  }

  private static let addressBytesMax = 2048

  @Sendable private func status(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    return .json(update.status.json)
  }

  @Sendable private func begin(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try context.caller().requireAdministrator()
    var reader = try FieldReader(try await request.document(), path: "")
    let url = try reader.string("url")
    try reader.refuseUnknown()
    guard url.lowercased().hasPrefix("https://"), (9...Self.addressBytesMax).contains(url.utf8.count),
      url.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
    else { throw APIError.invalid("url", "is \"\(url.prefix(80))\"", accepted: "an https:// address") }
    try told { () throws(HostUpdateProblem) in try update.begin(url) }
    return .json(update.status.json, status: .accepted)
  }

  @Sendable private func confirm(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try context.caller().requireAdministrator()
    try told { () throws(HostUpdateProblem) in try update.confirm() }
    return .json(update.status.json)
  }

  @Sendable private func rollback(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try context.caller().requireAdministrator()
    try told { () throws(HostUpdateProblem) in try update.rollback() }
    return .json(update.status.json)
  }

  private func told(_ body: () throws(HostUpdateProblem) -> Void) throws(APIError) {
    do throws(HostUpdateProblem) { try body() } catch { throw APIError(error) }
  }

  // MARK: AkiraOS

  @Sendable private func firmwareStatus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    .json(update.status.firmwareStatus)
  }

  @Sendable private func confirmFirmware(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try context.caller().requireAdministrator()
    try told { () throws(HostUpdateProblem) in try update.confirm() }
    return .json(update.status.firmwareStatus)
  }

  @Sendable private func noFirmware(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    throw APIError(.unimplemented, "this host accepts only signed packages: see /v1/host/update")
  }
}

extension HostUpdate.Status {
  var json: JSON {
    var answer = V1.HostUpdate(state: "idle", running: "\(version)", enabled: isEnabled)
    func set(_ word: String, _ release: HostRelease? = nil, reason: String? = nil) {
      answer.state = word
      answer.release = release.map { "\($0.version)" }
      answer.reason = reason
    }
    switch state {
    case .idle: break
    case .receiving(let percent):
      set("receiving")
      answer.percent = Int64(percent)
    case .validating: set("validating")
    case .installing: set("installing")
    case .ready(let release): set("ready", release)
    case .onTrial(let release): set("onTrial", release)
    case .confirmed(let release): set("confirmed", release)
    case .rolledBack(let release, let reason): set("rolledBack", release, reason: reason)
    case .failed(let problem): set("failed", reason: problem.reason)
    }
    answer.previous = previous.map { $0.release.map { "\($0.version)" } ?? "installed" }
    return answer.json
  }

  /// The state in the terms of AkiraOS: idle, uploading, pending_confirm, error.
  var firmwareStatus: JSON {
    let (word, done): (JSON, Int) =
      switch state {
      case .idle, .confirmed, .rolledBack: ("idle", 0)
      case .receiving(let percent): ("uploading", percent)
      case .validating, .installing: ("uploading", 100)
      case .ready, .onTrial: ("pending_confirm", 100)
      case .failed: ("error", 0)
      }
    return ["state": word, "percent": .integer(Int64(done)), "running_version": .string("\(version)")]
  }
}

extension APIError {
  fileprivate init(_ problem: HostUpdateProblem) {
    let code: Code =
      switch problem.kind {
      case .nothingToGoBackTo, .notOnTrial: .failedPrecondition
      case .failed, .noSpace: .unavailable
      case .notTrusted: .forbidden
      case .busy: .conflict
      case .invalidPackage: .invalid
      }
    self.init(code, problem.reason)
  }
}
