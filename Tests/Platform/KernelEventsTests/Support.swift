import Glibc
import Linux
import System
import Testing

@testable import KernelEvents

/// Control groups of one test and the processes in them.
struct TestGroups {
  static let canRun = geteuid() == 0 && KernelEvents.unavailableReason == nil

  private let driver: CgroupDriver
  private let folder: String

  /// Runs `body`, then kills what still runs and removes the groups.
  static func with(_ body: (TestGroups) async throws -> Void) async throws {
    let name = "aether-events-\(getpid())-\(UInt16.random(in: 0...UInt16.max))"
    let driver = CgroupDriver(hierarchy: try .detect(), parent: name)
    try driver.prepare()
    let groups = TestGroups(driver: driver, folder: "/tmp/" + name)
    try Files.makeDirectory(groups.folder)
    func finish() throws {
      for child in driver.children() {
        try driver.find(child)?.kill()
        driver.find(child)?.remove()
      }
      driver.removeParent()
      try Files.removeTree(groups.folder)
      #expect(!Files.exists(driver.hierarchy.unified + "/" + name))
    }
    do { try await body(groups) } catch {
      try finish()
      throw error
    }
    try finish()
  }

  func make(_ path: String, memoryMax: UInt64? = nil) throws -> Cgroup {
    var limits = CgroupLimits()
    limits.memoryMax = memoryMax
    return try driver.make(path, limits: limits, figures: false, hasChildren: false)
  }

  /// Starts a shell in the group.
  func start(_ script: String, in group: Cgroup, namespaces: Namespaces = []) throws -> Child {
    let join = group.legacyDirectory("memory").map { "echo 0 > \($0)/cgroup.procs\n" } ?? ""
    let file = "\(folder)/\(UInt32.random(in: 0...UInt32.max))"
    try Files.replace(file, with: Array((join + script).utf8))
    let directory = try group.openForStart()
    let null = try FileDescriptor.open("/dev/null")
    // The launcher passes the name as first argument, which a shell takes for its script.
    let (pid, pidfd) = try InitLauncher.start(
      executable: .open("/bin/sh"), control: null.raw, name: file, namespaces: namespaces, group: directory.raw)
    return Child(pid: pid, pidfd: Pidfd(owning: pidfd))
  }

  final class Child {
    let pid: Int32
    let pidfd: Pidfd

    init(pid: Int32, pidfd: consuming Pidfd) {
      self.pid = pid
      self.pidfd = pidfd
    }
  }
}

/// What a stream reported.
struct Observed: Sendable {
  var events: [KernelEvent] = []
  var lost: UInt64 = 0

  var kinds: [KernelEvent.Kind] { events.map(\.kind) }

  func count(_ kind: KernelEvent.Kinds) -> Int { events.count { $0.kind.option == kind } }
}

/// Reads until an event for which `isLast` is true, at most a minute.
func observe(
  _ stream: AsyncStream<KernelEvents.Element>, until isLast: @escaping @Sendable (KernelEvent) -> Bool
) async -> Observed {
  let reading = Task {
    var observed = Observed()
    for await element in stream {
      switch element {
      case .lost(let count): observed.lost += count
      case .event(let event):
        observed.events.append(event)
        if isLast(event) { return observed }
      }
    }
    Issue.record("the last event is missing after \(observed.events.suffix(20)), lost \(observed.lost)")
    return observed
  }
  let timeout = Task {
    try await Task.sleep(for: .seconds(60))
    reading.cancel()
  }
  defer { timeout.cancel() }
  return await reading.value
}

/// Reads until the process ends.
func observe(_ stream: AsyncStream<KernelEvents.Element>, untilEndOf pid: Int32) async -> Observed {
  await observe(stream) { event in
    guard case .exited = event.kind else { return false }
    return event.process == pid
  }
}

/// splitmix64 (https://prng.di.unimi.it/splitmix64.c): the same seed gives the same bytes everywhere.
struct SeededRandom: RandomNumberGenerator {
  var state: UInt64

  mutating func next() -> UInt64 {
    state &+= 0x9e37_79b9_7f4a_7c15
    var value = state
    value = (value ^ value >> 30) &* 0xbf58_476d_1ce4_e5b9
    value = (value ^ value >> 27) &* 0x94d0_49bb_1331_11eb
    return value ^ value >> 31
  }

  mutating func byte() -> UInt8 { UInt8(truncatingIfNeeded: next()) }
}
