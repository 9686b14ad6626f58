import GuestProtocol
import Identity
import MachinesSchema
import Model

extension Wire.IdentitySetup {
  private static let defaultPort: Int64 = 7443

  /// Reads `identity` and `api` of a machine's specification.
  init(_ spec: V1.Machine.Spec) {
    self.init()
    hasSocket = spec.identity == true
    guard let api = spec.api else { return }
    apiPort = UInt32(clamping: api.port ?? Self.defaultPort)
    apiClients = api.clients
  }

  /// Refuses an API without an identity to serve it with, and clients that are not SPIFFE IDs.
  func check() throws(APIError) {
    if apiPort != 0, !hasSocket {
      throw .invalid("spec.api", "needs spec.identity, with which it is served", accepted: "identity: true beside it")
    }
    for (index, client) in apiClients.enumerated() {
      let isWildcard = client.hasSuffix(Self.wildcard)
      let text = isWildcard ? String(client.dropLast(Self.wildcard.count)) : client
      if let id = try? SPIFFEID(text), isWildcard || !id.path.isEmpty { continue }
      throw .invalid(
        "spec.api.clients[\(index)]", "is \"\(client.prefix(80))\"",
        accepted: "a SPIFFE ID such as spiffe://aether.local/workload/ada/pod/ci, which may end with /*")
    }
  }
}
