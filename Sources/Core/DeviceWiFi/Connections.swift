import DeviceRuntime

/// Maps sockets to the module's five connections and its one TCP server, and chooses the commands that they need.
///
/// TCP connections are in passive mode, so that a socket that is not read holds up only its own peer. UDP is in active
/// mode, which alone keeps the boundaries of datagrams in all versions. Times are milliseconds.
final class Connections {
  /// The time that the module gets to resolve a name, to connect or to send. It takes no other command meanwhile.
  static var operationTimeout: UInt64 { 5000 }
  /// This connection is reserved for the link to the server. The module gives incoming connections the lowest free ID.
  private static var linkID: Int { ATParser.connectionCount - 1 }
  private static var socketsMax: Int { 14 }
  private static var backlogMax: Int { 3 }
  private static var readBytesMax: Int { 1460 }
  /// How long a closed socket may take to send its last bytes.
  private static var lingerTime: UInt64 { 5000 }
  /// How long a client gets to close its connection first. If it closed it and connected again while `AT+CIPCLOSE` is
  /// on its way, the module would reuse the ID, and close the new connection.
  private static var clientCloseTime: UInt64 { 500 }
  /// How often all TCP connections are read without a report, in case that an earlier read has failed.
  private static var rereadInterval: UInt64 { 10_000 }

  /// A connection that is open in the module. Without a socket, it is to be closed.
  private final class Connection {
    var socket: WiFiSocket?
    var isReadable = false
    /// Reads and sends take turns.
    var wasReadLast = false
  }

  /// What the command in progress does.
  private enum Operation {
    case resolve(WiFiSocket)
    /// The socket is the one that the connection is being prepared for.
    case setMode(id: Int, isActive: Bool, WiFiSocket?)
    case connect(id: Int, WiFiSocket)
    case send(id: Int, Connection, [UInt8])
    case read(id: Int, count: Int)
    case close(id: Int, Connection)
    case setServer(port: UInt16)
    case keepIdleClients
  }

  private let station: Station
  private let random: () -> UInt32
  /// The order is that in which the sockets get their next command.
  private var sockets: [WiFiSocket] = []
  private var connections = [Connection?](repeating: nil, count: ATParser.connectionCount)
  private var isActive = [Bool](repeating: false, count: ATParser.connectionCount)
  /// The port of the module's server, or 0.
  private var serverPort: UInt16 = 0
  private var serverRetryAt: UInt64 = 0
  /// Whether the server still has its default timeout for silent clients.
  private var closesIdleClients = false
  private var rereadAt: UInt64 = 0
  /// After a slow failure, new connections wait until this time, so that an app that retries cannot starve the others.
  private var connectsResumeAt: UInt64 = 0

  private var operation: Operation?
  private var operationStartedAt: UInt64 = 0
  /// What the module has reported during the operation. It counts only once the command has succeeded.
  private var resolvedAddress: UInt32?
  private var openedConnection: Connection?
  private var readResult: (socket: WiFiSocket, bytes: [UInt8])?

  init(_ station: Station, random: @escaping () -> UInt32) {
    self.station = station
    self.random = random
  }

  // MARK: Sockets

  /// Returns `nil` if there are too many sockets.
  func open(isUDP: Bool, isLink: Bool) -> WiFiSocket? {
    guard isLink || sockets.count < Self.socketsMax else { return nil }
    let socket = WiFiSocket(isUDP: isUDP, isLink: isLink)
    sockets.append(socket)
    return socket
  }

  func bind(_ socket: WiFiSocket, port: UInt16) -> Int32 {
    guard socket.phase == .idle, socket.localPort == 0 else { return SocketError.invalid }
    guard port == 0 || !isBound(port, isUDP: socket.isUDP) else { return SocketError.inUse }
    socket.localPort = port == 0 ? ephemeralPort(isUDP: socket.isUDP) : port
    return 0
  }

  func listen(_ socket: WiFiSocket) -> Int32 {
    guard socket.phase == .idle, !socket.isUDP, socket.localPort != 0 else { return SocketError.invalid }
    guard listener == nil else { return SocketError.tooMany }
    socket.phase = .listening
    return 0
  }

  private var listener: WiFiSocket? { sockets.first { $0.phase == .listening && !$0.isClosed } }

  private func isBound(_ port: UInt16, isUDP: Bool) -> Bool {
    sockets.contains { $0.localPort == port && $0.isUDP == isUDP && !$0.isClosed }
  }

