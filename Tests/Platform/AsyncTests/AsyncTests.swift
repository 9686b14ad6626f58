import Async
import Testing

@Suite struct HeapTests {
  @Test func slotsAgreeWithASortedList() {
    var seed: UInt64 = 7
    func random(_ bound: Int) -> Int {
      seed = seed &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(seed >> 33) % bound
    }
    var heap = Heap<Int64>()
    var model: [Int: Int64] = [:]
    for _ in 0..<20_000 {
      let slot = random(50)
      let deadline: Int64? = random(5) == 0 ? nil : Int64(random(1000))
      heap.set(slot, deadline)
      model[slot] = deadline
      let expected = model.min { ($0.value, $0.key) < ($1.value, $1.key) }
      #expect(heap.firstEntry?.slot == expected?.key && heap.first == expected?.value)
      #expect(heap.count == model.count)
    }
  }

  @Test func elementsWithoutSlotsLeaveInOrder() {
    let numbers = (0..<500).map { $0 * 7919 % 101 }
    var heap = Heap<Int>()
    for number in numbers { heap.insert(number) }
    #expect(Array(AnyIterator { heap.popFirst() }) == numbers.sorted())
  }
}

@Suite struct PacingTests {
  @Test func backoffDoublesUpToTheLastDelay() {
    var backoff = Backoff(first: .milliseconds(100), last: .seconds(1))
    let expected = [100, 200, 400, 800] + [Int](repeating: 1000, count: 96)
    #expect((0..<100).map { _ in backoff.next() } == expected.map { .milliseconds($0) })
    backoff.reset()
    #expect(backoff.next() == .milliseconds(100))
    var extreme = Backoff(first: .seconds(1 << 40), last: .seconds(1 << 40))
    for _ in 0..<100 { #expect(extreme.next() == .seconds(1 << 40)) }
  }

  @Test func aBucketLetsABurstPassAndThenItsRate() {
    var bucket = TokenBucket()
    func delays(_ count: Int, at second: Int64) -> [Double] {
      (0..<count).map { _ in bucket.reserve(perSecond: 2, burst: 3, now: second * 1_000_000_000) / .seconds(1) }
    }
    #expect(delays(5, at: 10) == [0, 0, 0, 0.5, 1])
    bucket.tokens += 1
    #expect(delays(2, at: 11) == [0, 0.5])
    #expect(delays(4, at: 1000) == [0, 0, 0, 0.5])
  }

  @Test func refusedAttemptsTakeNothing() {
    var bucket = TokenBucket()
    let taken = (0...Int64(30)).filter { bucket.take(perSecond: 1, burst: 1, now: $0 * 100_000_000) }
    #expect(taken == [0, 10, 20, 30])
  }
}

@Suite(.timeLimit(.minutes(1))) struct WaitingTests {
  @Test func aTimeoutCancelsTheWork() async throws {
    let wasCancelled = Latch()
    let result = try await withTimeout(.milliseconds(1)) { () -> Int in
      defer { wasCancelled.open() }
      try await untilCancelled()
      return 1
    }
    #expect(result == nil && wasCancelled.isOpen)
  }

  @Test func anEmptyResultIsNoTimeout() async throws {
    let result = try await withTimeout(.seconds(60)) { Int?.none }
    #expect(result == .some(.none))
  }

  @Test func aMonitorWakesThoseWhoWait() async {
    let count = Monitor(0)
    #expect(await count.wait(atMost: .milliseconds(1)) { $0 > 0 } == false)
    for _ in 0..<100 { Task { count.update { $0 += 1 } } }
    #expect(await count.wait(atMost: .seconds(60)) { $0 == 100 })
  }

  @Test func aQueueMergesWhatArrivesDuringARoundAndRunsAgainWhenAsked() async {
    let queue = WorkQueue<Int>()
    var rounds: [Set<Int>] = []
    queue.add([1])
    await queue.run { keys in
      rounds.append(keys)
      if rounds.count == 1 { for key in [2, 3, 2] { queue.add([key]) } }
      if rounds.count == 3 { queue.finish() }
      return rounds.count == 2 ? .milliseconds(1) : nil
    }
    #expect(rounds == [[1], [2, 3], []])
  }
}
