import CoAP
import DataItems
import DeviceModel
import DeviceProtocol
import JSON
import Model
import Net

struct CoAPListener {
  var server = CoAPServer<SocketAddress>(firstID: .random(in: 0 ... .max))
  var endpoint: UDPEndpoint?
  var timer: TimerToken?
}

/// Devices that speak neither version: `POST /d/NAME/readings[/METRIC]`, and `GET /d/NAME/settings`, which can be observed.
extension Hub {
  private typealias Option = CoAPMessage.Option
  private enum Format: Int { case text = 0, links = 40, json = 50, cbor = 60, senMLJSON = 110, senMLCBOR = 112 }

  func receiveCoAP(_ bytes: [UInt8], from address: SocketAddress, on endpoint: UDPEndpoint) {
    guard isServing else { return }
    figures.frames.increment()
    guard let message = CoAPMessage(bytes) else { return figures.drop(.malformed) }
    let (link, path) = (Link.udp(endpoint, address), message.path)
    let name = path.count >= 3 && path[0] == "d" && DeviceKind.isName(path[1]) ? path[1] : nil
    guard settings.keyless.allows(address) else {
      // No answer, since the sender may be forged.
      noteStranger(on: link, as: .coap, name: Array((name ?? "").utf8), Self.untrusted)
      return figures.drop(.unauthenticated)
    }
    coap.endpoint = endpoint
    guard let name, message.code.isRequest, ["readings", "settings"].contains(path[2]) else {
      let response = message.code == .get && path == [".well-known", "core"] ? links(for: address) : Self.notFound
      return answer(message, on: link) { _ in response }
    }
    let key = DeviceKind.key(name, of: settings.keyless.owner)
    if let device = known(key), let peer = device.peer, case .coap = peer.speech {
      return serve(message, of: device, peer, on: link)
    }
    guard admitsHandshake(of: known(key)) else {
      return answer(message, on: link) { _ in CoAPMessage(.unavailable, options: [Option(Option.maxAge, 2)]) }
    }
    Task {
      do throws(APIError) {
        let device = try await keyless(key)
        serve(message, of: device, try coapPeer(of: device, on: link), on: link)
      } catch {
        noteStranger(on: link, as: .coap, name: Array(name.utf8), error.message)
        answer(message, on: link) { _ in CoAPMessage(.forbidden, error.message) }
      }
    }
  }

  private func coapPeer(of device: Entry, on link: Link) throws(APIError) -> Peer {
    if let peer = device.peer {
      guard case .coap = peer.speech else { throw APIError(.forbidden, "it is online by another protocol") }
      return peer
    }
    let peer = Peer(.coap, link: link, now: now)
    peer.isOpen = true
    attach(peer, to: device)
    arm(peer)
    announce(peer, DeviceConnection(version: 0, transport: .coap, address: link.address, instance: 0, profile: ""))
    return peer
  }

  private func answer(_ message: CoAPMessage, on link: Link, _ handle: (CoAPMessage) -> CoAPMessage) {
    guard let address = link.remote else { return }
    if let bytes = coap.server.receive(message, from: address, now: now, handle: handle) { link.send(bytes) }
  }

  private func serve(_ message: CoAPMessage, of device: Entry, _ peer: Peer, on link: Link) {
    guard peer.messages.take(perSecond: settings.messagesPerSecond, burst: 5 * settings.messagesPerSecond, now: now)
    else {
      figures.drop(.rate)
      return answer(message, on: link) { _ in CoAPMessage(.tooManyRequests, options: [Option(Option.maxAge, 1)]) }
    }
    (peer.heardAt, device.lastSeen) = (now, .now())
    if link.remote?.host != peer.link.remote?.host {
      peer.link = link
      changeConnection(of: device) { $0.address = link.address }
    }
    var readings: [DataItem.Member]?
    let declared = device.spec.settings
    answer(message, on: link) { request in
      request.path[2] == "settings" ? Self.settings(declared, for: request) : Self.take(request, into: &readings)
    }
    if let readings { deliver(.report(.metrics, .map(readings), time: Self.wallTime), from: peer) }
  }

