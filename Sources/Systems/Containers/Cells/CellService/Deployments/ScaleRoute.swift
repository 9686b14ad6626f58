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
    let sharesVolumes = try reader.optionalBool("shareVolumes")
    try reader.refuseUnknown()
    var scaled = try await gateway.change(key, by: try context.caller()) { resource in
      resource.spec = resource.spec.with(["replicas": replicas])
      if let sharesVolumes { resource.spec = resource.spec.with(["shareVolumes": .bool(sharesVolumes)]) }
    }
    if let warning = try await VolumeWriters(store: gateway.store).warning(about: scaled, among: [:]) {
      scaled.status = scaled.status.with(["notice": .string(warning)])
    }
    return .resource(scaled)
  }
}
