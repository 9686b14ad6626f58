public struct Route: Sendable, Equatable {
  public var destination: NodeID
  public var nextHop: NodeID
  public var hops: UInt8
  var sequence: UInt16
  var expiresAt: UInt64
}

// AODV (RFC 3561) as AkiraMesh has it.
//
//     request: target, u16 id, u16 sequence of the origin, u16 of the target, u8 hops, relay, key
//     reply:   target, u16 its sequence, u8 hops, relay, key
//     error:   the unreachable node, u16 its sequence
//     signature: u16 sequence of the signer, Ed25519 key, signature
extension MeshNode {
  func route(to destination: NodeID) -> Route? { routes.first { $0.destination == destination && now < $0.expiresAt } }

  /// Prolongs a route that is in use.
  mutating func use(routeTo destination: NodeID) {
    if let route = route(to: destination) { install(route) }
  }

  mutating func forget(routeTo destination: NodeID) { routes.removeAll { $0.destination == destination } }

  private mutating func install(_ route: Route) {
    var route = route
    route.expiresAt = now + settings.routeLifetime
    forget(routeTo: route.destination)
    routes.append(route, limit: 16)
  }

  private mutating func learn(_ destination: NodeID, by relay: NodeID, hops: UInt8, sequence: UInt16) {
    if let old = route(to: destination) {
      let age = Int16(bitPattern: sequence &- old.sequence)
      guard age > 0 || age == 0 && hops < old.hops else { return }
    }
    install(Route(destination: destination, nextHop: relay, hops: hops, sequence: sequence, expiresAt: 0))
  }

  /// Passes a frame on, unless its time to live does not reach its destination from here.
  mutating func relay(_ frame: MeshFrame) {
    guard frame.timeToLive > 1 else { return }
    var frame = frame
    frame.timeToLive = min(frame.timeToLive, settings.hopLimit) - 1
    // A signature may overtake the request that makes the route.
    if frame.destination != MeshFrame.broadcast, frame.kind != .replySignature {
      guard let route = route(to: frame.destination), route.hops <= frame.timeToLive else { return }
      install(route)
    }
    emit(.transmit(frame.bytes))
  }

  mutating func requestRoute(to target: NodeID) {
    routeSequence &+= 1
    let (number, key) = (nextSequence(), keys.cryptography.agreementKey)
    let numbers = wire(number) + wire(routeSequence) + [0, 0, 0]
    transmit(
      .routeRequest, to: MeshFrame.broadcast, wire(node: target) + numbers + wire(node: id) + key, sequence: number)
    sign(.requestSignature, to: MeshFrame.broadcast, key + wire(node: id) + wire(node: target))
  }

  private mutating func sign(_ kind: MeshFrame.Kind, to destination: NodeID, _ text: [UInt8]) {
    let signature = keys.cryptography.sign(text + wire(routeSequence))
    transmit(kind, to: destination, wire(routeSequence) + keys.cryptography.signingKey + signature)
  }

  mutating func receiveRouteRequest(_ frame: MeshFrame) {
    let body = frame.body
    guard body.count >= 23, body[14] < settings.hopLimit else { return }
    let (target, sequence, wanted) = (body.node(at: 0), body.u16(at: 10), body.u16(at: 12))
    let key = Array(body[23...].prefix(65))
    learn(frame.source, by: body.node(at: 15), hops: body[14] + 1, sequence: sequence)
    if target == id {
      if wanted != 0, Int16(bitPattern: wanted &- routeSequence) > 0 { routeSequence = wanted }
      let nodes = wire(node: frame.source) + wire(node: id)
      if key.isEmpty || offer(key, by: frame.source, sequence: sequence, naming: nodes) { reply(to: frame.source) }
    } else if key.isEmpty, let known = route(to: target),
      wanted == 0 || Int16(bitPattern: known.sequence &- wanted) >= 0
    {
      // Only the target can answer a request that asks for its key.
      transmit(.routeReply, to: frame.source, wire(node: target) + wire(known.sequence) + [known.hops] + wire(node: id))
    } else {
      relay(passing(frame, hopsAt: 14))
    }
  }

  /// A request with a key is answered only once that is accepted, so that the origin does not send in vain.
  private mutating func reply(to origin: NodeID) {
    routeSequence &+= 1
    let key = keys.cryptography.agreementKey
    transmit(.routeReply, to: origin, wire(node: id) + wire(routeSequence) + [0] + wire(node: id) + key)
    sign(.replySignature, to: origin, key + wire(node: id))
  }

  mutating func receiveRouteReply(_ frame: MeshFrame) {
    let body = frame.body
    guard body.count >= 19, body[10] < settings.hopLimit, body.node(at: 0) != id else { return }
    let (target, sequence) = (body.node(at: 0), body.u16(at: 8))
    learn(target, by: body.node(at: 11), hops: body[10] + 1, sequence: sequence)
    guard frame.destination == id else { return relay(passing(frame, hopsAt: 10)) }
    _ = offer(Array(body[19...].prefix(65)), by: target, sequence: sequence, naming: wire(node: target))
  }

  private mutating func offer(_ key: [UInt8], by peer: NodeID, sequence: UInt16, naming nodes: [UInt8]) -> Bool {
    key.count == 65
      && keys.add(MeshKeys.Half(peer: peer, sequence: sequence, offer: (key, key + nodes + wire(sequence))), now: now)
  }

  mutating func receiveSignature(_ frame: MeshFrame) {
    guard frame.body.count >= 98 else { return }
    if frame.destination != id { relay(frame) }
    guard frame.destination == id || frame.destination == MeshFrame.broadcast else { return }
    let proof = (Array(frame.body[2..<34]), Array(frame.body[34..<98]))
    let half = MeshKeys.Half(peer: frame.source, sequence: frame.body.u16(at: 0), proof: proof)
    if keys.add(half, now: now), frame.kind == .requestSignature { reply(to: frame.source) }
  }

  /// Counts this hop, and names this node as the relay.
  private func passing(_ frame: MeshFrame, hopsAt offset: Int) -> MeshFrame {
    var frame = frame
    frame.body.replaceSubrange(offset...offset + 8, with: [frame.body[offset] + 1] + wire(node: id))
    return frame
  }

  mutating func receiveRouteError(_ frame: MeshFrame) {
    guard frame.body.count >= 10, let route = route(to: frame.body.node(at: 0)), route.nextHop == frame.source else {
      return
    }
    announceLoss(of: route)
  }

  /// The nodes that depend on the route are neighbours, so one hop reaches them.
  private mutating func announceLoss(of route: Route) {
    forget(routeTo: route.destination)
    transmit(.routeError, to: MeshFrame.broadcast, wire(node: route.destination) + wire(route.sequence), hops: 1)
  }

  mutating func receiveBeacon(_ frame: MeshFrame) {
    if let index = neighbours.firstIndex(where: { $0.id == frame.source }) {
      neighbours[index].heardAt = now
    } else if neighbours.count < 32 {
      neighbours.append((frame.source, now))
      emit(.neighbourFound(frame.source, name: Array(frame.body.prefix(31))))
    }
  }

  mutating func dropSilentNeighbours() {
    for neighbour in neighbours where now >= neighbour.heardAt + 4 * settings.beaconInterval {
      neighbours.removeAll { $0.id == neighbour.id }
      emit(.neighbourLost(neighbour.id))
      for route in routes where route.nextHop == neighbour.id && now < route.expiresAt { announceLoss(of: route) }
    }
  }
}