  private func ephemeralPort(isUDP: Bool) -> UInt16 {
    var port = UInt16(truncatingIfNeeded: random()) | 0xC000
    while isBound(port, isUDP: isUDP) { port = (port &+ 1) | 0xC000 }
    return port
  }

  private func id(of socket: WiFiSocket) -> Int? { connections.firstIndex { $0?.socket === socket } }

  /// Ends the sockets that are connected. Those that listen or are only bound come back with the network.
  func networkLost() {
    for socket in sockets where socket.phase == .open { socket.end(SocketError.unreachable) }
    for connection in connections { connection?.socket = nil }
  }

  /// Forgets the state of the module, which is being reset.
  func moduleLost() {
    networkLost()
    for id in connections.indices {
      connections[id] = nil
      isActive[id] = false
    }
    serverPort = 0
    closesIdleClients = false
    endOperation()
  }

  /// Lets go of the sockets that are done, and fails those that wait for a faulty module.
  func advance(now: UInt64) {
    for socket in sockets {
      if socket.isClosed, socket.closedAt == nil { socket.closedAt = now }
      if station.isModuleFaulty, socket.state == .connecting { socket.end(SocketError.noDevice) }
      if socket.hasEnded || isFinished(socket, now: now), let id = id(of: socket) { connections[id]?.socket = nil }
    }
    sockets.removeAll { $0.isClosed && id(of: $0) == nil }
    guard now >= rereadAt else { return }
    rereadAt = now + Self.rereadInterval
    for id in connections.indices where !isActive[id] { connections[id]?.isReadable = true }
  }

  /// Whether a socket is closed, and its connection can be closed too.
  private func isFinished(_ socket: WiFiSocket, now: UInt64) -> Bool {
    guard let closedAt = socket.closedAt else { return false }
    if !socket.outbox.isEmpty { return now >= closedAt + Self.lingerTime }
    return !socket.isIncoming || now >= closedAt + Self.clientCloseTime
  }

  // MARK: Choosing a command

  /// Returns the command that is due, if any. Its result must be passed to ``finish(succeeded:now:)``.
  func nextCommand(now: UInt64) -> ATCommand? {
    operationStartedAt = now
    // A connection whose mode has just been set for a socket is opened before anything else.
    if case .connect(let id, let socket) = operation { return connectCommand(id: id, socket) }
    if let command = housekeepingCommand(now: now) { return command }
    guard station.isOnline else { return nil }
    for index in sockets.indices {
      guard let command = command(for: sockets[index], now: now) else { continue }
      sockets.append(sockets.remove(at: index))
      return command
    }
    return nil
  }

  private func begin(_ operation: Operation, _ text: [UInt8], ending: ATCommand.Ending = .ok) -> ATCommand {
    self.operation = operation
    return ATCommand(text: text, ending: ending, duration: Self.operationTimeout)
  }

  private func housekeepingCommand(now: UInt64) -> ATCommand? {
    for id in connections.indices {
      let socket = connections[id]?.socket
      if let connection = connections[id], socket == nil {
        return begin(.close(id: id, connection), .text("AT+CIPCLOSE=%", .digits(id)))
      }
      // Any connection that UDP does not use can become an incoming one.
      if isActive[id], socket?.isUDP != true { return modeCommand(id: id, isActive: false, for: nil) }
    }
    let wantedPort = station.isOnline ? listener?.localPort ?? 0 : 0
    if serverPort != wantedPort, now >= serverRetryAt {
      guard serverPort == 0 else { return begin(.setServer(port: 0), .text("AT+CIPSERVER=0")) }
      return begin(.setServer(port: wantedPort), .text("AT+CIPSERVER=1,%", .digits(wantedPort)))
    }
    return closesIdleClients ? begin(.keepIdleClients, .text("AT+CIPSTO=0")) : nil
  }

  private func command(for socket: WiFiSocket, now: UInt64) -> ATCommand? {
    let mayConnect = !socket.isClosed && (socket.isLink || now >= connectsResumeAt)
    if socket.phase == .resolving {
      guard let address = UInt32(dotted: socket.host) else { return mayConnect ? resolveCommand(socket) : nil }
      setPeer(of: socket, to: address)
    }
    if let id = id(of: socket), let connection = connections[id] {
      // A UDP socket that was bound before it was connected has its connection already.
      if socket.phase == .connecting { socket.phase = .open }
      return transferCommand(id: id, connection, socket)
    }
    let isBoundUDP = socket.isUDP && socket.phase == .idle && socket.localPort != 0
    guard mayConnect, socket.phase == .connecting || isBoundUDP else { return nil }
    guard let id = freeID(for: socket) else {
      // The link waits until its previous connection is closed, and a bound socket until any other is.
      if !socket.isLink, !isBoundUDP { socket.end(SocketError.tooMany) }
      return nil
    }
    return socket.isUDP ? modeCommand(id: id, isActive: true, for: socket) : connectCommand(id: id, socket)
  }

