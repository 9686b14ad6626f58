import CAgent
import Glibc
import System
import Testing

@testable import AgentRuntime

@Suite struct AcceptorTests {
  @Test func connectionsThatStayOpenHoldUpNoOthers() throws {
    let path = "/tmp/aether-acceptor-\(UInt64.random(in: 0 ... .max))"
    defer { unlink(path) }
    let listener = cagent_local_socket(path, true)
    try #require(listener >= 0)
    let acceptor = try Acceptor(listener) { stream in
      while let bytes = try? stream.read() { try? stream.write(bytes) }
    }
    try Thread.start(name: "acceptor") { try? acceptor.run() }

    // The second round needs the threads that replace those of the first.
    for _ in 0..<2 {
      let clients = (0..<10).map { _ in Stream(owning: cagent_local_socket(path, false), patience: .seconds(60)) }
      for (number, client) in clients.enumerated().reversed() {
        try client.write([UInt8(number)])
        #expect(try client.read() == [UInt8(number)])
      }
    }
  }
}
