import Bytes
import Crypto
import DevicesSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model

/// Tokens of DDI targets and gateways.
struct TokenRoutes: Sendable {
  private static let gatewaysMax = 64

  let gateway: Gateway
  let targets: Targets

  var all: [Route] {
    [
      Route(.get, "/v1/firmware-tokens", list),
      Route(.post, "/v1/firmware-tokens", create),
      Route(.delete, "/v1/firmware-tokens/{id}", revoke),
    ]
  }

  private func caller(_ request: HTTPRequest, _ context: HTTPContext) throws(APIError) -> Caller {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let caller = try context.caller()
    try gateway.authorize(.apply, kind: V1.Device.kind, name: nil, by: caller)
    return caller
  }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let grants = targets.grants(of: try caller(request, context).user).filter { gateway.access.lasts($0.tenure) }
    return try .json(text: JSON.object(["items": .array(grants.map(\.json))]).bytes())
  }

  @Sendable private func create(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try caller(request, context)
    var reader = try FieldReader(try await request.document(), path: "")
    let (name, isGateway) = (try reader.optionalString("device"), try reader.optionalBool("gateway") ?? false)
    let labels = try reader.stringMap("labels")
    try reader.refuseUnknown()
    guard (name == nil) == isGateway else {
      throw APIError.invalid(
        "device", isGateway ? "is given with gateway" : "is missing", accepted: "device or gateway")
    }
    let wanted = Resource(
      kind: V1.Device.kind, metadata: Metadata(name: name ?? "any", owner: caller.user, labels: labels))
    try gateway.kinds.require(V1.Device.kind).check(wanted, previous: nil)
    let token = Hex.encode(SecureRandom.bytes(16))
    var grant = Grant(digest: Grant.digest(of: token), owner: caller.user)
    if let name {
      try await gateway.requireApproval(toAccess: wanted.key, by: caller)
      var device = try await gateway.store.find(wanted.key)
      if var present = device, labels.contains(where: { present.metadata.labels[$0] != $1 }) {
        let previous = present
        present.metadata.labels.merge(labels) { $1 }
        device = try await gateway.replace(previous, with: present, by: caller)
      }
      let found = if let device { device } else { try await gateway.create(wanted, by: caller) }
      grant.device = (name, try await targets.adopt(Typed(expecting: found)).uid)
    } else {
      grant.tenure = gateway.tenure(of: caller)
      for old in targets.grants(of: caller.user) where !gateway.access.lasts(old.tenure) {
        try await targets.revoke(old.digest)
      }
      guard targets.grants(of: caller.user).count(where: { $0.device == nil }) < Self.gatewaysMax else {
        throw APIError(.failedPrecondition, "there are \(Self.gatewaysMax) gateway tokens; revoke one")
      }
      grant.labels = labels
    }
    try await targets.add(grant)
    return .json(
      grant.json.with(["token": .string(token), "url": .string(gateway.configuration.origin + DDIRoutes.prefix)]),
      status: .created)
  }

  @Sendable private func revoke(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let id = context.parameter("id")
    guard let grant = targets.grants(of: try caller(request, context).user).first(where: { $0.id == id }) else {
      throw APIError(.notFound, "there is no token \"\(id.prefix(80))\"")
    }
    try await targets.revoke(grant.digest)
    return .json(grant.json)
  }
}