  // MARK: Resources

  private static let notFound = CoAPMessage(.notFound, "use /d/NAME/readings or /d/NAME/settings")

  /// The resources of the devices at that host (RFC 6690).
  private func links(for address: SocketAddress) -> CoAPMessage {
    guard knocks.take(10, perSecond: 200, burst: 512, now: now) else { return CoAPMessage(.tooManyRequests) }
    let names = entries.values.filter { $0.observation.connection?.transport == .coap }
      .filter { $0.peer?.link.remote?.host == address.host }.map(\.key.name).sorted()
    let text = names.map { "</d/\($0)/readings>,</d/\($0)/settings>;obs" }.joined(separator: ",")
    return CoAPMessage(.content, options: [Option(Option.format, Format.links.rawValue)], payload: Array(text.utf8))
  }

  private static func take(_ request: CoAPMessage, into readings: inout [DataItem.Member]?) -> CoAPMessage {
    let (path, body) = (request.path, request.payload)
    guard path.count <= 4 else { return notFound }
    guard request.code == .post || request.code == .put else { return CoAPMessage(.methodNotAllowed, "use POST") }
    var limits = ItemLimits(depth: 4, items: 2048)
    limits.allowsNumbersAsNames = true
    let item: DataItem?
    switch request.integer(Option.format).map(Format.init) {
    case nil: item = (try? JSONText.decode(body, limits: limits)) ?? Readings.item(text: body)
    case .text: item = Readings.item(text: body)
    case .json, .senMLJSON: item = try? JSONText.decode(body, limits: limits)
    case .cbor, .senMLCBOR: item = try? CBOR.decode(body, limits: limits)
    default: return CoAPMessage(.unsupportedFormat, "accepted: text, JSON, CBOR, SenML")
    }
    readings = item.flatMap { Readings.of($0, name: path.count == 4 ? path[3] : nil) }
    return readings == nil
      ? CoAPMessage(.badRequest, "accepted: 1 to \(Readings.countMax) numbers") : CoAPMessage(.changed)
  }

  private static func settings(_ settings: [String: String], for request: CoAPMessage) -> CoAPMessage {
    guard request.path.count == 3 else { return notFound }
    guard request.code == .get else { return CoAPMessage(.methodNotAllowed, "use GET") }
    let sorted = settings.sorted { $0.key < $1.key }
    let item = DataItem.map(sorted.map { .init(Array($0.key.utf8), DataItem(text: $0.value)) })
    let format = request.integer(Option.accept) ?? Format.json.rawValue
    let payload: [UInt8]
    switch Format(rawValue: format) {
    case .json: payload = JSONText.encode(item)
    case .cbor: payload = CBOR.encode(item)
    case .text: payload = Array(sorted.map { "\($0.key)=\($0.value)\n" }.joined().utf8)
    default: return CoAPMessage(.notAcceptable, "accepted: text, JSON, CBOR")
    }
    return CoAPMessage(.content, options: [Option(Option.format, format), Option(Option.observe, 0)], payload: payload)
  }

  // MARK: Observers

  func notifyCoAPObservers(of device: Entry) {
    guard coap.endpoint != nil, device.key.owner == settings.keyless.owner else { return }
    let (declared, isAllowed) = (device.spec.settings, device.credential == nil && !device.spec.isDisabled)
    transmit(
      coap.server.notify(["d", device.key.name, "settings"], now: now) {
        isAllowed ? Self.settings(declared, for: $0) : CoAPMessage(.forbidden)
      })
  }

  private func transmit(_ datagrams: [CoAPServer<SocketAddress>.Datagram]) {
    for datagram in datagrams { _ = try? coap.endpoint?.send(datagram.bytes, to: datagram.peer) }
    guard coap.timer == nil, coap.server.deadline != nil else { return }
    coap.timer = loop.schedule(after: .milliseconds(500)) {
      self.coap.timer = nil
      self.transmit(self.coap.server.advance(now: self.now))
    }
  }
}
