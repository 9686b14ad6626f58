import ContainersSchema
import JSON
import Model
import Schedules
import Testing

@testable import JobService

/// A job whose core is made anew from its status for every step, as after a restart. Times are minutes.
private struct Bench {
  var job: Resource
  private var process: Resource?
  private(set) var stops = 0

  init(_ spec: JSON) {
    job = Resource(kind: "Job", metadata: Metadata(name: "c/j", owner: "ada", createdAt: Bench.time(0)), spec: spec)
  }

  static func time(_ minute: Int) -> Timestamp { Timestamp(milliseconds: 1_800_000_000_000 + Int64(minute) * 60_000) }

  var last: JSON { job.status["lastRun"] ?? [:] }
  func count(_ name: String) -> Int64 { job.status[name].whole }

  /// - Returns: the due time of the run that starts.
  @discardableResult
  mutating func at(_ minute: Int) -> Int? {
    var core = JobCore(Typed(expecting: job), try! JobSpec(job.spec))
    let process = self.process.map(Typed<V1.Process>.init(expecting:))
    let step = core.plan(process: process, number: last["number"].whole + 1, at: Bench.time(minute))
    job.status = core.status(at: Bench.time(minute))
    if step.stop != nil { stops += 1 }
    if let run = step.start { self.process = run.process(of: Typed(expecting: job)).untyped }
    return step.start.map { Int(($0.dueAt - Bench.time(0)) / .seconds(60)) }
  }

  mutating func findNoNode() { process?.status = ["phase": "Pending", "reason": "Unschedulable"] }

  mutating func end(_ reason: String = "Completed", at minute: Int) {
    let phase = ["Completed", "Stopped"].contains(reason) ? reason : "Failed"
    process?.status = [
      "phase": .string(phase), "lastExit": ["reason": .string(reason), "finishedAt": Bench.time(minute).json],
    ]
  }
}

@Suite struct JobCoreTests {
  @Test(arguments: [(JSON.bool(true), true), (false, false), ("45m", true), ("20m", false)])
  func afterAYearOffTheLatestTimeRunsOnce(catchUp: JSON, runs: Bool) {
    var bench = Bench(["schedule": "@hourly", "catchUp": catchUp])
    #expect(bench.at(0) == nil && bench.job.phase == "Scheduled")
    #expect(bench.at(525_630) == (runs ? 525_600 : nil))
    bench.end(at: 525_631)
    #expect(bench.at(525_632) == nil && bench.count("skipped") == Schedule.countMax)
    #expect(bench.at(525_660) == 525_660)
  }

  @Test func aChangedOrResumedScheduleHasMissedNothing() {
    var bench = Bench(["schedule": "@daily"])
    bench.at(0)
    bench.job.spec = ["schedule": "@hourly"]
    #expect(bench.at(130) == nil)
    bench.job.spec = ["schedule": "@hourly", "suspend": true]
    #expect(bench.at(180) == nil && bench.job.phase == "Suspended" && bench.job.status["nextRunAt"] == nil)
    bench.job.spec = ["schedule": "@hourly"]
    #expect(bench.at(9010) == nil && bench.at(9060) == 9060)
    bench.end(at: 9061)
    bench.job.spec = [:]
    #expect(bench.at(9062) == nil && bench.job.phase == "Completed")
  }

  @Test func aClockThatIsSetBack() {
    var bench = Bench(["schedule": "@hourly"])
    #expect(bench.at(6000) == 6000)
    bench.end(at: 6001)
    #expect(bench.at(6002) == nil && bench.at(5990) == nil && bench.at(6000) == nil)
    #expect(bench.at(10) == nil && bench.at(60) == 60)
  }

  @Test(arguments: [("skip", Int?.none, 0), ("queue", 180, 0), ("replace", 180, 1)])
  func runsNeverOverlap(overlap: String, next: Int?, stops: Int) {
    var bench = Bench(["schedule": "@hourly", "overlap": .string(overlap), "catchUp": false])
    #expect(bench.at(60) == 60 && bench.at(120) == nil && bench.at(180) == nil)
    bench.end(stops > 0 ? "Stopped" : "Completed", at: 200)
    #expect(bench.at(200) == next && bench.stops == stops && bench.count("skipped") == (next == nil ? 2 : 1))
  }

  @Test(arguments: [("Completed", 61), ("Lost", 150)])
  func aRunThatEndedWhileNoDaemonRanHidesNoDueTime(reason: String, end: Int) {
    var bench = Bench(["schedule": "@hourly"])
    #expect(bench.at(60) == 60 && bench.at(150) == nil)
    bench.end(reason, at: end)
    #expect(bench.at(150) == 120)
  }

  @Test func retriesBackOffWithinTheDeadline() {
    var bench = Bench(["retries": 9, "backoffMin": "2m", "backoffMax": "5m", "timeout": "10m", "deadline": "30m"])
    #expect(bench.at(0) == 0 && bench.at(10) == nil && bench.stops == 1)
    bench.end("Stopped", at: 10)
    #expect(bench.at(11) == nil && bench.last["reason"] == "TimedOut" && bench.at(12) == 0)
    bench.end("Error", at: 13)
    #expect(bench.at(16) == nil && bench.at(17) == 0)
    bench.end("Error", at: 18)
    #expect(bench.at(22) == nil && bench.at(23) == 0 && bench.at(30) == nil && bench.stops == 2)
    bench.end("Stopped", at: 30)
    #expect(bench.at(99) == nil && bench.job.phase == "Failed" && bench.last["reason"] == "DeadlineExceeded")
    #expect(bench.last["attempt"] == 4 && bench.count("failed") == 1)
  }

  @Test func aRunWithoutANodeTimesOut() {
    var bench = Bench(["timeout": "10m"])
    bench.at(0)
    bench.findNoNode()
    for minute in [10, 11] { bench.at(minute) }
    #expect(bench.job.phase == "Failed" && bench.last["reason"] == "TimedOut")
  }

  @Test func theHistoryKeepsTheLatestFailure() {
    var bench = Bench(["schedule": "* * * * *", "history": 2])
    for minute in 1...9 {
      #expect(bench.at(minute) == minute)
      bench.end(minute < 3 ? "Error" : "Completed", at: minute)
    }
    #expect(bench.job.status["runs"].items.map { $0["number"].whole } == [2, 8, 9])
  }
}