  private func freeID(for socket: WiFiSocket) -> Int? {
    if socket.isLink { return connections[Self.linkID] == nil ? Self.linkID : nil }
    return (0..<Self.linkID).last { connections[$0] == nil }
  }

  private func resolveCommand(_ socket: WiFiSocket) -> ATCommand? {
    // Without a name server of the board's, the module would ask public ones.
    guard station.fixedAddress?.nameServer != 0 else {
      socket.end(SocketError.notFound)
      return nil
    }
    let text = [UInt8].text("AT+CIPDOMAIN=%,2,%", ATCommand.quoted(socket.host), .digits(Self.operationTimeout))
    return begin(.resolve(socket), text)
  }

  /// Lets a socket connect to an address, unless that is unspecified, loopback, link-local, multicast or broadcast.
  private func setPeer(of socket: WiFiSocket, to address: UInt32) {
    let firstOctet = address >> 24
    let isBroadcast = station.mask != .max && address == station.address | ~station.mask
    let isSpecial = firstOctet == 0 || firstOctet == 127 || firstOctet >= 224 || address >> 16 == 0xA9FE || isBroadcast
    guard socket.isLink || !isSpecial else { return socket.end(SocketError.denied) }
    socket.peer.address = address
    socket.phase = .connecting
  }

  private func modeCommand(id: Int, isActive: Bool, for socket: WiFiSocket?) -> ATCommand {
    let text = [UInt8].text("AT+CIPRECVTYPE=%,%", .digits(id), .digits(isActive ? 0 : 1))
    return begin(.setMode(id: id, isActive: isActive, socket), text)
  }

