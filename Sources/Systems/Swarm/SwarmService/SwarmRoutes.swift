import Bytes
import Consensus
import Gateway
import Governance
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Replication
import SwarmSchema

/// Routes for swarms, beyond those that every kind has (schemas/swarms.yaml).
package struct SwarmRoutes: Sendable {
  package let gateway: Gateway
  package let swarms: SwarmTable
  let auditLog: AuditLog

  package var all: [Route] {
    [
      Route(.get, "/v1/swarms/{name}/state") { request, context in
        let swarm = try await find(request, context, query: ["genesis"])
        return .json(try await swarm.status(withGenesis: request.queryFlag("genesis")))
      },
      Route(.get, "/v1/swarms/{name}/initiatives") { request, context in
        let local = try await find(request, context).client.localState()
        return list((local.state.closed + local.state.open).sorted { $0.id < $1.id }.map(\.summary), local)
      },
      Route(.post, "/v1/swarms/{name}/initiatives", propose),
      Route(.get, "/v1/swarms/{name}/initiatives/{id}") { request, context in
        try await initiative(try id(context), of: find(request, context), for: context.caller())
      },
      Route(.delete, "/v1/swarms/{name}/initiatives/{id}", withdraw),
      Route(.post, "/v1/swarms/{name}/initiatives/{id}/ballots", cast),
      Route(.get, "/v1/swarms/{name}/initiatives/{id}/receipt", receipt),
      Route(.get, "/v1/swarms/{name}/tasks") { request, context in
        let local = try await find(request, context).client.localState()
        let initiatives = (local.state.closed + local.state.open).sorted { $0.id < $1.id }
        return list(
          initiatives.flatMap { one in one.tasks.map { $0.json.with(["initiative": .count(one.id)]) } }, local)
      },
      Route(.get, "/v1/swarms/{name}/audit", audit),
      Route(.post, "/v1/swarms/{name}/join", join),
      Route(.post, "/v1/swarms/{name}/control", control),
    ] + scouting + agentRoutes + overrideRoutes
  }

  package func find(_ request: HTTPRequest, _ context: HTTPContext, query: Set<String> = []) async throws -> LocalSwarm
  {
    try request.checkQuery(query)
    try request.requireAccept("application/json")
    return try await swarms.running(gateway.store.get(gateway.key(kind: V1.Swarm.kind, context)))
  }

  func list(_ items: [JSON], _ local: LocalState) -> HTTPResponse {
    .json(local.marking(["items": .array(items), "height": .count(local.state.height)]))
  }

  private func id(_ context: HTTPContext) throws -> UInt64 {
    guard let id = Int64(context.parameter("id")), id > 0 else {
      throw APIError.invalid(
        "id", "is \"\(context.parameter("id").prefix(80))\"", accepted: "the number of an initiative")
    }
    return UInt64(id)
  }

  /// - Parameter reader: who is shown the difference where the swarm's version does not keep it.
  private func initiative(_ id: UInt64, of swarm: LocalSwarm, for reader: Caller? = nil, status: HTTPStatus = .ok)
    async throws -> HTTPResponse
  {
    let local = try await swarm.client.localState()
    let state = local.state
    let initiative: Initiative
    do { initiative = try state.initiative(id) } catch {
      guard local.isStale else { throw error }
      throw APIError(error.code, "\(error.message); this may be stale, as this node is not in contact with a quorum")
    }
    var json = initiative.json.with(["swarm": .string(state.swarm.hex), "height": .count(state.height)])
    if let reader, state.version < 2,
      case let text = try await swarm.preview.currentDifference(of: initiative, for: reader),
      !text.isEmpty
    {
      json = json.with(["difference": .string(text)])
    }
    return .json(local.marking(json), status: status)
  }

  @Sendable private func audit(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let swarm = try await find(request, context, query: ["after", "wait"])
    let after = try request.queryInteger("after", 0 ... .max) ?? 0
    let seconds = try request.queryInteger("wait", 0...60) ?? 0
    _ = try await swarm.client.state(within: .seconds(seconds)) { $0.events.last?.number ?? 0 > after }
    let local = try await swarm.client.localState()
    return list(local.state.events.filter { $0.number > after }.map(\.json), local)
  }

  @Sendable private func propose(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try FieldReader(await request.withDocument(roundsIntegers: false) { $0 }, path: "")
    let (proposal, ballot) = (try reader.required("initiative"), try reader.optionalObject("ballot"))
    try reader.refuseUnknown()
    let swarm = try await find(request, context)
    let proposed = try await swarm.proposer.propose(
      proposal.stringValue ?? proposal.text(), ballot: ballot, by: context.caller())
    return try await initiative(proposed.id, of: swarm, status: .created)
  }

  @Sendable private func withdraw(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (swarm, id) = (try await find(request, context), try id(context))
    let proposed = try await swarm.newest().state.initiative(id)
    let local = swarm.records.memberNames
    guard local.contains(proposed.member) else {
      let cause: String =
        proposed.isUndecided
        ? "only \(proposed.proposer) can withdraw it, on the node of member \(proposed.member); voters can reject it here"
        : "it is \(proposed.phase) already"
      throw APIError(.failedPrecondition, "initiative \(id) was proposed on another node, and \(cause)")
    }
    let member = try await swarm.client.member(proposed.member)
    try await swarm.client.submit(
      .withdraw, ["initiative": .count(id), "proposer": .string(context.caller().account)], through: member)
    return try await initiative(id, of: swarm)
  }

  @Sendable private func cast(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let ballot = try Ballot(await request.document())
    let (swarm, id) = (try await find(request, context), try id(context))
    // The member would vouch for it as the answer of an automaton, app or agent.
    let member = try await swarm.client.member()
    guard
      ballot.role != .validator
        || member.state.charter.validators.contains(where: { $0.name == ballot.name && $0.key != nil })
    else { throw APIError(.forbidden, "\(ballot.name.prefix(63)) is not a validator with a key") }
    try await swarm.client.submit(.ballot, ["initiative": .count(id), "ballot": ballot.json], through: member)
    return try await initiative(id, of: swarm)
  }

  @Sendable private func receipt(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let (swarm, id) = (try await find(request, context), try id(context))
    let member = try await swarm.client.member()
    let (result, receipt) = try await swarm.client.submit(.certify, ["initiative": .count(id)], through: member)
    guard let receipt else { throw APIError(.internal, "the members have not signed") }
    return .json([
      "format": "aether-receipt/1",
      "fingerprint": .string(member.host.cluster.logHash(startingWith: receipt.genesis).hex),
      "initiative": result, "proposal": .string(try await swarm.newest().state.initiative(id).proposal.text),
      "certificate": .string(Base64.encode(receipt.bytes)),
    ])
  }

  @Sendable private func join(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    var reader = try FieldReader(await request.document(), path: "")
    let token = try JoinToken(reader.string("token"))
    let listen = try reader.optionalString("listen") ?? JoinToken.listenAddress(for: token.address)
    try reader.refuseUnknown()
    guard let address = try? SocketAddress(parsing: listen), address.port != 0 else {
      throw APIError.invalid("listen", "is \"\(listen.prefix(80))\"", accepted: "ADDRESS:PORT such as 0.0.0.0:7600")
    }
    let (key, caller) = (try gateway.key(kind: V1.Swarm.kind, context), try context.caller())
    try gateway.authorize(SwarmKind.connecting("token"), by: caller)
    if let problem = Listener.problem(binding: address) {
      throw APIError(
        .failedPrecondition, "cannot listen on \(address): \(problem); choose another with --listen", field: "listen")
    }
    let fingerprint = Verifier().cluster(token.genesis.id).logHash(startingWith: token.genesis.configuration)
    let spec: JSON = [
      "joined": .string(fingerprint.hex), "members": [["name": .string(token.name), "listen": .string(listen)]],
    ]
    let resource = try await gateway.create(
      Resource(kind: key.kind, metadata: Metadata(name: key.name, owner: key.owner), spec: spec), by: caller)
    do { try await swarms.running(resource).members.join(token, listen: address) } catch {
      _ = try await gateway.store.delete(key, uid: resource.metadata.uid)
      throw error
    }
    return .resource(resource, status: .created)
  }

  @Sendable private func control(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    var reader = try FieldReader(await request.document(), path: "")
    let (action, name) = (try reader.string("action"), try reader.optionalString("member"))
    try reader.refuseUnknown()
    if action == "start" || action == "stop" {
      try request.checkQuery([])
      guard name == nil else { throw APIError.invalid("member", "is only for suspect and rejoin") }
      let key = try gateway.key(kind: V1.Swarm.kind, context)
      return .resource(
        try await gateway.change(key, by: try context.caller()) { resource in
          var swarm = Typed<V1.Swarm>(expecting: resource)
          swarm.spec.stopped = action == "stop" ? true : nil
          resource = swarm.untyped
        }
      )
    }
    let swarm = try await find(request, context)
    switch action {
    case "suspect":
      for view in name == nil ? await swarm.client.views() : [try await swarm.client.member(name)] {
        view.host.suspect()
      }
    case "rejoin": try await swarm.members.rejoin(swarm.client.member(name))
    case "upgrade" where name == nil: try await ProtocolUpgrade(client: swarm.client, records: swarm.records).run()
    case "upgrade": throw APIError.invalid("member", "is only for suspect and rejoin")
    default:
      throw APIError.invalid("action", "is \"\(action.prefix(80))\"", accepted: "start, stop, suspect, rejoin, upgrade")
    }
    return .json(try await swarm.status())
  }
}
