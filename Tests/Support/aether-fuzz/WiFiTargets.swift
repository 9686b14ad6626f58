import DeviceRuntime

@testable import DeviceWiFi

/// A module that answers as it should until the board has joined, and then sends the fuzzer's bytes.
private final class FuzzedUART: ModuleUART {
  var incoming: [UInt8] = []

  func open(baud: UInt32) -> Bool { true }
  func write(_ bytes: [UInt8]) -> Int { bytes.count }

  func read() -> [UInt8] {
    defer { incoming = [] }
    return incoming
  }
}

let moduleOutputSample = Array(
  """
  OK\r\n~OK\r\n~OK\r\n~4,CONNECT\r\nOK\r\n~+CIPDOMAIN:"10.0.0.1"\r\nOK\r\n~busy p...\r\n~3,CONNECT\r\nOK\r\n~OK\r\n>~SEND OK\r\n\
  +IPD,4,2,"10.0.0.1",7:ab\r\n0,CONNECT\r\n+IPD,0,2\r\n~+CIPRECVDATA:2,"10.0.0.1",7,cd\r\nOK\r\n~0,CLOSED\r\n\
  WIFI DISCONNECT\r\n~+CWJAP:2\r\nERROR\r\n~ready\r\n
  """.utf8)

/// The parser's memory is bounded, and no order of messages breaks a module with sockets. A tilde lets time pass.
@Sendable func readModuleOutput(_ bytes: [UInt8]) {
  var parser = ATParser()
  for byte in bytes {
    _ = parser.receive(byte)
    precondition(parser.buffer.count <= ATParser.payloadBytesMax)
  }

  let uart = FuzzedUART()
  let module = WiFiModule(uart: uart, random: { 0 })
  var now: UInt64 = 0
  func poll(_ output: [UInt8]) {
    uart.incoming = output
    now += 400
    _ = module.poll(now: now)
  }
  module.join(WiFiNetwork(ssid: [65], password: Array("secret".utf8)))
  for _ in 0..<30 where module.address == nil {
    poll(Array((module.station.isRunning ? "+CIPSTA:ip:\"10.0.0.9\"\r\nOK\r\n" : "ready\r\n").utf8))
  }
  poll(Array("+CWJAP:\"A\",\"b\",6,-58\r\nOK\r\n".utf8))
  precondition(module.address != nil)

  let link = WiFiLink(module)
  link.open(.udp, host: Array("10.0.0.1".utf8), port: 7)
  guard let client = module.openSocket(isUDP: false), let listener = module.openSocket(isUDP: false) else {
    preconditionFailure()
  }
  precondition(client.connect(to: Array("example".utf8), port: 7) == 0)
  precondition(module.bind(listener, port: 80) == 0 && module.listen(listener) == 0)
  var streams = [client]
  module.startNextCommand()
  for piece in bytes.split(separator: UInt8(ascii: "~"), omittingEmptySubsequences: false) {
    poll(Array(piece))
    for datagram in link.receive() { _ = link.send(datagram) }
    if let accepted = listener.accept() { streams.append(accepted) }
    for stream in streams {
      precondition(stream.available <= 3 << 10)
      _ = stream.send(stream.take(1))
      if stream.hasEnded { stream.close() }
    }
    streams.removeAll { $0.isClosed }
    precondition(module.station.problem?.position(of: Array("secret\"".utf8)) == nil)
  }
}

/// The frames from a broker do not depend on where its bytes are split.
@Sendable func readBrokerPackets(_ bytes: [UInt8]) {
  var whole = BrokerSession(identifier: [97])
  var inPieces = whole
  let frames = bytes.flatMap { inPieces.receive([$0]) }
  precondition(whole.receive(bytes) == frames && whole.phase == inPieces.phase)
  precondition(whole.input.count < BrokerSession.packetBytesMax + 3)
}
