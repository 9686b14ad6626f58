import Dialer
import HTTP
import JSON
import Model
import Net
import PythonPeer
import Testing

@testable import AlertService

@Suite struct AlertCoreTests {
  @Test func problemsAreGroupedAndToldOnce() {
    var bench = Bench()
    bench.see("a", status("Pending"), at: 0)
    bench.see("done", status("Completed"), at: 0)
    bench.see("job", status("Running", reason: "InProgress"), at: 0)
    bench.see("brief", status("Starting"), at: 0)
    bench.see("brief", ["phase": "Running"], at: 100)
    bench.see("a", status("Starting"), at: 100)
    #expect(bench.core.wakeAt(after: Bench.time(100)) == Bench.time(120) && bench.send(at: 120) == [])
    bench.see("b", status("Running", "Updated", reason: "RolledBack"), at: 140)
    #expect(bench.send(at: 149) == [] && bench.send(at: 150) == ["a NotReady firing", "b RolledBack firing"])
    bench.restart(at: 160)
    #expect(bench.send(at: 160) == [] && bench.send(at: 9000) == [])
    bench.see("a", ["phase": "Running"], at: 9000)
    bench.restart(at: 9010)
    #expect(bench.send(at: 9030) == ["a NotReady resolved", "b RolledBack firing"] && bench.send(at: 99_999) == [])
  }

  @Test func restartsCountWithinTheirTime() {
    var bench = Bench(["groupWait": 0])
    for (count, second) in [(1, 0), (2, 400), (3, 700)] {
      bench.see("a", ["restarts": .integer(Int64(count))], at: second)
    }
    #expect(bench.send(at: 700) == [])
    bench.see("a", ["restarts": 4], at: 800)
    #expect(bench.send(at: 800) == ["a Restarts firing"])
    bench.restart(at: 900)
    bench.see("a", ["restarts": 5], at: 1000)
    #expect(bench.send(at: 1599) == [] && bench.send(at: 1600) == ["a Restarts resolved"])
  }

  @Test func whatEndsDuringAnOutageIsStillTold() {
    var bench = Bench(["groupWait": 0])
    bench.see("a", status("Failed"), at: 0)
    #expect((0..<20).filter { !bench.send(at: $0, error: "down").isEmpty } == [0, 1, 3, 7, 15])
    bench.see("a", ["phase": "Running"], at: 20)
    #expect(bench.core.status(at: Bench.time(20))["message"] == "webhook: down")
    #expect(bench.send(at: 31) == ["a Failed resolved"] && bench.send(at: 32) == [])
    #expect(bench.core.status(at: Bench.time(32))["phase"] == "Ready")
  }

  @Test func phasesNamesAndReminders() {
    var bench = Bench([
      "groupWait": 0, "repeat": "1h", "watch": ["names": ["shop/*"]],
      "when": ["phase": ["in": ["Stopped"], "for": "1m"]],
    ])
    for name in ["shop/a", "shopping/a"] { bench.see(name, status("Stopped"), at: 0) }
    bench.see("shop/b", status("Failed"), at: 0)
    #expect(bench.send(at: 59) == [] && bench.send(at: 60) == ["shop/a Phase firing"])
    #expect(bench.send(at: 3659) == [] && bench.send(at: 3660) == ["shop/a Phase firing"])
  }

  @Test func votersAreRemindedBeforeTheLastQuarterOfAVote() {
    var bench = Bench(["groupWait": 0, "when": ["votes": true]])
    let initiative: JSON = [
      "id": 7, "title": "A roof", "phase": "voting", "proposer": "ada", "message": "", "difference": "",
      "createdAt": .string(Bench.time(0).description), "time": .string(Bench.time(400).description),
    ]
    bench.see("s", ["phase": "Ready", "initiatives": [initiative]], kind: "Swarm", at: 0)
    #expect(bench.send(at: 0) == ["s/7 Vote firing"])
    #expect(bench.core.wakeAt(after: Bench.time(0)) == Bench.time(300))
    #expect(bench.send(at: 299) == [])
    #expect(bench.send(at: 300).contains("s/7 VoteExpiring firing"))
  }

  @Test func theListIsBounded() {
    var bench = Bench()
    for number in 0..<120 { bench.see("p\(number)", status("Failed"), at: 0) }
    #expect(bench.send(at: 30).count == ProblemList.countMax && bench.core.status(at: Bench.time(30))["firing"] == 120)
  }

  /// Only decides; nothing connects.
  @Test(arguments: [
    ("127.0.0.1", true), ("::ffff:10.0.0.1", true), ("169.254.1.1", false), ("0.0.0.0", false), ("fe80::1", false),
  ])
  func guardedAddresses(host: String, allowsPrivate: Bool) {
    let addresses = [SocketAddress(literal: host, port: 80)!]
    #expect((try? Dialer().allowed(addresses, NetworkPath(isPrivate: false).scope)) == nil)
    #expect(((try? Dialer().allowed(addresses, NetworkPath(isPrivate: true).scope)) != nil) == allowsPrivate)
  }

  @Test func damagedTextsAreRefusedOrHarmless() {
    var random = SeededNumbers.forTest("damagedTexts")
    func damaged(_ text: String) -> String { String(decoding: random.damage(Array(text.utf8)), as: UTF8.self) }
    for _ in 0..<2000 {
      if let url = HTTPEndpoint.Target(damaged("https://[2001:db8::1]:8443/a?b=c#d"))?.url {
        #expect((url.authority + url.requestTarget).isVisibleASCII && url.requestTarget.hasPrefix("/"))
      }
    }
    let lines = Mail.quotedPrintable(String(repeating: ".", count: 200) + "\r\n.\r\nü").split(separator: "\r\n")
    #expect(lines.allSatisfy { $0.first != "." && $0.count <= 76 && String($0).isVisibleASCII })
  }
}
