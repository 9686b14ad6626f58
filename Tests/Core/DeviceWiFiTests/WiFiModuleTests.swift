import DeviceRuntime
import Testing

@testable import DeviceWiFi

/// Plays a module step by step, for orders of events that the stand-in of wifi.py meets only by chance.
private final class Dialogue: ModuleUART {
  lazy var module = WiFiModule(uart: self, random: { 0 })
  private var now: UInt64 = 0
  private var incoming: [UInt8] = []
  private var written: [UInt8] = []

  func open(baud: UInt32) -> Bool { true }

  func read() -> [UInt8] {
    defer { incoming = [] }
    return incoming
  }

  func write(_ bytes: [UInt8]) -> Int {
    written += bytes
    return bytes.count
  }

  var problem: String { String(decoding: module.station.problem ?? [], as: UTF8.self) }

  /// Lets the module send a text, and returns what the board writes next.
  @discardableResult
  func answer(_ text: String = "", after delay: UInt64 = 0) -> String {
    incoming = Array(text.utf8)
    written = []
    now += delay
    _ = module.poll(now: now)
    for _ in 0..<150 where written.isEmpty && text.isEmpty {
      now += 100
      _ = module.poll(now: now)
    }
    return String(decoding: written, as: UTF8.self)
  }

  /// Returns the command with which the board joins.
  @discardableResult
  func join(ssid: String = "Garden", password: String = "password") -> String {
    module.join(WiFiNetwork(ssid: Array(ssid.utf8), password: Array(password.utf8)))
    answer()
    #expect(answer() == "AT+RST\r\n")
    var command = answer("\r\nready\r\n")
    for _ in 0..<20 where !command.isEmpty { command = answer("OK\r\n") }
    command = answer()
    #expect(answer("WIFI GOT IP\r\nOK\r\n") == "AT+CIPSTA?\r\n")
    #expect(answer("+CIPSTA:ip:\"10.0.0.9\"\r\n+CIPSTA:netmask:\"255.255.255.0\"\r\nOK\r\n") == "AT+CWJAP?\r\n")
    answer("+CWJAP:\"Garden\",\"02:00:00:00:00:01\",6,-58,0,0,3,0,1\r\nOK\r\n")
    return command
  }

  func listen() throws -> WiFiSocket {
    let listener = try #require(module.openSocket(isUDP: false))
    #expect(module.bind(listener, port: 80) == 0 && module.listen(listener) == 0)
    #expect(answer() == "AT+CIPSERVER=1,80\r\n")
    #expect(answer("OK\r\n") == "AT+CIPSTO=0\r\n")
    answer("OK\r\n")
    return listener
  }

  /// Returns a socket whose `AT+CIPSTART` has not been answered yet.
  func startConnecting() throws -> WiFiSocket {
    let socket = try #require(module.openSocket(isUDP: false))
    #expect(socket.connect(to: Array("10.0.0.1".utf8), port: 7) == 0)
    #expect(answer() == "AT+CIPSTART=3,\"TCP\",\"10.0.0.1\",7,,,5000\r\n")
    return socket
  }
}

struct WiFiModuleTests {
  private let dialogue = Dialogue()

  @Test func noTextCanEndACommand() throws {
    #expect(dialogue.join(ssid: #"ab\,c"#, password: #"0"\"#) == #"AT+CWJAP="ab\\\,c","0\"\\",,,0"# + "\r\n")
    #expect(WiFiNetwork(ssid: Array("a\r\nAT".utf8), password: []) == nil)
    #expect(WiFiNetwork(ssid: [65], password: Array("a\r\nAT".utf8)) == nil)
    let socket = try #require(dialogue.module.openSocket(isUDP: false))
    #expect(socket.connect(to: Array("a\r\nAT".utf8), port: 7) == SocketError.invalid)
  }

  @Test func aResultDuringABusyPauseBelongsToAnEarlierCommand() throws {
    dialogue.join()
    let socket = try dialogue.startConnecting()
    dialogue.answer("busy p...\r\nERROR\r\n")
    #expect(dialogue.answer().hasPrefix("AT+CIPSTART=3"))
    dialogue.answer("3,CONNECT\r\nOK\r\n")
    #expect(socket.state == .open)
  }

