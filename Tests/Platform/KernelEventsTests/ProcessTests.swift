import Deadlines
import Glibc
import Linux
import Net
import System
import Testing

@testable import KernelEvents

/// Events of real processes.
@Suite(.serialized, .enabled(if: TestGroups.canRun, "needs root and a kernel with eBPF"))
struct ProcessTests {
  @Test func aProcessFromStartToEnd() async throws {
    try await TestGroups.with { groups in
      let group = try groups.make("a")
      let events = try KernelEvents()
      #expect(events.kinds == .all)
      let stream = events.stream(cgroups: [try #require(group.id)])
      let before = SystemClock.wall
      let child = try groups.start("/bin/true; exit 7", in: group, namespaces: .pid)
      let observed = await observe(stream, untilEndOf: child.pid)
      let all = observed.events
      #expect(all.allSatisfy { $0.cgroup == group.id })
      #expect(observed.lost == 0 && zip(all, all.dropFirst()).allSatisfy { $0.time <= $1.time })
      #expect(UInt64(before) <= all[0].time && all[0].time <= UInt64(SystemClock.wall))
      // The shell begins as a copy of this process, which placed it in the group; `true` as a copy of the shell.
      let inner = try #require(all.first { $0.innerProcess == 2 }).process
      #expect(
        all.filter { $0.process == child.pid }.map(\.kind) == [
          .started(parent: getpid()), .executed,
          .signal(number: SIGCHLD, code: 1, sender: nil, result: .delivered), .exited(code: 7, signal: 0),
        ])
      #expect(
        all.filter { $0.process == inner }.map(\.kind) == [
          .started(parent: child.pid), .executed, .exited(code: 0, signal: 0),
        ])
      #expect(all.filter { $0.process == child.pid }.allSatisfy { $0.innerProcess == 1 })
      #expect(all.filter { $0.process == inner }.map(\.name) == [all[1].name, "true", "true"])
      child.pidfd.waitForExit()
    }
  }

