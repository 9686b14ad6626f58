import ClusterAPI
import ClusterSchema
import Crypto
import GRPC
import Gateway
import JSON
import Model
import Net
import NodeProtocol
import Store
import System

extension NodeServer {
  func join(_ request: Link.JoinRequest, _ call: GRPCContext) async throws -> Link.JoinReply {
    try await leading {
      var attempts = 0
      while true {
        do {
          return try await addingMember(to: try await enrol(request, call), request)
        } catch let error as StoreError where attempts < 100 {
          switch error {
          // Another machine has used the token, or the name, in between.
          case .conflict, .alreadyExists, .notFound: attempts += 1
          default: throw error
          }
        }
      }
    }
  }

  /// Adds the etcd member of a control plane that has been enrolled, if the cluster runs its own etcd.
  private func addingMember(to reply: Link.JoinReply, _ request: Link.JoinRequest) async throws -> Link.JoinReply {
    guard request.isControlPlane, !request.isTrial, let members = EtcdMembers(context) else { return reply }
    var reply = reply
    reply.etcdMembers = try await members.add(request.name, at: reply.etcdAddress)
    let disk = StateFiles(state: context.folders.state, paths: [])
    for path in Joining.authorityFiles { reply.files[path] = try disk.read(path)?.exposed() }
    return reply
  }

  /// Returns the `HOST:PORT` at which the etcd member of a joining control plane will be reached.
  private func memberAddress(_ request: Link.JoinRequest, _ call: GRPCContext) throws(APIError) -> String {
    guard let port = UInt16(exactly: request.etcdPort), port != 0 else {
      throw APIError(
        .failedPrecondition, "the control planes of this cluster run etcd; upgrade this host, and use a new token")
    }
    // A listener on all IPv6 addresses sees IPv4 clients in their mapped form.
    let caller = String(call.peer.address.host.trimmingPrefix("::ffff:"))
    let address = EtcdRecord.address(host: request.etcdHost.isEmpty ? caller : request.etcdHost, port: port)
    try NodeNames.check(addresses: [address], field: "etcd_host")
    return address
  }

  /// Throws unless this host reaches the port of a new member, and returns the members that the new one has to reach.
  private func trialReply(to request: Link.JoinRequest, _ call: GRPCContext) async throws -> Link.JoinReply {
    guard request.isControlPlane, let members = EtcdMembers(context) else { return Link.JoinReply() }
    let address = try memberAddress(request, call)
    if let problem = await EtcdPorts.problem(reaching: address, on: group) {
      throw APIError(
        .failedPrecondition,
        "the leader cannot reach this host at \(address): \(problem); open that TCP port, or join with --address HOST")
    }
    return Link.JoinReply(etcdMembers: try await members.voters(except: request.name))
  }

  private func enrol(_ request: Link.JoinRequest, _ call: GRPCContext) async throws -> Link.JoinReply {
    let (store, name) = (context.store, request.name)
    let refusal = APIError(
      .forbidden, "the token has expired, been revoked or been used up; `aether node token` makes a new one")
    guard let token = try await TokenRecord.find(request.tokenId, in: store), token.matches(request.tokenSecret),
      !token.hasExpired, token.isForControlPlane == request.isControlPlane
    else { throw refusal }
    try NodeNames.check(name, field: "name")
    let number = try negotiate(request.protocolMin, request.protocolMax, version: request.version)
    guard let key = try? CertificateRequest(der: request.signingRequest).publicKey, key.algorithm == .p256 else {
      throw APIError.invalid("signing_request", "is not a signed request for a P-256 key")
    }
    var reply = Link.JoinReply(welcome: try welcome(name, key: request.isControlPlane ? nil : key, protocol: number))
    if request.isControlPlane, let members = EtcdMembers(context) {
      guard authority.trusted.count == 1 else {
        throw APIError(.failedPrecondition, "the cluster's keys are being rotated; join with a new token after that")
      }
      reply.etcdAddress = try memberAddress(request, call)
      try await members.requireRoom(for: name, at: reply.etcdAddress, version: request.etcdVersion)
    }
    if request.isControlPlane {
      let path = Joining.clusterKeyFile(gateway, context)
      reply.files[Joining.clusterKey] = try await Thread.attempt(name: "cluster") { try ProtectedFile.read(path) }?
        .exposed()
      reply.welcome?.configuration = gateway.configuration.settings.members("store", "policy", "quotas", "rate").bytes()
    }
    let status: JSON = [
      "role": request.isControlPlane ? "follower" : "worker", "key": .string(try key.fingerprint()), "connected": false,
    ]
    let present = try await store.find(V1.Node.self, NodeRecord.key(name))
    if present?.isDeleting == true {
      throw APIError(.alreadyExists, "node \(name) is still being removed; try again when it is gone")
    }
    // The same machine again: the answer was lost, or it needs a new certificate or address.
    if let present, present.status.only(.key, .role) == V1.Node.Status(status).only(.key, .role) {
      return request.isTrial ? try await trialReply(to: request, call) : reply
    }
    guard token.usesLeft > 0 else { throw refusal }
    var writes = [token.use]
    if var declared = present {
      // An administrator may declare a Node, with labels and taints, before its machine joins.
      guard declared.status.role == nil else {
        throw APIError(
          .alreadyExists,
          "the cluster has a node \(name); choose another name with --name, or first `aether node remove \(name)`")
      }
      declared.metadata.labels.merge(token.labels) { own, _ in own }
      writes += [
        .update(declared.untyped, expected: declared.metadata.revision), .updateStatus(declared.key, status: status),
      ]
    } else {
      writes.append(.create(NodeRecord.new(name, labels: token.labels, status: status)))
    }
    guard !request.isTrial else { return try await trialReply(to: request, call) }
    _ = try await store.transaction(writes)
    record("joined", name, by: token.creator, from: call)
    return reply
  }
}