  @Test func aSilentModuleIsNamedAndFailsNewConnections() throws {
    dialogue.join()
    let socket = try dialogue.startConnecting()
    dialogue.answer()
    #expect(dialogue.problem.hasPrefix("the Wi-Fi module (ESP32) does not answer AT+CIPSTART;"))
    #expect(socket.state == .ended(error: -SocketError.noDevice))
  }

  @Test func theTimeInWhichTheBoardIsBlockedDoesNotCount() throws {
    dialogue.join()
    let socket = try dialogue.startConnecting()
    dialogue.answer("\r\n", after: 60_000)
    dialogue.answer("3,CONNECT\r\nOK\r\n")
    #expect(socket.state == .open)
  }

  @Test func aResetInTheMiddleOfDataDeliversNoneOfIt() throws {
    dialogue.join()
    let socket = try dialogue.startConnecting()
    #expect(dialogue.answer("3,CONNECT\r\nOK\r\n+IPD,3,11\r\n") == "AT+CIPRECVDATA=3,1460\r\n")
    dialogue.answer("+CIPRECVDATA:11,\"10.0.0.1\",7,ab\r\nready\r\n")
    dialogue.answer()
    #expect(socket.available == 0)
    #expect(socket.state == .ended(error: -SocketError.unreachable))
  }

  @Test func anEchoShowsAResetWhoseReportWasLost() throws {
    dialogue.join()
    dialogue.answer(dialogue.answer())
    #expect(dialogue.problem == "the Wi-Fi module (ESP32) has restarted")
  }

  @Test func theLastDataComesBeforeTheEnd() throws {
    dialogue.join()
    let socket = try dialogue.startConnecting()
    dialogue.answer("3,CONNECT\r\nOK\r\n+IPD,3,2\r\n")
    dialogue.answer("+CIPRECVDATA:2,\"10.0.0.1\",7,ab\r\n3,CLOSED\r\n")
    #expect(socket.state == .open)
    dialogue.answer("OK\r\n")
    #expect(socket.take(9) == Array("ab".utf8))
    #expect(socket.state == .ended(error: 0))
  }

  @Test func aSocketThatIsClosedWhileItConnectsFreesItsConnection() throws {
    dialogue.join()
    try dialogue.startConnecting().close()
    dialogue.answer("\r\n")
    #expect(dialogue.answer("3,CONNECT\r\nOK\r\n") == "AT+CIPCLOSE=3\r\n")
  }

  @Test func aClientCanTakeTheIDThatASocketWanted() throws {
    dialogue.join()
    let listener = try dialogue.listen()
    let socket = try dialogue.startConnecting()
    #expect(dialogue.answer("3,CONNECT\r\nALREADY CONNECTED\r\nERROR\r\n").hasPrefix("AT+CIPSTART=2"))
    #expect(socket.state == .connecting)
    #expect(listener.accept()?.state == .open)
  }

  @Test func aNewClientDoesNotGetWhatWasMeantForTheLastOne() throws {
    dialogue.join()
    let listener = try dialogue.listen()
    dialogue.answer("0,CONNECT\r\n")
    #expect(listener.accept()?.send(Array("abc".utf8)) == 3)
    #expect(dialogue.answer() == "AT+CIPSEND=0,3\r\n")
    #expect(dialogue.answer("0,CLOSED\r\n0,CONNECT\r\nOK\r\n>") == "\0\0\0")
    #expect(dialogue.answer("SEND OK\r\n") == "AT+CIPCLOSE=0\r\n")
  }

  @Test func theConnectionOfTheLinkIsKeptFromClients() throws {
    dialogue.join()
    let listener = try dialogue.listen()
    #expect(dialogue.answer("4,CONNECT\r\n") == "AT+CIPCLOSE=4\r\n")
    #expect(listener.accept() == nil)
    let second = try #require(dialogue.module.openSocket(isUDP: false))
    #expect(dialogue.module.bind(second, port: 80) == SocketError.inUse)
    #expect(dialogue.module.bind(second, port: 81) == 0)
    #expect(dialogue.module.listen(second) == SocketError.tooMany)
  }
}
