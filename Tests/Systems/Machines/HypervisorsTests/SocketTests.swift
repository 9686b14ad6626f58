import Glibc
import Hypervisors
import JSON
import Testing

@Suite struct SocketTests {
  @Test func symlinksAreNotFollowed() throws {
    try withServer("real", answer: []) { sockets in
      try #require(symlink(sockets.directory + "/real", sockets.directory + "/link") == 0)
      _ = try sockets.connect("real")
      #expect(throws: MachineError("the hypervisor has exited")) { _ = try sockets.connect("link") }
    }
  }

  @Test(arguments: httpDrivers) func vsockHandshakeKeepsTheGuestsFirstBytes(name: String) throws {
    let serve: @Sendable (Channel) throws -> Void = {
      if try $0.readText() == "CONNECT 2" { try $0.write(Array("OK 1073741824\nhello\n".utf8)) }
    }
    try withServer("vsock", serve: serve) { sockets in
      let line = try hypervisor(name).connect(.calls, sockets).readText()
      #expect(line == "hello")
      #expect(throws: MachineError("cannot connect to vsock port 1 of the guest: the connection was closed")) {
        _ = try hypervisor(name).connect(.control, sockets)
      }
    }
  }

  @Test func errorsAreExplained() throws {
    func check(_ answer: [UInt8], _ message: String, _ driver: any Hypervisor = Firecracker()) throws {
      try withServer("api", answer: answer) { sockets in
        #expect(throws: MachineError(message)) { try driver.pressPowerButton(sockets) }
      }
    }
    let (refused, failed) = ("Firecracker refused PUT /actions: ", "Firecracker failed at PUT /actions: ")
    try check(response(400, #"{"fault_message":"too early"}"#), refused + "too early")
    try check(
      response(500, #"["cannot press","too early"]"#),
      "Cloud Hypervisor refused PUT /vm.power-button: cannot press: too early", CloudHypervisor())
    try check(response(404), refused + "404 Not Found")
    try check(response(500, "a\u{1b}b\nc"), refused + "a b c")
    try check(response(500, String(repeating: "x", count: 50_000)), refused + String(repeating: "x", count: 500))
    try check(response(200, String(repeating: "x", count: 2 << 20)), failed + "the answer is too long")
    try check(response(200, "{}").dropLast(), failed + "the connection was closed")
    try check(Array("hello\n".utf8), failed + "the answer is not valid HTTP")
  }

  @Test(arguments: hypervisors.map(\.name)) func damagedAnswersAreSurvived(name: String) throws {
    var state = getenv("AETHER_SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0 ... .max)
    print("damagedAnswersAreSurvived(\(name)): AETHER_SEED=\(state)")
    func random(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }
    let qmp = [#"{"return":{}}"#, #"{"error":{"desc":"no"}}"#].map {
      Array("{\"QMP\":{}}\r\n{\"return\":{}}\r\n{\"event\":\"STOP\"}\r\n\($0)\r\n".utf8)
    }
    let http = [
      response(204), response(200, #"{"state":"Running"}"#), response(400, #"{"fault_message":"no"}"#),
      response(500, #"["a","b"]"#),
      Array("HTTP/1.1 200 \r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n".utf8),
    ]
    let (socket, samples) = name == "qemu" ? ("qmp", qmp) : ("api", http)
    try withServer(socket, answer: samples[0]) { try hypervisor(name).setPaused(true, $0) }
    for _ in 0..<300 {
      var answer = samples[random(samples.count)]
      for _ in 0...random(3) where !answer.isEmpty {
        let index = random(answer.count)
        switch random(4) {
        case 0: answer[index] = UInt8(random(256))
        case 1: answer.remove(at: index)
        case 2: answer.insert(contentsOf: repeatElement(answer[index], count: 1 << random(12)), at: index)
        default: answer.removeSubrange(index...)
        }
      }
      try withServer(socket, answer: answer) { sockets in
        do { try hypervisor(name).setPaused(true, sockets) } catch {
          #expect(error is MachineError || (name == "qemu" && error is JSONError))
          #expect("\(error)".count < 600)
        }
      }
    }
  }
}
