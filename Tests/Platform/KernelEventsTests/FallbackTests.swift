import Glibc
import Linux
import System
import Testing

@testable import KernelEvents

/// What kernels without type information or without eBPF report.
@Suite(.serialized, .enabled(if: TestGroups.canRun, "needs root and a kernel with eBPF"))
struct FallbackTests {
  @Test func withoutTypeInformation() async throws {
    try await TestGroups.with { groups in
      let group = try groups.make("a", memoryMax: 32 << 20)
      let events = try KernelEvents(kinds: .all, loop: nil, methods: [.records, .connector])
      #expect(events.kinds == .all)
      let stream = events.stream(cgroups: [try #require(group.id)])
      let child = try groups.start("exec sleep 100", in: group, namespaces: .pid)
      let started = await observe(stream) { $0.name == "sleep" }
      #expect(started.kinds.first == .started(parent: getpid()))
      kill(child.pid, SIGKILL)
      let ended = await observe(stream, untilEndOf: child.pid)
      child.pidfd.waitForExit()
      // The first events can have the name too, because it is looked up later.
      #expect(
        ended.kinds.filter { $0 != .executed } == [
          .signal(number: SIGKILL, code: 0, sender: getpid(), result: .delivered), .exited(code: 0, signal: SIGKILL),
        ])
      for event in ended.events {
        #expect(event.process == child.pid && event.innerProcess == 1)
        #expect(event.cgroup == group.id && event.name == "sleep")
      }
      let greedy = try groups.start("exec /usr/bin/python3 -c 'b\"x\" * (200 << 20)'", in: group)
      let killed = await observe(stream, untilEndOf: greedy.pid)
      greedy.pidfd.waitForExit()
      #expect(killed.events.contains { $0.kind == .outOfMemory && $0.process == greedy.pid })
    }
  }

  /// Processes that have ended before they could be looked up are in the group of their parent.
  @Test func withoutPrograms() async throws {
    try await TestGroups.with { groups in
      let group = try groups.make("a")
      let events = try KernelEvents(kinds: .all, loop: nil, methods: [.connector])
      #expect(events.kinds == [.starts, .executions, .exits])
      let stream = events.stream(cgroups: [try #require(group.id)])
      let child = try groups.start("i=0; while [ $i -lt 500 ]; do : & i=$((i+1)); done; wait; exit 3", in: group)
      let observed = await observe(stream, untilEndOf: child.pid)
      child.pidfd.waitForExit()
      #expect(observed.kinds.first == .started(parent: getpid()) && observed.kinds.last == .exited(code: 3, signal: 0))
      // Losses of the whole machine are counted.
      #expect(observed.count(.starts) <= 501 && observed.count(.starts) + Int(observed.lost) >= 501)
      #expect(observed.count(.exits) <= 501 && observed.count(.exits) + Int(observed.lost) >= 501)
    }
  }

  @Test func nothingToReport() {
    #expect(throws: SystemError.self) { try KernelEvents(kinds: [.signals], loop: nil, methods: [.connector]) }
    #expect(throws: SystemError.self) { try KernelEvents(kinds: []) }
  }
}
