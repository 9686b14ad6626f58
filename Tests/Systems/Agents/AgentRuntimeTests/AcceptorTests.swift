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

    // The second round needs the threads that are left of the first, and new ones.
    for _ in 0..<2 {
      let clients = (0..<10).map { _ in Stream(owning: cagent_local_socket(path, false), patience: .seconds(60)) }
      for (number, client) in clients.enumerated().reversed() {
        try client.write([UInt8(number)])
        #expect(try client.read() == [UInt8(number)])
      }
    }
  }

  @Test func aThreadServesFurtherConnections() throws {
    let path = "/tmp/aether-acceptor-\(UInt64.random(in: 0 ... .max))"
    defer { unlink(path) }
    let listener = cagent_local_socket(path, true)
    try #require(listener >= 0)
    let acceptor = try Acceptor(listener) { stream in
      try? stream.write(Array(Files.resolved("/proc/thread-self").utf8))
    }
    try Thread.start(name: "acceptor") { try? acceptor.run() }

    let connectionCount = 50
    var threads: Set<[UInt8]> = []
    for _ in 0..<connectionCount {
      let client = Stream(owning: cagent_local_socket(path, false), patience: .seconds(60))
      var thread: [UInt8] = []
      while let bytes = try client.read() { thread += bytes }
      threads.insert(thread)
    }
    #expect(threads.count > 1)
    #expect(threads.count < connectionCount)
  }
}
