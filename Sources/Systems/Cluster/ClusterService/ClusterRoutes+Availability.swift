import Gateway
import HTTP
import HTTPServer
import JSON
import Model

/// The routes that start a managed etcd, recover its quorum, and rotate the cluster's keys.
extension ClusterRoutes {
  static let quorumRecoveryPath = "/v1/cluster/recover-quorum"

  var availabilityRoutes: [Route] {
    [
      Route(.post, "/v1/cluster/init", initialize), Route(.post, Self.quorumRecoveryPath, recoverQuorum),
      Route(.get, "/v1/cluster/rotation", showRotation), Route(.post, "/v1/cluster/rotation", beginRotation),
    ]
  }

  @Sendable private func initialize(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let name = try reader.optionalString("name")
    let listen = try reader.optionalString("listen")
    let host = try reader.optionalString("address")
    try reader.refuseUnknown()
    // The change is not cancelled with the request.
    let result = try await Task { try await joining.initialize(name: name, listen: listen, host: host) }.value
    let answer: JSON = ["name": .string(result.record.name), "address": .string(result.record.address)]
    return result.restarts ? beforeRestart(answer) : .json(answer, status: .accepted)
  }

  @Sendable private func recoverQuorum(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let isDryRun = try reader.optionalBool("dryRun") ?? false
    try reader.refuseUnknown()
    let result = try await Task { try await joining.recoverQuorum(isDryRun: isDryRun) }.value
    let answer: JSON = [
      "node": .string(node?.name ?? ""), "revision": .integer(result.revision), "removed": JSON(words: result.removed),
    ]
    return isDryRun ? .json(answer) : beforeRestart(answer)
  }

  @Sendable private func showRotation(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    try requireControlPlane()
    return .json(try await rotation.status())
  }

  @Sendable private func beginRotation(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    _ = try administrator(request, context)
    try requireControlPlane()
    guard !rotation.isRunning else { return .json(["started": false], status: .accepted) }
    let change = Task {
      try await joining.changing("to rotate the cluster's CA") { _ in try await rotation.begin(gateway) }
    }
    let replacedClusterKey = try await change.value
    return beforeRestart(["started": true, "clusterKey": .bool(replacedClusterKey)])
  }

  private func requireControlPlane() throws(APIError) {
    guard node?.plane != nil else {
      throw APIError(.failedPrecondition, "this daemon is not a control plane; a cluster's keys are rotated on one")
    }
  }
}
