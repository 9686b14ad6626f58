import HTTPClient
import JSON
import Model
import Testing

@testable import AlertService

private let month = 30 * 86_400
private let full = Recipient.mailbox("full@a.example")
private let onCall = Recipient.mailbox("oncall@a.example")
private let mail: JSON = ["server": "a.example", "from": "a@a.example", "to": ["full@a.example", "oncall@a.example"]]

private func refusingFullMailbox(_ recipient: Recipient) -> DeliveryOutcome {
  recipient == full ? .failed(DeliveryError("452 full")) : .accepted
}

@Suite struct DeliveryTests {
  @Test func aFullMailboxIsRetriedAloneAlsoAfterARestart() {
    var bench = Bench(["groupWait": 0, "mail": mail])
    bench.see("a", status("Failed"), at: 0)
    #expect(bench.deliver(at: 0, answer: refusingFullMailbox).map(\.recipients) == [[full, onCall]])
    #expect(bench.deliver(at: 1, answer: refusingFullMailbox).map(\.recipients) == [[full]])
    bench.see("b", status("Failed"), at: 2)
    #expect(bench.deliver(at: 2, answer: refusingFullMailbox).map(\.recipients) == [[onCall]])
    bench.restart(at: 10)
    #expect(bench.deliver(at: 10) { _ in .accepted }.map(\.recipients) == [[full]])
    #expect(bench.core.status(at: Bench.time(10))["problems"]?.arrayValue?.first?["told"] == ["mail": "firing"])
  }

  @Test func resolvedProblemsThatWaitForAFullMailboxMakeRoom() {
    var bench = Bench(["groupWait": 0, "mail": mail])
    for number in 0..<ProblemList.countMax { bench.see("p\(number)", status("Failed"), at: 0) }
    for number in 0..<ProblemList.countMax { bench.see("p\(number)", ["phase": "Running"], at: 0) }
    _ = bench.deliver(at: 0, answer: refusingFullMailbox)
    bench.see("new", status("Failed"), at: 0)
    #expect(bench.send(at: 0) == ["new Failed firing"])
  }

  @Test func aRefusedNoticeIsHalvedAndRetryAfterIsAwaited() {
    var bench = Bench(["groupWait": 0])
    bench.see("a", status("Failed"), at: 0)
    var tooLong = DeliveryError("400")
    tooLong.refusedLength = 5000
    var limited = DeliveryError("429")
    limited.retryAfter = .seconds(900)
    #expect(bench.deliver(at: 0) { _ in .failed(tooLong) }.map(\.notice.lengthMax) == [nil])
    #expect(bench.deliver(at: 1) { _ in .failed(limited) }.map(\.notice.lengthMax) == [2500])
    bench.see("b", status("Failed"), at: 2)
    #expect(bench.send(at: 900) == [] && bench.send(at: 901).count == 2)
    bench.see("c", status("Failed"), at: 902)
    #expect(bench.deliver(at: 902) { _ in .accepted }.map(\.notice.lengthMax) == [nil])
  }

  @Test(
    arguments: [
      ("120", 120_000), ("1.5", 1500), ("86400", 3_600_000), ("inf", 3_600_000), ("nan", nil), ("-1", nil),
      ("soon", nil),
      ("Tue, 05 Jan 2027 06:01:00 GMT", 60_000), ("Tue, 05 Jan 2027 05:00:00 GMT", nil),
    ] as [(String, Int?)])
  func retryAfterIsReadByTheClockOfTheServer(value: String, milliseconds: Int?) {
    let headers: HTTPClient.Headers = ["Retry-After": value, "Date": "Tue, 05 Jan 2027 06:00:00 GMT"]
    #expect(HTTPEndpoint.retryAfter(in: headers, at: Bench.time(0)) == milliseconds.map { .milliseconds($0) })
  }

  @Test(arguments: [month, -month])
  func timersKeepTheirRemainingTimeWhenTheClockJumps(jump: Int) {
    var bench = Bench(["groupWait": 0, "repeat": "1h"])
    let exit: JSON = ["reason": "OOMKilled", "finishedAt": Bench.time(0).json]
    bench.see("eater", ["lastExit": exit], at: 0)
    bench.see("slow", status("Starting"), at: 0)
    #expect(bench.send(at: 0) == ["eater OutOfMemory firing"])
    bench.core.shiftTimers(by: .seconds(jump))
    bench.see("eater", ["lastExit": exit], at: jump + 1)
    bench.see("slow", status("Starting"), at: jump + 1)
    #expect(bench.send(at: jump + 119) == [] && bench.send(at: jump + 120).first == "slow NotReady firing")
    #expect(bench.send(at: jump + 599) == [] && bench.send(at: jump + 600).first == "eater OutOfMemory resolved")
    #expect(bench.send(at: jump + 4199) == [] && bench.send(at: jump + 4200) == ["slow NotReady firing"])
  }

  @Test func aClockThatWasSetBackDuringARestartResolvesNothing() {
    var bench = Bench(["groupWait": 0])
    var starting = status("Starting")
    starting = starting.with(["conditions": [["type": "Ready", "status": "False", "since": Bench.time(month).json]]])
    bench.see("slow", starting, at: month)
    #expect(bench.send(at: month + 120) == ["slow NotReady firing"])
    bench.restart(at: 0)
    #expect(bench.send(at: 0) == [] && bench.send(at: 999) == [])
  }
}