  private func connectCommand(id: Int, _ socket: WiFiSocket) -> ATCommand {
    var text = [UInt8].text("AT+CIPSTART=%,", .digits(id))
    if socket.isUDP {
      if socket.localPort == 0 { socket.localPort = ephemeralPort(isUDP: true) }
      // The remote end is a placeholder: mode 2 accepts every sender, and each datagram is sent with its destination.
      text += .text(#""UDP","%",9,%,2"#, station.address.dotted, .digits(socket.localPort))
    } else {
      let peer = socket.peer
      text += .text(#""TCP","%",%,,,%"#, peer.address.dotted, .digits(peer.port), .digits(Self.operationTimeout))
    }
    return begin(.connect(id: id, socket), text)
  }

  private func transferCommand(id: Int, _ connection: Connection, _ socket: WiFiSocket) -> ATCommand? {
    let canRead = connection.isReadable && !socket.isUDP && socket.receiveRoom >= Self.readBytesMax
    connection.wasReadLast = canRead && (socket.outbox.isEmpty || !connection.wasReadLast)
    if connection.wasReadLast {
      connection.isReadable = false
      let count = Self.readBytesMax
      return begin(.read(id: id, count: count), .text("AT+CIPRECVDATA=%,%", .digits(id), .digits(count)))
    }
    guard let packet = socket.takeOutgoing() else { return nil }
    var text = [UInt8].text("AT+CIPSEND=%,%", .digits(id), .digits(packet.bytes.count))
    if socket.isUDP { text += .text(#","%",%"#, packet.peer.address.dotted, .digits(packet.peer.port)) }
    return begin(.send(id: id, connection, packet.bytes), text, ending: .sendOK)
  }

  // MARK: Following the module

  /// Returns the data for which the module has prompted.
  func payload() -> [UInt8] {
    guard case .send(let id, let connection, let bytes) = operation else { return [] }
    if connections[id] === connection { return bytes }
    // Another client has got the ID meanwhile, and must not get these bytes. The module insists on their number.
    connections[id]?.socket?.end(SocketError.reset)
    return [UInt8](repeating: 0, count: bytes.count)
  }

  func handle(_ message: ATMessage) {
    switch message {
    case .resolved(let address): resolvedAddress = address
    case .connected(let id): handleConnected(id: id)
    case .closed(let id):
      // A UDP socket has no peer that could close it, so a bound one gets another connection.
      if let socket = connections[id]?.socket, socket.phase == .open {
        socket.end(socket.isUDP ? SocketError.unreachable : 0)
      }
      connections[id] = nil
    case .readable(let id): connections[id]?.isReadable = true
    case .received(let id, let sender, let bytes):
      connections[id]?.socket?.deliver(WiFiSocket.Packet(peer: sender, bytes: bytes))
    case .read(let bytes):
      guard case .read(let id, let count) = operation, readResult == nil, let socket = connections[id]?.socket else {
        return
      }
      // The module need not report the rest again.
      if bytes.count == count { connections[id]?.isReadable = true }
      socket.isReading = true
      readResult = (socket, bytes)
    default: break
    }
  }

  private func handleConnected(id: Int) {
    connections[id]?.socket?.end(SocketError.reset)
    let connection = Connection()
    connections[id] = connection
    // Only the result of `AT+CIPSTART` tells whether this is its connection, or an incoming one that was faster.
    if case .connect(id, _) = operation, openedConnection == nil {
      openedConnection = connection
    } else {
      accept(connection, id: id)
    }
  }

  /// Gives an incoming connection a socket if there is room for it.
  private func accept(_ connection: Connection, id: Int) {
    guard id != Self.linkID, let listener, listener.localPort == serverPort, listener.backlog.count < Self.backlogMax,
      let socket = open(isUDP: false, isLink: false)
    else { return }
    socket.phase = .open
    socket.isIncoming = true
    connection.socket = socket
    listener.backlog.append(socket)
  }

  /// Takes the result of the command. Returns `false` if a module that works would not have refused it.
  func finish(succeeded: Bool, now: UInt64) -> Bool {
    let isSlowFailure = !succeeded && now - operationStartedAt >= Self.operationTimeout / 2
    if isSlowFailure { connectsResumeAt = now + Self.operationTimeout }
    var next: Operation?
    defer {
      endOperation()
      operation = next
    }
    switch operation {
    case .resolve(let socket) where socket.phase == .resolving:
      if succeeded, let resolvedAddress {
        setPeer(of: socket, to: resolvedAddress)
      } else {
        socket.end(SocketError.notFound)
      }
    case .setMode(let id, let isNowActive, let socket):
      isActive[id] = isNowActive
      if let socket, connections[id] == nil, station.isOnline { next = .connect(id: id, socket) }
      return succeeded
    case .connect(let id, let socket) where succeeded: finishConnecting(socket, id: id)
    case .connect(let id, let socket):
      failConnecting(socket, id: id, error: isSlowFailure ? SocketError.timedOut : SocketError.refused)
    case .send(_, let connection, _):
      // It is unknown how much of a stream was sent. A datagram is just lost.
      if !succeeded, let socket = connection.socket, !socket.isUDP {
        socket.end(isSlowFailure ? SocketError.timedOut : SocketError.reset)
      }
    case .read:
      if succeeded, let readResult {
        readResult.socket.deliver(WiFiSocket.Packet(peer: readResult.socket.peer, bytes: readResult.bytes))
      } else {
        readResult?.socket.end(SocketError.reset)
      }
    case .close(let id, let connection): if connections[id] === connection { connections[id] = nil }
    case .setServer(let port):
      serverPort = succeeded ? port : 0
      closesIdleClients = serverPort != 0
      if !succeeded { serverRetryAt = now + Self.operationTimeout }
    case .keepIdleClients: closesIdleClients = false
    case .resolve, nil: break
    }
    return true
  }

  private func finishConnecting(_ socket: WiFiSocket, id: Int) {
    guard let openedConnection, station.isOnline else {
      return failConnecting(socket, id: id, error: SocketError.unreachable)
    }
    guard !socket.isClosed else { return }
    openedConnection.socket = socket
    if socket.phase == .connecting { socket.phase = .open }
    // The peer may have closed it at once.
    if connections[id] !== openedConnection, socket.phase == .open { socket.end(0) }
  }

  private func failConnecting(_ socket: WiFiSocket, id: Int, error: Int32) {
    if let openedConnection {
      // The socket tries again with another ID.
      if connections[id] === openedConnection, station.isOnline { accept(openedConnection, id: id) }
      return
    }
    // In case that the module holds a connection whose report was lost, the ID is closed.
    connections[id] = Connection()
    if station.isOnline || socket.phase != .idle { socket.end(socket.isUDP ? SocketError.unreachable : error) }
  }

  private func endOperation() {
    readResult?.socket.isReading = false
    operation = nil
    resolvedAddress = nil
    openedConnection = nil
    readResult = nil
  }
}
