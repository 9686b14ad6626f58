import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model

extension CellRoutes {
  /// Sets the number of replicas of a deployment or pod.
  func scale(_ kind: String, _ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: kind, context)
    try request.checkQuery([])
    try request.requireAccept("application/json")
    var reader = try FieldReader(try await request.document(), path: "")
    let replicas = try reader.required("replicas")
    try reader.refuseUnknown()
    return .resource(
      try await gateway.change(key, by: try context.caller()) { $0.spec = $0.spec.with(["replicas": replicas]) })
  }
}