  /// The receiver counts, not the sender, which is in another group.
  @Test func signalsBelongToTheirReceiver() async throws {
    try await TestGroups.with { groups in
      let (group, other) = (try groups.make("a"), try groups.make("b"))
      let events = try KernelEvents(kinds: [.signals, .executions, .exits])
      let (stream, all) = (events.stream(cgroups: [try #require(group.id)]), events.stream())
      let child = try groups.start("trap '' USR1; kill -USR1 $$; exec sleep 100", in: group)
      let started = await observe(stream) { $0.name == "sleep" }
      #expect(started.kinds.contains(.signal(number: SIGUSR1, code: 0, sender: child.pid, result: .ignored)))
      let sender = try groups.start("kill -TERM \(child.pid)", in: other)
      let observed = await observe(stream, untilEndOf: child.pid)
      #expect(
        observed.kinds == [
          .signal(number: SIGTERM, code: 0, sender: sender.pid, result: .delivered), .exited(code: 0, signal: SIGTERM),
        ])
      #expect(observed.events.allSatisfy { $0.cgroup == group.id && $0.process == child.pid && $0.name == "sleep" })
      child.pidfd.waitForExit()
      sender.pidfd.waitForExit()
      // The parent receives the news.
      let news = await observe(all) { $0.kind.option == .signals && $0.process == getpid() }
      #expect(news.events.contains { $0.process == child.pid } && news.events.contains { $0.process == sender.pid })
    }
  }

  @Test func crashesAndKills() async throws {
    try await TestGroups.with { groups in
      let group = try groups.make("a")
      let events = try KernelEvents(kinds: [.signals, .exits])
      let stream = events.stream(cgroups: [try #require(group.id)])
      let crash = "ulimit -c 0; exec /usr/bin/python3 -c 'import ctypes; ctypes.string_at(0)'"
      let crashing = try groups.start(crash, in: group)
      let crashed = await observe(stream, untilEndOf: crashing.pid)
      crashing.pidfd.waitForExit()
      // SEGV_MAPERR
      #expect(
        crashed.kinds.suffix(2) == [
          .signal(number: SIGSEGV, code: 1, sender: nil, result: .delivered), .exited(code: 0, signal: SIGSEGV),
        ])
      let child = try groups.start("exec sleep 100", in: group)
      try group.kill()
      let killed = await observe(stream, untilEndOf: child.pid)
      child.pidfd.waitForExit()
      #expect(killed.kinds.last == .exited(code: 0, signal: SIGKILL))
    }
  }

  @Test func outOfMemory() async throws {
    try await TestGroups.with { groups in
      let group = try groups.make("a", memoryMax: 32 << 20)
      let events = try KernelEvents(kinds: [.signals, .outOfMemory, .exits])
      let stream = events.stream(cgroups: [try #require(group.id)])
      let child = try groups.start("exec /usr/bin/python3 -c 'b\"x\" * (200 << 20)'", in: group)
      let observed = await observe(stream, untilEndOf: child.pid)
      child.pidfd.waitForExit()
      #expect(
        observed.kinds.suffix(3) == [
          .signal(number: SIGKILL, code: 0x80, sender: nil, result: .delivered), .outOfMemory,
          .exited(code: 0, signal: SIGKILL),
        ])
      #expect(observed.events.allSatisfy { $0.process == child.pid && $0.cgroup == group.id })
    }
  }

  /// Threads of one process that end together are one end. Kernels before 6.16 do not say which thread is the last one.
  @Test(arguments: [nil, false]) func threadsEndOnce(reportsLastThread: Bool?) async throws {
    try await TestGroups.with { groups in
      let group = try groups.make("a")
      let events = try KernelEvents(
        kinds: [.starts, .exits], loop: nil, methods: [.structures(reportsLastThread: reportsLastThread)])
      let stream = events.stream(cgroups: [try #require(group.id)])
      let script = """
        exec /usr/bin/python3 -c '
        import os, threading, time
        for number in range(200):
            if os.fork() == 0:
                for _ in range(4): threading.Thread(target=time.sleep, args=(9,)).start()
                os._exit(number)
            os.wait()
        '
        """
      let child = try groups.start(script, in: group)
      let observed = await observe(stream, untilEndOf: child.pid)
      child.pidfd.waitForExit()
      #expect(observed.lost == 0 && observed.count(.starts) == 201)
      #expect(observed.kinds.filter { $0.option == .exits } == (0...200).map { .exited(code: $0 % 200, signal: 0) })
    }
  }

  @Test func groupsBelow() async throws {
    try await TestGroups.with { groups in
      let (outer, other) = (try groups.make("a"), try groups.make("b"))
      let events = try KernelEvents(kinds: [.exits])
      let both = events.stream(cgroups: [try #require(outer.id)])
      let second = events.stream(cgroups: [try #require(other.id)])
      // Created after the stream, and seven levels deeper.
      let path = (1...7).map { "a" + String(repeating: "/x", count: $0) }
      let inner = try #require(try path.map { try groups.make($0) }.last)
      var children: [TestGroups.Child] = []
      for (code, group) in [outer, other, inner, other, outer].enumerated() {
        let child = try groups.start("exit \(code)", in: group)
        child.pidfd.waitForExit()
        children.append(child)
      }
      let observed = await observe(both, untilEndOf: children[4].pid)
      #expect(observed.kinds == [0, 2, 4].map { .exited(code: $0, signal: 0) })
      #expect(observed.events.map(\.cgroup) == [outer.id, inner.id, outer.id])
      #expect(
        await observe(second, untilEndOf: children[3].pid).events.map(\.process) == [1, 3].map { children[$0].pid })
    }
  }

  /// No event of 10,000 short processes is missing or counted twice, even if the loop has other work.
  @Test func manyProcesses() async throws {
    try await TestGroups.with { groups in
      let loop = try EventLoop(name: "test")
      defer { loop.shutdown() }
      let group = try groups.make("a")
      let events = try KernelEvents(kinds: [.starts, .exits], loop: loop)
      let stream = events.stream(cgroups: [try #require(group.id)])
      let script = """
        i=0
        while [ $i -lt 100 ]; do
          j=0; while [ $j -lt 100 ]; do : & j=$((j+1)); done
          wait; i=$((i+1))
        done
        """
      let child = try groups.start(script, in: group)
      let observed = await observe(stream, untilEndOf: child.pid)
      child.pidfd.waitForExit()
      #expect(observed.events.count + Int(observed.lost) == 20_002)
      if observed.lost == 0 { #expect(observed.count(.starts) == 10_001) }
      #expect(Set(observed.events.map(\.process)).count <= 10_001)
    }
  }

  @Test func releasingRemovesEverything() async throws {
    func kernelObjects() throws -> [String] {
      try Files.names(in: "/proc/self/fd").map { name in
        let target = [UInt8](unsafeUninitializedCapacity: 256) { buffer, count in
          buffer.withMemoryRebound(to: CChar.self) {
            count = max(0, readlink("/proc/self/fd/" + name, $0.baseAddress!, $0.count))
          }
        }
        return String(decoding: target, as: UTF8.self)
      }.filter { $0.contains("bpf") || $0.contains("perf_event") }
    }
    let before = try kernelObjects()
    let loop = try EventLoop(name: "test")
    defer { loop.shutdown() }
    for loop in [nil, loop] {
      var events: KernelEvents? = try KernelEvents(loop: loop)
      let stream = try #require(events).stream()
      #expect(try kernelObjects().count > before.count)
      events = nil
      // The loop releases them after its current turn.
      let deadline = TestDeadline()
      while !deadline.hasPassed, try kernelObjects() != before { try await Task.sleep(for: .milliseconds(10)) }
      #expect(try kernelObjects() == before)
      for await _ in stream {}
    }
  }
}
