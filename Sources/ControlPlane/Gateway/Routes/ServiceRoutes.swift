import HTTP
import HTTPServer
import JSON
import Model
import Synchronization
import System
import Telemetry

/// Whether the daemon accepts work. It does not while it starts or stops.
final class Readiness: Sendable {
  private let flag = Atomic(false)

  var isReady: Bool {
    get { flag.load(ordering: .acquiring) }
    set { flag.store(newValue, ordering: .releasing) }
  }
}

/// Routes about the daemon itself: health, metrics and version.
struct ServiceRoutes: Sendable {
  let readiness: Readiness
  /// The directory of the store, whose disk decides about readiness too.
  let storePath: String
  let metrics: MetricsRegistry
  let kinds: KindRegistry
  let version: String
  let features: [JSON]

  var all: [Route] {
    [
      Route(
        .get, "/healthz",
        .immediate { request, _ in
          try request.checkQuery([])
          return .text("ok\n")
        }),
      Route(.get, "/readyz", ready),
      Route(.get, "/metrics", exportMetrics),
      Route(.get, "/v1/version", describeVersion),
    ]
  }

  @Sendable private func ready(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["ignoreDisk"])
    let ignoresDisk = try request.queryFlag("ignoreDisk")
    guard readiness.isReady else { throw APIError(.unavailable, "the daemon is starting or stopping") }
    if !ignoresDisk, let space = DiskSpace(at: storePath), space.isUnderPressure {
      guard space.isFull else { return .text("ready, but the disk is nearly full\n") }
      throw APIError(.storageFull, "the disk is full; workloads can be stopped and deleted, but not created")
    }
    return .text("ready\n")
  }

  /// Responds with the daemon's metrics. Callers who are not administrators get only sums over all owners and
  /// workloads.
  @Sendable private func exportMetrics(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let isAdministrator = context[CallerKey.self]?.roles.contains(Caller.administrator) ?? false
    let text =
      isAdministrator
      ? metrics.text()
      : Array("# Sums over all owners and workloads; use an administrator's token to get them individually.\n".utf8)
        + metrics.text(summing: Set(["owner", "member"] + kinds.kinds.map(\.singular)))
    return HTTPResponse(contentType: MetricText.contentType, text)
  }

  @Sendable private func describeVersion(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    return .json(["version": .string(version), "features": .array(features)])
  }
}
