import Glibc
import System
import Testing

@testable import Bridge

private func blockingPair() throws -> (Int32, Int32) {
  let (one, other) = try Bridge.socketPair()
  _ = fcntl(one, F_SETFL, 0)
  return (one, other)
}

@Suite struct BridgeTests {
  init() { signal(SIGPIPE, SIG_IGN) }

  @Test func aConnectionThatIsNotReadHoldsUpNoOther() async throws {
    let (node, sandbox, link) = (try Bridge(.node), try Bridge(.sandbox), try Bridge.socketPair())
    let ((echo, echoing), (deaf, ignored)) = (try blockingPair(), try blockingPair())
    let threads = try [
      Thread(name: "node") { try? node.run(input: link.0, output: link.0, acceptedMax: 0) { _ in nil } },
      Thread(name: "sandbox") {
        try? sandbox.run(input: link.1, output: link.1, acceptedMax: 9) { [7: echoing, 9: ignored][$0] }
      },
      // Answers only when its input has ended.
      Thread(name: "echo") {
        let socket = FileDescriptor(owning: echo)
        try? socket.writeAll(socket.readAll(limit: 4 << 20))
      },
    ]
    func connect(_ port: UInt16) async throws -> Int32? {
      let (ours, theirs) = try blockingPair()
      if await withCheckedContinuation({ done in node.open(theirs, to: port) { done.resume(returning: $0) } }) {
        return ours
      }
      close(ours)
      return nil
    }
    let bytes = (0..<1 << 20).map { UInt8($0 % 251) }
    #expect(try await connect(8) == nil)
    let stuck = try #require(try await connect(9))
    let filler = try Thread(name: "filler") { try? FileDescriptor(owning: stuck).writeAll(bytes + bytes) }
    let talker = try #require(try await connect(7))
    let answer = await Thread.run(name: "talker") {
      let socket = FileDescriptor(owning: talker)
      try? socket.writeAll(bytes)
      shutdown(talker, Int32(SHUT_WR))
      return try? socket.readAll(limit: 4 << 20)
    }
    #expect(answer == bytes)
    // Its writer learns that the reader has gone.
    close(deaf)
    await Thread.run(name: "end") {
      filler.join()
      shutdown(link.0, Int32(SHUT_RDWR))
      for thread in threads { thread.join() }
    }
    #expect(try await connect(7) == nil)
    for raw in [link.0, link.1] { close(raw) }
  }

  @Test func whateverTheOtherEndSendsStaysWithinBounds() throws {
    let seed = getenv("AETHER_SEED").flatMap { UInt64(String(cString: $0)) } ?? .random(in: 0...999_999)
    print("AETHER_SEED=\(seed)")
    var state = seed
    func random(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }
    for _ in 0..<100 {
      var peers: [Int32] = []
      var streams = Streams(.node, acceptedMax: 3) { _ in
        let pair = try? Bridge.socketPair()
        peers += pair.map { [$0.0] } ?? []
        return pair?.1
      }
      var input: [UInt8] = []
      for _ in 0..<100 {
        let kind = try #require(Frame.Kind(rawValue: UInt8(random(7))))
        let bytes = [UInt8](repeating: UInt8(random(256)), count: random(8) == 0 ? Frame.bytesMax : random(6))
        var encoded = Frame(kind: kind, stream: UInt32(random(12) * 2 + 1), bytes: bytes).encoded
        if random(50) == 0 { encoded[random(7)] = UInt8(random(256)) }
        input += encoded
        guard let frames = try? Frame.take(from: &input) else { break }
        for frame in frames { try? streams.take(frame) }
        #expect(input.count < Frame.bytesMax + 7 && streams.watched.count <= 3)
      }
      streams.closeAll()
      #expect(streams.watched.isEmpty)
      for peer in peers { close(peer) }
    }
  }
}
